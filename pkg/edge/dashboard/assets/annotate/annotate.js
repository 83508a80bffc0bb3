// The page that annotates a file or a pasted list. This module prepares the job, and run.js sends it.
import {assembliesIn, otherAssemblyIn, titleOfInput} from './assembly.js';
import {writeCommands} from './commands.js';
import {NotUnicode, TooLarge} from '../files/file.js';
import {StrayQuotes} from '../files/rows.js';
import {acceptDrops, focusMenu, show, showForm, showMenu, showProgress} from './frame.js';
import {readInput} from './input.js';
import {adviseWithoutLift, AssemblyMenu, titleNote} from './lift.js';
import {Run} from './run.js';
import {findService} from './service.js';
import {describeSource, genomeOf, ResultsView} from './view.js';
import {$, button, count, el} from '../shared/base.js';
import {moveFocus, offerHiddenRows, sheetsOf, showSheets} from '../files/sheets.js';
import {chooseSpecies, currentSpecies} from '../shared/species.js';

const fileField = $('file');
const textField = $('variants');
const heading = $('heading');
const menu = new AssemblyMenu();

// The form need not wait for this, which loads while the visitor chooses a file.
const previewer = import('./preview.js');

let species;
let job;
let latestJob; // unlike job, it stays while the visitor chooses columns
let destinationCheck;
let destination; // resolves to the service for the species, or to nothing
let columns; // the module columns.js, which only a table needs
let annotatesItself = false; // the server is known to annotate the species without an upstream server

function showCommands() {
  writeCommands(species, latestJob, annotatesItself);
}

function showDestination(service) {
  $('destination').className = service.upstream ? 'warning' : 'soft';
  $('destination').textContent = service.upstream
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
    const finding = findService(species.name, signal);
    destination = finding.catch(() => undefined);

    const service = await finding;
    showDestination(service);

    await menu.load(service);
    if ($('chooser') && $('input').hidden) latestJob.updateChooser();
  } catch (error) {
    if (signal.aborted) return;

    $('destination').className = 'warning';
    $('destination').textContent = error.message;
  }
}

// A Job annotates one input.
class Job {
  controller = new AbortController();

  /** @type {Blob & {name?: string}} */ file;
  /** @type {import('./preview.js').Preview} */ preview;
  /** @type {import('./choice.js').Choice} */ choice;
  /** @type {string} the assembly that the visitor has chosen */ stated;
  /** @type {string} an assembly that they have accepted */ proposed;
  /** @type {boolean} they want the sheet's hidden rows too */ readsHidden;
  text; // the content of the file's sheet
  input; // the variants in it

  // Only file is required. awaitsSheet tells that the visitor has not yet confirmed one of several sheets. consent has
  // their answers about what may not be a variant, and layout the parts of a table's layout that they have set.
  constructor(settings) {
    const {file, sheet, text, preview, choice, stated, proposed, awaitsSheet, readsHidden} = settings;
    Object.assign(this, {file, sheet, text, preview, choice, stated, proposed, awaitsSheet, readsHidden});
    this.consent = settings.consent ?? {};
    this.layout = settings.layout;
    menu.show(this);
    this.liftFrom = menu.liftFrom;
    this.isOwnAssembly = Boolean(stated) && !this.liftFrom;
  }

  get isLatest() {
    return latestJob === this;
  }

  get destination() {
    return destination;
  }

  get results() {
    return this.run?.results;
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
      if (error instanceof NotUnicode) await this.askForEncoding(error);
      else if (error instanceof StrayQuotes && job === this) this.askAboutQuotes(error.row);
      else if (job === this) this.showFailure(signal.aborted ? null : error, () => this.attempt(step));
    }
    if (job !== this || $('chooser')) return;

    this.showResults();

