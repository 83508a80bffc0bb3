// The region comparison table.
import {$, bytes, el, ms} from '../shared/base.js';
import {send} from './response.js';
import {sentence, short} from './sentence.js';

/** compare sends the request r to every region and lists the results, this region first. */
export async function compare(data, r) {
  $('compared').textContent = 'Sending the request to every region…';
  const regions = [...data.regions].sort(
    (a, b) => (b.name === data.here) - (a.name === data.here) || a.name.localeCompare(b.name),
  );
  const body = $('compare-table').tBodies[0];
  body.replaceChildren();

  const results = regions.map((region) => {
    const here = region.name === data.here;
    const mark = here ? el('span', {class: 'type'}, ' this region') : null;
    const row = el(
      'tr',
      {'data-region': region.name},
      el('th', {scope: 'row', title: region.title}, region.name, mark),
    );
    row.append(el('td', {}, '…'), el('td', {class: 'num'}), el('td', {class: 'num'}));
    row.append(el('td'), el('td', {'data-same': 'waiting'}));
    body.append(row);

    const got = send(here ? data.prefix : region.url, region.name, r, AbortSignal.timeout(15000));
    got.catch(() => {}); // fillRow reports it
    return {name: region.name, row, got};
  });

  let reference; // the first region that responds is the reference
  for (const {got} of results) reference ??= await got.catch(() => null);

  const outcomes = await Promise.all(results.map((result) => fillRow(result, reference)));
  const gone = namesWith(outcomes, 'unreachable');
  $('compared').textContent = conclusionOf(outcomes) + (gone && ` No response from ${gone}.`);
}

async function fillRow({name, row, got}, reference) {
  const [, state, time, size, cache, equal] = row.cells;
  const response = await got.catch((error) => {
    state.textContent = error.name === 'TimeoutError' ? 'timed out after 15 s' : 'no response';
  });
  if (response) {
    state.textContent = response.status;
    time.textContent = ms(response.ttfb);
    size.textContent = bytes(response.size);
    cache.textContent = short(response.headers);
    cache.title = sentence(response.headers, name);
  }

  [equal.dataset.same, equal.textContent] = await verdictOf(response, reference);
  state.classList.add('verdict', response?.status < 400 ? 'good' : 'bad');
  return {name, response, verdict: equal.dataset.same};
}

async function verdictOf(response, reference) {
  if (!response) return ['unreachable', '–'];
  if (response === reference) return ['reference', 'reference'];
  if (response.status !== reference.status) return ['differs', 'no, different status'];

  const surplus = response.size - reference.size;
  if (surplus !== 0) return ['differs', `no, ${bytes(Math.abs(surplus))} ${surplus > 0 ? 'larger' : 'smaller'}`];

  const [a, b] = await Promise.all([response, reference].map(bytesOf));
  return a.every((byte, i) => byte === b[i]) ? ['same', 'yes'] : ['differs', 'no, same size but different content'];
}

const bytesOf = async ({body}) => new Uint8Array(await body.arrayBuffer());
const namesWith = (outcomes, verdict) => outcomes.flatMap((o) => (o.verdict === verdict ? o.name : [])).join(', ');

function conclusionOf(outcomes) {
  if (!outcomes.some((o) => o.response?.status < 500)) return 'No region can serve this request now.';

  const differing = namesWith(outcomes, 'differs');
  const cause = 'The data release may differ, or the response may be specific to each region.';
  if (differing) return `The response differs in ${differing}. ${cause}`;
  return namesWith(outcomes, 'same') ? 'All responses are identical.' : 'There was nothing to compare.';
}
