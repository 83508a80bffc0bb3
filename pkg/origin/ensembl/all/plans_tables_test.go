package all_test

import (
	"regexp"
	"slices"
	"strings"
)

// boundedTables have a few thousand rows at most, whatever the genome. All other tables count as growing.
var boundedTables = strings.Fields(`
	meta meta_coord coord_system analysis analysis_description attrib_type biotype external_db
	assembly_exception karyotype mapping_session misc_set genome_statistics
	attrib source failed_description individual_type population variation_set variation_set_structure submitter
	feature_type epigenome regulatory_build binding_matrix transcription_factor transcription_factor_complex
	genome_db method_link species_tree_root ontology relation_type species
	data_release division compara_analysis vcf_file vcf_path`)

// notInAnnotations are tables that a genome from annotation files has without rows.
var notInAnnotations = strings.Fields(`gene_attrib interpro ontology_xref operon operon_transcript protein_feature
	stable_id_event`)

func grows(table string) bool { return !slices.Contains(boundedTables, strings.ToLower(table)) }

// coarseColumns have so few values that one value selects a large share of a growing table.
var coarseColumns = strings.Fields(`
	seq_region_id asm_seq_region_id dnafrag_id coord_system_id genome_db_id taxon_id species_id
	method_link_species_set_id method_link_id analysis_id source_id attrib_type_id class_attrib_id external_db_id
	mapping_session_id ontology_id variation_set_id population_id misc_set_id feature_type_id regulatory_build_id
	binding_matrix_id type biotype object_type ensembl_object_type db_type name_class seq_type repeat_class repeat_type
	source_name consequence_types somatic is_current version rank`)

// selectiveIn lists the tables that have only a few rows for each value of a coarse column.
var selectiveIn = map[string][]string{
	"seq_region_id": {"seq_region", "seq_region_attrib", "seq_region_synonym", "dna"},
	"dnafrag_id":    {"dnafrag"},
	"taxon_id":      {"ncbi_taxa_node", "ncbi_taxa_name"},
	"method_link_species_set_id": {"method_link_species_set", "method_link_species_set_attr",
		"method_link_species_set_tag"},
	"binding_matrix_id": {"binding_matrix_frequencies", "binding_matrix_transcription_factor_complex"},
}

func coarse(table, column string) bool {
	return slices.Contains(coarseColumns, column) && !slices.Contains(selectiveIn[column], strings.ToLower(table))
}

// allowedScan exempts the statements that match a regular expression.
type allowedScan struct {
	query string
	step  string // a part of the plan's step, if only that step is exempt
	// wildcard limits the exemption to patterns that start with a wildcard.
	wildcard bool
}

func (x allowedScan) covers(query, step string, args []any) bool {
	startsWild := func(arg any) bool {
		pattern, _ := arg.(string)
		return strings.HasPrefix(pattern, "%") || strings.HasPrefix(pattern, "_")
	}
	if x.wildcard && !slices.ContainsFunc(args, startsWild) {
		return false
	}
	return strings.Contains(step, x.step) && regexp.MustCompile(x.query).MatchString(query)
}

