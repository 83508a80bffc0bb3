schemas:
  PhenotypeAnnotation:
    go: phenotype.association
    description: An association of a disease or trait with a gene, variant or other feature. The field that names the
      feature tells its kind.
    properties:
      Gene: Stable ID of the gene.
      Variation: Name of the short variant.
      StructuralVariation: Name of the structural variant.
      SupportingStructuralVariation: Name of the call that supports a structural variant.
      QTL: Name of the quantitative trait locus.
      RegulatoryFeature: Stable ID of the regulatory feature.
      description: Name of the disease or trait.
      source: Source of the association, such as ClinVar.
      location: Location of the feature, as sequence:start-end.
      attributes: Details that the source provides.
      ontology_accessions: Accessions of ontology terms for the disease or trait.
      mapped_to_accession: Accession of the ontology term through which the request found the association.

  PhenotypeEvidence:
    go: phenotype.attributes
    description: What a source reports about an association. Numbers are strings.
    properties:
      associated_gene: Symbols of the reported genes, separated by commas.
      risk_allele: The allele that is associated with the trait.
      p_value: P-value of the association.
      odds_ratio: Odds ratio of the association.
      beta_coefficient: Effect size of the association. It may include a unit.
      clinical_significance: ClinVar's classification, such as pathogenic.
      review_status: ClinVar's level of review for the classification. Needs include_review_status=1.
      external_id: ID of the record in the source.
      external_reference: Reference of the study, such as a PubMed ID.
      MIM: Number of the entry in OMIM.
      pubmed_ids: Supporting publications, each as PMID:number. Needs include_pubmed_id=1.
      submitter_names: Those who submitted the association. Needs include_submitter=1.

  FeaturePhenotypes:
    go: phenotype.object
    description: A gene, variant or other feature with its phenotypes.
    properties:
      id: Stable ID or name of the feature.
      phenotype_associations: The feature's associations with diseases and traits.
