// What is known of a variant: its IDs, frequencies, phenotypes and other notations.
import {el} from '../shared/base.js';
import {panel} from '../shared/panel.js';
import {grouped, isObject, number, objects, sentence, strings, text, words} from '../shared/values.js';
import {longColumn, table} from './result-table.js';
import {abridged, factList, hasPhenotypes, hasVariants, notice, notLoaded} from './result.js';
import {describePopulations, frequencyOf, loadedKinds} from './variant-evidence.js';
import {requestAbout, subject, variantLink} from './variant-subject.js';

const entriesOf = (v) => (isObject(v) ? Object.entries(v) : []);

const frequencyColumns = [
  {name: 'Population', text: (v) => text(v.population)},
  longColumn('Allele', (v) => sentence(v.allele)),
  {name: 'Frequency', numeric: true, text: (v) => frequencyOf(v.frequency)},
  {name: 'Count', numeric: true, text: (v) => text(v.allele_count) && grouped(number(v.allele_count))},
];

/** knownPanels returns the panels about the known variants in a prediction of /vep. */
export function knownPanels(species, {call, results, omitsKnown, uncovered, omitsLocal}, alleles) {
  const colocated = results.flatMap((result) => objects(result.colocated_variants));
  const known = [...new Map(colocated.map((v) => [sentence(v.id), v])).values()];

  async function listKnown(p) {
    p.showCalls(call);
    if (omitsLocal) p.note('This list is the upstream server’s. It leaves out the variants of this server’s files.');

    if (known.length > 0) return [knownTable(species, known), ...cachedFrequencies(alleles)];
    if (uncovered) throw notLoaded(`Known variants on sequence ${uncovered}`, species);
    if (omitsKnown || !(await hasVariants(species))) throw notLoaded('Known variants and their frequencies', species);
    return notice(`No known variant on ${omitsLocal ? 'the upstream' : 'this'} server has these alleles.`);
  }

  const list = panel({id: 'known', title: 'Known variants', load: listKnown});
  if (known.length === 0) return [list];

  // The details are those of the requested ID, or else of the first germline variant.
  const main = known.find((v) => v.id === subject) ?? known.find((v) => !v.somatic) ?? known[0];
  const id = sentence(main.id);
  const lazy = (name, title, load) => panel({id: name, title, lazy: true, load: (p) => load(p, species, id)});
  return [
    list,
    lazy('frequencies', `Frequencies of ${abridged(id)}`, listFrequencies),
    lazy('phenotypes', `Phenotypes of ${abridged(id)}`, listPhenotypes),
  ];
}

function knownTable(species, known) {
  const minorAllele = (v) => text(v.minor_allele) && `${sentence(v.minor_allele)} ${frequencyOf(v.minor_allele_freq)}`;
  const byAllele = (v) => sentence(v.clin_sig_allele).replaceAll('_', ' ').replaceAll(':', ': ').replaceAll(';', '; ');
  const isByAllele = (v) => sentence(v.allele_string).split('/').length > 2 && /^[^:]+:/.test(byAllele(v));
  const significance = (v) => (isByAllele(v) ? byAllele(v) : strings(v.clin_sig).map(words).join(', '));

  return table('known variant', known, [
    {...longColumn('ID', (v) => sentence(v.id)), href: (v) => variantLink(species, sentence(v.id))},
    longColumn('Alleles', (v) => sentence(v.allele_string)),
    {name: 'Origin', text: (v) => (v.somatic ? 'somatic' : '')},
    longColumn('Minor allele and frequency', minorAllele),
    {name: 'Clinical significance', text: significance},
    {name: 'Publications', numeric: true, text: (v) => text(strings(v.pubmed).length || '')},
  ]);
}

// cachedFrequencies returns the table of the frequencies that /vep sends, if it sends any.
function cachedFrequencies(alleles) {
  const rows = [];
  for (const {id, theirs, frequencies} of alleles.flatMap(({known}) => known)) {
    for (const {name, frequency} of describePopulations(frequencies)) {
      rows.push({id, allele: theirs, population: name, frequency});
    }
  }

  const columns = [longColumn('Variant', (v) => v.id), ...frequencyColumns];
  return rows.length > 0 ? [table('frequency value', rows, columns)] : [];
}

async function listFrequencies(p, species, id) {
  if (!(await hasVariants(species))) throw notLoaded('Populations', species);

  const variant = await requestAbout(p, 'variation_id', {species: species.name, id, pops: 1});
  const rows = objects(variant.populations);
  if (rows.length > 0) return table('frequency value', rows, frequencyColumns);

  const kinds = await loadedKinds(species);
  if (!kinds) return notice(`The server gives no frequencies of ${id}, and does not tell whether it has such data.`);
  if (!kinds.includes('frequency')) throw notLoaded('Population frequencies', species);
  return notice(`The studies on this server list no population for ${id}.`);
}

async function listPhenotypes(p, species, id) {
  if (!(await hasVariants(species))) throw notLoaded('Phenotypes', species);

  const variant = await requestAbout(p, 'variation_id', {species: species.name, id, phenotypes: 1});
  const rows = objects(variant.phenotypes);
  if (rows.length === 0 && !(await hasPhenotypes(species))) throw notLoaded('Phenotypes', species);
  if (rows.length === 0) return notice(`The data on this server links no phenotype to ${id}.`);

  return table('association', rows, [
    {name: 'Phenotype', text: (v) => sentence(v.trait)},
    {name: 'Source', text: (v) => text(v.source)},
    longColumn('Risk allele', (v) => sentence(v.risk_allele)),
    {name: 'p-value', numeric: true, text: (v) => text(v.pvalue)},
    {name: 'Study', text: (v) => text(v.study)},
  ]);
}

// The fields of /variant_recoder, with their names.
const notations = {
  id: 'IDs',
  hgvsg: 'HGVS, genome',
  hgvsc: 'HGVS, transcripts',
  hgvsp: 'HGVS, proteins',
  spdi: 'SPDI',
  vcf_string: 'VCF',
};

/** notationsPanel lists the other ways to write some variants, each given by an ID or a name. */
export function notationsPanel(species, ids) {
  function listOf([allele, names]) {
    const lines = (field) => strings(names[field]).map((name) => el('div', {}, el('code', {}, name)));
    const rows = Object.entries(notations).map(([field, label]) => [label, ...lines(field)]);
    return [el('h3', {}, `Allele ${abridged(allele)}`), factList(rows)];
  }

  async function load(p) {
    const recode = (id) => requestAbout(p, 'variant_recoder', {species: species.name, id, vcf_string: 1});
    const alleles = (await Promise.all(ids.map(recode)))
      .flatMap((response) => objects(response))
      .flatMap(entriesOf)
      .filter(([, names]) => isObject(names));
    return alleles.length > 0 ? alleles.flatMap(listOf) : notice('This variant has no other notation.');
  }
  return panel({id: 'notations', title: 'Other notations', lazy: true, load});
}
