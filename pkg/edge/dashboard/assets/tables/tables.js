// Entry point of the tables page. It previews and saves the table that the form describes.
//
// The address holds everything except the list of IDs, which is sent only in the body of a POST.
import {ApiError, isUnloaded, link, pageLink, query, send} from '../shared/api.js';
import {$, count, el, save} from '../shared/base.js';
import {columnKinds} from '../shared/kinds.js';
import {NotLoaded, panel, sourceOf} from '../shared/panel.js';
import {offerText} from '../files/sheets.js';
import {chooseSpecies} from '../shared/species.js';
import {Guard} from '../files/spreadsheet.js';
import {fillForm, readForm, suggest} from './form.js';
import {rowsOf, sumUp} from './response.js';
import {conversionReport, emptyColumns, entrezNote, fastaPreview, sheet, warningsOn} from './result.js';
import {appendedFile, joiningColumns, plainFile, plainWorkbook} from './save.js';

const previewRows = 50;
const previewRecords = 10;
const mostIDsInCode = 1000; // a shell limits the length of an argument
const typingPause = 400; // milliseconds
const connectionLost = 'The connection was lost before the table was complete.';

const result = panel({id: 'preview', title: 'Result', bare: true});

let species;
let shownCall; // the request that the panel shows, as JSON
let lastSummary; // {key, summary}; the columns and the format do not change it
let download; // AbortController of the download in progress

async function start() {
  fillForm(query);
  $('result').append(result.element);

  // A phone folds the settings, so that the result begins on its first screen. The filters of a link stay in sight.
  const unfold = (isOpen) => ($('settings').ariaExpanded = String(isOpen));
  unfold($('filters').open);
  $('settings').addEventListener('click', () => unfold($('settings').ariaExpanded !== 'true'));

  if (location.hash === '#ids') $('ids').focus(); // the home page links here

  showSpecies(await chooseSpecies($('species'), showSpecies));

  let typing;
  $('ids').addEventListener('input', (event) => {
    clearTimeout(typing);
    typing = setTimeout(update, event.inputType === 'insertFromPaste' ? 0 : typingPause);
  });

  document.querySelector('.builder').addEventListener('change', (event) => {
    if (event.target !== $('species')) update();
  });

  $('table-form').addEventListener('focusin', ({target}) => {
    if (target instanceof HTMLInputElement && target.list) suggest(target.list, species);
  });
  $('download-list').addEventListener('click', (event) => {
    if (event.detail > 1) return; // the second half of a double click would cancel the first

    if (download) download.abort();
    else downloadList();
  });
}

function showSpecies(entry) {
  species = entry;
  update();
}

// update brings the address, the download and the preview into line with the form.
function update() {
  const choice = readForm(species);
  const {waits, isPartial, comments, problem, doubt, column, asksAboutLater, laterRow} = choice.list;
  const question = [waits, isPartial, problem, doubt?.number, asksAboutLater && laterRow, !$('encoding')];
  const call = JSON.stringify([choice.call, choice.format, choice.keeps, comments, column, question]);
  if (call === shownCall) return;
  shownCall = call;

  history.replaceState(null, '', addressOf(choice));
  $('download-status').textContent = '';

  $('settings-set').title = $('settings-set').textContent = settingsOf(choice);
  result.element.hidden = waits;

  result.run(async (p) => {
    offerDownload(choice, !waits);
    if (waits) {
      ask(choice.list);
      return [];
    }

    announce(choice.ids.length > 0 ? 'Looking up your IDs' : `Export ${subjectOf(choice)}`);

    try {
      return await load(choice, p);
    } catch (error) {
      p.signal.throwIfAborted();
      p.note();
      offerDownload(choice, false);
      announce('No table');
      throw error instanceof TypeError ? new Error(connectionLost, {cause: error}) : error;
    }
  });
}

const subjects = {xrefs: 'cross-references', protein: 'proteins', cdna: 'cDNA sequences', cds: 'coding sequences'};
const subjectOf = ({table, format}) => subjects[format] ?? subjects[table] ?? table;

function settingsOf(choice) {
  const filters = Object.keys(choice.filters).length;
  return [species.display_name, subjectOf(choice), filters > 0 && count(filters, 'filter')].filter(Boolean).join(', ');
}

function announce(heading, sentence = '') {
  const source = `${species.display_name} ${sourceOf(species)}`.trim();
  $('answer').textContent = heading;
  $('lead').textContent = `${source}. ${sentence}`;
}

/** @param {import('./own-list.js').List} list */
function ask({isPartial, doubt, problem, asksAboutLater, column, ids}) {
  if ($('encoding')) announce('Which encoding does this file have?');
  else if (isPartial) announce('Reading the file');
  else if (doubt) announce('Which meaning do these quotes have?', 'Nothing is sent before you answer.');
  else if (problem) announce('Which column holds the IDs?', problem);
  else if (asksAboutLater) announce('Does a second table begin here?', 'Nothing is sent before you answer.');
  else if (column > 0) announce('Is this the column of the IDs?', 'It is sent when you press Convert.');
  else if (ids.length > 0) announce('Is every cell an ID?', 'All cells are sent when you press Convert.');
  else announce('Which sheet holds the IDs?');
}

