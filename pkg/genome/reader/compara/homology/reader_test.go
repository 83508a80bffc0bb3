package homology_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/compara/homology"
)

const (
	human, mouse, rat = "homo_sapiens", "mus_musculus", "rattus_norvegicus"

	header = "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
		"homology_protein_stable_id homology_species homology_identity dn ds goc_score wga_coverage " +
		"is_high_confidence homology_id\n"
)

// site has made-up files. The pairs of human and mouse are divided between them.
var site = map[string]string{
	"homo_sapiens/Compara.116.protein_default": `
ENSG1 ENSP1 homo_sapiens 80.5 ortholog_one2many ENSMUSG2 ENSMUSP2 mus_musculus 70.25 NULL NULL 75 99.5 1 1
ENSG2 ENSP2 homo_sapiens 30 other_paralog ENSG1 ENSP1 homo_sapiens 40 NULL NULL NULL NULL NULL 2
ENSG2 ENSP2 homo_sapiens 31 homoeolog_one2one ENSG3 ENSP3 homo_sapiens 41 NULL NULL NULL NULL NULL 3
ENSG3 ENSP3 homo_sapiens 1 gene_split ENSG4 ENSP4 homo_sapiens 2 NULL NULL NULL NULL NULL 9
ENSG1 ENSP1 homo_sapiens 60 ortholog_one2one ENSRNOG1 ENSRNOP1 rattus_norvegicus 61 NULL NULL 0 0.00 0 4`,
	"mus_musculus/Compara.116.protein_default": `
ENSMUSG1 ENSMUSP1 mus_musculus 32.1212 ortholog_one2many ENSG1 ENSP1 homo_sapiens 50 NULL NULL NULL NULL 0 5`,
	"homo_sapiens/Compara.116.ncrna_default": "",
	"mus_musculus/Compara.116.ncrna_default": `
ENSMUSG3 ENSMUST3 mus_musculus 90 ortholog_one2one ENSG3 ENST3 homo_sapiens 91 NULL NULL NULL 100.00 1 6`,
	"mus_musculus/Compara.116.ncrna_murinae": `
ENSMUSG2 ENSMUST2 mus_musculus 90 ortholog_one2one ENSG2 ENST2 homo_sapiens 91 NULL NULL NULL NULL 1 10`,
	"mus_musculus/Compara.115.ncrna_default":      "",
	"rattus_norvegicus/Compara.116.ncrna_default": "",
	"all/Compara.116.protein_default": `
ENSG1 ENSP1 homo_sapiens 1 ortholog_one2one ENSMUSG1 ENSMUSP1 mus_musculus 2 NULL NULL NULL NULL 0 7
ENSMUSG2 ENSMUSP2 mus_musculus 3 ortholog_one2one ENSG2 ENSP2 homo_sapiens 4 NULL NULL NULL NULL 0 8`,
}

var complete = []string{"homo_sapiens/Compara.116.protein_default", "homo_sapiens/Compara.116.ncrna_default",
	"mus_musculus/Compara.116.protein_default", "mus_musculus/Compara.116.ncrna_default"}

func write(t *testing.T, path string, content []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

func compressed(rows string) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	fmt.Fprintln(w, strings.ReplaceAll(header+strings.TrimSpace(rows), " ", "\t"))
	w.Close()
	return b.Bytes()
}

func siteFiles(t *testing.T, names ...string) (files []load.HomologyFile) {
	dir := t.TempDir()
	for _, name := range names {
		path := write(t, filepath.Join(dir, name+".homologies.tsv.gz"), compressed(site[name]))
		files = append(files, load.HomologyFile{Path: path})
	}
	return files
}

