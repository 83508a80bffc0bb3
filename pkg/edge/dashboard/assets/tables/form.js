// The form of the tables page. The catalogue says which columns and filters each table has.
import {NotUnicode, pacer} from '../files/file.js';
import {endpoint, isUnloaded, request} from '../shared/api.js';
import {$, count, el, setText} from '../shared/base.js';
import {columnCells, revealChosen, shownRows, titleOf} from '../files/first-rows.js';
import {headingLines, skippedNote} from '../shared/heading.js';
import {columnKinds} from '../shared/kinds.js';
import {pasted} from '../shared/list.js';
import {moveFocus, offerHiddenRows, sheetsOf, showSheets} from '../files/sheets.js';
import {commentedTitles, joinDate, likelyIDs, possibleTable, readInSteps, textsOf} from './ids.js';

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

// A browser takes seconds to lay out a long list in a text area, so such a list is kept here instead.
const longestShownList = 100_000; // characters
const mostShownColumns = 200;
let held = null; // {name, text, isWhole, sheet} of a file or a long list
let fileReading; // AbortController
let wanted = ''; // the visitor's choice in the menu of columns
let lastRead = {}; // {source, wanted, readsMarked, list}

/** fillForm sets the controls from the query of a link. */
export function fillForm(query) {
  for (const select of [$('table'), $('format')]) {
    select.value = query.get(select.id)?.toLowerCase();
    if (select.selectedIndex < 0) select.value = select.querySelector('[selected]').value;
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
  hasChosenFormat = true;
  if (isFASTA()) $('table').value = 'transcripts';
  followTable();
});

$('columns')?.addEventListener('change', () => {
  chosenColumns = [...$('columns').querySelectorAll(':checked')].map((box) => box.value);
});

const reportChange = () => $('ids').dispatchEvent(new Event('change', {bubbles: true}));

// Another text may have other columns.
$('ids')?.addEventListener('input', () => (wanted = ''));
$('input_column')?.addEventListener('change', ({target}) => (wanted = target.value));

$('convert')?.addEventListener('click', () => {
  lastRead.list.waits = false;
  $(lastRead.list.table ? 'input_column' : 'clear-ids').focus();
  reportChange();
});

$('ids')?.addEventListener('paste', (event) => {
  const {value, selectionStart, selectionEnd} = event.target;
  const text = value.slice(0, selectionStart) + event.clipboardData.getData('text') + value.slice(selectionEnd);
  if (text.length <= longestShownList) return;

  event.preventDefault();
  setList({name: 'Pasted text', text, isWhole: true});
});

$('clear-ids')?.addEventListener('click', () => {
  fileReading?.abort();
  showSheets();
  setList(null);
});
$('open-file')?.addEventListener('click', () => $('file').click());

$('file')?.addEventListener('change', ({target}) => {
  const [file] = target.files;
  target.value = ''; // the same file may be chosen again
  if (!file) return;

  showSheets();
  openSheet(file);
});

// openSheet reads one sheet of a file. By default that is the first, and the menu offers the others.
// text is the file with the encoding that the visitor has named.
async function openSheet(file, sheet, {readsHidden, text} = {}) {
  fileReading?.abort();
  fileReading = new AbortController();
  const {signal} = fileReading;
  setList({name: file.name, text: '', isWhole: false});

  try {
    if (!sheet) {
      const sheets = await sheetsOf(file, signal);
      signal.throwIfAborted();
      showSheets(sheets, (other) => openSheet(file, other));
      sheet = sheets[0];
    }

    text ??= await sheet.read(signal, readsHidden);
    signal.throwIfAborted();
    offerHiddenRows(text, (readsHidden) => openSheet(file, sheet, {readsHidden}));

    // A workbook comes back as one.
    if (!hasChosenFormat) $('format').value = text.sheet ? 'xlsx' : 'tsv';

    for await (const part of textsOf(text)) {
      signal.throwIfAborted();
      setList({name: file.name, sheet: text.sheet, ...part});
    }
  } catch (error) {
    const encodings = error instanceof NotUnicode && (await import('../files/encodings.js'));
    if (signal.aborted) return;

    if (encodings) {
      setList({name: file.name, text: '', isWhole: false});
      encodings.askForEncoding(file, error.sample, (text) => openSheet(file, sheet, {text}));
      reportChange();
      return;
    }

    // Another sheet may be readable, so such a workbook stays open.
    setList(hasSheets() ? {name: file.name, text: '', isWhole: true} : null);
    $('file-problem').textContent = `${sheet?.name ?? file.name} was not read. ${error.message}`;
    $('file-problem').hidden = false;
  }
}

const hasSheets = () => $('sheet').length > 1;

function setList(list) {
  held = list;
  wanted = '';
  $('encoding-question').replaceChildren();

  const box = $('ids');
  box.value = '';
  box.hidden = Boolean(held);
  $('file-name').hidden = $('clear-ids').hidden = !held;
  moveFocus(held ? $('clear-ids') : box);
  reportChange();
  focusQuestion();
}

// focusQuestion leads from a file that was just opened to the control that the page waits for.
function focusQuestion() {
  if (document.activeElement !== $('clear-ids') || $('convert').hidden) return;
  $($('convert').disabled ? 'input_column' : 'convert').focus({preventScroll: true});
}

/**
 * readForm returns the visitor's choice, and shows the controls that apply to it. In the result, call is the request
 * for the whole table, and filters are its parameters without the species and the columns. problem tells why the
 * pasted text cannot be read, or is ''. unloaded names the wanted columns that the server lacks. While list.waits,
 * nothing may be sent. keeps tells that the saved file has the visitor's columns.
 */
