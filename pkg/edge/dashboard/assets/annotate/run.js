// Sends the variants of an input. If the server doubts them, no consequence is shown until the visitor has answered.
import {TooLarge} from '../files/file.js';
import {$, button, count} from '../shared/base.js';
import {assembliesOfRows, isLiftable} from './assembly.js';
import {completed} from './batch.js';
import {findCounting} from './colons.js';
import {ask, show, showForm, showProgress} from './frame.js';
import {adviseWithoutLift} from './lift.js';
import {explain, questionAbout} from './question.js';
import {Results} from './results.js';
import {isIn, judgeList, parts, sendable} from './verdict.js';
import {genomeOf} from './view.js';

/**
 * @import {Answers, Doubt} from './question.js'
 * @import {Batch, Header, Service, Variant} from './service.js'
 *
 * @typedef {object} Job
 * @property {{variants: Variant[], header: Header, unit: string, choice?: object}} input
 * @property {Service} service
 * @property {{name: string, display_name: string, assembly: string}} species
 * @property {import('./lift.js').AssemblyMenu} menu
 * @property {string} liftFrom
 * @property {boolean} isOwnAssembly the visitor has chosen the server's assembly in the menu
 *
 * @typedef {object} Page
 * @property {(step: (signal: AbortSignal) => Promise<void>) => Promise<void>} attempt offers to repeat a failed step
 * @property {() => void} cancel aborts that step
 * @property {(options?: {keepsTable: boolean}) => void} showResults
 */

const mostRows = 4_000_000;

// An update of the table reads all rows. It waits until they have grown by this factor, so the total work is linear.
const growthPerUpdate = 1.5;

/** A Run annotates an input. It keeps the batches that have arrived, so it can continue after a failure. */
export class Run {
  /** @type {Answers} */
  answers = {};

  /** @type {Results} Each answer replaces them. */
  results;

  question = ''; // the page's heading while the visitor must answer
  doubt = ''; // why the variants may not be those of the genome

  #job;
  #page;
  #swapped = 0; // the variants of the sample whose alleles look swapped
  #isSampled = false;
  #goesOnWithoutResults = false;

  /**
   * @param {Job} job
   * @param {Page} page
   */
  constructor(job, page) {
    this.#job = job;
    this.#page = page;
    this.results = new Results(job.input, job.species, job.liftFrom);
  }

  start() {
    return this.#page.attempt((signal) => this.#send(signal));
  }

  /** seemsMisread tells that all rows have failed, and that the server has named no cause. */
  get seemsMisread() {
    return this.results.done > 0 && this.results.annotated === 0 && this.#swapped === 0;
  }

