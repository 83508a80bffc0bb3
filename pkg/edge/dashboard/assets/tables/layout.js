// Finds the separator and the header of a pasted table, as table.go of pkg/protocol/idlist does under the same
// names. In the examples, a slash ends a line.
import {isColumnName} from '../shared/heading.js';
import {cutHeader} from './header.js';
import {SAMPLE_COLUMNS, count, countsRows, countsUp, isNumber, isNumeric} from './kinds.js';
import {kindOf, kindOfColumn, range, shapeOf, valuesOf, widest} from './kinds.js';
import {clean, separatorNote, SEPARATORS, textRows, trim} from './rows.js';

const SAMPLE_ROWS = 100;

/** numberedName matches a name with the number of a family's member: CDKA;1, ARG5,6 or "histone 3". */
export const numberedName = /^(?!\d*[;, ])([^\s,;]+)(?:(?:;|(?<=\d),)\d{1,2}[a-z]?(?:-\w+)?| \d{1,2})$/;

const isDivided = (row) => row.cells.length > 1;

/** findTable returns a Table, or null if the text is a list. column is the number of the chosen column, or 0. */
export function findTable(text, column) {
  const candidates = separatorNote.exec(text)?.[1] || SEPARATORS;
  let best = null;

  for (const separator of candidates) {
    const rows = firstRows(text, separator);
    if (rows.length === 0) return null;

    const table = new Table(separator, rows);
    if (!table.isTable(column)) continue;

    if (!best || table.isBetterThan(best)) best = table;
  }
  return best;
}

// firstRows returns the rows by which a text is judged.
function firstRows(text, separator) {
  const rows = [];
  for (const row of textRows(text, separator)) {
    rows.push(row);
    if (rows.length === SAMPLE_ROWS) break;
  }
  return rows;
}

// isInNames reports whether a text has a separator, and only in names such as CDKA;1.
function isInNames(separator, text) {
  const marks = /[\t\n,; ]/;
  const [first, ...later] = text.split(separator).map((piece) => piece.split(marks));
  const wordBefore = (i) => (later[i - 1] ?? first).at(-1);

  return later.length > 0 && later.every(([word], i) => numberedName.test(wordBefore(i) + separator + word));
}

/** Table describes the first rows of a text, as one separator divides them. See cutHeader for its other fields. */
class Table {
  constructor(separator, rows) {
    Object.assign(this, {separator}, cutHeader(rows, separator));
    this.width = Math.max(this.titles?.length ?? 0, widest(this.body));

    // The separator divides the header too.
    this.hasTitles = isDivided(this.header);
  }

  title(column) {
    return this.titles?.[column] ?? '';
  }

  values(column) {
    return valuesOf(this.body, column);
  }

  kind(column) {
    return kindOfColumn(this.values(column));
  }

  // isBetterThan compares a table with that of a preferred separator.
  isBetterThan(other) {
    const [first] = this.body;
    if (this.separator === ' ' && !first.quoted) return this.areSpacesBetterThan(other);

    // A character that occurs only within values does not divide the header: gene,lfc / CDKA;1,2
    if (this.hasTitles !== other.hasTitles) return this.hasTitles;

    // Quotes enclose whole cells only at the true separator: "BRAF" "a, b"
    if (first.quoted !== other.body[0].quoted) return first.quoted;

    return count(this.body, isDivided) > count(other.body, isDivided);
  }

  // Titles and descriptions have spaces too, so these win only if no other separator finds a header.
  areSpacesBetterThan(other) {
    if (!this.titles || other.hasTitles) return false;

    // No value contains a tab.
    if (other.separator === '\t') return false;

    // The comma has ended the ID before the first space: BRAF,protein kinase
    return !this.body[0].cell(0).includes(other.separator);
  }

  // isTable reports whether the separator divides columns, and not the IDs of a list or the parts of names.
  isTable(column) {
    if (!this.dividesEnoughRows()) return false;

    // The space only follows the true separator: BRAF, TP53
    if (this.separator === ' ' && /[,;]$/.test(this.body[0].cell(0))) return false;

    // The visitor says that there are several columns.
    if (column > 1) return true;

    // Cutting would give other names: CYCB1;2 / CDKA;1
    if (!this.hasTitles && this.hasNumberedNames()) return false;

    // The visitor has chosen the first column, and no name is in danger of being cut: SHANK3, ARSA / TYMP, SBF1
    const cutsNoName = this.hasTitles || !this.mayBeInNames();
    if (column === 1 && cutsNoName) return true;

    if (this.titles) return this.isTableWithHeader();
    if (this.body.length === 1) return this.isRecord();
    return this.isTableWithoutHeader();
  }

  // mayBeInNames reports whether the separator is common within names, as in sp|P15056.
  mayBeInNames() {
    return this.separator === ' ' || this.separator === '|';
  }

