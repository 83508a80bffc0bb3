// The tables of the pages of a gene, a variant and an interval. They can be filtered, sorted and saved.
import {$, button, el, save} from '../shared/base.js';
import {count, grouped} from '../shared/values.js';
import {abridged} from './result.js';
import {mapInSlices, sortInSlices} from './slices.js';
import {Guard} from '../files/spreadsheet.js';

const piece = 50; // rows rendered at a time
const leastFiltered = 15; // a shorter table has no filter

/**
 * table returns a table with a caption such as "3 genes". A column has a name and text(row), which is searched, sorted
 * and saved. It may have href(row) for a link, cell(row) for other content, numeric, and rank(row), a number to sort
 * by. An empty column is left out. The options are:
 *
 *   filter     {element, keeps(row)}: more controls, whose input events filter the rows
 *   saved      the columns of the saved file, if they differ
 *   subject    what the rows belong to, for the file's name; by default the page's heading
 *   saveLabel  the label of the button that saves
 */
export function table(noun, rows, allColumns, options = {}) {
  const {filter, saved, subject = $('subject').textContent, saveLabel = 'Save as TSV'} = options;
  const columns = allColumns.filter((column) => !column.text || rows.some(column.text));
  const textColumns = columns.filter((column) => column.text);
  const view = new View(rows, textColumns);

  const status = el('span', {role: 'status'});
  const search = el('input', {type: 'search', autocomplete: 'off', spellcheck: 'false'});
  const body = el('tbody');
  const more = button('', showMore, {class: 'more-rows'});
  const heads = new Map(columns.map((column) => [column, headOf(column)]));

  const content = el('table', {}, el('thead', {}, el('tr', {}, ...heads.values())), body);
  const box = el('div', {class: 'scroll', tabindex: '0', role: 'group', 'aria-label': `Table of ${noun}s`}, content);

  let shown = rows;
  let order = null; // {column, descending}
  let updating = Promise.resolve();
  let changes = 0;

  function headOf(column) {
    const isSortable = column.text && rows.length > 1;
    const label = isSortable ? button(column.name, () => sortBy(column)) : column.name;
    return el('th', {scope: 'col', class: column.numeric && 'num'}, label);
  }

  function sortBy(column) {
    order = {column, descending: order?.column === column && !order.descending};

    for (const head of heads.values()) head.removeAttribute('aria-sort');
    heads.get(column).setAttribute('aria-sort', order.descending ? 'descending' : 'ascending');
    update();
  }

  // update runs after the update in progress. It skips the work if a newer one waits.
  function update() {
    const change = ++changes;
    body.setAttribute('aria-busy', 'true');

    updating = updating.then(async () => {
      if (change !== changes) return;

      const passes = await view.passing(search.value, filter?.keeps);
      const places = await view.places(order);
      if (change !== changes) return;

      shown = places.filter((i) => passes[i]).map((i) => rows[i]);
      show();
    });
  }

  function show() {
    const part = shown.length < rows.length ? `${grouped(shown.length)} of ` : '';
    status.textContent = part + count(rows.length, noun);

    body.removeAttribute('aria-busy');
    body.replaceChildren();
    box.scrollTop = 0;
    addRows();
  }

  function addRows() {
    const from = body.rows.length;
    body.append(...shown.slice(from, from + piece).map((row) => rowOf(row, columns)));

    const left = shown.length - body.rows.length;
    more.hidden = left === 0;
    more.textContent = `Show ${grouped(Math.min(piece, left))} more of ${grouped(left)}`;
    return body.rows[from];
  }

  function showMore() {
    const first = addRows();
    first.tabIndex = -1;
    first.focus();
  }

  async function saveShown() {
    await updating;

    const fileColumns = saved ?? textColumns;
    saveTSV(subject, noun, fileColumns, [await linesOf(shown, fileColumns)]);
  }

  search.addEventListener('input', update);
  filter?.element.addEventListener('input', update);
  show();

  const hasSearch = rows.length >= leastFiltered || filter;
  const attributes = {'aria-label': `${saveLabel}: ${noun}s`, 'data-save-table': true, 'data-export': true};
  const saveButton = button(saveLabel, saveShown, attributes);
  const tools = el('span', {class: 'tools'}, hasSearch ? el('label', {}, 'Filter', search) : null, saveButton);
  return el('div', {class: 'result-table'}, filter?.element, el('p', {class: 'above'}, status, tools), box, more);
}

