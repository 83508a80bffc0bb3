// Lets the visitor change how a table is read, on the pages Annotate and Tables.
import {$, button, el} from '../shared/base.js';
import {trim} from './rows.js';

/** @import {Layout, Row} from './rows.js' */
/** @import {Table} from './table.js' */
/** @typedef {(part: Partial<Layout>) => void} Change */

const separatorNames = {'\t': 'tabs', ',': 'commas', ';': 'semicolons', '|': 'bars', ' ': 'spaces', '': 'nothing'};
const offeredRows = 20;

const shortened = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);

/**
 * layoutControl returns a folded form. If it replaces an earlier one, it is open and has the focus as that had.
 * @type {(table: Table, change: Change) => HTMLElement}
 */
export function layoutControl({layout, above, header, rows, isSheet}, change) {
  const {separator, titleRow, hasRowNames, quotesAreText} = layout;

  function menu(id, label, options, value, partOf) {
    const select = el('select', {id}, ...options.map(([value, name]) => el('option', {value}, name)));
    select.value = value;
    select.onchange = () => change(partOf(select.value));
    return el('label', {}, label, select);
  }

  function box(id, label, checked, part) {
    const input = el('input', {id, type: 'checkbox', checked});
    input.onchange = () => change({[part]: input.checked});
    return el('label', {}, input, label);
  }

  const offered = [...above.slice(-offeredRows), header ?? [], ...rows.slice(0, offeredRows)].flat();
  const nameOf = ({number, cells}) => shortened(`row ${number}: ${cells.map(trim).filter(Boolean).join(', ')}`, 40);
  const titleRows = [[0, 'no row'], ...offered.map((row) => [row.number, nameOf(row)])];
  const marks = Object.entries(separatorNames);

  const fields = [
    !isSheet && menu('layout-separator', 'Cells are divided by', marks, separator, (value) => ({separator: value})),
    separator && menu('layout-titles', 'Titles are in', titleRows, titleRow, (value) => ({titleRow: Number(value)})),
    separator && header && box('layout-row-names', 'The first column has no title', hasRowNames, 'hasRowNames'),
    !isSheet && box('layout-quotes', 'Quotes are text', quotesAreText, 'quotesAreText'),
  ];

  const facts = [
    !isSheet && (separator ? separatorNames[separator] : 'one column'),
    separator && (titleRow ? `titles in row ${titleRow}` : 'no titles'),
    hasRowNames && 'row names',
    quotesAreText && 'quotes as text',
  ];

  const earlier = $('layout');
  const focused = earlier?.contains(document.activeElement) && document.activeElement.id;
  if (focused) queueMicrotask(() => $(focused)?.focus());

  const summary = el('summary', {id: 'layout-summary'}, `Layout: ${facts.filter(Boolean).join(', ')}`);
  return el('details', {id: 'layout', open: earlier?.open}, summary, el('div', {}, ...fields.filter(Boolean)));
}

/**
 * quoteQuestion asks whether the quotes of a row enclose a cell. The layout's control can undo the answer.
 * @type {(row: Row, layout: Layout, change: Change) => HTMLElement}
 */
export function quoteQuestion({number, cells}, {separator}, change) {
  const [cell] = ['\n', separator].flatMap((mark) => cells.filter((text) => text.includes(mark)));
  const lines = `"${cell}"`.split('\n').map((line) => shortened(line, 120));
  const excerpt = lines.length > 4 ? [...lines.slice(0, 2), '…', lines.at(-1)] : lines;

  return el(
    'div',
    {id: 'quote-question'},
    el('p', {}, `Row ${number} has this text between two quotes. Is it one cell?`),
    el('pre', {}, excerpt.join('\n')),
    el(
      'div',
      {class: 'tools'},
      button('No, the quotes are text', () => change({quotesAreText: true}), {id: 'quotes-are-text'}),
      button('Yes, it is one cell', () => change({quotesAreText: false}), {id: 'quotes-enclose'}),
    ),
  );
}
