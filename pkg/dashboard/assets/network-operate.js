// The drain and resume dialog on the admin listener.
import {change} from './network-admin.js';
import {refresh} from './network-page.js';

const dialog = document.getElementById('drain');
const by = (id) => document.getElementById(id);

let action; // the dialog's action: {resume, kind, name}

document.addEventListener('click', (event) => {
  const button = event.target.closest('[data-drain], [data-resume]');
  if (!button) return;
  const resume = button.hasAttribute('data-resume');
  action = {resume, kind: button.dataset.kind, name: resume ? button.dataset.resume : button.dataset.drain};
  const what = `${action.kind} ${action.name}`;
  by('drain-title').textContent = `${resume ? 'Resume' : 'Drain'} ${what}?`;
  by('drain-text').textContent = resume
    ? 'All nodes will route clients to it again immediately.'
    : 'It gets no new clients until the drain expires or you resume it. Requests that reach it are still served.';
  by('drain-fields').hidden = resume;
  by('drain-do').textContent = resume ? 'Resume' : 'Drain';
  by('drain-error').textContent = '';
  dialog.showModal();
  (resume ? by('drain-do') : by('drain-for')).focus();
});

by('drain-cancel').addEventListener('click', () => dialog.close());

dialog.querySelector('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const {resume, kind, name} = action;
  const made = resume
    ? await change(dialog, 'DELETE', `/drains/${encodeURIComponent(kind)}/${encodeURIComponent(name)}`)
    : await change(dialog, 'POST', '/drains', {kind, name, for: by('drain-for').value, why: by('drain-why').value});
  if (!made) return;
  dialog.close();
  const done = by('operated');
  done.textContent = resume
    ? `${kind} ${name} is resumed.`
    : `${kind} ${name} is drained${made.until ? ` until ${made.until.slice(0, 16).replace('T', ' ')} UTC` : ''}.`;
  setTimeout(() => {
    done.textContent = '';
  }, 8000);
  refresh();
});
