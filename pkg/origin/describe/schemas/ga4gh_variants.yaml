schemas:
  GA4GHDataset:
    go: ga4gh.gaDataset
    description: Ensembl's annotation, or the genotypes of one project.
    properties:
      id: ID of the dataset.
      name: Name of the project, or Ensembl.
      description: What the dataset holds.

  GA4GHDatasetPage:
    go: ga4gh.gaDatasetPage
    description: A page of datasets.
    properties:
      datasets: The datasets, sorted by ID.
      nextPageToken: &next Send it as pageToken to get the next page. Null on the last page.

  GA4GHVariantSet:
    go: ga4gh.gaVariantSet
    description: A collection of VCF files, or the variants of Ensembl's database.
    properties:
      id: ID of the variant set.
      name: Name of the set, with its assembly.
      datasetId: ID of its dataset.
      referenceSetId: Name of its assembly.
      metadata:
        type: array
        items: {$ref: GA4GHHeaderLine}
        description: The INFO and FORMAT lines of the VCF header.

  GA4GHVariantSetPage:
    go: ga4gh.gaVariantSetPage
    description: A page of variant sets.
    properties:
      variantSets: The variant sets.
      nextPageToken: *next

  GA4GHCallSet:
    go: ga4gh.gaCallSet
    description: The genotypes of one sample in a variant set.
    properties:
      id: ID of the call set, as variantSetId:sample.
      name: Name of the sample.
      sampleId: The same as name.
      variantSetIds: A list with the ID of its variant set.
      created: &created Time of creation, as the server's settings give it for the variant set.
      updated: &updated Time of the last change, as the server's settings give it for the variant set.
      info: The assembly_version and the variantSetName, each as a list of one value.

  GA4GHCallSetPage:
    go: ga4gh.gaCallSetPage
    description: A page of call sets.
    properties:
      callSets: The call sets, in the order of the VCF's columns.
      nextPageToken: *next

  GA4GHVariant:
    go: ga4gh.gaVariant
    description: A VCF record with its genotype calls.
    properties:
      id: ID of the variant, as variantSetId:name.
      variantSetId: ID of its variant set.
      names: A list with the record's first ID, or with chromosome_position if it has none.
      referenceName: Name of the chromosome.
      start: First position, 0-based.
      end: Position after the last base, 0-based.
      referenceBases: The reference allele.
      alternateBases: The alternative alleles.
      created: *created
      updated: *updated
      info:
        type: object
        additionalProperties:
          type: array
          items: {type: [string, "null"]}
        description: The INFO fields by key, each as a list of one value. A flag or a missing value is null.
      calls: The genotypes of the requested samples.

  GA4GHCall:
    go: ga4gh.gaCall
    description: The genotype of one sample at a variant.
    properties:
      callSetId: ID of the call set.
      callSetName: Name of the sample.
      genotype: The alleles as indexes. 0 is the reference, 1 the first alternative, and -1 a missing allele.
      genotypeLikelihood: The log10 likelihoods of the field GL. Empty if one is missing.
      phaseset: Always empty.
      info: The sample's other FORMAT fields, by key.

  GA4GHVariantPage:
    go: ga4gh.gaVariantPage
    description: A page of variants.
    properties:
      variants: The variants, sorted by position.
      nextPageToken: *next

  GA4GHVariantWithoutCalls:
    go: ga4gh.gaUncalledVariant
    description: A variant that is not in the files of the variant set.
    properties:
      id: The requested ID.
      name: Name or HGVS notation of the variant.
      referenceName: Name of the chromosome.
      start: First position, 0-based.
      end: Position after the last base, 0-based.
      referenceBases: The reference allele. It is - for an insertion.
      alternateBases: The alternative alleles. A deletion has -.
      created: Always empty.
      updated: Always empty.

  GA4GHAnnotationSet:
    go: ga4gh.gaAnnotationSet
    description: The predicted consequences of the known variants of one release.
    properties:
      id: ID of the set, such as Ensembl.115.GRCh38.
      name: The same as id.
      variantSetId: ID of the annotated variant set.
      analysis: How the consequences were predicted.

  GA4GHAnnotationSetPage:
    go: ga4gh.gaAnnotationSetPage
    description: A page of variant annotation sets.
    properties:
      variantAnnotationSets: The only set, or none for an unknown variant set.
      nextPageToken: Always null.

  GA4GHAnnotationSetNotFound:
    go: ga4gh.gaAnnotationSets
    description: The response for an unknown annotation set.
    properties:
      variantAnnotationSets: Always empty.

  GA4GHAnalysis:
    go: ga4gh.gaAnalysis
    description: The analysis that predicted consequences.
    properties:
      id: Schema version of the variation database.
      name: Always Ensembl.
      description: Always null.
      type: Always "variant annotation".
      software: The programs that were used.
      createDateTime: &predicted When the consequences were predicted.
      updated: Always null.
      info:
        type: object
        additionalProperties:
          type: array
          items: {type: [string, integer]}
        description: Versions of the assembly, genes, predictors and sources, each as a list of one value.

  GA4GHVariantAnnotation:
    go: ga4gh.gaAnnotation
    description: The consequences of a known variant.
    properties:
      variantId: The release and the variant's name, separated by a colon.
      variantAnnotationSetId: ID of the annotation set.
      createDateTime: *predicted
      transcriptEffects: One entry for each transcript and alternative allele.
      info:
        type: object
        description: Further facts about the variant. It may be empty.
        properties:
          1KG_minor_allele:
            type: string
            description: The second most frequent allele in the 1000 Genomes Project.
          1KG_minor_allele_frequency:
            type: [number, "null"]
            description: Frequency of that allele, from 0 to 1.
          ClinVar_classification:
            type: string
            description: Clinical significance according to ClinVar.

  GA4GHVariantAnnotationPage:
    go: ga4gh.gaAnnotationPage
    description: A page of variant annotations.
    properties:
      variantAnnotations: The annotations, sorted by position.
      nextPageToken: *next

  GA4GHTranscriptEffect:
    go: ga4gh.gaTranscriptEffect
    description: The consequence of one allele for one transcript.
    properties:
      id: Internal ID. The alleles of a variant share it for one transcript.
      featureId: Stable ID of the transcript, with its version.
      alternateBase: The alternative allele.
      effects: The consequences, as Sequence Ontology terms.
      hgvsAnnotation: HGVS names of the allele.
      cDNALocation: The change in the spliced transcript.
      CDSLocation: The change in the coding sequence, with codons.
      proteinLocation: The change in the protein, with amino acids.
      analysisResults: Predictions of SIFT and PolyPhen.

  GA4GHHGVSNames:
    go: ga4gh.gaHGVS
    description: The HGVS names of an allele.
    properties:
      genomic: Name on the chromosome (g.).
      transcript: Name on the transcript (c. or n.).
      protein: Name on the protein (p.).

  GA4GHAlleleLocation:
    go: ga4gh.gaAlleleLocation
    description: A change in a transcript, coding sequence or protein.
    properties:
      start: First position, 0-based.
      end: Position after the last base or residue, 0-based.
      referenceSequence: The reference codons or amino acids. Null in the spliced transcript.
      alternateSequence: The alternative bases, codons or amino acids.

  GA4GHPrediction:
    go: ga4gh.gaAnalysisResult
    description: The predicted effect of an amino acid substitution.
    properties:
      analysisId: The predictor and its version.
      result: The prediction in words, such as deleterious or benign.
      score: The score, from 0 to 1. Low SIFT scores and high PolyPhen scores predict damage.

  GA4GHHeaderLine:
    type: object
    description: An INFO or FORMAT line of a VCF header. Its other fields follow under their names in lower case.
    required: [key, info]
    additionalProperties: true
    properties:
      key: {type: string, description: INFO or FORMAT.}
      id: {type: string, description: Name of the field that the line declares.}
      number: {type: string, description: How many values the field has.}
      type: {type: string, description: Type of its values.}
      description: {type: string, description: Its meaning.}
      info: {type: object, description: Always empty.}
