// Finds out who annotates the variants of a species, and sends them in batches.
//
// A service has batchSize, mostVariants, upstream (the name of another server, or '') and annotate(variants, header,
// signal). That resolves to {fields, release, sample, answers}. fields names the cells of a consequence. answers has a
// list of results for each variant: {site, rows, codes, warnings, error}. site holds CHROM to ALT, and a row the
// cells of a consequence. Both are joined by tabs. The service of this server adds source, the lines of a VCF
// header that name its version, data and options. callFor(text) returns the endpoint and body that annotate one variant
// as JSON. ordersAlleles tells that the service reads the roles a1 and a2. annotateRecords(variants, header) resolves
// to {release, records}, with the server's line of VCF for each variant. lacksGenome tells that this server has no data
// of its own for the species, and lifts that it can lift variants. judge(variants, header, signal) resolves to {error,
// warning} for up to judgedVariants variants. Either is set only if they may be of another assembly.
import {assemblyLines} from './batch.js';
import {countingLines, streamedText} from './colons.js';
import {exchange, idPattern, mostSent, options} from './exchange.js';
import {mostVariants} from './input.js';
import {fixedColumns} from './line.js';
import {isOfOtherAssembly, verdictLines} from './verdict.js';
import {prefix, withMANE} from '../shared/api.js';

const tsv = 'text/tab-separated-values';
const cellsBefore = 7; // LINE to ALT
const cellsAfter = 3; // WARNING_CODES to ERROR

// guards matches the apostrophes that keep cells text in a spreadsheet. A message may begin with a quotation instead.
const guards = /(?<=\t)'(?= *[-+=@"]|[^'\t]*(?:\t|$))/g;

// verdictEnding tells the warning on a whole list from those of the same code on one name or on a table of scores.
const verdictEnding = /(?:To end this warning, write input_assembly=.+|[Cc]orrect or remove input_assembly)$/;

function nthTab(line, n) {
  let at = -1;
  for (let i = 0; i < n; i++) at = line.indexOf('\t', at + 1);
  return at;
}

function nthLastTab(line, n) {
  let at = line.length;
  for (let i = 0; i < n; i++) at = line.lastIndexOf('\t', at - 1);
  return at;
}

// readTable reads the response to a stream of count variants, the first of which had the line number firstLine.
function readTable(text, firstLine, count) {
  const [titles, ...lines] = text.split('\n');
  const isWhole = titles.startsWith('LINE\t') && lines.pop() === '' && !lines.at(-1)?.startsWith('ERROR');
  if (!isWhole) throw new Error("The server's response is incomplete.");

  const answers = Array.from({length: count}, () => []);
  let previousStart;
  let result;

  for (const guarded of lines) {
    const line = guarded.includes("'") ? guarded.replace(guards, '') : guarded;
    const from = nthTab(line, cellsBefore);
    const to = nthLastTab(line, cellsAfter);
    const start = line.slice(0, from);

    if (start !== previousStart) {
      const [number, , ...site] = start.split('\t');
      const [codes, warnings, error] = line.slice(to + 1).split('\t');

      result = {site: site.join('\t'), rows: [], codes, warnings, error};
      answers[number - firstLine].push(result);
      previousStart = start;
    }
    result.rows.push(line.slice(from + 1, to));
  }

  return {fields: titles.split('\t').slice(cellsBefore, -cellsAfter), answers};
}

const fileFormat = '##fileformat=VCFv4.2';
const vcfHeader = [fileFormat, fixedColumns.join('\t')];

/** streamCall returns the call with which this server annotates some lines itself. */
export function streamCall({species, liftFrom, isEitherOrder}, accept, lines = [], missing = []) {
  const body = [...lines, ''].join('\n');
  const params = {species, ...options, ...(liftFrom && {input_assembly: liftFrom})};
  if (isEitherOrder) params.either_order = 1;

  const call = {endpoint: 'vep_region_post', params, accept, contentType: 'text/plain', body};

  // The edge may turn to a standby origin, which may have an upstream server that the user has not heard of.
  call.headers = {'Ensembl-Forward': 'never'};
  return missing.includes('mane') ? call : withMANE(call); // or every variant would get a warning
}

