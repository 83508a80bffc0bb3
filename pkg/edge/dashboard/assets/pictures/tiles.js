// Loads features in tiles. A tile's size is a power of two, and its position a multiple of that size. All visitors
// therefore send the same requests, and share cache entries. This module does not use the DOM.
import {number, objects} from '../shared/values.js';

const mostKept = 32; // tiles in memory, for each layer

/** lengthOf returns the number of bases in an interval {start, end}. */
export const lengthOf = (interval) => interval.end - interval.start + 1;

/** locationOf writes an interval as the API reads it. */
export const locationOf = (name, interval) => `${name}:${interval.start}-${interval.end}`;

/** overlaps reports whether a feature touches an interval. */
export const overlaps = (feature, interval) => feature.end >= interval.start && feature.start <= interval.end;

/**
 * cover returns the tiles of a size that cover an interval. Each tile includes the first base of the next, because
 * /overlap finds an insertion only if both of its neighbours are in the request.
 */
export function cover(interval, size, sequenceLength) {
  const first = Math.floor((interval.start - 1) / size);
  const last = Math.floor((Math.min(interval.end, sequenceLength) - 1) / size);

  const tiles = [];
  for (let i = first; i <= last; i++) {
    tiles.push({start: i * size + 1, end: Math.min((i + 1) * size + 1, sequenceLength)});
  }
  return tiles;
}

// keyOf is the same for the copies of a feature in several tiles. An exon is a feature of each of its transcripts.
const keyOf = (v) => JSON.stringify([v.feature_type, v.id, v.Parent, v.start, v.end]);

// unique returns one copy of each item of some tiles.
function unique(tiles) {
  const all = new Map();
  for (const tile of tiles) tile.items.forEach((item, key) => all.set(key, item));
  return [...all.values()];
}

/** splitAtOrigin returns a feature of the API, or its two parts if it crosses the origin of a circular sequence. */
export function splitAtOrigin(item, sequenceLength) {
  const crosses = number(item.start) > number(item.end) + 1; // an insertion starts at its end + 1
  if (!crosses) return [item];

  const parts = [
    {...item, end: sequenceLength},
    {...item, start: 1},
  ];
  return number(item.strand) < 0 ? parts.reverse() : parts; // from 5′ to 3′
}

// allowedSize returns the largest tile size below the limit that an error names, or NaN.
function allowedSize(error) {
  const limit = /maximum allowed length of (\d+)/.exec(error.message)?.[1];
  return 2 ** Math.floor(Math.log2(limit - 1));
}

/** Tiles holds the tiles of one layer on one sequence. */
export class Tiles {
  #tiles = new Map(); // by start and end, least recently used first
  #largest;
  #merged = {tiles: []};

  /** onChange runs when a tile has arrived or failed, whoever asked for it. */
  onChange = () => {};

  /**
   * layer has sizes (of tiles, ascending), mostTiles (the widest view, in tiles) and convert (from the API's items to
   * features). fetchTile resolves to the items of a tile.
   */
  constructor(layer, sequenceLength, fetchTile) {
    this.layer = layer;
    this.sequenceLength = sequenceLength;
    this.fetchTile = fetchTile;
    this.#largest = layer.sizes.at(-1);
  }

  /** widest is the length of the longest interval that is loaded. */
  get widest() {
    return this.#largest * this.layer.mostTiles;
  }

  /** cover returns the tiles of an interval, or none if it is too long. */
  cover(interval) {
    if (lengthOf(interval) > this.widest) return [];
    return cover(interval, this.#sizeFor(interval), this.sequenceLength);
  }

  /** load fetches the missing tiles of an interval. Failures are reported by read. */
  async load(interval) {
    const size = this.#sizeFor(interval);
    await Promise.all(this.cover(interval).map((place) => this.#fetch(place, size).then(this.onChange)));

    const serverWantsSmallerTiles = this.#sizeFor(interval) < size;
    if (serverWantsSmallerTiles) await this.load(interval);
  }

  /**
   * read returns {state, error, items, features} with all that has arrived of an interval's tiles. state is ready,
   * loading, failed or too long.
   */
  read(interval) {
    if (lengthOf(interval) > this.widest) return {state: 'too long', items: [], features: []};

    const wanted = this.cover(interval).map((place) => this.#tiles.get(locationOf('', place)));
    const arrived = wanted.filter((tile) => tile?.items);
    const {items, features} = this.#merge(arrived);

    // If another tile has items, the layer is loaded, and such a tile is only empty.
    const isEmpty = (tile) => tile?.error?.notLoaded && items.length > 0;
    const error = wanted.find((tile) => tile?.error && !isEmpty(tile))?.error;
    if (error) return {state: 'failed', error, items, features};

    const isReady = wanted.every((tile) => tile?.items || isEmpty(tile));
    return {state: isReady ? 'ready' : 'loading', items, features};
  }

  /** forgetFailures lets the next load fetch the failed tiles again. */
  forgetFailures() {
    for (const [key, tile] of this.#tiles) {
      if (tile.error) this.#tiles.delete(key);
    }
  }

  #sizeFor(interval) {
    const fitting = this.layer.sizes.find((size) => lengthOf(interval) <= 4 * size);
    return Math.min(fitting ?? Infinity, this.#largest);
  }

  #fetch(place, size) {
    const key = locationOf('', place);
    const tile = this.#tiles.get(key) ?? {};

    this.#tiles.delete(key);
    this.#tiles.set(key, tile);
    if (this.#tiles.size > mostKept) this.#tiles.delete(this.#tiles.keys().next().value);

    tile.done ??= this.fetchTile(place).then(
      (items) => {
        tile.items = new Map(objects(items).map((item) => [keyOf(item), item]));
      },
      (error) => {
        if (allowedSize(error) < size) this.#largest = Math.min(this.#largest, allowedSize(error));
        else tile.error = error;
      },
    );
    return tile.done;
  }

  // merge remembers its last result, because a drag reads the same tiles for each frame.
  #merge(tiles) {
    const last = this.#merged;
    const same = last.items && last.tiles.length === tiles.length && tiles.every((tile, i) => tile === last.tiles[i]);
    if (same) return last;

    const items = unique(tiles);
    const features = this.layer.convert(items.flatMap((item) => splitAtOrigin(item, this.sequenceLength)));
    this.#merged = {tiles, items, features};
    return this.#merged;
  }
}