export function readForm(species) {
  const table = tableName();
  const format = formatName();
  const raw = $('format').value.endsWith('-raw') ? 1 : null;
  const list = readList();
  const {problem, likely} = list;
  const isLongTable = list.column > 0 && likely.length > endpoint(`table_${table}_post`)?.body?.max_items;
  const ids = isLongTable ? [...new Set(list.ids)] : list.ids;
  const spec = endpoint(ids.length > 0 ? `table_${table}_post` : `table_${table}`);

  $('convert').hidden = !list.waits || list.isPartial;
  $('convert').disabled = ids.length === 0;
  $('own').hidden = !list.table && $('convert').hidden;
  $('keep').parentElement.hidden = list.column === 0 || !['xlsx', 'tsv', 'csv'].includes(format);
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

// readList reads the pasted text, and shows how. The result is that of readIDs, with the likely IDs of all items.
function readList() {
  const source = held ?? $('ids').value;
  const isSame = source === lastRead.source && wanted === lastRead.wanted;

  // The visitor's consent holds for one column of one text.
  const readsMarked = ($('read-marked').checked &&= isSame);
  if (isSame && readsMarked === lastRead.readsMarked) return lastRead.list;

  const steps = readInSteps(held?.text ?? source, wanted, readsMarked);
  const first = steps.next().value;

  lastRead = {source, wanted, readsMarked, list: showList(first)};
  if (first.isPartial) readRest(steps, lastRead);
  return lastRead.list;
}

// readRest reads the rest of a long table while the page responds. It gives up when the text or the column changes.
async function readRest(steps, read) {
  const pace = pacer();
  let reading;

  for (reading of steps) {
    await pace();
    if (lastRead !== read) return;
  }

  read.list = showList(reading);
  reportChange();
  focusQuestion();
}

// needsAnswer reports whether the visitor must confirm or choose what is sent. Any column or sheet may name patients.
function needsAnswer({table, column, problem, text}) {
  // Once a column is chosen, a problem is a fault of the text.
  if (problem) return Boolean(table) && !column && !wanted;

  const hasCells = /\S *\t[\t ]*\S/.test(text);
  return table?.width > 1 || hasCells || hasSheets();
}

function showList(reading) {
  const list = {...reading, ids: reading.ids.map(joinDate), sheet: held?.sheet};
  list.table ??= possibleTable(list.text);
  list.titles = list.table?.titles ?? commentedTitles(list)?.cells;
  if (list.titles && !list.table.titles && list.comments > 0) list.comments--;

  list.isPartial ||= held?.isWhole === false;
  list.waits = list.isPartial || needsAnswer(list);

  const titleLines = list.column > 0 ? 0 : headingLines(list.ids);
  const headings = list.ids.slice(0, titleLines);
  list.likely = list.ids.slice(titleLines).flatMap(likelyIDs);

  const sentence = list.problem ? '' : `${sendingNote(list)} ${skippedNote(headings)}`.trim();
  setText($('ids-count'), sentence);
  setText($('comments'), commentsNote(list));
  offerMarkedRows(list);
  showTable(list);

  const rowCount = list.ids.length + list.empty + list.withheld - titleLines;
  const rows = list.isPartial || list.problem ? '' : `, ${count(rowCount, 'row')}`;
  $('file-name').replaceChildren(el('strong', {}, held?.name), rows);

  const isEmpty = !held && list.text === '';
  $('open-file').hidden = !isEmpty;
  $('clear-ids').hidden = isEmpty;
  $('file-problem').hidden = true;
  return list;
}

// A list's line, or a row with too few cells, may begin with a clone's number, such as #2.
function commentsNote({comments, withheld, column, isPartial, problem}) {
  const lines = column > 1 ? comments : comments + withheld;
  if (!lines || isPartial || problem) return '';

  const cause = lines === 1 ? 'a comment, because it begins' : 'comments, because they begin';
  return `Left out ${count(lines, 'line')} as ${cause} with #. To convert such a line, remove its #.`;
}

// In the first column, the # would be part of the ID, so there is nothing to offer.
function offerMarkedRows({withheld, column, readsMarked}) {
  if (readsMarked) return;

  const box = $('read-marked');
  box.parentElement.hidden = withheld === 0 || column === 1;
  box.nextSibling.textContent = `A leading # may mark a comment. Convert ${count(withheld, 'such row')} too`;
}

function sendingNote({column, empty, captions}) {
  const sent = column > 0 ? 'Only the column of the IDs is sent.' : '';
  const omissions = [empty > 0 && count(empty, 'empty cell'), captions > 0 && count(captions, 'other line')];
  const leftOut = omissions.filter(Boolean).join(' and ');
  return leftOut ? `${sent} Left out ${leftOut}.` : sent;
}

// showTable shows the first rows of the visitor's table, and the menu of its columns.
function showTable({table, titles = [], column, problem, ids}) {
  const menu = $('input_column');
  menu.hidden = menu.labels[0].hidden = !table;

  // A list that waits for Convert is shown as one column.
  if (!table) {
    const rows = ids.slice(0, shownRows).map((id) => ({cells: [id]}));
    $('own-rows').replaceChildren(el('div', {class: 'read'}, ...columnCells(['First rows'], rows, 0)));
    return;
  }

  const columns = [...Array(Math.min(table.width, mostShownColumns)).keys()];
  const chosen = column || (problem ? wanted : 'all');
  menu.replaceChildren(
    chosen ? '' : el('option', {value: ''}, 'Choose…'),
    ...columns.map((i) => el('option', {value: i + 1}, titleOf(titles, i).slice(0, 40))),
    el('option', {value: 'all'}, 'every cell is an ID'),
  );
  menu.value = chosen;
  menu.disabled = held?.isWhole === false;

  const isRead = (i) => chosen === 'all' || i === column - 1;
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