    // Wrong columns make all rows fail, unless the page has found another cause.
    if (this.choice && this.run?.seemsMisread) this.offerColumns();
  }

  // offerColumns shows the chooser in place of the results.
  offerColumns(roles = this.choice.roles) {
    this.view = null;
    this.describe(
      el('span', {id: 'genome'}, genomeOf(species)),
      this.preview.wasSent ? '.' : '. Nothing has been sent yet.',
    );

    showForm(false);
    this.updateChooser = columns.offer(this, roles, menu);
  }

  askAboutQuotes(row) {
    this.question = 'Do these quotes enclose one cell?';
    this.describe(genomeOf(species), '. Nothing has been sent yet.');
    show('asking', '');
    showForm(false);
    columns.askAboutQuotes(this, row);
  }

  // offerAssembly shows a button that annotates the input with the assembly in the menu.
  offerAssembly() {
    const doubt = this.titleDoubt ?? this.run?.doubt;
    const message = doubt || 'The results below stay until you annotate again.';

    const {value: stated, liftFrom} = menu;
    const label = liftFrom ? `Lift from ${liftFrom}` : `Annotate as ${stated || genomeOf(species)}`;
    show('asking', message, label, () => this.restart({stated}));
  }

  // askAboutTitle asks for the assembly if the title above the positions names another, and reports whether it did.
  async askAboutTitle(signal) {
    const {input, service} = this;
    const title = titleOfInput(input);
    if (this.stated || this.proposed || assembliesIn(title).length === 0) return false;

    await menu.load(service);
    const named = otherAssemblyIn(title, menu.own);
    if (!named) return false;

    const proposed = menu.mayLift(input.variants) && menu.optionFor(named);
    const advice = proposed ? [] : await adviseWithoutLift(menu, service, input.variants);
    signal.throwIfAborted();

    this.titleDoubt = `${titleNote(title, named)}, but this server has ${menu.own}.`;
    this.describe(genomeOf(species), '. Nothing has been sent yet.');
    showForm(false);

    if (proposed) {
      menu.show({proposed});
      showMenu();
    }
    this.offerAssembly();
    $('job-message').append(' ', ...advice);
    return true;
  }

  chooseColumns(roles) {
    reset();
    menu.show({stated: this.stated});
    show('reading', '');
    this.run = null;
    this.offerColumns(roles);
  }

  describe(...source) {
    $('source').replaceChildren(el('strong', {}, this.file.name ?? 'Your list'), ' on ', ...source);
  }

  async askForEncoding({sample}) {
    const {askForEncoding} = await import('../files/encodings.js');
    if (job !== this) return;

    const {file, sheet, stated} = this;
    this.question = 'Which encoding does this file have?';
    show('asking', '');
    askForEncoding(file, sample, (text) => begin({file, sheet, text, stated}));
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
      showSheets(sheets, (sheet) => begin({file, sheet, stated: menu.stated, awaitsSheet: true}));

      this.sheet = sheets[0];
      this.awaitsSheet = sheets.length > 1;
    }

    const {sheet, awaitsSheet} = this;
    this.text ??= await sheet.read(signal, this.readsHidden);
    signal.throwIfAborted();
    offerHiddenRows(this.text, (readsHidden) => begin({file, sheet, stated: this.stated, awaitsSheet, readsHidden}));

    const {previewOf} = await previewer;
    this.preview ??= await previewOf(this.text, signal);
  }

  async prepare(signal) {
    await this.readPreview(signal);
    await speciesChosen;
    signal.throwIfAborted();
    showCommands();

    if (this.preview.table && !this.choice) {
      columns ??= await import('./columns.js');
      const roles = await columns.proposedRoles(this);
      signal.throwIfAborted();
      this.chooseColumns(roles);
      return;
    }

    this.input ??= await readInput(this.text, this.preview, this.choice, signal);
    const variants = count(this.input.variants.length, 'variant');

    // A list starts at once, but the visitor may only be passing through this sheet.
    if (this.awaitsSheet) {
      show('asking', `This sheet has ${variants}.`, 'Annotate this sheet', () => this.restart({awaitsSheet: false}));
      return;
    }

    // A line that is no record may be the name of a patient, and a second table may be one of patients.
    if (this.input.variants.some(({site}) => !site) || this.input.laterTitles.size > 0) {
      const {askOrWithhold} = await import('./consent.js');
      signal.throwIfAborted();

      this.question = askOrWithhold(this.input, this.consent, (consent) => this.restart({consent}));
      if (this.question) return;
    }

    const chosen = species;
    this.service = await findService(chosen.name, signal, this.input.variants, this);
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

    const isAsking = await this.askAboutTitle(signal);
    if (isAsking) return;

    const {input, service, liftFrom, isOwnAssembly} = this;
    this.run = new Run(
      {input, service, species: chosen, menu, liftFrom, isOwnAssembly},
      {
        attempt: (step) => this.attempt(step),
        cancel: () => this.controller.abort(),
        showResults: (options) => this.showResults(options),
      },
    );

    const send = () => {
      this.preview.wasSent = true;
      return this.run.start();
    };
    if (!upstream) {
      await send();
      return;
    }

    const question = `Nothing is sent yet. The positions and alleles of ${variants} would go to ${upstream}.`;
    show('asking', question, `Send to ${upstream}`, send);
  }

  // changeLinks returns the buttons that lead back to the choices behind the results.
  changeLinks() {
    const link = (id, label, act) => [' ', button(label, act, {id, class: 'link'})];
    const columns = this.choice ? link('change-columns', 'Change columns', () => this.chooseColumns()) : [];
    const links = [...columns, ...this.run.links()];

    const hasAnswered = Object.keys(this.consent).length > 0;
    if (hasAnswered) links.push(...link('change-consent', 'Change what is sent', () => this.restart({consent: {}})));

    const mayLift = this.liftFrom || menu.mayLift(this.input.variants);
    if (!mayLift || $('job').dataset.state === 'running') return links;
    return [...links, ...link('change-assembly', 'Change assembly', focusMenu)];
  }

  openQuestion() {
    if (this.awaitsSheet) return 'Which sheet holds the variants?';
    if (this.question) return this.question;
    if (this.run?.question) return this.run.question;
    return this.titleDoubt && 'Which assembly are your positions of?';
  }

  showResults({keepsTable = false} = {}) {
    if (this.run) showCommands();

    const hasResults = this.results?.done > 0;
    showProgress(hasResults ? this.results : null, this.openQuestion());

    // An answer replaces the results.
    if (this.view && this.view.results !== this.results) {
      this.view = null;
      $('results').replaceChildren();
    }
    if (this.run?.question) this.describe(genomeOf(species), '.', ...this.changeLinks());
    if (!hasResults) return;

    if (!this.view) {
      this.view = new ResultsView(this.results, this.file.name ?? 'variants', this.service, this.text.sheet);
      $('results').replaceChildren(this.view.element);
      showForm(this.results.annotated === 0);
      if (!document.activeElement.matches('#find, #job-action')) heading.focus();
    }

    this.describe(describeSource(this.results, this.service.upstream), ...this.changeLinks());
    this.view.update({keepsLength: true, keepsTable});
  }
}

