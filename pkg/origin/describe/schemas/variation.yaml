shared:
  variant: &variant
    name: Name of the variant, such as an rsID or a dbVar accession.
    source: Description of the database from which the variant was imported.
    var_class: Class of the variant, such as SNP or deletion.
    failed: Reasons why the variant failed Ensembl's quality control, separated by semicolons.
    clinical_significance: Clinical classifications, such as pathogenic or benign.
    phenotypes: Phenotypes associated with the variant. Needs phenotypes=1.
    mappings: Locations of the variant in the genome.

  location: &location
    location: The location as sequence:start-end.
    assembly_name: Assembly of the coordinates, such as GRCh38.
    coord_system: Kind of the sequence, such as chromosome or scaffold.
    seq_region_name: Name of the sequence.
    start: Lowest position, counted from 1. For an insertion, it is end + 1.
    end: Highest position, inclusive.
    strand: 1 for the forward strand, -1 for the reverse strand.

schemas:
  KnownVariant:
    go: variation.summary
    description: A short or structural variant of the variation database.
    anyOf: [{$ref: Variant}, {$ref: StructuralVariant}]

  Variant:
    go: variation.variant
    description: A known short variant, such as a SNP or a small insertion or deletion.
    properties:
      <<: *variant
      most_severe_consequence: Most severe consequence of the variant, as a Sequence Ontology term.
      ambiguity: IUPAC code for the alleles.
      synonyms: Other names of the variant, such as merged rsIDs and ClinVar accessions.
      minor_allele: The second most common allele.
      MAF: Frequency of the minor allele, as a fraction.
      evidence: Kinds of evidence that support the variant, such as Frequency or Cited.
      genotypes: Genotypes of samples. Needs genotypes=1.
      genotyping_chips: Genotyping arrays that assay the variant. Needs genotyping_chips=1.
      populations: Allele frequencies by population. Needs pops=1.
      population_genotypes: Genotype frequencies by population. Needs population_genotypes=1.

  VariantLocation:
    go: variation.mapping
    description: A location of a short variant, and its alleles there.
    properties:
      <<: *location
      allele_string: Alleles, separated by slashes, the reference first. A dash stands for no bases.
      ancestral_allele: The allele that is inferred to be ancestral.

  AlleleFrequency:
    go: variation.alleleFrequency
    description: The frequency of an allele in a population.
    properties:
      population: Name of the population, such as 1000GENOMES:phase_3:EUR.
      allele: The allele.
      frequency: Fraction of the population's chromosomes that carry the allele.
      allele_count: Number of chromosomes that carry the allele.
      submission_id: dbSNP submission (ss ID) that reported the frequency.

  GenotypeFrequency:
    go: variation.genotypeFrequency
    description: The frequency of a genotype in a population.
    properties:
      population: Name of the population, such as 1000GENOMES:phase_3:EUR.
      genotype: Alleles of the genotype, separated by a vertical bar.
      frequency: Fraction of the population's samples that have the genotype.
      count: Number of samples that have the genotype.
      subsnp_id: dbSNP submission (ss ID) that reported the frequency.

  SampleGenotype:
    go: variation.genotype
    description: The genotype of one sample.
    properties:
      sample: Name of the sample.
      genotype: Alleles of the sample, separated by a vertical bar.
      gender: Recorded sex of the individual, such as Female, Male or Unknown.
      submission_id: dbSNP submission (ss ID) that reported the genotype.

  StructuralVariant:
    go: variation.structural
    description: A known structural variant, such as a copy number variant or an inversion.
    properties:
      <<: *variant
      alias: Name that the submitter gave the variant.
      copy_number: Number of copies that were observed.
      validation_status: Whether the variant was confirmed, such as validated.
      study: The study that reported the variant.
      supporting_evidence: The calls in single samples on which the variant rests. Absent in those calls.

  StructuralVariantLocation:
    go: variation.extent
    description: A location of a structural variant.
    properties:
      <<: *location
      genomic_size: Number of bases from start to end.

  Study:
    go: variation.study
    description: A study that reported structural variants.
    properties:
      name: Accession of the study, such as nstd102.
      description: Summary or citation of the study.
      url: Address of the study's data.

  Phenotype:
    go: variation.Phenotype
    description: A disease or trait that is associated with a gene or variant.
    properties:
      trait: Name of the disease or trait.
      source: Source of the association, such as ClinVar.
      study: Reference of the study, such as a PubMed ID.
      genes: Symbols of the genes that the source reports, separated by commas.
      variants: Names of the variants that the source reports.
      risk_allele: The allele that is associated with the trait.
      pvalue: P-value of the association, as a string.
      beta_coefficient: Effect size of the association, as a string that may include a unit.
      evidence: Names of supporting studies.
      ontology_accessions: Accessions of ontology terms for the trait.
