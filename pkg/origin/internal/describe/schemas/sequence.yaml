schemas:
  FeatureSequence:
    go: sequence.idValue
    aliases: [sequence.idValue]
    description: The sequence of a gene, transcript, exon or protein.
    properties:
      query: The ID as it was requested.
      id: Stable ID of the feature whose sequence this is. For the protein of a transcript, it is the protein's.
      version: Version of the stable ID.
      molecule: &molecule
        description: Kind of the sequence.
        enum: [dna, protein]
      desc: Location of a genomic sequence, as system:assembly:sequence:start:end:strand. Otherwise null.
      seq: The bases from 5' to 3', or the amino acids in one-letter code.

  IntervalSequence:
    go: sequence.regionValue
    aliases: [sequence.regionValue]
    description: The sequence of an interval of the genome.
    properties:
      query: The interval as it was requested.
      id: Location of the sequence, as system:assembly:sequence:start:end:strand.
      molecule: *molecule
      seq: The bases of the requested strand, from 5' to 3'.
