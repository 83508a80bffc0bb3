responses:
  assembly_map: {$ref: AssemblyMappings}
  assembly_translation: {$ref: GenomicMappings}
  assembly_cdna: &ofTranscript {anyOf: [{$ref: GenomicMappings}, {$ref: TranscriptMappings}]}
  assembly_cds: *ofTranscript

shared:
  segmentOrEmpty: &segmentOrEmpty [{$ref: MappedSegment}, {type: object, maxProperties: 0}]

schemas:
  AssemblyMappings:
    type: object
    description: An interval, converted to another assembly.
    required: [mappings]
    properties:
      mappings:
        type: array
        items: {$ref: AssemblyMapping}
        description: The parts of the interval that the other assembly has. Other parts are left out.

  AssemblyMapping:
    go: mapping.conversion
    description: A part of an interval in two assemblies.
    properties:
      original: The part in the assembly of the request.
      mapped: The same bases in the target assembly.

  AssemblyInterval:
    go: mapping.stretchOf
    description: An interval of an assembly.
    properties:
      assembly: Name of the assembly, such as GRCh38.
      coord_system: Kind of the sequence, such as chromosome.
      seq_region_name: Name of the sequence.
      start: Lowest position, counted from 1.
      end: Highest position, inclusive.
      strand:
        type: [integer, string]
        description: 1 for the forward strand, -1 for the reverse strand. It can be a string if the request gave a
          strand and both assemblies are the same.

  GenomicMappings:
    type: object
    description: Positions of a transcript or protein, converted to the genome.
    required: [mappings]
    properties:
      mappings:
        type: array
        items: {$ref: MappedSegment}
        description: A segment for each exon that the positions touch, and for each gap.

  TranscriptMappings:
    type: object
    description: Positions of a transcript beside those of the genome. include_original_region=1 selects this form.
    required: [mappings]
    properties:
      mappings:
        type: array
        items: {$ref: TranscriptMapping}
        description: A pair for each exon that the positions touch, and for each gap.

  TranscriptMapping:
    go: mapping.pair
    description: A segment in a transcript and in the genome. Both are empty objects if the requested positions lie
      beyond the coding sequence.
    properties:
      original: {anyOf: *segmentOrEmpty, description: The segment in the cDNA or coding sequence.}
      mapped: {anyOf: *segmentOrEmpty, description: The segment in the genome.}

  MappedSegment:
    go: mapping.place
    description: An unbroken interval of the genome or of a transcript, or a gap.
    properties:
      assembly_name: Assembly of genomic coordinates, such as GRCh38.
      coord_system: Kind of the sequence, such as chromosome, cdna or cds.
      seq_region_name: Name of the genomic sequence.
      start: Lowest position, counted from 1.
      end: Highest position, inclusive.
      strand: 1 for the forward strand, -1 for the reverse strand.
      gap: 1 if the requested positions have no counterpart in the genome, otherwise 0. The start and end of a gap are
        not genomic positions.
      rank: Always 0.
