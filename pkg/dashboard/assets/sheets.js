// Opens the visitor's file as a list of sheets, and fills their menu on the pages Annotate and Tables.
import {bytesOf} from './annotate-file.js';
import {$, count, el} from './base.js';

/** sheetsOf is like readWorkbook for any file. A file of text is one sheet without a name. */
export async function sheetsOf(blob, signal) {
  const start = String.fromCharCode(...(await bytesOf(blob.slice(0, 4))));

  // Excel puts an encrypted workbook into the container of its old format.
  if (start === '\xd0\xcf\x11\xe0') {
    throw new Error('This file is an old .xls workbook, or is encrypted. Save it as .xlsx or CSV, without a password.');
  }
  if (start !== 'PK\x03\x04') return [{read: async () => blob}];

  const {readWorkbook} = await import('./workbook.js');
  return readWorkbook(blob, signal);
}

/** showSheets shows the menu if there are several sheets. It calls choose with the sheet that the visitor chooses. */
export function showSheets(sheets = [], choose) {
  const menu = $('sheet');
  menu.parentElement.hidden = sheets.length < 2;
  menu.replaceChildren(...sheets.map(({name}) => el('option', {}, name)));
  menu.onchange = () => choose(sheets[menu.selectedIndex]);
}

/** hiddenRowsNote returns a sentence if the Blob of a sheet has rows that a spreadsheet hides, and otherwise ''. */
export function hiddenRowsNote(text) {
  if (!text?.hiddenRows) return '';

  const advice = 'To use only the visible rows, copy them to a new sheet.';
  return `The sheet has ${count(text.hiddenRows, 'hidden row')}, which this page reads too. ${advice}`;
}

/** moveFocus focuses an element, unless the visitor is stepping through the sheets. */
export function moveFocus(element, options) {
  if (document.activeElement !== $('sheet')) element.focus(options);
}
