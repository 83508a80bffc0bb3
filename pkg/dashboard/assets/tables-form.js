// The form of the tables page. The catalogue says which columns and filters each table has.
import {endpoint, isUnloaded, request} from './api.js';
import {$, count, el, setText} from './base.js';
import {headingLines, skippedNote} from './heading.js';
import {columnKinds} from './kinds.js';
import {pasted} from './list.js';
import {likelyIDs, readIDs, textOf} from './tables-ids.js';

const mediaTypes = {tsv: 'text/tab-separated-values', csv: 'text/csv', ndjson: 'application/x-ndjson'};

const formatName = () => $('format').value.replace('-raw', '');

// The other formats are FASTA, and are named after their type of sequence. They have their own table.
const isFASTA = () => !mediaTypes[formatName()];
const tableName = () => (isFASTA() ? 'sequences' : $('table').value);

// The columns that a list of IDs gets, unless the visitor has chosen others.
const conversionColumns = {
  genes: ['gene_id', 'gene_name', 'gene_biotype', 'chromosome', 'entrez_id', 'hgnc_id', 'gene_description'],
  transcripts: ['gene_id', 'gene_name', 'transcript_id', 'protein_id', 'canonical', 'refseq_mrna', 'uniprot_id'],
};

let listedTable; // whose columns the form shows
let chosenColumns = null; // names; null until the visitor chooses

// A browser takes seconds to lay out a long list in a text area, so such a list is kept here instead.
const longestShownList = 100_000; // characters
const invitation = $('ids')?.placeholder;
let longList = '';
let lastRead = {}; // {text, wanted, list}

/** fillForm sets the controls from the query of a link. */
export function fillForm(query) {
  for (const select of [$('table'), $('format')]) {
    select.value = query.get(select.id)?.toLowerCase();
    if (select.selectedIndex < 0) select.selectedIndex = 0;
  }
  if (isFASTA()) $('table').value = 'transcripts';
  if (query.get('raw') === '1' && ['tsv', 'csv'].includes(formatName())) $('format').value += '-raw';

  for (const {name, input} of parameterControls()) {
    if (input.type === 'checkbox') input.checked = query.get(name) === '1';
    else input.value = query.getAll(name).join(', ');

    if (query.get(name)) $('filters').open = true;
  }

  chosenColumns = query.get('columns') ? pasted(query.get('columns').toLowerCase()) : null;
  listColumns();
}

function parameterControls() {
  return [...document.querySelectorAll('[data-parameter]')].map((box) => ({
    name: box.dataset.parameter,
    box,
    input: box.querySelector('input'),
  }));
}

function listColumns() {
  function choice({name, description}) {
    const box = el('input', {type: 'checkbox', value: name, 'aria-describedby': `about-${name}`});
    const label = el('label', {class: 'choice'}, box, el('code', {}, name), el('span', {class: 'soft'}, ' not loaded'));
    return el('div', {}, label, el('p', {class: 'help', id: `about-${name}`}, description));
  }

  listedTable = tableName();
  $('columns').replaceChildren(...endpoint(`table_${listedTable}`).columns.map(choice));
}

function followTable() {
  if (tableName() === listedTable) return;

  chosenColumns = null;
  listColumns();
}

// Only transcripts have FASTA, so each of these controls may change the other.
$('table')?.addEventListener('change', () => {
  if (isFASTA()) $('format').value = 'tsv';
  followTable();
});

$('format')?.addEventListener('change', () => {
  if (isFASTA()) $('table').value = 'transcripts';
  followTable();
});

$('columns')?.addEventListener('change', () => {
  chosenColumns = [...$('columns').querySelectorAll(':checked')].map((box) => box.value);
});

// Another text may have other columns.
$('ids')?.addEventListener('input', () => ($('input_column').value = ''));

$('ids')?.addEventListener('paste', (event) => {
  const {value, selectionStart, selectionEnd} = event.target;
  const text = value.slice(0, selectionStart) + event.clipboardData.getData('text') + value.slice(selectionEnd);
  if (text.length <= longestShownList) return;

  event.preventDefault();
  setList(text);
});

$('clear-ids')?.addEventListener('click', () => setList(''));
$('open-file')?.addEventListener('click', () => $('file').click());

$('file')?.addEventListener('change', async ({target}) => {
  const [file] = target.files;
  target.value = ''; // the same file may be chosen again

  try {
    if (file) setList(await textOf(file));
  } catch (error) {
    $('file-problem').textContent = `${file.name} was not read. ${error.message}`;
    $('file-problem').hidden = false;
  }
});

function setList(text) {
  const isLong = text.length > longestShownList;
  longList = isLong ? text : '';
  $('input_column').value = '';

  const box = $('ids');
  box.value = isLong ? '' : text;
  box.readOnly = isLong;
  box.placeholder = isLong ? `${text.slice(0, 200).split('\n', 3).join('\n')}\n… (too long to show)` : invitation;
  box.setSelectionRange(0, 0);
  box.focus();
  box.dispatchEvent(new Event('change', {bubbles: true}));
}

/**
 * readForm returns the visitor's choice, and shows the controls that apply to it. In the result, call is the request
 * for the whole table, and filters are its parameters without the species and the columns. problem tells why the
 * pasted text cannot be read, or is ''. unloaded names the wanted columns that the server lacks.
 */
