// Finds out who annotates the variants of a species, and sends them in batches.
import {prefix, withMANE} from '../shared/api.js';
import {streamedText} from './colons.js';
import {exchange, idPattern, mostSent, options} from './exchange.js';
import {mostVariants} from './input.js';
import {fixedColumns} from './line.js';

/**
 * @import {Part, Verdict, Vote} from './verdict.js'
 * @typedef {import('./line.js').Variant} Variant
 * @typedef {{comments: string[], columns?: string[], counting?: import('./colons.js').Counting,
 *   isEitherOrder?: boolean, omitted?: Part[], keptAssembly?: string, namedAssembly?: string}} Header
 *   holds for all variants of a list
 *
 * @typedef {{site: string, rows: string[], codes: string, warnings: string, error: string}} Result
 *   site holds CHROM to ALT, and a row the cells of a consequence. Both are joined by tabs.
 * @typedef {{fields: string[], answers: Result[][], release?: string, sample?: boolean, source?: string[]}} Batch
 *   has the names of a row's cells, and the results of each variant. source describes the data in VCF's header.
 *
 * @typedef {object} Service
 * @property {string} upstream the name of another server that gets the variants, or ''
 * @property {number} batchSize
 * @property {number} sampleSize
 * @property {number} mostVariants
 * @property {boolean} ordersAlleles it can take the genome's allele as REF
 * @property {Request<Batch>} annotate
 * @property {Request<{verdict: Verdict, batch?: Batch}>} judge
 * @property {Request<Vote | undefined>} vote tells how some names with colons count, all with accessions or all without
 * @property {(text: string) => {endpoint: string, body: object}} callFor annotates one variant as JSON
 * @property {(variants: Variant[], header: Header) => Promise<{release: string, records: string[]}>} [annotateRecords]
 * @property {boolean} [hasGenome] this server has its own data for the species, so it may be able to lift
 * @property {boolean} [knowsIDs]
 */

/**
 * @template Answer
 * @typedef {(variants: Variant[], header: Header, signal: AbortSignal) => Promise<Answer>} Request
 */

const tsv = 'text/tab-separated-values';
const cellsBefore = 7; // LINE to ALT
const cellsAfter = 3; // WARNING_CODES to ERROR

// guards matches the apostrophes that keep cells text in a spreadsheet. A message may begin with a quotation instead.
const guards = /(?<=\t)'(?= *[-+=@"]|[^'\t]*(?:\t|$))/g;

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

