schemas:
  GenomicAlignmentBlock:
    go: alignment.alignmentBlock
    description: A block of a whole-genome alignment.
    properties:
      tree: Phylogenetic tree of the block's sequences, in Newick format.
      alignments: The block's sequences. An inferred ancestor follows its first subtree.

  AlignedSequence:
    go: alignment.alignedSequence
    description: The sequence of one species or ancestor in an alignment block.
    properties:
      species: Production name of the species, or the name of an inferred ancestor.
      seq_region: Name of the chromosome or scaffold, or Composite if several fragments are joined.
      start: First position, 1-based. For joined fragments it is 1.
      end: Last position, inclusive. For joined fragments it is the number of columns.
      strand: 1 for the forward strand, -1 for the reverse strand.
      description: The locations of joined fragments. Otherwise empty.
      seq: The bases. Gaps are written as -, unless aligned=0.
