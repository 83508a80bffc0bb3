// Shows the rows of an annotated file in the table of consequences.js.
import {standalone} from './colons.js';
import {hasFailed} from './line.js';
import {splitAlts} from './records.js';
import {altOf, inputOf, rolesIn} from './results.js';
import {pageLink} from '../shared/api.js';
import {count, el} from '../shared/base.js';
import {plainly} from '../shared/causes.js';
import {breakable, columns, consequenceTable, shorten, sortedBy} from '../shared/consequences.js';
import {ownVariantLink} from '../shared/own-text.js';

const mostLines = 30; // of a closed variant, because a long deletion can remove hundreds of genes

const inWords = (codes) => [...new Set(codes.split(','))].join(', ').replaceAll('_', ' ');

// nameOf returns CHROM-POS-REF-ALT for one allele of a result.
function nameOf(result, allele) {
  const [sequence, start, , ref, alt] = result.site.split('\t');
  return result.error || !alt ? inputOf(result) : [sequence, start, ref, altOf(ref, splitAlts(alt), allele)].join('-');
}

// lineOf returns a row with the field names of /vep's JSON, which the columns read.
function lineOf(results, row) {
  const result = results.resultOf[row];
  const cells = results.cells(row);
  const name = nameOf(result, cells.Allele);
  const geneLink = cells.Gene && pageLink({gene: cells.Gene, species: results.species.name});
  const variant = result.error ? {error: plainly(result.error)} : {};
  const consequence = {
    gene_symbol: cells.SYMBOL,
    gene_id: cells.Gene,
    transcript_id: cells.Feature,
    biotype: cells.BIOTYPE,
    ...rolesIn(cells),
    impact: cells.IMPACT,
    distance: cells.DISTANCE,
    amino_acids: cells.Amino_acids,
    protein_start: cells.Protein_position,
    codons: cells.Codons,
    hgvsc: cells.HGVSc,
    hgvsp: cells.HGVSp,
    sift_prediction: cells.SIFT?.replace('(', ' ('),
    polyphen_prediction: cells.PolyPhen?.replace('(', ' ('),
  };
  return {v: variant, c: consequence, found: results.effectOf[row].terms, result, cells, name, geneLink};
}

const frequencyColumn = {
  name: 'Highest frequency',
  cell: ({cells}) => [
    cells.MAX_AF && el('data', {value: cells.MAX_AF}, cells.MAX_AF),
    cells.CLIN_SIG && el('span', {class: 'type'}, inWords(cells.CLIN_SIG)),
  ],
};

// variantCell names a variant, with its IDs and warnings. A further line of the same allele does not repeat them.
function variantCell({result, cells, name, isRepeat, mark}, {species, liftedFrom, input}) {
  const {variant, site, error, codes, warnings} = result;
  const note = mark && el('b', {class: 'branch'}, mark);
  if (isRepeat) return [note || el('span', {class: 'hide'}, name)];

  // The server names a lifted variant after its input, which the cell shows anyway.
  const repeatsInput = liftedFrom && !variant.id && !variant.site;
  const label = repeatsInput ? '' : site.split('\t')[2];

  const ids = new Set([...label.split(';'), ...cells.Existing_variation.split(',')]);
  const known = [...ids].filter((id) => !['', '.', name].includes(id));
  const href = !error && ownVariantLink(species, liftedFrom ? name : standalone(variant, site));
  const title = [`${input.unit} ${variant.line}`, inputOf(result)].filter(Boolean).join(': ');

  return [
    note,
    el(href ? 'a' : 'span', {href, title}, shorten(name || title)),
    hasFailed(variant) && el('span', {class: 'type warned'}, `FILTER: ${variant.filter}`),
    liftedFrom && !error && el('span', {class: 'type'}, 'Input: ', shorten(inputOf(result))),
    known.length > 0 && breakable(known.join(', '), {class: 'type'}),
    codes && !error && el('span', {class: 'type warned', title: warnings}, `Warning: ${inWords(codes)}`),
  ];
}