/** readTable reads the response to a stream of count variants, the first of which had the line number firstLine. */
export function readTable(text, firstLine, count) {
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

/**
 * streamCall returns the call with which this server annotates some lines itself.
 * @param {{species: string, liftFrom?: string, isEitherOrder?: boolean}} genome
 * @param {string} [accept]
 */
export function streamCall({species, liftFrom, isEitherOrder}, accept, lines = [], missing = []) {
  const body = [...lines, ''].join('\n');
  const reading = {...(liftFrom && {input_assembly: liftFrom}), ...(isEitherOrder && {either_order: 1})};
  const params = {species, ...options, ...reading};

  const call = {endpoint: 'vep_region_post', params, accept, contentType: 'text/plain', body};

  // The edge may turn to a standby origin, which may have an upstream server that the user has not heard of.
  call.headers = {'Ensembl-Forward': 'never'};
  return missing.includes('mane') ? call : withMANE(call); // or every variant would get a warning
}

/** @type {(header: Header, variants: Variant[]) => string[]} These lines tell the server of the file's assembly. */
function assemblyLines({comments, columns, namedAssembly = ''}, variants) {
  const mostContigs = 20;
  const sequences = new Set(variants.map(({sent}) => sent.split('\t', 1)[0]));
  const samples = columns?.slice(fixedColumns.length + 1) ?? [];
  const contigs = [];
  let reference = namedAssembly;

  for (const comment of comments) {
    if (comment.startsWith('##reference=')) reference = comment.split(/[=/\\]/).at(-1);
    if (!comment.startsWith('##contig=<')) continue;

    const name = /[<,]ID=([^,>]+)/.exec(comment)?.[1];
    const length = /[<,]length=(\d+)/.exec(comment)?.[1];
    if (length && sequences.has(name)) contigs.push(`##contig=<ID=${name},length=${length}>`);
  }

  const namesSample = samples.some((sample) => sample && reference.includes(sample));
  return [`##reference=${namesSample ? '' : reference}`, ...contigs.slice(0, mostContigs)];
}

/** @type {(text: string | null) => Verdict} A response without a verdict must not count as one without a doubt. */
function readVerdict(text) {
  if (text) return JSON.parse(text);
  throw new Error(
    'The server has not told whether your variants fit the genome. Its operator must upgrade the origin.',
  );
}

/**
 * streams returns the service of this server, given its response to a file without variants.
 * @param {{species: string, liftFrom: string}} genome
 * @param {{text: string, missing: string[]}} empty
 * @returns {Service}
 */
function streams(genome, {text: emptyVCF, missing}) {
  const source = emptyVCF.split('\n').filter((line) => line.startsWith('##VEP'));

  /** @type {(judging: 'whole' | 'none', ...list: Parameters<Request<Batch>>) => Promise<Batch & {verdict: string}>} */
  async function post(judging, variants, header, signal) {
    const {counting, isEitherOrder} = header;
    const comments = [fileFormat, `##assembly-verdict=${judging}`, ...assemblyLines(header, variants)];
    if (counting?.plain) comments.push(`##counts-from=${counting.plain}`);
    if (variants[0]?.isUnordered) comments.push('chr\tpos\ta1\ta2');

    const lines = variants.map((variant) => (counting ? streamedText(variant, counting) : variant.sent));
    const call = streamCall({...genome, isEitherOrder}, tsv, [...comments, ...lines], missing);
    const {text, ...data} = await exchange(call, signal);
    return {...data, source, ...readTable(text, comments.length + 1, variants.length)};
  }

  return {
    upstream: '',
    batchSize: 2000,
    sampleSize: 500,
    mostVariants,
    ordersAlleles: true,
    callFor: (text) => ({endpoint: 'vep_region_post', body: {variants: [text]}}),
    annotate: (...list) => post('none', ...list),

    async judge(...list) {
      const {verdict, ...batch} = await post('whole', ...list);
      return {verdict: readVerdict(verdict), batch};
    },

    async vote(variants, header, signal) {
      const {verdict} = await post('whole', variants, {...header, counting: undefined}, signal);
      const {plain, accessions} = readVerdict(verdict);
      return plain ?? accessions;
    },

    async annotateRecords(variants, {isEitherOrder}) {
      const lines = [fileFormat, '##assembly-verdict=none', vcfHeader[1], ...variants.map(({sent}) => sent)];
      const call = streamCall({...genome, isEitherOrder}, 'text/x-vcf', lines, missing);
      const {text, release} = await exchange(call, new AbortController().signal);

      const records = text.split('\n').filter((line) => /^[^#\t]+\t\S/.test(line));
      if (records.length !== variants.length) throw new Error("The server's response is incomplete.");
      return {release, records};
    },
  };
}

async function readCatalogue(signal) {
  const response = await fetch(`${prefix}/.well-known/catalogue.json`, {signal}).catch(() => null);
  signal.throwIfAborted();

  if (!response?.ok) throw new Error('The server cannot be reached.');
  return response.json();
}

/** @param {Variant} variant */
const isID = ({sent, isWithheld}) => !isWithheld && idPattern.test(sent.trim());

/**
 * findService returns the service for a species, and for some variants if they are known. It sends none of them.
 * @param {string} species
 * @param {AbortSignal} signal
 * @param {Variant[]} variants
 * @param {{liftFrom?: string}} job
 * @returns {Promise<Service>}
 */
export async function findService(species, signal, variants = [], {liftFrom} = {}) {
  const genome = {species, liftFrom};
  const {endpoints, upstream, offline} = await readCatalogue(signal);
  const endpoint = endpoints.find(({id}) => id === 'vep_region_post');
  if (!endpoint) throw new Error('This server does not annotate variants.');

  const forbidden = upstream?.no_forward?.includes('vep');
  let hasGenome = false;

  if (endpoint.formats.includes(tsv)) {
    try {
      const empty = await exchange(streamCall(genome, 'text/x-vcf', vcfHeader), signal);
      hasGenome = true;

      // A stream stays on this server, which may not know the IDs. Only a stream can be lifted.
      const maySend = upstream && !forbidden && !liftFrom && variants.length <= mostSent;
      const forwardsIDs = empty.missing.includes('variation') && maySend && variants.some(isID);
      const knowsIDs = !empty.missing.includes('variation') || Boolean(maySend);
      if (!forwardsIDs) return {...streams(genome, empty), hasGenome, knowsIDs};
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
  return {...batches(species, host, Math.min(endpoint.body.max_items, 200)), hasGenome, knowsIDs: true};
}
