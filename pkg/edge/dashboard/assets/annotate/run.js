// Sends the variants of an input, and shows what the server doubts about them.
import {button, count} from '../shared/base.js';
import {TooLarge} from '../files/file.js';
import {annotateBatch} from './batch.js';
import {findCounting, statedCounting} from './colons.js';
import {ask, doubtAbout, show, showForm, showProgress} from './frame.js';
import {adviseWithoutLift} from './lift.js';
import {Results} from './results.js';
import {judgeList} from './verdict.js';

const mostRows = 4_000_000;

// An update of the table reads all rows. It waits until they have grown by this factor, so the total work is linear.
const growthPerUpdate = 1.5;

/** A Run annotates an input. It keeps the batches that have arrived, so it can continue after a failure. */
export class Run {
  answers = {};
  question = ''; // the page's heading while the visitor must answer
  doubtsWaived = false;

  constructor({input, service, species, menu, liftFrom, isOwnAssembly}, page) {
    Object.assign(this, {input, service, species, menu, liftFrom, isOwnAssembly, page});
    this.results = new Results(input, species, liftFrom);
  }

  start() {
    return this.page.attempt((signal) => this.sendBatches(signal));
  }

  get doubt() {
    return doubtAbout(this.results);
  }

  /** seemsMisread tells that all rows have failed, and that the server has named no cause. */
  get seemsMisread() {
    const {done, annotated, ofOtherAssembly, swapped} = this.results;
    return done > 0 && annotated + ofOtherAssembly + swapped === 0;
  }

  /** links returns the nodes that undo the visitor's answers. */
  links() {
    if (Object.keys(this.answers).length === 0) return [];
    return [' ', button('Undo your answer', () => this.answer({}), {id: 'undo-answer', class: 'link'})];
  }

  answer(answers) {
    Object.assign(this, {answers, question: '', results: new Results(this.input, this.species, this.liftFrom)});
    Object.assign(this.input.header, {counting: undefined, verdict: undefined});
    this.page.showResults();
    this.start();
  }

  // settleList gives the whole list its counting and its verdict. It returns false if it must ask the visitor first.
  async settleList(signal) {
    const {input, service, answers} = this;
    const {header} = input;
    header.isEitherOrder = answers.isEitherOrder;

    // The loaded genome's bases cannot tell how the positions of another assembly count.
    header.counting ??= this.liftFrom
      ? (statedCounting(input) ?? {plain: answers.countsFrom ?? 1})
      : await findCounting(this.species.name, input, service, answers.countsFrom, signal);

    const {question} = header.counting;
    const isJudgedByItsRequest = !service.upstream && input.variants.length <= service.batchSize && !question;
    if (this.isOwnAssembly || answers.isAccepted) header.verdict = {};
    if (!isJudgedByItsRequest) header.verdict ??= await judgeList(service, input, signal);
    signal.throwIfAborted();

    // On another assembly, no counting would help.
    if (!question || header.verdict.chromosomes?.error) return true;

    const answer = (countsFrom) => () => this.answer({...answers, countsFrom});
    this.question = 'How do your positions count?';
    showForm(false);
    ask(question, [
      ['From 1, as in VCF', answer(1)],
      ['From 0, as in SPDI', answer(0)],
      ['Mixed: annotate only the clear ones', answer('both')],
    ]);
    return false;
  }

  async sendBatches(signal) {
    const {input, results, service} = this;
    show('running', 'The rows appear as they arrive.', 'Cancel', () => this.page.cancel());
    if (results.done > 0) showForm(false);

    const isSettled = await this.settleList(signal);
    if (!isSettled) return;

    let rowsShown = 0;

    while (!results.isComplete) {
      if (results.rows.length > mostRows) throw new TooLarge(`The results have over ${count(mostRows, 'row')}.`);
      showProgress(results);

      const batch = input.variants.slice(results.done, results.done + service.batchSize);
      const response = await annotateBatch(service, batch, input.header, signal);
      signal.throwIfAborted();
      results.add(response);

      // The verdict on the assembly is that of the whole list, so its errors are no reason to stop.
      const doubt = results.ofOtherAssembly === 0 && doubtAbout(results);
      if (doubt && !this.doubtsWaived && !results.isComplete) {
        await this.conclude(signal, 'stopped', doubt, 'Continue anyway', () => this.waiveDoubts());
        return;
      }

      if (results.rows.length > growthPerUpdate * rowsShown) {
        this.page.showResults({keepsTable: Boolean(document.activeElement?.closest('#table'))});
        rowsShown = results.rows.length;
      }
    }

    const doubt = doubtAbout(results);
    await this.conclude(signal, doubt ? 'doubtful' : 'done', doubt);
    if (results.ofOtherAssembly === 0 && results.swapped > 0) this.offerEitherOrder(doubt);
  }

  offerEitherOrder(doubt) {
    const which = count(this.results.swapped, 'variant');
    const message = `${doubt} The alleles of ${which} look swapped, as they can be in a GWAS list.`.trim();
    const reorder = () => this.answer({...this.answers, isEitherOrder: true});

    if (!this.service.takesEitherOrder || this.answers.isEitherOrder) show('doubtful', message);
    else show('doubtful', message, 'Read alleles in either order', reorder);
  }

  // conclude is like show. For variants of another assembly, it adds a button that leads to the menu, or else advice.
  async conclude(signal, ...status) {
    const {input, results, service, menu} = this;
    if (results.ofOtherAssembly === 0) {
      show(...status);
      return;
    }

    await menu.load(service);
    const mayLift = menu.mayLift(input.variants);
    const advice = mayLift ? [] : await adviseWithoutLift(menu, service, input.variants);
    signal.throwIfAborted();

    // The genome's own assembly overrides the verdict.
    const override = [
      `They are of ${menu.own || 'this genome'}: annotate those that fit`,
      () => this.answer({...this.answers, isAccepted: true}),
    ];
    show(...status, ...(this.liftFrom ? [] : override));
    document.getElementById('job-message').append(' ', ...advice);
    document.getElementById('to-assembly').hidden = !mayLift;
  }

  waiveDoubts() {
    this.doubtsWaived = true;
    this.start();
  }
}
