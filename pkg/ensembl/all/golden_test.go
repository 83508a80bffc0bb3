package all_test

import (
	"flag"
	"os"
	"testing"

	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/internal/testlength"
)

var update = flag.Bool("update", false, "rewrite the golden files in testdata")

// verdictsFile pins the number of records of each verdict and rule.
const verdictsFile = "testdata/verdicts.txt"

// TestGolden replays the records of all modules on a data folder. The modules' own golden tests use a single file and
// MariaDB. At the full size, a single file must also give the same bytes.
func TestGolden(t *testing.T) {
	t.Parallel() // with TestExamples, which uses the same databases
	groups := goldentest.Groups("alignment", "archive", "xrefs", "info", "info/assembly",
		"lookup", "map", "overlap", "ontology", "taxonomy", "sequence", "species", "phenotype", "variation", "vep",
		"ga4gh", "ld", "homology", "genetree", "cafe", "variant_recoder", "transcript_haplotypes")

	if testing.Short() && !*update {
		checkPartOfEachGroup(t, groups)
		return
	}

	rep := goldentest.InFolder(t, all.Modules(), groups)
	if testlength.Full() {
		goldentest.CheckSameAnswers(t, rep, goldentest.OnFile(t, all.Modules(), groups))
	}

	if rep.Total < 2000 {
		t.Errorf("%d records were compared, want at least 2,000", rep.Total)
	}
	goldentest.Check(t, rep)

	if *update {
		if err := os.WriteFile(verdictsFile, []byte(rep.Verdicts()), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	pinned, err := os.ReadFile(verdictsFile)
	if err != nil {
		t.Fatal(err)
	}
	if rep.Verdicts() != string(pinned) {
		t.Errorf("a count changed; if that is intended, run this test with -update\ngot:\n%s\npinned:\n%s",
			rep.Verdicts(), pinned)
	}
}

// checkPartOfEachGroup replays every fifth record of each group.
func checkPartOfEachGroup(t *testing.T, groups func(goldentest.Record) bool) {
	seen := map[string]int{}
	rep := goldentest.InFolder(t, all.Modules(), func(rec goldentest.Record) bool {
		seen[rec.Group]++
		return groups(rec) && seen[rec.Group]%5 == 1
	})

	if rep.Total < 1000 {
		t.Errorf("%d records were compared, want at least 1,000", rep.Total)
	}
	goldentest.Check(t, rep)
}
