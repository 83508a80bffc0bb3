package biomart_test

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// beyondAGTF matches the attributes whose data Ensembl's GTF file lacks.
var beyondAGTF = regexp.MustCompile(`"(description|go_id|entrezgene_id|interpro|refseq_peptide)"`)

// TestAnswersOfRelease116 replays queries that Ensembl's mart has answered. Yeast has the same genes in release 115.
func TestAnswersOfRelease116(t *testing.T) {
	t.Parallel()

	config := realGenome(t, "saccharomyces_cerevisiae", "yeast/ensembl115.gtf.gz")
	config.DB, config.Assembly = t.TempDir(), "R64-1-1"
	config.Release = 116
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	r := openReference(t, genomedb.Config{SQLite: config.DB})

	replayed := 0
	for _, line := range readRecording(t, "release-116/yeast-answers.jsonl.gz") {
		var recorded struct{ Query, Answer string }
		if err := json.Unmarshal([]byte(line[0]), &recorded); err != nil {
			t.Fatal(err)
		}

		// The mart refuses limitSize.
		if beyondAGTF.MatchString(recorded.Query) || strings.Contains(recorded.Query, "limitSize") {
			continue
		}
		replayed++

		_, answer := r.get("/biomart/martservice?query=" + url.QueryEscape(recorded.Query))
		got, want := strings.Split(answer, "\n"), strings.Split(recorded.Answer, "\n")

		// Without a filter on IDs, Ensembl's rows have the order of its tables.
		if strings.Contains(recorded.Query, `"Mito"`) {
			slices.Sort(got)
			slices.Sort(want)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s\ngives\n%s\nwant\n%s", recorded.Query, answer, recorded.Answer)
		}
	}

	if replayed != 18 {
		t.Errorf("replayed %d queries, want 18", replayed)
	}
}