function announceFound(summary, {list, keeps}) {
  const {inputCount, byMatch} = summary;
  const amount = (match) => byMatch.get(match)?.length ?? 0;
  const asked = inputCount - amount('heading');
  const found = asked - amount('not_found');
  const all = count(asked, new Set(list.ids).size < list.ids.length ? 'distinct ID' : 'ID');
  const marks = found < asked ? ', and marks each ID that was not found' : '';
  const rowless = amount('no_rows') + amount('too_many');
  const lack = rowless > 0 ? `The table has no values for ${count(rowless, 'found ID')}. ` : '';

  const title = list.table.titles[list.column - 1];
  const column = title ? `“${title.slice(0, 60)}”` : `column ${list.column}`;
  const doubt = list.column
    ? `${column} is the column of your genes, and that this is their species`
    : 'this is the species of your list';
  const extent = list.comments > 0 ? `without ${count(list.comments, 'comment line')}` : 'row for row';
  const file = keeps ? `is your table, ${extent}, with the results at its right` : `keeps your order${marks}`;
  const advice = entrezNote(summary, species) ? '' : `Check that ${doubt}. `;

  // Some symbols of one species are also those of another.
  const warning = 2 * found < asked ? advice : '';

  if (found === 0) announce(`Found none of ${all}`, advice);
  else announce(`Found ${found.toLocaleString('en')} of ${all}`, `${warning}${lack}The saved file ${file}.`);
}

function addressOf({table, format, filters, columns, hasOwnColumns, call}) {
  const parameters = {page: 'tables', species: species.name, table, ...filters, raw: call.params.raw};
  if (filters.region) parameters.region = filters.region.join('; ');
  if (hasOwnColumns) parameters.columns = columns.join(',');
  if (format !== 'tsv') parameters.format = format;

  return pageLink(parameters);
}

const fileName = ({table, format}) =>
  table === 'sequences' ? `${species.name}.${format}.fa` : `${species.name}.${table}.${format}`;

const formatTitles = {xlsx: 'Excel', tsv: 'TSV', csv: 'CSV', ndjson: 'JSON lines'};

// saveLabel tells which file the visitor gets.
function saveLabel({ids, list, keeps, format}) {
  if (keeps) return `Save my table with results (${formatTitles[format]})`;

  const hasInput = ids.length > 0 || list.waits;
  return `Save ${hasInput ? 'results only' : 'table'} (${formatTitles[format] ?? 'FASTA'})`;
}

// offerDownload shows a link for a GET, so that the browser streams the table to disk. A POST needs a button,
// and so does a workbook, which the page writes.
function offerDownload(choice, isPossible) {
  const needsButton = choice.ids.length > 0 || choice.format === 'xlsx';
  $('download-list').hidden = !needsButton && !download;
  $('download-list').disabled = !isPossible && !download;
  if (!download) $('download-list').textContent = saveLabel(choice);

  const anchor = /** @type {HTMLAnchorElement} */ ($('download-table'));
  anchor.hidden = needsButton;
  anchor.textContent = saveLabel(choice);
  anchor.download = fileName(choice);
  if (isPossible && !needsButton) anchor.href = link(choice.call);
  else anchor.removeAttribute('href');
}

// load returns the content of the panel.
async function load(choice, p) {
  const {signal} = p;
  const {call, ids, spec, unloaded} = choice;
  const hasManyIDs = ids.length > mostIDsInCode;
  p.showCalls(hasManyIDs ? {...call, body: {ids: ids.slice(0, mostIDsInCode)}} : call);
  check(choice);

  const isFASTA = choice.table === 'sequences';
  const [rows, summary] = await Promise.all([
    isFASTA ? firstRecords(call, signal) : firstRows(call, signal),
    ids.length > 0 && summaryOf(choice, signal),
  ]);
  signal.throwIfAborted();
  if (rows.length === 0) return noRows(choice, p);

  const [most, unit, whole] = isFASTA ? [previewRecords, 'record', 'file'] : [previewRows, 'row', 'table'];
  const shown = rows.slice(0, most);
  const isCut = rows.length > most;
  const extent = isCut
    ? `These are the first ${most} ${unit}s, and the saved file has all.`
    : `The ${whole} has ${count(rows.length, unit)}.`;

  if (summary) announceFound(summary, choice);
  else announce(`Export ${subjectOf(choice)}`, extent);

  const empty = isFASTA ? [] : emptyColumns(shown);
  const notes = [
    summary && isCut && el('span', {}, extent),
    columnsNote('Empty in these rows, and so not shown', empty),
    columnsNote('Not loaded on this server', unloaded),
    hasManyIDs && el('small', {}, `The API call shows only the first ${count(mostIDsInCode, 'ID')}.`),
  ];
  p.note(...notes.filter(Boolean));

  const names = isFASTA ? [] : Object.keys(rows[0]).filter((name) => !empty.includes(name));
  const columns = names.map((name) => spec.columns.find((column) => column.name === name) ?? {name});
  const frame = isFASTA ? fastaPreview(shown) : sheet(columns, shown, species.name, summary.ambiguous);

  const hadFocus = p.body.contains(document.activeElement);
  if (hadFocus) setTimeout(() => p.body.querySelector('[tabindex="0"]')?.focus());
  return summary ? [...warningsOn(summary, species), ...conversionReport(summary, frame)] : frame;
}

