// What the pages of a gene, a variant and an interval share. Responses are untrusted, so values are shown as text.
import {has, link, pageLink, query, request, shareLink} from '../shared/api.js';
import {$, copy, copyButton, el, flash} from '../shared/base.js';
import {anchor, isSample} from './links.js';
import {NotLoaded, sourceOf} from '../shared/panel.js';
import {grouped, objects, range, sentence, strings, text} from '../shared/values.js';
import {figure} from '../pictures/picture.js';
import {currentSpecies} from '../shared/species.js';
import {connectTabs} from '../shared/tabs.js';
import {locationOf} from '../pictures/tiles.js';

/** startPage connects the heading's button and resolves to the page's species. */
export async function startPage() {
  $('share').addEventListener('click', async () => flash($('share'), await copy(shareLink())));

  const species = await currentSpecies();
  if (!query.get('species')) setParameter('species', species.name); // another visitor may have another default
  return species;
}

/** subjectOf returns the parameter that names the page's gene, variant or interval. */
export const subjectOf = (name) => (query.get(name) ?? '').trim();

/** setParameter changes the page's address without a new entry in the history. */
export function setParameter(name, value) {
  const parameters = new URLSearchParams(location.search);
  parameters.set(name, value);
  history.replaceState(null, '', `?${String(parameters).replaceAll('%3A', ':')}${location.hash}`);
}

/** setHeading names the page's subject in the heading and the window's title. */
export function setHeading(subject, species, description) {
  $('subject').textContent = subject;
  if (description) $('about').textContent = description;
  document.title = `${subject} – ${species.display_name} – mirrornet`;
}

/** addPanels appends panels to the page. */
export const addPanels = (...panels) => $('panels').append(...panels.map((p) => p.element));

/** showFacts fills the row below the heading with [term, ...content] facts, and with links of links.js. */
export function showFacts(facts, links = []) {
  $('facts').replaceChildren(factRow(facts));

  const anchors = links.map((link) => anchor(link));
  $('links').replaceChildren(...(links.length > 0 ? [factRow([['Open in', ...anchors]])] : []));
}

const factRow = (facts) => el('dl', {class: 'facts-row'}, ...pairsOf(facts).map((pair) => el('div', {}, ...pair)));

/** dataFact names the species, assembly and release of the page. release may be one that a response has named. */
export function dataFact(species, release) {
  return ['Data', `${species.display_name} `, el('span', {}, sourceOf(species, release))];
}

/**
 * addTabs appends lazy panels as tabs. The address names the selected one after #. A panel whose data is not loaded
 * loses its tab, and is named beside the others. missing names more such data.
 */
export function addTabs(panels, missing = []) {
  const tabs = new Map(panels.map((p) => [p.asTab(), p]));
  const list = el('div', {class: 'tabs', 'aria-label': 'Sections'}, ...tabs.keys());
  const absent = el('p', {id: 'missing', class: 'soft'});
  const mark = connectTabs([...tabs.keys()], (tab) => tabs.get(tab).element);

  function showMissing() {
    const lacksData = (p) => p.element.dataset.state === 'not-loaded';
    for (const [tab, p] of tabs) tab.hidden = lacksData(p) && !p.isShown;

    const names = [...missing, ...panels.filter(lacksData).map((p) => p.title.toLowerCase())];
    absent.textContent = names.length > 0 ? `Not on this server: ${names.join(', ')}` : '';
  }

  function select(chosen) {
    mark(chosen);

    tabs.get(chosen).start();
    showMissing();
    list.scrollLeft = chosen.offsetLeft - (list.clientWidth - chosen.offsetWidth) / 2;
  }

  // A fragment may also name something in a panel, such as its title.
  function named() {
    const target = $(location.hash.slice(1));
    return [...tabs.keys()].find((tab) => tabs.get(tab).element.contains(target));
  }

  for (const [tab, p] of tabs) {
    p.onState = showMissing;
    tab.addEventListener('click', () => {
      history.replaceState(history.state, '', `#${p.element.id}`);
      select(tab);
    });
  }

  $('panels').append(el('div', {class: 'tab-row'}, list, absent), ...panels.map((p) => p.element));
  select(named() ?? list.firstChild);

  addEventListener('hashchange', () => {
    if (location.hash !== '#main') select(named() ?? list.firstChild); // the skip link keeps the tab
  });
}

export const notice = (...content) => el('p', {class: 'notice'}, ...content);

/** factList returns a definition list of [term, ...content] rows. It omits rows without content. */
export const factList = (rows) => el('dl', {}, ...pairsOf(rows).flat());

