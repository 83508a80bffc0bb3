# The objects that the built-in score tables of pkg/genome/reader/scores add to the responses of /vep.
schemas:
  AlphaMissensePrediction:
    type: object
    description: AlphaMissense's prediction for an amino acid substitution.
    properties:
      am_pathogenicity: {type: number, description: Score from 0 to 1. Higher is more pathogenic.}
      am_class: {type: string, description: "Class of the score, such as likely_benign or likely_pathogenic."}

  SpliceAIPrediction:
    type: object
    description: SpliceAI's prediction for an allele. Scores range from 0 to 1. Distances are in bases from the variant.
    properties:
      SYMBOL: {type: string, description: Symbol of the gene.}
      DS_AG: {type: number, description: Score for the gain of an acceptor site.}
      DS_AL: {type: number, description: Score for the loss of an acceptor site.}
      DS_DG: {type: number, description: Score for the gain of a donor site.}
      DS_DL: {type: number, description: Score for the loss of a donor site.}
      DP_AG: {type: number, description: Distance to the gained acceptor site.}
      DP_AL: {type: number, description: Distance to the lost acceptor site.}
      DP_DG: {type: number, description: Distance to the gained donor site.}
      DP_DL: {type: number, description: Distance to the lost donor site.}

  GeneOntologyAnnotation:
    type: object
    description: A Gene Ontology term of a transcript.
    properties:
      go_term: {type: string, description: Accession of the term.}
      description: {type: string, description: Name of the term.}

  MaveDBScore:
    type: object
    description: The effect of a variant in a multiplexed assay of MaveDB.
    properties:
      MaveDB_urn: {type: string, description: ID of the score set.}
      MaveDB_score: {type: [number, string], description: The measured effect. Each score set has its own scale.}
      MaveDB_nt: {type: string, description: HGVS name of the nucleotide change in the assay.}
      MaveDB_pro: {type: string, description: HGVS name of the protein change in the assay.}
      MaveDB_doi: {type: string, description: DOI of the publication.}

  OpenTargetsAssociation:
    type: object
    description: A link from a variant to a gene in Open Targets. The fields depend on the edition of the table.
    properties:
      OpenTargets_l2g: {type: number, description: Locus-to-gene score from 0 to 1 in Open Targets Genetics.}
      OpenTargets_geneId: {type: string, description: Stable ID of the gene that has this score.}
      OpenTargets_gwasLocusToGeneScore: {type: number, description: Locus-to-gene score from 0 to 1 for a GWAS locus.}
      OpenTargets_gwasGeneId: {type: string, description: Stable ID of the gene that is linked to the GWAS locus.}
      OpenTargets_gwasDiseases: {type: string, description: Diseases and traits of the GWAS.}
      OpenTargets_qtlGeneId: {type: string, description: Stable ID of the gene for which the variant is a QTL.}
      OpenTargets_qtlBiosampleName: {type: string, description: Tissue or cell type in which the QTL was measured.}

  ParalogueVariant:
    type: object
    description: A ClinVar variant at the equivalent residue of a paralogue.
    properties:
      identifier: {type: [string, number], description: ID of the variant in ClinVar.}
      alleles: {type: string, description: Its reference and alternative alleles.}
      clinical_significance: {type: string, description: Its clinical classification.}

  OverlappingPhenotype:
    type: object
    description: A phenotype of a gene or variant that overlaps the input. It also has the other attributes of its
      annotation, such as risk_allele.
    additionalProperties: true
    properties:
      phenotype: {type: string, description: Name of the phenotype or disease.}
      source: {type: string, description: "Source of the annotation, such as ClinVar."}
      type: {type: string, description: "Kind of the annotated feature, such as Gene or Variation."}
      seq_region_name: {type: string, description: Chromosome or other sequence on which the feature lies.}
      start: {type: integer, description: Lowest position of the feature. The first base is 1.}
      end: {type: integer, description: Highest position of the feature.}
      strand: {type: string, description: Strand of the feature as + or -.}

  CoveredStructuralVariant:
    go: result.CustomAnnotation
    description: A known structural variant that the input covers.
    properties:
      name: {type: [string, number], description: ID of the known variant.}
      allele: The allele that the record matches exactly. Only --custom of origin annotate gives it.
      fields:
        type: object
        additionalProperties: {type: [string, number]}
        description: Its values in the table, such as SVTYPE, AF or CLNSIG.
