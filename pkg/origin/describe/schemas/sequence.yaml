responses:
  sequence_id_post:
    type: array
    items: {$ref: FeatureSequence}
    description: The sequences that were found. If one is too long, or of a type that an exon lacks, and others
      succeed, the response is an Error object instead. Its status is 200, as on rest.ensembl.org.
  sequence_region_post:
    type: array
    items: {$ref: IntervalSequence}
    description: The sequences that were found. If one is too long and others succeed, the response is an Error object
      instead. Its status is 200, as on rest.ensembl.org.

schemas:
  FeatureSequence:
    go: sequence.idValue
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
    description: The sequence of an interval of the genome.
    properties:
      query: The interval as it was requested.
      id: Location of the sequence, as system:assembly:sequence:start:end:strand.
      molecule: *molecule
      seq: The bases of the requested strand, from 5' to 3'.
