// Takes the steps that steps.js decides on, and shows their questions and results.
import {TooLarge} from '../files/file.js';
import {moveFocus, offerHiddenRows, showSheets} from '../files/sheets.js';
import {$, button, count, el} from '../shared/base.js';
import {questionOf} from './asking.js';
import {focusMenu, isJob, show, showForm, showProgress} from './frame.js';
import {rolesOf, sheetOf, supplied} from './needs.js';
import {Run} from './run.js';
import {awaitsSheet, nextStep, revised} from './steps.js';
import {describeSource, genomeOf, ResultsView} from './view.js';

/**
 * @import {Service} from './service.js'
 * @import {Answers, Species, State, Step} from './steps.js'
 */

/**
 * A Form is the part of the page in which the visitor gives the input.
 * @typedef {object} Form
 * @property {import('./lift.js').AssemblyMenu} menu
 * @property {Species} [species] the one in its menu
 * @property {Promise<void>} speciesChosen
 * @property {Promise<Service | undefined>} [destination] the service for that species, if there is one
 * @property {(service: Service) => void} showDestination
 * @property {() => void} showCommands
 */

/** The Job annotates the visitor's latest input. Only its state decides what is sent. */
export class Job {
  /** @type {State} */
  state = {reading: {}, answers: {}, replies: {}};

  /** @type {Step} the last one */
  step = {};

  /** @type {Run} */
  run;

  /** @type {ResultsView} */
  view;

  /** @type {() => void} It is set while the visitor chooses columns. */
  updateChooser;

  /** @type {import('./asking.js').Question} the one that is open */
  question;

  hasSent = false; // some variants of this file have left the browser

  #controller = new AbortController();

  /** @param {Form} form */
  constructor(form) {
    this.form = form;
  }

  /** clear ends the work, and removes its questions and results. */
  #clear() {
    this.#controller.abort();
    Object.assign(this, {step: {}, run: undefined, view: undefined, updateChooser: undefined, question: undefined});