function reset() {
  job?.controller.abort();
  job = null;

  $('results').replaceChildren();
  $('encoding-question').replaceChildren();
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

  begin({file: fileField.files[0] ?? new Blob([textField.value]), stated: menu.stated || menu.proposed});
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

function takeDropped(files) {
  if (files.length !== 1) {
    reset();
    show('failed', 'Drop one file at a time.');
    return;
  }

  fileField.files = files;
  menu.startInput();
  start();
}

function setSpecies(chosen) {
  species = chosen;
  menu.setSpecies(species);
  checkDestination();
}

function changeSpecies(chosen) {
  setSpecies(chosen);
  const isAsking = $('job').dataset.state === 'asking' && !job.view;

  if ($('chooser')) {
    $('genome').textContent = genomeOf(species);
    latestJob.updateChooser();
  } else if (isAsking) {
    // A question about the former species must not be answered for this one.
    job.restart({stated: '', proposed: ''});
  } else if ($('input').hidden) {
    job.offerAssembly();
  }
}

function changeAssembly() {
  menu.show({stated: $('assembly').value});

  if ($('input').hidden) {
    if ($('chooser')) latestJob.updateChooser();
    else job.offerAssembly();
    return;
  }

  // The page asks about a sheet, names or an upstream server above the open form, so the menu concerns that input.
  const isAsking = $('job').dataset.state === 'asking' && !job.view && !job.titleDoubt;
  if (isAsking) job.restart({stated: menu.stated});
  else menu.isForNextInput = true;
}

function toggleForm() {
  const isOpening = $('input').hidden;
  showForm(isOpening);
  menu.show(isOpening ? {} : latestJob);

  // The chooser's button names the assembly in the menu.
  if ($('chooser') && !isOpening) latestJob.updateChooser();
}

async function tryExample() {
  const {dataset} = $('example');
  await speciesChosen;
  const {name} = await currentSpecies(dataset.species);
  if (name !== species.name) {
    $('species').value = name;
    $('species').dispatchEvent(new Event('change'));
  }

  textField.value = dataset.text;
  fileField.value = '';
  menu.show();
  start();
}

const speciesChosen = chooseSpecies($('species'), changeSpecies).then(setSpecies);

fileField.addEventListener('change', () => {
  menu.startInput();
  if (fileField.files.length > 0) start();
});
textField.addEventListener('input', () => {
  menu.startInput();
  fileField.value = '';
});
$('annotate').addEventListener('click', start);
$('assembly').addEventListener('change', changeAssembly);
$('to-assembly').addEventListener('click', focusMenu);
$('example')?.addEventListener('click', tryExample);
$('new-input').addEventListener('click', toggleForm);
acceptDrops(takeDropped);

// The browser asks before it discards results.
addEventListener('beforeunload', (event) => {
  if (job?.view && !job.view.isSaved) event.preventDefault();
});
