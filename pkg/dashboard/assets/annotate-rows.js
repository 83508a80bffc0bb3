// Finds a table with titles among the lines of an input, and reads the rows of a table.
import {lineGroups} from './annotate-file.js';
import {findTable, needsRowBelow, roleOf, tableAbove} from './annotate-titles.js';
import {isComment} from './list.js';

const mostLinesAbove = 10;
const mostLinesOfRow = 100;

export const isBlank = (line) => /^[\s,;"]*$|^sep=.$/.test(line);

const isRemark = (line) => isComment(line.replace(/^\s*"?/, ''));
const hasNumberSign = (line) => /^"?#\d+\b/.test(line);

// LineJoiner calls read for each line, or for all lines of a row whose quoted cell has line breaks.
class LineJoiner {
  table = null;
  rows = [];
  open = []; // the lines of a row whose quote is not yet closed

  push(text, number) {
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

  /** end returns the remaining rows. A reader that has got no line yet may get all here. */
  end(lines = []) {
    lines.forEach((line, i) => this.push(line, i + 1));
    while (this.open.length > 0) this.takeQuoteAsText();
    return this.rows;
  }

  takeQuoteAsText() {
    const [first, ...others] = this.open.splice(0);
    this.read(first.text, first.number);
    for (const {text, number} of others) this.push(text, number);
  }
}

/** TableFinder looks for known titles, and collects the rows below them. An input gets the other lines. */
export class TableFinder extends LineJoiner {
  hasBegun = false; // the table has a row
  needsValues = false; // its titles do not tell the columns
  inComment = false; // its titles may be a mere remark
  listed = 0; // lines that belong to no table

  constructor(input, lines) {
    super();
    Object.assign(this, {input, lines});
  }

  read(text, number) {
    if (isBlank(text)) return;

    const isNumbered = hasNumberSign(text) && this.table?.at.chr > 0 && this.table.fits(this.table.cut(text));
    const isFirst = this.input.variants.length === 0 && !this.hasBegun && (!this.table || this.inComment);
    const proved = isFirst && needsRowBelow(text) ? tableAbove(text, number, this.lines[number] ?? '') : null;

    if (this.listed > mostLinesAbove) this.input.readLine(text, number);
    else if (isRemark(text) && !isNumbered) this.readComment(text, number);
    else if (this.hasBegun || !this.readTitles(text, number, proved)) this.readData(text, number);
  }

  readData(text, number) {
    if (this.table && !this.hasBegun) this.begin(this.table.cut(text));

    if (this.table) {
      this.rows.push(this.table.cut(text, number));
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
    if (!this.inComment && table.siteRoles < this.table?.siteRoles) return false;

    Object.assign(this, {table, inComment: false});
    this.input.readLine(text, number, true);
    return true;
  }

  begin(first) {
    const {table} = this;
    const hasTitles = !this.inComment || !table.isRemark(first.text);
    this.needsValues = hasTitles && !table.begin(first);

    // A record keeps its QUAL, FILTER and samples.
    const hasQual = /^QUAL(?:$|,FILTER$)/i.test(table.titles.cells.slice(5, 7).join()) && !('end' in table.at);
    const hasOthers = table.roles.get('info')?.[0] === 7 || (hasQual && !first.cells.slice(3, 5).includes('TRUE'));
    const isVCF = this.input.header.columns && hasOthers && table.shift === 0;

    this.hasBegun = hasTitles && !isVCF;
    if (!this.hasBegun) this.table = null;
  }
}

/** RowReader collects the rows of a choice's table, without captions, comments and titles. */
export class RowReader extends LineJoiner {
  order = null; // where the rows below further titles have each column of the first table

  constructor(choice) {
    super();
    [this.table, this.layout] = [choice, choice.table];
  }

  push(text, number) {
    if (number >= this.layout.rows[0].line) super.push(text, number);
  }

  read(text, line) {
    if (isBlank(text)) return;

    const row = this.table.cut(text, line);
    const extra = this.order && row.cells.filter((_, column) => !this.order.includes(column));
    if (this.order) row.cells = [...this.order.map((column) => row.cell(column)), ...extra];

    const fits = this.table.fits(row);
    const isNumbered = fits && hasNumberSign(text) && this.table.at.chr !== 0;
    if (isRemark(text) && !isNumbered) return;

    const areTitles = !fits && this.readTitles(row);
    if (!areTitles) this.rows.push(row);
  }

  readTitles({text, cells}) {
    const {titles, titleLine, shift} = this.layout;
    const later = cells.some(roleOf) && findTable(text);
    const isRepeat = text === titleLine;
    if (isRepeat) this.order = null;
    if (isRepeat || !later || later.siteRoles < 3) return isRepeat;

    const own = [...Array(shift).fill(''), ...later.titles.cells];
    const withRole = (role) => own.findIndex((title) => role && roleOf(title) === role);
    this.order = titles.map((title, i) => (own.includes(title) ? own.indexOf(title) : withRole(this.table.roles[i])));
    return true;
  }
}

/** rowGroups yields the rows of an input that has a choice of columns, some at a time. */
export async function* rowGroups(input, signal) {
  const reader = new RowReader(input.choice);
  let number = 0;

  for await (const lines of lineGroups(input, signal)) {
    for (const line of lines) reader.push(line, ++number);
    yield reader.rows.splice(0);
  }
  yield reader.end();
}