    $('results').replaceChildren();
    $('encoding-question').replaceChildren();
    $('source').replaceChildren();
    showProgress(null);
  }

  /** close forgets the input. */
  close() {
    this.#clear();
    this.#revise({file: undefined});
    showForm(true);
  }

  /**
   * restart opens the form, and begins again with some new answers. The chooser of columns starts with draftRoles.
   * @type {(change: Answers, draftRoles?: string[]) => void}
   */
  restart(change, draftRoles) {
    this.#clear();
    this.#revise(change);

    showForm(true);
    this.form.menu.show(this.state.answers.assembly);
    this.#attempt(draftRoles);

    this.form.showCommands();
    moveFocus($('heading'));
  }

  /** answerFit begins again with another reading of the positions or alleles. @param {Answers['fit']} fit */
  answerFit(fit) {
    this.#clear();
    this.#revise({fit});
    this.#attempt();
    $('heading').focus();
  }

  /** goOn takes an answer, and leaves the page and the focus until the next step. @param {Answers} change */
  goOn(change) {
    this.#revise(change);
    Object.assign(this, {run: undefined, question: undefined});
    this.#attempt();
  }

  /** @param {Answers} change */
  #revise(change) {
    if ('file' in change) this.hasSent = false;

    // The visitor may have chosen another species since the last answer. Then this one holds for that.
    const {species} = this.form;
    this.state = revised(this.state, species === this.state.answers.species ? change : {species, ...change});
  }

  /**
   * attempt takes steps until the visitor must answer or all is sent. It offers to go on after a failure.
   * @param {string[]} [draftRoles]
   */
  async #attempt(draftRoles) {
    this.#controller.abort();
    const controller = new AbortController();
    this.#controller = controller;

    // The visitor's Cancel gives a reason, and a newer attempt does not.
    const {signal} = controller;
    const cancelled = new Error('Cancelled.');
    const isOutdated = () => this.#controller !== controller || (signal.aborted && signal.reason !== cancelled);

    try {
      const cancel = () => controller.abort(cancelled);
      await this.#learn(signal, cancel);
      await this.#act(signal, cancel, draftRoles);
    } catch (error) {
      if (!isOutdated()) await this.#showFailure(signal.aborted ? null : error);
    }
    if (isOutdated() || this.updateChooser) return;

    this.showResults();

    // Wrong columns make all rows fail, unless the page has found another cause.
    if (this.state.answers.roles && this.run?.seemsMisread) await this.#offerColumns(signal);
  }

  /** @type {(signal: AbortSignal, cancel: () => void) => Promise<void>} learn gets all that the steps need. */
  async #learn(signal, cancel) {
    const {form} = this;
    const name = this.state.answers.file.name ?? 'the pasted list';

    /** @param {Service} service */
    const findOwnAssembly = (service) => form.menu.load(service).then(() => form.menu.own);

    for (this.step = nextStep(this.state); this.step.need; this.step = nextStep(this.state)) {
      const {need, send} = this.step;

      // The chooser stays in sight while its layout changes.
      if (send) this.#showSending(cancel);
      else if (!this.updateChooser) show('reading', `Reading ${name}…`, 'Cancel', cancel);

      if (need === 'species') {
        await form.speciesChosen;
        signal.throwIfAborted();
        this.#revise({});
        continue;
      }

      const state = await supplied(this.state, this.step, findOwnAssembly, signal);
      signal.throwIfAborted();
      this.state = state;
      this.#showFinding(need);
    }
  }

  /** @param {Step['need']} need */
  #showFinding(need) {
    const {reading, replies} = this.state;
    const {form} = this;
    const statedAssembly = () => (form.menu.stated ? form.menu.answer : undefined);

    if (need === 'sheets') showSheets(reading.sheets, (sheet) => this.restart({sheet, assembly: statedAssembly()}));
    if (need === 'text') offerHiddenRows(reading.text, (readsHidden) => this.restart({readsHidden}));
    if (need === 'service') form.showDestination(replies.service);
    form.showCommands();
  }

  /** @param {() => void} cancel */
  #showSending(cancel) {
    this.hasSent = true;
    show('running', 'The rows appear as they arrive.', 'Cancel', cancel);
  }

  /** @type {(signal: AbortSignal, cancel: () => void, draftRoles?: string[]) => Promise<void>} */
  async #act(signal, cancel, draftRoles) {
    const {ask, fail, send} = this.step;
    const {reading, replies} = this.state;

    if (fail === 'tooMany') {
      const [variants, most] = [reading.input.variants.length, replies.service.mostVariants].map((amount) =>
        count(amount, 'variant'),
      );
      throw new TooLarge(`This input has ${variants}, and ${replies.service.upstream} gets at most ${most}.`);
    }
    if (fail === 'unordered') {
      show('failed', 'This server cannot tell which allele is REF. Choose REF and ALT, or a column of IDs.');
      await this.#offerColumns(signal);
      return;
    }
    if (ask === 'columns') {
      await this.#offerColumns(signal, draftRoles);
      signal.throwIfAborted();
      show('reading', '');
      return;
    }
    if (ask) {
      const question = await questionOf(this);
      signal.throwIfAborted();
      this.question = question;
      question.show();
      return;
    }

    this.run ??= new Run(this.state, send, {
      goOn: () => this.#attempt(),
      answer: (fit) => this.answerFit(fit),
      showResults: (options) => this.showResults(options),
    });
    this.#showSending(cancel);
    await this.run.send(signal);
  }

  /**
   * offerColumns shows the chooser in place of the results. Only a table needs its module.
   * @type {(signal: AbortSignal, draftRoles?: string[]) => Promise<void>}
   */
  async #offerColumns(signal, draftRoles) {
    const columns = await import('./columns.js');
    const chosen = this.state.answers.roles ? rolesOf(this.state) : draftRoles;
    const roles = chosen ?? (await columns.proposedRoles(this.state.reading.preview, this.form.destination));
    if (signal.aborted) return;

    // The errors stay above the chooser if there is nothing else.
    const errors = this.run?.results.annotated === 0 ? this.view?.part('warnings') : undefined;
    this.view = undefined;

    this.describeGenome();
    showForm(false);
    this.updateChooser = columns.offer(this, roles, errors);
  }

  /** offerAssembly shows a button that annotates the input with the assembly in the menu. */
  offerAssembly() {
    const {menu, species} = this.form;
    const message = this.question?.doubt ?? 'The results below stay until you annotate again.';

    const {value: stated, liftFrom} = menu;
    const label = liftFrom ? `Lift from ${liftFrom}` : `Annotate as ${stated || genomeOf(species)}`;
    show('asking', message, label, () => this.restart({assembly: {stated, liftFrom}}));
  }

  /** @param {...(string | Node)} source */
  #describe(...source) {
    $('source').replaceChildren(el('strong', {}, this.state.answers.file.name ?? 'Your list'), ' on ', ...source);
  }

  /** describeGenome names the species of the menu, for which the next answer will hold. */
  describeGenome() {
    this.#describe(genomeOf(this.form.species), this.hasSent ? '.' : '. Nothing has been sent yet.');
  }

  /** @param {Error | null} error null if the visitor has cancelled */
  async #showFailure(error) {
    const {reading, answers} = this.state;
    const sheet = sheetOf(this.state);

    if (error instanceof TooLarge) {
      const advice = sheet?.name ? 'Save the sheet as CSV for a command from below.' : 'Use a command from below.';
      show('failed', `${error.message} That is too much for this page. ${advice}`);
      $('commands').open = true;
      showForm(true);
      return;
    }

    // Many workbooks begin with a description, which is no fault.
    if (error && awaitsSheet(this.state)) {
      show('asking', `Sheet “${sheet.name}”: ${error.message}`);
      return;
    }
    if (error && !reading.input) {
      show('failed', `${answers.file.name ?? 'Pasted list'}: ${error.message} Nothing was sent.`);
      if (answers.roles && reading.preview) await this.#offerColumns(this.#controller.signal);
      return;
    }

    // Until there are results, the visitor may try again with another species.
    const cause = error?.message ?? 'Cancelled.';
    if (!this.run?.results.done) {
      show('stopped', cause, 'Try again', () => this.goOn({}));
      return;
    }

    const lack = this.run.results.isComplete
      ? 'Your own table cannot be saved before each allele has its result.'
      : 'The results below are incomplete.';
    show('stopped', `${cause} ${lack}`, 'Continue', () => this.#attempt());
  }

  /** changeLinks returns the buttons that lead back to the answers behind the results. */
  #changeLinks() {
    const {reading, answers} = this.state;
    const isAtRest = !isJob('running');
    const links = [];

    /** @type {(id: string, label: string, act: () => void) => void} */
    const add = (id, label, act) => links.push(' ', button(label, act, {id, class: 'link'}));

    if (answers.roles) {
      add('change-columns', 'Change columns', () => this.restart({roles: undefined}, rolesOf(this.state)));
    }
    if (isAtRest && answers.fit) add('undo-answer', 'Undo your answer', () => this.answerFit(undefined));
    if (isAtRest && this.run?.mayHideSwaps) {
      add('reorder', 'Read alleles in either order', () => this.answerFit({...answers.fit, isEitherOrder: true}));
    }

    // Only a table has a control of its layout, which can undo the answer about quotes.
    const undone = answers.layout && !answers.roles ? {layout: undefined} : answers.consent && {consent: undefined};
    if (undone) add('change-consent', 'Change what is sent', () => this.restart(undone));

    const mayLift = answers.assembly?.liftFrom || this.form.menu.mayLift(reading.input.variants);
    if (isAtRest && mayLift) add('change-assembly', 'Change assembly', focusMenu);
    return links;
  }

  showResults({keepsTable = false} = {}) {
    const {reading, answers, replies} = this.state;
    const results = this.run?.results.done > 0 ? this.run.results : null;

    showProgress(results, awaitsSheet(this.state) ? 'Which sheet holds the variants?' : this.question?.heading);
    if (this.step.ask === 'fit') this.#describe(genomeOf(answers.species), '.', ...this.#changeLinks());
    if (!results) return;

    if (!this.view) {
      this.view = new ResultsView(results, answers.file.name ?? 'variants', replies.service, reading.text.sheet);
      this.updateChooser = undefined;
      $('results').replaceChildren(this.view.element);
      showForm(results.annotated === 0);
      if (!document.activeElement.matches('#find, #job-action')) $('heading').focus();
    }

    this.#describe(describeSource(results, replies.service.upstream), ...this.#changeLinks());
    this.view.update({keepsLength: true, keepsTable});
  }
}
