// The tables of the pages of a gene, a variant and an interval.
import {el} from './base.js';
import {count, grouped} from './picture-data.js';

const piece = 50; // rows rendered at a time
const leastFiltered = 15; // a shorter table has no filter

/**
 * table returns a table with a caption such as "3 genes". A column has a name and text(row), which the filter searches.
 * It may have href(row) for a link, cell(row) for other content, and numeric. An empty column is left out.
 */
export function table(noun, rows, allColumns) {
  const columns = allColumns.filter((column) => !column.text || rows.some(column.text));
  const status = el('span', {role: 'status'});
  const body = el('tbody');
  const more = el('button', {type: 'button', class: 'more-rows'});
  let matching = rows;

  function addRows() {
    const from = body.rows.length;
    body.append(...matching.slice(from, from + piece).map((row) => rowOf(row, columns)));

    const left = matching.length - body.rows.length;
    more.hidden = left === 0;
    more.textContent = `Show ${grouped(Math.min(piece, left))} more of ${grouped(left)}`;
    return body.rows[from];
  }

  function show(list) {
    matching = list;
    status.textContent = (list === rows ? '' : `${grouped(list.length)} of `) + count(rows.length, noun);
    body.replaceChildren();
    addRows();
  }

  more.addEventListener('click', () => {
    const first = addRows();
    first.tabIndex = -1;
    first.focus({preventScroll: true});
  });
  show(rows);

  const heads = columns.map((column) => el('th', {scope: 'col', class: column.numeric && 'num'}, column.name));
  const content = el('table', {}, el('thead', {}, el('tr', {}, ...heads)), body);
  const filter = rows.length >= leastFiltered ? filterOf(rows, columns, show) : null;
  return el(
    'div',
    {class: 'result-table'},
    el('p', {class: 'above'}, status, filter),
    el('div', {class: 'scroll', tabindex: '0', role: 'group', 'aria-label': `Table of ${noun}s`}, content),
    more,
  );
}

function rowOf(row, columns) {
  const cells = columns.map((column) => {
    const content = column.cell?.(row) ?? column.text(row);
    const href = content && column.href?.(row);
    const parts = href ? [el('a', {href}, content)] : [content].flat();
    return el('td', {class: column.numeric && 'num', 'data-name': column.name}, ...parts.filter(Boolean));
  });
  return el('tr', {}, ...cells);
}

// filterOf returns a field that calls show with the rows that contain all of its words.
function filterOf(rows, columns, show) {
  const input = el('input', {type: 'search', autocomplete: 'off', spellcheck: 'false'});
  const textOf = (row) => columns.map((column) => column.text?.(row) ?? '').join(' ');
  let texts;

  input.addEventListener('input', () => {
    const wanted = input.value.toLowerCase().split(/\s+/).filter(Boolean);
    texts ??= rows.map((row) => textOf(row).toLowerCase());
    show(wanted.length === 0 ? rows : rows.filter((_, i) => wanted.every((word) => texts[i].includes(word))));
  });
  return el('label', {}, 'Filter', input);
}
