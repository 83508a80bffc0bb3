// Gives each variant of a batch its results, also one that was not sent.
import {onOneLine} from '../files/rows.js';
import {isOfOtherAssembly} from './assembly.js';
import {isIn} from './verdict.js';

/** @import {Batch, Header, Variant} from './service.js' */

const noVariant = 'This line is no variant, so it was not sent. Write VCF, 7-43810-C-A, an rsID or an HGVS name';
const leftOut = 'You chose to leave this variant out, because its position is in doubt';

/**
 * completed resolves to a batch with answers for all of some variants, given that for the ones that were sent.
 * @type {(batch: Batch, variants: Variant[], header: Header) => Promise<Batch>}
 */
export async function completed(batch, variants, header) {
  const refusal = {site: '\t\t\t\t', rows: ['\t'.repeat(batch.fields.length - 1)], codes: '', warnings: ''};
  const {keepRowAlleles} = variants.some(({alleles}) => alleles) ? await import('./alleles.js') : {};

  let next = 0;
  const answers = variants.map((variant) => {
    const {sent, alleles, isWithheld, fault = noVariant, hint} = variant;
    if (!isWithheld && isIn(variant, header.omitted)) {
      return [{...refusal, codes: 'other_assembly', warnings: leftOut, error: leftOut}];
    }

    if (isOfOtherAssembly(variant, header)) {
      const error =
        `Not sent: the row is of ${variant.assembly}, and only ${header.keptAssembly} is annotated. ` +
        `If all rows are lifted already, rename the column '${onOneLine(variant.assemblyTitle)}'`;
      return [{...refusal, error}];
    }

    let results = isWithheld ? [{...refusal, error: fault}] : batch.answers[next++];
    if (alleles) results = results.map((result) => ({...refusal, ...keepRowAlleles(result, {sent, alleles})}));

    // Only a row that has failed gets its hint, because sep-1 is a gene of the worm.
    return results.map((result) => (hint && result.error ? {...result, error: `${result.error}. ${hint}`} : result));
  });
  return {...batch, answers};
}
