// The consequence terms and their severity.

// Sequence Ontology terms, most severe first. TestRanks checks the order and the impacts against package effect.
export const terms = `transcript_ablation splice_acceptor_variant splice_donor_variant stop_gained frameshift_variant
stop_lost start_lost transcript_amplification feature_elongation feature_truncation
inframe_insertion inframe_deletion missense_variant protein_altering_variant
splice_donor_5th_base_variant splice_region_variant splice_donor_region_variant
splice_polypyrimidine_tract_variant incomplete_terminal_codon_variant start_retained_variant
stop_retained_variant synonymous_variant coding_sequence_variant mature_miRNA_variant
5_prime_UTR_variant 3_prime_UTR_variant non_coding_transcript_exon_variant intron_variant
NMD_transcript_variant non_coding_transcript_variant coding_transcript_variant upstream_gene_variant
downstream_gene_variant TFBS_ablation TFBS_amplification TF_binding_site_variant
regulatory_region_ablation regulatory_region_amplification regulatory_region_variant
intergenic_variant sequence_variant`.split(/\s+/);

export const impacts = ['HIGH', 'MODERATE', 'LOW', 'MODIFIER'];

const ranks = new Map(terms.map((term, i) => [term, i]));

/** rankOf returns the place of a term in the list. An unknown term comes last. */
export const rankOf = (term) => ranks.get(term) ?? terms.length;

/** impactRank is like rankOf, for an impact. */
export const impactRank = (impact) => (impacts.includes(impact) ? impacts.indexOf(impact) : impacts.length);

/** impactOf returns the impact of a term. */
export function impactOf(term) {
  const rank = rankOf(term);

  if (rank <= rankOf('feature_truncation')) return 'HIGH';
  if (rank <= rankOf('protein_altering_variant') || term === 'TFBS_ablation') return 'MODERATE';
  return rank <= rankOf('synonymous_variant') ? 'LOW' : 'MODIFIER';
}

/** termInWords returns the short name of a term, such as "missense". */
export const termInWords = (term) =>
  term
    .replace(/(?:_gene)?_variant$/, '')
    .replace('_prime', '′')
    .replaceAll('_', ' ');

/** consequenceLists names the fields of a result of /vep that list consequences. */
export const consequenceLists = [
  'transcript_consequences',
  'regulatory_feature_consequences',
  'motif_feature_consequences',
  'intergenic_consequences',
];

// A genome from GTF marks its MANE transcripts in the list "mane", and lacks their RefSeq IDs.
const isMarked = (c, mark) => Array.isArray(c.mane) && c.mane.includes(mark);

const roles = [
  {name: 'MANE Select', holds: (c) => c.mane_select || isMarked(c, 'MANE_Select')},
  {name: 'canonical', holds: (c) => c.canonical},
  {name: 'MANE Plus Clinical', holds: (c) => c.mane_plus_clinical || isMarked(c, 'MANE_Plus_Clinical')},
];

/** rolesOf returns what sets the transcript of a consequence apart from the others of its gene, MANE Select first. */
export const rolesOf = (c) => roles.filter(({holds}) => holds(c)).map(({name}) => name);

/** ordinary is the preference of a transcript without a role. */
export const ordinary = roles.length;

/** preferenceOf returns 0 for a consequence in a MANE Select transcript, and more for one of less interest. */
export function preferenceOf(c) {
  const place = roles.findIndex(({holds}) => holds(c));
  return place < 0 ? ordinary : place;
}

/** orderOf returns the sort key of a consequence: first its term's rank, then its transcript's preference. */
export const orderOf = (rank, preference) => rank * (ordinary + 1) + preference;
