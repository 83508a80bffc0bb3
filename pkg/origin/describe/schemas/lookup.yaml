schemas:
  Feature:
    go: lookup.entry
    description: A gene, transcript, exon or protein, or a UTR or MANE annotation of a transcript. Fields that do not
      apply are absent. With format=condensed, it has no location, name or biotype.
    properties:
      id: Stable ID. A UTR and a MANE annotation have the ID of their transcript.
      version: Version of the stable ID.
      object_type: Kind of the feature, such as Gene, Transcript, Exon or Translation.
      species: Production name of the species, such as homo_sapiens.
      db_type: Type of the database that holds the feature, such as core or otherfeatures.
      assembly_name: Assembly of the coordinates, such as GRCh38.
      seq_region_name: Chromosome or other sequence on which the feature lies.
      start: Lowest position on that sequence, counted from 1. For a protein, that of its coding sequence.
      end: Highest position on that sequence, inclusive.
      strand: 1 for the forward strand, -1 for the reverse strand.
      length: Length of a spliced transcript in bases, or of a protein in amino acids.
      display_name: Symbol of a gene or name of a transcript, such as BRAF or BRAF-201.
      description: Full name of a gene or transcript, often followed by its source in brackets.
      biotype: Class of a gene or transcript, such as protein_coding or lncRNA.
      source: Origin of the annotation, such as ensembl_havana.
      logic_name: Name of the analysis that produced the annotation.
      Parent: Stable ID of the gene of a transcript or MANE annotation, or of the transcript of a protein or UTR.
      canonical_transcript: Stable ID and version of a gene's canonical transcript.
      is_canonical: 1 if the transcript is the canonical one of its gene, otherwise 0.
      gencode_primary: 1 if the transcript is in the GENCODE Primary set, otherwise 0.
      ens_canon_extended: 1 if the transcript has the attribute Ensembl Canonical Extended, otherwise 0. Only in data of
        release 116 or later.
      type: For a UTR, five_prime_utr or three_prime_utr. For a MANE annotation, MANE_Select or MANE_Plus_Clinical.
      refseq_match: RefSeq transcript that a MANE annotation pairs with the Ensembl transcript.
      Transcript: Transcripts of a gene. Needs expand=1.
      Exon: Exons of a transcript, from 5' to 3'. Needs expand=1.
      Translation: Protein of a coding transcript. Needs expand=1.
      UTR: Untranslated parts of a transcript's exons, those at the 5' end first. Needs expand=1 and utr=1.
      MANE: MANE annotation of a transcript, or an empty list. Needs expand=1 and mane=1.
      phenotypes: Phenotypes associated with a gene. Needs phenotypes=1.
