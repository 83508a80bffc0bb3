// The kinds of data that the pages' calls name, in the words of the catalogue's "unloaded".

const named = [
  {kind: 'dna', title: 'Sequences', endpoints: /^(sequence_|vep_|variant_recoder|table_sequences)/},
  {
    kind: 'xrefs',
    title: 'Cross-references',
    endpoints: /^xref_id$/,
    isIn: (params, endpoint) => endpoint.startsWith('table_xrefs') && !params.external_db,
  },
  {kind: 'phenotypes', title: 'Phenotypes', endpoints: /^phenotype_/, isIn: ({phenotypes}) => phenotypes},
  {kind: 'funcgen', title: 'Regulatory features', isIn: ({feature}) => feature === 'regulatory'},
  {kind: 'mane', title: 'MANE transcripts', isIn: ({mane}) => mane},
  {
    kind: 'variation',
    title: 'Known variants',
    endpoints: /^(variation_|info_variation)/,
    isIn: ({feature}) => feature === 'variation',
  },
];

/** kindsNamed returns {kind, title} for each kind of data without which a call is refused. */
export const kindsNamed = ({endpoint, params = {}}) =>
  named.filter(({endpoints, isIn}) => endpoints?.test(endpoint) || isIn?.(params, endpoint));

/** columnKinds holds the kind of data that a column of a table needs beside genes. */
export const columnKinds = {
  gene_version: 'gene-versions',
  gene_name: 'symbols',
  synonyms: 'synonyms',
  gene_description: 'descriptions',
  transcript_version: 'transcript-versions',
  transcript_name: 'transcript-names',
  transcript_length: 'exons',
  exon_count: 'exons',
  exon_version: 'gene-versions',
  protein_id: 'proteins',
  protein_version: 'protein-versions',
  mane: 'mane',
  mane_match: 'mane-matches',
  tsl: 'tsl',
  appris: 'appris',
  gencode_basic: 'gencode-basic',
  gencode_primary: 'gencode-primary',
  hgnc_id: 'xrefs:HGNC',
  entrez_id: 'xrefs:EntrezGene',
  refseq_mrna: 'xrefs:RefSeq_mRNA',
  ccds_id: 'xrefs:CCDS',
  uniprot_id: 'xrefs:Uniprot%2FSWISSPROT',
  protein_sequence: 'dna',
  cdna_sequence: 'dna',
  cds_sequence: 'dna',
};
