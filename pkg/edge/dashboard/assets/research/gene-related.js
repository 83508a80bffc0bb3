// What other databases say about a gene: cross-references, homologues, its tree and phenotypes.
import {has, isMirror, offline, pageLink, request, withholds} from '../shared/api.js';
import {isSample, referenceLink} from './links.js';
import {NotLoaded, panel} from '../shared/panel.js';
import {capital, number, objects, sentence, strings, text, words} from '../shared/values.js';
import {figure} from '../pictures/picture.js';
import {table} from './result-table.js';
import {hasPhenotypes, hasVariants, notice, notLoaded} from './result.js';
import {allSpecies, lacks} from '../shared/species.js';

// A mirror pays for each call with its quota, and an offline one has stored only what a reader would ask for.
const savesCalls = isMirror || offline;

const distinct = (rows, keyOf) => [...new Map(rows.map((row) => [keyOf(row), row])).values()];
const byText = (textOf) => (a, b) => textOf(a).localeCompare(textOf(b), 'en', {numeric: true});

let comparas; // the promise of /info/comparas

// lacksCompara reports whether the server has no comparative database. A withheld endpoint may only lack an example.
async function lacksCompara() {
  if (savesCalls || !withholds('homology_species_gene_id')) return false;

  comparas ??= request({endpoint: 'info_comparas'}).catch(() => ({}));
  return (await comparas).comparas?.length === 0;
}

/** relatedPanels returns the lazy panels of a gene, and starts to find out which of them have no data. */
export function relatedPanels(gene) {
  const {species} = gene;

  const ask = (question) => savesCalls || question().catch(() => false);
  const hasEntry = async () => objects((await request(homologyCall(gene))).data).length > 0;
  const isCompared = ask(async () => !(await lacksCompara()) && hasEntry());
  const hasTree = !withholds('genetree_species_member_id') && isCompared;
  const hasTraits = !lacks(species, 'variation') && ask(() => hasPhenotypes(species));

  // A panel that may lack its data loads at once. Nothing else tells whether there are cross-references.
  function related(id, title, endpoint, load, mayWait) {
    const made = panel({id, title, lazy: true, load: (p) => load(p, gene)});
    Promise.resolve(has(endpoint) && mayWait).then((waits) => waits || made.signal || made.run());
    return made;
  }

  return [
    related('references', 'Cross-references', 'xref_id', listReferences, savesCalls),
    related('homologues', 'Orthologues', 'homology_species_gene_id', listHomologues, isCompared),
    related('tree', 'Gene tree', 'genetree_species_member_id', showTree, hasTree),
    related('phenotypes', 'Phenotypes', 'phenotype_gene', listPhenotypes, hasTraits),
  ];
}

async function listReferences(p, gene) {
  const params = {id: gene.id, species: gene.species.name, all_levels: 1};
  const all = objects(await p.request({endpoint: 'xref_id', params}));

  // A genome from an annotation file lists the gene's own names, also if no cross-references were loaded.
  const found = all.filter((v) => !['gene_name', 'transcript_name'].includes(v.dbname));
  if (found.length === 0) throw new NotLoaded(`No cross-references of ${gene.name} are loaded on this server.`);

  const database = (v) => text(v.db_display_name) || text(v.dbname);
  const keyOf = (v) => `${database(v)} ${text(v.primary_id)}`;
  return table('cross-reference', distinct(found, keyOf).sort(byText(keyOf)), [
    {name: 'Database', text: database},
    {name: 'ID', text: (v) => text(v.primary_id), href: (v) => referenceLink(v)?.href},
    {name: 'Name', text: (v) => (v.display_id === v.primary_id ? '' : text(v.display_id))},
    {name: 'Description', text: (v) => sentence(v.description)},
    {name: 'Synonyms', text: (v) => strings(v.synonyms).join(', ')},
  ]);
}

// The API's messages for a species that no comparative database covers.
const lacksSpecies = /suitable compara|does not include/;

// requestLoaded is like the request of a panel, but names the data that the server lacks.
async function requestLoaded(p, call, what, species) {
  try {
    return await p.request(call);
  } catch (error) {
    throw error.notLoaded || lacksSpecies.test(error.message) ? notLoaded(what, species) : error;
  }
}

