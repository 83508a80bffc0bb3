// Asks before the page sends what may not be a variant. A VCF file has none of it, so this module is loaded on demand.
import {$} from '../shared/base.js';
import {show} from './frame.js';

/** @import {Input} from './input.js' */
/** @import {Variant} from './line.js' */

/** @typedef {{laterRows?: boolean, names?: boolean}} Consent tells what the visitor sends, as far as they have said */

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
 * @property {keyof Consent} name
 * @property {string} heading
 * @property {(variant: Variant) => unknown} concerns
 * @property {(variants: Variant[], input: Input) => string} text
 */

/** @type {Question[]} */
const questions = [
  {
    name: 'laterRows',
    heading: 'Send the rows of a second table?',
    concerns: ({laterTitles, isWithheld}) => laterTitles && !isWithheld,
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
  {
    name: 'names',
    heading: 'Send what may not be a variant?',
    concerns: ({needsConsent, isWithheld}) => needsConsent && !isWithheld,
    text: (variants, input) =>
      `${listed(
        variants.map(({line, sent}) => [line, sent]),
        input,
      )} ${variants.length === 1 ? 'is' : 'are'} in no ` +
      'known notation. The server may know a variant by such a name, but do not send the name of a person or a sample.',
  },
];

/**
 * askOrWithhold asks the next open question, and returns the page's heading for it. It returns '' if the input may be
 * sent. Then it has withheld the variants that the visitor keeps.
 * @type {(input: Input, consent: Consent, answer: (consent: Consent) => void) => string}
 */
export function askOrWithhold(input, consent, answer) {
  const {variants, unit} = input;

  for (const {name, heading, concerns, text} of questions) {
    const doubtful = variants.filter(concerns);
    if (doubtful.length === 0 || consent[name]) continue;

    if (name in consent) {
      const fault = `You chose not to send this ${unit.toLowerCase()}`;
      for (const variant of doubtful) Object.assign(variant, {isWithheld: true, fault});
      continue;
    }

    const hasOthers = variants.filter(({isWithheld}) => !isWithheld).length > doubtful.length;
    const them = doubtful.length === 1 ? 'it' : 'them';
    const [send, keep] = [true, false].map((sends) => () => answer({...consent, [name]: sends}));

    show('asking', `Nothing is sent yet. ${text(doubtful, input)}`, `Send ${hasOthers ? `${them} too` : them}`, send);
    Object.assign($('keep-lines'), {hidden: !hasOthers, textContent: `Annotate without ${them}`, onclick: keep});
    return heading;
  }
  return '';
}
