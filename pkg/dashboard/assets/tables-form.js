// The form of the tables page. The catalogue says which columns and filters each table has.
import {endpoint, isUnloaded, request} from './api.js';
import {$, count, el, setText} from './base.js';
import {columnCells, revealChosen, titleOf} from './first-rows.js';
import {headingLines, skippedNote} from './heading.js';
import {columnKinds} from './kinds.js';
import {pasted} from './list.js';
import {likelyIDs, readIDs, textsOf} from './tables-ids.js';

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
const mostShownColumns = 200;
let held = null; // {name, text, isWhole} of a file or a long list
let openedFile;
let wanted = ''; // the visitor's choice in the menu of columns
let lastRead = {}; // {source, wanted, list}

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
  new ResizeObserver(() => revealChosen($('own-rows'))).observe($('own-rows'));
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
$('ids')?.addEventListener('input', () => (wanted = ''));
$('input_column')?.addEventListener('change', ({target}) => (wanted = target.value));

$('convert')?.addEventListener('click', () => {
  lastRead.list.waits = false;
  $('input_column').focus();
  $('ids').dispatchEvent(new Event('change', {bubbles: true}));
});

$('ids')?.addEventListener('paste', (event) => {
  const {value, selectionStart, selectionEnd} = event.target;
  const text = value.slice(0, selectionStart) + event.clipboardData.getData('text') + value.slice(selectionEnd);
  if (text.length <= longestShownList) return;

  event.preventDefault();
  setList({name: 'Pasted text', text, isWhole: true});
});

$('clear-ids')?.addEventListener('click', () => setList(null));
$('open-file')?.addEventListener('click', () => $('file').click());

$('file')?.addEventListener('change', async ({target}) => {
  const [file] = target.files;
  target.value = ''; // the same file may be chosen again
  if (!file) return;

  try {
    openedFile = file;
    for await (const part of textsOf(file)) {
      if (openedFile === file) setList({name: file.name, ...part}, file);
    }
  } catch (error) {
    if (held?.isWhole === false) setList(null);
    $('file-problem').textContent = `${file.name} was not read. ${error.message}`;
    $('file-problem').hidden = false;
  }
});

function setList(list, file) {
  [held, openedFile] = [list, file];
  wanted = '';

  const box = $('ids');
  box.value = '';
  box.hidden = Boolean(held);
  $('file-name').hidden = $('clear-ids').hidden = !held;
  (held ? $('clear-ids') : box).focus();
  box.dispatchEvent(new Event('change', {bubbles: true}));
}

/**
 * readForm returns the visitor's choice, and shows the controls that apply to it. In the result, call is the request
 * for the whole table, and filters are its parameters without the species and the columns. problem tells why the
 * pasted text cannot be read, or is ''. unloaded names the wanted columns that the server lacks. While list.waits,
 * nothing may be sent. keeps tells that the download has the visitor's columns.
 */
export function readForm(species) {
  const table = tableName();
  const format = formatName();
  const raw = $('format').value.endsWith('-raw') ? 1 : null;
  const list = readList();
  const {problem, likely} = list;
  const items = splitsItems(table) ? list.ids : likely;
  const isLongTable = list.column > 0 && likely.length > endpoint(`table_${table}_post`)?.body?.max_items;
  const ids = isLongTable ? [...new Set(items)] : items;
  const spec = endpoint(ids.length > 0 ? `table_${table}_post` : `table_${table}`);

  $('convert').hidden = !list.waits || list.isPartial;
  $('keep').parentElement.hidden = list.column === 0 || !['tsv', 'csv'].includes(format);
  const keeps = $('keep').checked && !$('keep').parentElement.hidden;

  const filters = readFilters(spec, species);
  const preferred = ids.length > 0 && conversionColumns[table];
  const asked = chosenColumns ?? usualColumns(spec, preferred, species);
  const unloaded = asked.filter((name) => isUnloaded(species.name, columnKinds[name]));

  const columns = asked.filter((name) => !unloaded.includes(name));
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
  return {table, format, ids, likely, problem, spec, filters, columns, unloaded, hasOwnColumns, call, list, keeps};
}

// An origin older than 0.5.0 looks items up only whole.
const splitsItems = (table) => endpoint(`table_${table}_post`)?.params.some((param) => param.name === 'input_column');

// readList reads the pasted text, and shows how. The result is that of readIDs, with the likely IDs of all items.
function readList() {
  const source = held ?? $('ids').value;
  if (source === lastRead.source && wanted === lastRead.wanted) return lastRead.list;

  const text = held?.text ?? source;
  const list = readIDs(text, wanted);
  list.isPartial = held?.isWhole === false;
  const mayBePrivate = list.column > 0 ? list.table.mayBePrivate(list.column - 1) : Boolean(list.table?.titles);
  list.waits = list.isPartial || (mayBePrivate && !list.problem);

  const titleLines = list.column > 0 ? 0 : headingLines(list.ids);
  const headings = list.ids.slice(0, titleLines);
  list.likely = list.ids.slice(titleLines).flatMap(likelyIDs);

  const sentence = list.problem ? '' : `${sendingNote(list)} ${skippedNote(headings)}`.trim();
  setText($('ids-count'), sentence);
  showTable(list);

  const rows = list.isPartial || list.problem ? '' : `, ${count(list.ids.length + list.empty - titleLines, 'row')}`;
  $('file-name').replaceChildren(el('strong', {}, held?.name), rows);

  $('open-file').hidden = text !== '';
  $('clear-ids').hidden = text === '';
  $('file-problem').hidden = true;

  lastRead = {source, wanted, list};
  return list;
}

function sendingNote({column, empty, skipped}) {
  const sent = column > 0 ? 'Only the column of the IDs is sent.' : '';
  const omissions = [empty > 0 && count(empty, 'empty cell'), skipped > 0 && count(skipped, 'other line')];
  const leftOut = omissions.filter(Boolean).join(' and ');
  return leftOut ? `${sent} Left out ${leftOut}.` : sent;
}

// showTable shows the first rows of the visitor's table, and the menu of its columns.
function showTable({table, column, isPartial}) {
  $('own').hidden = !table;
  if (!table) return;

  const titles = table.titles ?? [];
  const columns = [...Array(Math.min(table.width, mostShownColumns)).keys()];
  const menu = $('input_column');
  menu.replaceChildren(
    column || wanted ? '' : el('option', {value: ''}, 'Choose…'),
    ...columns.map((i) => el('option', {value: i + 1}, titleOf(titles, i).slice(0, 40))),
    el('option', {value: 'all'}, 'every cell is an ID'),
  );
  menu.value = column || wanted;
  menu.disabled = isPartial;

  const isRead = (i) => wanted === 'all' || i === column - 1;
  const draw = (i) => el('div', {class: isRead(i) && 'read'}, ...columnCells(titles, table.body, i));
  $('own-rows').replaceChildren(...columns.map(draw));
  revealChosen($('own-rows'));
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
