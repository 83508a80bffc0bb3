// Proposes the column of the IDs, as the server does for a table in a request. In the examples, a slash ends a line.
import {countsUp, isNumber, judgedColumns, numbersIn, range, valuesOf} from '../files/values.js';
import {isColumnName} from '../shared/heading.js';
import words from '../shared/id-titles.js';
import {hasLikeColumns, isIDTitle} from './titles.js';

/** @typedef {{column: number, title: string, values: string[], numbers: string}} Candidate */

/**
 * A Proposal has the only likely column, from 1, or else the reason why the visitor must choose.
 * @typedef {{column?: number, problem?: string}} Proposal
 */

// vagueTitle may also stand above numbers of rows, or belong to another column.
const vagueTitle = new RegExp(`^\\W*(?:${words.vagueTitles.join('|')})s?$`, 'i');

// otherSubject matches the titles of names that look systematic, but name no genes, as S001 and rs113488022 do.
const otherSubject = new RegExp(
  'sample|patient|subject|individual|donor|case|barcode|cell|strain|clone|' +
    'drug|compound|disease|phenotype|pathway|variant|mutation|snp|rsid|chr|position|peak',
  'i',
);

/** @type {(one: Candidate, other: Candidate) => Proposal} */
const either = (one, other) => ({problem: `Column ${one.column} or column ${other.column} may hold the IDs.`});

/** @type {(table: import('../files/table.js').Table) => Proposal} */
export function proposeColumn(table) {
  const columns = range(Math.min(table.width, judgedColumns)).map((i) => {
    const values = valuesOf(table.rows, i);
    return {column: i + 1, title: table.titles[i], values, numbers: numbersIn(values)};
  });
  const filled = columns.filter(({values, numbers}) => values.length > 0 && numbers !== 'decimal');

  // The numbers of rows stand before the IDs: rank,symbol / 1,BRAF / 2,TP53
  const start = filled.findIndex(({title, values}) => !countsUp(values) || isIDTitle(title));
  if (start < 0) return {problem: 'No column of the table looks like IDs.'};

  const [first, ...others] = filled.slice(start);
  if (first.numbers) return besideIntegers(first, others, Boolean(table.header));

  // One column would be only half of a list: SHANK3,ARSA / TYMP,SBF1
  if (!table.header && first.column === 1 && hasLikeColumns(table)) {
    return {problem: 'The text may be a table, or a list with several IDs on each line.'};
  }

  const titled = others.filter(({title}) => isIDTitle(title));
  if (titled.length === 0) return first;
  return isIDTitle(first.title) ? amongTitled(first, titled) : besideTitled(first, titled);
}

/**
 * amongTitled decides if the first column of names has the title of IDs, as some later ones have.
 * @type {(first: Candidate, others: Candidate[]) => Proposal}
 */
function amongTitled(first, others) {
  const rival = others.find(({title, numbers}) => !numbers && !vagueTitle.test(title));

  // The title does not tell whose names these are: Name,Gene / Ann Miller,ACT1
  return rival && vagueTitle.test(first.title) && !holdsStableIDs(first, false) ? either(first, rival) : first;
}

/**
 * holdsStableIDs judges a column of names. hasRival tells that another one has a title such as Gene or Symbol.
 * @type {(column: Candidate, hasRival: boolean) => boolean}
 */
function holdsStableIDs({title, values}, hasRival) {
  if (!values.every((value) => /^\S*\d{3}\S*$/.test(value))) return false;

  // Ensembl's own IDs are certain even under a title such as "Drug target".
  if (values.some((value) => /^ENS[A-Z]+\d{11}/.test(value))) return true;
  if (otherSubject.test(title)) return false;

  // Plasmids, wells and dates have three digits too: Plasmid,Gene / pAB100,ACT1
  return title === '' || isColumnName(title) || !hasRival;
}

/**
 * besideTitled decides between the first column of names, and later ones that have the title of IDs.
 * @type {(first: Candidate, titled: Candidate[]) => Proposal}
 */
function besideTitled(first, titled) {
  // ID and Name may belong to the first column: Drug,Name,Gene
  const plain = titled.find(({title}) => !vagueTitle.test(title));
  const hasStableIDs = holdsStableIDs(first, Boolean(plain));

  // R makes the names of rows unique, so a second CCL2 becomes CCL21. A column that repeats them is the original.
  const isSame = first.values.join('\n') === titled[0].values.join('\n');
  if (first.title === '' && (isSame || !hasStableIDs)) return titled[0];

  // Symbols beside stable IDs may be missing or outdated: ,symbol / YAL001C,TFC3
  if (hasStableIDs) return first;

  // Counts would find unrelated genes of NCBI Gene: Sample,Genes / liver,673
  const best = plain ?? titled[0];
  return best.numbers && !/entrez|ncbi|gene.?id/i.test(best.title) ? either(first, best) : best;
}

/**
 * besideIntegers decides if the first candidate has integers. A sorted or filtered table keeps its rows' numbers.
 * @type {(first: Candidate, others: Candidate[], hasTitles: boolean) => Proposal}
 */
function besideIntegers(first, others, hasTitles) {
  const titled = others.find(({title, numbers}) => !numbers && isIDTitle(title));
  const isAlone = others.length === 0;
  const isCounter = first.values.length > 1 && countsUp(first.values.filter(isNumber));

  // The title does not tell whose IDs these are: id,symbol / 7,BRAF / 3,TP53
  if (titled && vagueTitle.test(first.title) && !isCounter) return either(first, titled);

  // The title says that the integers are IDs: entrez,symbol / 673,BRAF
  if (isIDTitle(first.title) && (!isCounter || isAlone)) return first;

  // Another column has the title of IDs: ,gene / 4,IRAK1 / 1,BRAF
  if (titled) return titled;

  // Nothing else can be the IDs, and these are no names of rows: 673,1.5 / 7157,2.5
  if (isAlone && !(hasTitles && first.title === '')) return first;

  return {problem: `The numbers in column ${first.column} may be IDs or numbers of rows.`};
}
