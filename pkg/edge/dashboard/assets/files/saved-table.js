// Writes the tables that Annotate and Tables save. This module does not use the DOM.
//
// The options are format ('xlsx', 'tsv' or 'csv'), the guard of a text, a signal, and the sheet of workbook.js if the
// user's table is from a workbook.
import {pacer} from './file.js';
import {cellOf, widthOf} from './rows.js';
import {padded} from './spreadsheet.js';
import {isRemark} from './table.js';
import {workbookOf} from './workbook-write.js';

const linesPerPart = 2000;

async function* paced(rows, signal) {
  const pace = pacer(signal);
  for await (const row of rows) {
    yield row;
    await pace();
  }
}

/** fileOf resolves to a Blob, given an iterable of lists of cells. */
export async function fileOf(rows, {format, guard, signal}, sheet) {
  if (format === 'xlsx') return workbookOf(paced(rows, signal), sheet);

  const parts = [];
  let lines = [];
  for await (const cells of paced(rows, signal)) {
    lines.push(guard.line(cells, format === 'csv' ? ',' : '\t'));
    if (lines.length < linesPerPart) continue;

    parts.push(new Blob([lines.join('')]));
    lines = [];
  }
  return new Blob([...parts, lines.join('')]);
}

/**
 * titleRowsOf returns the rows of titles for ownFileOf, without added. A table without titles gets an empty row.
 * @param {import('./table.js').Table} table
 * @returns {{number: number, own: string[], shift?: number}[]}
 */
export function titleRowsOf({layout, above, header}) {
  if (!header) return [{number: 0, own: []}];

  const shift = Number(layout.hasRowNames);
  const {number, cells} = header;

  // Between spaces, the mark of a comment is no column.
  const hasLoneMark = layout.separator === ' ' && cells[0] === '#';
  if (hasLoneMark) return [{number, own: [`#${cells[1] ?? ''}`, ...cells.slice(2)], shift}];
  if (layout.separator === ' ' || shift) return [{number, own: cells, shift}];

  // An upper row names groups of columns. A caption fills only the first.
  const [first, width] = [cells.findIndex((_, column) => cellOf(header, column)), widthOf(header)];
  const namesGroups = ({cells}) => cells.length >= width && cells.slice(first + 1, width).some((cell) => cell.trim());
  const upper = above.filter((row) => namesGroups(row) && !isRemark(row, layout));
  return [...upper, header].map((row) => ({number: row.number, own: row.cells}));
}

/** addedTitles puts a prefix before some names. If the user's table has such a title, the prefix gets a number. */
export function addedTitles(prefix, names, own, number = 1) {
  const titles = names.map((name) => `${prefix}${number > 1 ? number : ''}_${name}`);
  return titles.some((title) => own.includes(title)) ? addedTitles(prefix, names, own, number + 1) : titles;
}

async function* joined(rows, width) {
  for await (const {own, added, shift = 0} of rows)
    yield [...padded([], shift), ...padded(own, width - shift), ...added];
}

// besideSheet yields each row of a sheet, also one that was not read. Text has no captions, and no empty rows.
async function* besideSheet(rows, sheet, width, isText) {
  let next = 0;
  let addedWidth = 0; // none above the titles

  function* take(added, shift = 0) {
    const {cells, isHidden} = sheet.rows[next++];
    const own = padded([...padded([], shift), ...(isText ? cells.map(sheet.plainText) : cells)], width);
    const isOmitted = isText && (addedWidth === 0 || cells.length === 0);
    if (!isOmitted) yield Object.assign([...own, ...padded(added, addedWidth)], {isHidden});
  }

  for await (const {number, added, shift, isRepeat} of rows) {
    // The sheet's row comes again, and moves the rows below.
    if (isRepeat) {
      sheet.merges.length = 0;
      next--;
    }

    while (next + 1 < number) yield* take([]);
    addedWidth = added.length;

    if (number > next) {
      yield* take(added, shift);
      continue;
    }

    // These are titles that the sheet lacks. They move the rows below.
    sheet.merges.length = 0;
    yield [...padded([], width), ...added];
  }

  while (next < sheet.rows.length) yield* take([]);
}

/**
 * ownFileOf is like fileOf for rows {number, own, added, shift}: the number of the user's row, its cells, and ours.
 * shift is 1 for titles that lack a cell above R's names of rows. A row with isRepeat has the same cells of the
 * user as the one before. The option titleRows has the result of titleRowsOf.
 */
export function ownFileOf(rows, width, options) {
  const {titleRows = [{number: 1}]} = options;
  if (!options.sheet) return fileOf(joined(rows, width), options, {titleRow: titleRows.length});

  const sheet = {...options.sheet, merges: [...options.sheet.merges], titleRow: titleRows.at(-1).number || 1};
  return fileOf(besideSheet(rows, sheet, Math.max(width, sheet.width), options.format !== 'xlsx'), options, sheet);
}
