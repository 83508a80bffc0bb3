// Loads the proteins whose amino acids the tracks show.
import {request} from '../shared/api.js';
import {codingLength} from '../pictures/codons.js';
import {locationOf} from '../pictures/tiles.js';

const tailLength = 12; // bases at the end of a CDS that are compared with the genome

async function lettersOf(call) {
  const response = await request(call);
  return typeof response?.seq === 'string' ? response.seq.toUpperCase() : '';
}

/** Proteins holds the proteins of a species, by the ID of their transcript. */
export class Proteins {
  #entries = new Map();

  constructor(species) {
    this.species = species;
  }

  /** call returns the request for a transcript's protein. A gene may have the same ID as its transcript. */
  call({id}, type = 'protein') {
    const params = {id, species: this.species.name, object_type: 'transcript', type};
    return {endpoint: 'sequence_id', params};
  }

  /** load fetches a transcript's protein once. Failures are reported by read. */
  load(transcript) {
    const entry = this.#entries.get(transcript.id) ?? {};
    this.#entries.set(transcript.id, entry);

    entry.done ??= this.#fetch(transcript).then(
      (found) => (entry.found = found),
      (error) => (entry.found = {state: 'failed', error}),
    );
    return entry.done;
  }

  /** read returns {state, error, letters}. state is ready, loading, failed, or edited if the codons have no place. */
  read(transcript) {
    return this.#entries.get(transcript.id)?.found ?? {state: 'loading'};
  }

  /** forgetFailures lets the next load fetch the failed proteins again. */
  forgetFailures() {
    for (const [id, entry] of this.#entries) {
      if (entry.found?.error) this.#entries.delete(id);
    }
  }

  async #fetch(transcript) {
    const letters = await lettersOf(this.call(transcript));
    const isComplete = codingLength(transcript.coding) === 3 * (letters.length + 1);

    const fits = isComplete || (await this.#followsGenome(transcript));
    return fits ? {state: 'ready', letters} : {state: 'edited'};
  }

  // followsGenome reports whether no edit shifts the bases of a CDS. A poly(A) tail may complete its stop codon.
  async #followsGenome(transcript) {
    const length = codingLength(transcript.coding);
    const cds = await lettersOf(this.call(transcript, 'cds'));
    if (cds.length <= length) return cds.length === length;

    const {start, end, strand} = transcript.coding.at(-1);
    const tail =
      strand < 0
        ? {start, end: Math.min(end, start + tailLength - 1)}
        : {start: Math.max(start, end - tailLength + 1), end};

    const region = `${locationOf(transcript.region, tail)}:${strand}`;
    const bases = await lettersOf({endpoint: 'sequence_region', params: {species: this.species.name, region}});
    return cds.slice(0, length).endsWith(bases);
  }
}
