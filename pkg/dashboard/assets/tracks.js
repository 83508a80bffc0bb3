// The panel with the tracks of a sequence, which loads tiles as the reader moves.
import {offline, pageLink, request} from './api.js';
import {panel} from './panel.js';
import {button, choice} from './picture-controls.js';
import {count, facts, number} from './picture-data.js';
import {fromOverlap} from './picture-features.js';
import {fullLegend, letterWidth} from './picture-track-drawing.js';
import {browse} from './picture-tracks.js';
import {Figure} from './picture.js';
import {hasVariants, isSample, refuseMissing} from './result.js';
import {Tiles, lengthOf, locationOf} from './tiles.js';

const settleTime = 200; // milliseconds without a movement before tiles are fetched
const mostBases = 200; // a longer view has no track of bases

const overlap = (feature) => (species, region) => ({endpoint: 'overlap_region', params: {species, region, feature}});

// A tile has only its own exons of a transcript.
const transcriptsOf = (items) => fromOverlap(items).map((f) => ({exons: [], coding: [], ...f, tiled: true}));

// The largest tile is below the default limit of /overlap, which is 5 million bases. Human has a known variant every
// few bases, so their tiles are small.
const layers = {
  bases: {
    title: 'Bases',
    sizes: [2 ** 12],
    mostTiles: 1,
    call: (species, region) => ({endpoint: 'sequence_region', params: {species, region}}),
    itemsOf: (response, place) => [{...place, letters: String(response.seq ?? '')}],
    convert: (items) => items,
  },
  gene: {title: 'Genes', sizes: [2 ** 20, 2 ** 22], mostTiles: 16, call: overlap('gene'), convert: fromOverlap},
  regulatory: {
    title: 'Regulatory features',
    database: 'funcgen',
    namedRows: 2,
    sizes: [2 ** 18],
    mostTiles: 4,
    call: overlap('regulatory'),
    convert: fromOverlap,
  },
  variation: {
    title: 'Known variants',
    database: 'variation',
    namedRows: 2,
    sizes: [2 ** 13],
    mostTiles: 4,
    call: overlap('variation'),
    convert: fromOverlap,
  },
  transcript: {
    title: 'Transcripts',
    sizes: [2 ** 17],
    mostTiles: 4,
    call: overlap(['cds', 'exon', 'transcript']),
    convert: transcriptsOf,
  },
};

/** openSequence resolves to {name, length, tiles, calls}. tiles has the Tiles of each layer that the server has. */
export async function openSequence(species, name) {
  const about = {endpoint: 'info_assembly_region', params: {species: species.name, region_name: name}};
  const [info, withVariants] = await Promise.all([request(about), hasVariants(species)]);
  const length = number(info.length);

  const callOf = (layer, place) => layer.call(species.name, locationOf(name, place));
  async function fetchTile(layer, place) {
    const response = await request(callOf(layer, place), {onResponse: refuseMissing(layer.database)});
    return layer.itemsOf?.(response, place) ?? response;
  }

  const loaded = {variation: withVariants, funcgen: species.groups?.includes('funcgen')};
  const tiles = {};
  for (const [type, layer] of Object.entries(layers)) {
    if (layer.database && !loaded[layer.database]) continue;
    tiles[type] = new Tiles(layer, length, (place) => fetchTile(layer, place));
  }

  const calls = (type, interval) => tiles[type].cover(interval).map((place) => callOf(layers[type], place));
  return {name, length, tiles, calls};
}

// remarkOf says why a track is incomplete. It returns undefined for a complete track.
function remarkOf({state, error}, tiles) {
  switch (state) {
    case 'loading':
      return 'loading…';
    case 'too long':
      return `zoom in to ${count(tiles.widest, 'base')} to see all`;
    case 'failed':
      if (error.notStored) return 'not stored in this mirror';
      return error.notLoaded ? 'not loaded on this server' : `failed: ${error.message}`;
  }
}

// linkOf returns the link to a feature's page, if it has one.
function linkOf(species, feature) {
  const {type, id, parent} = feature;
  const subject = {gene: {gene: id}, transcript: {gene: parent, transcript: id}, variation: {variant: id}}[type];
  return subject && {href: pageLink({...subject, species: species.name}), label: 'Open its page'};
}

/** TileSource is the source of a picture of tracks. See browse in picture-tracks.js. */
class TileSource {
  legend = fullLegend;
  #timer;

