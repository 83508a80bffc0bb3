package main

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/sample"
)

// writeSite writes the sample as dumps, laid out as on Ensembl's sites, and the settings of its VCF files.
func writeSite(t *testing.T, root string) (variantFiles string) {
	path := sampleFile(t)
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: path})
	must(t, err)
	defer genome.Close()

	variantFiles, err = sample.WriteVariantFiles(t.Context(), genome, filepath.Dir(path))
	must(t, err)

	file, err := sql.Open("sqlite", path)
	must(t, err)
	defer file.Close()

	const main, plants = "pub/release-115/mysql/", "ensemblgenomes/pub/plants/release-62/mysql/"
	const human, variation = "homo_sapiens_core_115_38", "homo_sapiens_variation_115_38"
	asPlant := []string{"homo_sapiens", "zea_mays", "EnsemblVertebrates", "EnsemblPlants"}

	for _, d := range genome.Databases() {
		exportDump(t, file, d.Name, filepath.Join(root, main, d.Name))
	}
	exportDump(t, file, human, filepath.Join(root, main, "homo_sapiens_otherfeatures_115_38"))
	exportDump(t, file, "mus_musculus_core_115_39", filepath.Join(root, main, "mus_musculus_otherfeatures_115_39"))

	exportDump(t, file, human, filepath.Join(root, plants, "zea_mays_core_62_115_8"), asPlant...)
	exportDump(t, file, variation, filepath.Join(root, plants, "zea_mays_variation_62_115_8"), asPlant...)
	exportDump(t, file, "ensembl_compara_115", filepath.Join(root, plants, "ensembl_compara_plants_62_115"))

	const grch37 = "pub/grch37/release-115/mysql/homo_sapiens_%s_115_37"
	exportDump(t, file, human, filepath.Join(root, fmt.Sprintf(grch37, "core")), "GRCh37", "NCBI36", "GRCh38", "GRCh37")
	exportDump(t, file, variation, filepath.Join(root, fmt.Sprintf(grch37, "variation")))

	// As in release 112, the main site has GRCh37 too.
	must(t, os.CopyFS(filepath.Join(root, main, "homo_sapiens_core_115_37"),
		os.DirFS(filepath.Join(root, fmt.Sprintf(grch37, "core")))))

	exportDump(t, file, "ensembl_ontology_115", filepath.Join(root, "pub/release-116/mysql/ensembl_ontology_116"),
		"schema_version\t115", "schema_version\t116")

	exportDump(t, file, human, filepath.Join(root, "own/homo_sapiens/core"))
	exportDump(t, file, variation, filepath.Join(root, "own/homo_sapiens/variation"))

	writeHomologies(t, filepath.Join(root, "pub/release-115"))
	writePlantHomologies(t, filepath.Join(root, plants, ".."))
	writeGenomeSite(t, filepath.Join(root, "pub/ensemblorganisms"))
	writeCollection(t, filepath.Join(root, "ensemblgenomes/pub/bacteria/release-62/mysql",
		"bacteria_0_collection_core_62_115_1"))
	return variantFiles
}

const homologyHeader = "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
	"homology_protein_stable_id homology_species homology_identity"

// homologyRows has a row for the file of each species' proteins. g1 is the gene of genes.gtf.
var homologyRows = map[string]string{
	"homo_sapiens": "g1 t1 homo_sapiens 90 ortholog_one2one ENSMUSG00000041147 P2 mus_musculus 80\n",
	"mus_musculus": "ENSMUSG00000002413 P3 mus_musculus 70 ortholog_one2one ENSG00000157764 P4 homo_sapiens 60\n",
}

// writeHomologies writes the files of human and mouse into a release's folder.
func writeHomologies(t *testing.T, release string) {
	for species, row := range homologyRows {
		paths := homologyPaths(species, 115)

		for i, text := range []string{homologyHeader + "\n" + row, homologyHeader + "\n"} {
			path := filepath.Join(release, strings.TrimSuffix(paths[i], ".gz"))
			must(t, os.MkdirAll(filepath.Dir(path), 0o755))
			must(t, os.WriteFile(path, []byte(strings.ReplaceAll(text, " ", "\t")), 0o644))
		}
	}
}

// writePlantHomologies writes the file that the plants' site has for human, an outgroup of its gene trees.
func writePlantHomologies(t *testing.T, release string) {
	const text = homologyHeader + "\ng1 t1 homo_sapiens 30 ortholog_one2one Zm1 P5 zea_mays 30\n"

	path := filepath.Join(release, strings.TrimSuffix(homologyPaths("homo_sapiens", 115)[0], ".gz"))
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(strings.ReplaceAll(text, " ", "\t")), 0o644))
}

