shared:
  include: &include Which datasets are listed. It is HIT, MISS, ALL or NONE, as requested.
  meta: &meta
    beaconId: ID of the beacon, as a reversed domain name.
    apiVersion: Version of the Beacon specification.
    createDateTime: Always null.
    updateDateTime: Always null.
    testMode: Always false.
    returnedSchemas: The kinds of record in the response.

schemas:
  BeaconInfo:
    go: beacon.beaconInfo
    description: The description of a GA4GH Beacon v2.
    properties:
      meta: Facts about this response.
      response: The beacon and its provider.

  BeaconInfoMeta:
    go: beacon.beaconInfoMeta
    description: Facts about the description of a beacon.
    properties:
      <<: *meta
      description: What data the beacon has.
      version: Release of the data.
      alternativeUrl: Website that shows the same data.

  BeaconService:
    go: beacon.beaconService
    description: A beacon and its provider.
    properties:
      id: ID of the beacon, as a reversed domain name.
      name: Name of the beacon, with its assembly.
      apiVersion: Version of the Beacon specification.
      environment: Always prod.
      welcomeUrl: URL of Ensembl's own API for this assembly.
      organization: {$ref: BeaconOrganization, description: The provider of the data.}

  BeaconEntitySchema:
    go: beacon.beaconSchema
    description: A kind of record in a beacon's response.
    properties:
      entityType: The kind, which is info or genomicVariant.
      schema: Always empty.

  BeaconResponse:
    go: beacon.beaconResponse
    description: The answer to a beacon query. Most invalid queries also get status 200, and an error.
    properties:
      meta: Facts about the request and this response.
      error: Why the query is invalid. Absent for a valid one.
      responseSummary: Whether a variant was found.
      response: The results by dataset.

  BeaconQueryMeta:
    go: beacon.beaconQueryMeta
    description: Facts about a beacon query and its response.
    properties:
      <<: *meta
      includeResultsetResponses: *include
      receivedRequestSummary: The request as the beacon understood it.

  BeaconRequestSummary:
    go: beacon.beaconRequest
    description: A query as the beacon understood it.
    properties:
      apiVersion: Version of the Beacon specification.
      requestedSchemas: The kinds of record that were requested.
      requestedGranularity: Always record.
      pagination: The values limit and skip. Both are 0, because the response has no pages.
      includeResultsetResponses: *include
      datasetIds: The requested datasets. Absent if the query names none.

  BeaconError:
    go: beacon.beaconError
    description: The fault of a beacon query.
    properties:
      errorCode:
        type: [integer, string]
        description: 400, as a number for a wrong assembly and otherwise as text.
      errorMessage: What is wrong with the query.

  BeaconSummary:
    go: beacon.beaconSummary
    description: Whether a beacon query found a variant.
    properties:
      exists: True if a variant matches. Null for an invalid query.
      numTotalResults: Number of listed datasets. It does not count variants.

  BeaconDatasetResults:
    go: beacon.beaconResultSets
    description: The results of a beacon query.
    properties:
      resultSets: One entry for each listed dataset. Null after an error, for NONE, or if no variant is near.

  BeaconDatasetResult:
    go: beacon.beaconResultSet
    description: The matches in one dataset.
    properties:
      id: Short name of the variant set or source. Null for a set without one.
      setType: Always dataset.
      exists: True if the dataset has a match.
      resultsCount: Number of matches. Null if there is none.
      results: The matches. Null if there is none.
      externalUrl: The page of each match on Ensembl's website.
      info: Counts for the dataset, under the key counts.

  BeaconCounts:
    go: beacon.beaconCounts
    description: Counts for a dataset of a beacon.
    properties:
      callCount: Number of matching variants. Null if there is none.
      sampleCount: Always null.

  BeaconVariant:
    go: beacon.beaconVariant
    description: A known variant that matches a beacon query.
    properties:
      variantInternalId: Name of the variant, such as an rsID.
      variation: Its alleles and location.
      identifiers: Its IDs in other databases, each as source:name.
      MolecularAttributes: The genes that it overlaps, and its consequences.
      variantLevelData: Its phenotypes and predicted pathogenicity.
      FrequencyInPopulations: Its allele frequencies in gnomAD, if the server has a VEP cache.

  BeaconAlleles:
    go: beacon.beaconVariation
    description: The alleles and location of a variant.
    properties:
      variantType: Class of the variant, such as SNP or deletion.
      referenceBases: The reference allele.
      alternateBases: The alternative alleles, separated by commas.
      location: Where the variant lies.

  BeaconLocation:
    go: beacon.beaconLocation
    description: An interval of a chromosome.
    properties:
      type: Always SequenceLocation.
      sequence_id: Name of the chromosome.
      interval: The positions.

  BeaconInterval:
    go: beacon.beaconInterval
    description: A 0-based, half-open interval.
    properties:
      type: Always SequenceInterval.
      start: First position, 0-based.
      end: Position after the last base, 0-based.

  BeaconPosition:
    go: beacon.beaconNumber
    description: A position on a chromosome.
    properties:
      type: Always Number.
      value: The position, 0-based.

  BeaconMolecularAttributes:
    go: beacon.beaconMolecular
    description: The genes and consequences of a variant.
    properties:
      geneIds: Symbols of the overlapping genes. A gene without a symbol has its stable ID.
      molecularEffects: The consequences, as Sequence Ontology terms.

  BeaconOntologyTerm:
    go: beacon.beaconTerm
    description: A term of an ontology.
    properties:
      id: Accession of the term. It is - for a phenotype without one.
      label: Name of the term.

  BeaconClinicalData:
    go: beacon.beaconClinical
    description: The phenotypes and predicted pathogenicity of a variant.
    properties:
      clinicalInterpretations: The associated phenotypes.
      pathogenicityPredictions: CADD scores, if the server has them.

  BeaconCondition:
    go: beacon.beaconCondition
    description: A phenotype that is associated with a variant.
    properties:
      conditionId: Name of the phenotype.
      effect: The phenotype as an ontology term.

  BeaconPathogenicity:
    go: beacon.beaconPrediction
    description: The CADD scores of a variant.
    properties:
      annotatedWith: The toolName and version of the predictor.
      cadd_phred:
        type: [number, string]
        description: PHRED-scaled score. 20 marks the most deleterious 1% of possible substitutions.
      cadd_raw:
        type: [number, string]
        description: Raw score. A higher one is more likely to be deleterious.

  BeaconFrequencies:
    go: beacon.beaconPopulations
    description: The allele frequencies of a variant.
    properties:
      frequencies: One entry for each allele and population.

  BeaconFrequency:
    go: beacon.beaconFrequency
    description: The frequency of an allele in one population.
    properties:
      population: The gnomAD data set and ancestry group, in words.
      alleleFrequency:
        type: [number, string]
        description: The frequency, from 0 to 1.

  BeaconOrganization:
    type: object
    description: The provider of a beacon's data.
    required: [id, name, description, address, welcomeUrl, contactUrl, logoUrl, info]
    properties:
      id: {type: string, description: Short name of the organisation.}
      name: {type: string, description: Its full name.}
      description: {type: string, description: What it does.}
      address: {type: string, description: Its postal address.}
      welcomeUrl: {type: string, description: Its website.}
      contactUrl: {type: string, description: Its page for questions.}
      logoUrl: {type: "null", description: Always null.}
      info: {type: "null", description: Always null.}