function pairsOf(rows) {
  const filled = rows.filter(([, ...content]) => content.some(Boolean));
  return filled.map(([term, ...content]) => [el('dt', {}, term), el('dd', {}, ...content.filter(Boolean))]);
}

/** placeName writes an interval for people. */
export const placeName = (name, {start, end}) => `${name}:${range(start, end)}`;

/** intervalLink returns a link to the page of an interval. */
export function intervalLink(species, name, interval) {
  const href = pageLink({interval: locationOf(name, interval), species: species.name});
  return el('a', {href}, placeName(name, interval));
}

/** abridged shortens each long allele in a text, and tells its length. */
export const abridged = (s) =>
  text(s.replace(/[A-Z]{41,}/g, (letters) => `${letters.slice(0, 20)}… (${grouped(letters.length)})`));

/** withoutSource removes the note on its source from a gene's description. */
export const withoutSource = (description) => sentence(description).replace(/\s*\[Source:[^\]]*\]$/, '');

/** fastaLink returns a link that saves the response to a call as a FASTA file. */
export function fastaLink(call, fileName, label, attributes) {
  const href = link({...call, accept: 'text/x-fasta'});
  return el('a', {href, download: `${fileName.replace(/[^\w.-]+/g, '_')}.fa`, ...attributes}, label);
}

/**
 * sequenceView requests a sequence and returns its picture, with buttons that save and copy it as FASTA. For a CDS,
 * proteinCall asks for the amino acids. The bases are of use without them, so that call may fail.
 */
export async function sequenceView(p, call, fileName, proteinCall) {
  const asFASTA = (wanted) => p.request({...wanted, accept: 'text/x-fasta'});
  const [fasta, translation] = await Promise.all([asFASTA(call), proteinCall && asFASTA(proteinCall).catch(() => '')]);

  const saveLink = fastaLink(call, fileName, 'Save FASTA', {class: 'button', role: 'link', 'data-export': true});
  const tools = el('p', {class: 'tools'}, saveLink, copyButton('Copy FASTA', fasta));

  const {parsers} = await import('../pictures/picture-sequence.js');
  const parse = parsers['text/x-fasta'];
  const protein = translation && parse(translation).at(-1).seq;

  const picture = await figure('sequence', parse(fasta), {...call.params, protein}, p.body, isSample());
  return [tools, picture ?? notice('The sequence is empty.')];
}

/** hasVariants reports whether the server has known variants of a species. Ensembl's /overlap does not tell. */
export async function hasVariants(species) {
  if (species.groups) return species.groups.includes('variation');

  // A mirror may not have listed the species.
  return hasSource(species, () => true);
}

// hasSource reports whether a source of a species' variants passes a test.
async function hasSource(species, test) {
  try {
    return objects(await request({endpoint: 'info_variation', params: {species: species.name}})).some(test);
  } catch (error) {
    if (error.status === 400 || error.notLoaded) return false;
    throw error;
  }
}

/** hasPhenotypes reports whether the server has any phenotypes of a species. Variants from a VCF file have none. */
export const hasPhenotypes = (species) =>
  hasSource(species, (source) => strings(source.data_types).includes('phenotype_feature'));

/** notLoaded returns the error for data that the server lacks. what is a plural, such as "Phenotypes". */
export const notLoaded = (what, species) =>
  new NotLoaded(`${what} of ${species.display_name} are not loaded on this server.`);

/** omits reports whether a response leaves out the data of a kind of database. */
export const omits = (response, database) =>
  (response.headers.get('Ensembl-Missing') ?? '').split(/,\s*/).includes(database);

/** requestLoaded is request for the data of a kind of database. It fails if the response omits that and is empty. */
export async function requestLoaded(database, call, signal) {
  let omitted = false;
  const onResponse = (response) => {
    omitted = omits(response, database);
  };

  // Variants from a local file are only a part of Ensembl's.
  const result = await request(call, {signal, onResponse});
  if (omitted && objects(result).length === 0) {
    throw new NotLoaded(`The ${database} database is not loaded on this server.`);
  }
  return result;
}

export const searchCall = (q, species) => ({endpoint: 'search', params: {species, q}});

/** search resolves to {results, notes, unambiguous} with the exact matches of a text, or to null without /search. */
export async function search(species, q, signal) {
  if (!has('search')) return null;

  const found = await request(searchCall(q, species.name), {signal});
  const results = objects(found.results).filter((result) => result.exact);
  return {results, notes: strings(found.notes), unambiguous: found.unambiguous};
}