// writeCollection writes a dump with one bacterium. It has the accession of the yeast of writeGenomeSite.
func writeCollection(t *testing.T, dir string) {
	must(t, os.CopyFS(dir, os.DirFS("../../pkg/origin/testdata/dump/homo_sapiens/core")))

	const meta = "1\t1\tspecies.production_name\tvibrio_b\n2\t1\tassembly.default\tB1\n" +
		"3\t1\tassembly.accession\tGCA_000146045.2\n"
	must(t, os.WriteFile(filepath.Join(dir, "meta.txt"), []byte(meta), 0o644))
}

// writeGenomeSite writes an index of genomes, and small files for its yeast.
func writeGenomeSite(t *testing.T, root string) {
	must(t, os.CopyFS(root, os.DirFS("../../pkg/genome/load/organismsite/testdata")))

	const yeast = "GCA/000/146/045/2/community/2018_10/"
	for path, name := range map[string]string{"geneset/genes.gtf.gz": "genes.gtf", "genome/unmasked.fa.gz": "genome.fa"} {
		path = filepath.Join(root, yeast, path)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, os.WriteFile(path, []byte(adviceFiles[name]), 0o644))
	}
}

// exportDump writes a database of the sample's file as a dump, without its mark. It replaces pairs of texts.
func exportDump(t *testing.T, file *sql.DB, database, dir string, replace ...string) {
	must(t, os.MkdirAll(dir, 0o755))
	edit := strings.NewReplacer(append(replace, genomedb.DataKey, "comment")...)

	texts, isKnown := sampleDumps.Load(database)
	if !isKnown {
		texts, _ = sampleDumps.LoadOrStore(database, readDump(t, file, database))
	}
	dump := texts.(dumpTexts)

	for table, text := range dump.tables {
		must(t, os.WriteFile(filepath.Join(dir, table+".txt"), []byte(edit.Replace(text)), 0o644))
	}
	must(t, os.WriteFile(filepath.Join(dir, filepath.Base(dir)+".sql"), []byte(dump.schema), 0o644))
}

// sampleDumps holds the dumpTexts of the sample's databases, by name.
var sampleDumps sync.Map

type dumpTexts struct {
	schema string
	tables map[string]string
}

func readDump(t *testing.T, file *sql.DB, database string) dumpTexts {
	texts := map[string]string{}
	escape := strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`, "\x00", `\0`)
	types := map[string]string{"INTEGER": "bigint", "REAL": "double", "TEXT": "text", "BLOB": "blob"}

	var schema strings.Builder
	const tables = `SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB ?`
	const keyColumns = `SELECT name FROM pragma_table_info(?) WHERE pk ORDER BY pk`

	for _, physical := range queryRows(t, file, tables, database+".*") {
		table := strings.TrimPrefix(physical[0].String, database+".")

		var definitions, key []string
		for _, c := range queryRows(t, file, `SELECT name, type FROM pragma_table_info(?)`, physical[0].String) {
			definitions = append(definitions, fmt.Sprintf("`%s` %s", c[0].String, types[c[1].String]))
		}
		for _, c := range queryRows(t, file, keyColumns, physical[0].String) {
			key = append(key, "`"+c[0].String+"`")
		}
		if len(key) > 0 {
			definitions = append(definitions, "PRIMARY KEY ("+strings.Join(key, ",")+")")
		}
		fmt.Fprintf(&schema, "CREATE TABLE `%s` (%s);\n", table, strings.Join(definitions, ", "))

		var text strings.Builder
		for _, row := range queryRows(t, file, `SELECT * FROM `+genomedb.Physical(database, table)) {
			fields := make([]string, len(row))
			for i, value := range row {
				fields[i] = `\N`
				if value.Valid {
					fields[i] = escape.Replace(value.String)
				}
			}
			text.WriteString(strings.Join(fields, "\t") + "\n")
		}
		texts[table] = text.String()
	}
	return dumpTexts{schema.String(), texts}
}

func queryRows(t *testing.T, db *sql.DB, query string, args ...any) (all [][]sql.NullString) {
	rows, err := db.QueryContext(t.Context(), query, args...)
	must(t, err)
	defer rows.Close()

	columns, err := rows.Columns()
	must(t, err)

	for rows.Next() {
		row, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
		for i := range row {
			into[i] = &row[i]
		}
		must(t, rows.Scan(into...))
		all = append(all, row)
	}
	must(t, rows.Err())
	return all
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
