// Loads the proteins whose amino acids the tracks show.
import {request} from './api.js';
import {fits} from './codons.js';

/** Proteins holds the proteins of a species, by the ID of their transcript. */
export class Proteins {
  #entries = new Map();

  constructor(species) {
    this.species = species;
  }

  /** call returns the request for a transcript's protein. A gene may have the same ID as its transcript. */
  call({id}) {
    const params = {id, species: this.species.name, object_type: 'transcript', type: 'protein'};
    return {endpoint: 'sequence_id', params};
  }

  /** load fetches a transcript's protein once. Failures are reported by read. */
  load(transcript) {
    const entry = this.#entries.get(transcript.id) ?? {};
    this.#entries.set(transcript.id, entry);

    entry.done ??= request(this.call(transcript)).then(
      (response) => (entry.letters = typeof response?.seq === 'string' ? response.seq : ''),
      (error) => (entry.error = error),
    );
    return entry.done;
  }

  /** read returns {state, error, letters}. state is ready, loading, failed, or edited if the codons have no place. */
  read(transcript) {
    const {letters, error} = this.#entries.get(transcript.id) ?? {};
    if (error) return {state: 'failed', error};
    if (letters === undefined) return {state: 'loading'};

    return fits(transcript.coding, letters) ? {state: 'ready', letters} : {state: 'edited'};
  }

  /** forgetFailures lets the next load fetch the failed proteins again. */
  forgetFailures() {
    for (const [id, entry] of this.#entries) {
      if (entry.error) this.#entries.delete(id);
    }
  }
}
