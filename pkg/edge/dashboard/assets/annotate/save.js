// Writes results as a table and as VCF, in the forms of origin annotate. The VCF is the input with the INFO field CSQ,
// so it has the columns that were never sent.
import {pacer} from '../files/file.js';
import {cutLine, onOneLine, separators, widthOf} from '../files/rows.js';
import {addedTitles, fileOf, ownFileOf, titleRowsOf} from '../files/saved-table.js';
import {count} from '../shared/base.js';
import {cellsBeside, cellsBesideRecord, fieldsBeside, Picker, resultOf} from './appended.js';
import {fixedColumns} from './line.js';
import {altColumn, anyAlt, findSamples, holdsRecords, Records, refColumn} from './records.js';
import {inputOf} from './results.js';
import {recordFormOf, siteOfRow} from './table-records.js';
import {isIn} from './verdict.js';

const infoColumn = fixedColumns.length - 1;

const ownField = /^(?:CSQ|VEP_WARNINGS|VEP_WARNING_CODES|VEP_ERROR)(?:=|$)/;
const ownComment =
  /^##(?:INFO=<ID=(?:CSQ|VEP_(?:WARNINGS|WARNING_CODES|ERROR|INPUT)),|VEP(?:-command-line|-warning)?=)/;

const escaper = (escapes) => (text) => text.replace(/[\0- ,|;=%]/g, (c) => escapes[c] ?? (c <= ' ' ? '_' : c));
const escapeCSQ = escaper({',': '&', '|': '&', ';': '%3B', '=': '%3D'});
const escapeInfo = escaper({',': '%2C', '%': '%25', ';': '%3B', '=': '%3D'});

const part = (lines) => new Blob([lines.join('\n'), lines.length > 0 ? '\n' : '']);

const siteTitles = ['CHROM', 'POS', 'ID', 'REF', 'ALT'];

/** @typedef {{hasSite: boolean, hasFilter: boolean}} Form tells which columns the results have in a saved table */

/** @type {(results: {fields: string[]}, form: Form) => string[]} */
function titlesOf({fields}, {hasSite, hasFilter}) {
  // A table of scores may have a FILTER too. Its PASS must not be taken for that of the call.
  const own = hasFilter ? [...fields.map((name) => (name === 'FILTER' ? 'CSQ_FILTER' : name)), 'FILTER'] : fields;
  const middle = hasSite ? [...siteTitles, ...own] : own;
  return ['LINE', 'INPUT', ...middle, 'WARNING_CODES', 'WARNINGS', 'ERROR'];
}

function cellsOf({resultOf, rows}, row, hasFilter) {
  const result = resultOf[row];
  const {variant, site, codes, warnings, error} = result;

  const middle = `${site}\t${rows[row]}`.split('\t');
  if (hasFilter) middle.push(variant.filter ?? '');
  return [String(variant.line), inputOf(result), ...middle, codes, warnings, error];
}

/** tableFile returns the shown rows of some entries. If results are missing, its last row says so. */
export function tableFile(selection, entries, options) {
  // More results may arrive while the rows are written.
  const {results} = selection;
  const {done, isComplete, input} = results;
  const total = count(input.variants.length, 'variant');
  const form = {hasSite: true, hasFilter: input.hasFilter};

  function* rows() {
    yield titlesOf(results, form);
    for (const entry of entries) {
      for (const row of selection.rowsOf(entry).shown) yield cellsOf(results, row, form.hasFilter);
    }
    if (!isComplete) yield ['ERROR', '', `This file is incomplete: it covers ${done.toLocaleString('en')} of ${total}`];
  }
  return fileOf(rows(), options);
}

// ownRows is like a table's readings for the rows that were read as VCF or as a list.
async function ownRows(input) {
  const {titles, titleLine} = input.header;
  const separator = input.isSheet ? '\t' : ([...separators].find((mark) => titles.includes(mark)) ?? '');
  const own = titles ? cutLine(titles, separator) : [];

  function readingOf(row) {
    if (!input.commentIn(row)) return {row: input.belowTitles(row), kind: 'variant'};

    const repeatsTitles = row.cells.join() === own.join();
    return {row, kind: !repeatsTitles && row.cells.length === own.length ? 'comment' : 'remark'};
  }

  async function* readings() {
    for await (const rows of input.rows()) yield rows.map(readingOf);
  }

  let width = widthOf({number: titleLine, cells: own});
  for await (const group of readings()) {
    for (const {row, kind} of group) if (kind !== 'remark') width = Math.max(width, widthOf(row));
  }
  return {titleRows: [{number: titleLine, own}], width, readings: readings()};
}

// rowsOf yields the rows below the titles of a table or a list, some at a time.
async function* rowsOf(input) {
  if (!input.choice) yield* input.rows();
  else for await (const readings of input.readings()) yield readings.map(({row}) => row);
}

