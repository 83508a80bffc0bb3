// Finds the header of a table, as header.go and row_names.go of pkg/protocol/idlist do under the same names.
// In the examples, a slash ends a line.
import {isColumnName} from '../shared/heading.js';
import {SAMPLE_COLUMNS, count, countsUp, isIDTitle, isMissing, isNumber, isNumberTitle} from './kinds.js';
import {isNumeric, kindOf, kindOfColumn, kindOfValue, range, valuesOf} from './kinds.js';
import {clean, Row} from './rows.js';

const MOST_TITLE_LINES = 4;

/** cutHeader returns the rows above the header, the header, the title of each column or null, and the body. */
export function cutHeader(rows, separator) {
  let parts = {above: [], header: new Row(0), titles: null, body: rows};

  for (const i of range(Math.min(rows.length - 1, MOST_TITLE_LINES + 1))) {
    const [row, ...below] = rows.slice(i);

    // One cell below several titles names a section of the rows: Sample no,Gene / Upregulated genes
    const followsTitles = parts.header.width > 1 && separator !== ' ';
    if (followsTitles && row.width === 1) break;

    if (isHeader(row, below)) {
      parts = {above: rows.slice(0, i), header: row, titles: alignedTitles(row, below), body: below};
    }

    // A caption can pass for a header, so the search goes on below it.
    if (!mayBeCaption(row, below[0], parts.titles, separator)) break;
  }
  return parts;
}

// mayBeCaption reports whether the header may still follow a row. titles are those that were found so far.
function mayBeCaption(row, next, titles, separator) {
  // A caption is one cell, or begins like a sentence: Hits of May, sorted
  const isPhrase = row.cell(0).includes(' ');
  const isSentence = isPhrase && !isColumnName(row.cell(0));
  if (row.width === 1 || isSentence) return true;

  // A remark stands far to the right of the caption: Table S1,,,by Ann
  const standsAlone = row.cell(0) !== '' && row.cell(1) === '';
  if (standsAlone && (isPhrase || row.width > next.width)) return true;

  // A comma divides the caption, and the titles follow: Table S1, sorted / rank,gene,lfc
  const isNarrowPhrase = isPhrase && row.width < next.width;
  if (isNarrowPhrase && next.cells.some(isNumberTitle)) return true;

  if (isUpperHeader(row, next)) return true;

  // The weaker signs below must not overturn a header.
  if (titles) return false;

  // A caption is narrower than its table, but spaces divide it into any number of cells.
  return row.width < next.width || separator === ' ';
}

// isUpperHeader reports whether a row names groups of the next row's titles: Gene,Treated, / Gene,lfc,padj
function isUpperHeader(row, next) {
  const titled = range(next.width).filter((column) => next.cell(column) !== '');
  const sharesTitle = titled.some((column) => row.cell(column) === next.cell(column) && !isNumber(row.cell(column)));
  const hasGroup = titled.some((column) => row.cell(column) === '');
  return sharesTitle && hasGroup;
}

// isHeader reports whether a row holds the titles of the rows below it.
function isHeader(row, below) {
  // A number is an ID, or that of a row: 1,gene
  const corner = row.cell(0);
  if (isNumber(corner)) return false;

  const titles = alignedTitles(row, below);
  const hasRowNames = titles.length > row.width;
  const firstColumn = valuesOf(below, 0);

  // A single cell may be the first ID or a caption.
  if (row.width === 1) {
    // The only title may have remarks beside its IDs: Gene, / BRAF,check / TP53,
    if (!hasRowNames) return isIDTitle(corner);

    // R writes one title above a vector: x / 1 BRAF
    const looksLikeTitle = row.quoted || isColumnName(corner);
    return looksLikeTitle || kindOf(firstColumn) === 'integer';
  }

  // write.csv and pandas leave the cell above the names of rows empty: ,hit / 0,BRAF
  if (corner === '' && firstColumn.length > 0) return true;

  if (hasEvidentTitle(row, titles, below)) return true;

  // The words are unknown, but write.table's layout shows that they are titles: hit call / 1 BRAF up
  const isFromR = row.quoted || countsUp(firstColumn);
  return hasRowNames && isFromR;
}

// hasEvidentTitle reports whether a cell of a row is a usual title, or a word above numbers.
function hasEvidentTitle(row, titles, below) {
  // A row with a number is most likely data, so only its first cell can show otherwise: gene,2020,2021
  const hasNumber = row.cells.map(clean).some(isNumber);
  if (hasNumber) {
    const values = valuesOf(below, 0);
    const headsNumbers = isNumberTitle(titles[0]) && isNumeric(kindOfColumn(values));
    return headsNumbers || isUsualTitle(titles[0], values);
  }

  return titles.slice(0, SAMPLE_COLUMNS).some((title, column) => {
    const values = valuesOf(below, column);
    return isUsualTitle(title, values) || standsOverNumbers(title, values);
  });
}

