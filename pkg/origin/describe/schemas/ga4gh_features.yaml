schemas:
  GA4GHFeatureSet:
    go: ga4gh.gaFeatureSet
    description: The gene annotation of one release.
    properties:
      id: ID of the set, such as Ensembl.115.GRCh38.
      name: Name of the gene build.
      datasetId: Always Ensembl.
      referenceSetId: Full name of the assembly.
      sourceURI: Always empty.
      info:
        type: object
        additionalProperties:
          type: array
          items: {type: string}
        description: Versions and dates of the assembly and the gene set, each as a list of one value.

  GA4GHFeatureSetPage:
    go: ga4gh.gaFeatureSetPage
    description: A page of feature sets.
    properties:
      featureSets: The only feature set.
      nextPageToken: Always null.

  GA4GHFeature:
    go: ga4gh.gaFeature
    description: A gene, transcript, exon, protein or coding part of an exon.
    properties:
      id: Stable ID. A coding part has its transcript's ID and its position.
      parentId: ID of the gene of a transcript, or of the transcript of a protein or coding part. It may be empty.
      childIds:
        type: [array, "null"]
        items: {type: string}
        description: IDs of a gene's transcripts, or of a transcript's exons and protein. Null for a gene without any.
      featureSetId: ID of the feature set.
      featureType: Type of the feature, as a Sequence Ontology term.
      referenceName: Name of the chromosome. Null for a protein or coding part, except in a search by region.
      start: First position on the chromosome, 0-based.
      end: Position after the last base, 0-based.
      strand: POS_STRAND or NEG_STRAND. Null for a protein or coding part.
      attributes:
        type: object
        additionalProperties: true
        description: >-
          Facts such as version, biotype and source, each as a list of one value. A protein has them here, and other
          features have them in vals.
        properties:
          version:
            type: array
            items: {type: [integer, "null"]}
            description: Version of a protein's stable ID.
          created: &date
            type: array
            items: {type: [integer, "null"]}
            description: When a protein's stable ID was created, in seconds since 1970.
          updated:
            <<: *date
            description: When a protein was last changed, in seconds since 1970.
          vals:
            type: object
            additionalProperties:
              type: array
              items: {type: [string, number, "null"]}
            description: The facts about a gene, transcript or exon, by name.

  GA4GHFeaturePage:
    go: ga4gh.gaFeaturePage
    description: A page of features.
    properties:
      features: The features.
      nextPageToken: &next Send it as pageToken to get the next page. Null on the last page.

  GA4GHFeatureNotFound:
    go: ga4gh.gaNoFeature
    description: The empty object that is returned for an unknown feature.

  GA4GHOntologyTerm:
    go: ga4gh.gaOntologyTerm
    description: A term of the Sequence Ontology.
    properties:
      id: Accession of the term. Null if it is unknown.
      term: Name of the term.
      sourceName: Name of the ontology.
      sourceVersion: Version of the ontology.

  GA4GHReferenceSet:
    go: ga4gh.gaReferenceSet
    description: A genome assembly.
    properties:
      id: ID of the reference set, such as GRCh38.
      name: Its name.
      assemblyId: The same as id.
      description: The species and the ID.
      md5checksum: MD5 checksum that identifies the set's sequences.
      ncbiTaxonId: NCBI taxonomy ID of the species, as text.
      isDerived: Whether the sequences differ from those of their accessions, as text.
      sourceAccessions: Accessions of the assembly, with their versions.
      sourceURI: URL of the assembly's files.

  GA4GHReferenceSetPage:
    go: ga4gh.gaReferenceSetPage
    description: A page of reference sets.
    properties:
      referenceSets: The reference sets.
      nextPageToken: *next

  GA4GHReference:
    go: ga4gh.gaReference
    description: A sequence of an assembly.
    properties:
      id: ID of the sequence, which is its MD5 checksum.
      name: Its name, such as 7.
      length: Its length in bases.
      md5checksum: MD5 checksum of its bases.
      ncbiTaxonId: NCBI taxonomy ID of the species.
      isPrimary: Whether it belongs to the primary assembly, as text.
      isDerived: Always the text "true", because ambiguity codes are replaced with N.
      sourceAccessions: Accessions of the sequence, with their versions.
      sourceDivergence: Always null.
      sourceURI: URL of its FASTA file at Ensembl.

  GA4GHReferencePage:
    go: ga4gh.gaReferencePage
    description: A page of reference sequences.
    properties:
      references: The sequences.
      nextPageToken: *next

  GA4GHBases:
    go: ga4gh.gaBases
    description: A page of the bases of a reference sequence.
    properties:
      offset: Position of the first base, 0-based.
      sequence: The bases, at most 1,001.
      nextPageToken: Send it as nextPageToken to get the next page. Null on the last page.
