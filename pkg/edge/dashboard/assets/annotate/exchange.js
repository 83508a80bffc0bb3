// Holds what the requests to this server and those to an upstream server have in common.
import {ApiError, send} from '../shared/api.js';

export const options = {canonical: 1, hgvs: 1, numbers: 1};

/** mostSent is the number of variants of one job that may go to an upstream server. */
export const mostSent = 20_000;

export const idPattern = /^[A-Za-z]\w*$(?<!_[ACGT]+)/;

const patienceMinutes = 3;

/** exchange returns the text of a response and what its headers say about the data. */
export async function exchange(call, signal) {
  const timeout = AbortSignal.timeout(patienceMinutes * 60_000);

  try {
    const response = await send(call, {signal: AbortSignal.any([signal, timeout])});
    return {
      text: await response.text(),
      release: response.headers.get('Ensembl-Release') ?? '',
      sample: response.headers.get('Ensembl-Data') === 'sample',
      verdict: response.headers.get('Ensembl-Verdict'),
      missing: (response.headers.get('Ensembl-Missing') ?? '').split(/,\s*/),
    };
  } catch (error) {
    signal.throwIfAborted();
    if (timeout.aborted) throw new Error(`The server has not answered for ${patienceMinutes} minutes.`, {cause: error});
    if (error instanceof ApiError && error.status) throw error;
    throw new Error('The connection to the server was lost.', {cause: error});
  }
}
