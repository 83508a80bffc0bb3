// Sends the variants that steps.js has released, and tells what their results show of the whole list.
import {TooLarge} from '../files/file.js';
import {count} from '../shared/base.js';
import {resultsAlone} from './alone.js';
import {isLiftable} from './assembly.js';
import {completed} from './batch.js';
import {show, showForm, showProgress} from './frame.js';
import {assemblyOf} from './needs.js';
import {explain, mayReorder, misfitNote} from './question.js';
import {Results} from './results.js';
import {findingsOf} from './steps.js';
import {sendable} from './verdict.js';
import {genomeOf} from './view.js';

/**
 * @import {Doubt, Fit} from './question.js'
 * @import {Variant} from './service.js'
 * @import {State} from './steps.js'
 *
 * @typedef {object} Page
 * @property {() => void} goOn calls send again
 * @property {(fit: Fit) => void} answer
 * @property {(options?: {keepsTable: boolean}) => void} showResults
 */

const mostRows = 4_000_000;

// An update of the table reads all rows. It waits until they have grown by this factor, so the total work is linear.
const growthPerUpdate = 1.5;

/** @type {(findings: Doubt[], name: 'compared' | 'misfits' | 'swapped') => number} */
const sumOf = (findings, name) => findings.reduce((sum, finding) => sum + finding[name], 0);

/** @param {Results} results */
function checkSize({rows}) {
  if (rows.length > mostRows) throw new TooLarge(`The results have over ${count(mostRows, 'row')}.`);
}

/** A Run annotates an input. It keeps the batches that have arrived, so it can continue after a failure. */
export class Run {
  /** @type {Results} */
  results;

  #state;
  #page;
  #findings;
  #goesOnWithoutResults = false;

  /**
   * @param {State} state
   * @param {Variant[]} variants
   * @param {Page} page
   */
  constructor(state, variants, page) {
    const {reading, answers, replies} = state;
    const {header, verdict} = replies.judgement;

    this.#state = state;
    this.#page = page;
    this.#findings = findingsOf(verdict);

    this.results = new Results(reading.input.with({variants, header}), answers.species, answers.assembly?.liftFrom);
    this.results.remarks = this.#remarks();
  }

  /** seemsMisread tells that all rows have failed, and that the server has named no cause. */
  get seemsMisread() {
    return this.results.done > 0 && this.results.annotated === 0 && this.#swapped === 0;
  }

  /** mayHideSwaps tells that the sample of a long list may have missed its few swapped variants. */
  get mayHideSwaps() {
    return this.#isSampled && this.#swapped === 0 && this.results.failed > 0 && mayReorder(this.#state);
  }

  get #swapped() {
    return sumOf(this.#findings, 'swapped');
  }

  get #isSampled() {
    return !this.#state.replies.judgement.batch && this.#findings.length > 0;
  }

  get #overruled() {
    return this.#findings.filter(({doubt}) => doubt);
  }

  /** @param {AbortSignal} signal */
  async send(signal) {
    const {service, judgement} = this.#state.replies;
    const {results} = this;
    const {header, variants: all} = results.input;
    if (results.done > 0) showForm(false);

    // The results that came with a verdict have its doubt, which the visitor has overruled.
    const judged = this.#overruled.length === 0 ? judgement.batch : undefined;
    let rowsShown = 0;

    while (!results.isComplete) {
      checkSize(results);
      showProgress(results);

      const variants = all.slice(results.done, results.done + service.batchSize);
      const sent = judged ?? (await service.annotate(sendable(variants, header), header, signal));
      const batch = await completed(sent, variants, header);
      signal.throwIfAborted();
      results.add(batch);
      if (results.isComplete) results.alone = resultsAlone(results);

      // The rest would probably fail too, unless the visitor has left out the first variants.
      const seemsInVain = this.seemsMisread && !header.omitted && !header.keptAssembly && !this.#goesOnWithoutResults;
      if (seemsInVain && !results.isComplete) {
        this.#goesOnWithoutResults = true;
        show('stopped', this.#whyNoResults(), 'Continue anyway', this.#page.goOn);
        return;
      }

      if (results.rows.length > growthPerUpdate * rowsShown) {
        this.#page.showResults({keepsTable: Boolean(document.activeElement?.closest('#table'))});
        rowsShown = results.rows.length;
      }
    }

    await this.#sendAlleles(signal);
    this.#conclude();
  }

  /** sendAlleles is the last step, so that saving the user's table needs no server. @param {AbortSignal} signal */
  async #sendAlleles(signal) {
    const {service} = this.#state.replies;
    const {alone} = this.results;
    const {header, variants} = alone.input;

    while (!alone.isComplete) {
      checkSize(alone);
      showProgress(this.results);

      const batch = await service.annotate(variants.slice(alone.done, alone.done + service.batchSize), header, signal);
      signal.throwIfAborted();
      alone.add(batch);
    }
  }

  #remarks() {
    const {header, verdict} = this.#state.replies.judgement;
    const assembly = assemblyOf(this.#state.answers);
    const remarks = this.#overruled.map((doubt) => `You chose to go on despite this: ${explain(doubt, assembly)}`);

    if (header.counting.remark) remarks.push(header.counting.remark);
    if (header.isEitherOrder)
      remarks.push('In each variant, the allele that the genome has was taken as the reference.');

    const unknown = verdict.without_known;
    if (unknown) {
      const where = `${unknown.length > 1 ? 'chromosomes' : 'chromosome'} ${unknown.join(', ')}`;
      remarks.push(`No known variants are loaded for ${where}. A variant without an ID there need not be novel.`);
    }
    return remarks;
  }

  #whyNoResults() {
    const {input, species, liftedFrom} = this.results;
    if (liftedFrom && !input.variants.some(isLiftable)) return 'Variants in this form cannot be lifted.';

    // Wrong columns make all rows fail, just as a wrong genome does.
    const reading = input.choice ? 'the menu of each column says what it holds' : 'the lines are written correctly';
    return `Check that these are variants of ${liftedFrom || genomeOf(species)}, and that ${reading}.`;
  }

  /** misfitNote returns a sentence if some reference alleles do not fit, because the others may fit by chance. */
  #misfitNote() {
    const {list, input} = this.results;
    const assembly = assemblyOf(this.#state.answers);

    // The verdict on a long list is that of a sample. But only the verdict tells of an upstream server's misfits.
    const misfits = new Set(
      list.filter(({error, codes}) => error && codes.includes('ref_mismatch')).map((r) => r.variant),
    );
    const judged = sumOf(this.#findings, 'misfits');

    if (misfits.size > judged) {
      return misfitNote(misfits.size, count(sendable(input.variants, input.header).length, 'variant'), assembly);
    }
    return judged > 0 ? misfitNote(judged, count(sumOf(this.#findings, 'compared'), 'checked variant'), assembly) : '';
  }

  #conclude() {
    const which = this.#isSampled ? 'some variants' : count(this.#swapped, 'variant');
    const sentences = [
      this.#misfitNote(),
      this.seemsMisread && this.#whyNoResults(),
      this.#swapped > 0 && `The alleles of ${which} look swapped, as they can be in a GWAS list.`,
    ];

    const message = sentences.filter(Boolean).join(' ');
    if (this.#swapped === 0 || !mayReorder(this.#state)) {
      show(message ? 'doubtful' : 'done', message);
      return;
    }

    const reorder = () => this.#page.answer({...this.#state.answers.fit, isEitherOrder: true});
    show('doubtful', message, 'Read alleles in either order', reorder);
  }
}
