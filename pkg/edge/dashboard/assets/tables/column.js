// Proposes the column of the IDs in a Table of tables/layout.js, as column.go of pkg/protocol/idlist does
// under the same names. In the examples, a slash ends a line.
import {isColumnName} from '../shared/heading.js';
import words from '../shared/id-titles.js';
import {SAMPLE_COLUMNS, countsRows, countsUp, isIDTitle, isNumber, kindOfValue, range} from './kinds.js';

/** Unreadable is the error for a text that has no single reading. */
export class Unreadable extends Error {}

// vagueTitle may also stand above numbers of rows.
const vagueTitle = new RegExp(`^\\W*(?:${words.vagueTitles.join('|')})s?$`, 'i');

// isSystematicName also accepts AT1G01010 and YAL001C.
const isSystematicName = (value) => /\d{3}/.test(value) && !/\s/.test(value);

const hasIDTitle = (table, column) => isIDTitle(table.title(column));
const eitherColumn = (one, other) => new Unreadable(`Column ${one + 1} or column ${other + 1} may hold the IDs.`);

/** guess returns the only likely column of IDs, from 0. It throws Unreadable if there is none. */
export function guess(table) {
  const [first, ...others] = candidates(table);

  // The table has only measurements: 1.5,0.1 / 2.5,0.2
  if (first === undefined) throw new Unreadable('No column of the table looks like IDs.');

  if (table.kind(first) === 'integer') return guessBesideIntegers(table, first, others);

  // One column would be only half of a list: SHANK3,ARSA / TYMP,SBF1
  const mayBeList = !table.titles && first === 0;
  if (mayBeList && table.hasLikeColumns()) {
    throw new Unreadable('The text may be a table, or a list with several IDs on each line.');
  }

  const titled = [first, ...others].find((column) => hasIDTitle(table, column)) ?? first;
  const values = table.values(first);
  const isSame = values.join('\n') === table.values(titled).join('\n');
  const isSystematic = values.every(isSystematicName);

  // R makes the names of rows unique, so a second CCL2 becomes CCL21: ,gene / CCL2,CCL2 / CCL21,CCL2
  const isRowNames = table.title(first) === '';
  if (isRowNames && (isSame || !isSystematic)) return titled;

  // Such names are surer than symbols: ,symbol / YAL001C,TFC3
  if (isSame || isSystematic) return first;

  // The first column has names too: sample,gene / s1,BRAF
  throw eitherColumn(first, titled);
}

// candidates returns the columns that may hold IDs.
function candidates(table) {
  const columns = [];

  for (const column of range(Math.min(table.width, SAMPLE_COLUMNS))) {
    const values = table.values(column);
    if (values.length === 0 || table.kind(column) === 'decimal') continue;

    // The numbers of rows stand before the IDs: rank,symbol / 1,BRAF / 2,TP53
    const isCounter = countsUp(values) && !hasIDTitle(table, column);
    if (isCounter && columns.length === 0) continue;

    columns.push(column);
  }
  return columns;
}

// guessBesideIntegers decides if the first candidate has integers. A sorted or filtered table keeps its rows' numbers.
function guessBesideIntegers(table, first, others) {
  const titled = others.find((column) => table.kind(column) !== 'integer' && hasIDTitle(table, column));
  const hasTitled = titled !== undefined;
  const isAlone = others.length === 0;
  const isCounter = countsRows(table.values(first).filter(isNumber));

  // The title does not tell whose IDs these are: id,symbol / 7,BRAF / 3,TP53
  const isVague = vagueTitle.test(table.title(first)) && !isCounter;
  if (isVague && hasTitled) throw eitherColumn(first, titled);

  // The title says that the integers are IDs: entrez,symbol / 673,BRAF
  const mayBeIDs = !isCounter || isAlone;
  if (mayBeIDs && hasIDTitle(table, first)) return first;

  // Another column has the title of IDs: ,gene / 4,IRAK1 / 1,BRAF
  if (hasTitled) return titled;

  // Nothing else can be the IDs, and these are no names of rows: 673,1.5 / 7157,2.5
  const isRowNames = Boolean(table.titles) && table.title(first) === '';
  if (isAlone && !isRowNames) return first;

  throw new Unreadable(`The numbers in column ${first + 1} may be IDs or numbers of rows.`);
}

/** mayBeID reports whether a column's title may be its first ID. The row BRAF,<0.001 looks like a header too. */
export function mayBeID(table, column) {
  const title = table.title(column);
  if (title === '' || isColumnName(title)) return false;

  // Only a header has an empty cell above the names of rows: ,WT1 / 1,BRAF
  if (table.title(0) === '') return false;

  // A word in lower case is a title, unless the IDs are such words too: wg,n.d. / hh,0.02
  const isWords = (value) => kindOfValue(value) === 'words';
  return !isWords(title) || table.values(column).some(isWords);
}
