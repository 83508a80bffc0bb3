// Displays a /vep response as a table with one row per consequence. The response is untrusted: any field may have any
// type, and all values are shown as text.
import {count, el} from './base.js';
import {
  consequenceLists,
  impactOf,
  impacts,
  orderOf,
  preferenceOf,
  rankOf,
  rolesOf,
  termInWords,
  terms,
} from './consequence-terms.js';
import {groupBy, isObject} from './values.js';

const list = (v) => (Array.isArray(v) ? v : []);
// json.js represents a number that would lose its exact form as an object with a source field.
const text = (v) => {
  if (v === null || v === undefined) return '';
  return typeof v !== 'object' ? String(v) : typeof v.source === 'string' ? v.source : '…';
};
const joined = (...parts) => parts.map(text).filter(Boolean).join(' ');

/** isConsequences reports whether value is a list of variants with consequences. */
export const isConsequences = (value) =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every(
    (v) =>
      isObject(v) &&
      'input' in v &&
      ('error' in v || 'most_severe_consequence' in v || consequenceLists.some((k) => k in v)),
  );

// linesOf returns one row per consequence. A variant without consequences also gets a row.
function linesOf(value) {
  const lines = [];
  const add = (v, c) => {
    const found = list(c.consequence_terms).map(text);
    lines.push({v, c, found, rank: Math.min(...found.map(rankOf), terms.length)});
  };
  for (const v of value) {
    const before = lines.length;
    if ('error' in v) {
      add(v, {});
      lines.at(-1).rank = -1; // errors sort first
      continue;
    }
    for (const kind of consequenceLists) for (const c of list(v[kind])) if (isObject(c)) add(v, c);
    if (lines.length === before) add(v, {consequence_terms: [v.most_severe_consequence]});
  }
  return lines;
}

const place = (v) => {
  const [start, end] = [text(v.start), text(v.end)];
  return text(v.seq_region_name) && `${text(v.seq_region_name)}:${start}${end && end !== start ? `-${end}` : ''}`;
};
// An ID that only repeats the position does not count as a name.
const isName = (v) =>
  !['', '.', `${text(v.seq_region_name)}_${text(v.start)}_${text(v.allele_string)}`].includes(text(v.id));
const named = (v) => (isName(v) ? text(v.id) : place(v) || text(v.input));
const feature = (c) => text(c.transcript_id ?? c.regulatory_feature_id ?? c.motif_feature_id);

/** breakable allows line breaks between the parts of an ID or an HGVS name. */
export const breakable = (name, attributes) =>
  el('span', attributes, ...name.split(/(?<=[_:])|(?=fs|ins)/).flatMap((part, i) => (i ? [el('wbr'), part] : part)));
const small = (...parts) => {
  const said = joined(...parts);
  return said && el('span', {class: 'type'}, said);
};

// variant returns the cell with a variant's name, its position and links to co-located variants.
function variant({v, c}, page) {
  const name = named(v);
  const known = list(v.colocated_variants).map((other) => text(other?.id));
  const link = (id) => linked(breakable(id), known.includes(id) && page(id));

  const alleles = text(v.allele_string);
  const allele = alleles.split('/').length > 2 ? `allele ${text(c.variant_allele)}` : '';
  const others = [...new Set(known)].filter((id) => id && id !== name);
  const links = others.slice(0, 3).flatMap((id, i) => [i ? ', ' : 'known as ', link(id)]);
  if (others.length > 3) links.push(` and ${others.length - 3} more`);

  return [
    el('span', {title: text(v.input)}, link(name)),
    small(name === place(v) ? '' : place(v), alleles, allele),
    others.length > 0 && el('span', {class: 'type', title: others.join(', ')}, ...links),
  ];
}

const prediction = (name, word, score) =>
  (text(word) || text(score)) &&
  el('span', {}, el('span', {class: 'type'}, `${name} `), joined(text(word).replaceAll('_', ' '), score));

// linked returns a name as a link if it has a URL.
const linked = (name, href, attributes) => name && el(href ? 'a' : 'span', {href: href || null, ...attributes}, name);

const geneOf = (c) => text(c.gene_symbol || c.gene_id);

/** shorten abbreviates the long alleles in a name. */
export const shorten = (name) => name.replace(/[A-Z]{17,}/g, (bases) => `${bases.slice(0, 8)}…(${bases.length})`);

// change returns an HGVS name without its reference, or else a substitute.
function change(hgvs, substitute, detail) {
  const name = text(hgvs).replaceAll('%3D', '=');
  const short = shorten(name.replace(/^.*:/, '') || substitute);
  return [short && breakable(short, {title: joined(name, detail), class: !name && 'soft'})];
}

