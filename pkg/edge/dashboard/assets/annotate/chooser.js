// Lets the visitor give roles to the columns of a table, and shows what would be sent.
import {columnCells, revealChosen, shownRows, titleOf} from '../files/first-rows.js';
import {widthOf} from '../files/rows.js';
import {moveFocus} from '../files/sheets.js';
import {isMarked} from '../files/table.js';
import {$, count, el, setText} from '../shared/base.js';
import {Choice, idNote, valueOf} from './choice.js';
import {RowReader} from './rows.js';

/** @import {Reading} from './rows.js' */

const mostMenus = 1000;

const subjects = {
  chr: 'the chromosome',
  pos: 'the position',
  ref: 'the REF allele',
  alt: 'the ALT allele',
  a1: 'one allele',
  a2: 'the other allele',
  variant: 'the variant, or its chromosome',
};

// The roles of a choice are all of one form.
const repeatable = ['variant', 'gene', 'transcript'];
const place = ['chr', 'pos', 'end', 'strand', 'info', 'id'];
const alleleForms = [['ref', 'alt', 'alt2'], ['alleles'], ['a1', 'a2']];
const forms = [[...repeatable, 'id'], ...alleleForms.map((alleles) => [...place, ...alleles])];

const goTogether = (one, other) =>
  one === other ? repeatable.includes(one) : forms.some((form) => form.includes(one) && form.includes(other));

const usualNote = 'The other columns stay in your browser, and you can save them with the results.';
const orderNote =
  'The genome tells which allele is REF, but not for most indels. If one column is always REF, choose REF and ALT.';
const strandNote = 'Is the strand that of the alleles? If it is that of a gene, set its column to “Not sent”.';

const notSent = {
  reference: 'it has no ALT allele',
  comment: 'it is a comment',
  remark: 'it is a comment, or has titles',
};

/** @type {(reading: Reading) => HTMLElement} */
function sentCell({kind, variant}) {
  const cell = (title, isWarned) => el('span', {class: isWarned && 'warned', title}, title);

  if (!variant) return cell(`Not sent: ${notSent[kind]}`, true);
  if (variant.isWithheld) return cell(variant.fault ?? 'Not sent: this is no variant', true);
  return variant.laterTitles ? cell(`Only if you agree: ${variant.sent}`, true) : cell(variant.sent);
}

/** @type {(row: import('../files/rows.js').Row, choice: Choice) => HTMLElement} */
function lackingCell(row, choice) {
  const part = (role) => (role in choice.at ? valueOf(row, choice.at[role]) : el('strong', {class: 'warned'}, '?'));
  return el('span', {title: 'A column is missing'}, ...choice.needed().flatMap((role) => [part(role), ' ']));
}

/**
 * showChooser adds the chooser to the results, and returns a function that updates it.
 * @param {import('./preview.js').Preview} preview
 * @param {string[]} roles
 * @param {object} page
 * @param {HTMLElement} page.layout the control of the layout
 * @param {(choice: Choice) => void} page.accept
 * @param {(choice: Choice, variants: import('./line.js').Variant[]) => string} page.liftOf returns the assembly from
 *   which the first variants would be lifted, or ''
 */
export function showChooser({table, rows: all, isWhole}, roles, {layout, accept, liftOf}) {
  const copyOf = (id) => /** @type {HTMLTemplateElement} */ ($(id)).content.firstElementChild.cloneNode(true);
  $('results').append(copyOf('chooser-template'));
  $('chooser').append(layout);

  const [view, sent, start] = [$('chooser').firstElementChild, $('sent'), $('annotate-rows')];
  const rows = all.filter((row) => !isMarked(row) || widthOf(row) > 1).slice(0, shownRows);

  const menus = roles.slice(0, mostMenus).map((_, column) => {
    const menu = /** @type {HTMLSelectElement} */ (copyOf('role-template'));
    menu.ariaLabel = `Role of ${titleOf(table.titles, column)}`;
    menu.addEventListener('change', () => assign(column, menu.value));
    sent.before(el('label', {}, el('div', {class: 'role'}, menu), ...columnCells(table.titles, rows, column)));
    return menu;
  });

  // Arrow keys pass through other roles. Their columns get them back when the same menu moves on.
  let before = {column: -1, roles};
  function assign(column, role) {
    if (before.column !== column) before = {column, roles};
    roles = before.roles.map((other) => (!role || goTogether(role, other) ? other : '')).with(column, role);
    update();
  }

  function update() {
    const choice = new Choice(table, roles);
    const lacking = choice.lacking();
    for (const [column, menu] of menus.entries()) {
      menu.value = roles[column];
      menu.closest('label').className = roles[column] && 'read';
    }

    // The request is built by the same reader.
    const reader = new RowReader(choice);
    const readings = lacking ? [] : all.map((row) => reader.read(row));
    const variants = readings.flatMap(({variant}) => variant ?? []);
    const cells = rows.map((row) => (lacking ? lackingCell(row, choice) : sentCell(readings[all.indexOf(row)])));

    const total = isWhole && all.length - readings.filter(({kind}) => kind === 'remark').length;
    const extent = total ? `${Math.min(rows.length, total)} of ${count(total, 'row')}` : count(rows.length, 'row');
    sent.replaceChildren(sent.firstChild, el('b', {}, `First ${extent}`), ...cells);

    const ofStrand = 'strand' in choice.at && strandNote;
    setText($('chooser-note'), choice.isUnordered ? orderNote : idNote(variants) || ofStrand || usualNote);
    setText($('heading'), lacking ? `Which column holds ${subjects[lacking]}?` : 'Are these the variants’ columns?');

    const liftFrom = liftOf(choice, variants);
    const label = `Annotate ${total ? count(total, 'row') : 'all rows'}`;
    start.textContent = liftFrom ? `${label}, lifted from ${liftFrom}` : label;
    start.disabled = Boolean(lacking);
    start.onclick = () => accept(choice);
    markCut();
  }

  const markCut = () => view.nextElementSibling.toggleAttribute('hidden', view.scrollWidth <= view.clientWidth);
  new ResizeObserver(markCut).observe(view);
  new ResizeObserver(() => revealChosen(view, sent.offsetWidth)).observe(view);

  update();
  moveFocus(start.disabled ? $('heading') : start, {preventScroll: true});
  return update;
}