// recordGroups yields the cells of the first table's records, some at a time. recordOf gives null for another row.
async function* recordGroups(input, recordOf = (row) => (input.choice ? row.cells : input.recordOf(row))) {
  const numbers = new Set(input.variants.flatMap(({line, laterTitles}) => (laterTitles ? [] : line)));

  for await (const rows of rowsOf(input)) {
    yield rows
      .filter(({number}) => numbers.has(number))
      .map((row) => recordOf(row))
      .filter(Boolean);
  }
}

// recordsOf returns the Records of a table that has the titles of VCF, and otherwise null.
async function recordsOf({input, liftedFrom}, titles) {
  const {choice, header} = input;
  if (!holdsRecords(input)) return null;

  // The server tells only of a whole record whether it has swapped the lifted alleles, which genotypes must follow.
  if (choice && liftedFrom && header.isEitherOrder) return new Records(titles, header.comments, []);

  return new Records(titles, header.comments, await findSamples(titles, recordGroups(input)));
}

// earlierPick returns the one of a record's picks that it got when it was annotated before, or else the most severe.
function earlierPick(picks, number) {
  const rankOf = ({results, row}) => results.effectOf[row]?.rank ?? Infinity;
  return picks.find((pick) => pick.number === number) ?? picks.toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

/**
 * appendedFile returns each row of the user's table with its most severe result. A record of VCF gets a row for each
 * allele. The results must be finished.
 */
export async function appendedFile(results, options) {
  const {input, liftedFrom} = results;
  const {choice, header} = input;
  const {titleRows, width, readings} = choice
    ? {titleRows: titleRowsOf(choice.table), width: input.width, readings: input.readings()}
    : await ownRows(input);

  // A record has its own CHROM to ALT, unless a lift or the order of its alleles has changed them.
  const form = {hasSite: Boolean(!header.columns || liftedFrom || header.isEitherOrder), hasFilter: false};
  const names = titlesOf({fields: fieldsBeside(results.fields)}, form);
  const ownTitles = titleRows.at(-1).own.map((title) => title.trim());

  const records = await recordsOf(results, ownTitles);
  const picker = new Picker(results);
  const inOrder = (cells, line) => names.map((name) => (name === 'LINE' ? String(line) : (cells[name] ?? '')));

  // addedTo returns the added cells of each row that a reading gets.
  function addedTo({row, kind}) {
    const whole = picker.ofLine(row.number);
    const isLeftOut = kind === 'comment' || input.laterTitles.has(row.number);

    const site = records && !isLeftOut && siteOfRow(row);
    if (site) return addedToRecord(row, site, whole);

    const cells = whole.entry || isLeftOut ? cellsBeside(whole) : {ERROR: 'This row has no alternative allele'};
    return [[...(records?.callsOf(row.cells, anyAlt) ?? []), ...inOrder(cells, row.number)]];
  }

  function addedToRecord({number: line, cells}, site, whole) {
    const added = (pick, allele, isSwapped) => [
      ...records.callsOf(cells, allele),
      ...inOrder(cellsBesideRecord(pick, site, isSwapped), line),
    ];

    const result = resultOf(whole);
    let picks = result && !result.error ? picker.ofAlleles(line, site) : [];
    if (picks.length === 0) return [added(whole, anyAlt)];
    if (records.wasAnnotated) picks = [earlierPick(picks, Number(cells[records.numberColumn]))];

    // The error of one allele is that of its record.
    const failed = picks.find((pick) => resultOf(pick)?.error);
    if (failed) return [added({...failed, number: undefined}, anyAlt)];

    // If the genome has ALT, the change is REF.
    const hasRefAsAlt = result.site.split('\t')[altColumn] === site[refColumn].toUpperCase();
    const isSwapped = header.isEitherOrder && (choice ? hasRefAsAlt : result.isReordered);
    return picks.map((pick) => added(pick, isSwapped ? 0 : pick.number, isSwapped));
  }

  async function* rows() {
    const added = [...(records?.titles ?? []), ...addedTitles('vep', names, ownTitles)];
    for (const row of titleRows) yield {...row, added};

    for await (const group of readings) {
      for (const reading of group.filter(({kind}) => kind !== 'remark')) {
        const {number, cells} = reading.row;
        yield* addedTo(reading).map((added, i) => ({number, own: cells, added, isRepeat: i > 0}));
      }
    }
  }
  return ownFileOf(rows(), width, {...options, titleRows});
}

function csqEntry(row, fields) {
  const values = row.split('\t').map((cell, i) => {
    const isEmpty = cell === '' || (cell === '-' && fields[i] !== 'Allele');
    if (isEmpty) return '';

    const isNumbering = fields[i] === 'EXON' || fields[i] === 'INTRON';
    return escapeCSQ(isNumbering ? cell.replace(' of ', '/') : cell);
  });
  return values.join('|');
}

// annotation returns the INFO fields that a result adds.
function annotation(results, {firstRow, endRow, codes, warnings, error}) {
  const rows = results.rows.slice(firstRow, endRow).filter((row) => row.trim());
  const info = rows.length > 0 ? [`CSQ=${rows.map((row) => csqEntry(row, results.fields)).join(',')}`] : [];
  if (codes) info.push(`VEP_WARNING_CODES=${codes}`, `VEP_WARNINGS=${warnings.split(' | ').map(escapeInfo).join(',')}`);
  if (error) info.push(`VEP_ERROR=${escapeInfo(error)}`);
  return info;
}

function annotatedRecord(cells, added) {
  while (cells.length < fixedColumns.length) cells.push('.');

  const kept = cells[infoColumn].split(';').filter((field) => field && field !== '.' && !ownField.test(field));
  cells[infoColumn] = [...kept, ...added].join(';') || '.';
  return cells.join('\t');
}

// generatedCells returns a record for a line that was not VCF.
function generatedCells(result, samples) {
  const [sequence, start, id, ref, alt] = result.site.split('\t');
  const info = [`VEP_INPUT=${escapeInfo(inputOf(result))}`];

  // The record of a structural variant starts one base before the interval of the input.
  const interval = RegExp(`(?<!\\d)${Number(start) + 1}\\D+(\\d+)`).exec(inputOf(result).replaceAll(',', ''));
  const extent = result.variant.sent.split('\t')[infoColumn];
  if (result.variant.site && extent?.includes('=')) info.unshift(extent);
  else if (alt.startsWith('<') && interval) info.unshift(`END=${interval[1]}`);

  const site = [sequence || '.', start || '0', id.replace(/[\s;]/g, '_') || '.', ref || 'N', alt || '.'];
  const genotypes = samples > 0 ? ['GT', ...Array(samples).fill('.')] : [];
  return [...site, '.', '.', info.join(';'), ...genotypes];
}

const declaration = (kind, id, number, type, description) =>
  `##${kind}=<ID=${id},Number=${number},Type=${type},Description="${description}">`;

// missingDeclarations declares what the records of a list use.
function missingDeclarations(results, samples) {
  const sequences = new Set(results.list.map(({site}) => site.split('\t', 1)[0] || '.'));
  const lines = [...sequences].map((name) => `##contig=<ID=${name}>`);

  lines.push(declaration('INFO', 'END', 1, 'Integer', 'Last base of a structural variant'));
  if (samples > 0) lines.push(declaration('FORMAT', 'GT', 1, 'String', 'Genotype'));

  const {comments} = results.input.header;
  return lines.filter((line) => !comments.some((comment) => comment.startsWith(line.split(/[,>]/, 1)[0])));
}

function headerLines(results, {titles, samples}) {
  const {comments, columns} = results.input.header;
  const isFormat = (line) => line.startsWith('##fileformat=VCF');
  const kept = comments
    .filter((line) => !isFormat(line) && !ownComment.test(line))
    .map((line) => (/^##.*=/.test(line) ? line : `##comment=${line.replace(/^#+\s*/, '')}`));

  const {name, assembly = ''} = results.species;
  const data = results.sample ? ' data="sample genome with invented sequences"' : '';
  const source = `##VEP="mirrornet" species="${name}" assembly="${assembly}" release="${results.release ?? ''}"${data}`;
  const warnings = results.problems.get('other_assembly')?.examples.slice(0, 1) ?? [];

  // Readers find the names of the fields by VEP's wording.
  const format = `Consequence annotations from Ensembl VEP. Format: ${results.fields.join('|')}`;
  return [
    comments.find(isFormat) ?? '##fileformat=VCFv4.2',
    ...kept,
    ...(columns ? [] : missingDeclarations(results, samples)),
    ...(results.source ?? [source]),
    ...warnings.map(({sentence}) => `##VEP-warning=${sentence}`),
    declaration('INFO', 'CSQ', '.', 'String', format),
    declaration('INFO', 'VEP_WARNING_CODES', '.', 'String', 'The code of each warning'),
    declaration('INFO', 'VEP_WARNINGS', '.', 'String', 'Why the annotation may not be what was asked for'),
    declaration('INFO', 'VEP_ERROR', 1, 'String', 'Why the line is not annotated'),
    declaration('INFO', 'VEP_INPUT', 1, 'String', 'The input of a line that was not VCF'),
    titles.join('\t'),
  ];
}

/**
 * A Shape has the columns of a saved VCF file.
 * @typedef {{titles: string[], samples: number, keep: (cells: string[]) => string[]}} Shape
 */

/**
 * shapeOf leaves out the user's own columns, which VCF cannot hold.
 * @param {import('./input.js').Input} input
 * @param {import('./table-records.js').RecordForm} [form]
 * @returns {Promise<Shape>}
 */
async function shapeOf(input, form) {
  const titles = input.choice
    ? (form?.titles ?? fixedColumns)
    : (input.header.columns ?? (await titlesOfFirstRecord(input)));
  const samples = await findSamples(titles, recordGroups(input, form?.recordOf));

  // A VCF file may have FORMAT without any sample.
  const hasFormat = samples.length > 0 || titles.at(-1).toUpperCase() === 'FORMAT';
  const columns = [...fixedColumns.keys(), ...(hasFormat ? [fixedColumns.length, ...samples] : [])];
  const pick = (cells) => columns.filter((column) => column < cells.length).map((column) => cells[column]);

  // Without columns of the user, a record keeps even the cells that have no title.
  const isPlainVCF = !input.isSheet && columns.length === titles.length;
  return {titles: pick(titles), samples: samples.length, keep: isPlainVCF ? (cells) => cells : pick};
}

// titlesOfFirstRecord returns titles for records that have none.
async function titlesOfFirstRecord(input) {
  if (!input.variants.some(({site}) => site)) return fixedColumns;

  for await (const [first] of recordGroups(input)) {
    if (!first) continue;

    // A note may stand in the place of FORMAT.
    const [format, ...others] = first.slice(fixedColumns.length);
    if (format === undefined) return fixedColumns;

    const title = /^[A-Z][A-Z\d_]+(?::[\w.]+)*$/.test(format) ? 'FORMAT' : '';
    return [...fixedColumns, title, ...others.map((_, i) => `SAMPLE${i + 1}`)];
  }
  return fixedColumns;
}

// liftedAnnotations asks the server for the INFO fields of each variant. They cannot be made from the table: where the
// lift changes the strand, the table has the new allele, but CSQ must have the record's.
async function liftedAnnotations({input, release}, service) {
  const byVariant = new Map();

  for (let at = 0; at < input.variants.length; at += service.batchSize) {
    const batch = input.variants.slice(at, at + service.batchSize).filter(({isWithheld}) => !isWithheld);
    const response = await service.annotateRecords(batch, input.header);
    if (response.release !== release) throw new Error("The server's data has changed. Start again with New input.");

    for (const [i, record] of response.records.entries()) {
      const info = record.split('\t')[infoColumn].split(';');
      const added = info.filter((field) => ownField.test(field));
      byVariant.set(batch[i], added);
    }
  }
  return byVariant;
}

/** vcfFile returns the whole input as annotated VCF. The results must be complete. */
export async function vcfFile(results, service) {
  const {input, list} = results;
  const form = input.choice && recordFormOf(input.choice);
  const shape = await shapeOf(input, form);
  const lifted = results.liftedFrom && (await liftedAnnotations(results, service));

  // Only the page knows which variants the visitor has left out.
  const infoOf = (result) =>
    lifted && !result.variant.isWithheld && !isIn(result.variant, input.header.omitted)
      ? lifted.get(result.variant)
      : annotation(results, result);
  const generated = (result) => annotatedRecord(generatedCells(result, shape.samples), infoOf(result));
  let next = 0;

  function resultsOf(row) {
    const own = [];
    while (list[next]?.variant.line === row.number) own.push(list[next++]);
    return own;
  }

  // Nothing but its variants is kept of a table, unless it was a VCF file.
  function ofTable(row) {
    const own = resultsOf(row);
    const isRecord = form && own.length === 1 && !own[0].variant.isWithheld && !own[0].variant.laterTitles;

    const cells = isRecord && form.recordOf(row);
    return cells ? [annotatedRecord(shape.keep(cells), infoOf(own[0]))] : own.map(generated);
  }

  function ofList(row) {
    const comment = input.commentIn(row);
    if (comment) return input.header.columns ? [comment] : [];

    const own = resultsOf(row);
    const cells = input.recordOf(row);
    if (!cells) return own.map(generated);

    // Only a quoted cell, or that of a sheet, can have a tab or a line break.
    const kept = row.isQuoted || input.isSheet ? shape.keep(cells).map(onOneLine) : shape.keep(cells);
    return [annotatedRecord(kept, own.length > 0 ? infoOf(own[0]) : [])];
  }

  const parts = [part(headerLines(results, shape))];
  const pace = pacer();
  const linesPerPart = 200;

  const write = input.choice ? ofTable : ofList;

  for await (const group of rowsOf(input)) {
    for (let at = 0; at < group.length; at += linesPerPart) {
      parts.push(part(group.slice(at, at + linesPerPart).flatMap(write)));
      await pace();
    }
  }
  return new Blob(parts, {type: 'text/x-vcf'});
}
