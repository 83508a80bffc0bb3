package all_test

import (
	"flag"
	"os"
	"testing"

	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/ensembl/goldentest"
)

var update = flag.Bool("update", false, "rewrite the golden files in testdata")

// verdictsFile pins the number of records of each verdict and rule.
const verdictsFile = "testdata/verdicts.txt"

// TestGolden replays the records of all modules on a data folder. In short runs it replaces the modules' own golden
// tests, which use a single file and MariaDB. In long runs a single file must give the same bytes.
func TestGolden(t *testing.T) {
	t.Parallel() // with TestExamples, which uses the same databases
	groups := goldentest.Groups("alignment", "archive", "xrefs", "info", "info/assembly",
		"lookup", "map", "overlap", "ontology", "taxonomy", "sequence", "species", "phenotype", "variation", "vep",
		"ga4gh", "ld", "homology", "genetree", "cafe", "variant_recoder", "transcript_haplotypes")

	rep := goldentest.InFolder(t, all.Modules(), groups)
	if !testing.Short() {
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
