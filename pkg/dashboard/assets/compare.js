// The region comparison table.
import {bytes, el, ms} from './base.js';
import {same, send} from './response.js';
import {sentence, short} from './sentence.js';

const $ = (id) => document.getElementById(id);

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
    const cells = [
      el('td', {}, '…'),
      el('td', {class: 'num'}),
      el('td', {class: 'num'}),
      el('td'),
      el('td', {'data-same': 'waiting'}),
    ];
    body.append(
      el(
        'tr',
        {'data-region': region.name},
        el(
          'th',
          {scope: 'row', title: region.title},
          region.name,
          here ? el('span', {class: 'type'}, ' this region') : null,
        ),
        ...cells,
      ),
    );
    const got = send(here ? data.prefix : region.url, region.name, r, AbortSignal.timeout(15000));
    got.catch(() => {}); // handled below
    return {region, cells, got};
  });
  let first; // the first region that responds is the reference
  let reference = null;
  for (first of results) if ((reference = await first.got.catch(() => null))) break;
  const outcomes = await Promise.all(
    results.map(async ({region, cells, got}) => {
      const [state, time, size, cache, equal] = cells;
      let response;
      let verdict;
      try {
        response = await got;
        state.textContent = String(response.status);
        time.textContent = ms(response.ttfb);
        size.textContent = bytes(response.size);
        cache.textContent = short(response.headers);
        cache.title = sentence(response.headers, region.name);
        if (region === first.region) verdict = ['reference', 'reference'];
        else if (response.status !== reference.status) verdict = ['differs', 'no, different status'];
        else
          verdict = (await same(response.body, reference.body))
            ? ['same', 'yes']
            : [
                'differs',
                `no, ${response.size === reference.size ? 'same size but different content' : `${bytes(Math.abs(response.size - reference.size))} ${response.size > reference.size ? 'larger' : 'smaller'}`}`,
              ];
      } catch (error) {
        state.textContent = error.name === 'TimeoutError' ? 'timed out after 15 s' : 'no response';
        verdict = ['unreachable', '–'];
      }
      equal.dataset.same = verdict[0];
      equal.textContent = verdict[1];
      state.classList.add('verdict', response?.status < 400 ? 'good' : 'bad');
      return {region, response, verdict: verdict[0]};
    }),
  );
  const count = (v) => outcomes.filter((o) => o.verdict === v).length;
  const differ = outcomes.filter((o) => o.verdict === 'differs').map((o) => o.region.name);
  const gone = outcomes.filter((o) => !o.response).map((o) => o.region.name);
  $('compared').textContent = [
    outcomes.every((o) => !o.response || o.response.status >= 500)
      ? 'No region can serve this request now.'
      : differ.length
        ? `The response differs in ${differ.join(', ')}. ` +
          `The data release may differ, or the response may be specific to each region.`
        : count('same')
          ? 'All responses are identical.'
          : 'There was nothing to compare.',
    gone.length ? `No response from ${gone.join(', ')}.` : '',
  ]
    .join(' ')
    .trim();
}
