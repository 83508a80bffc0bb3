package datakind

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
)

// The kinds of data in a core database.
const (
	DNA            ensembl.Data = "dna"
	Symbols        ensembl.Data = "symbols"
	Xrefs          ensembl.Data = "xrefs"
	Domains        ensembl.Data = "domains"
	Repeats        ensembl.Data = "repeats"
	Bands          ensembl.Data = "bands"
	SimpleFeatures ensembl.Data = "simple-features"
	MiscFeatures   ensembl.Data = "misc-features"
	IDHistory      ensembl.Data = "id-history"
	RNAStructures  ensembl.Data = "rna-structures"
	MANE           ensembl.Data = "mane"
	APPRIS         ensembl.Data = "appris"
	SupportLevels  ensembl.Data = "tsl"
	GencodeBasic   ensembl.Data = "gencode-basic"
	GencodePrimary ensembl.Data = "gencode-primary"
)

// The kinds of data in a core database that only columns of the tables and the mart name.
const (
	Exons              ensembl.Data = "exons"
	Proteins           ensembl.Data = "proteins"
	Synonyms           ensembl.Data = "synonyms"
	Descriptions       ensembl.Data = "descriptions"
	TranscriptNames    ensembl.Data = "transcript-names"
	NameSources        ensembl.Data = "name-sources"
	GeneVersions       ensembl.Data = "gene-versions"
	TranscriptVersions ensembl.Data = "transcript-versions"
	ProteinVersions    ensembl.Data = "protein-versions"
	MANEMatches        ensembl.Data = "mane-matches"
	InterPro           ensembl.Data = "interpro"
	EvidenceCodes      ensembl.Data = "evidence-codes"
)

// The kinds of data in a variation database. A VCF file has the first three.
const (
	Variation          ensembl.Data = "variation"
	VariantIDs         ensembl.Data = "variant-ids"
	StructuralVariants ensembl.Data = "structural-variants"
	SomaticVariants    ensembl.Data = "somatic-variants"
	VariantSets        ensembl.Data = "variant-sets"
	Phenotypes         ensembl.Data = "phenotypes"
	Citations          ensembl.Data = "citations"
	Populations        ensembl.Data = "populations"
	Genotypes          ensembl.Data = "genotypes"
	Frequencies        ensembl.Data = "frequencies" // lacked only by VCF files without any
)

// The kinds of data in other databases.
const (
	Regulation    ensembl.Data = "funcgen"
	Motifs        ensembl.Data = "motifs"
	OtherFeatures ensembl.Data = "otherfeatures"
	CDNA          ensembl.Data = "cdna"
	RNASeq        ensembl.Data = "rnaseq"
	Compara       ensembl.Data = "compara"
	Ontology      ensembl.Data = "ontology"
)

const externalPrefix, optionPrefix = "xrefs:", "option:"

// The cross-references that options of /vep name.
const (
	CCDS    ensembl.Data = externalPrefix + "CCDS"
	UniProt ensembl.Data = externalPrefix + "UniProt%"
	RefSeq  ensembl.Data = externalPrefix + "RefSeq%"
)

// The cross-references that columns of the tables name, beside CCDS.
const (
	HGNC       ensembl.Data = externalPrefix + "HGNC"
	EntrezGene ensembl.Data = externalPrefix + "EntrezGene"
	RefSeqMRNA ensembl.Data = externalPrefix + "RefSeq_mRNA"
	SwissProt  ensembl.Data = externalPrefix + "Uniprot/SWISSPROT"
)

// External returns the cross-references to the external databases that match a pattern of SQL's LIKE.
func External(pattern string) ensembl.Data { return ensembl.Data(externalPrefix + pattern) }

// Option returns the data of an option of /vep for which the server has no table.
func Option(name string) ensembl.Data { return ensembl.Data(optionPrefix + name) }

// IsXrefs reports whether data is [Xrefs] or a result of [External].
func IsXrefs(data ensembl.Data) bool { return strings.HasPrefix(string(data), string(Xrefs)) }

// IsInVCF reports whether a VCF file has a kind of data.
func IsInVCF(data ensembl.Data) bool {
	return data == Variation || data == VariantIDs || data == StructuralVariants
}

// OfDatabase returns the data that a value of db_type names, or "" for the core database and for an invalid value.
func OfDatabase(dbType string) ensembl.Data {
	data := ensembl.Data(strings.ToLower(dbType))
	if _, isKnown := kinds[data]; !isKnown || data.Database() != string(data) {
		return ""
	}
	return data
}

// DatabaseOf returns the kind of database that holds a kind of data.
func DatabaseOf(data ensembl.Data) string {
	if _, isKnown := kinds[data]; isKnown || IsXrefs(data) {
		return cmp.Or(data.Database(), core)
	}
	return string(data) // a module of another program may name any database
}

