// Entry point of the results page. It opens an exact match, and otherwise lists what the text may mean.
import {query} from './api.js';
import {count, el} from './base.js';
import {certain, cleaned, endpointMatches, searchGenome, taskMatches} from './matches.js';
import {panel} from './panel.js';
import {allSpecies, currentSpecies} from './species.js';

const MAX_RESULTS = 50;

// A text without a match is also sought in the other species, if the dataset has no more than this.
const MAX_SPECIES = 6;
const MAX_RESULTS_ELSEWHERE = 5;

const text = cleaned(query.get('find'));

function listOf(matches) {
  const item = (match) =>
    el(
      'li',
      {},
      el('a', {href: match.href}, match.name),
      ' ',
      el('span', {class: 'type'}, match.kind),
      match.detail ? el('small', {}, match.detail) : null,
    );

  return el('ul', {class: 'matches'}, ...matches.map(item));
}

const section = (title, matches) => (matches.length > 0 ? [el('h3', {}, title), listOf(matches)] : []);

async function otherSpecies(species) {
  const all = await allSpecies();
  if (all.length > MAX_SPECIES) return [];

  const searches = all
    .filter((other) => other.name !== species.name)
    .map(async (other) => {
      const {matches} = await searchGenome(text, other, MAX_RESULTS_ELSEWHERE).catch(() => ({matches: []}));
      return section(`In ${other.display_name}`, matches);
    });

  return (await Promise.all(searches)).flat();
}

function summary({matches: features, exactOnly}, species) {
  const where = `“${text}” in ${species.display_name}`;

  if (features.length === 0) {
    const advice = exactOnly ? 'This server finds only whole names.' : 'Check the spelling and the species.';
    return el('p', {class: 'notice', role: 'status'}, `No gene, variant or interval matches ${where}. ${advice}`);
  }

  const sentence =
    features.length === MAX_RESULTS
      ? `The first ${MAX_RESULTS} results for ${where}. Type more of the name to narrow them.`
      : `${count(features.length, 'result')} for ${where}.`;
  return el('p', {role: 'status'}, sentence);
}

async function search(run, species, opensMatch) {
  const tasks = taskMatches(text, species);

  // A task needs no data, so it is found even if the search fails.
  const found = await searchGenome(text, species, MAX_RESULTS, run.request).catch((error) => {
    if (!certain(tasks)) throw error;
    return {matches: [], notes: []};
  });
  const features = found.matches;

  const match = opensMatch && certain([...features, ...tasks]);
  if (match) {
    location.replace(match.href); // Back skips this page
    return el('p', {}, 'Opening ', el('a', {href: match.href}, match.name), '…');
  }

  const [elsewhere, endpoints] = await Promise.all([
    features.length === 0 && !found.exactOnly ? otherSpecies(species) : [],
    endpointMatches(text),
  ]);

  return [
    summary(found, species),
    ...found.notes.map((note) => el('p', {class: 'warning'}, note)),
    features.length > 0 && listOf(features),
    ...elsewhere,
    ...section('Tasks', tasks),
    ...section('API endpoints', endpoints),
  ];
}

const results = panel({id: 'matches', title: 'Results'});
document.getElementById('results').append(results.element);

function searchIn(species, opensMatch) {
  results.species = species;
  results.run((run) => search(run, species, opensMatch));
}

// The arrow keys change the species at each press, so a change must not leave the page.
document.getElementById('find-form').addEventListener('specieschange', (event) => searchIn(event.detail, false));

searchIn(await currentSpecies(), true);
