// The panel with the tracks of a sequence, which loads tiles as the reader moves.
import {offline, pageLink, request} from '../shared/api.js';
import {$, button} from '../shared/base.js';
import {isSample} from './links.js';
import {panel} from '../shared/panel.js';
import {choice} from '../pictures/picture-controls.js';
import {count, facts, number} from '../shared/values.js';
import {fromOverlap} from '../pictures/picture-features.js';
import {letterWidth} from '../pictures/picture-track-shapes.js';
import {browse} from '../pictures/picture-tracks.js';
import {Figure} from '../pictures/picture.js';
import {Proteins} from './proteins.js';
import {hasVariants, requestLoaded} from './result.js';
import {lengthOf, locationOf, overlaps, Tiles} from '../pictures/tiles.js';

const settleTime = 200; // milliseconds without a movement before tiles are fetched
const mostBases = 200; // a longer view has no track of bases
const mostTranslated = 400; // a longer view has no amino acids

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
    const response = await requestLoaded(layer.database, callOf(layer, place));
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
      return `not drawn at this scale: zoom in to ${count(tiles.widest, 'base')} or fewer`;
    case 'edited':
      return 'an edit adds or removes bases of its CDS';
    case 'failed':
      if (error.notStored) return 'not stored in this mirror';
      return error.notLoaded ? 'not loaded on this server' : `failed: ${error.message}`;
  }
}

const canRetry = ({state, error}) => state === 'failed' && !error.notLoaded && !(error.notStored && offline);

// linkOf returns the link to a feature's page, if it has one.
function linkOf(species, feature) {
  const {type, id, parent} = feature;
  const subject = {gene: {gene: id}, transcript: {gene: parent, transcript: id}, variation: {variant: id}}[type];
  return subject && {href: pageLink({...subject, species: species.name}), label: 'Open its page'};
}

/** TileSource is a subject for a Figure, and the source for browse. Its options are those of tracksPanel. */
export class TileSource {
  #timer;

  constructor(sequence, options, owner) {
    const {species, interval, highlight, gene} = options;
    this.title = facts(species.display_name, species.assembly, `sequence ${sequence.name}`);
    this.opened = sequence;
    this.options = options;
    this.panel = owner;
    this.proteins = new Proteins(species);

    this.sequence = sequence.name;
    this.bounds = {start: 1, end: sequence.length};
    this.home = {...interval, label: 'Reset'};
    this.highlight = highlight;
    this.hidesLegend = Boolean(gene);
    this.link = (feature) => linkOf(species, feature);

    const absent = Object.keys(layers).filter((type) => !sequence.tiles[type]);
    this.notes = absent.map((type) => `${layers[type].title} are not loaded on this server.`);

    const choices = gene ? ['canonical', 'all of this gene', 'all'] : ['canonical', 'all'];
    this.transcripts = choice('Transcripts', choices, () => this.refresh(), gene ? 1 : 0);
    this.retry = button('Try again', () => this.loadAgain(), {hidden: true, 'data-retry': true});
    this.controls = [this.transcripts, this.retry];
  }

  /** open returns the view, and starts to load its tiles after the first drawing. */
  open(redraw, figure) {
    this.figure = figure;
    for (const tiles of Object.values(this.opened.tiles)) tiles.onChange = () => this.figure.draw();

    queueMicrotask(() => this.load());
    return browse(this, redraw);
  }

  types() {
    const showsBases = lengthOf(this.interval) <= mostBases;
    return Object.keys(this.opened.tiles).filter((type) => type !== 'bases' || showsBases);
  }

  tracks(interval) {
    this.interval = interval;

    const tracks = this.types().flatMap((type) => {
      const tiles = this.opened.tiles[type];
      const found = tiles.read(interval);
      const {title, namedRows} = layers[type];
      const status = {remark: remarkOf(found, tiles), isLoading: found.state === 'loading', failed: canRetry(found)};
      const track = {type, title, namedRows, features: found.features, ...status};

      const listed = type === 'variation' && found.state === 'too long' && this.options.listedVariants?.();
      if (listed) return {type, title: `${title} in and beside the exons`, namedRows, features: listed};

      if (type === 'gene') return {...track, features: track.features.map((f) => this.setApart(f, f.id))};
      if (type !== 'transcript') return track;
      return this.transcriptTracks(track).map((part) => this.withProteins(part, interval));
    });

    this.retry.hidden = !tracks.some((track) => track.failed);
    return tracks;
  }

  setApart(feature, geneID) {
    const {gene} = this.options;
    return gene && geneID !== gene.id ? {...feature, isNeighbour: true} : feature;
  }