var allowedScans = []allowedScan{
	// These stop after their first rows.
	{query: `^SELECT EXISTS \(SELECT 1 FROM \{\w+\}( LIMIT 1)?\)$`},
	{query: `^SELECT \w+ FROM \{\w+\} LIMIT \d+$`},
	{query: `FROM \{gene\} ORDER BY gene_id LIMIT 500\)`, step: ".gene"},
	{query: `FROM \{variation_feature\} ORDER BY variation_feature_id LIMIT 1$`},
	{query: `WHERE stable_id >= \? ORDER BY stable_id LIMIT 1$`, step: "(stable_id>?)"},
	{query: `FROM \{vcf_name\} ORDER BY name_key LIMIT 1$`},
	{query: `FROM \{vcf_chunk\} WHERE seq_region_id = \? LIMIT 1$`, step: "(seq_region_id=?)"},
	{query: `^SELECT MIN\(translation_md5_id\) FROM \{translation_md5\}$`, step: "SEARCH"},
	{query: `^WITH RECURSIVE seen`, step: "SEARCH o USING COVERING INDEX"},

	// The response lists the rows that these read: sequences, a population's members, genomes and species sets.
	{query: `WHERE t.code = \? ORDER BY (a.value \+ 0, )?r.seq_region_id$`, step: "(attrib_type_id=?)"},
	{query: `FROM \{seq_region_synonym\} y LEFT JOIN .* = y.external_db_id ORDER BY`, step: "SCAN y"},
	{query: `'%default_version%' ORDER BY s.name`, step: "(coord_system_id=?)"},
	{query: `FROM \{sample_population\} m CROSS JOIN`, step: "(population_id=?)"},
	{query: `FROM \{organism_alias\}|WHERE g.data_release_id = \?|FROM \{genome_compara_analysis\} own`},
	{query: `\{method_link_species_set\}`, step: "(method_link_id=?)"},
	{query: `^SELECT DISTINCT g.name, l.type FROM \{method_link\}`},

	// The sets of one genome are about as many as the genomes. The result is cached.
	{query: `FROM \{species_set\} a JOIN`, step: "(genome_db_id=?)"},

	// A whole table lists every gene. The list is cached.
	{query: `x.gene_id FROM \{gene\} x$`},

	// genomedb.WholeTable reads the sequences when single queries have cost as much. The list is cached.
	{query: `^SELECT COUNT\(\*\) FROM \{seq_region\}$`},
	{query: `FROM \{seq_region\} WHERE name IS NOT NULL ORDER BY seq_region_id$`},

	// The list of LRGs is cached.
	{query: `^SELECT gene_id FROM \{gene\} WHERE source = \? OR biotype = \?$`},

	// This stops at the first MANE transcript, and is cached.
	{query: `^SELECT EXISTS \(SELECT 1 FROM \{attrib_type\} y CROSS JOIN \{transcript_attrib\}`},

	// The mart's summary of a species is cached. Each of these stops at its first rows, unless the data lacks the field.
	{query: `^SELECT EXISTS \(SELECT 1 FROM \{(gene|transcript)\} WHERE (description <> ''|display_xref_id > 0)\)$`},
	{query: `WHERE [gt].version > 0\)$`, step: "SCAN g"},
	{query: `WHERE p.version > 0\)$`, step: "SCAN p"},
	{query: `FROM \{gene_attrib\} a WHERE a.attrib_type_id = y.attrib_type_id\)$`, step: "(attrib_type_id=?)"},
	{query: `a.value <> '' LIMIT 1\) FROM \{attrib_type\} y`},
	{query: `f.analysis_id = a.analysis_id LIMIT 1\) IS NOT NULL$`, step: "(analysis_id=?)"},
	{query: `WHERE x.external_db_id = \? LIMIT 100$`, step: "(external_db_id=?)"},

	// These read the records of one external database at most once, when a query of the mart names it.
	{query: `^SELECT k.kind FROM`, step: "(external_db_id=?)"},
	{query: `external_db_id = \? AND (description <> ''|display_label <> dbprimary_acc)\)$`, step: "(external_db_id=?)"},

	// A table of the whole genome returns the records of this external database. They are cached.
	{query: `AND xref_id > \? ORDER BY xref_id LIMIT 1 OFFSET \?$`, step: "(external_db_id=? AND rowid>?)"},

	// These list the options of the mart's filters, and are cached.
	{query: `^SELECT DISTINCT o.(source|linkage_type) FROM`, step: "SCAN o"},

	// This reads the Gene Ontology, and is cached.
	{query: `CROSS JOIN \{term\} t ON t.ontology_id = o.ontology_id WHERE o.name = \?$`, step: "(ontology_id=?)"},

	// Few sequences have these attributes.
	{query: `t.code IN \('codon_table', 'non_ref', 'circular_seq'\)$`, step: "(attrib_type_id=?)"},
	{query: `t.code = 'karyotype_rank'$`, step: "(attrib_type_id=?)"},

	// These run once and are cached: a genome's length, a sequence's contigs, and the lists of genes with a phenotype.
	{query: `^SELECT COALESCE\(SUM\(s.length\), 0\)`, step: "(attrib_type_id=?)"},
	{query: `FROM \{assembly\} a .* ORDER BY a.asm_start$`, step: "(asm_seq_region_id=?)"},
	{query: `^SELECT DISTINCT value FROM \{phenotype_feature_attrib\}`, step: "mirrornet_list_idx (attrib_type_id=?)"},

	// These run once and are cached: the names of all genes, for /search.
	{query: `AND g.stable_id IS NOT NULL ORDER BY g.gene_id$`, step: "SCAN g"},
	{query: `^SELECT g.gene_id, y.synonym FROM \{gene\} g CROSS JOIN`, step: "SCAN g"},

	// This reads the Sequence Ontology, which has some thousand terms.
	{query: `OR s.name LIKE \? ESCAPE '\|'\) AND o.name = 'SO'`, step: "(ontology_id=?)"},

	// This reads the features of a circular sequence, which has a few megabases.
	{query: `OR x.seq_region_start > x.seq_region_end`, step: "(seq_region_id=?)"},

	// The client's pattern starts with a wildcard, which no index serves.
	{query: `FROM \{ncbi_taxa_name\} n .*n.name LIKE`, wildcard: true},
	{query: `FROM \{term\} WHERE name LIKE`, wildcard: true},
}