function homologyCall(gene) {
  const params = {species: gene.species.name, id: gene.id, sequence: 'none', cigar_line: 0};
  return {endpoint: 'homology_species_gene_id', params};
}

// symbolsOf resolves to the symbols of genes, by ID. The list is of use without them, so a failure gives none.
async function symbolsOf(p, ids) {
  const MOST = 1000; // the default limit of POST /lookup/id
  if (savesCalls || ids.length === 0) return {};

  return p.request({endpoint: 'lookup_id_post', body: {ids: ids.slice(0, MOST)}}).catch(() => ({}));
}

async function listHomologues(p, gene) {
  if (await lacksCompara()) throw notLoaded('Homologues', gene.species);

  const [entry] = objects((await requestLoaded(p, homologyCall(gene), 'Homologues', gene.species)).data);
  if (!entry) throw new NotLoaded(`The comparative data on this server does not include ${gene.name}.`);

  const identity = (v) => number(v.target?.perc_id) || 0;
  const homologues = objects(entry.homologies).sort((a, b) => identity(b) - identity(a));
  if (homologues.length === 0) return notice(`${gene.name} has no known orthologue or paralogue.`);

  // Only the genes of loaded species have a page.
  const loaded = new Set((await allSpecies()).map((species) => species.name));
  const pageOf = ({target}) =>
    loaded.has(target?.species) && pageLink({gene: text(target.id), species: target.species});

  const symbols = await symbolsOf(p, [...new Set(homologues.filter(pageOf).map((v) => text(v.target.id)))]);

  return table('homologue', homologues, [
    {name: 'Species', text: (v) => capital(words(v.target?.species))},
    {name: 'Symbol', text: (v) => text(symbols[text(v.target?.id)]?.display_name), href: pageOf},
    {name: 'Gene', text: (v) => text(v.target?.id), href: pageOf},
    {name: 'Type', text: (v) => homologyName(v.type)},
    {name: 'Common ancestor', text: (v) => text(v.taxonomy_level)},
    {name: 'Identity', numeric: true, text: (v) => (identity(v) ? `${identity(v).toFixed(1)}%` : '')},
  ]);
}

// homologyName turns ortholog_one2many into "orthologue, one to many".
const homologyName = (type) =>
  words(type)
    .replace(/ (one|many)2(one|many)/, ', $1 to $2')
    .replace(/log\b/, 'logue');

async function showTree(p, gene) {
  if (await lacksCompara()) throw notLoaded('Gene trees', gene.species);

  const params = {species: gene.species.name, id: gene.id, sequence: 'none'};
  const none = notice(`No gene tree on this server includes ${gene.name}.`);

  try {
    const tree = await requestLoaded(p, {endpoint: 'genetree_species_member_id', params}, 'Gene trees', gene.species);
    return (await figure('tree', tree, params, p.body, isSample())) ?? none;
  } catch (error) {
    if (/No GeneTree found|Could not fetch a Gene/.test(error.message)) return none;
    throw error;
  }
}

async function listPhenotypes(p, gene) {
  const {species} = gene;
  const mayHave = withholds('phenotype_gene') ? hasPhenotypes : hasVariants;
  if (!(await mayHave(species))) throw notLoaded('Phenotypes', species);

  const params = {species: species.name, gene: gene.id, include_associated: 1};
  const found = objects(await requestLoaded(p, {endpoint: 'phenotype_gene', params}, 'Phenotypes', species));
  if (found.length === 0) return notice(`The data on this server links no phenotype to ${gene.name}.`);

  const phenotype = (v) => sentence(v.description);
  const variant = (v) => text(v.Variation);
  const rows = distinct(found, (v) => [phenotype(v), text(v.source), variant(v)].join('\n'));
  return table('association', rows.sort(byText(phenotype)), [
    {name: 'Phenotype', text: phenotype},
    {name: 'Source', text: (v) => text(v.source)},
    {name: 'Variant', text: variant, href: (v) => pageLink({variant: variant(v), species: species.name})},
    {name: 'Ontology terms', text: (v) => strings(v.ontology_accessions).join(', ')},
  ]);
}
