shared:
  taxon: &taxon
    id: NCBI taxonomy ID.
    scientific_name: Scientific name of the species or clade.
    common_name: Its common name.

schemas:
  GeneTree:
    go: genetree.geneTree
    description: The phylogenetic tree of a gene family.
    properties:
      type: Always "gene tree".
      rooted: Always 1, because the tree has a root.
      id: Stable ID of the tree, if it has one.
      tree: The root node.

  GeneTreeNode:
    go: genetree.geneTreeNode
    description: A gene, or the common ancestor of several genes.
    properties:
      id: Stable ID of the gene. Only a leaf has it.
      branch_length: Distance from the parent node, in substitutions per site.
      taxonomy: The species of a gene, or the clade of an ancestor.
      events: The event at which an ancestor's lineage split.
      confidence: Support for the node. It may be empty.
      sequence: The protein or transcript that represents the gene. Only a leaf has it.
      children: The direct descendants. A leaf has none.

  GeneTreeAccession:
    go: genetree.memberID
    description: The ID of a gene or sequence in a gene tree.
    properties:
      source: Always EnsEMBL.
      accession: The stable ID.

  GeneTreeSequence:
    go: genetree.memberSequence
    description: The protein or transcript at a leaf of a gene tree.
    properties:
      id: A list with the sequence's stable ID.
      name: Display name of the sequence.
      location: Genomic location as name:start-end.
      mol_seq: The residues. Absent with sequence=none.

  GeneTreeMolecularSequence:
    go: genetree.residues
    description: The amino acids or bases of a sequence in a gene tree.
    properties:
      is_aligned: 1 if seq has the gaps of the multiple alignment, otherwise 0.
      seq: The sequence in one-letter codes.
      cigar_line: Its row of the alignment as a CIGAR string, with cigar_line=1. Null if it is unknown.

  GeneTreeSupport:
    go: genetree.nodeConfidence
    description: Support for a node of a gene tree.
    properties:
      bootstrap: Bootstrap support in percent. Absent if it is 0 or unknown.
      duplication_confidence_score: >-
        Share of a duplication's species that occur in both subtrees, up to 1. Absent if it is 0 or unknown.

  GeneTreeEvent:
    go: genetree.nodeEvent
    description: The event at an inner node of a gene tree.
    properties:
      type: Kind of event, such as speciation, duplication, dubious or gene_split.

  GeneTreeTaxon:
    go: genetree.nodeTaxon
    description: The species or clade at a node of a gene tree.
    properties:
      <<: *taxon
      timetree_mya: Age of the clade in millions of years, from TimeTree.

  GeneGainLossTree:
    go: genetree.cafeTree
    description: A species tree with the size of a gene family at each node, as estimated by CAFE.
    properties:
      type: Always "cafe tree".
      rooted: Always 1, because the tree has a root.
      pvalue_avg: P-value of the whole family. A low value means that its size changed unusually fast.
      tree: The root node.

  GeneGainLossNode:
    go: genetree.cafeNode
    description: The size of a gene family in a species or an ancestor.
    properties:
      id: Internal ID of the node of the species tree.
      name: Name of the node.
      tax: The species or clade.
      n_members: Number of genes. It is an estimate for an ancestor.
      lambda: Rate of gene birth and death in the model.
      pvalue: P-value of the change since the parent node.
      p_value_lim: The level at which a p-value counts as significant.
      is_node_significant: 1 if the change is significant. Otherwise absent.
      is_expansion: 1 if the family grew. Otherwise absent.
      is_contraction: 1 if the family shrank. Otherwise absent.
      children: The direct descendants. A species has none.

  GeneGainLossTaxon:
    go: genetree.cafeTaxon
    description: The species or clade at a node of a gene gain and loss tree.
    properties:
      <<: *taxon
      production_name: Production name of the species. Absent for a clade.
      timetree_mya:
        type: [string, number]
        description: Age of the clade in millions of years, as text. It is the number 0 if it is unknown.
