// Reads the response of /variation/:species/gene/:gene, and puts each variant in a class of consequences.
import {number, objects, sentence, strings, text} from '../shared/values.js';
import {mapInSlices} from './slices.js';

/** classes are those of gnomAD, most severe first. The last one has all other terms. */
export const classes = [
  {
    id: 'loss',
    name: 'Predicted loss of function',
    colour: 'red',
    terms: 'transcript_ablation splice_acceptor_variant splice_donor_variant stop_gained frameshift_variant',
  },
  {
    id: 'missense',
    name: 'Missense or in-frame',
    colour: 'blue',
    terms: 'stop_lost start_lost inframe_insertion inframe_deletion missense_variant protein_altering_variant',
  },
  {id: 'synonymous', name: 'Synonymous', colour: 'green', terms: 'synonymous_variant'},
  {id: 'other', name: 'Other', colour: 'grey', terms: ''},
];

const classByTerm = new Map(classes.flatMap((c) => c.terms.split(' ').map((term) => [term, c])));

const none = [];
const listOf = (v) => (v ? strings(v) : none);

// An allele may be longer than a name.
const alleleOf = (v) => (typeof v === 'string' ? v : '');

/** readListing resolves to the variants in a response. gene supplies the transcripts' names. */
export async function readListing(response, gene) {
  const mainID = text(response.transcript?.id);
  const names = new Map(gene.transcripts.map((t) => [t.id, t.name]));

  function variantOf(v) {
    const transcriptID = text(v.transcript_id);
    const isOfOther = transcriptID !== '' && transcriptID !== mainID;
    const consequence = text(v.consequence);

    return {
      id: text(v.id),
      otherIDs: listOf(v.other_ids),
      start: number(v.start),
      end: number(v.end),
      ref: alleleOf(v.ref),
      alt: alleleOf(v.alt),
      consequence,
      class: classByTerm.get(consequence) ?? classes.at(-1),
      transcriptID,
      otherTranscript: isOfOther ? (names.get(transcriptID) ?? transcriptID) : '',
      hgvsc: text(v.hgvsc),
      hgvsp: text(v.hgvsp),
      whole: {id: sentence(v.id), hgvsc: sentence(v.hgvsc), hgvsp: sentence(v.hgvsp)}, // these may hold an allele
      frequency: number(v.frequency),
      frequencyIn: text(v.frequency_in),
      significance: listOf(v.clinical_significance),
      at: NaN, // the picture places the variant
      isCrowded: false,
    };
  }

  return {
    gene,
    strand: number(response.strand),
    flank: number(response.flank) || 0,
    inAnyGene: response.consequence_in === 'any_gene',
    loaded: strings(response.loaded),
    notes: strings(response.notes),
    intronic: number(response.intronic_count),
    variants: await mapInSlices(objects(response.variants), variantOf),
  };
}

const threeDigits = new Intl.NumberFormat('en', {maximumSignificantDigits: 3}).format;

/** frequencyText writes a frequency with three digits, and a small one with an exponent. */
export function frequencyText({frequency}) {
  if (Number.isNaN(frequency)) return '';
  return frequency > 0 && frequency < 0.001 ? frequency.toExponential(2) : threeDigits(frequency);
}

const shorten = (allele) => (allele.length > 12 ? `${text(allele.slice(0, 8))}… (${allele.length})` : text(allele));

export const allelesText = (v) => `${shorten(v.ref)}/${shorten(v.alt)}`;

export const significanceText = (v) => v.significance.join(', ').replaceAll('_', ' ');
