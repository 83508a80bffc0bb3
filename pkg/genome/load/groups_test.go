package load_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/transport/sitefetch"
)

// linkedCore has a gene whose transcript lacks its exon.
const linkedCore = `
meta (meta_id int, species_id int, meta_key text, meta_value text)
1|1|species.production_name|avis_ficta

object_xref (object_xref_id int, ensembl_id int, ensembl_object_type varchar(20), xref_id int)
1|1|Gene|1
2|1|Transcript|63

exon (exon_id int)
1

exon_transcript (exon_id int, transcript_id int)
2|1

protein_feature (protein_feature_id int)
1

stable_id_event (old_stable_id text)
G0`

func TestAdditionOfGroups(t *testing.T) {
	const name = "avis_ficta_core_115_1"

	for _, c := range []struct{ name, edited, group, want string }{
		{"same dump", "", "domains", "[] <nil>"},
		{"loaded table replaced", name + "/object_xref.txt", "domains", "anew"},
		{"deferred table replaced", name + "/stable_id_event.txt", "domains", "anew"},
		{"damaged file", "data/databases/*", "domains", "anew"},
		{"damaged table", "", "exons", "missing exons"},
		{"unknown group", "", "introns", "gene-xrefs"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			fixture.WriteDump(t, name, linkedCore)

			config := load.Config{From: name, DB: "data/", Groups: []string{"gene-xrefs"}}
			if _, err := load.Run(t.Context(), config); err != nil {
				t.Fatal(err)
			}

			paths, _ := filepath.Glob(c.edited)
			for _, path := range paths {
				text, err := os.ReadFile(path)
				if err := errors.Join(err, os.Remove(path), os.WriteFile(path, append(text, text...), 0o644)); err != nil {
					t.Fatal(err)
				}
			}

			var work []float64
			config.Groups = []string{c.group}
			config.Progress = func(p load.Progress) { work = append(work, p.Work) }

			report, err := load.Run(t.Context(), config)
			if got := fmt.Sprint(report.Notes, err); !strings.Contains(got, c.want) {
				t.Errorf("got %s, want %q in it", got, c.want)
			}
			if !slices.IsSorted(work) || slices.Contains(work, 1) {
				t.Errorf("the work goes back, or ends before the load: %v", work)
			}
			if fixture.Open(t, config.DB).Databases()[0].RefuseGroups("gene-xrefs") != nil {
				t.Error("the earlier group is lost")
			}
		})
	}
}

func TestStaleChecksumsJoinNoDumps(t *testing.T) {
	const dir = "ape_core_115_1/"
	files := map[string]string{
		dir + "ape_core_115_1.sql.gz":  "CREATE TABLE gene (gene_id int);\nCREATE TABLE protein_feature (id int);\n",
		dir + "gene.txt.gz":            "1\n",
		dir + "protein_feature.txt.gz": "1\n",
	}
	var checksums string
	for name, text := range files {
		checksums += sums(filepath.Base(name), string(compress(t, text)))
	}
	files[dir+"CHECKSUMS"] = checksums

	local := tree(t, files)
	remote, _ := recordingSite(t, local)
	config := load.Config{From: remote, DB: newFolder(t), Groups: []string{"genes"},
		Site: &sitefetch.Client{HTTP: http.DefaultClient, AcceptStale: true}}
	mustLoad(t, config)

	for _, name := range []string{"gene.txt.gz", "protein_feature.txt.gz"} {
		if err := os.WriteFile(filepath.Join(local, dir, name), compress(t, "2\n3\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	config.Groups = []string{"domains"}
	if report := mustLoad(t, config); report.Databases[0].Rows != 4 {
		t.Errorf("got %d rows, want the 4 of the new dump; notes: %q", report.Databases[0].Rows, report.Notes)
	}
}
