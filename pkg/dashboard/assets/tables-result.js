// Shows the first rows of a table, and what became of a list of IDs.
import {pageLink} from './api.js';
import {copy, count, el, flash, save} from './base.js';
import {looksLikeDate} from './tables-ids.js';

const mostListed = 1000;
const mostFASTALines = 5; // of a record

const longSequence = /^([A-Z*]{200})[A-Z*]+$/i; // a cell shows less, and a tooltip cannot hold it all

const cellText = (value) => (Array.isArray(value) ? value.join(', ') : String(value ?? ''));

/** preview returns a table of rows. columns are entries of the catalogue. */
export function preview(columns, rows, species) {
  const alignment = (column) => (column.type === 'integer' ? 'num' : null);
  const head = (column) => el('th', {scope: 'col', class: alignment(column), title: column.description}, column.name);

  function cell(column, row) {
    const text = cellText(row[column.name]).replace(longSequence, '$1…');
    const isGene = column.name === 'gene_id' && text !== '';
    const content = isGene ? el('a', {href: pageLink({gene: text, species})}, text) : text;

    return el('td', {class: alignment(column), title: text.length > 40 && text}, content);
  }

  const table = el(
    'table',
    {},
    el('thead', {}, el('tr', {}, ...columns.map(head))),
    el('tbody', {}, ...rows.map((row) => el('tr', {}, ...columns.map((column) => cell(column, row))))),
  );
  return el('div', {class: 'scroll preview', tabindex: '0', role: 'region', 'aria-label': 'Rows of the table'}, table);
}

/** fastaPreview returns the first lines of some FASTA records. */
export function fastaPreview(records) {
  const shortened = (record) => {
    const lines = record.trimEnd().split('\n');
    return (lines.length > mostFASTALines ? [...lines.slice(0, mostFASTALines - 1), '…'] : lines).join('\n');
  };

  const attributes = {class: 'preview', tabindex: '0', role: 'region', 'aria-label': 'Records of the FASTA file'};
  return el('pre', attributes, records.map(shortened).join('\n'));
}

/** emptyColumnsNote returns a note about the columns that have no value in any row, or null. */
export function emptyColumnsNote(columns, rows) {
  const empty = columns.filter((column) => rows.every((row) => cellText(row[column.name]) === ''));
  const onlyInputs = rows.every((row) => ['not_found', 'heading', 'no_rows', 'too_many'].includes(row.match));
  if (empty.length === 0 || onlyInputs) return null;

  const names = empty.map((column) => column.name).join(', ');
  return el('p', {class: 'soft'}, `These rows have no ${names}. This server may not have loaded such data.`);
}

/** conversionReport returns the elements that describe a result of sumUp. */
export function conversionReport({inputCount, byMatch, ambiguous}) {
  const matching = (match) => byMatch.get(match) ?? [];
  const notFound = matching('not_found');
  const headings = matching('heading');
  const idCount = inputCount - headings.length;
  const found = (idCount - notFound.length).toLocaleString('en');

  const date = notFound.find(looksLikeDate);
  const advice = 'Check the species and the dataset. IDs of other databases need loaded cross-references.';
  const dateAdvice = date ? ` “${date}” looks like a symbol that a spreadsheet has turned into a date.` : '';

  return [
    el('p', {id: 'found', role: 'status'}, `Found ${found} of ${count(idCount, 'distinct ID')}.`),
    inputList('not-found', 'Not found', notFound, advice + dateAdvice),
    inputList(
      'no-rows',
      'Found, but without rows',
      matching('no_rows'),
      'The filters or this table have none for them.',
    ),
    inputList('headings', 'Skipped as a heading', headings, 'These are no IDs.'),
    inputList('too-many', 'Too broad', matching('too_many'), 'These name too many features, so they have no rows.'),
    inputList('ambiguous', 'With several genes', ambiguous, 'The table has rows for each of these genes.'),
    inputList('synonyms', 'Found as a synonym', matching('synonym'), 'These genes now have another symbol.'),
    inputList('other-version', 'With another version', matching('other_version'), 'This release has another version.'),
  ];
}

// inputList returns a list of inputs that can be copied and saved, or null if it is empty.
function inputList(id, title, inputs, explanation) {
  if (inputs.length === 0) return null;

  const text = `${inputs.join('\n')}\n`;
  const copyButton = el('button', {type: 'button'}, 'Copy');
  copyButton.addEventListener('click', async () => flash(copyButton, await copy(text)));
  const saveButton = el('button', {type: 'button'}, 'Save as text');
  saveButton.addEventListener('click', () => save(text, `${id}.txt`));

  const listed = inputs.slice(0, mostListed);
  const rest = inputs.length > mostListed ? ` and ${(inputs.length - mostListed).toLocaleString('en')} more` : '';
  const isWarning = id === 'not-found';

  return el(
    'details',
    {id, class: isWarning ? 'inputs fold warning' : 'inputs fold', open: isWarning},
    el('summary', {}, `${title}: ${inputs.length.toLocaleString('en')}`),
    el('p', {}, explanation),
    el('pre', {tabindex: '0', role: 'region', 'aria-label': title}, listed.join(', ') + rest),
    el('div', {class: 'tools'}, copyButton, saveButton),
  );
}
