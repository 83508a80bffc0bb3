// Shows the first rows of a table, and what became of a list of IDs.
import {pageLink} from '../shared/api.js';
import {button, copyButton, count, el, save} from '../shared/base.js';
import {dateCause, looksLikeDate} from '../files/spreadsheet.js';
import {connectTabs} from '../shared/tabs.js';

const mostListed = 1000;
const mostFASTALines = 5; // of a record

const longSequence = /^([A-Z*]{200})[A-Z*]+$/i; // a cell shows less, and a tooltip cannot hold it all

const cellText = (value) => (Array.isArray(value) ? value.join(', ') : String(value ?? ''));

// The title and the sentence of each doubt about an input. All but ambiguous are values of the column match.
const doubts = {
  not_found: ['Not found', 'Check the species and the dataset. IDs of other databases need loaded cross-references.'],
  no_rows: ['Without rows', 'These were found, but the filters or this table have no rows for them.'],
  heading: ['Headings', 'These are no IDs, and were skipped.'],
  too_many: ['Too broad', 'These name too many features, so they have no rows.'],
  ambiguous: ['Several genes', 'Each of these names several genes, and the table has rows for all.'],
  synonym: ['Synonyms', 'These genes now have another symbol.'],
  other_version: ['Other version', 'This release has another version of these IDs, and the rows describe that one.'],
};

// Why a row has no values.
const causes = {
  not_found: 'This server’s data has no such symbol or ID.',
  no_rows: 'The filters or this table have no rows for it.',
  heading: 'This is a heading.',
  too_many: 'This names too many features.',
};

const stateOf = (doubt) => (doubt === 'not_found' ? 'dead' : 'suspect');
const marked = (doubt, text) => el('span', {class: `state ${stateOf(doubt)}`}, text);
const scrolling = (label) => ({class: 'preview', tabindex: '0', role: 'region', 'aria-label': label});

/** emptyColumns names the columns that have no value in any row. Rows with only an input tell nothing about them. */
export function emptyColumns(rows) {
  const names = Object.keys(rows[0]);
  const empty = names.filter((name) => rows.every((row) => cellText(row[name]) === ''));

  return empty.length === names.length || rows.every((row) => causes[row.match]) ? [] : empty;
}

/** sheet returns a table of rows. columns are entries of the catalogue, and ambiguous inputs have several genes. */
export function sheet(columns, rows, species, ambiguous = []) {
  const classOf = ({name, type}) => (type === 'integer' ? 'num' : {input: 'input', match: 'soft'}[name]);
  const head = (column) => el('th', {scope: 'col', class: classOf(column), title: column.description}, column.name);

  function cell(column, row, doubt) {
    const text = cellText(row[column.name]).replace(longSequence, '$1…');
    if (column.name === 'match' && doubt) return el('td', {title: doubts[doubt][0]}, marked(doubt, text));

    const isGene = column.name === 'gene_id' && text !== '';
    const content = isGene ? el('a', {href: pageLink({gene: text, species})}, text) : text;
    return el('td', {class: classOf(column), title: text.length > 15 && text}, content);
  }

  function line(row, index) {
    const doubt = doubts[row.match] ? row.match : ambiguous.includes(row.input) && 'ambiguous';
    const cause = doubt === 'not_found' && looksLikeDate(row.input) ? `This ${dateCause}` : causes[row.match];

    const cells = columns.map((column) => cell(column, row, doubt));
    const colspan = cells.length - 2; // after input and match
    if (cause && colspan > 0) cells.splice(2, colspan, el('td', {class: 'soft', colspan}, cause));

    return el('tr', {class: doubt && stateOf(doubt)}, el('td', {class: 'num'}, index + 1), ...cells);
  }

  const titles = columns.map(head);
  const table = el('table', {}, el('thead', {}, el('tr', {}, el('td'), ...titles)), el('tbody', {}, ...rows.map(line)));
  const view = el('div', scrolling('Rows of the table'), table);
  const frame = el('div', {id: 'rows', class: 'frame'}, view);

  const markCut = () => frame.toggleAttribute('data-more', view.scrollLeft + view.clientWidth < view.scrollWidth - 1);
  view.addEventListener('scroll', markCut);
  new ResizeObserver(markCut).observe(view);

  return frame;
}

/** fastaPreview returns the first lines of some FASTA records. */
export function fastaPreview(records) {
  const shortened = (record) => {
    const lines = record.trimEnd().split('\n');
    return (lines.length > mostFASTALines ? [...lines.slice(0, mostFASTALines - 1), '…'] : lines).join('\n');
  };

  const text = records.map(shortened).join('\n');
  return el('div', {id: 'rows', class: 'frame'}, el('pre', scrolling('Records of the FASTA file'), text));
}

