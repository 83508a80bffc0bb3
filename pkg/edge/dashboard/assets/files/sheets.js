// Opens the visitor's file as a list of sheets, and fills their menu on the pages Annotate and Tables.
import {bytesOf} from './file.js';
import {$, button, count, el} from '../shared/base.js';

/**
 * sheetsOf is like readWorkbook for any file. A file of text is one sheet without a name.
 * @returns {Promise<{name?: string, read: Function}[]>}
 */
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
  offerHiddenRows();
}

/** offerHiddenRows shows a box if an open sheet has hidden rows. It calls choose with whether to read them. */
export function offerHiddenRows({hiddenRows = 0, readsHidden} = {}, choose) {
  const box = $('read-hidden');
  box.parentElement.hidden = hiddenRows === 0;
  box.nextSibling.textContent = `Read the sheet’s ${count(hiddenRows, 'hidden row')} too`;
  box.checked = readsHidden;
  box.onchange = () => choose(box.checked);
}

/** offerText returns a button that saves as TSV instead, if an error tells that a table fits no workbook. */
export function offerText(error, saveButton) {
  function saveText() {
    $('format').value = 'tsv';
    $('format').dispatchEvent(new Event('change', {bubbles: true}));
    saveButton().focus();
    saveButton().click();
  }
  return error.offersText ? button('Save as TSV', saveText, {id: 'save-text'}) : '';
}

/** moveFocus focuses an element, unless the visitor is choosing what to read of a workbook. */
export function moveFocus(element, options) {
  if (!document.activeElement.matches('#sheet, #read-hidden')) element.focus(options);
}
