// The page that annotates a file or a pasted list. This module runs the job; annotate-view.js shows its results.
import {describeChoice, idNote, showChooser} from './annotate-chooser.js';
import {findMajority} from './annotate-colons.js';
import {writeCommands} from './annotate-commands.js';
import {TooLarge} from './annotate-file.js';
import {annotateBatch, readInput} from './annotate-input.js';
import {findRemedy} from './annotate-lift.js';
import {previewOf} from './annotate-preview.js';
import {Results} from './annotate-results.js';
import {findService} from './annotate-service.js';
import {describeSource, genomeOf, ResultsView} from './annotate-view.js';
import {$, count, el} from './base.js';
import {skippedNote} from './heading.js';
import {hiddenRowsNote, moveFocus, sheetsOf, showSheets} from './sheets.js';
import {chooseSpecies} from './species.js';

const mostRows = 4_000_000;

// An update of the table reads all rows. It waits until they have grown by this factor, so the total work is linear.
const growthPerUpdate = 1.5;

const fileField = $('file');
const textField = $('variants');
const action = $('job-action');
const heading = $('heading');
const emptyHeading = heading.textContent;

let species;
let job;
let latestJob; // unlike job, it stays while the visitor chooses columns
let destinationCheck;
let annotatesItself = false; // the server is known to annotate the species without an upstream server

// show sets the state of the job: reading, asking, running, stopped, failed, doubtful or done. Its button does a step.
function show(state, message, label, step) {
  const hadFocus = $('job').contains(document.activeElement);

  $('job').hidden = !message;
  $('job').dataset.state = state;
  $('job-message').textContent = message;

  $('lift').hidden = true;
  action.hidden = !label;
  action.textContent = label ?? '';
  action.classList.toggle('main', label === 'Continue');
  action.onclick = step;
  if (hadFocus && !label) heading.focus();
}

function headline({isComplete, done, input, annotated, serious, problems}, isRunning) {
  const progress = `${done.toLocaleString('en')} of ${count(input.variants.length, 'variant')}`;
  if (!isComplete) return `${isRunning ? 'Annotating' : 'Stopped after'} ${progress}`;
  if (annotated === 0) return 'No variant could be annotated';
  if (problems.has('other_assembly')) return 'These results are probably wrong';
  if (input.variants.length === 1) return `This variant has ${serious ? 'a' : 'no'} high or moderate impact`;

  const share = `${serious ? serious.toLocaleString('en') : 'None'} of ${count(annotated, 'variant')}`;
  return `${share} ${serious > 1 ? 'have' : 'has'} a high or moderate impact`;
}

function showProgress(results) {
  const isRunning = Boolean(results) && $('job').dataset.state === 'running';
  const idleHeading = job?.awaitsSheet ? 'Which sheet holds the variants?' : emptyHeading;
  heading.textContent = results ? headline(results, isRunning) : idleHeading;
  heading.ariaBusy = isRunning;

  const progress = $('job-progress');
  progress.hidden = !results || results.isComplete;
  progress.value = results ? results.done / results.input.variants.length : 0;
}

function showForm(isShown) {
  $('input').hidden = !isShown;
  $('new-input').ariaExpanded = isShown;
}

function showCommands() {
  writeCommands(species, latestJob, annotatesItself);
}

function showDestination(service) {
  const destination = $('destination');

  destination.className = service.upstream ? 'warning' : 'soft';
  destination.textContent = service.upstream
    ? `This server passes the variants of this species to ${service.upstream}, at most ` +
      `${count(service.mostVariants, 'variant')}. The page asks before it sends them.`
    : 'This server annotates the variants itself, and passes them to no upstream server.';

  annotatesItself = !service.upstream;
  showCommands();
}

async function checkDestination() {
  destinationCheck?.abort();
  destinationCheck = new AbortController();
  const {signal} = destinationCheck;

  annotatesItself = false;
  showCommands();

  try {
    showDestination(await findService(species.name, signal));
  } catch (error) {
    if (signal.aborted) return;

    $('destination').className = 'warning';
    $('destination').textContent = error.message;
  }
}

// notesOn says how an input was read, if that is not evident.
function notesOn({skipped, input}) {
  const sentences = input.choice ? [idNote(input.variants)] : [];
  const without = skipped + input.referenceRecords;

  if (input.header.majority.sentence) sentences.push(input.header.majority.sentence);
  if (without) sentences.push(`Skipped ${count(without, 'line')} without an alternative allele.`);
  if (input.headings.length > 0) sentences.push(skippedNote(input.headings));
  return sentences.join(' ');
}

// doubtAbout says why the results so far look like those of another genome. Otherwise it returns ''.
function doubtAbout({species, problems, annotated, liftedFrom}) {
  const genome = liftedFrom || genomeOf(species);
  if (problems.has('other_assembly')) {
    return `These variants are probably of another assembly than ${genome}, so their consequences would be wrong.`;
  }
  if (annotated === 0) return `Check that these are variants of ${genome}.`;
  return '';
}

