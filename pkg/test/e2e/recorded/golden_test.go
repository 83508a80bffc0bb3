// Package recorded tests the origin with the recorded requests and the test databases of the Perl server.
package recorded

import (
	"crypto/md5"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/ensembl/haplotypes"
	"mirrornet/pkg/test/kit/goldentest"
)

var update = flag.Bool("update", false, "rewrite "+verdictsFile)

// verdictsFile pins the number of records of each verdict and rule.
const verdictsFile = "testdata/verdicts.txt"

// TestGolden replays all records on a data folder. It also replays them on a single file and on MariaDB; a short run
// sends those a part of each group.
func TestGolden(t *testing.T) {
	inFolder := goldentest.InFolder(t, all.Modules(), isComparable)
	goldentest.Check(t, inFolder)
	checkVerdicts(t, inFolder)
	checkHaplotypes(t, inFolder)

	t.Run("whole cache", func(t *testing.T) {
		whole := goldentest.WithWholeCache(t, all.Modules(), inFolder)
		goldentest.Check(t, whole)

		if strings.Contains(whole.Verdicts(), "variant in a missing file") {
			t.Errorf("some variants still lack their files:\n%s", whole.Verdicts())
		}
	})

	t.Run("file", func(t *testing.T) {
		if testing.Short() {
			goldentest.Check(t, goldentest.Run(t, all.Modules(), partOfEachGroup(t)))
			return
		}

		onFile := goldentest.Run(t, all.Modules(), isComparable)
		goldentest.Check(t, onFile)
		goldentest.CheckSameAnswers(t, inFolder, onFile)
	})
}

// isComparable leaves out the Perl server's icon, and the page of its route for testing errors.
func isComparable(r goldentest.Record) bool {
	return !slices.Contains([]string{"misc-1348", "misc-1349", "misc-1409"}, r.ID)
}

func checkVerdicts(t *testing.T, report goldentest.Report) {
	if *update {
		if err := os.WriteFile(verdictsFile, []byte(report.Verdicts()), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	pinned, err := os.ReadFile(verdictsFile)
	if err != nil {
		t.Fatal(err)
	}
	if report.Verdicts() != string(pinned) {
		t.Errorf("a count changed; if that is intended, run this test with -update\ngot:\n%s\npinned:\n%s",
			report.Verdicts(), pinned)
	}
}

// partOfEachGroup selects every tenth record of each group.
func partOfEachGroup(t *testing.T) func(goldentest.Record) bool {
	seen, selected := map[string]int{}, map[string]bool{}

	for _, r := range goldentest.Records(t) {
		selected[r.ID] = seen[r.Group]%10 == 0
		seen[r.Group]++
	}
	return func(r goldentest.Record) bool { return selected[r.ID] && isComparable(r) }
}

// checkHaplotypes requires that the haplotypes of [goldentest.ByLot] differ only in what it says.
func checkHaplotypes(t *testing.T, report goldentest.Report) {
	h := goldentest.Serve(t, haplotypes.Module(), goldentest.GenomeInFolder(t))
	report.Diffs = slices.DeleteFunc(slices.Clone(report.Diffs), func(d goldentest.Diff) bool {
		return d.Record.Group != "transcript_haplotypes"
	})

	goldentest.CheckAmended(t, report, h, func(r *goldentest.Record) {
		if strings.HasPrefix(*r.Text, "<") {
			*r.Text = regexp.MustCompile(`<other_hexes (\d)`).ReplaceAllString(*r.Text, "<other_hexes _$1")
			return
		}

		var response struct {
			Proteins []struct{ Seq, Hex string } `json:"protein_haplotypes"`
		}
		path, _, _ := strings.Cut(r.Path, "?")
		body := goldentest.Get(h, path+"?sequence=1").Body
		if err := json.Unmarshal(body.Bytes(), &response); err != nil || len(response.Proteins) == 0 {
			t.Fatalf("%s: got %.200s, want proteins", path, body)
		}

		protein := response.Proteins[0]
		recorded := "M" + strings.TrimPrefix(protein.Seq, "X")
		recordedHex := fmt.Sprintf("%x", md5.Sum([]byte(recorded)))
		*r.Text = strings.NewReplacer(recorded, protein.Seq, recordedHex, protein.Hex).Replace(*r.Text)
	})
}
