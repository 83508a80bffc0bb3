schemas:
  TranscriptHaplotypes:
    go: haplotypes.transcriptHaplotypes
    description: The coding and protein sequences that a transcript has in samples with phased genotypes.
    properties:
      transcript_id: Stable ID of the transcript.
      total_haplotype_count: Number of chromosome copies in all samples.
      total_population_counts: Number of chromosome copies, by population. The key _all stands for all samples.
      samples_left_out: Number of samples that are not counted, because their calls are missing or unphased.
      cds_haplotypes: The distinct coding sequences, the most common first.
      protein_haplotypes: The distinct protein sequences, the most common first.

  Haplotype:
    go: haplotypes.haplotype
    description: One coding or protein sequence of a transcript, and how often it occurs.
    properties:
      name: Stable ID of the transcript or protein, a colon, and the differences from the reference or REF.
      type:
        description: Kind of the sequence.
        enum: [cds, protein]
      hex: MD5 checksum of the sequence, which identifies the haplotype.
      other_hexes: The corresponding haplotypes of the other type. Each key is a hex, and each value is 1.
      count: Number of chromosome copies that have the haplotype.
      frequency: Fraction of all chromosome copies that have the haplotype.
      population_counts: The count by population. The key _all stands for all samples.
      population_frequencies: The frequency by population.
      has_indel: 1 if the haplotype has an insertion or deletion, otherwise 0.
      diffs: Differences from the reference sequence.
      contributing_variants: Names of the variants that cause the differences.
      flags: Notable changes of a protein. They are deleterious_sift_or_polyphen, stop_change and indel.
      samples: Number of copies of the haplotype, by sample. Needs samples=1.
      seq: The sequence. Needs sequence=1.
      aligned_sequences: The reference and the haplotype, aligned with dashes for gaps. Needs aligned_sequences=1.

  HaplotypeDifference:
    go: haplotypes.haplotypeDiff
    description: A difference between a haplotype and the reference.
    properties:
      diff: Position and change, as in 123A>G or 45delTT. For more than three letters, braces hold their number.
      variation_feature: Name of the variant that causes a difference in a coding sequence.
      variation_feature_id: Number of that variant's location in the database. It can change between releases.
      sift_prediction: SIFT class of an amino acid substitution, such as deleterious or tolerated.
      sift_score: SIFT score, from 0 to 1. Lower is more damaging.
      polyphen_prediction: PolyPhen class of an amino acid substitution, such as probably damaging or benign.
      polyphen_score: PolyPhen score, from 0 to 1. Higher is more damaging.
