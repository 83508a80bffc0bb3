// The purge dialog on the admin listener.
import {$, count} from '../shared/base.js';
import {change} from './admin.js';

const dialog = $('purge');
const part = (name) => $(`purge-${name}`);
const signs = {confirmed: 'serving', unconfirmed: 'unreachable'}; // classes of .state

part('open').disabled = false;
part('open').addEventListener('click', () => {
  showKind();
  part('receipt').hidden = true;
  dialog.showModal();
});
part('close').addEventListener('click', () => dialog.close());
part('kind').addEventListener('change', showKind);

function showKind() {
  const {value, text, dataset} = part('kind').selectedOptions[0];
  const all = value === 'all';
  part('items').parentElement.hidden = part('items').disabled = all;
  part('items').labels[0].textContent = `${text}, one per line`;
  part('items').placeholder = dataset.example ?? '';
  if (part('dataset')) part('dataset').options[0].text = all ? 'All datasets' : 'As in the URL, or else default';
  part('warning').hidden = !all;
  part('do').textContent = all ? 'Purge everything' : 'Purge';
  part('error').textContent = '';
}

dialog.querySelector('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const kind = part('kind').value;
  const lines = part('items').value.split('\n');
  const items = lines.map((line, i) => ({text: line.trim(), line: i + 1})).filter(({text}) => text);
  const request = {[kind]: kind === 'all' || items.map(({text}) => text), soft: part('soft').checked};
  if (part('dataset')?.value) request.dataset = part('dataset').value;
  part('receipt').hidden = true;
  const receipt = await change(dialog, 'POST', '/purge', request);
  if (receipt) showReceipt(receipt, items);
  else part('error').textContent = withLine(part('error').textContent, items);
});

// Replaces a field such as tags[2] with the line that the operator wrote.
function withLine(message, items) {
  return message.replace(/^\w+\[(\d+)]/, (_, i) => `Line ${items[i].line}`);
}

function showReceipt({id, nodes, warnings = []}, items) {
  const missing = nodes.filter(({state}) => state !== 'confirmed');
  const confirmed = nodes.filter(({state}) => state === 'confirmed');
  const advice = missing.length ? ' The others may still serve the old responses.' : '';
  const notes = warnings.map((text) => ` ${withLine(text, items)}.`).join('');
  part('summary').textContent = `Confirmed by ${confirmed.length} of ${count(nodes.length, 'node')}.${advice}${notes}`;
  part('summary').classList.toggle('warn', missing.length > 0 || warnings.length > 0);
  part('id').textContent = `Purge ${id}`;
  part('nodes').replaceChildren(...[...missing, ...confirmed].map(row));
  part('receipt').hidden = false;
  part('summary').focus();
}

function row({node, state, ms, detail}) {
  const tr = part('row').content.firstElementChild.cloneNode(true);
  tr.cells[0].textContent = node;
  tr.querySelector('.state').textContent = state;
  tr.querySelector('.state').classList.add(signs[state]);
  tr.querySelector('small').textContent = detail ?? '';
  tr.cells[2].textContent = `${ms.toFixed(1)} ms`;
  return tr;
}