/** entrezNote returns a sentence if the missed IDs are mostly numbers, which the server cannot know. Else it is ''. */
export function entrezNote({byMatch, lacksEntrez}, species) {
  if (!lacksEntrez) return '';

  const missed = byMatch.get('not_found') ?? [];
  const numbers = missed.filter((input) => /^\d+(?:\.0)?$/.test(input)); // pandas writes 673.0
  if (2 * numbers.length <= missed.length) return '';

  const cause = `This server has no Entrez IDs of ${species.display_name}, so it cannot find “${numbers[0]}”.`;
  return `${cause} Use the genes’ symbols or stable IDs instead.`;
}

// xrefsNote returns a sentence if the server says that missed IDs may be among the cross-references that it lacks.
function xrefsNote({byMatch, lacksXrefs}, species) {
  const missed = byMatch.get('not_found') ?? [];
  if (!lacksXrefs || missed.length === 0) return '';

  return (
    `This server lacks cross-references of ${species.display_name}, so a synonym or another database’s ID can be ` +
    'right and still not be found. Use the genes’ current symbols or stable IDs instead.'
  );
}

/** warningsOn returns a paragraph for each sign that a list is not what its owner thinks. See sumUp. */
export function warningsOn(summary, species) {
  const {byMatch, inOtherCase} = summary;
  const entrez = entrezNote(summary, species);
  const sentences = [entrez];

  // The symbols of mouse and human mostly differ only in their case.
  const symbols = byMatch.get('symbol')?.length ?? 0;
  if (2 * inOtherCase.length > symbols) {
    const [{input, symbol}] = inOtherCase;
    sentences.push(
      `${inOtherCase.length.toLocaleString('en')} of ${count(symbols, 'symbol')} matched only in another case, ` +
        `such as “${input}” for ${symbol}. Check that ${species.display_name} is the species of your list.`,
    );
  }

  const dates = byMatch.get('not_found')?.filter(looksLikeDate) ?? [];
  if (dates.length > 0) {
    sentences.push(`“${dates[0]}” ${dateCause} Correct ${count(dates.length, 'such ID')} in your list.`);
  }

  // This is only a possible cause, so it follows those that the list itself shows.
  if (!entrez) sentences.push(xrefsNote(summary, species));

  return sentences.filter(Boolean).map((sentence) => el('p', {class: 'warning'}, sentence));
}

/** conversionReport returns tabs and their panes: the frame of all rows, and each doubt in a result of sumUp. */
export function conversionReport({rowCount, byMatch, ambiguous}, frame) {
  const panes = new Map();

  function add(title, amount, pane) {
    const badge = el('span', {class: 'badge'}, amount.toLocaleString('en'));
    const tab = el('button', {type: 'button', id: `tab-${pane.id}`}, title, ' ', badge);
    tab.addEventListener('click', () => choose(tab));
    panes.set(tab, pane);
  }

  add('All rows', rowCount, frame);
  for (const [doubt, [title]] of Object.entries(doubts)) {
    const inputs = doubt === 'ambiguous' ? ambiguous : byMatch.get(doubt);
    if (inputs?.length > 0) add(marked(doubt, title), inputs.length, inputList(doubt, inputs));
  }

  const tabs = [...panes.keys()];
  const bar = el('div', {class: 'tabs doubts', 'aria-label': 'Results of the list'}, ...tabs);
  const choose = connectTabs(tabs, (tab) => panes.get(tab));
  choose(tabs[0]);

  return [bar, ...panes.values()];
}

// inputList returns a list of inputs that can be copied and saved.
function inputList(doubt, inputs) {
  const id = doubt.replace('_', '-');
  const [title, advice] = doubts[doubt];
  const sentence = el('p', {}, advice);

  const text = `${inputs.join('\n')}\n`;
  const saveButton = button('Save as text', () => save(text, `${id}.txt`), {'data-export': true});

  const listed = inputs.slice(0, mostListed);
  const rest = inputs.length > mostListed ? ` and ${(inputs.length - mostListed).toLocaleString('en')} more` : '';

  const head = el('div', {class: 'head'}, sentence, el('div', {class: 'tools'}, copyButton('Copy', text), saveButton));
  return el('div', {id, class: 'frame inputs'}, head, el('pre', scrolling(title), listed.join(', ') + rest));
}