  // transcriptTracks returns the chosen transcripts. On a gene's page, those of other genes have a track of their own.
  transcriptTracks(track) {
    const {gene, ownTranscripts = []} = this.options;
    const wanted = this.transcripts.control.value;
    const chosen = (features, showsAll) => features.filter((f) => showsAll || f.canonical);

    const title = wanted === 'all' ? 'Transcripts' : 'Canonical transcripts';
    const features = chosen(track.features, wanted === 'all').map((f) => this.setApart(f, f.parent));
    if (!gene) return [{...track, title, features}];

    // The gene's own transcripts need no tiles, so they show at any scale. Only a tile has the phase of a coding part.
    const tiled = track.features.filter((f) => f.parent === gene.id);
    const codingOf = new Map(tiled.map((f) => [f.id, f.coding]));
    const withPhase = (f) => (codingOf.has(f.id) ? {...f, coding: codingOf.get(f.id)} : {...f, lacksPhase: true});

    const own =
      ownTranscripts.length > 0
        ? {type: track.type, features: ownTranscripts.map(withPhase), total: ownTranscripts.length}
        : {...track, features: tiled};

    return [
      {...own, id: 'own', title: `Transcripts of ${gene.name}`, features: chosen(own.features, wanted !== 'canonical')},
      {...track, title: `${title} of other genes`, features: features.filter((f) => f.isNeighbour)},
    ];
  }

  // withProteins gives each transcript of a short view its protein. translated lists those that need one.
  withProteins(track, interval) {
    if (lengthOf(interval) > mostTranslated) return track;

    const result = {...track, translated: []};
    result.features = track.features.map((f) => {
      if (f.lacksPhase || !f.coding.some((part) => overlaps(part, interval))) return f;
      result.translated.push(f);

      const found = this.proteins.read(f);
      const isMissing = found.state === 'failed' || found.state === 'edited';
      if (isMissing) result.note ??= `${f.name} is drawn without amino acids (${remarkOf(found)}).`;
      result.failed ||= canRetry(found);

      return {...f, protein: found.letters};
    });
    return result;
  }

  moved(interval, isHome) {
    this.figure.setBusy(true);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.load();
      this.options.onMove?.(interval, isHome);
    }, settleTime);
  }

  async load() {
    const {start, end} = this.interval;
    const types = this.types();
    this.figure.setBusy(true);
    const calls = types.flatMap((type) => this.opened.calls(type, {start, end}).slice(0, 1));
    this.panel.showCalls(...calls);

    const isInView = () => this.interval.start === start && this.interval.end === end;
    const loading = Object.fromEntries(types.map((type) => [type, this.opened.tiles[type].load({start, end})]));

    await loading.transcript;
    const translated = isInView() ? this.tracks({start, end}).flatMap((track) => track.translated ?? []) : [];

    if (translated.length > 0) {
      this.panel.showCalls(...calls, this.proteins.call(translated[0]));
      await Promise.all(translated.map((f) => this.proteins.load(f)));
      this.figure.draw();
    }

    await Promise.all(Object.values(loading));
    if (isInView()) this.figure.setBusy(false);
  }

  refresh() {
    this.load();
    this.figure.draw();
  }

  loadAgain() {
    for (const store of [...Object.values(this.opened.tiles), this.proteins]) store.forgetFailures();
    this.figure.frame.focus();
    this.refresh();
  }
}

/**
 * tracksPanel returns the panel. Options:
 *
 *   species, interval   the species' entry, and the first interval in view
 *   open()              resolves to the result of openSequence
 *   highlight           an interval to mark, with a label (optional)
 *   gene                the {id, name} of the page's gene, from which the others are set apart (optional)
 *   ownTranscripts      that gene's features that are drawn at any zoom (optional)
 *   listedVariants()    that gene's variants as features, for a view that is too long for tiles (optional)
 *   onMove(view, isHome)  runs when the view has come to rest, which may be where it began (optional)
 */
export function tracksPanel(options) {
  async function load(p) {
    const source = new TileSource(await options.open(), options, p);
    return new Figure([source], p.body, isSample()).element;
  }
  return panel({id: 'tracks', title: 'Tracks', load});
}

/** flanked returns an interval with some room around it. For a few bases, their letters fit on the screen. */
export function flanked({start, end}) {
  const letters = Math.min(100, $('main').clientWidth / (1.5 * letterWidth));
  const length = lengthOf({start, end});
  const flank = Math.floor(Math.max(length / 20, (letters - length) / 2));
  return {start: start - flank, end: end + flank};
}
