shared:
  relation: &relation
    type: Kind of homology, such as ortholog_one2one, ortholog_one2many or within_species_paralog.
    taxonomy_level: Taxon of the last common ancestor of the two genes.
    method_link_type: Analysis that found the pair, such as ENSEMBL_ORTHOLOGUES or ENSEMBL_PARALOGUES.

schemas:
  HomologyList:
    go: homology.homologyList
    description: Orthologues and paralogues with their alignments. This is the default format.
    properties:
      data: One entry for each gene that the ID or symbol names.

  HomologiesOfGene:
    go: homology.geneHomologies
    description: The homologies of one gene.
    properties:
      id: Stable ID of the requested gene.
      homologies: The pairs that the gene forms with its homologues.

  Homology:
    go: homology.fullHomology
    description: A pair of homologous genes and their alignment.
    properties:
      <<: *relation
      dn_ds: Ratio of the non-synonymous to the synonymous substitution rate. Null if it is unknown.
      source: The requested gene.
      target: Its homologue.

  AlignedHomologue:
    go: homology.alignedHomologue
    description: One gene of a homologous pair.
    properties:
      id: Stable ID of the gene.
      protein_id: Stable ID of the aligned protein, or of the transcript for a non-coding gene.
      species: Production name of the species.
      taxon_id: NCBI taxonomy ID of the species.
      perc_id: Percentage of this sequence's residues that are identical in the other.
      perc_pos: Percentage of this sequence's residues that are identical or similar in the other.
      cigar_line: The alignment as a CIGAR string, with M for residues and D for gaps. Absent with cigar_line=0.
      align_seq: The sequence with the alignment's gaps. Absent with aligned=0 or sequence=none.
      seq: The sequence without gaps, in place of align_seq.

  CondensedHomologyList:
    go: homology.condensedHomologyList
    description: Orthologues and paralogues without alignments, for format=condensed.
    properties:
      data: One entry for each gene that the ID or symbol names.

  HomologuesOfGene:
    go: homology.condensedGeneHomologies
    description: The homologues of one gene.
    properties:
      id: Stable ID of the requested gene.
      homologies: Its homologues.

  Homologue:
    go: homology.condensedHomology
    description: A homologue and its relation to the requested gene.
    properties:
      <<: *relation
      id: Stable ID of the homologous gene.
      protein_id: Stable ID of its protein, or of its transcript for a non-coding gene.
      species: Production name of its species.
