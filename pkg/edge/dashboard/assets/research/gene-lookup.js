// Finds the gene that a page's address names.
import {firstStored, has, orStored, preload, query, request} from '../shared/api.js';
import {firstCalls} from './gene-overview.js';
import {lookupCall} from './gene-transcripts.js';
import {isByName, plainLookups, searchGenome, section, symbolCall} from '../shared/matches.js';
import {text} from '../shared/values.js';
import {search, searchCall} from './result.js';
import {currentSpecies, likelySpecies} from '../shared/species.js';

const ensemblGeneID = /^(ENS[A-Z]*G\d+)(?:\.(\d+))?$/i;
const geneID = (result) => text(result.type === 'gene' ? result.id : result.gene_id);

/** preloadSearch starts the first call of findGene, so that it need not wait for the list of species. */
export function preloadSearch(subject) {
  const species = likelySpecies();
  if (!species || subject === '' || ensemblGeneID.test(subject)) return;

  preload(has('search') ? searchCall(subject, species) : symbolCall(subject, species));
}

/**
 * findGene resolves to {notes} and one of: gene (the response of /lookup, with the transcript that the subject names),
 * candidates (results of /search), otherSpecies (the name of the gene's species, perhaps with its id), or nothing.
 * If a mirror has stored only the gene's summary, gene lacks its transcripts, and summaryOnly is set.
 */
export async function findGene(p, species, subject) {
  if (subject === '') throw new Error('The address names no gene. Enter a symbol or a stable ID in the search box.');

  return orStored(findWhole(p, species, subject), (error) => findStored(p, species, subject, error));
}

/** similarGenes resolves to the elements that list what an unknown name may mean. A failed search lists nothing. */
export async function similarGenes(species, subject, signal) {
  const MOST = 5;
  if (!has('search') || ensemblGeneID.test(subject)) return [];

  const found = await searchGenome(subject, species, MOST, (call) => request(call, {signal})).catch(() => null);
  if (!found) return [];

  const genes = found.matches.filter((match) => match.kind === 'gene');
  const candidates = [...found.suggestions, ...genes];
  const title = candidates.some(isByName) ? 'Did you mean' : 'Genes with these words in their description';
  return section(title, candidates);
}

// findStored finds a gene at a mirror that cannot ask its upstream server.
async function findStored(p, species, subject, error) {
  const ask = (call) => p.request(call);
  const gene = await firstStored(error, plainLookups(subject, species), ask);
  if (gene.object_type !== 'Gene') throw error;

  const owner = await currentSpecies(text(gene.species));
  if (owner.name !== species.name) return {notes: [], otherSpecies: owner.name, id: text(gene.id)};

  const whole = await firstStored(error, [lookupCall(text(gene.id), species.name)], ask).catch(() => null);
  return {notes: [], gene: whole ?? gene, summaryOnly: !whole};
}

async function findWhole(p, species, subject) {
  const [, id, version] = ensemblGeneID.exec(subject) ?? [];
  const found = id ? await byID(p, species, id.toUpperCase(), version) : await byName(p, species, subject);
  if (found.gene || found.candidates) return found;

  const elsewhere = await lookUp(p, {endpoint: 'lookup_id', params: {id: id?.toUpperCase() ?? subject}});
  const other = elsewhere && (await currentSpecies(text(elsewhere.species)));
  return other && other.name !== species.name ? {notes: [], otherSpecies: other.name} : found;
}

// lookUp resolves to null if the API does not know the ID or symbol.
async function lookUp(p, call) {
  try {
    return await p.request(call);
  } catch (error) {
    if (error.status === 400 && /not found|No valid lookup/i.test(error.message)) return null;
    throw error;
  }
}

// lookUpGene also starts the calls of the gene's picture, which saves a round trip. transcript is the ID of one that
// the subject names.
function lookUpGene(p, species, id, transcript) {
  const wanted =
    query
      .get('transcript')
      ?.trim()
      .replace(/^(ENS\w+)\.\d+$/, '$1') ||
    transcript ||
    undefined;
  const isName = /-\d{3}$/.test(wanted); // such as BRAF-201, whose ID only the lookup tells

  const gene = lookUp(p, lookupCall(id, species.name));
  if (!isName) firstCalls(species, id, wanted).forEach(preload);
  return gene;
}

async function byID(p, species, id, version, transcript) {
  const gene = await lookUpGene(p, species, id, transcript);
  const held = text(gene?.version);

  const differs = version && held && held !== version;
  return {gene, notes: differs ? [`This server has version ${held} of ${id}, not version ${version}.`] : []};
}

async function byName(p, species, name) {
  const found = await search(species, name, p.signal);
  if (!found) return withoutSearch(p, species, name);

  const {notes} = found;
  const results = found.results.filter(geneID);
  if (results.length === 0) return {notes};

  const severalGenes = new Set(results.map(geneID)).size > 1;
  if (severalGenes && !found.unambiguous) return {notes, candidates: results};

  const [best] = results;
  if (best.matched === 'synonym') notes.push(`${text(best.matched_text)} is a synonym of ${text(best.name)}.`);

  const transcript = text(best.transcript_id);
  return {gene: await lookUpGene(p, species, geneID(best), transcript), notes, transcript};
}

// withoutSearch finds a gene on a server that lacks /search.
async function withoutSearch(p, species, name) {
  const plain = (id) => ({endpoint: 'lookup_id', params: {id, species: species.name}});
  let object = (await lookUp(p, symbolCall(name, species.name))) ?? (await lookUp(p, plain(name)));

  if (object?.object_type === 'Translation') object = await lookUp(p, plain(text(object.Parent)));
  if (object?.object_type === 'Transcript') {
    const transcript = text(object.id);
    return {...(await byID(p, species, text(object.Parent), undefined, transcript)), transcript};
  }
  return object?.object_type === 'Gene' ? byID(p, species, text(object.id)) : {notes: []};
}
