// Shows the rows of an annotated file in the table of consequences.js.
import {standalone} from './annotate-colons.js';
import {ownVariantLink} from './annotate-link.js';
import {rolesIn} from './annotate-results.js';
import {inputOf} from './annotate-save.js';
import {el} from './base.js';
import {plainly} from './causes.js';
import {impactRank} from './consequence-terms.js';
import {columns, consequenceTable, sortedBy} from './consequences.js';

const shorten = (allele) => (allele.length > 20 ? `${allele.slice(0, 12)}… (${allele.length})` : allele);

const inWords = (codes) => codes.replaceAll(',', ', ').replaceAll('_', ' ');

function prediction(cell = '') {
  const [verdict, score] = cell.split(/[()]/);
  return {verdict, score};
}

// lineOf returns a row with the field names of /vep's JSON, which the columns read.
function lineOf(results, row) {
  const result = results.resultOf[row];
  const cells = results.cells(row);
  const [sequence, start, id, ref, alt] = result.site.split('\t');
  const sift = prediction(cells.SIFT);
  const polyPhen = prediction(cells.PolyPhen);

  const variant = {
    input: inputOf(result),
    id,
    seq_region_name: sequence,
    start,
    allele_string: ref && [ref, ...alt.split(',')].map(shorten).join('/'),
    colocated_variants: cells.Existing_variation.split(',').map((known) => ({id: known})),
    ...(result.error && {error: plainly(result.error)}),
  };
  const consequence = {
    variant_allele: shorten(cells.Allele),
    gene_symbol: cells.SYMBOL || undefined,
    gene_id: cells.Gene,
    transcript_id: cells.Feature,
    biotype: cells.BIOTYPE,
    ...rolesIn(cells),
    impact: cells.IMPACT,
    distance: cells.DISTANCE || undefined,
    amino_acids: cells.Amino_acids,
    protein_start: cells.Protein_position,
    codons: cells.Codons,
    hgvsc: cells.HGVSc,
    hgvsp: cells.HGVSp,
    sift_prediction: sift.verdict,
    sift_score: sift.score,
    polyphen_prediction: polyPhen.verdict,
    polyphen_score: polyPhen.score,
  };
  return {v: variant, c: consequence, found: results.effectOf[row].terms, result, cells};
}

const frequencyColumn = {
  name: 'Highest frequency',
  cell: ({cells}) => [
    cells.MAX_AF,
    cells.CLIN_SIG && el('span', {class: 'type'}, inWords(cells.CLIN_SIG)),
  ],
};

// variantColumn links the name of a row's variant to its page, and adds its warnings. A new tab keeps the results.
function variantColumn(species) {
  const note = ({codes, warnings}) =>
    codes && el('span', {class: 'warned', title: warnings}, `Warning: ${inWords(codes)}`);

  function cell(line, page) {
    const [name, ...details] = columns[0].cell(line, page);
    const {variant, site, error} = line.result;
    const link = !error && el('a', {href: ownVariantLink(species, standalone(variant, site)), target: '_blank'}, name);

    return [link || name, ...details, note(line.result)];
  }
  return {...columns[0], cell};
}

// positionKey orders rows by sequence and position.
function positionKey(results) {
  const place = new Map();
  const byPosition = sortedBy(results.list, ({site}) => parseInt(site.split('\t', 2)[1]) || '');
  for (const result of sortedBy(byPosition, ({site}) => site.split('\t', 1)[0])) place.set(result, place.size);

  return (row) => place.get(results.resultOf[row]);
}

function numberKey(cellOf) {
  return (row) => {
    const number = /\d[\d.e-]*/.exec(cellOf(row));
    return number ? Number(number[0]) : '';
  };
}

// sortKeys has a function for each column that can be sorted. It returns the key function for the rows.
const sortKeys = {
  Variant: positionKey,
  Gene: (results) => (row) => results.featureOf[row].gene,
  Transcript: (results) => (row) => results.featureOf[row].id,
  Consequence: (results) => (row) => results.severityOf(row),
  Impact: (results) => (row) => impactRank(results.effectOf[row].impact),
  'SIFT, PolyPhen': (results) => numberKey(results.column('SIFT')),
  [frequencyColumn.name]: (results) => numberKey(results.column('MAX_AF')),
};

// hideEmptyColumns hides the columns that are empty in every row shown. The sort column stays, and so does one whose
// button has the focus.
function hideEmptyColumns(element) {
  const heads = [...element.querySelectorAll('thead th')];
  const rows = [...element.querySelectorAll('tbody tr')];

  for (const [i, head] of heads.entries()) {
    const cells = rows.map((row) => row.cells[i]);
    const isEmpty = cells.length > 0 && cells.every((cell) => cell.textContent === '');
    const isInUse = head.hasAttribute('aria-sort') || head.contains(document.activeElement);

    for (const cell of [head, ...cells]) cell.hidden = isEmpty && !isInUse;
  }
}

/** resultTable returns {element, refresh, rows}. selection() returns the rows to show, and a sentence about them. */
export function resultTable(results, selection) {
  const hasData = ({name}) => name !== 'SIFT, PolyPhen' || results.fields.includes('SIFT');
  const shown = [variantColumn(results.species), ...columns.slice(1).filter(hasData)];
  if (results.fields.includes('MAX_AF')) shown.push(frequencyColumn);

  let sorted;
  function arrange(column, descending) {
    const {rows, about} = selection();
    const bySeverity = column.name === 'Consequence' ? rows : sortedBy(rows, sortKeys.Consequence(results));

    sorted = sortedBy(bySeverity, sortKeys[column.name](results), descending);
    return {about, length: sorted.length, line: (i) => lineOf(results, sorted[i])};
  }

  const table = consequenceTable({
    shown: shown.map((column) => ({...column, unsorted: !sortKeys[column.name]})),
    arrange,
    page: () => '',
    piece: 50,
  });

  // Filters, sorting and the button for more rows all change the rows.
  const hideEmpty = () => hideEmptyColumns(table.element);
  new MutationObserver(hideEmpty).observe(table.element.querySelector('tbody'), {childList: true});
  hideEmpty();

  return {...table, rows: () => sorted};
}