const columnsNote = (label, names) =>
  names.length > 0 && el('span', {}, `${label}: `, el('code', {}, names.join(', ')));

function check({columns, ids, list: {problem}, spec}) {
  const refusal = (message) => new ApiError(message, {status: 400});
  if (problem) throw refusal(`${problem} Choose under “Column of the IDs”, or paste only that column.`);
  if (columns.length === 0) throw refusal('Choose at least one column.');

  const most = spec.body?.max_items;
  if (most && ids.length > most) {
    const limit = `The list has ${count(ids.length, 'ID')}, and the limit is ${most.toLocaleString('en')}.`;
    throw refusal(`${limit} Split the list, or save the whole table.`);
  }
}

function noRows(choice, p) {
  const subject = subjectOf(choice);
  const isFiltered = Object.keys(choice.filters).length > 0;
  if (!isFiltered) throw new NotLoaded(`The ${subject} of ${species.display_name} are not loaded on this server.`);

  announce(`No ${subject} match these filters`);
  p.note();
  return el('p', {class: 'notice'}, 'Change or remove a filter to get rows.');
}

const asRows = (call, params) => ({...call, accept: 'application/x-ndjson', params: {...call.params, ...params}});

// firstRows asks for one row more than the preview shows, to learn whether there are more.
async function firstRows(call, signal) {
  const response = await send(asRows(call, {limit: previewRows + 1}), {signal});

  const rows = [];
  for await (const row of rowsOf(response)) rows.push(row);
  return rows;
}

async function firstRecords(call, signal) {
  const response = await send({...call, params: {...call.params, limit: previewRecords + 1}}, {signal});
  return (await response.text()).match(/^>.*\n[^>]*/gm) ?? [];
}

// summaryCall asks for the rows that tell what becomes of each ID. For FASTA, the transcripts tell it without bases.
function summaryCall({table, call}) {
  const wanted = ['gene_id', 'gene_name'];
  const columns = wanted.filter((name) => !isUnloaded(species.name, columnKinds[name])).join(',');
  if (table !== 'sequences') return asRows(call, {columns, raw: null});

  const coding = call.params.type === 'cdna' ? null : 1;
  return asRows({...call, endpoint: 'table_transcripts_post'}, {columns, type: null, coding});
}

async function summaryOf(choice, signal) {
  const call = summaryCall(choice);
  const key = JSON.stringify(call);

  if (lastSummary?.key !== key) {
    const response = await send(call, {signal});
    const missing = response.headers.get('Ensembl-Missing')?.split(/,\s*/) ?? [];
    const lacksXrefs = missing.some((kind) => kind.startsWith('xrefs'));
    const lacksEntrez =
      missing.some((kind) => /^xrefs(:entrezgene)?$/i.test(kind)) || isUnloaded(species.name, columnKinds.entrez_id);

    lastSummary = {key, summary: {...(await sumUp(rowsOf(response))), lacksXrefs, lacksEntrez}};
  }
  return lastSummary.summary;
}

async function fetchFile({call, ids, columns, list, keeps, format}, guard, signal) {
  const options = {format, guard, signal, sheet: list.sample.sheet};
  if (!keeps && format !== 'xlsx') return plainFile(await send(call, {signal}), options);
  if (!keeps) return plainWorkbook(rowsOf(await send(asRows(call), {signal})), options);

  const named = [...new Set([...columns, ...joiningColumns])].join(',');
  const rows = rowsOf(await send(asRows(call, {columns: named}), {signal}));
  return appendedFile(list, {ids, columns, rows}, options);
}

// downloadList saves a workbook, or the table of a list of IDs, but only if all of it arrives.
async function downloadList() {
  const choice = readForm(species);
  if (choice.list.waits) return;

  const name = fileName(choice);
  const status = $('download-status');

  download = new AbortController();
  $('download-list').textContent = 'Cancel';
  status.className = '';
  status.textContent = 'Saving…';

  try {
    const guard = new Guard(choice.call.params.raw);
    save(await fetchFile(choice, guard, download.signal), name);
    status.textContent = `Saved ${name}. ${guard.note()}`;
  } catch (error) {
    const cause = error instanceof ApiError || error.offersText ? error.message : connectionLost;
    status.className = download.signal.aborted ? '' : 'problem';
    status.textContent = download.signal.aborted ? 'Cancelled. Nothing was saved.' : `${cause} Nothing was saved. `;
    status.append(offerText(error, () => $(choice.ids.length > 0 ? 'download-list' : 'download-table')));
  } finally {
    download = null;
    $('download-list').textContent = saveLabel(readForm(species));
    $('download-list').hidden = !$('download-table').hidden;
  }
}

if ($('table-form')) start();