function consequence({v, c, found}) {
  if ('error' in v) return [el('span', {class: 'bad'}, text(v.message ?? v.error))];

  const impact = impacts.includes(c.impact) ? c.impact : impactOf(found[0]);
  const telling = found.filter((term, i) => i === 0 || impactOf(term) !== 'MODIFIER');
  const word = `${impact.toLowerCase()} impact`;
  const title = `${found.join(', ')} (${word})`;
  const sign = el('span', {class: 'hide', role: 'img', 'aria-label': word});
  return [el('span', {class: `impact ${impact}`, title}, sign, telling.map(termInWords).join(', '))];
}

const shortBiotypes = new Map([
  ['protein_coding', ''],
  ['protein_coding_CDS_not_defined', 'no CDS'],
  ['nonsense_mediated_decay', 'NMD'],
]);

function transcript({c, transcriptLink}) {
  const [reference] = text(c.hgvsc).split(':');
  const id = reference.startsWith(`${feature(c)}.`) ? reference : feature(c);
  const roles = rolesOf(c);
  const badges = roles[0] === 'MANE Select' ? ['MANE'] : roles;
  const biotype = shortBiotypes.get(c.biotype) ?? text(c.biotype);
  const factors = list(c.transcription_factors).map(text).join(', ');

  return [
    linked(id, transcriptLink),
    ...badges.map((badge) => el('span', {class: 'badge', title: roles.join(', ')}, badge)),
    small(biotype.replaceAll('_', ' '), c.motif_name, factors, c.pick && 'picked'),
  ];
}

/**
 * columns have a cell renderer and a sort key. A line has the variant v, its consequence c and the terms found. It may
 * have the URLs geneLink and transcriptLink.
 */
export const columns = [
  {name: 'Variant', cell: variant, key: ({v, c}) => joined(v.seq_region_name, v.start, c.variant_allele) || named(v)},
  {
    name: 'Gene',
    cell: ({c, geneLink}) => [linked(geneOf(c), geneLink, {class: c.gene_symbol && 'symbol', title: text(c.gene_id)})],
    key: ({c}) => geneOf(c),
  },
  {name: 'Consequence', cell: consequence, severe: true, key: ({rank, c}) => orderOf(rank, preferenceOf(c))},
  {
    name: 'Protein change',
    spare: true,
    cell: ({c}) =>
      change(c.hgvsp, text(c.amino_acids) && joined(c.amino_acids, 'at', c.protein_start ?? '?'), c.codons),
    key: ({c}) => text(c.protein_start),
  },
  {
    name: 'Transcript change',
    spare: true,
    cell: ({c}) => change(c.hgvsc, text(c.distance) && `${count(Number(text(c.distance)), 'base')} away`),
    key: ({c}) => text(c.hgvsc),
  },
  {name: 'Transcript', cell: transcript, key: ({c}) => feature(c)},
  {
    name: 'SIFT, PolyPhen',
    spare: true,
    cell: ({c}) => [
      prediction('SIFT', c.sift_prediction, c.sift_score),
      prediction('PolyPhen', c.polyphen_prediction, c.polyphen_score),
    ],
    key: ({c}) => text(c.sift_score ?? c.polyphen_score),
  },
];

const order = new Intl.Collator('en', {numeric: true});

/** sortedBy returns items in the order of their keys. Equal keys keep their order, and empty keys come last. */
export function sortedBy(items, keyOf, descending = false) {
  // Many items share a key, so only distinct keys are compared.
  const groups = groupBy(items, keyOf);

  const keys = [...groups.keys()].filter((key) => key !== '');
  keys.sort((a, b) => (typeof a === 'number' ? a - b : order.compare(a, b)));
  if (descending) keys.reverse();

  const sorted = [];
  for (const key of [...keys, '']) {
    for (const item of groups.get(key) ?? []) sorted.push(item);
  }
  return sorted;
}

/**
 * consequenceTable returns {element, refresh} for a table of some columns. It renders piece rows at a time.
 * arrange(column, descending) returns the sorted lines as {length, line(index), about, piece?}. refresh calls it again.
 * With ownOrder, which describes it, the table opens without a sort column. draw(line, row) may make a tbody of several
 * rows for a line, and extent(drawn) a sentence below the table.
 */
