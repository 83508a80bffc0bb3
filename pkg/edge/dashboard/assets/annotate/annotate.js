// The page that annotates a file or a pasted list. This module connects its form to the job.
import {showSheets} from '../files/sheets.js';
import {$, count} from '../shared/base.js';
import {chooseSpecies, currentSpecies} from '../shared/species.js';
import {writeCommands} from './commands.js';
import {acceptDrops, focusMenu, isFormShown, isJob, show, showForm} from './frame.js';
import {Job} from './job.js';
import {AssemblyMenu} from './lift.js';
import {findService} from './service.js';

const fileField = $('file');
const textField = $('variants');
const menu = new AssemblyMenu();

/** @type {import('./job.js').Form} */
const form = {
  menu,
  showCommands,
  showDestination,
  speciesChosen: chooseSpecies($('species'), changeSpecies).then(setSpecies),
};
const job = new Job(form);

/** @type {File | undefined} The visitor may have chosen it before this script was loaded. */
let chosenFile = fileField.files[0];

/** @type {AbortController} */
let destinationCheck;
let annotatesItself = false; // the server is known to annotate the species without an upstream server

function showCommands() {
  if (form.species) writeCommands(form.species, chosenFile?.name, job.state, annotatesItself);
}

/** @param {import('./service.js').Service} service */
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
    const finding = findService(form.species.name, signal);
    form.destination = finding.catch(() => undefined);

    const service = await finding;
    showDestination(service);

    await menu.load(service);
    if (!isFormShown()) job.updateChooser?.();
  } catch (error) {
    if (signal.aborted) return;

    $('destination').className = 'warning';
    $('destination').textContent = error.message;
  }
}

/**
 * holdFile puts only the name of a file into the field. If the field held the file, the browser would report no change
 * when the visitor has corrected it and chooses it again.
 * @param {File} [file]
 */
function holdFile(file) {
  const shown = new DataTransfer();
  if (file) shown.items.add(new File([], file.name));

  chosenFile = file;
  fileField.files = shown.files;
}

/** @param {string} message */
function refuse(message) {
  job.close();
  show('failed', message);
}

function start() {
  showSheets();
  if (!chosenFile && !textField.value.trim()) {
    refuse('Choose a file, or paste some variants.');
    $('job').scrollIntoView({block: 'nearest'});
    return;
  }

  const assembly = {stated: menu.stated || menu.proposed, liftFrom: menu.liftFrom};
  job.restart({file: chosenFile ?? new Blob([textField.value]), assembly});
}

/** @param {File} [file] */
function takeFile(file) {
  holdFile(file);
  menu.startInput();
  if (file) start();
}

/** @param {import('./steps.js').Species} species */
function setSpecies(species) {
  form.species = species;
  menu.setSpecies(species);
  checkDestination();
}

/** @param {import('./steps.js').Species} species */
function changeSpecies(species) {
  setSpecies(species);

  if (job.updateChooser) {
    job.describeGenome();
    job.updateChooser();
    return;
  }

  // A question about the former species must not be answered for this one.
  if (isJob('reading', 'asking') && !job.view) job.restart({species});
  else if (!isFormShown()) job.offerAssembly();
}

/** @param {string} stated */
function changeAssembly(stated) {
  menu.show({stated});

  if (!isFormShown()) {
    if (job.updateChooser) job.updateChooser();
    else job.offerAssembly();
    return;
  }

  // The page asks about a sheet, names or an upstream server above the open form, so the menu concerns that input.
  const isAsking = isJob('asking') && !job.view && job.step.ask !== 'assembly';
  if (isAsking) job.restart({assembly: menu.answer});
  else menu.isForNextInput = true;
}

function toggleForm() {
  const isOpening = !isFormShown();
  showForm(isOpening);
  menu.show(isOpening ? {} : job.state.answers.assembly);

  // The chooser's button names the assembly in the menu.
  if (!isOpening) job.updateChooser?.();
}

async function tryExample() {
  const {dataset} = $('example');
  await form.speciesChosen;
  const {name} = await currentSpecies(dataset.species);
  if (name !== form.species.name) {
    $('species').value = name;
    $('species').dispatchEvent(new Event('change'));
  }

  textField.value = dataset.text;
  holdFile();
  menu.show();
  start();
}

fileField.addEventListener('change', () => takeFile(fileField.files[0]));
textField.addEventListener('input', () => takeFile());
$('annotate').addEventListener('click', start);
$('assembly').addEventListener('change', () => changeAssembly($('assembly').value));
$('to-assembly').addEventListener('click', focusMenu);
$('example')?.addEventListener('click', tryExample);
$('new-input').addEventListener('click', toggleForm);
acceptDrops((files) => (files.length === 1 ? takeFile(files[0]) : refuse('Drop one file at a time.')));

// The browser asks before it discards results.
addEventListener('beforeunload', (event) => {
  if (job.view && !job.view.isSaved) event.preventDefault();
});