  constructor(sequence, options, owner) {
    const {species, interval, highlight, ownTranscripts} = options;
    this.opened = sequence;
    this.options = options;
    this.panel = owner;

    this.sequence = sequence.name;
    this.bounds = {start: 1, end: sequence.length};
    this.home = {...interval, label: 'Reset'};
    this.highlight = highlight;
    this.link = (feature) => linkOf(species, feature);

    const absent = Object.keys(layers).filter((type) => !sequence.tiles[type]);
    this.notes = absent.map((type) => `${layers[type].title} are not loaded on this server.`);
    if (highlight) this.notes.unshift(`Red lines mark ${highlight.label}.`);

    this.transcripts = choice('Transcripts', ['canonical', 'all'], () => this.redraw(), ownTranscripts ? 1 : 0);
    this.retry = button('Try again', () => this.loadAgain(), {hidden: true, 'data-retry': true});
    this.controls = [this.transcripts, this.retry];
  }

  /** show returns the picture, and starts to load its tiles. */
  show(title, container) {
    const open = (redraw) => browse(this, redraw);
    this.figure = new Figure([{title, open}], container, isSample());

    for (const tiles of Object.values(this.opened.tiles)) tiles.onChange = () => this.redraw();
    this.load();
    return this.figure.element;
  }

  redraw() {
    this.figure.draw();
  }

  types() {
    const showsBases = lengthOf(this.interval) <= mostBases;
    return Object.keys(this.opened.tiles).filter((type) => type !== 'bases' || showsBases);
  }

  tracks(interval) {
    this.interval = interval;

    const tracks = this.types().map((type) => {
      const tiles = this.opened.tiles[type];
      const found = tiles.read(interval);
      const failed = found.state === 'failed' && !found.error.notLoaded && !(found.error.notStored && offline);
      const {title, namedRows} = layers[type];
      return {type, title, namedRows, features: found.features, remark: remarkOf(found, tiles), failed};
    });

    this.retry.hidden = !tracks.some((track) => track.failed);
    return tracks.map((track) => (track.type === 'transcript' ? this.chosenTranscripts(track) : track));
  }

  // The page's own transcripts need no tiles, so they also show in a gene that is too long for tiles.
  chosenTranscripts(track) {
    const own = this.options.ownTranscripts ?? [];
    const ownIDs = new Set(own.map((f) => f.id));
    const all = [...own, ...track.features.filter((f) => !ownIDs.has(f.id))];

    if (this.transcripts.control.value === 'all') return {...track, features: all};
    return {...track, title: 'Canonical transcripts', features: all.filter((f) => f.canonical)};
  }

  moved(interval) {
    this.figure.element.ariaBusy = 'true';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.load();
      this.options.onMove?.(interval);
    }, settleTime);
  }

  async load() {
    const {start, end} = this.interval;
    const types = this.types();
    this.figure.element.ariaBusy = 'true';
    this.panel.showCalls(...types.flatMap((type) => this.opened.calls(type, {start, end}).slice(0, 1)));

    await Promise.all(types.map((type) => this.opened.tiles[type].load({start, end})));

    const stillInView = this.interval.start === start && this.interval.end === end;
    if (stillInView) this.figure.element.ariaBusy = 'false';
  }

  loadAgain() {
    for (const tiles of Object.values(this.opened.tiles)) tiles.forgetFailures();
    this.figure.frame.focus();
    this.load();
    this.redraw();
  }
}

/**
 * tracksPanel returns the panel. Options:
 *
 *   species, interval   the species' entry, and the first interval in view
 *   open()              resolves to the result of openSequence
 *   highlight           an interval to mark, with a label (optional)
 *   ownTranscripts      features that are drawn at any zoom (optional)
 *   onMove(interval)    runs when the view has come to rest (optional)
 */
export function tracksPanel(options) {
  const {species} = options;

  async function load(p) {
    const sequence = await options.open();
    const title = facts(species.display_name, species.assembly, `sequence ${sequence.name}`);
    return new TileSource(sequence, options, p).show(title, p.body);
  }
  return panel({id: 'tracks', title: 'Tracks', species, load});
}

/** flanked returns an interval with some room around it. For a few bases, their letters fit on the screen. */
export function flanked({start, end}) {
  const letters = Math.min(100, document.getElementById('main').clientWidth / (1.5 * letterWidth));
  const length = lengthOf({start, end});
  const flank = Math.floor(Math.max(length / 20, (letters - length) / 2));
  return {start: start - flank, end: end + flank};
}
