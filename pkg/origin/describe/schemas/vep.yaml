responses:
  variant_recoder: &recoded {type: array, items: {$ref: RecodedVariant}}
  variant_recoder_post: *recoded

shared:
  warnings: &warnings
    warnings:
      type: array
      items: {type: string}
      description: Reasons why the result may not be what was asked for, or why the input has none.
    warning_codes:
      type: array
      items: {type: string}
      description: A stable code for each warning, such as ref_mismatch, other_assembly, two_donors or not_annotated.

  consequence: &consequence
    variant_allele: The alternative allele to which the consequence applies. A dash stands for no bases.
    ref_allele: The reference allele, with --show_ref_allele of origin annotate. An insertion has none.
    consequence_terms: Effects of the allele, as Sequence Ontology terms such as missense_variant.
    impact:
      description: Severity class of the most severe of the terms.
      enum: [HIGH, MODERATE, LOW, MODIFIER]
    allele_num: Number of the alternative allele in the input, counted from 1. Needs minimal=1.
    pick: 1 if flag_pick, flag_pick_allele or flag_pick_allele_gene selected this consequence.
    location: Sequence and position of the variant after it was shifted to the 3' end. Needs shift_genomic=1.
    bp_overlap: Bases of the feature that a structural variant covers.
    percentage_overlap: Percentage of the feature that a structural variant covers.
    ga4gh_vrs: The allele in GA4GH VRS notation. Needs ga4gh_vrs=1.

    # The built-in score tables of pkg/genome/reader/scores. Each needs its table on the server.
    aa: {type: string, description: Ancestral allele on the strand of the input. Needs AncestralAllele=1.}
    ada_score: {type: number, description: AdaBoost probability that splicing changes. Needs dbscSNV=1.}
    rf_score: {type: number, description: Random forest probability that splicing changes. Needs dbscSNV=1.}
    alphamissense: {$ref: AlphaMissensePrediction, description: Predicted pathogenicity. Needs AlphaMissense=1.}
    cadd_phred: {type: number, description: CADD score on the Phred scale. 20 is the top 1%. Needs CADD=1.}
    cadd_raw: {type: number, description: Unscaled CADD score. Higher is more deleterious. Needs CADD=1.}
    clinpred: {type: number, description: ClinPred score from 0 to 1. Higher is more pathogenic. Needs ClinPred=1.}
    conservation: {type: number, description: Mean conservation score of the changed bases. Needs Conservation=1.}
    enformer_sad: {type: number, description: Predicted difference in regulatory activity. Needs Enformer=1.}
    enformer_sar: {type: number, description: Predicted log ratio of regulatory activity. Needs Enformer=1.}
    eve_class: {type: string, description: "Class of eve_score, such as Benign or Pathogenic. Needs EVE=1."}
    eve_score: {type: number, description: EVE score from 0 to 1. Higher is more pathogenic. Needs EVE=1.}
    geno2mp_hpo_count: {type: number, description: Phenotype profiles that have the variant. Needs Geno2MP=1.}
    loeuf:
      type: number
      description: Upper bound of the gene's ratio of observed to expected loss-of-function variants in gnomAD. Lower
        is more constrained. Needs LOEUF=1.
    phaplo: {type: number, description: Probability that the gene is haploinsufficient. Needs DosageSensitivity=1.}
    ptriplo: {type: number, description: Probability that the gene is triplosensitive. Needs DosageSensitivity=1.}
    popeve_score: {type: number, description: popEVE score. Lower is more deleterious. Needs EVE=1.}
    popeve_eve: {type: number, description: EVE score from which popEVE starts. Needs EVE=1.}
    popeve_esm1v: {type: number, description: ESM-1v score from which popEVE starts. Needs EVE=1.}
    popeve_pop_adjusted_eve: {type: number, description: EVE score calibrated on human variation. Needs EVE=1.}
    popeve_pop_adjusted_esm1v: {type: number, description: ESM-1v score calibrated on human variation. Needs EVE=1.}
    popeve_gap_frequency: {type: number, description: Fraction of gaps at this residue in the alignment. Needs EVE=1.}
    popeve_gene: {type: string, description: Gene that popEVE scored. Needs EVE=1.}
    popeve_protein: {type: string, description: Protein that popEVE scored. Needs EVE=1.}
    popeve_mutant: {type: string, description: Amino acid substitution that popEVE scored. Needs EVE=1.}
    revel: {type: number, description: REVEL score from 0 to 1. Higher is more pathogenic. Needs REVEL=1.}
    spliceai: {$ref: SpliceAIPrediction, description: Predicted effect on splicing. Needs SpliceAI=1.}
    go:
      type: array
      items: {$ref: GeneOntologyAnnotation}
      description: Gene Ontology terms of the transcript. Needs GO=1.
    mavedb:
      type: array
      items: {$ref: MaveDBScore}
      description: Effects that multiplexed assays have measured. Needs MaveDB=1.
    opentargets:
      type: array
      items: {$ref: OpenTargetsAssociation}
      description: Genes that association studies link to the variant. Needs OpenTargets=1.
    paralogue_variants:
      type: array
      items: {$ref: ParalogueVariant}
      description: Pathogenic variants at the equivalent residue of paralogues. Needs Paralogues=1.
    phenotypes:
      type: array
      items: {$ref: OverlappingPhenotype}
      description: Phenotypes of the genes and variants at this position. Needs Phenotypes=1.