// loadGenome loads three genes, whose IDs begin with prefix.
func loadGenome(t *testing.T, db, species, prefix string, files ...load.HomologyFile) {
	t.Helper()

	text := "##gff-version 3\n"
	for i := 1; i <= 3; i++ {
		place := fmt.Sprintf("%d\t%d\t.\t+\t.", 10*i, 10*i+5)
		text += fmt.Sprintf("7\t.\tgene\t%[1]s\tID=%[2]s%[3]d;Name=name%[3]d\n7\t.\tlnc_RNA\t%[1]s\t"+
			"ID=t%[2]s%[3]d;Parent=%[2]s%[3]d\n7\t.\texon\t%[1]s\tParent=t%[2]s%[3]d\n", place, prefix, i)
	}
	text += "##FASTA\n>7\n" + strings.Repeat("ACGT", 20) + "\n"

	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Species: species, Assembly: "v1", Release: 116,
		Annotation: write(t, filepath.Join(t.TempDir(), "genes.gff3"), []byte(text)), Homologies: files})
	if err != nil {
		t.Fatal(err)
	}
}

func addFiles(t *testing.T, db string, files ...load.HomologyFile) {
	t.Helper()
	if _, err := load.Add(t.Context(), load.AddConfig{DB: db, Homologies: files}); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, db string) *genomedb.Registry {
	t.Helper()
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r
}

func homologues(t *testing.T, r *genomedb.Registry, own, other string, want homology.Details,
	genes ...string) (map[string][]homology.Homologue, error) {
	species, _ := r.Resolve(own)

	reader, err := homology.Open(t.Context(), r, species, other, want)
	if err != nil {
		return nil, err
	}
	return reader.Of(t.Context(), genes)
}

func TestFilesGiveBothDirections(t *testing.T) {
	for _, name := range []string{"data/", "genome.sqlite"} {
		db := t.TempDir() + "/" + name
		loadGenome(t, db, human, "ENSG", siteFiles(t, complete[:2]...)...)
		loadGenome(t, db, mouse, "ENSMUSG")
		_, before := open(t, db).Fingerprints()

		addFiles(t, db, siteFiles(t, complete[1:]...)...)
		r := open(t, db)

		_, after := r.Fingerprints()
		if before[human] == after[human] || before[mouse] == after[mouse] || r.Release() != 116 {
			t.Errorf("%s: release %d, and the fingerprints %v after %v", name, r.Release(), after, before)
		}

		got, err := homologues(t, r, human, mouse, homology.WithGene, "ENSG1", "ENSG2", "ENSG3")
		want := map[string][]homology.Homologue{
			"ENSG1": {
				{Type: "ortholog_one2many", Gene: "ENSMUSG1", Protein: "ENSMUSP1", QueryProtein: "ENSP1",
					Identity: "32.1212", QueryIdentity: "50", HighConfidence: "0",
					Name: "name1", Sequence: "7", Start: "10", End: "15"},
				{Type: "ortholog_one2many", Gene: "ENSMUSG2", Protein: "ENSMUSP2", QueryProtein: "ENSP1",
					Identity: "70.25", QueryIdentity: "80.5", GeneOrder: "75", GenomeCoverage: "99.50", HighConfidence: "1",
					Name: "name2", Sequence: "7", Start: "20", End: "25"}},
			"ENSG3": {{Type: "ortholog_one2one", Gene: "ENSMUSG3", Protein: "ENSMUST3", QueryProtein: "ENST3",
				Identity: "90", QueryIdentity: "91", GenomeCoverage: "100.00", HighConfidence: "1",
				Name: "name3", Sequence: "7", Start: "30", End: "35"}},
		}
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: orthologues %+v, %v", name, got, err)
		}

		got, err = homologues(t, r, human, human, 0, "ENSG1", "ENSG2", "ENSG3")
		want = map[string][]homology.Homologue{
			"ENSG1": {{Type: "other_paralog", Gene: "ENSG2", Protein: "ENSP2", QueryProtein: "ENSP1", Identity: "30",
				QueryIdentity: "40"}},
			"ENSG2": {{Type: "other_paralog", Gene: "ENSG1", Protein: "ENSP1", QueryProtein: "ENSP2", Identity: "40",
				QueryIdentity: "30"}},
			"ENSG3": {{Type: "gene_split", Gene: "ENSG4", Protein: "ENSP4", QueryProtein: "ENSP3", Identity: "2",
				QueryIdentity: "1"}},
		}
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: paralogues %+v, %v", name, got, err)
		}
	}
}

