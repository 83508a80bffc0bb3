// Lets the visitor give roles to the columns of a table, and shows what would be sent.
import {Choice, valueOf} from './choice.js';
import {fromRow} from './input.js';
import {knownID} from './line.js';
import {$, count, el, setText} from '../shared/base.js';
import {columnCells, revealChosen, shownRows, titleOf} from '../files/first-rows.js';
import {moveFocus} from '../files/sheets.js';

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

/** idNote returns a sentence if some variants of a table are read by their IDs, and otherwise ''. */
export function idNote(variants) {
  const ofIDs = variants.filter((variant) => knownID.test(variant?.sent));
  if (ofIDs.some(({alleles}) => alleles)) return 'Each ID stands only for the alleles in its row, which are not sent.';
  return ofIDs.length > 0 ? 'Each ID stands for all its known alleles. Your alleles and genotypes were not read.' : '';
}

/** describeChoice names the columns that were read. */
export function describeChoice({table, roles}) {
  const names = roles.flatMap((role, column) => (role ? table.titles[column] || String(column + 1) : []));
  return `Read from the column${names.length > 1 ? 's' : ''} ${new Intl.ListFormat('en-GB').format(names)}.`;
}

function sentCell(row, choice) {
  if (choice.lacking()) {
    const part = (role) => (role in choice.at ? valueOf(row, choice.at[role]) : el('strong', {class: 'warned'}, '?'));
    return el('span', {title: 'A column is missing'}, ...choice.needed().flatMap((role) => [part(role), ' ']));
  }

  const {sent, isWithheld, fault = 'This row has no variant'} = fromRow(row, choice) ?? {isWithheld: true};
  const title = isWithheld ? `Nothing. ${fault}` : sent;
  return el('span', {class: isWithheld && 'warned', title}, title);
}

// showChooser adds the chooser to the results, with some roles, and returns a function that updates it. Its button calls
// accept with the Choice. liftOf returns the assembly from which a Choice would be lifted, or ''.
export function showChooser(table, roles, {accept, liftOf}) {
  $('results').append($('chooser-template').content.cloneNode(true));
  const [view, sent, start] = [$('chooser').firstElementChild, $('sent'), $('annotate-rows')];
  const rows = table.rows.slice(0, shownRows);

  const menus = roles.slice(0, mostMenus).map((_, column) => {
    const menu = $('role-template').content.firstElementChild.cloneNode(true);
    menu.ariaLabel = `Role of ${titleOf(table.titles, column)}`;
    menu.addEventListener('change', () => assign(column, menu.value));
    sent.before(el('label', {}, el('div', {class: 'role'}, menu), ...columnCells(table.titles, rows, column)));
    return menu;
  });

  // Arrow keys pass through other roles. Their columns get them back when the same menu moves on.
  let before = {};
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

    const extent = table.total ? `${rows.length} of ${count(table.total, 'row')}` : count(rows.length, 'row');
    sent.replaceChildren(sent.firstChild, el('b', {}, `First ${extent}`), ...rows.map((row) => sentCell(row, choice)));

    const ofIDs = !lacking && idNote(table.rows.map((row) => fromRow(row, choice)));
    const ofStrand = 'strand' in choice.at && strandNote;
    setText($('chooser-note'), choice.isUnordered ? orderNote : ofIDs || ofStrand || usualNote);
    setText($('heading'), lacking ? `Which column holds ${subjects[lacking]}?` : 'Are these the variants’ columns?');

    const liftFrom = liftOf(choice);
    const label = `Annotate ${table.total ? count(table.total, 'row') : 'all rows'}`;
    start.textContent = liftFrom ? `${label}, lifted from ${liftFrom}` : label;
    start.disabled = Boolean(lacking);
    start.onclick = () => accept(choice);
    markCut();
  }

  const markCut = () => (view.nextElementSibling.hidden = view.scrollWidth <= view.clientWidth);
  new ResizeObserver(markCut).observe(view);
  new ResizeObserver(() => revealChosen(view, sent.offsetWidth)).observe(view);

  update();
  moveFocus(start.disabled ? $('heading') : start, {preventScroll: true});
  return update;
}
