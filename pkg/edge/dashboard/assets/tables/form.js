// The form of the tables page. The catalogue says which columns and filters each table has.
import {endpoint, isUnloaded, request} from '../shared/api.js';
import {$, el} from '../shared/base.js';
import {columnKinds} from '../shared/kinds.js';
import {pasted} from '../shared/list.js';
import {listedPlaces} from '../shared/place.js';
import {readList, watchList} from './own-list.js';

const mediaTypes = {tsv: 'text/tab-separated-values', csv: 'text/csv', ndjson: 'application/x-ndjson'};
mediaTypes.xlsx = mediaTypes.ndjson; // the page writes a workbook from these rows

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
let hasChosenFormat = false;
let chosenColumns = null; // names; null until the visitor chooses

/** fillForm sets the controls from the query of a link. */
export function fillForm(query) {
  for (const select of [$('table'), $('format')]) {
    select.value = query.get(select.id)?.toLowerCase();
    if (!select.value) select.value = select.querySelector('[selected]').getAttribute('value');
  }
  hasChosenFormat = query.has('format') || query.has('raw');
  if (isFASTA()) $('table').value = 'transcripts';
  if (query.get('raw') === '1' && ['tsv', 'csv'].includes(formatName())) $('format').value += '-raw';

  for (const {name, input} of parameterControls()) {
    if (input.type === 'checkbox') input.checked = query.get(name) === '1';
    else input.value = query.getAll(name).join(', ');

    if (query.get(name)) $('filters').open = true;
  }

  chosenColumns = query.get('columns') ? pasted(query.get('columns').toLowerCase()) : null;
  listColumns();

  // A workbook comes back as one.
  watchList((isWorkbook) => {
    if (!hasChosenFormat) $('format').value = isWorkbook ? 'xlsx' : 'tsv';
  });
}

function parameterControls() {
  const boxes = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll('[data-parameter]'));
  return [...boxes].map((box) => ({name: box.dataset.parameter, box, input: box.querySelector('input')}));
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
  hasChosenFormat = true;
  if (isFASTA()) $('table').value = 'transcripts';
  followTable();
});

$('columns')?.addEventListener('change', () => {
  chosenColumns = [...$('columns').querySelectorAll('input')].filter((box) => box.checked).map((box) => box.value);
});

/**
 * readForm returns the visitor's choice, and shows the controls that apply to it. In the result, call is the request
 * for the whole table, and filters are its parameters without the species and the columns. unloaded names the wanted
 * columns that the server lacks. keeps tells that the saved file has the visitor's columns.
 */
export function readForm(species) {
  const table = tableName();
  const format = formatName();
  const raw = $('format').value.endsWith('-raw') ? 1 : null;
  const list = readList();
  const ofLists = endpoint(`table_${table}_post`);
  const isLongTable = list.column > 0 && list.ids.length > ofLists?.body?.max_items;
  const ids = isLongTable ? [...new Set(list.ids)] : list.ids;
  const spec = ids.length > 0 ? ofLists : endpoint(`table_${table}`);

  // Only the server can tell which row of the visitor's table each of its rows answers.
  const mayKeep = list.column > 0 && ['xlsx', 'tsv', 'csv'].includes(format);
  $('keep').parentElement.hidden = !mayKeep;
  const keeps = mayKeep && $('keep').checked;

  const filters = readFilters(spec, species);
  const preferred = ids.length > 0 && conversionColumns[table];
  const asked = chosenColumns ?? usualColumns(spec, preferred, species);
  const unloaded = asked.filter((name) => isUnloaded(species.name, columnKinds[name]));

  const columns = asked.filter((name) => !unloaded.includes(name));
  for (const box of $('columns').querySelectorAll('input')) {
    box.checked = columns.includes(box.value);
    box.disabled = isUnloaded(species.name, columnKinds[box.value]);
    box.parentElement.querySelector('span').hidden = !box.disabled;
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
  return {table, format, ids, spec, filters, columns, unloaded, hasOwnColumns, call, list, keeps};
}

function readFilters(spec, species) {
  const filters = {};

  for (const {name, box, input} of parameterControls()) {
    const isSet = input.type === 'checkbox' ? input.checked : input.value.trim() !== '';
    const lacksData = name === 'mane' && !isSet && isUnloaded(species.name, 'mane');
    box.hidden = lacksData || !spec.params.some((param) => param.name === name);
    if (box.hidden || !isSet) continue;

    if (input.type === 'checkbox') filters[name] = 1;
    else if (name === 'region') filters[name] = listedPlaces(input.value);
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
