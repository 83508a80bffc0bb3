// Words the questions about what may not be a variant. Most inputs need none, so this module is loaded on demand.

/** @import {Input} from './input.js' */
/** @import {Variant} from './line.js' */

const mostShown = 3;

/**
 * listed quotes the first of some texts, each with its number.
 * @type {(texts: [number, string][], input: Input) => string}
 */
function listed(texts, {unit}) {
  const shown = texts.slice(0, mostShown).map(([at, text]) => `“${text.slice(0, 60)}” (${unit.toLowerCase()} ${at})`);
  if (texts.length > mostShown) shown.push(`${(texts.length - mostShown).toLocaleString('en')} more`);
  return new Intl.ListFormat('en-GB').format(shown);
}

/**
 * @typedef {object} Question
 * @property {string} heading
 * @property {(variants: Variant[], input: Input) => string} text
 */

/** @type {Record<keyof import('./steps.js').Consent, Question>} */
export const questions = {
  laterRows: {
    heading: 'Send the rows of a second table?',
    text(variants, input) {
      const numbers = [...new Set(variants.map(({laterTitles}) => laterTitles))];
      const titles = listed(
        numbers.map((number) => [number, input.laterTitles.get(number)]),
        input,
      );
      const rows = listed(
        variants.map(({line, sent}) => [line, sent.replaceAll('\t', ' ')]),
        input,
      );

      return (
        `${titles} may be the titles of another table. Below them, the page would send ${rows}. ` +
        'Do not send the names or data of persons.'
      );
    },
  },
  names: {
    heading: 'Send what may not be a variant?',
    text(variants, input) {
      const texts = listed(
        variants.map(({line, sent}) => [line, sent]),
        input,
      );

      return (
        `${texts} ${variants.length === 1 ? 'has' : 'have'} words in no known notation. The server may know a ` +
        'variant by such words, but do not send the name of a person or a sample.'
      );
    },
  },
};
