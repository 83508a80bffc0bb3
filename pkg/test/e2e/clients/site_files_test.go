package clients

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"database/sql"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/editedsample"
	"mirrornet/pkg/transport/sitefetch"
)

// These are the names of databases. The verb stands for a release.
const (
	humanCore = "homo_sapiens_core_%d_38"
	mouseCore = "mus_musculus_core_%d_39"
	ontology  = "ensembl_ontology_%d"
)

// A publisher writes the sample genome as the files of Ensembl's download site.
type publisher struct {
	t      *testing.T
	sample *sql.DB
	packer *gzip.Writer
	files  fstest.MapFS
}

// siteFiles returns human, mouse, their homologies and the ontology for each release, and human GRCh37 and yeast for the
// first. Each gene's description names its release, or GRCh37.
func siteFiles(t *testing.T, releases ...int) fstest.MapFS {
	p := publisher{t: t, packer: gzip.NewWriter(nil), files: fstest.MapFS{}}

	ontologySchema, err := os.ReadFile(filepath.Join(e2e.Root(t), "pkg/genome/sample/ontology.sql"))
	p.must(err)
	p.sample, err = sql.Open("sqlite", editedsample.File(t))
	p.must(err)
	defer p.sample.Close()

	for _, release := range releases {
		p.database("pub", humanCore, release, p.core(humanCore, release, fmt.Sprint(release)))
		p.database("pub", mouseCore, release, p.core(mouseCore, release, fmt.Sprint(release)))
		p.database("pub", ontology, release, p.dump(ontology, release, string(ontologySchema)))
		p.homologies(release)
	}

	newest := releases[0]
	grch37 := p.core(humanCore, newest, "GRCh37")
	older := strings.NewReplacer("GRCh38.p14", "GRCh37.p13", "GRCh38", "GRCh37", "GRCh37", "NCBI36")
	for _, name := range []string{"meta.txt", "coord_system.txt", "mapping_session.txt"} {
		grch37.tables[name] = older.Replace(grch37.tables[name])
	}

	p.database("pub/grch37", "homo_sapiens_core_%d_37", newest, grch37)
	p.database("pub/grch37", ontology, newest, p.dump(ontology, newest, string(ontologySchema)))

	p.database("pub", "saccharomyces_cerevisiae_core_63_%d_4", newest, p.yeast(newest))
	return p.files
}

// yeast returns the mouse with yeast's names. Its gene Braf becomes CDC28.
func (p publisher) yeast(release int) databaseDump {
	names := strings.NewReplacer("mus_musculus", "saccharomyces_cerevisiae", "Mus musculus", "Saccharomyces cerevisiae",
		"GRCm39", "R64-1-1", "Braf", "CDC28", "ENSMUSG00000002413", "YBR160W")

	core := p.core(mouseCore, release, fmt.Sprint(release))
	for _, name := range []string{"meta.txt", "coord_system.txt", "gene.txt", "xref.txt"} {
		core.tables[name] = names.Replace(core.tables[name])
	}
	return core
}

func (p publisher) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// sampleTable returns the quoted name of a table in the sample's file.
func sampleTable(database, table string) string {
	return genomedb.Physical(fmt.Sprintf(database, sample.Release), table)
}

type databaseDump struct {
	schema string
	tables map[string]string // by the name of the file
}

func (p publisher) core(database string, release int, mark string) databaseDump {
	_, err := p.sample.Exec("UPDATE "+sampleTable(database, "gene")+" SET description = ?", editedsample.Description(mark))
	p.must(err)

	return p.dump(database, release, coreschema.SQL)
}

func (p publisher) dump(database string, release int, schema string) databaseDump {
	const relabel = `DELETE FROM %[1]s WHERE meta_key = '%[2]s';
		UPDATE %[1]s SET meta_value = '%[3]d' WHERE meta_key = 'schema_version'`
	_, err := p.sample.Exec(fmt.Sprintf(relabel, sampleTable(database, "meta"), genomedb.DataKey, release))
	p.must(err)

	parsed, err := mysqldump.ParseSchema(database, strings.NewReader(schema))
	p.must(err)

	tables := map[string]string{}
	for _, table := range parsed.Tables {
		var cells []string
		for _, column := range table.Columns {
			cells = append(cells, fmt.Sprintf(`coalesce(replace("%s", char(9), '\' || char(9)), '\N')`, column.Name))
		}

		from := sampleTable(database, table.Name)
		if table.Name == "dna" { // it is stored in pieces
			from = "(SELECT seq_region_id, group_concat(sequence, '' ORDER BY rowid) sequence FROM " + from + " GROUP BY 1)"
		}
		tables[table.Name+".txt"] = p.lines(cells, from)
	}
	return databaseDump{schema, tables}
}

