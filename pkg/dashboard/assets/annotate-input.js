// Finds the variants in a file, and decides what is sent of each line. The server interprets them.
//
// Of a VCF record, only the position, the alleles and the extent of a structural variant are sent. Comments and titles
// of columns hold the names of samples, so they are never sent.
import {RowFault, valueOf} from './annotate-choice.js';
import {lineGroups, readFile, TooLarge} from './annotate-file.js';
import {isBlank, isRemark, rowGroups} from './annotate-rows.js';
import {headingLines} from './heading.js';
import {dateCause, looksLikeDate} from './spreadsheet.js';
import {cutRow} from './tables-rows.js';

/** mostVariants limits an input. All results are held in memory. */
export const mostVariants = 200_000;

export const fixedColumns = ['#CHROM', 'POS', 'ID', 'REF', 'ALT', 'QUAL', 'FILTER', 'INFO'];

const mostTitleRows = 5;

const position = /^\d[\d,.' ]*$/;
const bases = /^[ACGTN.-]+$/i;
const alternatives = /^(?:[ACGTN*.,-]+$|.*[<[\]])/i;
const allelesOrType = /^(?:[ACGTN-]+[/>][ACGTN/-]+|<?(?:DEL|INS|T?DUP|INV|CNV?|BND).*)$/i;
const noAlternative = /^(?:\.|<NON_REF>|<\*>|<X>)$/;
const strand = /^[-+]1?$|^1$/;
const structuralKey = /^(?:END|END2|POS2|CHR2|SVLEN|SVTYPE|SVINSLEN|NTLEN)=/;
const repeatAllele = /<(?:STR\d|CNV:TR)/i;
const repeatKey = /^(?:REF|RU|RN|RUS|RUL|RUC|RB)=/;

export const knownID = /^(?:rs|COS[MNV]|C[ADGIMNPRSX]|[en]sv|[RV]CV)\d+$/i;
const notation = /:\s*[cgmnp]\.|\d[-_: ][ACGTN]*[-_:>][ACGTN]+$|\d\/[A-Z-]+$/i;
const genotypes = /[\s,;]["']?(?:GT:[A-Z]|GT["']?[\s,;]+["']?[\d.]+[/|]|[\d.]+[/|][\d.]).*/;
const title =
  /^(?:chr|chrom|chromosome|contig|seqnames?|(?:rs|snp|variant)?[_ ]?id|snp|variants?|hgvs\w*)(?:$|[\s,;"])/i;

const unquote = (cell) => (cell[0] === '"' && /."$/.test(cell) ? cell.slice(1, -1).replaceAll('""', '"') : cell);

// split returns up to limit cells. Quotes protect any separator but a tab.
function split(line, separator, limit) {
  if (separator === '\t') return line.split('\t', limit).map((cell) => unquote(cell.trim()));
  return cutRow(separator === ' ' ? line.replace(/\s/g, ' ') : line, separator, 0, limit ?? Infinity).cells;
}

// findCells splits a line at the first separator that gives at least four cells, of which the second fits a pattern.
function findCells(line, second, limit) {
  for (const separator of '\t;, ') {
    const cells = split(line, separator, limit);
    const splitsAlleles = separator === ',' && /^[ACGT]+$/i.test(cells[5] ?? '');
    if (cells.length >= 4 && second.test(cells[1]) && !/\s/.test(cells[0]) && !splitsAlleles) return cells;
  }
  return null;
}

// hasEnd tells the columns Chr, Start, End, Ref and Alt from VCF with a numeric ID, as the server does.
function hasEnd([, start, end = '', ref, alt = '', qual = '', filter, info]) {
  if (!position.test(end) || ![ref, alt].every((cell) => /^(?:[ACGTN,-]+|0)$/i.test(cell))) return false;

  const [first, last] = [start, end].map((cell) => Number(cell.replace(/\.0$|\D/g, '')));
  const isNear = last >= first && last - first < ref.length + 100;
  const hasQualAndFilter = info !== undefined && /^[\d.]+$/.test(qual) && Number.isNaN(Number(filter));
  return ref === '-' || ref === '0' || (isNear && (alt === '-' || !hasQualAndFilter));
}

/** recordCells returns up to limit columns of a VCF record, or null for another line. header has been read so far. */
export function recordCells(line, header, limit) {
  if (header.columns) {
    const cells = split(line, '\t', limit);
    if (cells.length >= 5) return cells;
  }

  const cells = findCells(line, position, limit);
  const isRecord = cells?.length >= 5 && bases.test(cells[3]) && alternatives.test(cells[4]);
  return isRecord && !knownID.test(cells[0]) && !hasEnd(cells) ? cells : null;
}

function fromRecord(cells) {
  const site = cells.slice(0, 5).join('\t');
  const hasSpace = /[^\S\t]|^(?:[^\t]*\t){5}/.test(site); // within a cell
  const [sequence, start, , ref, alt] = hasSpace ? cells.map((cell) => cell.replace(/\s.*/, '')) : cells;
  const info = cells[7]?.includes('=') ? cells[7].replace(/\s.*/, '').split(';') : [];
  const isRepeat = repeatAllele.test(alt);
  const extent = info.filter((field) => structuralKey.test(field) || (isRepeat && repeatKey.test(field))).join(';');

  return {sent: [sequence, start, '.', ref, alt, '.', '.', extent || '.'].join('\t'), site};
}

const severalAlleles = /^[^\s,;]+[-_:]\d+[-_:][ACGTN]+[-_:>][ACGTN]+(?:,(?:[ACGT]+|\*))+$/;
const lacksSequence = /^[\d,]+\W+[ACGTN]/i;

const isWholeVariant = (cell) => knownID.test(cell) || notation.test(cell) || severalAlleles.test(cell);
const isStandalone = (cell) => isWholeVariant(cell) && !lacksSequence.test(cell);

// variantOf returns the part of a line that states a variant, if the line is no VCF record.
function variantOf(line) {
  const trimmed = line.trim();
  const hasQuotedCells = trimmed.slice(1, -1).replaceAll('""', '').includes('"');
  const text = (hasQuotedCells ? trimmed : unquote(trimmed)).replace(genotypes, '');

  const [cell] = text.split(/[\t;]/, 1);
  if (severalAlleles.test(cell)) return cell;

  // A second variant is sent too, so that the server warns of it.
  const separator = /^"?rs\d/i.test(text) ? /[\s,;]+/ : /[\t;]|,(?!\d{3})/;
  const [first, ...later] = text.split(separator, 20).map((cell) => unquote(cell.trim()));
  if (isWholeVariant(first)) return isWholeVariant(later[0] ?? '') ? `${first} ${later[0]}` : first;

  const cells = findCells(text, position, 6);
  if (!cells) return text.trim();

  if (hasEnd(cells)) return cells.slice(0, bases.test(cells[5] ?? '') ? 6 : 5).join('\t');

  const hasStrand = position.test(cells[2]) && strand.test(cells[4] ?? '');
  return cells.slice(0, hasStrand ? 5 : 4).join('\t');
}

// These patterns are loose, because the server knows more spellings, and explains a faulty one.
const variantPatterns = [
  /[ACGT]\s*>\s*[ACGT]/i, // a substitution
  /\d[\s:_][ACGTN-]+\/[ACGTN-]/i, // alleles after a position
  /(?:\b|\d)[cgmnp]\.\s*[\d(*A-Z-]/, // HGVS
  /^[\w.-]+[\s:]+[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$/, // a gene and a change of its protein
  /:\d+:\w*:\w*$/, // SPDI
  /^[A-Za-z]\w*_\w+$/, // the name of a known variant
];

// resemblesVariant tells a variant from other text, which must not be sent.
function resemblesVariant(sent) {
  const text = sent
    .normalize('NFKC')
    .replace(/[\p{Pd}−]/gu, '-')
    .replaceAll('→', '>');
  const [first, second = '', , fourth = ''] = text.split(/\s+/);

  const hasAlleles = bases.test(fourth.replaceAll(',', '')) || allelesOrType.test(fourth);
  if (position.test(second) && hasAlleles) return true;
  return isWholeVariant(first) || isWholeVariant(text) || variantPatterns.some((pattern) => pattern.test(text));
}

// One of laterWords matches each word of a variant but the first.
const laterWords = [
  /^\W*(?:[cgmnpr]\.|\d|[NX][CGMPRTW]_|ENS|LRG|rs\d|hg\d|GRC|chr[\dXYM])/i, // a change, a position or a sequence
  /^\W*(?:del|ins|delins|t?dup|inv|cnv?|bnd|exon|fs)?(?:[ACGT\W\d]*|N+)$/i, // alleles or their type
  /^[(<]|[[\]/>]|:[cgmnpr]\.|^[A-Z](?:[a-z]{2})?\d+[A-Za-z*=_?]/, // a label, a symbolic allele or a name
];
const isLaterWord = (word) => laterWords.some((pattern) => pattern.test(word));
const wordsOf = (text) => text.normalize('NFKC').match(/[^\s,;"]+/g) ?? [];
const cellsOf = (text) => text.split(/[\t;]|,(?!\d{3}|[ACGT*]+\b|\*)/);

// hasOtherCells reports whether a text has more than a variant. The rest may name a patient.
function hasOtherCells(text) {
  const [first, ...later] = wordsOf(text.replace(/^((?:[NX][MRP]_|ENS)\S+) [\w-]+ /, '$1 ')); // a gene may follow
  const [, second, ...others] = cellsOf(text);
  if (isWholeVariant(first) && later.every(isWholeVariant)) return false;

  const hasStandalone = second ? isStandalone(second) : isStandalone(later[0] ?? '') && !/:[cgmnp]\./.test(text);
  return hasStandalone || (others.length > 0 && !position.test(second)) || !later.every(isLaterWord);
}

// fromLine returns what is sent of a line or of chosen cells, or null for a record without an alternative allele.
function fromLine(line, header = {}, isChosen = false) {
  const cells = recordCells(line, header, fixedColumns.length);
  if (cells) return noAlternative.test(cells[4]) ? null : fromRecord(cells);

  const sent = variantOf(line);
  return {sent, isWithheld: !resemblesVariant(sent) || (!isChosen && hasOtherCells(sent))};
}

/** fromRow is like fromLine for the row of a table. */
export function fromRow(row, choice) {
  if (choice.isOfOtherFormat(row)) return fromLine(row.text);

  try {
    const {isUnordered, at} = choice;
    const text = choice.rewrite(row);
    const [, place, alleles] = /^(\S+\t\d+)\t([ACGTN]+\t[ACGTN,]+)$/.exec(text) ?? [];
    const variant = isUnordered || place ? {sent: text, isUnordered} : fromLine(text, {}, true);

    const gene = valueOf(row, at.gene);
    if (variant && looksLikeDate(gene)) variant.hint = `“${gene}” ${dateCause}`;

    const id = valueOf(row, at.id).replaceAll(' ', '_');
    if (!id || !variant) return variant;
    return {...variant, id, ...(place && !isUnordered && {site: [place, id, alleles].join('\t')})};
  } catch (error) {
    if (!(error instanceof RowFault)) throw error;
    return {sent: row.text.replaceAll('\n', ' '), isWithheld: true, fault: `The row cannot be read: ${error.message}`};
  }
}

/** isTableRow reports whether a line has several cells, and is in none of the formats of a list. */
export function isTableRow(line) {
  if (recordCells(line, {}, fixedColumns.length)) return false;

  const {sent, isWithheld} = fromLine(line);
  const label = /\t[-+]?1?$/.test(sent) ? 1 : 0; // VEP's format may have one after the strand
  const isPair = cellsOf(sent).length === 2; // of a gene or a patient, and a change
  return isPair || wordsOf(line).length > (isWithheld ? 1 : wordsOf(sent).length + label);
}

/** rolesByValues proposes the columns of a row that a list's formats would read. */
export function rolesByValues(cells) {
  const text = cells.join('\t');
  if (locusAfterName.test(text)) return [];
  if (isWholeVariant(cells[0])) return ['variant'];
  if (recordCells(text, {}, fixedColumns.length)) return ['chr', 'pos', 'id', 'ref', 'alt', '', '', 'info'];

  if (position.test(cells[1])) {
    const [, , third = '', fourth = '', fifth] = cells;
    if (hasEnd(cells)) return ['chr', 'pos', 'end', 'ref', 'alt'];
    if (bases.test(third) && alternatives.test(fourth)) return ['chr', 'pos', 'ref', 'alt'];
    if (allelesOrType.test(third)) return ['chr', 'pos', 'alleles'];
    if (allelesOrType.test(fourth)) return ['chr', 'pos', 'end', 'alleles', strand.test(fifth) ? 'strand' : ''];
  }

  if (cells.some(isStandalone)) return cells.map((cell) => (isStandalone(cell) ? 'variant' : ''));
  return cells.length === 2 && resemblesVariant(text) ? ['gene', 'variant'] : [];
}

// locusAfterName matches "NA12878 22 43810 C A", which is also VCF with a numeric ID at position 22.
export const locusAfterName =
  /^(?!\s*"?(?:chr|rs\d))\s*"?[A-Z](?:\d|[^\s,;]{2,})[\s,;"]+(?:chr)?(?:\d\d?|[XY]|MT?)[\s,;"]+\d+[\s,;"]+[ACGTN]+[\s,;"]+[ACGTN]/i;

/** commentOf returns a line without a spreadsheet's quotes and empty cells if it is a comment, and otherwise ''. */
export function commentOf(line) {
  if (!isRemark(line)) return '';

  let end = line.length;
  while (' \t,;'.includes(line[end - 1])) end--;
  return unquote(line.slice(0, end).trim());
}

// columnsOf returns the titles of a VCF file's columns, or null for another line.
function columnsOf(line) {
  if (!/^\s*"?#?CHROM/i.test(line)) return null;

  const cells = findCells(line, /^POS$/i);
  const isVCF = cells?.slice(2, 5).join().toUpperCase() === 'ID,REF,ALT';
  return isVCF ? [...fixedColumns, ...cells.slice(fixedColumns.length)] : null;
}

const isTitle = (line) => title.test(line.replace(/^\s*"/, '')) && !/^\S+?[\s,;"]+\d+\b/.test(line);

// isHeading tells a title or heading from a variant, and from a mistyped one, which must get its error.
function isHeading(line) {
  const cells = line.split(/[\t,;]/, 1);
  const hasOnlyWords = /\p{Ll}/u.test(line) && !/[\d>]/.test(line);

  // A heading such as variant_name looks like the name of a known variant.
  if (resemblesVariant(variantOf(line)))
    return /^\W*uploaded_variation|_(?:id|name)\W*$/i.test(cells[0]) && hasOnlyWords;
  return hasOnlyWords || headingLines(cells) > 0;
}

export class Input {
  header = {comments: [], columns: null, lines: 0};
  variants = []; // each has its line's number, the text that is sent, and for a record its columns CHROM to ALT
  headings = []; // lines above the variants that are skipped, other than the usual titles of columns
  referenceRecords = 0; // records without an alternative allele

  constructor(file, choice) {
    Object.assign(this, file, {choice});
  }

  async readList(titleLine, signal) {
    let number = 0;
    for await (const lines of lineGroups(this, signal)) {
      for (const line of lines) this.readLine(line, ++number, line === titleLine);
    }
    return this;
  }

  async readTable({comments, headings, titles}, signal) {
    this.width = titles.length; // of the widest row
    this.header.comments = comments;
    this.headings = headings;

    for await (const rows of rowGroups(this, signal)) {
      for (const row of rows) {
        this.width = Math.max(this.width, row.width);
        this.add(fromRow(row, this.choice), row.line);
      }
    }
    return this;
  }

  readLine(line, number, hasTitles) {
    if (isBlank(line)) return;

    const comment = commentOf(line);
    const columns = columnsOf(line);
    const inHeader = this.variants.length + this.referenceRecords === 0;

    if (!comment && !columns && !hasTitles && !isTitle(line)) {
      const mayBeHeading = inHeader && !this.header.columns && this.headings.length < mostTitleRows;
      if (!mayBeHeading || !isHeading(line)) {
        this.add(fromLine(line, this.header), number);
        return;
      }
      this.headings.push(unquote(line.split(/[\t,;]/, 1)[0].trim()) || line.trim());
    }

    if (!inHeader) return;

    this.header.lines = number;
    if (columns) this.header.columns = columns;
    else if (comment) this.header.comments.push(comment);
  }

  add(variant, line) {
    if (variant && this.variants.length === mostVariants) {
      throw new TooLarge(`This input has more than ${mostVariants.toLocaleString('en')} variants.`);
    }

    if (variant) this.variants.push({line, ...variant});
    else this.referenceRecords++;
  }
}

/** readInput reads a Blob, given its preview and a table's choice. Its errors are sentences for the user. */
export async function readInput(blob, preview, choice, signal) {
  const input = await readFile(blob, (file) =>
    choice ? new Input(file, choice).readTable(preview, signal) : new Input(file).readList(preview.titleLine, signal),
  );

  if (input.variants.length === 0) {
    throw new Error('This input has no variants. It is empty, or has only a header or records without an ALT allele.');
  }

  if (input.variants.every(({isWithheld}) => isWithheld)) {
    const [{line, fault}] = input.variants;
    if (fault) throw new Error(`Line ${line}: ${fault}.`);
    if (choice) throw new Error('The chosen columns hold no variant.');

    throw new Error(
      `This input is neither VCF nor a list of variants: line ${line} is no variant. ` +
        'Write one on each line, as chromosome-position-REF-ALT, an rsID or an HGVS name.',
    );
  }
  return input;
}

/** annotateBatch has a service annotate some variants. A withheld line stays here, and gets an error. */
export async function annotateBatch(service, variants, header, signal) {
  const sendable = variants.filter(({isWithheld}) => !isWithheld);
  const response = await service.annotate(sendable, header, signal);

  const error = 'This line is no variant, so it was not sent. Write VCF, 7-43810-C-A, an rsID or an HGVS name';
  const emptyRow = '\t'.repeat(response.fields.length - 1);
  const refusal = {site: '\t\t\t\t', rows: [emptyRow], codes: '', warnings: ''};

  let next = 0;
  const answers = variants.map(({isWithheld, fault = error, hint}) => {
    const results = isWithheld ? [{...refusal, error: fault}] : response.answers[next++];

    // Only a row that has failed gets its hint, because sep-1 is a gene of the worm.
    return results.map((result) => (hint && result.error ? {...result, error: `${result.error}. ${hint}`} : result));
  });
  return {...response, answers};
}

/** assemblyLines returns what the header says about the assembly of some variants. The server checks it. */
export function assemblyLines({comments, columns}, variants) {
  const mostContigs = 20; // the server judges the reference alleles mostly by a request's first 50 lines
  const sequences = new Set(variants.map(({sent}) => sent.split('\t', 1)[0]));
  const samples = columns?.slice(fixedColumns.length + 1) ?? [];
  const contigs = [];
  let reference = '';

  for (const comment of comments) {
    if (comment.startsWith('##reference=')) reference = comment.split(/[=/\\]/).at(-1);
    if (!comment.startsWith('##contig=<')) continue;

    const name = /[<,]ID=([^,>]+)/.exec(comment)?.[1];
    const length = /[<,]length=(\d+)/.exec(comment)?.[1];
    if (length && sequences.has(name)) contigs.push(`##contig=<ID=${name},length=${length}>`);
  }

  const namesSample = samples.some((sample) => sample && reference.includes(sample));
  return [`##reference=${namesSample ? '' : reference}`, ...contigs.slice(0, mostContigs)];
}
