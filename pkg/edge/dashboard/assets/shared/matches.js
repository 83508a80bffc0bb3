// Finds and lists what a search text may mean: features of the genome, tasks and endpoints.
//
// A match is {name, kind, detail, href, exact, certain, byWords, isGuess}. A certain match is exact, and no other is as
// good. byWords marks a gene that was found by its description, and isGuess one that has a similar name.
import {firstStored, has, isMirror, localSpecies, orStored, pageLink, prefix, request, withholds} from './api.js';
import {el} from './base.js';
import {pasted, tidy} from './list.js';
import {isVariant, mayBeVariant, unloggedLink} from './own-text.js';
import {certainPlace, writePlace} from './place.js';

/** cleaned returns a search text without typographic characters, surrounding quotes and extra spaces. */
export const cleaned = (text) =>
  tidy(text)
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/^(["'])(.+)\1$/, '$2');

// A task opens a page, or else an endpoint in the explorer. Each of its phrases names it exactly.
const tasks = [
  {
    name: 'Annotate variants',
    page: 'annotate',
    endpoint: 'vep_region_post',
    phrases: ['vep', 'vcf', 'annotate', 'annotate a file', 'annotate vcf', 'upload', 'variant effect predictor'],
  },
  {
    name: 'Download a table',
    page: 'tables',
    phrases: ['table', 'tables', 'biomart', 'export', 'download', 'gene list', 'all genes', 'csv', 'tsv'],
  },
  {
    name: 'Convert IDs',
    page: 'tables',
    phrases: ['convert', 'ids to convert', 'id conversion', 'id mapping', 'map ids'],
  },
  {
    name: 'Lift coordinates over to another assembly',
    endpoint: 'assembly_map',
    phrases: ['liftover', 'lift over', 'lift-over', 'crossmap', 'remap', 'convert coordinates', 'assembly converter'],
  },
  {
    name: 'Convert a variant to other notations',
    endpoint: 'variant_recoder',
    phrases: ['variant recoder', 'recode', 'hgvs', 'spdi'],
  },
  {name: 'Get the sequence of an interval', endpoint: 'sequence_region', phrases: ['sequence', 'fasta', 'dna']},
  {
    name: 'Find orthologues and paralogues',
    endpoint: 'homology_symbol',
    phrases: ['orthologues', 'orthologs', 'paralogues', 'paralogs', 'homologues', 'homologs'],
  },
];

const isOffered = (task) => (!task.endpoint || has(task.endpoint)) && !withholds(task.page ?? task.endpoint);

/** withheldTasks returns the tasks that a text names exactly, but that cannot work on this server. */
export const withheldTasks = (text) =>
  tasks.filter((task) => task.phrases.includes(text.toLowerCase()) && !isOffered(task));

const wordsOf = (text) => text.toLowerCase().split(' ').filter(Boolean);

// Shorter texts begin too many words.
const MIN_TASK_LETTERS = 3;

/** taskMatches returns the tasks that have a word for each word of the text. */
export function taskMatches(text, species) {
  if (text.length < MIN_TASK_LETTERS) return [];

  const typed = text.toLowerCase();
  const matches = [];

  for (const task of tasks) {
    const phrases = [task.name.toLowerCase(), ...task.phrases];
    const known = phrases.flatMap(wordsOf);
    const fits = wordsOf(typed).every((word) => known.some((one) => one.startsWith(word)));
    if (!fits || !isOffered(task)) continue;

    matches.push({
      name: task.name,
      kind: 'task',
      href: task.page ? pageLink({page: task.page, species: species.name}) : pageLink({endpoint: task.endpoint}),
      exact: phrases.includes(typed),
      certain: phrases.includes(typed),
    });
  }
  return matches;
}

let endpointRows;

// The page API lists the endpoints with their keywords.
async function loadEndpointRows() {
  const options = {headers: {Accept: 'text/html'}, signal: AbortSignal.timeout(10_000)};
  const response = await fetch(`${prefix}/-/?page=api`, options);
  const page = new DOMParser().parseFromString(await response.text(), 'text/html');

  return Array.from(page.querySelectorAll('[data-words]:not([data-no-data])'), (row) => ({
    id: row.querySelector('a').dataset.endpoint,
    name: row.cells[0].textContent,
    summary: row.cells[1].textContent,
    keywords: row.dataset.words,
  }));
}

/** endpointMatches resolves to the endpoints that mention all words. Those that do so in their title come first. */
export async function endpointMatches(text) {
  if (text.length < MIN_TASK_LETTERS) return [];

  endpointRows ??= loadEndpointRows().catch(() => {
    endpointRows = undefined; // the next search tries again
    return [];
  });
  const rows = await endpointRows;

  const mentions = (about) => wordsOf(text).every((word) => about.toLowerCase().includes(word));
  const inTitle = rows.filter((row) => mentions(`${row.name} ${row.summary}`));
  const anywhere = rows.filter((row) => mentions(`${row.name} ${row.summary} ${row.keywords}`));

  return [...new Set([...inTitle, ...anywhere])].map((row) => ({
    name: row.name,
    kind: 'endpoint',
    detail: row.summary,
    href: pageLink({endpoint: row.id}),
  }));
}

// pageOf returns the parameters of the page that shows a result of /search.
function pageOf(result) {
  // The ID of an interval leaves out the strand that was typed.
  const isReverse = result.type === 'interval' && certainPlace(result.matched_text ?? '')?.strand === -1;
  if (isReverse) return {interval: `${result.id}:-1`};

  const hasOwnPage = ['gene', 'variant', 'interval'].includes(result.type);
  return hasOwnPage ? {[result.type]: result.id} : {gene: result.gene_id, transcript: result.transcript_id};
}

function matchOf(result, species) {
  const name = result.name || result.id;

  const details = [
    result.matched === 'synonym' && `also called ${result.matched_text}`,
    result.matched === 'xref' && result.matched_text,
    result.gene_name && `of ${result.gene_name}`,
    result.description?.replace(/\s*\[Source:.*\]$/, ''),
    result.id,
    result.location,
    result.alternative && 'on an alternative sequence',
  ];

  return {
    name,
    kind: result.type === 'translation' ? 'protein' : result.type,
    detail: [...new Set(details)].filter((detail) => detail && detail !== name).join(' · '),
    href: pageLink({...pageOf(result), species: result.species ?? species.name}),
    exact: result.exact,
    byWords: result.matched === 'description',
  };
}

/**
 * searchGenome finds genes, variants and intervals. It resolves to {matches, suggestions, notes, exactOnly}. exactOnly
 * tells that the server finds only whole names. ask sends a call.
 */
export async function searchGenome(text, species, limit, ask = request) {
  const exactly = (results) => ({results, notes: [], unambiguous: true, exact_only: true});
  const stored = async (error) => exactly([geneResult(await firstStored(error, plainLookups(text, species), ask))]);

  const found = has('search')
    ? await orStored(ask({endpoint: 'search', params: {species: species.name, q: text, limit}}), stored)
    : exactly(await exactResults(text, species, ask));

  const matches = found.results.map((result) => matchOf(result, species));

  // A note, such as one about another version of the ID, must be read before the page is opened.
  const mayBeName = matches[0]?.kind === 'variant' && text.includes(' ') && !mayBeVariant(text); // histone H2A
  if (matches.length > 0) matches[0].certain = found.unambiguous && found.notes.length === 0 && !mayBeName;

  const suggestions = (found.suggestions ?? []).map((result) => ({...matchOf(result, species), isGuess: true}));
  return {matches, suggestions, notes: found.notes, exactOnly: found.exact_only};
}

/** searchUnlogged is searchGenome for a text that must enter no URL, and reach no upstream server. */
export async function searchUnlogged(text, species, limit, ask) {
  const only = (match, certain) => ({matches: [{...match, exact: true, certain}], suggestions: [], notes: []});

  // One position may be that of a variant.
  const place = certainPlace(text);
  if (place && place.start !== place.end) return only(matchOf({type: 'interval', id: text}, species), false);

  // NKX2-1 and S100P are genes.
  if (!isVariant(text) && (!isMirror || localSpecies.some(({name}) => name === species.name))) {
    const call = {endpoint: 'lookup_symbol_post', params: {species: species.name}, body: {symbols: [text]}};
    const [gene] = Object.values(await ask({...call, headers: {'Ensembl-Forward': 'never'}}).catch(() => ({})));
    if (gene) return searchGenome(text, species, limit, ask);
  }

  if (!mayBeVariant(text)) return {matches: [], suggestions: [], notes: ['Press Enter to search.']};

  const href = unloggedLink('variant', text, species.name);
  return only({name: text, kind: 'look up as a variant', href, isUnlogged: true}, isVariant(text));
}

export const symbolCall = (symbol, species) => ({endpoint: 'lookup_symbol', params: {species, symbol}});

/** plainLookups returns the calls under which origin prefetch stores a symbol or an ID, the likeliest first. */
export function plainLookups(name, species) {
  const byID = (id) => ({endpoint: 'lookup_id', params: {id}});

  const upper = name.toUpperCase();
  if (/^ENS[A-Z]*\d{6,}(\.\d+)?$/.test(upper)) return [byID(upper.replace(/\.\d+$/, ''))];

  return [...new Set([name, upper])].flatMap((spelling) => [symbolCall(spelling, species.name), byID(spelling)]);
}

// geneResult turns a response of /lookup into a result of /search. The page of a gene takes any stable ID.
function geneResult({id, display_name: name, description, species}) {
  return {type: 'gene', id, name, description, species, exact: true};
}

// exactResults stands in for /search on a server that lacks it. It finds only whole names.
async function exactResults(text, species, ask) {
  const place = certainPlace(text);
  if (place && !place.ref) return [{type: 'interval', id: writePlace(place), exact: true}];
  if (isVariant(text)) return [{type: 'variant', id: text, exact: true}];

  const entries = pasted(text);
  const calls = [
    symbolCall(text, species.name),
    {endpoint: 'lookup_id', params: {id: entries.length === 1 ? entries[0] : text}},
  ];

  for (const call of calls) {
    try {
      return [geneResult(await ask(call))];
    } catch (error) {
      const isUnknown = error.status === 400 || error.status === 404;
      if (!isUnknown) throw error;
    }
  }
  return [];
}

/**
 * certain returns the match to open without asking, or undefined. A prefix is never certain, even if it is the only
 * match: the gene that the visitor means may not be loaded. A name that two genes share is not certain either.
 */
export function certain(matches) {
  const best = matches.find((match) => match.exact);
  return best?.certain ? best : undefined;
}

export const isByName = (match) => !match.byWords;

/** ordered puts the exact matches first and those of descriptions last, and otherwise keeps the order. */
export function ordered(matches) {
  const rank = (match) => (match.exact ? 0 : match.byWords ? 2 : 1);
  return matches.toSorted((a, b) => rank(a) - rank(b));
}

/** detailsOf returns the elements that follow the name of a match. */
export const detailsOf = ({kind, detail}) => [el('span', {class: 'type'}, kind), detail ? el('small', {}, detail) : ''];

/** listOf returns a list of links to matches. */
export function listOf(matches) {
  const item = (match) => el('li', {}, el('a', {href: match.href}, match.name), ' ', ...detailsOf(match));

  return el('ul', {class: 'matches'}, ...matches.map(item));
}

/** section returns a title and a list, or no elements if there are no matches. */
export const section = (title, matches) => (matches.length > 0 ? [el('h3', {}, title), listOf(matches)] : []);
