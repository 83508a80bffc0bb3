// The page of an interval. Its address, heading and lists follow the view of the tracks.
import {pageLink} from '../shared/api.js';
import {$, el} from '../shared/base.js';
import {panel} from '../shared/panel.js';
import {certainPlace} from '../shared/place.js';
import {choice} from '../pictures/picture-controls.js';
import {count, grouped, number, strandName, text, words} from '../shared/values.js';
import {table} from './result-table.js';
import {listVariants} from './result-variants.js';
import {
  addPanels,
  addTabs,
  dataFact,
  fastaLink,
  notice,
  placeName,
  search,
  sequenceView,
  setHeading,
  setParameter,
  showFacts,
  startPage,
  subjectOf,
  withoutSource,
} from './result.js';
import {lengthOf, locationOf, overlaps, splitAtOrigin} from '../pictures/tiles.js';
import {flanked, openSequence, tracksPanel} from './tracks.js';

const longestShown = 1_000_000; // bases of a sequence in the page
const longestSaved = 10_000_000; // the default limit of /sequence
const longestListed = 5_000_000; // the default limit of /overlap
const longestMarked = 19; // a shorter interval is shown with flanks

const form = $('go-to');
const species = await startPage();
form.elements.species.value = species.name;

let sequence; // the result of openSequence
let interval; // the interval that the lists describe
let isReverse; // the strand of the tab Sequence

// located writes the interval for the address and for /sequence.
const located = () => locationOf(sequence.name, interval) + (isReverse ? ':-1' : '');

const opening = panel({id: 'summary', title: 'Interval', bare: true, load});
addPanels(opening);

async function load(p) {
  const wanted = await readInterval(subjectOf('interval'), p.signal);
  sequence = await openSequence(species, wanted.name);
  interval = clip(wanted);
  isReverse = wanted.isReverse;
  showPlace();

  const lists = [
    panel({id: 'genes', title: 'Genes', lazy: true, load: listGenes}),
    sequencePanel(),
    sequence.tiles.variation && panel({id: 'variants', title: 'Variants', lazy: true, load: listOwnVariants}),
  ].filter(Boolean);

  // The flanks of a short interval are only for the eye, so Reset returns to the interval without them.
  const opened = interval;
  const isShort = lengthOf(interval) <= longestMarked;
  const tracks = tracksPanel({
    species,
    open: async () => sequence,
    interval: isShort ? flanked(interval) : interval,
    highlight: isShort && {...interval, label: placeName(sequence.name, interval)},
    onMove: (view, isHome) => moveTo(isHome ? opened : view, lists),
  });

  opening.element.replaceWith(...wanted.notes.map((note) => notice(note)));
  addPanels(tracks);
  addTabs(lists, sequence.tiles.variation ? [] : ['variants']);
  return [];
}

// readInterval resolves to {name, start, end, isReverse, notes}. /search gives the sequence's own name, which the tiles
// need, and leaves out the strand.
async function readInterval(typed, signal) {
  const found = typed && (await search(species, typed, signal));
  const notes = found?.notes ?? [];
  const result = found?.results?.find(({type}) => type === 'interval');
  const location = found ? text(result?.id) : typed;
  if (!location) {
    const advice = 'Write a sequence’s name and two positions, as in NAME:1,000-2,000.';
    throw new Error([`“${typed}” is not an interval of ${species.display_name}.`, ...notes, advice].join(' '));
  }

  const {sequence: name, start, end} = certainPlace(location) ?? {sequence: location, start: 1, end: Infinity};
  return {name, start, end, isReverse: certainPlace(typed)?.strand === -1, notes};
}

function clip({start, end}) {
  if (start > end) throw new Error('The interval starts after its end. Write the lower position first.');
  if (start > sequence.length) throw new Error(`Sequence ${sequence.name} ends at ${grouped(sequence.length)}.`);
  return {start: Math.max(1, start), end: Math.max(1, Math.min(end, sequence.length))};
}

function showPlace() {
  setHeading(placeName(sequence.name, interval), species);
  showFacts([
    ['Length', count(lengthOf(interval), 'base')],
    ['Sequence', isReverse && 'Reverse strand'],
    dataFact(species),
  ]);

  const field = form.elements.interval;
  if (field !== document.activeElement) field.value = located();
}

function moveTo(view, lists) {
  interval = view;
  setParameter('interval', located());
  showPlace();
  for (const list of lists) list.outdate();
}

// listGenes reads the tiles of the tracks, so it sends no request of its own.
async function listGenes(p) {
  const listed = interval;
  const tiles = sequence.tiles.gene;

  const params = {species: species.name, region: locationOf(sequence.name, listed), feature: 'gene'};
  const fitsOneCall = lengthOf(listed) <= longestListed;
  p.showCalls(...(fitsOneCall ? [{endpoint: 'overlap_region', params}] : sequence.calls('gene', listed).slice(0, 1)));

  tiles.forgetFailures();
  await tiles.load(listed);
  const {state, error, items} = tiles.read(listed);
  if (error) throw error;
  if (state === 'too long') return tooLongToList(tiles.widest);

  const isListed = (gene) => splitAtOrigin(gene, sequence.length).some((part) => overlaps(part, listed));
  const genes = items.filter(isListed).sort((a, b) => number(a.start) - number(b.start));
  p.setCount(genes.length);
  if (genes.length === 0) return notice(`No gene lies in ${placeName(sequence.name, listed)}.`);

  const columns = [
    {
      name: 'Gene',
      text: (v) => text(v.external_name) || text(v.id),
      href: (v) => pageLink({gene: text(v.id), species: species.name}),
    },
    {name: 'Stable ID', text: (v) => text(v.id)},
    {name: 'Biotype', text: (v) => words(v.biotype)},
    {name: 'Start', numeric: true, text: (v) => grouped(number(v.start))},
    {name: 'End', numeric: true, text: (v) => grouped(number(v.end))},
    {name: 'Strand', text: (v) => strandName(number(v.strand)).replace(' strand', '')},
    {name: 'Description', text: (v) => withoutSource(v.description)},
  ];
  const saved = columns.toSpliced(3, 0, {name: 'Chromosome', text: () => sequence.name});
  return table('gene', genes, columns, {saved, subject: params.region});
}

function tooLongToList(limit) {
  const tables = el('a', {href: pageLink({page: 'tables', species: species.name})}, 'save a table');
  return notice(`Genes are listed for up to ${count(limit, 'base')}. Zoom in, or `, tables, '.');
}

function sequencePanel() {
  const made = panel({id: 'sequence', title: 'Sequence', lazy: true, load: showSequence});
  const strands = choice('Strand', ['forward', 'reverse'], change, Number(isReverse));

  function change() {
    isReverse = strands.control.value === 'reverse';
    setParameter('interval', located());
    showPlace();
    made.run();
  }

  made.body.before(el('p', {class: 'choices'}, strands));
  return made;
}

async function showSequence(p) {
  const region = located();
  const call = {endpoint: 'sequence_region', params: {species: species.name, region}};

  if (lengthOf(interval) <= longestShown) return sequenceView(p, call, region);
  if (lengthOf(interval) > longestSaved) {
    p.showCalls();
    return notice(`A sequence can be saved for up to ${count(longestSaved, 'base')}. Zoom in to get it.`);
  }

  p.showCalls({...call, accept: 'text/x-fasta'});
  const saveLink = fastaLink(call, region, 'Save FASTA', {role: 'link', 'data-export': true});
  return notice(`The page shows up to ${count(longestShown, 'base')}. `, saveLink, '.');
}

function listOwnVariants(p) {
  return listVariants(p, species, sequence.name, interval);
}
