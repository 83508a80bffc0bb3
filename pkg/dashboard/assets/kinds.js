// The kinds of data that the pages' calls name, in the words of the catalogue's "unloaded".

const named = [
  {kind: 'dna', title: 'Sequences', endpoints: /^(sequence_|vep_|variant_recoder|table_sequences)/},
  {
    kind: 'xrefs',
    title: 'Cross-references',
    endpoints: /^(xref_id|info_external_dbs)$/,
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

/** columnKinds holds the kinds of data of the columns that the tables page chooses by itself. */
export const columnKinds = {
  gene_name: 'symbols',
  gene_description: 'descriptions',
  protein_id: 'proteins',
  entrez_id: 'xrefs:EntrezGene',
  hgnc_id: 'xrefs:HGNC',
  refseq_mrna: 'xrefs:RefSeq_mRNA',
  uniprot_id: 'xrefs:Uniprot%2FSWISSPROT',
};
