schemas:
  CrossReference:
    go: xrefs.entry
    description: A record of another database that corresponds to a gene, transcript or protein. Only a match by
      sequence similarity has the fields of an alignment.
    properties:
      dbname: Name of the external database, such as HGNC. The parameter external_db takes it.
      db_display_name: Name of the external database for readers.
      primary_id: Accession of the record in that database.
      display_id: Label of the record, such as a gene symbol.
      version:
        type: [string, integer, "null"]
        description: Version of the record, as a string. An unknown version is null, or the number 0 in /xrefs/name.
      description: Description of the record.
      synonyms: Other names of the record.
      info_type: How the link was made, such as DIRECT, DEPENDENT, SEQUENCE_MATCH or PROJECTION.
      info_text: Details of how the link was made.
      linkage_types: Evidence codes of an ontology annotation, such as IEA or IDA.
      xref_identity: Percentage of the external sequence that is identical in the alignment.
      xref_start: First aligned position of the external sequence.
      xref_end: Last aligned position of the external sequence.
      ensembl_identity: Percentage of the Ensembl sequence that is identical in the alignment.
      ensembl_start: First aligned position of the Ensembl sequence.
      ensembl_end: Last aligned position of the Ensembl sequence.
      score: Score of the alignment.
      evalue: E-value of the alignment.
      cigar_line: The alignment in CIGAR notation.

  SymbolMatch:
    go: xrefs.hit
    description: A gene, transcript or protein that has the requested symbol or external ID.
    properties:
      id: Stable ID.
      type: Kind of the feature, such as gene, transcript or translation.
