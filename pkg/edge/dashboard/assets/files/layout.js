// Proposes how a file is laid out. The visitor sees the proposal, and can change each part of it.
// In the examples, a slash ends a line.
import {cellOf, clean, separatorNote, separators, widthOf} from './rows.js';
import {firstRows, isMarked, isRemark, tableOf, titleCells} from './table.js';
import {areMost, countsUp, isCode, isInteger, isNumber, isNumberTitle, isWord, isWords} from './values.js';
import {judgedColumns, numbersIn, valuesOf} from './values.js';

/** @import {Sample} from './file.js' */
/** @import {Layout, Row} from './rows.js' */
/** @import {Table} from './table.js' */

/**
 * A Vocabulary has what a page knows about its tables.
 * @typedef {object} Vocabulary
 * @property {(cell: string) => boolean} isTitle tells a usual title
 * @property {(cell: string) => boolean} [isValue] tells a cell that no row of titles has
 * @property {(title: string, values: string[]) => boolean} [contradicts] tells that a title cannot head some values
 * @property {(table: Table) => boolean} [accepts] tells a table from a list; by default most rows must be divided
 */

const mostRowsAbove = 10;

/** @type {(row: Row) => boolean} */
export const isDivided = (row) => row.cells.length > 1;

/** @type {(table: Table) => boolean} */
export const hasDividedTitles = ({header}) => Boolean(header) && isDivided(header);

/**
 * proposeLayout keeps the parts that the visitor has chosen. The separator is '' if the file seems to be a list.
 * @type {(sample: Sample, vocabulary: Vocabulary, chosen?: Partial<Layout>) => Layout}
 */
export function proposeLayout(sample, vocabulary, chosen = {}) {
  const tableBy = (separator) => proposeTable(sample, vocabulary, {...chosen, separator});
  if (chosen.separator !== undefined) return tableBy(chosen.separator).layout;

  const {accepts = ({rows}) => areMost(rows, isDivided)} = vocabulary;
  const stated = sample.sheet?.width > 1 ? '\t' : separatorNote.exec(sample.lines[0] ?? '')?.[1];
  const tables = [...(stated || separators)].map(tableBy).filter(({rows}) => rows.some(isDivided));

  const accepted = tables.filter(accepts);
  if (accepted.length === 0) return tableBy('').layout;
  return accepted.reduce((best, table) => (isBetter(table, best) ? table : best)).layout;
}

/**
 * isBetter compares a table with that of a more usual separator.
 * @type {(table: Table, other: Table) => boolean}
 */
function isBetter(table, other) {
  const [[first], [otherFirst]] = [table.rows, other.rows];

  // Titles and notes have spaces too, so these win only if no other separator finds titles: gene lfc / BRAF 1,5
  if (table.layout.separator === ' ' && !first.isQuoted) {
    const {separator} = other.layout;
    if (separator === '\t' || first.cells[0].includes(separator)) return false;
    return Boolean(table.header) && !hasDividedTitles(other);
  }

  // A character that occurs only within values does not divide the titles: gene,lfc / CDKA;1,2
  if (hasDividedTitles(table) !== hasDividedTitles(other)) return hasDividedTitles(table);

  // Quotes enclose whole cells only at the true separator: "BRAF" "a, b"
  if (Boolean(first.isQuoted) !== Boolean(otherFirst.isQuoted)) return Boolean(first.isQuoted);

  return table.rows.filter(isDivided).length > other.rows.filter(isDivided).length;
}

/** @type {(sample: Sample, vocabulary: Vocabulary, chosen: Layout) => Table} */
function proposeTable(sample, vocabulary, chosen) {
  const all = firstRows(sample, chosen);
  const layout = {...chosen, width: usualWidth(all, chosen.separator) || (all.at(-1)?.cells.length ?? 1)};

  // A spreadsheet gives comments the table's width, with empty cells.
  const isPadded = (row) => layout.width > 1 && isMarked(row) && widthOf(row) === 1;
  const rows = all.filter((row) => !isRemark(row, layout) && !isPadded(row));
  const judge = new Judge(vocabulary, layout.separator);

  const header = chosen.titleRow >= 0 ? all.find(({number}) => number === chosen.titleRow) : judge.headerIn(rows, all);
  layout.titleRow = header?.number ?? 0;

  const below = rows.filter(({number}) => number > layout.titleRow);
  layout.hasRowNames = Boolean(header) && (chosen.hasRowNames ?? judge.lacksFirstTitle(header, below));

  // Notes beside most rows do not widen the table.
  const titled = header ? judge.cellsOf(header).length + Number(layout.hasRowNames) : 0;
  if (titled > 1) layout.width = titled;
  layout.leastWidth = Math.min(usualWidth(below, layout.separator) || Infinity, layout.width);
  return tableOf(sample, layout, all);
}