// A Job annotates one input. It keeps the batches that have arrived, so it can continue after a failure.
class Job {
  controller = new AbortController();
  doubtsWaived = false;

  // Only file is required. text is the Blob of its sheet, and liftFrom the assembly of its positions.
  // awaitsSheet tells that the visitor has not yet confirmed one of several sheets.
  constructor({file, sheet, text, preview, choice, liftFrom, awaitsSheet}) {
    Object.assign(this, {file, sheet, text, preview, choice, liftFrom, awaitsSheet});
  }

  // restart begins a job with the same input, and with some other settings.
  restart(changes) {
    begin({...this, ...changes});
  }

  // attempt runs a step, and offers to repeat it if it is cancelled or fails.
  async attempt(step) {
    this.controller = new AbortController();
    const {signal} = this.controller;
    $('chooser')?.remove();

    try {
      await step(signal);
    } catch (error) {
      if (job === this) this.showFailure(signal.aborted ? null : error, () => this.attempt(step));
    }
    if (job !== this || $('chooser')) return;

    this.showResults();
    if (this.choice && this.results?.done > 0 && this.results.annotated === 0) this.offerColumns();
  }

  // offerColumns shows the chooser in place of the results, but below the errors if there is nothing else.
  offerColumns() {
    $('results').replaceChildren(this.results?.annotated === 0 ? $('warnings') : '');
    this.view = null;
    this.describe(
      el('span', {id: 'genome'}, genomeOf(species)),
      this.preview.wasSent ? '.' : '. Nothing has been sent yet.',
    );

    showForm(false);
    showChooser(this.preview, (this.choice ?? this.preview).roles, (choice) =>
      this.restart({choice, awaitsSheet: false, liftFrom: ''}),
    );
  }

  chooseColumns() {
    reset();
    show('reading', '');
    this.results = null;
    this.offerColumns();
  }

  describe(...source) {
    $('source').replaceChildren(el('strong', {}, this.file.name ?? 'Your list'), ' on ', ...source);
  }

  showFailure(error, again) {
    if (error instanceof TooLarge) {
      const advice = this.sheet?.name ? 'Save the sheet as CSV for a command from below.' : 'Use a command from below.';
      show('failed', `${error.message} That is too much for this page. ${advice}`);
      $('commands').open = true;
      showForm(true);
      return;
    }

    // Many workbooks begin with a description, which is no fault.
    if (error && this.awaitsSheet) {
      show('asking', `Sheet “${this.sheet.name}”: ${error.message}`);
      return;
    }
    if (error && !this.input) {
      show('failed', `${this.file.name ?? 'Pasted list'}: ${error.message} Nothing was sent.`);
      if (this.choice) this.offerColumns();
      return;
    }

    const cause = error?.message ?? 'Cancelled.';
    if (this.results?.done > 0) show('stopped', `${cause} The results below are incomplete.`, 'Continue', again);
    else show('stopped', cause, 'Try again', again);
  }

  async readPreview(signal) {
    const {file} = this;
    show('reading', `Reading ${file.name ?? 'the pasted list'}…`, 'Cancel', () => this.controller.abort());

    if (!this.sheet) {
      const sheets = await sheetsOf(file, signal);
      signal.throwIfAborted();
      showSheets(sheets, (sheet) => begin({file, sheet, awaitsSheet: true}));

      this.sheet = sheets[0];
      this.awaitsSheet = sheets.length > 1;
    }

    this.text ??= await this.sheet.read(signal);
    this.preview ??= await previewOf(this.text, signal);
  }

  async prepare(signal) {
    await this.readPreview(signal);
    await speciesChosen;
    signal.throwIfAborted();
    showCommands();

    if (this.preview.roles && !this.choice) {
      this.chooseColumns();
      return;
    }

    this.input ??= await readInput(this.text, this.preview, this.choice, signal);
    const variants = count(this.input.variants.length, 'variant');

    // A list starts at once, but the visitor may only be passing through this sheet.
    if (this.awaitsSheet) {
      show('asking', `This sheet has ${variants}.`, 'Annotate this sheet', () => this.restart({awaitsSheet: false}));
      return;
    }

    const chosen = species;
    this.service = await findService(chosen.name, signal, this.input.variants, this.liftFrom);
    showDestination(this.service);

    if (this.choice?.isUnordered && !this.service.ordersAlleles) {
      show('failed', 'This server cannot tell which allele is REF. Choose REF and ALT, or a column of IDs.');
      this.offerColumns();
      return;
    }

    const {upstream, mostVariants} = this.service;
    if (this.input.variants.length > mostVariants) {
      throw new TooLarge(`This input has ${variants}, and ${upstream} gets at most ${count(mostVariants, 'variant')}.`);
    }

    this.results = new Results(this.input, chosen, this.liftFrom);
    if (!upstream) {
      await this.run();
      return;
    }

    const question = `Nothing is sent yet. The positions and alleles of ${variants} would go to ${upstream}.`;
    show('asking', question, `Send to ${upstream}`, () => this.run());
  }

