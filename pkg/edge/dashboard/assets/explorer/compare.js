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

  // The first region that serves the request by itself is the reference.
  let reference;
  for (const {name, got} of results) {
    const response = await got.catch(() => null);
    if (response && !hasFailed(response) && answererOf(name, response) === name) {
      reference = response;
      break;
    }
  }

  const outcomes = await Promise.all(results.map((result) => fillRow(result, reference)));
  const gone = namesWith(outcomes, 'unreachable');
  const failed = namesWith(outcomes, 'failed');
  const passedOn = outcomes.filter((o) => o.verdict === 'forwarded');
  $('compared').textContent =
    conclusionOf(outcomes) +
    passedOn.map((o) => ` ${o.name} passed the request on to ${answererOf(o.name, o.response)}.`).join('') +
    (failed && ` The request failed in ${failed}.`) +
    (gone && ` No response from ${gone}.`);
}

/**
 * hasFailed reports whether a response tells of the server's trouble or of its rate limit, and nothing of its data.
 * @param {{status: number}} response
 */
const hasFailed = ({status}) => status >= 500 || status === 429;

/** answererOf returns the region that has answered in the name of another, as for a drained one, or else that name. */
const answererOf = (name, response) => response.headers.get('Mirror-Region') || name;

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

  [equal.dataset.same, equal.textContent] = await verdictOf(name, response, reference);
  state.classList.add('verdict', response?.status < 400 ? 'good' : 'bad');
  return {name, response, verdict: equal.dataset.same};
}

async function verdictOf(name, response, reference) {
  if (!response) return ['unreachable', '–'];
  if (hasFailed(response)) return ['failed', 'failed'];

  // Such a response tells nothing about the data of the region that was asked.
  const answerer = answererOf(name, response);
  if (answerer !== name) return ['forwarded', `not compared: ${answerer} answered`];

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
  if (!outcomes.some((o) => o.response && !hasFailed(o.response))) return 'No region can serve this request now.';

  const differing = namesWith(outcomes, 'differs');
  const cause = 'The data release may differ, or the response may be specific to each region.';
  if (differing) return `The response differs in ${differing}. ${cause}`;
  const same = namesWith(outcomes, 'same');
  if (!same) return 'There was nothing to compare.';
  if (!namesWith(outcomes, 'forwarded') && !namesWith(outcomes, 'failed')) return 'All responses are identical.';
  return `The responses of ${namesWith(outcomes, 'reference')}, ${same} are identical.`;
}
