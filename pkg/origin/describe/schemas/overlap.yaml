# The Fields methods of pkg/origin/ensembl/overlap write these objects. No Go type declares them.
responses:
  overlap_id: &features {type: array, items: {$ref: OverlapFeature}}
  overlap_region: *features
  overlap_translation: {type: array, items: {$ref: ProteinFeature}}

schemas:
  OverlapFeature:
    type: object
    description: A feature that overlaps an interval. Its feature_type decides which of the optional fields it has.
      A misc feature also has a string for each of its attributes, such as clone_name.
    required: [feature_type, seq_region_name, start, end, strand]
    additionalProperties: true
    properties:
      feature_type:
        type: string
        description: The value of the parameter feature that selected this feature.
        enum: [gene, transcript, exon, cds, mane, variation, somatic_variation, structural_variation,
          somatic_structural_variation, regulatory, motif, constrained, band, repeat, simple, misc]
      seq_region_name:
        type: string
        description: Chromosome or other sequence on which the feature lies.
      start:
        type: integer
        description: Lowest position on that sequence, counted from 1. For an insertion, it is end + 1.
      end:
        type: integer
        description: Highest position on that sequence, inclusive.
      strand:
        type: integer
        description: 1 for the strand of the requested interval, -1 for the opposite one, 0 if the feature has none.
      assembly_name:
        type: string
        description: Assembly of the coordinates, such as GRCh38. Absent for regulatory, motif and constrained.
      id:
        type: string
        description: Stable ID, or the name of a variant, band or misc feature. For cds, the stable ID of the protein.
      version:
        type: [integer, "null"]
        description: Version of the stable ID. For gene, transcript, exon, cds and mane.
      Parent:
        type: string
        description: Stable ID of the gene (for transcript and mane) or of the transcript (for exon and cds).
      external_name:
        type: string
        description: Symbol of a gene, name of a transcript, or label of a simple feature.
      description:
        type: [string, "null"]
        description: Full name of a gene or transcript, name of a repeat, or kind of a regulatory feature, such as
          promoter or enhancer.
      biotype:
        type: string
        description: Class of a gene or transcript, such as protein_coding or lncRNA.
      source:
        type: string
        description: Origin of a gene model, short variant or regulatory feature, such as ensembl_havana or dbSNP.
      logic_name:
        type: string
        description: Name of the analysis that produced a gene, transcript or simple feature.
      score:
        type: number
        description: Score of a motif, constrained element or simple feature. Its scale depends on the analysis.

      # Genes and transcripts
      gene_id:
        type: string
        description: Stable ID of a gene. It equals id.
      canonical_transcript:
        type: string
        description: Stable ID and version of a gene's canonical transcript.
      havana_gene:
        type: string
        description: ID of a gene in the manual annotation of HAVANA.
      havana_transcript:
        type: string
        description: ID of a transcript in the manual annotation of HAVANA.
      havana_version:
        type: [string, "null"]
        description: Version of havana_gene or havana_transcript.
      projection_parent_gene:
        type: string
        description: Stable ID of the gene from which this gene's annotation was projected.
      projection_parent_transcript:
        type: string
        description: Stable ID of the transcript from which this transcript's annotation was projected.
      transcript_id:
        type: string
        description: Stable ID of a transcript. It equals id.
      is_canonical:
        type: integer
        description: 1 if a transcript is the canonical one of its gene, otherwise 0.
      ccdsid:
        type: string
        description: ID of a transcript's coding sequence in the Consensus CDS project.
      transcript_support_level:
        type: string
        description: How well mRNAs and ESTs support a transcript, from 1 (best) to 5, or NA. A remark may follow.
      tag:
        type: array
        items: {type: string}
        description: Sets to which a transcript belongs, such as Ensembl_canonical or MANE_Select.
      refseq_match:
        type: string
        description: For mane, the RefSeq transcript that is paired with the Ensembl transcript.
      type:
        type: string
        description: For mane, MANE_Select or MANE_Plus_Clinical. For misc, the attribute of this name.

      # Exons and their coding parts
      exon_id:
        type: string
        description: Stable ID of an exon. It equals id.
      rank:
        type: integer
        description: Number of an exon in the transcript Parent, counted from 1 at the 5' end.
      constitutive:
        type: integer
        description: 1 if an exon is part of every transcript of its gene, otherwise 0.
      ensembl_phase:
        type: integer
        description: How many bases of an exon's first codon lie in the previous exon. -1 if its start is not coding.
      ensembl_end_phase:
        type: integer
        description: How many bases of an unfinished codon end an exon. -1 if its end is not coding.
      phase:
        type: [integer, string]
        description: For cds, the bases before the first whole codon, as in GFF3. The number 0, or the string 1 or 2.
      protein_id:
        type: string
        description: For cds, the stable ID of the protein.

      # Short variants
      alleles:
        type: array
        items: {type: string}
        description: Alleles of a short variant, the reference first. A dash stands for no bases.
      consequence_type:
        type: string
        description: Most severe consequence of a short variant, as a Sequence Ontology term.
      clinical_significance:
        type: array
        items: {type: string}
        description: Clinical classifications of a short variant, such as pathogenic or benign.

      # Regulation
      extended_start:
        type: integer
        description: Lowest position of a regulatory feature together with its flanks.
      extended_end:
        type: integer
        description: Highest position of a regulatory feature together with its flanks.
      stable_id:
        type: [string, "null"]
        description: Stable ID of a motif.
      binding_matrix_stable_id:
        type: string
        description: Stable ID of the binding matrix that a motif matches.
      transcription_factor_complex:
        type: string
        description: Transcription factors and complexes that bind a motif, separated by commas.
      epigenomes_with_experimental_evidence:
        type: string
        description: Cell types and tissues in which an experiment showed binding at a motif, separated by commas.

      # Other types
      ID:
        type: integer
        description: Number of a constrained element in the comparative genomics database.
      stain:
        type: [string, "null"]
        description: Giemsa stain of a band, such as gneg, gpos50 or acen.
      misc_set_code:
        type: array
        items: {type: string}
        description: Codes of the sets to which a misc feature belongs. The parameter misc_set takes them.
      misc_set_name:
        type: array
        items: {type: string}
        description: Names of the sets in misc_set_code, in the same order.

  ProteinFeature:
    type: object
    description: A domain, exon, split codon or variant on a protein. Its feature_type decides which of the optional
      fields it has.
    required: [feature_type, seq_region_name, start, end]
    properties:
      feature_type:
        type: string
        description: The value of the parameter feature that selected this feature. A protein_feature is a domain or
          another annotated site. A residue_overlap is a residue whose codon spans two exons.
        enum: [protein_feature, translation_exon, residue_overlap, transcript_variation, somatic_transcript_variation]
      seq_region_name:
        type: string
        description: Stable ID of the protein.
      start:
        type: integer
        description: First residue, counted from 1.
      end:
        type: integer
        description: Last residue, inclusive.
      id:
        type: string
        description: Accession of a domain, stable ID of an exon, or name of a variant.
      Parent:
        type: string
        description: Stable ID of the protein's transcript. For domains and variants.
      type:
        type: [string, "null"]
        description: Database of a domain, such as Pfam, or consequence of a variant, such as missense_variant.
      rank:
        type: integer
        description: Number of an exon among the coding exons, counted from 1.

      # Domains
      description:
        type: string
        description: Name of a domain in InterPro, or else in its own database. It may be empty.
      interpro:
        type: string
        description: InterPro accession of a domain. It may be empty.
      hseqname:
        type: string
        description: Accession of the model or sequence that a domain matches. It equals id.
      hit_start:
        type: integer
        description: First matched position in that model or sequence.
      hit_end:
        type: integer
        description: Last matched position in that model or sequence.
      cigar_string:
        type: string
        description: Alignment of the protein with that model or sequence. It may be empty.
      align_type:
        type: [string, "null"]
        description: Notation of cigar_string, such as mdtag.
      translation_id:
        type: integer
        description: Number of the protein in the database. It can change between releases.

      # Variants
      translation:
        type: string
        description: Stable ID of the protein in which a variant lies.
      allele:
        type: string
        description: Alleles of a variant, separated by slashes, the reference first.
      codons:
        type: string
        description: Codons of a variant's alleles, separated by slashes. The variant's bases are in upper case.
      residues:
        type: string
        description: Amino acids of a variant's alleles in one-letter code, separated by slashes.
      sift:
        type: [number, "null"]
        description: SIFT score of a substitution, from 0 to 1. Lower is more damaging.
      polyphen:
        type: [number, "null"]
        description: PolyPhen score of a substitution, from 0 to 1. Higher is more damaging.
      minor_allele_frequency:
        type: [number, "null"]
        description: Frequency of a variant's second most common allele, as a fraction.
      clinical_significance:
        type: array
        items: {type: string}
        description: Clinical classifications of a variant, such as pathogenic or benign.
