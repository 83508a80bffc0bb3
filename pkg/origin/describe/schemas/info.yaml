responses:
  info_ping: {$ref: ServiceStatus}
  info_rest: {$ref: APIVersion}
  info_software: {$ref: SoftwareRelease}
  info_data: {$ref: DataReleases}
  info_species: {$ref: SpeciesList}
  info_comparas: {$ref: ComparaDatabaseList}
  info_analysis: {$ref: AnalysisDatabases}
  info_compara_methods: {$ref: ComparaMethods}

schemas:
  ServiceStatus:
    type: object
    description: The response of a server that works.
    required: [ping]
    properties:
      ping: {type: integer, description: Always 1.}

  APIVersion:
    type: object
    description: The version of the REST API.
    required: [release]
    properties:
      release: {type: string, description: Major and minor version with a dot between them.}

  SoftwareRelease:
    type: object
    description: The Ensembl release whose behaviour the server has.
    required: [release]
    properties:
      release: {type: integer, description: The release number.}

  DataReleases:
    type: object
    description: The releases of the served data.
    required: [releases]
    properties:
      releases:
        type: array
        items: {type: integer}
        description: The distinct release numbers of the species.

  SpeciesList:
    type: object
    description: The served species.
    required: [species]
    properties:
      species:
        type: array
        items: {$ref: Species}
        description: The species that pass the filters.

  Species:
    go: info.held
    description: A served species or strain.
    properties:
      name: Production name, such as homo_sapiens.
      display_name: Name to show to people.
      common_name: Common name in English.
      taxon_id: NCBI taxonomy ID, as text.
      assembly: Name of the assembly, such as GRCh38.
      accession: INSDC accession of the assembly, with its version.
      division: Ensembl division, such as EnsemblVertebrates.
      release: Release number of the species' data.
      aliases: Other names that requests may use for the species.
      groups: Types of the species' databases, such as core and variation.
      strain: Name of the strain or breed. Absent with hide_strain_info=1.
      strain_collection: Group of strains to which it belongs. Absent with hide_strain_info=1.

  AnalysisDatabases:
    type: object
    description: A species' analyses, by logic name. It is empty for an unknown species.
    additionalProperties:
      type: array
      items: {type: string}
      description: Types of the databases that have the analysis, such as core.

  ExternalDatabase:
    go: info.externalDB
    description: A database to which cross references may lead.
    properties:
      name: Name that the parameter external_db accepts, such as HGNC.
      display_name: Name to show to people.
      release: Release of the external database.
      description: What the database holds.

  Biotype:
    go: info.biotype
    description: A class of genes or transcripts.
    properties:
      name: Name of the biotype, such as protein_coding.
      object_type: Whether it applies to a gene or a transcript.
      biotype_group: Its group, such as coding or pseudogene.
      so_acc: Accession of the matching Sequence Ontology term.
      so_term: Name of that term.

  BiotypeOfSpecies:
    go: info.speciesBiotype
    description: A biotype that occurs in a species.
    properties:
      biotype: Name of the biotype, such as protein_coding.
      groups: Types of the databases in which it occurs, such as core.
      objects: The kinds of feature that have it, among gene and transcript.

  ComparaDatabaseList:
    type: object
    description: The served databases of comparative genomics.
    required: [comparas]
    properties:
      comparas:
        type: array
        items: {$ref: ComparaDatabase}
        description: The databases. That of vertebrates comes first.

  ComparaDatabase:
    go: info.compara
    description: A database of comparative genomics.
    properties:
      name: Name that the parameter compara accepts, such as vertebrates.
      release: Its release number.

  ComparaMethods:
    type: object
    description: The methods of comparative genomics, by class.
    additionalProperties:
      type: array
      items: {type: string}
      description: Names of the class's methods, such as LASTZ_NET.

  ComparaSpeciesSet:
    go: info.speciesSet
    description: Species that were compared with one method.
    properties:
      name: Name of the comparison.
      method: The method, such as EPO.
      species_set_group: Name of the set, such as mammals. The parameter species_set_group accepts it.
      species_set: Production names of the species.

  ConsequenceType:
    go: info.consequence
    description: A consequence that a variant may have.
    properties:
      SO_term: Sequence Ontology term, such as missense_variant.
      SO_accession: Accession of the term.
      label: Name to show to people.
      description: Definition of the term.
      consequence_ranking: Rank of severity as text, with rank=1. The most severe has 1.

  VariantSource:
    go: info.source
    description: A database or project from which variants or their annotations come.
    properties:
      name: Name of the source, such as dbSNP.
      version: Its version or date.
      description: What it provides.
      url: Its website.
      type: chip for a genotyping array, or lsdb for a locus-specific database.
      somatic_status: Whether its variants are germline, somatic or mixed.
      data_types: Kinds of data that it provides, such as variation or phenotype_feature.
      loaded: With loaded=1, which of frequency and clinical_significance the species has, from any source.

  Population:
    go: info.peoples
    description: A group of individuals for which allele frequencies or genotypes are known.
    properties:
      name: Name that the parameter population_name accepts.
      description: Who belongs to the population.
      size: Number of individuals.
      individuals: Its members. Only a request for one population returns them.

  Individual:
    go: info.individual
    description: A member of a population.
    properties:
      name: Name of the individual.
      gender: Recorded sex, which is Male, Female or Unknown.