// mayBeJoined reports whether a row's width depends on quotes, which may be stray ones.
const mayBeJoined = ({cells, isQuoted}, separator) =>
  isQuoted && cells.some((cell) => cell.includes('\n') || cell.includes(separator));

// usualWidth returns the number of cells that most plain rows have, or 0. The greater wins a tie.
function usualWidth(rows, separator) {
  const plain = rows.filter((row) => isDivided(row) && !isMarked(row) && !mayBeJoined(row, separator));
  const groups = Map.groupBy(plain, ({cells}) => cells.length);
  const [[width] = [0]] = [...groups].sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || b - a);
  return width;
}

// A Judge finds the row of titles, and the column at which they begin.
class Judge {
  /**
   * @param {Vocabulary} vocabulary
   * @param {string} separator
   */
  constructor(vocabulary, separator) {
    this.vocabulary = vocabulary;
    this.separator = separator;
  }

  /** @type {(row: Row) => string[]} */
  cellsOf = (row) => titleCells(row, this.separator);

  /**
   * headerIn returns the row of titles, if there is one. all has the remarks too.
   * @type {(rows: Row[], all: Row[]) => Row | undefined}
   */
  headerIn(rows, all) {
    let header;

    for (const [i, row] of rows.slice(0, -1).slice(0, mostRowsAbove).entries()) {
      // One cell below several titles names a section of the rows: Sample,Gene / Upregulated genes
      if (header && widthOf(header) > 1 && widthOf(row) === 1 && this.separator !== ' ') break;

      // A caption can pass for titles, so the search goes on below it.
      if (this.areTitles(row, rows.slice(i + 1))) header = row;
      if (!this.mayBeCaption(row, rows[i + 1], Boolean(header))) break;
    }
    if (header || rows.length === 0) return header;

    // A comment may have the titles: # chr pos / 7 100
    const comment = all[all.indexOf(rows[0]) - 1];
    if (!comment || !isDivided(rows[0])) return undefined;

    const titles = this.cellsOf(comment);
    const fits = [titles.length, comment.cells.length].includes(rows[0].cells.length);
    const isUsual = (cell) => this.vocabulary.isTitle(cell) || isNumberTitle(cell);
    return fits && areMost(titles, isUsual) ? comment : undefined;
  }

  /** @type {(row: Row, next: Row, followsTitles: boolean) => boolean} */
  mayBeCaption(row, next, followsTitles) {
    const cells = this.cellsOf(row);
    const isPhrase = cells[0]?.includes(' ');
    const isNarrow = cells.length < widthOf(next);

    // A caption is one cell or a comment, or begins like a sentence: Hits of May, sorted
    const isComment = isMarked(row) && !cells.every(this.vocabulary.isTitle) && cellOf(row, 0) !== '#';
    if (cells.length <= 1 || isComment || (isPhrase && !this.vocabulary.isTitle(cells[0]))) return true;

    // A note stands far to the right of the caption: Table S1,,,by Ann
    if (cells[0] !== '' && cells[1] === '' && (isPhrase || cells.length > widthOf(next))) return true;

    // A comma divides the caption, and the titles follow: Table S1, sorted / rank,gene,lfc
    const nextCells = this.cellsOf(next);
    if (isPhrase && isNarrow && nextCells.some(isNumberTitle)) return true;

    // An upper row names groups of the titles below it: Gene,Treated, / Gene,lfc,padj
    const isLower = (cell, column) => (cell && cell === cells[column]) || this.vocabulary.isTitle(cell);
    const hasGroup = nextCells.slice(0, cells.length + 1).some((cell, column) => cell && !cells[column]);
    if (hasGroup && nextCells.some(isLower) && !nextCells.some(isNumber)) return true;

    // A caption is narrower than its table, but spaces divide it into any number of cells.
    return !followsTitles && (isNarrow || this.separator === ' ');
  }

