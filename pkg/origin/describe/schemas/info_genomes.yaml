responses:
  info_assembly_region: {$ref: AssemblySequence}

schemas:
  Assembly:
    go: info.whole
    description: The genome assembly of a species, and the dates of its gene annotation.
    properties:
      assembly_name: Full name of the assembly, such as GRCh38.p14.
      assembly_date: Year and month of the assembly.
      assembly_accession: INSDC accession of the assembly, with its version.
      default_coord_system_version: Name of the assembly to which coordinates refer, such as GRCh38.
      coord_system_versions: Names of all assemblies that the database has coordinate systems for.
      genebuild_method: How the genes were annotated, such as full_genebuild or import.
      genebuild_start_date: When the annotation began.
      genebuild_initial_release_date: When the gene set was first released.
      genebuild_last_geneset_update: When the gene set last changed.
      golden_path:
        type: [integer, string, "null"]
        description: Length of the reference assembly in bases. It is text only if the database holds no whole number.
      karyotype: Names of the chromosomes, in karyotype order.
      top_level_region: The chromosomes and unplaced scaffolds, without patches and alternative haplotypes.
      sources: The files from which the species was loaded, with sources=1.

  TopLevelSequence:
    go: info.topLevel
    description: A chromosome, or a scaffold that is not part of one.
    properties:
      name: Name of the sequence.
      coord_system: Its coordinate system, such as chromosome or scaffold.
      length: Its length in bases.
      bands: Its karyotype bands, with bands=1.
      synonyms: Its other names, with synonyms=1.

  AssemblySequence:
    type: object
    description: One sequence of an assembly, or an interval of it.
    required: [length, coordinate_system, assembly_name, is_chromosome, is_circular, assembly_exception_type]
    properties:
      length:
        type: integer
        description: Length of the sequence or interval in bases.
      coordinate_system:
        type: string
        description: Its coordinate system, such as chromosome or scaffold.
      assembly_name:
        type: string
        description: Name of the assembly, such as GRCh38.
      is_chromosome:
        type: integer
        description: 1 if the sequence belongs to the karyotype, otherwise 0.
      is_circular:
        type: integer
        description: 1 if the sequence is circular, otherwise 0.
      assembly_exception_type:
        type: string
        description: REF for a reference sequence. Otherwise a type such as HAP, PATCH_FIX or PATCH_NOVEL, or empty.
      karyotype_band:
        type: array
        items: {$ref: KaryotypeBand}
        description: Its karyotype bands, with bands=1.
      synonyms:
        type: array
        items: {$ref: SequenceSynonym}
        description: Its other names, with synonyms=1.

  KaryotypeBand:
    go: info.band
    description: A cytogenetic band of a chromosome.
    properties:
      id: Name of the band, such as q34.
      stain: Giemsa stain, such as gneg, gpos50 or acen.
      assembly_name: Name of the assembly.
      seq_region_name: Name of the chromosome.
      start: First position, 1-based.
      end: Last position, inclusive.
      strand: Always 0, because a band has no strand.

  SequenceSynonym:
    go: info.synonym
    description: Another name of a chromosome or scaffold.
    properties:
      name: The name, such as chr7.
      dbname: The database that uses it, such as UCSC.

  SourceFile:
    go: genomedb.SourceFile
    description: A file from which a database was loaded.
    properties:
      role: What it supplied, such as annotation, fasta, proteins, xrefs, variants, or table for a file of a dump.
      name: Name of the file.
      url: Its URL, if the loader downloaded it.
      site: The Ensembl site that a dump came from, if its folders tell. It is main, or a division such as plants.
      bytes: Its size before decompression.
      sha256: Its SHA-256 checksum before decompression, in hexadecimal.

  EnsemblGenomesRelease:
    go: info.genomesVersion
    description: The release of Ensembl Genomes, which holds the species outside the vertebrates.
    properties:
      version: The release number. Null if it is unknown.

  Genome:
    go: metadata.Genome
    description: An annotated assembly of an organism.
    properties:
      name: Production name, such as homo_sapiens.
      display_name: Name to show to people.
      scientific_name: Scientific name of the organism.
      url_name: Its name in the URLs of Ensembl's website.
      taxonomy_id: NCBI taxonomy ID of the organism, which may be a strain.
      species_taxonomy_id: NCBI taxonomy ID of its species.
      strain: Name of the strain or breed.
      serotype: Serotype of a microbe.
      reference: Production name of the reference genome of its group of strains.
      division: Ensembl division, such as EnsemblPlants.
      genebuild: Version of the gene annotation.
      assembly_accession: INSDC accession of the assembly, with its version.
      assembly_name: Full name of the assembly, such as GRCh38.p14.
      assembly_default: Name of the assembly to which coordinates refer, such as GRCh38.
      assembly_ucsc: UCSC's name of the assembly, such as hg38.
      assembly_level: Highest coordinate system of the assembly, such as chromosome.
      base_count: Length of the assembly in bases.
      has_pan_compara: 1 if the genome is part of the comparison across all divisions, otherwise 0.
      has_peptide_compara: 1 if it is part of protein trees, otherwise 0.
      has_genome_alignments: 1 if it is part of whole-genome alignments, otherwise 0.
      has_synteny: 1 if it has synteny data, otherwise 0.
      has_variations: 1 if it has a variation database, otherwise 0.
      has_microarray: 1 if microarray probes are mapped to it, otherwise 0.
      has_other_alignments: 1 if other sequences, such as ESTs or proteins, are aligned to it, otherwise 0.
      website_packed: A flag of Ensembl's release process, 0 or 1.
      assembly_id: Internal ID of the assembly in the metadata database.
      organism_id: Internal ID of the organism in the metadata database.
      data_release_id: Internal ID of the release in the metadata database.
      sequences: The assembly's sequences, with expand=1.
      annotations: Statistics of the annotation as text, by name, with expand=1.
      features: Numbers of features by type and then by analysis, with expand=1.
      other_alignments: Numbers of aligned sequences by type and then by name, with expand=1.
      variations: Numbers of variation records by type and then by name, with expand=1.
      compara: The comparisons of which the genome is part, with expand=1.

  SequenceAccession:
    go: metadata.GenomeSequence
    description: A sequence of an assembly and its accession.
    properties:
      name: Name of the sequence.
      acc: Its INSDC accession.

  ComparaAnalysis:
    go: metadata.ComparaAnalysis
    description: A set of gene trees, or an alignment of genomes.
    properties:
      method: The method, such as PROTEIN_TREES or LASTZ_NET.
      division: Ensembl division of the analysis.
      dbname: Name of the database that holds it.
      set_name: Name of the set of species.
      is_pan_compara: 1 if it spans all divisions, otherwise 0.
      is_peptide_compara: 1 if it compares proteins, otherwise 0.
      is_dna_compara: 1 if it aligns DNA, otherwise 0.
      genomes: Production names of the compared genomes.