  // dividesEnoughRows reports whether the separator is more than a character of a few names.
  dividesEnoughRows() {
    const divided = count(this.body, isDivided);
    if (divided === 0) return false;
    if (2 * divided > this.body.length) return true;

    // Most rows may lack their further cells. A tab needs little proof: BRAF⇥120 / KRAS / TP53
    if (this.separator === '\t') return this.hasTitles || isNumeric(this.kind(1));

    // Only a few names have a space: heat shock / KRAS / TP53
    if (this.mayBeInNames()) return false;

    // A comma needs a usual title: gene,count / BRAF,120 / KRAS / TP53
    return this.hasTitles && this.header.cells.some(isColumnName);
  }

  // isTableWithHeader tells a table from a list with a heading.
  isTableWithHeader() {
    // Numbers of rows, measurements and quotes come from a program that writes tables: gene count / BRAF 12
    const hasNumbers = isNumeric(this.kind(0)) || this.hasNumbersBeside();
    if (hasNumbers || this.body[0].quoted) return true;

    // A single title may as well stand above a list, so the rows decide: Genes / SHANK3, ARSA / TYMP, SBF1
    if (!this.hasTitles) return this.isTableWithoutHeader();

    // Nobody types a list like this: gene,note / BRAF,new
    if (!this.isTyped()) return true;

    // A space divides the one title of a list: Gene name / heat shock
    if (this.separator === ' ' && isColumnName(this.header.text)) return false;

    // The first line may begin a list: genes, BRAF, TP53 / KRAS, NRAS, MYC
    return !this.hasLikeColumns();
  }

  // isRecord reports whether a single row is that of a table.
  isRecord() {
    // People type a list like this: BRAF, 673
    if (this.isTyped()) return false;

    // Two parts may be one name: ARG5,6
    const [{cells, quoted}] = this.body;
    const hasCertainCells = quoted || this.separator === '\t';
    if (cells.length === 2 && !hasCertainCells) return false;

    // The row has its number: "1" "BRAF"
    if (countsUp(cells.slice(0, 1)) && !isNumber(cells[1])) return true;

    // The row has a measurement: BRAF,1.5,673
    return cells.some((cell) => isNumber(cell) && clean(cell).includes('.'));
  }

  // isTableWithoutHeader tells a table from a list by its rows alone.
  isTableWithoutHeader() {
    const {body, separator} = this;

    // Tabs and numbered rows come from a spreadsheet or a program: 1 CYCB1;2 / 2 FLC
    if (separator === '\t' || countsRows(this.values(0))) return true;

    // Names contain bars and spaces, so only a column of numbers proves a table: BRAF 12 / TP53 7
    const hasPlainSpaces = separator === ' ' && this.isTyped();
    if (separator === '|' || hasPlainSpaces) {
      return isNumeric(this.kind(0)) !== isNumeric(this.kind(1)) || this.hasNumbersBeside();
    }

    const isRegular = body.every((row) => row.cells.length === body[0].cells.length);

    // This may be a list with several IDs on each line, of which a table would keep only one: SHANK3,ARSA / TYMP,SBF1
    if (this.hasLikeColumns()) return isRegular && !this.isTyped();

    return isRegular || this.hasNumbersBeside();
  }

  // hasNumberedNames reports whether the separator is that of names such as CDKA;1.
  hasNumberedNames() {
    const numbered = count(this.body, (row) => !row.quoted && isInNames(this.separator, trim(row.text)));
    if (numbered === count(this.body, isDivided)) return true;

    // In a column of counts, some look like the end of such a name by chance: TP53,7 / BRAF,120
    return numbered > 0 && !isNumeric(this.kind(1));
  }

  // isTyped reports whether spaces stand between the cells, as people type a list.
  isTyped() {
    const {text, quoted} = this.body.find(isDivided);
    if (this.separator === ' ') return !quoted;

    const afterFirst = text[text.indexOf(this.separator) + 1];
    return this.separator !== '\t' && afterFirst === ' ';
  }

  // hasNumbersBeside reports whether a column after the first has numbers that are no IDs of a list.
  hasNumbersBeside() {
    const first = this.kind(0);
    const laterColumns = range(Math.min(this.width, SAMPLE_COLUMNS)).slice(1);

    return laterColumns.some((column) => {
      const values = this.values(column);
      const kind = kindOf(values);

      // Integers beside integers may all be NCBI's IDs, and so may a few among symbols: 673,7157 / 3845,4893
      const hasOtherNumbers = isNumeric(kind) && kind !== first;
      const fillsMostRows = 2 * values.length > this.body.length;
      return hasOtherNumbers && fillsMostRows;
    });
  }

  /** hasLikeColumns reports whether the second column is like the first, and no column has other numbers. */
  hasLikeColumns() {
    const shapes = new Set(this.values(0).map(shapeOf));
    const second = this.values(1);

    // Values that repeat are categories and no IDs: BRAF,UP / TP53,UP
    const areRepeated = 2 * new Set(second).size <= second.length;
    if (areRepeated && !this.isTyped()) return false;

    const alike = count(second, (value) => shapes.has(shapeOf(value)));
    const areMostAlike = alike > 0 && 2 * alike >= second.length;
    return areMostAlike && !this.hasNumbersBeside();
  }
}
