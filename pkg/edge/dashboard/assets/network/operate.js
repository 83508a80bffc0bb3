// The drain and resume dialog on the admin listener.
import {$} from '../shared/base.js';
import {change} from './admin.js';
import {refresh} from './page.js';

const dialog = $('drain');

let action; // the dialog's action: {resume, kind, name}

document.addEventListener('click', (event) => {
  const button = event.target.closest('[data-drain], [data-resume]');
  if (!button) return;
  const resume = button.hasAttribute('data-resume');
  action = {resume, kind: button.dataset.kind, name: resume ? button.dataset.resume : button.dataset.drain};
  const what = `${action.kind} ${action.name}`;
  $('drain-title').textContent = `${resume ? 'Resume' : 'Drain'} ${what}?`;
  $('drain-text').textContent = resume
    ? 'All nodes will route clients to it again immediately.'
    : 'It gets no new clients until the drain expires or you resume it. Requests that reach it are still served.';
  $('drain-warning').textContent = button.dataset.warning ?? '';
  $('drain-warning').hidden = !button.dataset.warning;
  dialog.querySelector('form').reset();
  $('drain-fields').hidden = resume;
  $('drain-do').textContent = resume ? 'Resume' : 'Drain';
  $('drain-error').textContent = '';
  dialog.showModal();
  (resume ? $('drain-do') : $('drain-for')).focus();
});

$('drain-cancel').addEventListener('click', () => dialog.close());

dialog.querySelector('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const {resume, kind, name} = action;
  const made = resume
    ? await change(dialog, 'DELETE', `/drains/${encodeURIComponent(kind)}/${encodeURIComponent(name)}`)
    : await change(dialog, 'POST', '/drains', {kind, name, for: $('drain-for').value, why: $('drain-why').value});
  if (!made) return;
  dialog.close();
  const done = $('operated');
  done.textContent = resume
    ? `${kind} ${name} is resumed.`
    : `${kind} ${name} is drained${made.until ? ` until ${made.until.slice(0, 16).replace('T', ' ')} UTC` : ''}.`;
  setTimeout(() => {
    done.textContent = '';
  }, 8000);
  refresh();
});
