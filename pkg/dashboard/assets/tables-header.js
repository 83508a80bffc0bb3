// Finds the header of a table, as header.go of pkg/internal/genomics/idlist does under the same names. In the examples,
// a slash ends a line.
import {SAMPLE_COLUMNS, count, countsUp, isColumnName, isMissing, isNumber, isNumeric} from './tables-kinds.js';
import {kindOf, kindOfValue, range, valuesOf, widest} from './tables-kinds.js';
import {clean, Row} from './tables-rows.js';

const MOST_TITLE_LINES = 4;

/** cutHeader returns the rows above the header, the header, the title of each column or null, and the body. */
export function cutHeader(rows, separator) {
  let parts = {above: [], header: new Row(0), titles: null, body: rows};

  for (const i of range(Math.min(rows.length - 1, MOST_TITLE_LINES + 1))) {
    const [row, ...below] = rows.slice(i);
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
  const beginsWithPhrase = row.cell(0).includes(' ') && !isColumnName(row.cell(0));
  if (row.width === 1 || beginsWithPhrase) return true;

  // The weaker signs below must not overturn a header.
  if (titles) return false;

  // A caption is narrower than its table, but spaces divide it into any number of cells.
  return row.width < next.width || separator === ' ';
}

// isHeader reports whether a row holds the titles of the rows below it.
function isHeader(row, below) {
  // A number is an ID, or that of a row: 1,gene
  const corner = row.cell(0);
  if (isNumber(corner)) return false;

  const titles = alignedTitles(row, below);
  const hasRowNames = titles.length > row.width;
  const firstColumn = valuesOf(below, 0);

  // A single cell may be the first ID or a caption. It is a header only as R writes one above a vector: x / 1 BRAF
  if (row.width === 1) {
    if (!hasRowNames) return false;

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
  if (hasNumber) return isUsualTitle(titles[0], valuesOf(below, 0));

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

// lacksFirstTitle reports whether the rows begin with names that have no cell in the header, as write.table's do.
function lacksFirstTitle(header, below) {
  const first = Math.max(0, header.cells.findIndex(Boolean));

  // The names of the rows have their empty title already: ,gene / 1,BRAF
  if (first > 0 && valuesOf(below, first - 1).length > 0) return false;

  // A few longer rows only have a separator within a value.
  const longer = count(below, (row) => row.cells.length > header.width);
  if (2 * longer <= below.length) return false;

  const hasUntitledValues = widest(below) > header.width;
  const isNumbered = isNumeric(kindOf(valuesOf(below, first)));

  // A spreadsheet fills a short header at its end. It does the same for a last column without a title.
  if (header.cells.length > header.width) return hasUntitledValues && isNumbered;

  return hasUntitledValues || isNumbered;
}