  run() {
    return this.attempt((signal) => this.sendBatches(signal));
  }

  async sendBatches(signal) {
    const {input, results, service} = this;
    show('running', 'The rows appear as they arrive.', 'Cancel', () => this.controller.abort());
    this.preview.wasSent = true;

    // The loaded genome's bases cannot tell how the positions of another assembly count.
    if (this.liftFrom) input.header.majority = {from: 1};
    input.header.majority ??= await findMajority(results.species.name, input.variants, service, signal);
    let rowsShown = 0;

    while (!results.isComplete) {
      if (results.rows.length > mostRows) throw new TooLarge(`The results have over ${count(mostRows, 'row')}.`);
      showProgress(results);

      const batch = input.variants.slice(results.done, results.done + service.batchSize);
      const response = await annotateBatch(service, batch, input.header, signal);
      signal.throwIfAborted();
      results.add(response);

      const doubt = doubtAbout(results);
      if (doubt && !this.doubtsWaived && !results.isComplete) {
        await this.conclude(signal, 'stopped', doubt, 'Continue anyway', () => this.waiveDoubts());
        return;
      }

      if (results.rows.length > growthPerUpdate * rowsShown) {
        this.showResults({keepsTable: Boolean(document.activeElement?.closest('#table'))});
        rowsShown = results.rows.length;
      }
    }

    const doubt = doubtAbout(results);
    const notes = `${hiddenRowsNote(this.text)} ${notesOn(results)}`;
    await this.conclude(signal, doubt ? 'doubtful' : 'done', `${notes} ${doubt}`.trim());
  }

  // conclude is like show. For variants of another assembly, it adds the button that lifts them, or else advice.
  async conclude(signal, ...status) {
    const remedy = await findRemedy(this.results, this.service, signal);
    signal.throwIfAborted();
    show(...status);
    if (!remedy) return;

    const {from, advice} = remedy;
    $('job').hidden = false;
    $('job-message').append(' ', ...advice);
    $('lift').hidden = !from;
    $('lift').textContent = `Lift from ${from}`;
    $('lift').onclick = () => this.restart({liftFrom: from});
  }

  waiveDoubts() {
    this.doubtsWaived = true;
    this.run();
  }

  showResults({keepsTable} = {}) {
    const hasResults = this.results?.done > 0;
    showProgress(hasResults ? this.results : null);
    if (!hasResults) return;

    if (!this.view) {
      this.view = new ResultsView(this.results, this.file.name ?? 'variants', this.service);
      $('results').replaceChildren(this.view.element);
      showForm(this.results.annotated === 0);
      if (!document.activeElement.matches('#find, #job-action')) heading.focus();
    }

    const columns = this.choice ? describeChoice(this.choice, () => this.chooseColumns()) : [];
    this.describe(describeSource(this.results, this.service.upstream), ...columns);
    this.view.update({keepsLength: true, keepsTable});
  }
}

function reset() {
  job?.controller.abort();
  job = null;

  $('results').replaceChildren();
  $('source').replaceChildren();
  showProgress(null);
  showForm(true);
}

function start() {
  showSheets();
  if (!fileField.files[0] && !textField.value.trim()) {
    reset();
    show('failed', 'Choose a file, or paste some variants.');
    $('job').scrollIntoView({block: 'nearest'});
    return;
  }

  begin({file: fileField.files[0] ?? new Blob([textField.value])});
}

function begin(settings) {
  reset();

  const started = new Job(settings);
  job = started;
  latestJob = started;
  started.attempt((signal) => started.prepare(signal));

  if (species) showCommands();
  moveFocus(heading);
}

function acceptDrops() {
  const hasFiles = (event) => event.dataTransfer.types.includes('Files');
  const highlight = (on) => $('drop').classList.toggle('over', on);

  addEventListener('dragover', (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    highlight(true);
  });
  addEventListener('dragleave', () => highlight(false));

  addEventListener('drop', (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    highlight(false);

    if (event.dataTransfer.files.length !== 1) {
      reset();
      show('failed', 'Drop one file at a time.');
      return;
    }
    fileField.files = event.dataTransfer.files;
    start();
  });
}

const speciesChosen = chooseSpecies($('species'), (chosen) => {
  species = chosen;
  checkDestination();

  // A question about the former species must not be answered for this one.
  if ($('job').dataset.state === 'asking') job.restart();
  else if ($('chooser')) $('genome').textContent = genomeOf(species);
}).then((first) => {
  species = first;
  checkDestination();
});

fileField.addEventListener('change', () => {
  if (fileField.files.length > 0) start();
});
textField.addEventListener('input', () => {
  fileField.value = '';
});
$('annotate').addEventListener('click', start);
$('new-input').addEventListener('click', () => showForm($('input').hidden));
acceptDrops();