// lines selects some SQL expressions, and returns the rows with tabs between their cells.
func (p publisher) lines(cells []string, from string) (text string) {
	line := strings.Join(cells, " || char(9) || ") + " || char(10)"
	p.must(p.sample.QueryRow("SELECT coalesce(group_concat(" + line + ", ''), '') FROM " + from).Scan(&text))
	return text
}

func (p publisher) database(root, database string, release int, d databaseDump) {
	name := fmt.Sprintf(database, release)
	d.tables[name+".sql"] = d.schema
	p.folder(fmt.Sprintf("%s/release-%d/mysql/%s/", root, release, name), d.tables)
}

// homologies pairs the genes that have the same symbol. As on the real site, a pair is in only one species' file.
func (p publisher) homologies(release int) {
	const header = "gene_stable_id\tprotein_stable_id\tspecies\tidentity\thomology_type\thomology_gene_stable_id\t" +
		"homology_protein_stable_id\thomology_species\thomology_identity\tdn\tds\tgoc_score\twga_coverage\t" +
		"is_high_confidence\thomology_id\n"

	genes := func(core, species string) string {
		return fmt.Sprintf(`(SELECT gene_id, g.stable_id gene, coalesce(p.stable_id, t.stable_id) product, '%s' species,
			upper(display_label) symbol, iif(p.stable_id IS NULL, 'ncrna', 'protein') trees
			FROM %s g JOIN %s ON xref_id = g.display_xref_id JOIN %s t USING (gene_id)
			LEFT JOIN %s p USING (transcript_id) WHERE t.transcript_id = canonical_transcript_id)`, species,
			sampleTable(core, "gene"), sampleTable(core, "xref"), sampleTable(core, "transcript"),
			sampleTable(core, "translation"))
	}
	human, mouse := genes(humanCore, "homo_sapiens"), genes(mouseCore, "mus_musculus")

	cells := strings.Fields("a.gene a.product a.species 90 'ortholog_one2one' b.gene b.product b.species 88 " +
		"'NULL' 'NULL' 100 100 1 a.gene_id")

	for species, pairs := range map[string]string{
		"homo_sapiens": human + " a JOIN " + mouse + " b USING (symbol, trees) WHERE symbol NOT IN ('IRAK1', 'SMPL4')",
		"mus_musculus": mouse + " a JOIN " + human + " b USING (symbol, trees) WHERE symbol IN ('IRAK1', 'SMPL4')",
	} {
		texts := map[string]string{}
		for _, trees := range []string{"protein", "ncrna"} {
			name := fmt.Sprintf("Compara.%d.%s_default.homologies.tsv", release, trees)
			texts[name] = header + p.lines(cells, pairs+" AND trees = '"+trees+"'")
		}
		p.folder(fmt.Sprintf("pub/release-%d/tsv/ensembl-compara/homologies/%s/", release, species), texts)
	}
}

// folder compresses some files, and lists their checksums.
func (p publisher) folder(path string, texts map[string]string) {
	put := func(name string, data []byte) {
		p.files[path+name] = &fstest.MapFile{Data: data, ModTime: time.Unix(1e9, 0)}
	}

	var sums, md5s []byte
	for name, text := range texts {
		var packed bytes.Buffer
		p.packer.Reset(&packed)
		io.WriteString(p.packer, text)
		p.must(p.packer.Close())
		put(name+".gz", packed.Bytes())

		var summer sitefetch.Summer
		summer.Write(packed.Bytes())
		sums = fmt.Appendf(sums, "%s %s.gz\n", summer.Sum(), name)
		md5s = fmt.Appendf(md5s, "%x  %s.gz\n", md5.Sum(packed.Bytes()), name)
	}

	put("CHECKSUMS", sums)
	if strings.Contains(path, "/homologies/") {
		put("MD5SUM", md5s)
	}
}