/** longColumn returns a column whose text may hold a long allele. The page abridges that, and the file has it whole. */
export const longColumn = (name, text) => ({name, text, cell: (row) => abridged(text(row))});

function rowOf(row, columns) {
  const cells = columns.map((column) => {
    const content = column.cell?.(row) ?? column.text(row);
    const href = content && column.href?.(row);
    const parts = href ? [el('a', {href}, content)] : [content].flat();
    return el('td', {class: column.numeric && 'num', 'data-name': column.name}, ...parts.filter(Boolean));
  });
  return el('tr', {}, ...cells);
}

// plainText returns the text of a cell. A number loses its thousands separators.
function plainText(column, row) {
  const content = column.text(row) || '';
  return column.numeric ? content.replace(/(\d),(?=\d{3})/g, '$1') : content;
}

// keyOf returns what a row is sorted by, or null for an empty cell. Padded digits put rs9 before rs10.
function keyOf(column, row) {
  if (column.rank || column.numeric) {
    const key = column.rank ? column.rank(row) : parseFloat(plainText(column, row));
    return Number.isNaN(key) ? null : key;
  }

  const content = plainText(column, row).toLowerCase();
  return content.replace(/\d+/g, (digits) => digits.padStart(12, '0')) || null;
}

// A number is found with and without its separators.
const searchable = (content) => content.toLowerCase().replaceAll(',', '').replaceAll('_', ' ');

/** View filters and sorts rows. It keeps the work that the next keystroke would repeat. */
class View {
  #texts;
  #order = null;
  #places;

  constructor(rows, columns) {
    this.rows = rows;
    this.columns = columns;
    this.#places = rows.map((_, i) => i);
  }

  /** passing resolves to a list that tells for each row whether it has all typed words, and is kept. */
  async passing(typed, keeps = () => true) {
    const wanted = typed.split(/\s+/).map(searchable).filter(Boolean);
    if (wanted.length === 0) return this.rows.map((row) => keeps(row));

    const textOf = (row) => searchable(this.columns.map((column) => column.text(row)).join('\t'));
    this.#texts ??= await mapInSlices(this.rows, textOf);

    return this.rows.map((row, i) => keeps(row) && wanted.every((word) => this.#texts[i].includes(word)));
  }

  /** places resolves to the indexes of all rows in an order. Empty cells come last in both directions. */
  async places(order) {
    if (order === this.#order) return this.#places;

    const keys = await mapInSlices(this.rows, (row) => keyOf(order.column, row));
    const sign = order.descending ? -1 : 1;

    function compare(i, j) {
      if (keys[i] === keys[j]) return i - j;
      if (keys[i] === null) return 1;
      if (keys[j] === null) return -1;
      return keys[i] < keys[j] ? -sign : sign;
    }

    this.#places = await sortInSlices(this.#places, compare);
    this.#order = order;
    return this.#places;
  }
}

const lineOf = (cells) => new Guard().line(cells);

/** linesOf resolves to a Blob with some rows as TSV. The browser may keep a Blob on disk. */
export async function linesOf(rows, columns) {
  const lines = await mapInSlices(rows, (row) => lineOf(columns.map((column) => plainText(column, row))));
  return new Blob([lines.join('')]);
}

/** saveTSV saves the titles of some columns, and below them a list of results of linesOf. */
export function saveTSV(subject, noun, columns, pieces) {
  const titles = lineOf(columns.map((column) => column.name));
  const name = `${subject.slice(0, 80)} ${noun}s`.trim().replace(/[^\w.-]+/g, '_');
  save(new Blob([titles, ...pieces], {type: 'text/tab-separated-values'}), `${name}.tsv`);
}
