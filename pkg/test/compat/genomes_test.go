package compat_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
)

// A genome is a way to load the sample's human genes, without its other databases.
type genome struct{ name, flags string }

const gtfFlags = "--annotation genes.gtf --fasta genome.fa --species homo_sapiens --release 115"

var (
	coreDump = genome{"core dump", "--from dumps"}
	plainGTF = genome{"GTF", gtfFlags + " --assembly GRCh38"}
	ownGTF   = genome{"own GTF", gtfFlags + " --assembly Lab1"} // an assembly that Ensembl lacks
)

const humanCore = "homo_sapiens_core_115_38"

// exportSample returns a machine that serves the whole sample, and has the files of each genome.
func exportSample(t *testing.T, v version) *machine {
	m := newMachine(t)
	m.startSample(v)

	db, err := sql.Open("sqlite", "file:"+filepath.Join(m.dir, "genome.sqlite")+"?mode=ro")
	must(t, err)
	defer db.Close()

	m.putCoreDump(db)
	m.putGTF(db)
	return m
}

// loadGenome loads the machine's files into a new data folder, and returns its path.
func (m *machine) loadGenome(t *testing.T, v version, g genome) string {
	db := t.TempDir() + "/data/"

	_, err := m.output(v.origin, append([]string{"load", "--db", db}, strings.Fields(g.flags)...)...)
	must(t, err)
	return db
}

var createTable = regexp.MustCompile(`CREATE TABLE (\w+)`)

// putCoreDump writes the dump without the sample's mark, so that it counts as Ensembl's.
func (m *machine) putCoreDump(db *sql.DB) {
	const folder = "dumps/" + humanCore + "/"
	m.put(folder+humanCore+".sql", coreschema.SQL)

	for _, table := range createTable.FindAllStringSubmatch(coreschema.SQL, -1) {
		text := dumpRows(m.t, db, "SELECT * FROM {"+table[1]+"}")
		m.put(folder+table[1]+".txt", strings.ReplaceAll(text, genomedb.DataKey, "comment"))
	}
}

// gtfLines selects the exons and their coding parts. They have names and biotypes, but no tags and no versions.
const gtfLines = `
	WITH parts AS (
		SELECT r.name, e.seq_region_start AS low, e.seq_region_end AS high,
			iif(e.seq_region_strand = 1, '+', '-') AS strand, t.transcript_id, e.stable_id, e.phase,
			format('gene_id "%s"; transcript_id "%s"; gene_name "%s"; gene_biotype "%s"; transcript_biotype "%s";',
				g.stable_id, t.stable_id, coalesce(x.display_label, g.stable_id), g.biotype, t.biotype) AS attributes
		FROM {gene} g JOIN {transcript} t USING (gene_id) JOIN {exon_transcript} USING (transcript_id)
		JOIN {exon} e USING (exon_id) JOIN {seq_region} r ON r.seq_region_id = e.seq_region_id
		LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id
	), coding AS (
		SELECT p.transcript_id, p.stable_id,
			iif(a.seq_region_strand = 1, a.seq_region_start + seq_start - 1, z.seq_region_end - seq_end + 1) AS low,
			iif(a.seq_region_strand = 1, z.seq_region_start + seq_end - 1, a.seq_region_end - seq_start + 1) AS high
		FROM {translation} p JOIN {exon} a ON a.exon_id = start_exon_id JOIN {exon} z ON z.exon_id = end_exon_id
	)
	SELECT name, 'sample', 'exon', low, high, '.', strand, '.', format('%s exon_id "%s";', attributes, stable_id)
	FROM parts
	UNION ALL
	SELECT name, 'sample', 'CDS', max(p.low, c.low), min(p.high, c.high), '.', strand, (3 - max(phase, 0)) % 3,
		format('%s protein_id "%s";', attributes, c.stable_id)
	FROM parts p JOIN coding c USING (transcript_id) WHERE p.low <= c.high AND c.low <= p.high
	ORDER BY 1, 4`

func (m *machine) putGTF(db *sql.DB) {
	m.put("genes.gtf", dumpRows(m.t, db, gtfLines))

	var fasta strings.Builder
	names := dumpRows(m.t, db, "SELECT DISTINCT name FROM {seq_region} JOIN {gene} USING (seq_region_id)")

	for name := range strings.FieldsSeq(names) {
		bases := m.get(m.origin + "/sequence/region/human/" + name + "?content-type=text/plain")
		fmt.Fprintf(&fasta, ">%s\n%s\n", name, bases)
	}
	m.put("genome.fa", fasta.String())
}

var (
	tableInBraces = regexp.MustCompile(`\{(\w+)\}`)
	dumpEscapes   = strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`)
)

// dumpRows returns the result of a query as mysqldump --tab writes it. {name} stands for a human core table.
func dumpRows(t *testing.T, db *sql.DB, query string) string {
	rows, err := db.QueryContext(t.Context(), tableInBraces.ReplaceAllString(query, genomedb.Physical(humanCore, "$1")))
	must(t, err)
	defer rows.Close()

	columns, err := rows.Columns()
	must(t, err)

	values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}

	var text strings.Builder
	for rows.Next() {
		must(t, rows.Scan(into...))

		fields := make([]string, len(values))
		for i, value := range values {
			fields[i] = `\N`
			if value.Valid {
				fields[i] = dumpEscapes.Replace(value.String)
			}
		}
		fmt.Fprintln(&text, strings.Join(fields, "\t"))
	}

	must(t, rows.Err())
	return text.String()
}