// checkLifted throws unless the header of a TSV or VCF response has a field such as GRCh38_variant. An older origin
// ignores the lift, and any request may reach one.
function checkLifted({liftFrom}, text) {
  if (!liftFrom) return;

  const [fields = ''] = /^(?:LINE\t|##INFO=<ID=CSQ,).*/m.exec(text) ?? [];
  if (/_variant\b/.test(fields)) return;
  throw new Error(`This server ignored the request to lift from ${liftFrom}. Its operator must upgrade the origin.`);
}

// streams returns the service of this server, given its response to a file without variants.
function streams(genome, {text: emptyVCF, missing}, {params}) {
  const source = emptyVCF.split('\n').filter((line) => line.startsWith('##VEP'));

  async function annotate(variants, header, signal) {
    // A list that fits into one request is judged there. Any other has its verdict already.
    const verdict = header.verdict ? verdictLines(header) : ['##assembly-verdict=whole'];
    const comments = [fileFormat, ...verdict, ...assemblyLines(header, variants), ...countingLines(header, variants)];
    if (variants[0]?.isUnordered) comments.push('chr\tpos\ta1\ta2');

    const lines = variants.map((variant) => streamedText(header, variant));
    const call = streamCall({...genome, isEitherOrder: header.isEitherOrder}, tsv, [...comments, ...lines], missing);
    const {text, ...data} = await exchange(call, signal);
    const table = readTable(text, comments.length + 1, variants.length);

    checkLifted(genome, text);
    return {...data, source, ...table};
  }

  async function judge(variants, header, signal) {
    const {answers} = await annotate(variants, {...header, verdict: null}, signal);
    const results = answers.flat();
    const refused = results.filter(isOfOtherAssembly);

    // A line that cannot be read has that reason before the verdict.
    const [error] = refused.map(({error}) => error).sort((a, b) => a.length - b.length);
    const warning = results.flatMap(({warnings}) => warnings.split(' | ')).find((text) => verdictEnding.test(text));
    return {error, warning};
  }

  async function annotateRecords(variants, header) {
    const lines = [fileFormat, ...verdictLines(header), vcfHeader[1], ...variants.map(({sent}) => sent)];
    const call = streamCall({...genome, isEitherOrder: header.isEitherOrder}, 'text/x-vcf', lines, missing);
    const {text, release} = await exchange(call, new AbortController().signal);
    checkLifted(genome, text);

    const records = text.split('\n').filter((line) => /^[^#\t]+\t\S/.test(line));
    if (records.length !== variants.length) throw new Error("The server's response is incomplete.");
    return {release, records};
  }

  const callFor = (text) => ({endpoint: 'vep_region_post', body: {variants: [text]}});
  const ordersAlleles = params.some(({name}) => name === 'input_columns');
  const takesEitherOrder = params.some(({name}) => name === 'either_order');

  const limits = {batchSize: 2000, judgedVariants: 500, mostVariants};
  return {...limits, upstream: '', ordersAlleles, takesEitherOrder, annotate, judge, annotateRecords, callFor};
}

async function readCatalogue(signal) {
  const response = await fetch(`${prefix}/.well-known/catalogue.json`, {signal}).catch(() => null);
  signal.throwIfAborted();

  if (!response?.ok) throw new Error('The server cannot be reached.');
  return response.json();
}

const isID = ({sent, isWithheld}) => !isWithheld && idPattern.test(sent.trim());

/** findService returns the service for a species, and for some variants if they are known. It sends none of them. */
export async function findService(species, signal, variants = [], {liftFrom} = {}) {
  const genome = {species, liftFrom};
  const {endpoints, upstream, offline} = await readCatalogue(signal);
  const endpoint = endpoints.find(({id}) => id === 'vep_region_post');
  if (!endpoint) throw new Error('This server does not annotate variants.');

  const forbidden = upstream?.no_forward?.includes('vep');
  const knowsLift = endpoint.params.some(({name}) => name === 'input_assembly');
  let lacksGenome = true;

  if (endpoint.formats.includes(tsv)) {
    try {
      const empty = await exchange(streamCall(genome, 'text/x-vcf', vcfHeader), signal);
      checkLifted(genome, empty.text);
      lacksGenome = false;

      // A stream stays on this server, which may not know the IDs. Only a stream can be lifted.
      const maySend = upstream && !forbidden && !liftFrom && variants.length <= mostSent;
      const forwardsIDs = empty.missing.includes('variation') && maySend && variants.some(isID);
      const knowsIDs = !empty.missing.includes('variation') || Boolean(maySend);
      if (!forwardsIDs) return {...streams(genome, empty, endpoint), lifts: knowsLift, knowsIDs};
    } catch (error) {
      const needsUpstream = error.status === 503 && upstream && !forbidden;
      if (!needsUpstream) throw error;
    }
  }

  if (liftFrom) throw new Error('This server has no data of its own with which to lift these variants.');
  if (offline) throw new Error('This mirror is offline, and has no data of its own with which to annotate variants.');
  if (forbidden) throw new Error(`This server has no data of its own, and may not send variants to ${upstream.host}.`);

  const {batches} = await import('./upstream.js');
  signal.throwIfAborted();

  const host = upstream?.host ?? 'an unnamed upstream server';
  return {
    ...batches(species, host, Math.min(endpoint.body.max_items, 200)),
    lacksGenome,
    knowsIDs: true,
    lifts: knowsLift && !lacksGenome,
  };
}
