// Takes the visitor's pasted text or file, shows how it is read, and asks what only they can tell.
import {NotUnicode, pacer} from '../files/file.js';
import {columnCells, revealChosen, shownRows, titleOf} from '../files/first-rows.js';
import {layoutControl, quoteQuestion} from '../files/layout-control.js';
import {moveFocus, offerHiddenRows, sheetsOf, showSheets} from '../files/sheets.js';
import {isRemark} from '../files/table.js';
import {$, button, count, el, setText} from '../shared/base.js';
import {headingLines, skippedNote} from '../shared/heading.js';
import {asksAboutLater, readInSteps, sampleOf, samplesOf} from './ids.js';

/** @import {Sample} from '../files/file.js' */
/** @import {Answers, Reading} from './ids.js' */
/** @typedef {Reading & {waits: boolean, asksAboutLater: boolean}} List nothing may be sent while it waits */

// A browser takes seconds to lay out a long list in a text area, so such a list is held here instead.
const longestShownList = 100_000; // characters
const mostShownColumns = 200;
const longestQuotation = 120;
const unread = {lines: [], isWhole: false};

/** @type {{name: string, sample: Sample} | null} */
let held = null;
/** @type {Answers} */
let answers = {};
/** @type {{source?: object | string, answers?: Answers, list?: List}} */
let lastRead = {};
/** @type {AbortController} */
let fileReading;

const reportChange = () => $('ids').dispatchEvent(new Event('change', {bubbles: true}));
const hasSheets = () => $('sheet').options.length > 1;

/**
 * changeLayout drops the answers that the change outdates. A consent holds for one column of one layout.
 * @param {Partial<import('../files/rows.js').Layout>} part
 */
function changeLayout(part) {
  const {column, title, layout = {}} = answers;

  // These two change what the rows and the cells are.
  if ('separator' in part) answers = {layout: {quotesAreText: layout.quotesAreText, ...part}};
  else if ('quotesAreText' in part) answers = {layout: {separator: layout.separator, ...part}};
  else
    answers = {
      column,
      title: column ? undefined : title,
      layout: {...layout, separator: lastRead.list.table.layout.separator, ...part},
    };
  reportChange();
}

/**
 * afterEdit returns the answers that hold for a changed text. The chosen column stays while its title does. A consent
 * does not, because the text may be another table now.
 * @returns {Answers}
 */
function afterEdit() {
  const {column, title} = answers;
  return {title: column ? lastRead.list?.table.titles[Number(column) - 1] : title};
}

/**
 * watchList connects the controls of the list. It calls opened with whether a file that was just opened is a workbook.
 * @param {(isWorkbook: boolean) => void} opened
 */
export function watchList(opened) {
  new ResizeObserver(() => revealChosen($('own-rows'))).observe($('own-rows'));

  $('ids').addEventListener('input', () => (answers = afterEdit()));
  $('input_column').onchange = () => (answers = {layout: answers.layout, column: $('input_column').value});
  $('read-marked').onchange = () => (answers = {...answers, readsMarked: $('read-marked').checked});

  $('convert').addEventListener('click', () => {
    lastRead.list.waits = false;
    $($('input_column').hidden ? 'clear-ids' : 'input_column').focus();
    reportChange();
  });

  $('ids').addEventListener('paste', (event) => {
    const {value, selectionStart, selectionEnd} = /** @type {HTMLTextAreaElement} */ (event.target);
    const text = value.slice(0, selectionStart) + event.clipboardData.getData('text') + value.slice(selectionEnd);
    if (text.length <= longestShownList) return;

    event.preventDefault();
    hold({name: 'Pasted text', sample: sampleOf(text)}, afterEdit());
  });

  $('clear-ids').addEventListener('click', () => {
    fileReading?.abort();
    showSheets();
    hold(null);
  });
  $('open-file').addEventListener('click', () => $('file').click());

  $('file').addEventListener('change', () => {
    const [file] = $('file').files;
    $('file').value = ''; // the same file may be chosen again
    if (!file) return;

    showSheets();
    openSheet({file, opened});
  });
}

/**
 * openSheet reads one sheet of a file. By default that is the first, and the menu offers the others. text is the file
 * with the encoding that the visitor has named.
 * @param {{file: File, opened: Function, sheet?: any, readsHidden?: boolean, text?: Blob}} wanted
 */