export function consequenceTable({shown, arrange, page, piece, ownOrder, draw, extent}) {
  const caption = el('caption', {'aria-live': 'polite'});
  const table = el('table', {class: 'consequences'}, caption);
  const rest = el('button', {type: 'button', class: 'rest'});
  const status = el('span', {class: 'soft'});
  const heads = new Map(shown.map((column) => [column, head(column)]));

  let sortColumn = ownOrder ? undefined : shown.find((column) => column.severe);
  let descending = false;
  let lines;

  // The first click sorts in ascending order, or most severe first. The next click reverses the order.
  function head(column) {
    if (column.unsorted) return el('th', {scope: 'col'}, el('span', {class: column.untitled && 'hide'}, column.name));

    const button = el('button', {type: 'button'}, column.name);
    button.addEventListener('click', () => {
      descending = column === sortColumn && !descending;
      sortColumn = column;
      refresh();
    });
    return el('th', {scope: 'col'}, button);
  }

  function row(line) {
    const cells = shown.map((column, i) => {
      const parts = column.cell(line, page).flatMap((part) => (part ? [part, ' '] : []));
      return el(i ? 'td' : 'th', {'data-name': column.name, scope: i ? null : 'row'}, ...parts);
    });
    return el('tr', {}, ...cells);
  }

  // drawUpTo appends lines, and returns the first new row.
  function drawUpTo(most) {
    const from = table.tBodies.length;
    const to = Math.min(most, lines.length);
    for (let i = from; i < to; i++) table.append(draw?.(lines.line(i), row) ?? el('tbody', {}, row(lines.line(i))));

    const left = lines.length - to;
    rest.hidden = left === 0;
    rest.textContent = `Show ${Math.min(piece, left)} more${extent ? '' : ` of ${left.toLocaleString('en')}`}`;
    status.textContent = extent?.(to) ?? '';
    return table.tBodies[from]?.rows[0];
  }

  function refresh(keepsLength = false) {
    for (const th of heads.values()) th.removeAttribute('aria-sort');
    heads.get(sortColumn)?.setAttribute('aria-sort', descending ? 'descending' : 'ascending');

    lines = arrange(sortColumn, descending);
    piece = lines.piece ?? piece;
    const bySeverity = sortColumn?.severe && !descending && lines.length > 0;
    const sorting = sortColumn ? bySeverity && 'most severe first' : ownOrder;
    caption.textContent = sorting ? `${lines.about}, ${sorting}.` : `${lines.about}.`;

    const drawn = [...table.tBodies];
    for (const body of drawn) body.remove();
    drawUpTo(Math.max(piece, keepsLength ? drawn.length : 0));
  }

  rest.addEventListener('click', () => {
    const first = drawUpTo(table.tBodies.length + piece);
    first.tabIndex = -1;
    first.focus({preventScroll: true});
  });
  table.append(el('thead', {}, el('tr', {}, ...heads.values())));
  refresh();

  const frame = el('div', {class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'Table of consequences'}, table);
  return {element: el('div', {class: 'consequence-table'}, frame, el('div', {class: 'head'}, rest, status)), refresh};
}

const severity = columns.find((column) => column.severe).key;

// tableOf returns the table for some lines of a response.
function tableOf(value, lines, {offered = columns, ...options}) {
  const isNeeded = (column) => !column.spare || lines.some((line) => column.cell(line).some(Boolean));

  const errors = value.filter((v) => 'error' in v).length;
  const found = `${count(lines.length - errors, 'consequence')} of ${count(value.length - errors, 'variant')}`;
  const about = errors > 0 ? `${found} and ${count(errors, 'error')}` : found;

  function arrange(column, descending) {
    const sorted = column ? sortedBy(lines, column.key, descending) : lines;
    return {about, length: sorted.length, line: (i) => sorted[i]};
  }

  return consequenceTable({shown: offered.filter(isNeeded), arrange, piece: 200, ...options}).element;
}

/** consequences returns the table for a /vep response. page returns the URL of a variant's page, if any. */
export const consequences = (value, page) => tableOf(value, sortedBy(linesOf(value), severity), {page});

/**
 * ownConsequences returns the table for a variant's page. names maps the result of each allele to its name, which is
 * shown only if there are several. The consequences in leading come first. linkOf(c, transcript) returns a gene's URL.
 */
export function ownConsequences({names, leading, linkOf}) {
  const value = [...names.keys()];
  const withLinks = (line) => ({
    ...line,
    geneLink: linkOf(line.c),
    transcriptLink: linkOf(line.c, text(line.c.transcript_id)),
  });

  const bySeverity = sortedBy(linesOf(value).map(withLinks), severity);
  const lines = sortedBy(bySeverity, ({c}) => (leading.has(c) ? 0 : 1));
  const ownOrder = leading.size > 0 && 'MANE or canonical first, then the most severe';

  const allele = {name: 'Variant', cell: ({v}) => [breakable(names.get(v))], key: ({v}) => names.get(v)};
  const offered = [...(value.length > 1 ? [allele] : []), ...columns.slice(1)];
  return tableOf(value, lines, {offered, ownOrder, piece: 15});
}