export function readForm(species) {
  const table = tableName();
  const format = formatName();
  const raw = $('format').value.endsWith('-raw') ? 1 : null;
  const list = readList();
  const {problem, likely} = list;
  const ids = splitsItems(table) ? list.ids : likely;
  const spec = endpoint(ids.length > 0 ? `table_${table}_post` : `table_${table}`);

  const filters = readFilters(spec, species);
  const preferred = ids.length > 0 && conversionColumns[table];
  const wanted = chosenColumns ?? usualColumns(spec, preferred, species);
  const unloaded = wanted.filter((name) => isUnloaded(species.name, columnKinds[name]));

  const columns = wanted.filter((name) => !unloaded.includes(name));
  for (const box of $('columns').querySelectorAll('input')) {
    box.checked = columns.includes(box.value);
    box.disabled = isUnloaded(species.name, columnKinds[box.value]);
    box.parentElement.lastChild.hidden = !box.disabled;
  }
  $('column-count').textContent = `${columns.length} of ${$('columns').children.length}`;

  // The server refuses a column that it lacks only if the request names it.
  const named = chosenColumns || preferred || unloaded.length > 0 ? columns : [];
  const call = {
    endpoint: spec.id,
    params: {species: species.name, ...(isFASTA() && {type: format}), ...filters, raw, columns: named.join(',')},
    accept: mediaTypes[format] ?? 'text/x-fasta',
    body: ids.length > 0 ? {ids} : undefined,
  };
  const hasOwnColumns = chosenColumns !== null;
  return {table, format, ids, likely, problem, spec, filters, columns, unloaded, hasOwnColumns, call};
}

// An origin older than 0.5.0 looks items up only whole.
const splitsItems = (table) => endpoint(`table_${table}_post`)?.params.some((param) => param.name === 'input_column');

// readList reads the pasted text, and shows how. The result is that of readIDs, with the likely IDs of all items.
function readList() {
  const text = longList || $('ids').value;
  const wanted = $('input_column').value;
  if (text === lastRead.text && wanted === lastRead.wanted) return lastRead.list;

  const list = readIDs(text, wanted);
  const titleLines = list.column > 0 ? 0 : headingLines(list.ids);
  const headings = [...list.headings, ...list.ids.slice(0, titleLines)];
  list.likely = list.ids.slice(titleLines).flatMap(likelyIDs);

  const sentence = list.problem ? '' : `${amountNote(list)} ${skippedNote(headings)}`.trim();
  setText($('ids-count'), sentence);
  offerColumns(list.choices, wanted);

  $('open-file').hidden = text !== '';
  $('clear-ids').hidden = text === '';
  $('file-problem').hidden = true;

  lastRead = {text, wanted, list};
  return list;
}

function amountNote({ids, likely, column, title, empty, skipped}) {
  const isAsShown = column === 0 && skipped === 0 && !longList;
  if (isAsShown) return '';

  const place = column === 1 ? 'the first column' : `column ${column}`;
  const source = title ? `${place} (“${title.slice(0, 60)}”)` : place;
  const amount = column > 0 ? `${count(ids.length, 'ID')}, from ${source}.` : `${count(likely.length, 'ID')}.`;

  const omissions = [empty > 0 && count(empty, 'empty cell'), skipped > 0 && count(skipped, 'other line')];
  const leftOut = omissions.filter(Boolean).join(' and ');
  return leftOut ? `${amount} Left out ${leftOut}.` : amount;
}

function offerColumns(choices, wanted) {
  const select = $('input_column');
  const options = choices.map((choice, i) => el('option', {value: String(i + 1)}, `${i + 1} (${choice.slice(0, 40)})`));

  select.replaceChildren(
    el('option', {value: ''}, 'automatic'),
    ...options,
    el('option', {value: 'all'}, 'every cell is an ID'),
  );
  select.value = wanted;
  select.parentElement.hidden = choices.length === 0;
}

function readFilters(spec, species) {
  const filters = {};

  for (const {name, box, input} of parameterControls()) {
    const isSet = input.type === 'checkbox' ? input.checked : input.value.trim() !== '';
    const lacksData = name === 'mane' && !isSet && isUnloaded(species.name, 'mane');
    box.hidden = lacksData || !spec.params.some((param) => param.name === name);
    if (box.hidden || !isSet) continue;

    if (input.type === 'checkbox') filters[name] = 1;
    else if (name === 'region') filters[name] = pasted(input.value);
    else filters[name] = input.value.trim().replace(/\s*[,;]\s*/g, ',');
  }

  const values = Object.keys(filters).map((name) => $(name).value);
  $('filters-set').title = $('filters-set').textContent = values.join(', ') || 'none';
  return filters;
}

function usualColumns(spec, preferred, species) {
  const isOfSpecies = (name) => name !== 'hgnc_id' || species.name === 'homo_sapiens';
  const isUsual = (column) =>
    preferred ? preferred.includes(column.name) && isOfSpecies(column.name) : column.default;

  return spec.columns.filter((column) => !column.fixed && isUsual(column)).map((column) => column.name);
}

async function biotypesOf(species) {
  const object = ['genes', 'xrefs'].includes($('table').value) ? 'gene' : 'transcript';
  const entries = await request({endpoint: 'info_biotypes', params: {species: species.name}});

  return entries.filter((e) => e.groups.includes('core') && e.objects.includes(object)).map((e) => e.biotype);
}

async function databasesOf(species) {
  const entries = await request({endpoint: 'info_external_dbs', params: {species: species.name, feature: 'xref'}});
  return entries.map((entry) => entry.name);
}

/** suggest fills a datalist with the names that a species has. */
export async function suggest(list, species) {
  const subject = `${species.name} ${$('table').value}`;
  if (list.dataset.subject === subject) return;

  list.dataset.subject = subject;
  list.replaceChildren();

  // A filter works without suggestions, so an error is not shown.
  const namesOf = list.id === 'biotypes' ? biotypesOf : databasesOf;
  const names = await namesOf(species).catch(() => []);
  if (list.dataset.subject === subject) list.replaceChildren(...names.map((value) => el('option', {value})));
}
