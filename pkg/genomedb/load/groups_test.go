package load_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/internal/testkit/fixture"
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