async function openSheet({file, opened, sheet, readsHidden, text}) {
  fileReading?.abort();
  fileReading = new AbortController();
  const {signal} = fileReading;
  const {name} = file;
  const reopen = (changes) => openSheet({file, opened, sheet, ...changes});
  hold({name, sample: unread});

  try {
    if (!sheet) {
      const sheets = await sheetsOf(file, signal);
      signal.throwIfAborted();
      showSheets(sheets, (other) => reopen({sheet: other}));
      sheet = sheets[0];
    }

    const content = text ?? (await sheet.read(signal, readsHidden));
    signal.throwIfAborted();
    offerHiddenRows(content, (readsHidden) => reopen({readsHidden}));
    opened(Boolean(content.sheet));

    for await (const sample of samplesOf(content)) {
      signal.throwIfAborted();
      hold({name, sample});
    }
  } catch (error) {
    const encodings = error instanceof NotUnicode && (await import('../files/encodings.js'));
    if (signal.aborted) return;

    if (encodings) {
      hold({name, sample: unread});
      encodings.askForEncoding(file, error.sample, (text) => reopen({text}));
      reportChange();
      return;
    }

    // Another sheet may be readable, so such a workbook stays open.
    hold(hasSheets() ? {name, sample: sampleOf('')} : null);
    $('file-problem').textContent = `${sheet?.name ?? name} was not read. ${error.message}`;
    $('file-problem').hidden = false;
  }
}

/** hold takes another text. A file that is opened again, as after a correction, counts as edited. */
function hold(list, kept = list && list.name === held?.name ? afterEdit() : {}) {
  held = list;
  answers = kept;
  $('encoding-question').replaceChildren();

  const box = $('ids');
  box.value = '';
  box.hidden = Boolean(held);
  $('file-name').hidden = $('clear-ids').hidden = !held;
  moveFocus(held ? $('clear-ids') : box);
  reportChange();
  focusQuestion();
}

// focusQuestion leads from a file that was just opened, or from an answer, to the control that the page waits for.
function focusQuestion() {
  if (!document.activeElement.matches('#clear-ids, body') || $('convert').hidden) return;
  ($('quotes-are-text') ?? $('omit-later') ?? $($('convert').disabled ? 'input_column' : 'convert')).focus({
    preventScroll: true,
  });
}

/**
 * readList returns the reading of the visitor's text, and shows it.
 * @returns {List}
 */
export function readList() {
  const source = held ?? $('ids').value;

  if (source !== lastRead.source || answers !== lastRead.answers) {
    const steps = readInSteps(held?.sample ?? sampleOf($('ids').value), answers);
    const first = steps.next().value;

    lastRead = {source, answers, list: showReading(first)};
    if (first.isPartial) readRest(steps, lastRead);
  }

  const {list} = lastRead;
  $('convert').hidden = !list.waits || list.isPartial;
  $('convert').disabled = list.ids.length === 0 || list.asksAboutLater;
  $('own').hidden = !list.table.layout.separator && $('convert').hidden && !answers.layout;
  return list;
}

// readRest reads the rest of a long table while the page responds. It gives up when the text or an answer changes.
async function readRest(steps, read) {
  const pace = pacer();
  let reading;

  for (reading of steps) {
    await pace();
    if (lastRead !== read) return;
  }

  read.list = showReading(reading);
  reportChange();
  focusQuestion();
}

/**
 * needsAnswer reports whether the visitor must confirm or choose what is sent. Any column or sheet may name patients.
 * @type {(reading: Reading) => boolean}
 */
function needsAnswer({table, column, problem, doubt, ids}) {
  if (doubt) return true;

  // Once a column is chosen, a problem is a fault of the text.
  if (problem) return !column;

  const isTable = table.layout.separator && table.width > 1;
  return isTable || Boolean(answers.layout) || hasSheets() || ids.some((id) => id.includes('\t'));
}

/** @type {(reading: Reading) => List} */
function showReading(reading) {
  const isPartial = reading.isPartial || !reading.sample.isWhole;
  const asks = !isPartial && !reading.problem && !reading.doubt && asksAboutLater(reading, answers);
  const list = {...reading, isPartial, asksAboutLater: asks, waits: isPartial || asks || needsAnswer(reading)};
  const isRead = !isPartial && !list.problem && !list.doubt;

  const headings = list.ids.slice(0, list.column ? 0 : headingLines(list.ids));
  setText($('ids-count'), list.problem ? '' : `${sendingNote(list)} ${skippedNote(headings)}`.trim());
  setText($('comments'), isRead ? commentsNote(list) : '');
  offerMarkedRows(list);
  showLaterRows(isRead ? list : undefined);
  showTable(list);
  showQuestion(list);

  const rows = isRead ? `, ${count(list.rows - headings.length, 'row')}` : '';
  $('file-name').replaceChildren(el('strong', {}, held?.name), rows);

  const isEmpty = !held && $('ids').value === '';
  $('open-file').hidden = !isEmpty;
  $('clear-ids').hidden = isEmpty;
  $('file-problem').hidden = true;
  return list;
}

/** @type {(list: List) => void} */
function showQuestion({table, doubt, isPartial, sample}) {
  function answer(part) {
    changeLayout(part);
    focusQuestion();
  }

  $('own-question').replaceChildren(doubt && !isPartial ? quoteQuestion(doubt, table.layout, answer) : '');

  // The answers would be lost when the rest of the file arrives.
  $('own-layout').replaceChildren(sample.isWhole ? layoutControl(table, changeLayout) : '');
}