  /** @type {(row: Row, below: Row[]) => boolean} */
  areTitles(row, below) {
    const {isTitle, isValue} = this.vocabulary;
    const cells = this.cellsOf(row);
    if (cells.length === 0 || isNumber(cells[0]) || cells.some((cell) => isValue?.(cell))) return false;

    const hasRowNames = this.lacksFirstTitle(row, below);
    const titles = (hasRowNames ? ['', ...cells] : cells).slice(0, judgedColumns);
    const columns = titles.map((_, column) => valuesOf(below, column));

    // R quotes its titles, or numbers its rows: x / 1 BRAF
    const isVector = cells.length === 1 && widthOf(below[0]) <= 2 && numbersIn(columns[0]) === 'integer';
    const isNumbered = cells.length > 1 && countsUp(columns[0]);
    if (hasRowNames && (row.isQuoted || isVector || isNumbered)) return true;

    // Another single cell may be a caption, or the first value.
    if (cells.length === 1) return isTitle(cells[0]);

    // write.csv and pandas leave the cell above the names of rows empty: ,hit / 0,BRAF
    if (cells[0] === '' && columns[0].length > 0) return true;

    // A word such as "protein" is a title only if no row below repeats it.
    const isUsual = (title, column) => isTitle(title) && !columns[column].includes(title);

    // A row with a number is most likely data, so only its first cell can show otherwise: gene,2020,2021
    if (cells.map(clean).some(isNumber)) {
      return isUsual(titles[0], 0) || (isNumberTitle(titles[0]) && Boolean(numbersIn(columns[0])));
    }
    return titles.some(isUsual) || this.standOverNumbers(titles, columns) || (isMarked(row) && !isCode(cells[0]));
  }

  /** @type {(titles: string[], columns: string[][]) => boolean} */
  standOverNumbers(titles, columns) {
    // The first row has a name like the others, and a note in place of a number: BRAF,failed / TP53,0.02
    const named = columns.findIndex((values) => values.length > 0 && !numbersIn(values));
    const isFirstName = named >= 0 && isCode(titles[named]) && areMost(columns[named], isCode);
    if (isFirstName && !titles.some(isNumberTitle)) return false;

    return titles.some((title, column) => {
      const values = columns[column];

      // A name above one integer is no title, because a list may mix the two: BRAF / 7157
      const mayBeList = values.length === 1 && isInteger(values[0]) && !isWords(title);
      return isWord(title) && isNumber(values[0] ?? '') && Boolean(numbersIn(values)) && !mayBeList;
    });
  }

  /**
   * lacksFirstTitle reports whether the rows begin with names that have no cell among the titles, as R writes them. A
   * note beside a table, or a separator at the end of its lines, also makes rows longer.
   * @type {(header: Row, below: Row[]) => boolean}
   */
  lacksFirstTitle(header, below) {
    const titles = this.cellsOf(header);
    const first = Math.max(0, titles.findIndex(Boolean));

    const isFootnote = (row) => widthOf(row) === first + 1 && /^\W| /.test(cellOf(row, first));
    const rows = below.filter((row) => !isFootnote(row));

    // A spreadsheet makes all rows as long as the one with a note, so only filled cells count there.
    const isPadded = header.cells.length > widthOf(header);
    const isLonger = (row) => (isPadded ? cellOf(row, titles.length) !== '' : row.cells.length > titles.length);
    if (!areMost(rows, isLonger)) return false;

    // The longer rows belong to a second table, or stray quotes have joined them.
    const isJoined = !header.startsQuoted && rows[0].isQuoted && rows[0].cells.some((cell) => cell.includes('\n'));
    if (rows[0].cells.length <= titles.length || isJoined) return false;

    // Unless it is told not to, R quotes its titles and the name of each row: "hit","note" / "1","A",
    if (header.startsQuoted && rows[0].startsQuoted && !isPadded && rows.every(isLonger)) return true;

    // Usual titles show which values are theirs: Rank,Gene / 1,BRAF,check stays, and gene,lfc / 1,BRAF,1.5 moves.
    const [inPlace, moved] = [0, 1].map((shift) => this.misfits(titles, rows, shift));
    if (inPlace !== moved) return moved < inPlace;

    // The names have their empty title already: ,gene / 1,BRAF
    if (first > 0 && valuesOf(below, first - 1).length > 0) return false;

    // R's table has passed through a spreadsheet if the rows are numbered, and end in no notes: hit,call, / 1,A,UP
    const last = valuesOf(rows, titles.length);
    if (isPadded) return Boolean(numbersIn(valuesOf(rows, first))) && !(last.length > 0 && last.every(isWords));

    // Numbers are no notes: WT1,KO1 / BRAF,12,7
    if (numbersIn(last)) return true;

    // R gives each row a name, but people write notes beside only some: hit,call / A,up,new / B,up,
    return rows.every(isLonger) && (areMost(rows, (row) => cellOf(row, titles.length)) || !last.every(isWords));
  }

  // misfits counts the titles that contradict their values, if each moves to the right by some columns.
  misfits(titles, rows, shift) {
    return titles.slice(0, judgedColumns).filter((title, column) => {
      const values = valuesOf(rows, column + shift);
      if (values.length === 0) return false;

      // The values are names, and no bounds such as <0.001: Rank / BRAF
      const lacksNumbers = isNumberTitle(title) && values.every((value) => /^[A-Za-z]|[A-Z]$/.test(value));
      return lacksNumbers || this.vocabulary.contradicts?.(title, values);
    }).length;
  }
}
