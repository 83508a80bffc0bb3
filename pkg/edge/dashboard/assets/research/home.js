// Entry point of the home page. It lists the species, and writes the lines for curl, R and Python.
import {fetchCurrent, localSpecies, offline, prefix, release, releaseOf, request} from '../shared/api.js';
import {$, copyButton, el} from '../shared/base.js';
import {allSpecies, currentSpecies, mostUsed} from '../shared/species.js';

const SHOWN_SPECIES = 4;
const CONTENTS = {core: 'genes', variation: 'variants', funcgen: 'regulation'};
const MARTS = ['ensembl', 'plants_mart', 'fungi_mart', 'metazoa_mart', 'protists_mart'];

const localEntry = (name) => localSpecies.find((entry) => entry.name === name);
const isMirrored = (name) => localSpecies.length > 0 && !localEntry(name);

function speciesRow({name, display_name, assembly, groups}) {
  const own = releaseOf(name);
  const version = [assembly, own && own !== release && `release ${own}`].filter(Boolean).join(', ');
  const contents = Object.keys(CONTENTS).flatMap((group) => (groups?.includes(group) ? CONTENTS[group] : []));

  const title = el('span', {}, el('strong', {}, display_name), ' ', version);
  return el('li', {}, title, ' ', el('span', {class: 'soft'}, isMirrored(name) ? 'mirrored' : contents.join(', ')));
}

async function showData() {
  const rank = ({name}) => (localEntry(name) ? -1 : [...mostUsed.keys(), name].indexOf(name));
  const sorted = (await allSpecies()).toSorted((a, b) => rank(a) - rank(b));
  const rows = sorted.map((s) => speciesRow({...s, ...localEntry(s.name), display_name: s.display_name}));
  const rest = rows.splice(SHOWN_SPECIES);

  const held = $('held');
  held.replaceChildren(el('ul', {}, ...rows));
  if (rest.length === 0) return;

  const summary = el('summary', {}, `and ${rest.length.toLocaleString('en')} more`);
  held.append(el('details', {}, summary, el('ul', {tabindex: 0, 'aria-label': 'More species'}, ...rest)));
}

const lines = $('lines');
const address = lines.dataset.address || location.origin + prefix;

function codeRow(language, ...code) {
  const [before, after] = code.join('\n').split(address);

  return el(
    'div',
    {class: 'code-row', 'data-language': language},
    el('h3', {}, language),
    el('pre', {tabindex: 0}, before, el('b', {}, address), after),
    copyButton('Copy', code.join('\n')),
  );
}

// martRow asks the marts, because biomaRt takes a dataset only by the name that its mart lists.
async function martRow() {
  const {name} = await currentSpecies(lines.dataset.species);
  const abbreviation = name.replace(/([^_])[^_]*_/g, '$1');

  for (const mart of MARTS) {
    const call = {endpoint: 'biomart_metadata', params: {type: 'datasets', mart}, accept: 'text/plain'};
    const listed = (await request(call).catch(() => '')).match(/(?<=^TableSet\t)\S+/gm);
    if (!listed) continue;

    const datasetOf = (start) => listed.find((dataset) => dataset.startsWith(`${start}_`));
    const dataset = datasetOf(name) ?? datasetOf(abbreviation) ?? listed[0];

    // biomaRt appends its own port to the host. After /mart, the server ignores it.
    const {port, pathname} = new URL(address);
    const host = port === '' && pathname === '/' ? address : `${address}/mart`;

    const opening = `mart <- useMart("${mart}", ${JSON.stringify(dataset)},`;
    return codeRow('R', 'library(biomaRt)', opening, `                host = "${host}")`);
  }
}

async function showLines() {
  const {path} = lines.dataset;
  const isMissing = offline && !(await fetchCurrent(prefix + path).catch(() => ({}))).ok;
  const url = address + (isMissing ? '/info/ping' : path);

  const curl = codeRow('curl', `curl -L ${/^[\w.:/%-]+$/.test(url) ? url : `'${url.replaceAll("'", '%27')}'`}`);
  const python = codeRow('Python', 'import requests', `url = "${url}"`, 'print(requests.get(url).json())');
  const r = 'mart' in lines.dataset && (await martRow());

  lines.append(curl, r || '', python);
  lines.removeAttribute('aria-busy');
}

const exampleCells = {
  annotation([v]) {
    const all = v.transcript_consequences;
    const c = all.find(({hgvsp}) => hgvsp) ?? all.find(({hgvsc}) => hgvsc) ?? all[0]; // a nearby gene has no change
    const variant = `${v.seq_region_name}:${v.start} ${v.allele_string.replace('-/', 'ins').replace('/', '>')}`;
    return [
      variant,
      c.gene_symbol ?? c.gene_id,
      decodeURIComponent(c.hgvsp ?? c.hgvsc ?? '').replace(/^.*:|[A-Z]..(fs).*/g, '$1'),
    ];
  },
  conversion: (gene) => [gene.display_name, gene.id],
  export: (gene) => [gene.display_name, gene.seq_region_name, gene.biotype.replaceAll('_', ' ')],
};

// A card's example is the server's own answer.
async function showExample(table) {
  const response = await fetchCurrent(prefix + table.dataset.path, {headers: {Accept: 'application/json'}});
  const cells = exampleCells[table.dataset.job](await response.json());
  if (!response.ok) table.remove();
  table.rows[1].replaceChildren(...cells.map((cell) => el('td', {}, cell)));
}

for (const table of document.querySelectorAll('[data-job]')) showExample(table).catch(() => table.remove());
showData();
showLines();
