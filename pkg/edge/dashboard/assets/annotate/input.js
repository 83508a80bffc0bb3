// Finds the variants in a file. Comments and titles of columns hold the names of samples, so they are never sent.
import {allele, rankOf, ranks, RowFault, valueOf} from './choice.js';
import {readFile, TooLarge} from '../files/file.js';
import {findCells, fixedColumns, fromLine, resemblesVariant, unquote, variantOf} from './line.js';
import {isBlank, isRemark, listLines, rowGroups} from './rows.js';
import {alleleColumnsOf} from './titles.js';
import {headingLines} from '../shared/heading.js';
import {isComment} from '../shared/list.js';
import {dateCause, looksLikeDate} from '../files/spreadsheet.js';

/** mostVariants limits an input. All results are held in memory. */
export const mostVariants = 200_000;

const mostTitleRows = 5;

const title =
  /^(?:chr|chrom|chromosome|contig|seqnames?|(?:rs|snp|variant)?[_ ]?id|snp|variants?|hgvs\w*)(?:$|[\s,;"])/i;

/** fromRow is like fromLine for the row of a table. */
export function fromRow(row, choice) {
  if (choice.isCommentedOut(row)) return null;
  if (choice.isOfOtherFormat(row)) return fromLine(row.text);

  try {
    return fromChosenCells(row, choice);
  } catch (error) {
    if (!(error instanceof RowFault)) throw error;
    return {sent: row.text.replaceAll('\n', ' '), isWithheld: true, fault: `The row cannot be read: ${error.message}`};
  }
}

function fromChosenCells(row, choice) {
  const {isUnordered, at} = choice;
  const text = choice.rewrite(row);

  // A row that begins with # may be a comment, of which nothing but a variant is sent.
  const isMarked = isComment(row.cell(0));
  if (isMarked && !(choice.fits(row) && resemblesVariant(text))) return {sent: text, isWithheld: true};

  // Most rows are a place with two plain alleles, which need no further check.
  const [, place, alleles] = /^(\S+\t\d+)\t([ACGTN]+\t[ACGTN,]+)$/.exec(text) ?? [];
  const variant = isUnordered || place ? {sent: text, isUnordered} : fromLine(text, {}, !isMarked);
  if (!variant) return null;

  const isID = 'variant' in at && rankOf(text) <= ranks.id && !/[: ]/.test(text);
  if (isID) variant.alleles = allelesBesideID(row, choice);

  const gene = valueOf(row, at.gene);
  if (looksLikeDate(gene)) variant.hint = `“${gene}” ${dateCause}`;

  // A label is shown with the result, but is not sent.
  const id = valueOf(row, at.id).replaceAll(' ', '_');
  if (!id) return variant;

  if (place && !isUnordered) variant.site = [place, id, alleles].join('\t');
  return {...variant, id};
}

// allelesBesideID returns a row's alleles as REF>ALT/ALT or A1/A2, or ''. Cells such as NR or 1 state none.
function allelesBesideID(row, choice) {
  choice.alleleColumns ??= alleleColumnsOf(choice.table.titles);
  const allelesIn = (column) =>
    allele(valueOf(row, column))
      .toUpperCase()
      .split(/[/>,;|[\] ]/)
      .flatMap((text) => /^(?:RS\d+-)?([ACGT]+|[-*ID]|INS|DEL)$/.exec(text)?.[1] ?? []);

  const ref = allelesIn(choice.alleleColumns.ref);
  const others = choice.alleleColumns.others.flatMap(allelesIn).join('/');
  return ref.length === 1 && others ? `${ref[0]}>${others}` : others;
}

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
  if (resemblesVariant(variantOf(line))) {
    return /^\W*uploaded_variation|_(?:id|name)\W*$/i.test(cells[0]) && hasOnlyWords;
  }
  return hasOnlyWords || headingLines(cells) > 0;
}

export class Input {
  header = {comments: [], columns: null, titles: '', titleLine: 0, lines: 0};
  variants = []; // each has its line's number, the text that is sent, and for a record its columns CHROM to ALT
  headings = []; // lines above the variants that are skipped, other than the usual titles of columns
  referenceRecords = 0; // records without an alternative allele

  constructor(file, choice) {
    Object.assign(this, file, {choice});
  }

  async readList({titleLine, isSheet}, signal) {
    this.isSheet = isSheet;
    let number = 0;
    for await (const lines of listLines(this, signal)) {
      for (const line of lines) this.readLine(line, ++number, line === titleLine);
    }
  }

  async readTable({comments, headings, titles}, signal) {
    this.width = titles.length; // of the widest row
    this.header.comments = comments;
    this.headings = headings;

    for await (const rows of rowGroups(this, signal)) {
      for (const row of rows) {
        this.width = Math.max(this.width, row.width);
        if (!this.choice.isCommentedOut(row)) this.add(fromRow(row, this.choice), row.line);
      }
    }
  }

  // isInHeader tells that no variant or record has been read.
  get isInHeader() {
    return this.variants.length + this.referenceRecords === 0;
  }

  readLine(line, number, isKnownTitle) {
    if (isBlank(line)) return;

    const comment = commentOf(line);
    const columns = columnsOf(line);
    const isCommentOrTitle = comment || columns || isKnownTitle || isTitle(line);
    const isSkipped = !isCommentOrTitle && this.mayHaveHeading() && isHeading(line);

    if (!isCommentOrTitle && !isSkipped) {
      this.add(fromLine(line, this.header), number);
      return;
    }

    // Joined files repeat their headers. Only the first one is kept.
    if (!this.isInHeader) return;

    this.header.lines = number;
    if (columns || !comment) Object.assign(this.header, {titles: line, titleLine: number});

    if (columns) this.header.columns = columns;
    else if (comment) this.header.comments.push(comment);
    else if (isSkipped) this.headings.push(unquote(line.split(/[\t,;]/, 1)[0].trim()) || line.trim());
  }

  // Below a VCF header or many headings, words are a faulty variant, which must get its error.
  mayHaveHeading() {
    if (!this.isInHeader || this.header.columns) return false;
    return this.headings.length < mostTitleRows;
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
  const input = new Input(await readFile(blob), choice);
  await (choice ? input.readTable(preview, signal) : input.readList(preview, signal));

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
