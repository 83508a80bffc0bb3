schemas:
  GeneVariants:
    go: genevariants.table
    description: The known variants in and beside the exons of a gene.
    properties:
      gene_id: Stable ID of the gene.
      gene_name: Symbol of the gene.
      seq_region_name: Name of the gene's sequence.
      start: First base of the gene, counted from 1.
      end: Last base of the gene.
      strand: Strand of the gene, 1 or -1.
      assembly_name: Name of the assembly.
      transcript: The requested transcript, or else the MANE Select or canonical one.
      flank: Number of bases on each side of the exons of all transcripts whose variants are listed.
      consequence_in:
        description: >-
          Where a consequence is the most severe. With any_gene, the table comes from an upstream server's /overlap,
          and a consequence is the most severe of all alleles of a variant in all genes.
        enum: [gene, any_gene]
      loaded: Which of the fields frequency and clinical_significance the server has data for.
      intronic_count: Number of variants deeper in introns. It is missing if they were not counted.
      notes: Sentences for the user, such as which transcripts were left out.
      variants: One row for each alternative allele, by position.
  GeneVariantsTranscript:
    go: genevariants.transcript
    description: The transcript along which a gene's variants are shown.
    properties:
      id: Stable ID.
      name: Display name.
      canonical: True for the gene's canonical transcript.
      mane: MANE Select or MANE Plus Clinical.
      refseq: Accession of the identical RefSeq transcript of a MANE transcript.
      exons: The exons, by ascending position.
      cds: The interval from the lowest to the highest coding base. A non-coding transcript has none.
  GeneVariantsInterval:
    go: genevariants.interval
    description: An interval of the gene's sequence.
    properties:
      start: First base, counted from 1.
      end: Last base.
  GeneVariant:
    go: genevariants.row
    description: An alternative allele of a known variant, on the forward strand and without padding.
    properties:
      id: Name of the variant.
      other_ids: Names of other variants that have an equal allele.
      start: First base. For an insertion it is end + 1.
      end: Last base.
      ref: Reference bases, or - for none.
      alt: Alternative bases, or - for none. Some sources have a description, such as HGMD_MUTATION.
      consequence: >-
        The most severe Sequence Ontology term in any transcript of the gene. It is sequence_variant if the allele's
        bases are unknown.
      transcript_id: The transcript that has the consequence, and to which the HGVS names belong.
      hgvsc: HGVS name on that transcript, without the transcript's ID.
      hgvsp: HGVS name on its protein, without the protein's ID.
      frequency: Frequency of the allele in all samples of the project that frequency_in names.
      frequency_in:
        description: >-
          The first project that has a frequency, named as in /vep: the 1000 Genomes Project, gnomAD's exomes,
          gnomAD's genomes, or the cohort of a loaded VCF file.
        enum: [af, gnomade, gnomadg, cohort]
      clinical_significance: >-
        Terms such as likely_benign. They are those of the whole variant if its source does not tell the alleles apart.
