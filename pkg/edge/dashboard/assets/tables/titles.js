// Tells a table of IDs from a list, and its titles from its values. In the examples, a slash ends a line.
import {hasDividedTitles, isDivided} from '../files/layout.js';
import {cellOf, trim} from '../files/rows.js';
import {areMost, countsUp, isInteger, isNumber, isWords} from '../files/values.js';
import {judgedColumns, numbersIn, range, valuesOf} from '../files/values.js';
import {isColumnName} from '../shared/heading.js';
import words from '../shared/id-titles.js';

/** @import {Table} from '../files/table.js' */

const idWord = new RegExp(`${words.idParts.join('|')}|^\\W*(?:${words.idTitles.join('|')})s?$`, 'i');

/** isIDTitle reports whether a cell is a usual title of IDs. */
export const isIDTitle = (cell) => isColumnName(cell) && idWord.test(cell);

/** @type {import('../files/layout.js').Vocabulary} */
export const vocabulary = {
  isTitle: isColumnName,
  accepts: isTable,

  contradicts(title, values) {
    // "Protein" may head measured amounts.
    if (!isIDTitle(title) || /^(?:protein|transcript)s?$/i.test(title)) return false;

    // Integers may be NCBI's IDs, or counts of genes.
    const numbers = numbersIn(values);
    return numbers === 'decimal' || (numbers === 'integer' && !/entrez|ncbi|id|s$/i.test(title));
  },
};

// familyNumber matches the end of a name with the number of a family's member: CDKA;1, ARG5,6 or "histone 3".
const familyNumber = /(?=[;, ])(?<=[^\s,;\d]\d{0,9})(?:(?:;|(?<=\d),)\d{1,2}[a-z]?(?:-\w+)?| \d{1,2})(?![^\s,;])/g;

/** @type {(table: Table) => number} */
function rowsWithFamilyNumbers({rows, layout: {separator}}) {
  const isWhole = ({cells}) => !cells.join(separator).replace(familyNumber, '').includes(separator);
  return rows.filter((row) => row.cells.length < 20 && isDivided(row) && !row.isQuoted && isWhole(row)).length;
}

/** @type {(row: import('../files/rows.js').Row) => boolean} */
export const hasSeveralValues = ({cells}) => cells.filter(trim).length > 1;

/**
 * mayBeTable reports whether the separator divides enough rows to offer their columns.
 * @type {(table: Table) => boolean}
 */
export function mayBeTable(table) {
  const {rows, header, layout} = table;

  // The space only follows the true separator: BRAF, TP53
  if (layout.separator === ' ' && /[,;]$/.test(cellOf(rows[0], 0))) return false;

  // Cutting would give other names: CYCB1;2 / CDKA;1
  if (!hasDividedTitles(table) && rowsWithFamilyNumbers(table) === rows.filter(isDivided).length) return false;
  if (areMost(rows, isDivided)) return true;

  // Most rows may lack their further cells. No name has a tab within it: BRAF⇥check this / KRAS / TP53
  if (layout.separator === '\t') return hasDividedTitles(table) || rows.some(hasSeveralValues);

  // A comma needs a usual title: gene,count / BRAF,120 / KRAS / TP53
  return ',;'.includes(layout.separator) && hasDividedTitles(table) && header.cells.some(isColumnName);
}

/**
 * isTable reports whether the separator divides columns, and not the IDs of a list.
 * @type {(table: Table) => boolean}
 */
function isTable(table) {
  const {rows, header, layout, doubt} = table;
  const {separator} = layout;
  const [first] = rows;

  // Stray quotes may have left too few rows to tell.
  if (doubt && separator !== ' ') return true;
  if (!mayBeTable(table)) return false;

  // People type a list with spaces: BRAF, TP53
  const isTyped = separator === ' ' ? !first.isQuoted : separator !== '\t' && rows.find(isDivided).cells[1][0] === ' ';

  // A single row needs its number or a measurement: "1" "BRAF" or BRAF,1.5
  if (!header && rows.length === 1) {
    const isNumbered = countsUp([cellOf(first, 0)]) && !isNumber(cellOf(first, 1));
    return !isTyped && (isNumbered || first.cells.some((cell) => isNumber(cell) && !isInteger(cell)));
  }

  // In a column of counts, some look like the end of a name by chance: TP53,7 / BRAF,120
  const mayCutNames = !hasDividedTitles(table) && rowsWithFamilyNumbers(table) > 0;
  if (mayCutNames && !numbersIn(valuesOf(rows, 1))) return false;

  // Tabs, measurements and numbered rows come from a spreadsheet or a program.
  if (separator === '\t' || hasNumbersBeside(table) || countsUp(valuesOf(rows, 0))) return true;
  if (header && (first.isQuoted || numbersIn(valuesOf(rows, 0)))) return true;

  if (hasDividedTitles(table)) {
    // A space divides the one title of a list: Gene name / heat shock
    if (separator === ' ' && isColumnName(header.cells.join(' '))) return false;

    // The first line may begin a list: genes, BRAF, TP53 / KRAS, NRAS, MYC
    return !isTyped || !hasLikeColumns(table);
  }

  // Names contain bars and spaces, so only a column of numbers proves a table: 7 BRAF / 3 TP53
  if (separator === '|' || (separator === ' ' && isTyped)) {
    return Boolean(numbersIn(valuesOf(rows, 0))) !== Boolean(numbersIn(valuesOf(rows, 1)));
  }

  const isRegular = rows.every(({cells}) => cells.length === first.cells.length);
  return isRegular && !(isTyped && hasLikeColumns(table));
}

/**
 * hasNumbersBeside reports whether a later column has numbers that are no IDs of a list, as 673,7157 / 3845,4893 are.
 * @type {(table: Table) => boolean}
 */
function hasNumbersBeside({rows, width}) {
  const [first, ...later] = range(Math.min(width, judgedColumns)).map((column) => valuesOf(rows, column));
  const areMeasured = (values) => 2 * values.length > rows.length && values.every(isNumber);
  return later.some((values) => areMeasured(values) && numbersIn(values) !== numbersIn(first));
}

// shapeOf tells numbers, words and symbols apart, and the stable IDs of genes from those of transcripts.
const shapeOf = (value) =>
  /^([A-Za-z_]+)\d{6,}(?:\.\d+)?$/.exec(value)?.[1] ?? (numbersIn([value]) || String(isWords(value)));

/**
 * hasLikeColumns reports whether the second column is like the first, and no column has other numbers.
 * @type {(table: Table) => boolean}
 */
export function hasLikeColumns(table) {
  const shapes = new Set(valuesOf(table.rows, 0).map(shapeOf));
  const second = valuesOf(table.rows, 1);

  // Values that repeat are categories and no IDs: BRAF,UP / TP53,UP
  if (2 * new Set(second).size <= second.length) return false;

  const alike = second.filter((value) => shapes.has(shapeOf(value)));
  return 2 * alike.length >= second.length && !hasNumbersBeside(table);
}
