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
