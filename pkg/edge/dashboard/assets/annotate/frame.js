// Shows what surrounds the results of the page Annotate: the heading, the state of the job, and the form.
import {$, button, count} from '../shared/base.js';

const action = $('job-action');
const heading = $('heading');
const emptyHeading = heading.textContent;

let jobState = '';
let hasForm = true;

/** isJob reports whether the job is in one of some states of show. */
export const isJob = (...states) => states.includes(jobState);

export const isFormShown = () => hasForm;

// show sets the state of the job: reading, asking, running, stopped, failed, doubtful or done. Its button does a step.
export function show(state, message, label, step) {
  const hadFocus = $('job').contains(document.activeElement);

  jobState = state;
  $('job').hidden = !message;
  $('job').dataset.state = state;
  $('job-message').textContent = message;

  $('to-assembly').hidden = true;
  $('keep-lines').hidden = true;
  $('job-answers').replaceChildren();
  action.hidden = !label;
  action.textContent = label ?? '';
  action.classList.toggle('main', /^(?:Continue$|Lift)/.test(label));

  // The second half of a double click would press the button's next step, which is Cancel.
  action.onclick = ({detail}) => detail > 1 || step();
  if (hadFocus && !label) heading.focus();
}

/** ask is like show for a question. Each answer is a label and its step. */
export function ask(question, answers) {
  show('asking', question);
  $('job-answers').append(...answers.map(([label, step]) => button(label, step)));
}

function headline(results, isRunning) {
  const {isComplete, isFinished, alone, input, annotated, failed, serious} = results;
  const progress = (part, unit) => {
    const share = `${part.done.toLocaleString('en')} of ${count(part.input.variants.length, unit)}`;
    return `${isRunning ? 'Annotating' : 'Stopped after'} ${share}`;
  };

  if (!isComplete) return progress(results, 'variant');
  if (!isFinished) return progress(alone, 'single allele');
  if (annotated === 0) return 'No variant could be annotated';
  if (input.variants.length === 1) return `This variant has ${serious ? 'a' : 'no'} high or moderate impact`;

  const share = `${serious ? serious.toLocaleString('en') : 'None'} of ${count(annotated, 'variant')}`;
  const failures = failed > 0 ? `; ${count(failed, 'line')} failed` : '';
  return `${share} ${serious > 1 ? 'have' : 'has'} a high or moderate impact${failures}`;
}

export function showProgress(results, question = emptyHeading) {
  const isRunning = Boolean(results) && isJob('running');
  heading.textContent = results ? headline(results, isRunning) : question;
  heading.ariaBusy = isRunning;

  const progress = $('job-progress');
  const part = results?.alone ?? results;
  progress.hidden = !results || results.isFinished;
  progress.value = progress.hidden ? 0 : part.done / part.input.variants.length;
}

export function showForm(isShown) {
  hasForm = isShown;
  $('input').hidden = !isShown;
  $('genome-fields').hidden = !isShown;
  $('new-input').ariaExpanded = isShown;
}

// showMenu shows the species and the assembly without the form, so that they concern the current input.
export function showMenu() {
  showForm(false);
  $('genome-fields').hidden = false;
}

export function focusMenu() {
  showMenu();
  $('assembly').focus();
}

/** acceptDrops calls take with the files that are dropped anywhere on the page. */
export function acceptDrops(take) {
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
    take(event.dataTransfer.files);
  });
}