func TestIncompleteDataIsRefused(t *testing.T) {
	joined := []string{"all/Compara.116.protein_default", complete[1], complete[3]}

	for _, c := range []struct {
		name, prefix string
		files        []string
		other        string
		want         homology.Details
		says         string // "" for no error
	}{
		{"IDs without the other genome", "ENSG", complete, mouse, 0, ""},
		{"a file of both species", "ENSG", joined, mouse, 0, ""},
		{"no files", "ENSG", nil, mouse, 0, "--homologies"},
		{"only the own files", "ENSG", complete[:2], mouse, 0, "protein_default of mus_musculus"},
		{"only the other's files", "ENSG", complete[2:], mouse, 0, "protein_default of homo_sapiens"},
		{"no non-coding genes", "ENSG", complete[:3], mouse, 0, "ncrna_default of mus_musculus"},
		{"a collection of strains", "ENSG", append(complete[:4:4], "mus_musculus/Compara.116.ncrna_murinae"), mouse, 0,
			": protein_murinae of homo_sapiens, ncrna_murinae of homo_sapiens, protein_murinae of mus_musculus."},
		{"a third species", "ENSG", complete, rat, 0, "protein_default of rattus_norvegicus"},
		{"outside a file of two species", "ENSG", joined, rat, 0, "protein_default of homo_sapiens"},
		{"two releases", "ENSG", append(complete[:3:3], "mus_musculus/Compara.115.ncrna_default"), mouse, 0, "115"},
		{"names without the other genome", "ENSG", complete, mouse, homology.WithGene, "--species mus_musculus"},
		{"the ancestor", "ENSG", complete, mouse, homology.WithAncestor, "--kinds compara"},
		{"another annotation", "LOC", complete, mouse, 0, "ENSG1"},
	} {
		db := t.TempDir() + "/"
		loadGenome(t, db, human, c.prefix, siteFiles(t, c.files...)...)

		got, err := homologues(t, open(t, db), human, c.other, c.want, "ENSG1", "ENSG2", "ENSG3")
		_, isRefusal := errors.AsType[*genomedb.Refusal](err)

		switch {
		case c.says == "" && (err != nil || len(got) < 2):
			t.Errorf("%s: %v, %v", c.name, got, err)
		case c.says != "" && (!isRefusal || !strings.Contains(err.Error(), c.says)):
			t.Errorf("%s: the error should say %q: %v", c.name, c.says, err)
		}
	}
}

func TestLongAndTruncatedFile(t *testing.T) {
	const genes = 12_000 // several blocks for each other species

	var rows strings.Builder
	for i := range genes {
		fmt.Fprintf(&rows, "ENSG%[1]d ENSP%[1]d homo_sapiens 1 ortholog_one2one ENSMUSG%[1]d ENSMUSP%[1]d mus_musculus 2 "+
			"NULL NULL 0 0 1 1\nENSG%[1]d ENSP%[1]d homo_sapiens 1 ortholog_one2one R%[1]d R%[1]d rattus_norvegicus 2 "+
			"NULL NULL 0 0 1 1\n", i)
	}
	whole := compressed(rows.String())

	db, path := t.TempDir()+"/", filepath.Join(t.TempDir(), "human.tsv.gz")
	loadGenome(t, db, human, "ENSG", load.HomologyFile{Path: write(t, path, whole)})
	addFiles(t, db, siteFiles(t, complete[1:]...)...)

	cut := []load.HomologyFile{{Path: write(t, path, whole[:len(whole)/2])}}
	_, err := load.Add(t.Context(), load.AddConfig{DB: db, Homologies: cut})
	if err == nil || !strings.Contains(err.Error(), "cut off") {
		t.Errorf("half a file: %v", err)
	}

	var ids []string
	for i := range genes {
		ids = append(ids, fmt.Sprint("ENSG", i))
	}
	got, err := homologues(t, open(t, db), human, mouse, 0, ids...)
	if err != nil || len(got) != genes || len(got["ENSG1"]) != 1 || got["ENSG11999"][0].Gene != "ENSMUSG11999" {
		t.Errorf("%d genes have orthologues, %v", len(got), err)
	}
}
