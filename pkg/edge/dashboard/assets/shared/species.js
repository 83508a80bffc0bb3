// The dataset's species, and the visitor's choice among them.
import {localSpecies, pageSpecies, promptly, query, request} from './api.js';
import {$, el, recall, remember} from './base.js';

const REMEMBERED = 'mirror_species';
const LONGEST_IN_BOX = 7; // letters of a name that fit into the header's search box

/** mostUsed names the best known species, whatever their data calls them. */
export const mostUsed = new Map([
  ['homo_sapiens', 'Human'],
  ['mus_musculus', 'Mouse'],
  ['rattus_norvegicus', 'Rat'],
  ['danio_rerio', 'Zebrafish'],
  ['saccharomyces_cerevisiae', 'Yeast'],
]);

let loading;

/** allSpecies resolves to the entries of /info/species and a mirror's own, sorted by name. The list may be empty. */
export function allSpecies() {
  loading ??= loadSpecies();
  return loading;
}

async function loadSpecies() {
  // Without the empty division, the API lists only vertebrates. After a failure, the page's own calls report it.
  const listing = promptly(request({endpoint: 'info_species', rawQuery: 'division='}));
  const listed = (await listing.catch(() => undefined))?.species ?? [];

  // Without the list, it is unknown which databases the mirrored server adds to a species.
  const described = (entry) => (listed.length > 0 ? entry : {...entry, groups: undefined});
  const own = localSpecies.filter(({name}) => !listed.some((entry) => entry.name === name)).map(described);

  return [...own, ...listed].map(withDisplayName).sort((a, b) => a.display_name.localeCompare(b.display_name, 'en'));
}

// spelledOut turns homo_sapiens into Homo sapiens.
const spelledOut = (name) => name.charAt(0).toUpperCase() + name.slice(1).replaceAll('_', ' ');

const withDisplayName = (s) => ({...s, display_name: mostUsed.get(s.name) ?? (s.display_name || spelledOut(s.name))});

const folded = (name) =>
  String(name ?? '')
    .trim()
    .toLowerCase()
    .replace(/[\s_]+/g, '_');

// named returns the entry with a name. A production name wins over an alias, and strains share their common name.
function named(list, name) {
  const wanted = folded(name);
  if (wanted === '') return undefined;

  const namesOf = [
    (s) => [s.name],
    (s) => s.aliases ?? [],
    (s) => [s.display_name],
    (s) => [s.common_name, s.taxon_id],
  ];

  for (const names of namesOf) {
    const found = list.find((entry) => names(entry).some((one) => folded(one) === wanted));
    if (found) return found;
  }
  return undefined;
}

const unlisted = (name) => withDisplayName({name});

/** currentSpecies resolves to the entry for a name. The default is the last choice, human, or the first species. */
export async function currentSpecies(name = query.get('species')) {
  const known = embeddedSpecies(name);
  if (known) return known;

  const list = await allSpecies();
  const given = name?.trim();
  if (given) return named(list, given) ?? unlisted(given);

  const last = recall(REMEMBERED);
  return named(list, last) ?? named(list, 'homo_sapiens') ?? list[0] ?? unlisted(last ?? 'homo_sapiens');
}

const embedded = pageSpecies.map(withDisplayName);

// embeddedSpecies returns the result of currentSpecies if the page itself has it. The server has chosen that entry by
// the page's address. An alias from elsewhere may fit another species better.
function embeddedSpecies(name) {
  const wanted = name?.trim() || recall(REMEMBERED);
  const isServersChoice = (wanted ?? '') === (query.get('species') ?? '').trim();

  return embedded.find((entry) => isServersChoice || entry.name === wanted);
}

/** likelySpecies returns at once the production name that currentSpecies will probably find. It may be undefined. */
export function likelySpecies() {
  const given = query.get('species')?.trim();
  const name = embeddedSpecies(given)?.name ?? (given || recall(REMEMBERED) || 'homo_sapiens');

  return /^[a-z0-9]+(_[a-z0-9]+)+$/.test(name) ? name : undefined;
}

/** lacks reports whether a kind of database, such as variation, is known not to be loaded for a species. */
export const lacks = (species, kind) => Array.isArray(species?.groups) && !species.groups.includes(kind);

let shown;

/** shownSpecies resolves to the species that the page is about. */
export async function shownSpecies() {
  const initial = await currentSpecies();
  return shown ?? initial;
}

/** showSpecies makes the header's search box and the links to other pages use a species. */
export function showSpecies(species) {
  shown = species;

  const field = $('find-species');
  if (field) {
    field.value = species.name;
    const isNamed = species.name !== 'homo_sapiens' && species.display_name.length <= LONGEST_IN_BOX;
    field.form.elements.find.placeholder = `${isNamed ? `${species.display_name}: gene` : 'Gene, variant'} or position`;
  }

  for (const link of document.querySelectorAll('a[data-keeps-species]')) {
    const address = new URL(link.href);
    address.searchParams.set('species', species.name);
    link.href = address;
  }
}

// A select with the attribute data-short names the assembly only where the name alone is ambiguous.
function optionFor(species, list, isShort) {
  const isAmbiguous = () => list.some((other) => other !== species && other.display_name === species.display_name);
  const namesAssembly = species.assembly && (!isShort || isAmbiguous());

  const label = namesAssembly ? `${species.display_name} (${species.assembly})` : species.display_name;
  return el('option', {value: species.name}, label);
}

/** chooseSpecies fills a select and resolves to the selected entry. It calls onChange with each later choice. */
export async function chooseSpecies(select, onChange) {
  const first = await currentSpecies();
  const all = await allSpecies();
  const list = all.some((entry) => entry.name === first.name) ? all : [first, ...all];

  select.replaceChildren(...list.map((species) => optionFor(species, list, 'short' in select.dataset)));
  select.value = first.name;
  showSpecies(first);

  select.addEventListener('change', () => {
    const species = list[select.selectedIndex];
    remember(REMEMBERED, species.name);
    showSpecies(species);

    const address = new URL(location.href);
    address.searchParams.set('species', species.name);
    history.replaceState(history.state, '', address);

    onChange?.(species);
  });
  return first;
}
