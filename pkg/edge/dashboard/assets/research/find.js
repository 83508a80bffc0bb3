// Entry point of the results page. It opens an exact match, and otherwise lists what the text may mean.
import {query} from '../shared/api.js';
import {$, count, el} from '../shared/base.js';
import {
  certain,
  cleaned,
  endpointMatches,
  isByName,
  listOf,
  searchGenome,
  searchUnlogged,
  section,
  taskMatches,
  withheldTasks,
} from '../shared/matches.js';
import {fragmentSubject, loggedButton} from '../shared/own-text.js';
import {panel, sampleAdvice} from '../shared/panel.js';
import {allSpecies, currentSpecies} from '../shared/species.js';

const MAX_RESULTS = 50;

// A text without a match is also sought in the other species, if the dataset has no more than this.
const MAX_SPECIES = 6;
const MAX_RESULTS_ELSEWHERE = 5;

const isOwn = !query.get('find');
const text = cleaned(isOwn ? fragmentSubject('find') : query.get('find'));
$('find').defaultValue = text;

async function otherSpecies(species) {
  const all = await allSpecies();
  if (all.length > MAX_SPECIES) return [];

  const searches = all
    .filter((other) => other.name !== species.name)
    .map(async (other) => {
      const {matches} = await searchGenome(text, other, MAX_RESULTS_ELSEWHERE).catch(() => ({matches: []}));
      return section(`In ${other.display_name}`, matches.filter(isByName));
    });

  return (await Promise.all(searches)).flat();
}

function summary({matches: features, suggestions, notes, exactOnly}, species) {
  const where = `“${text}” in ${species.display_name}`;

  if (features.length === 0) {
    const cause = exactOnly
      ? 'This server finds only whole names.'
      : 'A name is found by its beginning. It may also be missing from this server’s data, or be of another species.';
    const isExplained = suggestions.length + notes.length > 0;
    const sentences = [`No gene, variant or interval matches ${where}.`, !isExplained && cause];
    return el('p', {class: 'notice', role: 'status'}, sentences.filter(Boolean).join(' '));
  }

  const sentence =
    features.length === MAX_RESULTS
      ? `The first ${MAX_RESULTS} results for ${where}. Type more to narrow them.`
      : `${count(features.length, 'result')} for ${where}.`;
  return el('p', {role: 'status'}, sentence);
}

async function search(run, species, opensMatch) {
  const tasks = taskMatches(text, species);

  // A task needs no data, so it is found even if the search fails.
  const found = await (isOwn ? searchUnlogged : searchGenome)(text, species, MAX_RESULTS, run.request).catch(
    (error) => {
      if (!certain(tasks)) throw error;
      return {matches: [], suggestions: [], notes: []};
    },
  );
  const features = found.matches;

  const match = opensMatch && certain([...features, ...tasks]);
  if (match) {
    location.replace(match.href); // Back skips this page
    return el('p', {}, 'Opening ', el('a', {href: match.href}, match.name), '…');
  }

  if (features[0]?.isUnlogged) {
    const button = loggedButton('Search as a name', {find: text, species: species.name});
    const reason =
      'This text may be a variant, so no log has it yet. If you search for it as a name, the server logs it.';
    return [el('p', {role: 'status'}, reason), el('p', {}, button), listOf(features)];
  }

  const [elsewhere, endpoints] = await Promise.all([
    !features.some(isByName) && !found.exactOnly ? otherSpecies(species) : [],
    endpointMatches(text),
  ]);

  const byName = features.filter(isByName);
  const byWords = features.filter((feature) => !isByName(feature));

  return [
    summary(found, species),
    ...found.notes.map((note) => el('p', {class: 'warning'}, note)),
    ...section('Did you mean', found.suggestions),
    byName.length > 0 && listOf(byName),
    ...withheldTasks(text).map(({name}) => el('p', {class: 'notice'}, `“${name}” needs data that is not loaded here.`)),
    ...(features.length + tasks.length === 0 ? sampleAdvice() : []),
    ...elsewhere,
    ...section('Tasks', tasks),
    ...section('Genes with these words in their description', byWords),
    ...section('API endpoints', endpoints),
  ];
}

const results = panel({id: 'matches', title: 'Results'});
$('results').append(results.element);

function searchIn(species, opensMatch) {
  results.species = species;
  results.run((run) => search(run, species, opensMatch));
}

// The arrow keys change the species at each press, so a change must not leave the page.
$('find-form').addEventListener('specieschange', (event) => searchIn(event.detail, false));

if (text !== '') searchIn(await currentSpecies(), true);