  /** links returns the buttons that change how the alleles and positions are read. */
  links() {
    if ($('job').dataset.state === 'running') return [];

    /** @type {(id: string, label: string, answers: Answers) => (string | HTMLElement)[]} */
    const link = (id, label, answers) => [' ', button(label, () => this.#answer(answers), {id, class: 'link'})];
    const links = Object.keys(this.answers).length > 0 ? link('undo-answer', 'Undo your answer', {}) : [];

    // The sample of a long list may have missed its few swapped variants.
    const mayHideSwaps = this.#isSampled && this.#swapped === 0 && this.results.failed > 0;
    if (!mayHideSwaps || !this.#mayReorder) return links;
    return [...links, ...link('reorder', 'Read alleles in either order', {...this.answers, isEitherOrder: true})];
  }

  get #mayReorder() {
    const {service, input} = this.#job;
    return service.ordersAlleles && !this.answers.isEitherOrder && !input.variants[0].isUnordered;
  }

  /** @param {Answers} answers */
  #answer(answers) {
    const {input, species, liftFrom} = this.#job;
    Object.assign(this, {answers, question: '', doubt: '', results: new Results(input, species, liftFrom)});

    this.#page.showResults();
    $('heading').focus();
    this.start();
  }

  /** @param {AbortSignal} signal */
  async #send(signal) {
    const {input, service} = this.#job;
    const {results} = this;
    show('running', 'The rows appear as they arrive.', 'Cancel', this.#page.cancel);
    if (results.done > 0) showForm(false);

    const judged = results.done === 0 ? await this.#judge(signal) : undefined;
    if (this.question) return;

    let rowsShown = 0;

    while (!results.isComplete) {
      if (results.rows.length > mostRows) throw new TooLarge(`The results have over ${count(mostRows, 'row')}.`);
      showProgress(results);

      const variants = input.variants.slice(results.done, results.done + service.batchSize);
      const sent = judged ?? (await service.annotate(sendable(variants, input.header), input.header, signal));
      const batch = await completed(sent, variants, input.header);
      signal.throwIfAborted();
      results.add(batch);

      // The rest would probably fail too, unless the visitor has left out the first variants.
      const seemsInVain =
        this.seemsMisread && !this.answers.omitted && !input.header.keptAssembly && !this.#goesOnWithoutResults;
      if (seemsInVain && !results.isComplete) {
        this.#goesOnWithoutResults = true;
        show('stopped', this.#whyNoResults(), 'Continue anyway', () => this.start());
        return;
      }

      if (results.rows.length > growthPerUpdate * rowsShown) {
        this.#page.showResults({keepsTable: Boolean(document.activeElement?.closest('#table'))});
        rowsShown = results.rows.length;
      }
    }
    this.#conclude();
  }

  /**
   * judge settles how the list is read, or asks the question. It resolves to the list's results if it has got them.
   * @param {AbortSignal} signal
   * @returns {Promise<Batch | undefined>}
   */
  async #judge(signal) {
    const {input, service, liftFrom, isOwnAssembly} = this.#job;
    const {header} = input;
    const {isEitherOrder, isAccepted, omitted} = this.answers;

    Object.assign(header, {isEitherOrder, omitted}, assembliesOfRows(input.variants, this.#assembly));
    header.counting = await findCounting(service, input, {...this.answers, isLifted: Boolean(liftFrom)}, signal);

    const {verdict, batch} = await judgeList(service, input, signal);
    signal.throwIfAborted();

    const findings = parts.filter((part) => verdict[part]).map((part) => ({...verdict[part], part}));
    const doubts = findings.filter(({doubt}) => doubt);
    const open = doubts.filter((doubt) => !isAccepted && !(isOwnAssembly && doubt.other_assembly));
    if (open.length > 0 || header.counting.unclear) {
      await this.#ask(open, batch, signal);
      return undefined;
    }

    this.#swapped = findings.reduce((sum, {swapped}) => sum + swapped, 0);
    this.#isSampled = !batch && findings.length > 0;
    this.results.remarks = this.#remarks(doubts, verdict.without_known);

    // The results of a doubted list have the doubt, which the visitor has overruled.
    return doubts.length === 0 ? batch : undefined;
  }

  get #assembly() {
    const {liftFrom, species} = this.#job;
    return liftFrom || species.assembly || 'this genome';
  }

  /** @type {(doubts: Doubt[], batch: Batch | undefined, signal: AbortSignal) => Promise<void>} */
  async #ask(doubts, batch, signal) {
    const {input, service, menu} = this.#job;
    const variants = sendable(input.variants, input.header);
    const doubted = doubts.map(({part}) => part);

    const {heading, text, choices} = questionAbout(doubts, input.header.counting.unclear, {
      assembly: this.#assembly,
      mayReorder: this.#mayReorder,
      hasOthers: !this.answers.omitted && variants.some((variant) => !isIn(variant, doubted)),
      isUpstream: Boolean(service.upstream),
    });

    // No lift moves the mitochondrion.
    const needsLift = doubts.some(({part, other_assembly}) => part === 'chromosomes' && other_assembly);
    if (needsLift) await menu.load(service);
    const mayLift = needsLift && menu.mayLift(variants);
    const advice = needsLift && !mayLift ? await adviseWithoutLift(menu, service, variants) : [];
    signal.throwIfAborted();

    // The first misfit often shows a slip at a glance.
    const at = batch?.answers.findIndex(([result]) => result?.codes.startsWith('ref_mismatch')) ?? -1;
    const [misfit] = batch?.answers[at]?.[0].warnings.split(' | ') ?? [];
    const example = misfit ? ` ${input.unit} ${variants[at].line}: ${misfit}.` : '';

    this.question = heading;
    this.doubt = text;
    showForm(false);
    ask(
      text,
      choices.map(([label, answer]) => [label, () => this.#answer({...this.answers, ...answer})]),
    );
    $('job-message').append(' ', ...advice, example);
    $('to-assembly').hidden = !mayLift;
  }

  /** @type {(overruled: Doubt[], withoutKnown?: string[]) => string[]} */
  #remarks(overruled, withoutKnown) {
    const {counting, isEitherOrder} = this.#job.input.header;
    const remarks = overruled.map((doubt) => `You chose to go on despite this: ${explain(doubt, this.#assembly)}`);

    if (counting.remark) remarks.push(counting.remark);
    if (isEitherOrder) remarks.push('In each variant, the allele that the genome has was taken as the reference.');
    if (withoutKnown) {
      const where = `${withoutKnown.length > 1 ? 'chromosomes' : 'chromosome'} ${withoutKnown.join(', ')}`;
      remarks.push(`No known variants are loaded for ${where}. A variant without an ID there need not be novel.`);
    }
    return remarks;
  }

  #whyNoResults() {
    const {input, species, liftFrom} = this.#job;
    if (liftFrom && !input.variants.some(isLiftable)) return 'Variants in this form cannot be lifted.';

    // Wrong columns make all rows fail, just as a wrong genome does.
    const reading = input.choice ? 'the menu of each column says what it holds' : 'the lines are written correctly';
    return `Check that these are variants of ${liftFrom || genomeOf(species)}, and that ${reading}.`;
  }

  #conclude() {
    if (this.seemsMisread) {
      show('doubtful', this.#whyNoResults());
      return;
    }
    if (this.#swapped === 0) {
      show('done', '');
      return;
    }

    const which = this.#isSampled ? 'some variants' : count(this.#swapped, 'variant');
    const message = `The alleles of ${which} look swapped, as they can be in a GWAS list.`;
    const reorder = () => this.#answer({...this.answers, isEitherOrder: true});

    if (this.#mayReorder) show('doubtful', message, 'Read alleles in either order', reorder);
    else show('doubtful', message);
  }
}