/**
 * A list's line, or a row with too few cells, may begin with a clone's number, such as #2.
 * @type {(list: List) => string}
 */
function commentsNote({comments, marked, column}) {
  const lines = column > 1 ? comments : comments + marked;
  if (!lines) return '';

  const cause = lines === 1 ? 'a comment, because it begins' : 'comments, because they begin';
  return `Left out ${count(lines, 'line')} as ${cause} with #. To convert such a line, remove its #.`;
}

/** @type {(list: List) => void} */
function offerMarkedRows({marked, column, isPartial}) {
  const box = $('read-marked');
  box.checked = Boolean(answers.readsMarked);
  if (answers.readsMarked && isPartial) return;

  // In the first column, the # would be part of the ID, so there is nothing to offer.
  box.parentElement.hidden = marked === 0 || column < 2;
  box.nextSibling.textContent = `A leading # may mark a comment. Convert ${count(marked, 'such row')} too`;
}

/** showLaterRows asks whether a second table begins, or tells of the answer. @param {List} [list] */
function showLaterRows(list) {
  const {sameTable = [], omitsLater} = answers;

  /** @type {(label: string, id: string, change: Answers, style?: string) => HTMLElement} */
  const answer = (label, id, change, style) => button(label, () => answerAboutLater(change), {id, class: style});
  const undo = answer('Undo your answer', 'undo-later', {sameTable: [], omitsLater: false}, 'link');
  const parts = [];

  if (list?.asksAboutLater) {
    const {number, cells} = list.laterTitles;
    const text = cells
      .map((cell) => cell.trim())
      .filter(Boolean)
      .join(', ');
    const quotation = text.length > longestQuotation ? `${text.slice(0, longestQuotation)}…` : text;

    const omit = answer(`Another table: leave out ${count(list.later, 'row')}`, 'omit-later', {omitsLater: true});
    const send = answer('The same table: send its rows', 'read-later', {sameTable: [...sameTable, number]});
    parts.push(
      el(
        'p',
        {},
        `Row ${number} has “${quotation}”. These may be the titles of another table, such as one of patients.`,
      ),
      el('div', {class: 'tools'}, omit, send),
    );
  } else if (list && omitsLater) {
    parts.push(
      el('p', {}, `Left out ${count(list.later, 'row')} of a second table, from row ${list.laterRow} on. `, undo),
    );
  } else if (list && sameTable.length > 0) {
    parts.push(el('p', {}, 'All rows count as one table. ', undo));
  }

  $('later-rows').replaceChildren(...parts);
  $('later-rows').hidden = parts.length === 0;
}

/** @param {Answers} change */
function answerAboutLater(change) {
  answers = {...answers, ...change};
  reportChange();

  // A list starts at once, so no control waits for the focus.
  if ($('convert').hidden) $('undo-later')?.focus();
  else focusQuestion();
}

/** @type {(list: List) => string} */
function sendingNote({column, empty, table: {above, layout}}) {
  if (!column) return '';

  const captions = above.filter((row) => !isRemark(row, layout)).length;
  const omissions = [empty > 0 && count(empty, 'empty cell'), captions > 0 && count(captions, 'other line')];
  const leftOut = omissions.filter(Boolean).join(' and ');
  return `Only the column of the IDs is sent.${leftOut && ` Left out ${leftOut}.`}`;
}

/**
 * showTable shows the first rows of the visitor's table, and the menu of its columns.
 * @type {(list: List) => void}
 */
function showTable({table, column, problem, doubt, ids, sample}) {
  const {titles, rows, layout} = table;
  const menu = $('input_column');
  menu.hidden = /** @type {HTMLElement} */ (menu.previousElementSibling).hidden = !layout.separator;

  // A list that waits for Convert is shown as one column.
  if (!layout.separator) {
    const first = doubt ? rows : ids.slice(0, shownRows).map((id) => ({cells: [id]}));
    $('own-rows').replaceChildren(el('div', {class: 'read'}, ...columnCells(['First rows'], first, 0)));
    return;
  }

  const shown = titles.slice(0, mostShownColumns);
  const chosen = String(column || (problem ? '' : 'all'));
  menu.replaceChildren(
    chosen ? '' : el('option', {value: ''}, 'Choose…'),
    ...shown.map((_, i) => el('option', {value: i + 1}, titleOf(titles, i).slice(0, 40))),
    el('option', {value: 'all'}, 'every cell is an ID'),
  );
  menu.value = chosen;
  menu.disabled = !sample.isWhole || Boolean(table.doubt);

  const isRead = (i) => chosen === 'all' || i === column - 1;
  const draw = (_, i) => el('div', {class: isRead(i) && 'read'}, ...columnCells(titles, rows, i));
  $('own-rows').replaceChildren(...shown.map(draw));
  revealChosen($('own-rows'));
}
