// Finds a table with titles among the lines of an input, and passes on the variant of each row.
import {findTable, needsRowBelow, RowFault, tableAbove} from './annotate-titles.js';
import {isComment} from './list.js';

const mostLinesAbove = 10;
const mostLinesOfRow = 100;

export const isBlank = (line) => /^[\s,;"]*$|^sep=.$/.test(line);

/** TableReader calls readTitles, addRow and addFault of an input for a table, and readLine for other lines. */
export class TableReader {
  table = null;
  hasBegun = false; // the table has a row
  inComment = false; // its titles may be a mere remark
  listed = 0; // lines that belong to no table
  open = []; // the lines of a row whose quote is not yet closed
  held = null; // a line that waits for the one below it

  constructor(input) {
    this.input = input;
  }

  push(text, number) {
    this.release(text);
    if (this.listed > mostLinesAbove) {
      this.input.readLine(text, number);
      return;
    }

    const [first] = this.open;
    const table = first?.table ?? (text.includes('"') && (this.table ?? findTable(text)));
    if (!first && !(table && table.cut(text).open)) {
      this.read(text, number);
      return;
    }

    this.open.push({text, number, table});
    if (!first) return;

    const joined = this.open.map((line) => line.text).join('\n');
    const row = table.cut(joined);
    const isNextRow = [first.text, text].every((line) => table.fits(table.cut(line)));

    if (!isNextRow && !row.open && row.text === joined) {
      this.open = [];
      this.read(joined, first.number);
    } else if (isNextRow || !row.open || this.open.length > mostLinesOfRow) {
      this.takeQuoteAsText();
    }
  }

  end() {
    while (this.open.length > 0) this.takeQuoteAsText();
    this.release('');
  }

  release(below) {
    if (!this.held) return;

    const {text, number} = this.held;
    this.held = null;
    if (!this.readTitles(text, number, tableAbove(text, number, below))) this.readData(text, number);
  }

  takeQuoteAsText() {
    const [first, ...others] = this.open.splice(0);
    this.read(first.text, first.number);
    for (const {text, number} of others) this.push(text, number);
  }

  read(text, number) {
    if (isBlank(text)) return;

    const isNumbered = /^"?#\d+\b/.test(text) && this.table?.at.chr > 0 && this.table.fits(this.table.cut(text));
    if (isComment(text.replace(/^\s*"?/, '')) && !isNumbered) {
      this.readComment(text, number);
      return;
    }

    const isFirst = this.listed === 0 && !this.hasBegun && (!this.table || this.inComment);
    if (isFirst && needsRowBelow(text)) {
      this.held = {text, number};
      return;
    }

    const fits = this.hasBegun && this.table.fits(this.table.cut(text));
    if (fits || !this.readTitles(text, number)) this.readData(text, number);
  }

  readData(text, number) {
    if (this.table && !this.hasBegun) this.begin(this.table.cut(text));

    if (this.table) {
      this.readRow(this.table.cut(text), number);
    } else {
      this.listed++;
      this.input.readLine(text, number);
    }
  }

  readComment(text, number) {
    this.input.readLine(text, number);
    if (this.hasBegun || /^"?##/.test(text)) return;

    if (this.input.header.columns && /^"?#CHROM/i.test(text)) {
      this.listed = Infinity;
    } else if (!this.table || this.inComment) {
      this.table = findTable(text.replace(/^[# ]+/, ''), number) ?? this.table;
      this.inComment = true;
    }
  }

  readTitles(text, number, proved) {
    const table = proved ?? findTable(text, number);
    if (!table) return false;

    // A stray word must not replace the titles that name a variant's parts.
    const isStray = this.hasBegun
      ? table.siteRoles < 3 && text !== this.table.titles.text
      : !this.inComment && table.siteRoles < this.table?.siteRoles;
    if (isStray) return false;

    Object.assign(this, {table, hasBegun: false, inComment: false});
    this.input.readTitles(text, number);
    return true;
  }

  begin(first) {
    const {table} = this;
    const isRemark = this.inComment && table.isRemark(first.text);
    const isTable = !isRemark && table.begin(first);

    // A record keeps its QUAL, FILTER and samples.
    const hasQual = /^QUAL(?:$|,FILTER$)/i.test(table.titles.cells.slice(5, 7).join()) && !('end' in table.at);
    const hasOthers = table.roles.get('info')?.[0] === 7 || (hasQual && !first.cells.slice(3, 5).includes('TRUE'));
    const isVCF = this.input.header.columns && hasOthers && table.shift === 0;

    this.hasBegun = isTable && !isVCF;
    if (!this.hasBegun) this.table = null;
  }

  readRow(row, number) {
    const {table} = this;
    try {
      this.input.addRow(table.rewrite(row), number, table.cell(row, table.at.id));
    } catch (error) {
      if (!(error instanceof RowFault)) throw error;
      this.input.addFault(row.text, number, `The row cannot be read: ${error.message}`);
    }
  }
}
