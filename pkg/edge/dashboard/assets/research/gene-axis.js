// The scale of a gene's picture, which runs from 5′ to 3′ and has short introns.
import {clamp} from '../shared/values.js';

const flank = 75; // bases beside an exon whose variants are listed

// A base belongs to the first of these kinds that covers it. Each says how long a stretch of n bases is drawn.
const whole = (n) => n;
const otherExon = (n) => Math.min(n, 4 * Math.sqrt(n)); // a retained intron would fill the picture
const beside = (n) => 0.4 * n;
const intron = (n) => Math.min(n, 20);

// stretchesOf returns the {start, end, kind} of an interval's parts. layers is a list of [kind, intervals].
function stretchesOf(interval, layers) {
  const changes = new Map([[interval.end + 1, []]]); // by position: how many intervals of each layer begin or end

  function change(position, layer, by) {
    if (!changes.has(position)) changes.set(position, []);
    changes.get(position)[layer] = (changes.get(position)[layer] ?? 0) + by;
  }
  layers.forEach(([, intervals], layer) => {
    for (const {start, end} of intervals) {
      change(start, layer, 1);
      change(end + 1, layer, -1);
    }
  });

  const depths = layers.map(() => 0);
  const stretches = [];
  let start = interval.start;

  for (const position of [...changes.keys()].sort((a, b) => a - b)) {
    const kind = layers[depths.findIndex((depth) => depth > 0)]?.[0] ?? intron;
    if (stretches.at(-1)?.kind === kind) stretches.at(-1).end = position - 1;
    else if (position > start) stretches.push({start, end: position - 1, kind});

    changes.get(position).forEach((by, layer) => (depths[layer] += by));
    start = Math.max(start, position);
  }
  return stretches;
}

/** Axis maps positions to a line. The exons of the main transcript, and all coding parts, keep their length on it. */
export class Axis {
  #stretches;
  #isReverse;
  length = 0;

  /** A transcript has exons, coding and strand. */
  constructor(gene, main, transcripts) {
    const coding = transcripts.flatMap((t) => t.coding);
    const exons = transcripts.flatMap((t) => t.exons);
    const kept = coding.length > 0 ? [...main.exons, ...coding] : exons;
    const flanks = kept.map(({start, end}) => ({start: start - flank, end: end + flank}));

    this.#isReverse = main.strand < 0;
    this.#stretches = stretchesOf({start: gene.start - flank, end: gene.end + flank}, [
      [whole, kept],
      [beside, flanks],
      [otherExon, exons],
    ]);

    for (const stretch of this.#stretches) {
      stretch.from = this.length;
      stretch.length = stretch.kind(stretch.end - stretch.start + 1);
      this.length += stretch.length;
    }
  }

  // stretchAt returns the stretch that has a position, or the nearest one.
  #stretchAt(position) {
    let [low, high] = [0, this.#stretches.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#stretches[middle].end < Math.floor(position)) low = middle + 1;
      else high = middle;
    }
    return this.#stretches[low];
  }

  #at(position) {
    const {start, end, from, length} = this.#stretchAt(position);
    const at = from + length * clamp((position - start) / (end - start + 1), 0, 1);
    return this.#isReverse ? this.length - at : at;
  }

  /** span returns the {start, end} of an interval on the line. */
  span({start, end}) {
    const ends = [this.#at(start), this.#at(end + 1)];
    return {start: Math.min(...ends), end: Math.max(...ends)};
  }

  /** place returns where a variant's first base is, or its first one near an exon. isCrowded marks a short stretch. */
  place({start, end}) {
    const first = Math.min(start, end); // an insertion ends before it starts
    const stretch = this.#stretchAt(first);
    const leavesIntron = stretch.kind === intron && end > stretch.end;

    const at = this.#at((leavesIntron ? stretch.end + 1 : first) + 0.5);
    return {at, isCrowded: stretch.kind === intron || stretch.kind === otherExon};
  }
}
