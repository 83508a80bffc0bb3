// Package loadlog defines the table in which a genome file records its loads. The table keeps the order in which
// databases were first loaded, and the files of each dump. It is apart from the databases, so that their fingerprints
// depend on their rows alone. A file may lack it.
package loadlog

// The table is named Prefix.Table. The number is the version of its layout.
const (
	Prefix = "mirrornet"
	Table  = "loads_1"

	quoted = `"` + Prefix + "." + Table + `"`
)

// CreateSQL creates the table. The column sources holds a JSON list of genomedb.SourceFile.
const CreateSQL = `CREATE TABLE IF NOT EXISTS ` + quoted +
	` (position INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, sources TEXT NOT NULL)`

// RecordSQL takes a database's name and sources. A database that is loaded again keeps its position.
const RecordSQL = `INSERT INTO ` + quoted + ` (name, sources) VALUES (?, ?)
	ON CONFLICT (name) DO UPDATE SET sources = excluded.sources`

// SelectSQL reads all rows.
const SelectSQL = `SELECT position, name, sources FROM ` + quoted
