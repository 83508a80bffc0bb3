package loadlog

// MissingPrefix is like [SkippedPrefix] for a table that is empty because its dump had no file for it.
const MissingPrefix = "mirrornet_missing_"

// OptionalKinds are the kinds of database that Ensembl has for only some species.
var OptionalKinds = []string{"variation", "funcgen", "otherfeatures", "cdna", "rnaseq"}

// LacksKey is the key in a core database's manifest entry that lists the [OptionalKinds] which Ensembl lacks for the
// species. A later load can set it without writing the database again.
const LacksKey = "mirrornet.ensembl_lacks"

// LacksTable holds the same for a single file, which need not have it. The number is the version of its layout.
const LacksTable = "ensembl_lacks_1"

// The statements of LacksTable. A row has the name of a core database, and the kinds with spaces between them.
const (
	quotedLacks = `"` + Prefix + "." + LacksTable + `"`

	CreateLacksSQL = `CREATE TABLE IF NOT EXISTS ` + quotedLacks + ` (core TEXT PRIMARY KEY, kinds TEXT NOT NULL)`
	RecordLacksSQL = `INSERT OR REPLACE INTO ` + quotedLacks + ` (core, kinds) VALUES (?, ?)`
	SelectLacksSQL = `SELECT coalesce(max(kinds), '') FROM ` + quotedLacks + ` WHERE core = ?`
)

// RequiredTables are the tables that the API needs for correct responses. A dump in a species/kind folder needs only
// these, because Ensembl's test databases lack files for newer tables.
var RequiredTables = map[string][]string{
	"core": {"meta", "coord_system", "seq_region", "assembly", "gene", "transcript", "exon", "exon_transcript",
		"translation", "analysis", "xref", "object_xref", "external_db", "attrib_type"},
	"variation": {"variation", "variation_feature", "source", "attrib"},
	"funcgen":   {"regulatory_feature", "feature_type"},
	"compara":   {"genome_db", "method_link", "method_link_species_set"},
	"ontology":  {"ontology", "term", "relation", "closure"},
}