type summary = genetable.Summary

// kind tells where a kind of data is.
type kind struct {
	title  string
	tables string // of a dump, separated by spaces

	// isIn reports whether a core database has any of the data. If it is nil, no annotation file has.
	isIn func(*summary) bool
}

const core, variation = "core", "variation"

var kinds = map[ensembl.Data]kind{
	DNA:            {"DNA", "dna", func(s *summary) bool { return s.DNA }},
	Symbols:        {"gene symbols", "xref", func(s *summary) bool { return s.Names }},
	Xrefs:          {"cross-references", "xref object_xref external_db", hasXrefs},
	Domains:        {"protein domains", "protein_feature", nil},
	Repeats:        {"repeats", "repeat_feature repeat_consensus", nil},
	Bands:          {"karyotype bands", "karyotype", func(s *summary) bool { return s.Bands }},
	SimpleFeatures: {"simple features", "simple_feature", nil},
	MiscFeatures:   {"miscellaneous features", "misc_feature", nil},
	IDHistory:      {"retired IDs", "stable_id_event mapping_session", nil},
	RNAStructures:  {"structures of miRNAs", "transcript_attrib", nil},
	MANE:           attribute("MANE transcripts", genetable.MANESelect),
	APPRIS:         attribute("APPRIS grades", genetable.APPRIS),
	SupportLevels:  attribute("transcript support levels", genetable.SupportLevel),
	GencodeBasic:   attribute("GENCODE basic tags", genetable.GencodeBasic),
	GencodePrimary: attribute("GENCODE primary tags", genetable.GencodePrimary),

	Exons:           {"exons", "exon exon_transcript", always},
	Proteins:        {"proteins", "translation", func(s *summary) bool { return s.Proteins }},
	Synonyms:        {"synonyms", "external_synonym", func(s *summary) bool { return s.Synonyms }},
	Descriptions:    {"gene descriptions", "", func(s *summary) bool { return s.Descriptions }},
	TranscriptNames: {"transcript names", "xref", func(s *summary) bool { return s.TranscriptNames }},
	NameSources:     {"sources for the names", "external_db", always},
	MANEMatches:     {"MANE matches", attributeTables, hasMANEMatches},
	InterPro:        {"InterPro domains", "interpro protein_feature analysis xref", hasInterPro},
	EvidenceCodes:   {"GO evidence codes", "ontology_xref", func(s *summary) bool { return s.Evidence }},

	GeneVersions:       versions("genes", "gene", func(s *summary) bool { return s.GeneVersions }),
	TranscriptVersions: versions("transcripts", "transcript", func(s *summary) bool { return s.TranscriptVersions }),
	ProteinVersions:    versions("proteins", "translation", func(s *summary) bool { return s.ProteinVersions }),

	Variation:          {"known variants", "variation_feature", nil},
	VariantIDs:         {"variant IDs", "variation variation_feature", nil},
	StructuralVariants: {"structural variants", "structural_variation_feature", nil},
	SomaticVariants:    {"somatic variants", "variation_feature", nil},
	VariantSets:        {"variant sets or genotyping chips", "variation_set", nil},
	Phenotypes:         {"phenotypes", "phenotype phenotype_feature", nil},
	Populations:        {"populations", "population", nil},
	Citations:          {"citations of variants", "publication variation_citation", nil},
	Genotypes:          {"genotypes", "compressed_genotype_var population_genotype", nil},

	Regulation:    {"regulatory features", "regulatory_feature", nil},
	Motifs:        {"binding motifs", "motif_feature", nil},
	OtherFeatures: {"RefSeq transcripts and no otherfeatures database", "", nil},
	CDNA:          {"cdna database", "", nil},
	RNASeq:        {"rnaseq database", "", nil},
}

func always(*summary) bool           { return true }
func hasInterPro(s *summary) bool    { return s.InterPro }
func hasMANEMatches(s *summary) bool { return s.Attributes[genetable.MANESelect] }

func versions(features, table string, isIn func(*summary) bool) kind {
	return kind{"versions for the " + features, table, isIn}
}

const attributeTables = "transcript_attrib attrib_type"

// attribute returns a kind of attribute of transcripts.
func attribute(title, code string) kind {
	return kind{title, attributeTables, func(s *summary) bool {
		_, found := s.Attributes[code]
		return found
	}}
}

// inPlainGTF lists the external databases of a genome from Ensembl's GTF file. The last two hold the file's own names.
var inPlainGTF = []string{"CCDS", "gene_name", "transcript_name"}

func hasXrefs(s *summary) bool {
	isFurther := func(d genetable.ExternalDatabase) bool { return !slices.Contains(inPlainGTF, d.Name) }
	return slices.ContainsFunc(s.Databases, isFurther)
}