// variantBody returns the rows of a variant. Its other rows are built when it is opened.
function variantBody(entry, selection, drawRow) {
  const {results} = selection;
  const {shown, others} = selection.rowsOf(entry);
  const folded = shown.splice(mostLines).concat(others);
  const toggle = el('button', {type: 'button', id: `more-${entry.firstRow}`}, count(folded.length, 'more', 'more'));
  const lead = lineOf(results, shown[0]);
  const body = el('tbody', {}, drawRow({...lead, toggle: folded.length > 0 && toggle}));

  function fill() {
    while (body.rows.length > 1) body.lastChild.remove();
    let above = lead;

    for (const row of shown.slice(1).concat(entry.isOpen ? folded : [])) {
      const line = lineOf(results, row);
      const mark = results.effectOf[row].level < results.effectOf[shown[0]].level && 'More severe';
      body.append(drawRow({...line, mark, isRepeat: line.name === above.name}));
      above = line;
    }

    toggle.ariaExpanded = Boolean(entry.isOpen);
    for (const link of body.querySelectorAll('a')) link.target = '_blank'; // leaving would discard the results
  }

  toggle.addEventListener('click', () => {
    entry.isOpen = !entry.isOpen;
    fill();
  });
  fill();
  return body;
}

// positionKey orders rows by sequence and position.
function positionKey({list, resultOf}) {
  const sequences = sortedBy(new Set(list.map(({sequence}) => sequence)), String);
  const offsets = new Map(sequences.map((name, i) => [name, i * 2 ** 32]));
  return (row) => offsets.get(resultOf[row].sequence) + (parseInt(resultOf[row].start) || 0);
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
  'SIFT, PolyPhen': (results) => numberKey(results.column('SIFT')),
  [frequencyColumn.name]: (results) => numberKey(results.column('MAX_AF')),
};

/** resultTable returns {element, refresh, entries}. selected() returns the Selection to show. */
export function resultTable(results, selected) {
  const {filled} = results;
  const evidenceColumn = filled.has('MAX_AF') ? frequencyColumn : {...frequencyColumn, name: 'Clinical significance'};
  const shown = [
    {name: 'Variant', cell: (line) => variantCell(line, results)},
    ...columns.slice(1).filter(({name}) => name !== 'SIFT, PolyPhen' || filled.has('SIFT') || filled.has('PolyPhen')),
    ...(filled.has('MAX_AF') || filled.has('CLIN_SIG') ? [evidenceColumn] : []),
    {name: 'More', untitled: true, cell: ({toggle}) => [toggle]},
  ];

  let sorted;
  function arrange(column, descending) {
    const keyOf = sortKeys[column.name]?.(results);
    sorted = sortedBy(selected().entries, (entry) => selected().worstOf(entry).rank, descending && !keyOf);

    // A score may stand only in the line of a more severe transcript.
    const orWorst = (key, {worstRow}) => (key === '' ? keyOf(worstRow) : key);
    if (keyOf) sorted = sortedBy(sorted, (entry) => orWorst(keyOf(selected().leadOf(entry)), entry), descending);

    const piece = selected().transcripts === 'all' ? 10 : 50;
    return {piece, about: count(sorted.length, 'variant'), length: sorted.length, line: (i) => sorted[i]};
  }

  function extent(drawn) {
    const soFar = results.isComplete ? '' : ' so far';
    if (drawn === 0) return `No variant passes the filters${soFar}.`;

    const part = drawn < sorted.length ? `${drawn.toLocaleString('en')} of the ` : '';
    const passing = count(sorted.length, 'variant that passes the filters', 'variants that pass the filters');
    const whole = sorted.length < results.entries.length ? passing : count(sorted.length, 'variant');
    return `${part}${whole}${soFar}. Links open in a new tab.`;
  }

  const table = consequenceTable({
    shown: shown.map((column) => ({...column, unsorted: !column.severe && !sortKeys[column.name]})),
    arrange,
    extent,
    draw: (entry, drawRow) => variantBody(entry, selected(), drawRow),
  });
  return {...table, entries: () => sorted};
}