schemas:
  VariantAnnotation:
    go: result.Result
    description: The predicted consequences of one variant. An input that could not be annotated has only input and its
      warnings. An NDJSON response has one such object a line, or an Error object with input for a line that failed.
    properties:
      <<: *warnings
      input: The variant as it was given.
      id: Name of the variant, from the input or made of its position and alleles.
      assembly_name: Assembly of the coordinates, such as GRCh38.
      seq_region_name: Chromosome or other sequence on which the variant lies.
      start: First position of the reference allele, counted from 1. For an insertion, it is end + 1.
      end: Last position of the reference allele, inclusive.
      strand: Strand on which the alleles are written, 1 or -1.
      allele_string: Alleles, separated by slashes, the reference first. For a structural variant, its kind.
      most_severe_consequence: Most severe of all consequences, as a Sequence Ontology term. A question mark if none.
      variant_class: Class of the variant, such as SNV or deletion. Needs variant_class=1.
      vcf_string:
        description: The variant as CHROM-POS-REF-ALT, left-aligned, or a list with one for each of several alleles.
          Needs vcf_string=1.
        anyOf: [{type: string}, {type: array, items: {type: string}}]
      ambiguity: IUPAC code for the alleles. Needs ambiguity=1.
      minimised: 1 if the alleles were trimmed to the bases that differ.
      colocated_variants:
        description: Known variants at the same position. It is absent for a novel variant, and null if the server
          cannot tell, because it lacks the known variants of that place. known_variants=0 leaves it out.
        type: [array, "null"]
        items: {$ref: ColocatedVariant}
      transcript_consequences: Consequences for each allele and each transcript that overlaps the variant or is near it.
      regulatory_feature_consequences: Consequences for each allele and each overlapping regulatory feature.
      motif_feature_consequences: Consequences for each allele and each overlapping transcription factor binding motif.
      intergenic_consequences: Consequences for each allele of a variant that has no transcript near it.
      custom_annotations: Known structural variants that the input covers, by the parameter that requested them, such as
        gnomAD_SV.

  TranscriptConsequence:
    go: result.Transcript
    description: The effect of one allele on one transcript.
      Columns of dbNSFP and the operator's own score tables add further fields.
    additionalProperties: true
    properties:
      <<: *consequence
      transcript_id: Stable ID or RefSeq accession of the transcript. transcript_version=1 adds a stable ID's version.
      gene_id: ID of the transcript's gene.
      gene_symbol: Symbol of the gene, such as BRAF.
      gene_symbol_source: Authority for the symbol, such as HGNC.
      hgnc_id:
        type: [string, number]
        description: HGNC ID of the gene, such as HGNC:1097. It is a number if the data has no prefix.
      biotype: Class of the transcript, such as protein_coding.
      strand: Strand of the transcript, 1 or -1.
      distance: Bases between an upstream or downstream variant and the transcript.
      cdna_start: First affected position in the spliced transcript, counted from 1.
      cdna_end: Last affected position in the spliced transcript.
      cds_start: First affected position in the coding sequence, counted from 1.
      cds_end: Last affected position in the coding sequence.
      protein_start: First affected residue, counted from 1.
      protein_end: Last affected residue.
      amino_acids: Reference and alternative amino acids in one-letter code, as in V/E. Only one if they are equal.
      codons: Reference and alternative codons, with the variant's bases in upper case, as in gTg/gAg.
      exon: Number of the affected exon and count of all exons, as in 15/18 or 2-3/18. Needs numbers=1.
      intron: Number of the affected intron and count of all introns, as in 4/17. Needs numbers=1.
      sift_prediction: SIFT class of a substitution, such as deleterious or tolerated.
      sift_score: SIFT score of a substitution, from 0 to 1. Lower is more damaging.
      polyphen_prediction: PolyPhen class of a substitution, such as probably_damaging or benign.
      polyphen_score: PolyPhen score of a substitution, from 0 to 1. Higher is more damaging.
      blosum62: BLOSUM62 score of a substitution. Needs Blosum62=1.
      nmd: NMD_escaping_variant if the truncated transcript is likely to escape nonsense-mediated decay. Needs NMD=1.
      hgvsc: HGVS name of the allele on the transcript. Needs hgvs=1.
      hgvsp: HGVS name of the allele on the protein. Needs hgvs=1.
      hgvs_offset: Bases by which the HGVS 3' rule moved an insertion or deletion. Needs hgvs=1.
      given_ref: Reference allele of the input. Present if the transcript's sequence may differ from the genome.
      used_ref: The transcript's own bases at the variant, which the prediction used in place of given_ref.
      refseq_offset: Bases that a RefSeq mRNA has more than the genome, up to the variant. Needs hgvs=1.
      flags: Gaps in the annotation. cds_start_NF and cds_end_NF mean that this end of the coding sequence is unknown.
      protein_id: ID of the transcript's protein. Needs protein=1.
      ccds: ID in the Consensus CDS project. Needs ccds=1.
      refseq_transcript_ids: RefSeq transcripts that correspond to the transcript. Needs xref_refseq=1.
      refseq_match: Codes that tell how a RefSeq transcript agrees with the genome and with Ensembl's transcripts, such
        as rseq_mrna_match. Needs refseq=1 or merged=1.
      bam_edit: OK if a RefSeq transcript's sequence was corrected from its alignment, FAILED if that did not succeed.
      source: Ensembl or RefSeq. Needs merged=1.
      swissprot: UniProtKB/Swiss-Prot accessions of the protein. Needs uniprot=1.
      trembl: UniProtKB/TrEMBL accessions of the protein. Needs uniprot=1.
      uniparc: UniParc accessions of the protein. Needs uniprot=1.
      uniprot_isoform: UniProt isoform accessions of the protein. Needs uniprot=1.
      canonical: 1 if the transcript is the canonical one of its gene. Needs canonical=1.
      mane: The transcript's MANE sets, MANE_Select or MANE_Plus_Clinical. Needs mane=1.
      mane_select: The paired transcript, if this one is MANE Select. Needs mane=1.
      mane_plus_clinical: The paired transcript, if this one is MANE Plus Clinical. Needs mane=1.
      tsl: Transcript support level, from 1 (best) to 5. Needs tsl=1.
      appris:
        type: [string, number]
        description: APPRIS class of the isoform, P1 to P5 for principal or A1 and A2 for alternative. Needs appris=1.
      domains: Protein domains that contain an affected residue. Needs domains=1.
      mirna: Affected parts of a miRNA's hairpin, miRNA_stem or miRNA_loop. Needs mirna=1.

  RegulatoryConsequence:
    go: result.Regulatory
    description: The effect of one allele on one regulatory feature.
      Columns of dbNSFP and the operator's own score tables add further fields.
    additionalProperties: true
    properties:
      <<: *consequence
      regulatory_feature_id: Stable ID of the regulatory feature.
      biotype: Kind of the regulatory feature, such as promoter or enhancer.

  MotifConsequence:
    go: result.Motif
    description: The effect of one allele on one transcription factor binding motif.
      Columns of dbNSFP and the operator's own score tables add further fields.
    additionalProperties: true
    properties:
      <<: *consequence
      motif_feature_id: Stable ID of the motif.
      motif_name: Stable ID of the motif's binding matrix.
      transcription_factors: Transcription factors and complexes that bind the motif.
      strand: Strand of the motif, 1 or -1.
      motif_pos: Position of the variant in the motif, counted from 1.
      high_inf_pos: Y if that position of the matrix has a high information content, otherwise N.
      motif_score_change: Score of the motif with the allele, minus its score with the reference.

  IntergenicConsequence:
    go: result.Feature
    description: The consequence of one allele that has no transcript near it.
      Columns of dbNSFP and the operator's own score tables add further fields.
    additionalProperties: true
    properties: *consequence

  ProteinDomain:
    go: result.Domain
    description: A protein domain that contains an affected residue.
    properties:
      db: {type: [string, number], description: "Database of the domain, such as Pfam."}
      name: {type: [string, number], description: Accession of the domain. It is a number if it looks like one.}

  ColocatedVariant:
    go: result.Colocated
    description: A known variant at the position of the input.
    properties:
      id: Name of the variant, such as an rsID or a COSMIC ID.
      seq_region_name: Chromosome or other sequence on which the variant lies.
      start: First position of the reference allele, counted from 1. For an insertion, it is end + 1.
      end: Last position of the reference allele, inclusive.
      strand: Strand on which the alleles are written, 1 or -1.
      allele_string: Alleles, separated by slashes, the reference first. A source that withholds them has a word in
        their place, such as COSMIC_MUTATION.
      minor_allele: {type: [string, number], description: The second most common allele.}
      minor_allele_freq: Frequency of the minor allele, as a fraction.
      frequencies:
        type: object
        description: Frequencies as fractions, by allele of the input and then by population. The keys af, afr, amr,
          eas, eur and sas are from 1000 Genomes. Those that begin with gnomade and gnomadg are from gnomAD's exomes and
          genomes.
        additionalProperties: {type: object, additionalProperties: {type: number}}
      clin_sig:
        type: array
        items: {type: string}
        description: Clinical classifications of the variant, such as pathogenic.
      clin_sig_allele: Clinical classifications by allele, as in A:benign;T:pathogenic.
      clinvar_somatic_classification: ClinVar's classifications of the variant in tumours.
      pubmed:
        type: array
        items: {type: [integer, string]}
        description: PubMed IDs of the publications that cite the variant.
      var_synonyms:
        type: object
        additionalProperties: {type: array, items: {type: [string, number]}}
        description: Other names of the variant, by source. A name is a number if it looks like one.
      somatic: 1 if the variant is somatic.
      phenotype_or_disease: 1 if the variant is associated with a phenotype or disease.

  RecodedVariant:
    type: object
    description: The names of one variant. Each alternative allele is a key.
    additionalProperties: {$ref: RecodedAllele}
    properties:
      <<: *warnings
      input: {type: string, description: The input as it was given. Only a result without names has it here.}

  RecodedAllele:
    go: vep.recoded
    description: The names of one allele. The parameter fields selects the notations.
    properties:
      input: The variant as it was given.
      id: Names of the known variants that have the allele, such as rsIDs.
      hgvsg: HGVS names on the genome.
      hgvsc: HGVS names on transcripts.
      hgvsp: HGVS names on proteins.
      spdi: SPDI names, which give the sequence, the position from 0, the deleted and the inserted bases.
      vcf_string: The allele as CHROM-POS-REF-ALT, left-aligned. Needs vcf_string=1.
      var_synonyms: Other names, with one string for each source. Needs var_synonyms=1.
      mane_select: HGVS names for each MANE Select transcript.
      ga4gh_vrs: The allele in GA4GH VRS notation. Needs ga4gh_vrs=1.

  ManeSelectNames:
    go: vep.onMANE
    description: HGVS names of an allele for a MANE Select transcript. A missing name is a dash.
    properties:
      hgvsg: Name on the genome.
      hgvsc: Name on the transcript.
      hgvsp: Name on the protein.

  VrsAllele:
    go: result.VRSAllele
    description: An allele in version 1 of the GA4GH Variation Representation Specification (VRS).
    properties:
      type: Always Allele.
      location: The bases that the allele replaces.
      state: The bases that take their place.

  VrsLocation:
    go: result.vrsLocation
    description: An interval of a named sequence in VRS.
    properties:
      type: Always SequenceLocation.
      sequence_id: Accession of the sequence, as in refseq:NC_000007.14.
      interval: The interval on that sequence.

  VrsInterval:
    go: result.vrsInterval
    description: An interval in VRS. Positions lie between bases, and 0 is before the first.
    properties:
      type: Always SimpleInterval.
      start:
        type: [integer, string]
        description: Position before the first base. It is a number in /vep and a string in /variant_recoder.
      end: Position after the last base.

  VrsState:
    go: result.vrsState
    description: The bases of an allele in VRS.
    properties:
      type: Always SequenceState.
      sequence: The bases. Empty for a deletion.
