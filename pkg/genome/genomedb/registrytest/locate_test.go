package registrytest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/feature"
)

// idDumps lists the rows of each database's tables. Species share IDs, and some IDs end in what looks like a version.
var idDumps = map[string]map[string]string{
	"avis_a_core_115_1":          {"gene": "AG00001\nSHARED0001\n", "exon": "AE00001\nSHARED0002.1\n"},
	"avis_a_otherfeatures_115_1": {"gene": "XM_00001\n"},
	"avis_b_core_115_1": {"gene": "BG00001\nSHARED0001\nSHARED0002\n", "transcript": "BG00001.1\n",
		"translation": "BP1\n", "operon": "BO1\n", "operon_transcript": "BO1-1\n"},
	"avis_c_core_115_1": {"gene": "CG00001\n"},
}

const ownGenes = `##gff-version 3
1	t	gene	1	9	.	+	.	ID=gene-own;gene_id=OWN00001
1	t	mRNA	1	9	.	+	.	ID=rna-own;Parent=gene-own;transcript_id=SHARED0001
1	t	exon	1	9	.	+	.	Parent=rna-own
`

// loadIDs loads the dumps and then a genome from annotation files.
func loadIDs(t *testing.T, db string) *genomedb.Registry {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{"own.gff3": ownGenes, "own.fa": ">1\nATGAAATAA\n"}
	for name, tables := range idDumps {
		for _, table := range slices.Sorted(maps.Keys(tables)) {
			files["dumps/"+name+"/table.sql"] += fmt.Sprintf("CREATE TABLE %s (stable_id varchar(20));", table)
			files["dumps/"+name+"/"+table+".txt"] = tables[table]
		}
	}

	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range files {
		must(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}

	_, err := load.Run(t.Context(), load.Config{From: filepath.Join(dir, "dumps"), DB: db})
	must(err)
	_, err = load.Genome(t.Context(), load.GenomeConfig{Species: "aaa_own", Assembly: "own1", DB: db,
		Annotation: filepath.Join(dir, "own.gff3"), FASTA: filepath.Join(dir, "own.fa")})
	must(err)

	reg, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(err)
	t.Cleanup(func() { reg.Close() })
	return reg
}

func locate(t *testing.T, reg *genomedb.Registry, f feature.Filter, ids ...string) map[string]feature.Location {
	t.Helper()
	found, err := (&feature.Finder{Genome: reg}).Locate(t.Context(), ids, f)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// spellings returns all IDs of the test, each in many forms.
func spellings() (all []string) {
	ids := []string{"OWN00001", "gene-own", "rna-own", "AG00002", "nothing"}
	for _, tables := range idDumps {
		for _, rows := range tables {
			ids = append(ids, strings.Fields(rows)...)
		}
	}

	for _, id := range ids {
		for _, prefix := range []string{"", "gene:", "Transcript:", "cds:"} {
			for _, suffix := range []string{"", ".1", ".1.2", ".", " "} {
				all = append(all, prefix+id+suffix, strings.ToLower(prefix+id+suffix))
			}
		}
	}
	return all
}

// A single file has no index and asks every species, so it is the oracle.
func TestIndexOfIDs(t *testing.T) {
	file := loadIDs(t, filepath.Join(t.TempDir(), "single.sqlite"))
	folder := loadIDs(t, t.TempDir())

	for _, f := range []feature.Filter{{}, {Type: "transcript"}, {Kind: "OtherFeatures"}, {Archived: true}} {
		want, got := locate(t, file, f, spellings()...), locate(t, folder, f, spellings()...)
		if len(want) == 0 || !maps.Equal(got, want) {
			t.Errorf("%+v: the folder finds\n%v\nand the file\n%v", f, got, want)
		}
	}

	for id, want := range map[string]struct{ species, asked string }{
		"ENSG00000157764.13": {"", ""},
		"XM_00001":           {"", ""},
		"cg00001.7":          {"avis_c", "avis_c"},
		"BO1-1":              {"avis_b", "avis_b"},
		"gene-own":           {"aaa_own", "aaa_own"},
		"SHARED0001":         {"avis_a", "avis_a"},
		"SHARED0002":         {"avis_b", "avis_a avis_b"},
	} {
		var asked []string
		stop := sqlwatch.Start(func(s sqlwatch.Statement) {
			species, _, _ := strings.Cut(s.Database, "_core")
			asked = append(asked, species)
		})
		got := locate(t, folder, feature.Filter{}, id)[id].Species
		stop()

		if got != want.species || strings.Join(slices.Compact(asked), " ") != want.asked {
			t.Errorf("%s is in %q after asking %q, want %+v", id, got, slices.Compact(asked), want)
		}
	}
}

func TestSearchEndsWhereAnIDIsFound(t *testing.T) {
	file := loadIDs(t, filepath.Join(t.TempDir(), "single.sqlite"))
	folder := loadIDs(t, t.TempDir())

	// A statement is shown as the species' last letter, the table and the IDs. "file" lists the statements that only
	// a source without an index needs first.
	for _, c := range []struct{ ids, types, file, folder string }{
		{"AG00001", "Gene", "", "a.gene(AG00001)"},
		{"AE00001", "Exon", "", "a.gene(AE00001) a.exon(AE00001)"},
		{"SHARED0001", "Gene", "", "a.gene(SHARED0001)"}, // also a gene and a transcript of later species
		{"AG00001.3", "Gene", "", "a.gene(AG00001.3) a.exon(AG00001.3) a.gene(AG00001)"},
		{"AG00001 AE00001", "Gene Exon", "", "a.gene(AG00001,AE00001) a.exon(AE00001)"},
		{"AG00001 ag00001 AE00001", "Gene Gene Exon", "", // an exon could have the typed case
			"a.gene(AG00001,ag00001,AE00001) a.exon(AG00001,ag00001,AE00001)"},
		{"BG00001 BP1", "Gene Translation", "a.gene(BG00001,BP1) a.exon(BG00001,BP1) ",
			"b.gene(BG00001,BP1) b.transcript(BP1) b.translation(BP1)"},
		{"BG00001.1", "Transcript", "a.gene(BG00001.1) a.exon(BG00001.1) a.gene(BG00001) a.exon(BG00001) ",
			"b.gene(BG00001.1) b.transcript(BG00001.1)"}, // also a gene with a version
	} {
		for reg, want := range map[*genomedb.Registry]string{file: c.file + c.folder, folder: c.folder} {
			var statements, types []string
			stop := sqlwatch.Start(func(s sqlwatch.Statement) {
				var asked []string
				for _, id := range slices.Compact(slices.Clone(s.Args)) { // lists are padded
					asked = append(asked, id.(string))
				}

				species, _, _ := strings.Cut(s.Database, "_core")
				table := s.Query[strings.Index(s.Query, "{")+1 : strings.Index(s.Query, "}")]
				statements = append(statements,
					fmt.Sprintf("%s.%s(%s)", species[len(species)-1:], table, strings.Join(asked, ",")))
			})
			found := locate(t, reg, feature.Filter{}, strings.Fields(c.ids)...)
			stop()

			for id := range strings.FieldsSeq(c.ids) {
				types = append(types, found[id].Type)
			}
			if got := strings.Join(types, " "); got != c.types {
				t.Errorf("%s: the types are %s, want %s", c.ids, got, c.types)
			}
			if got := strings.Join(statements, " "); got != want {
				t.Errorf("%s: the statements are\n%s, want\n%s", c.ids, got, want)
			}
		}
	}
}