// isUsualTitle takes a word such as "protein" for a title only if no row below repeats it.
const isUsualTitle = (title, values) => isColumnName(title) && !values.includes(title);

// standsOverNumbers reports whether a cell is the title of a numeric column.
function standsOverNumbers(title, values) {
  if (title === '' || isMissing(title)) return false;

  // A symbol above one integer is no title, because a list may mix symbols with NCBI's IDs: BRAF / 7157
  if (kindOf(values) === 'integer') return values.length > 1 || kindOfValue(title) === 'words';

  return kindOf(values) === 'decimal';
}

// alignedTitles returns the title of each column.
function alignedTitles(header, below) {
  const titles = header.cells.slice(0, header.width);
  return lacksFirstTitle(header, below) ? ['', ...titles] : titles;
}

// lacksFirstTitle reports whether the rows begin with names that have no cell in the header, as those of R's
// write.table do. A remark beside a table, or a separator at the end of its lines, also makes rows longer.
function lacksFirstTitle(header, below) {
  const titles = header.cells.slice(0, header.width);
  const first = Math.max(0, titles.findIndex(Boolean));

  // The names of the rows have their empty title already: ,gene / 1,BRAF
  if (first > 0 && valuesOf(below, first - 1).length > 0) return false;

  // A footnote tells nothing about the columns: * adjusted for age
  const isFootnote = (row) => row.width === first + 1 && /^\W| /.test(row.cell(first));
  const rows = below.filter((row) => !isFootnote(row));

  // A few longer rows have a remark, or a separator within a value: hit,call / A,up,check / B,up
  const longer = count(rows, (row) => row.cells.length > titles.length);
  if (2 * longer <= rows.length) return false;

  // A spreadsheet makes all rows as long as the one with a remark: hit,call, / 1,up,check / 2,up,
  const isFromSheet = header.cells.length > titles.length;
  const isFilled = 2 * count(rows, (row) => row.cell(titles.length) !== '') > rows.length;
  if (isFromSheet && !isFilled) return false;

  // Unless it is told not to, R quotes its titles and the name of each row: "hit","note" / "1","A",
  const hasQuotesOfR = header.text.startsWith('"') && rows[0].text.startsWith('"');
  const areAllLonger = longer === rows.length && !isFromSheet;
  if (hasQuotesOfR && areAllLonger) return true;

  // Usual titles show which values are theirs: Rank,Gene / 1,BRAF,check stays, and gene,lfc / 1,BRAF,1.5 moves.
  const inPlace = misfits(titles, rows, 0);
  const moved = misfits(titles, rows, 1);
  if (inPlace !== moved) return moved < inPlace;

  // R's table has passed through a spreadsheet if the rows are numbered, and end in no remarks: hit,call, / 1,A,UP
  const untitled = kindOf(valuesOf(rows, titles.length));
  if (isFromSheet) return isNumeric(kindOf(valuesOf(rows, first))) && untitled !== 'words';

  // Numbers are no remarks: WT1,KO1 / BRAF,12,7
  if (isNumeric(untitled)) return true;

  // R gives each row a name, but people remark only on some: hit,call / A,up,new / B,up,new / C,up
  if (!areAllLonger) return false;

  // A separator ends each line, and a few have a remark after it: batch,hit / 7,A,check / 3,B,
  const hasOnlyRemarks = untitled === 'none' || untitled === 'words';
  return isFilled || !hasOnlyRemarks;
}

/** fitBetterInPlace reports whether usual titles would contradict more values if they moved one column to the right. */
export const fitBetterInPlace = (titles, rows) => misfits(titles, rows, 0) < misfits(titles, rows, 1);

// misfits counts the titles that contradict their values, if each moves to the right by some columns.
const misfits = (titles, rows, shift) =>
  count(titles.slice(0, SAMPLE_COLUMNS), (title, column) => contradicts(title, valuesOf(rows, column + shift)));

// integerTitle matches the titles of IDs that may stand above NCBI's IDs, or above counts of genes.
const integerTitle = /entrez|ncbi|id|s$/i;

// amountTitle matches those that may stand above measured amounts.
const amountTitle = /^(?:protein|transcript)s?$/i;

// nameOrVariant matches BRAF and 7-100-A-C.
const nameOrVariant = /^[A-Za-z]|[-_:>/][ACGT]+$/;

// contradicts reports whether a usual title cannot be that of some values.
function contradicts(title, values) {
  const kind = kindOfColumn(values);
  if (kind === 'none') return false;

  const promisesIDs = isIDTitle(title) && !amountTitle.test(title);

  // gene / 1.5
  if (kind === 'decimal') return promisesIDs;

  // gene / 12
  if (kind === 'integer') return promisesIDs && !integerTitle.test(title);

  // The values are text, and no bounds such as <0.001: Rank / BRAF
  return isNumberTitle(title) && values.every((value) => nameOrVariant.test(value));
}
