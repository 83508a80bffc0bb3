// Prepares a batch of variants for its request, and gives each variant its results.
import {fixedColumns} from './line.js';
import {assemblyError} from './verdict.js';

/** annotateBatch has a service annotate some variants. A withheld line and one of another assembly stay here. */
export async function annotateBatch(service, variants, header, signal) {
  const sendable = variants.filter((variant) => !variant.isWithheld && !assemblyError(header, variant));
  const response = await service.annotate(sendable, header, signal);

  const error = 'This line is no variant, so it was not sent. Write VCF, 7-43810-C-A, an rsID or an HGVS name';
  const emptyRow = '\t'.repeat(response.fields.length - 1);
  const refusal = {site: '\t\t\t\t', rows: [emptyRow], codes: '', warnings: ''};

  const {keepRowAlleles} = variants.some(({alleles}) => alleles) ? await import('./alleles.js') : {};

  let next = 0;
  const answers = variants.map((variant) => {
    const {isWithheld, fault = error, hint} = variant;
    const ofAssembly = assemblyError(header, variant);
    if (ofAssembly) return [{...refusal, codes: 'other_assembly', warnings: ofAssembly, error: ofAssembly}];

    let results = isWithheld ? [{...refusal, error: fault}] : response.answers[next++];
    if (variant.alleles) results = results.map((result) => ({...refusal, ...keepRowAlleles(result, variant)}));

    // Only a row that has failed gets its hint, because sep-1 is a gene of the worm.
    return results.map((result) => (hint && result.error ? {...result, error: `${result.error}. ${hint}`} : result));
  });
  return {...response, answers};
}

/** assemblyLines returns what the header says about the assembly of some variants. The server checks it. */
export function assemblyLines({comments, columns}, variants) {
  const mostContigs = 20;
  const sequences = new Set(variants.map(({sent}) => sent.split('\t', 1)[0]));
  const samples = columns?.slice(fixedColumns.length + 1) ?? [];
  const contigs = [];
  let reference = '';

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
