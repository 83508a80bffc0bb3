package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestRunAnswersFromEachDataFolder(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	t.Chdir(t.TempDir())

	const genes = "1 t gene 1 9 . + . ID=g\n1 t mRNA 1 9 . + . ID=t;Parent=g\n1 t CDS 1 9 . + 0 ID=p;Parent=t\n"
	must(t, os.WriteFile("g.gff3", []byte(strings.ReplaceAll(genes, " ", "\t")), 0o600))

	origin := func(args string) string {
		var messages strings.Builder
		c := exec.Command("origin", strings.Fields(args)...)
		c.Stderr = &messages

		out, err := c.Output()
		if err != nil {
			t.Fatalf("origin %s: %v\n%s", args, err, &messages)
		}
		return string(out)
	}

	for assembly, bases := range map[string]string{"GRCh38": "ATGGCTTAA", "GRCh37": "ATGCCCTAA"} {
		must(t, os.WriteFile("g.fa", []byte(">1\n"+bases), 0o600))
		origin("load --annotation g.gff3 --fasta g.fa --species human --assembly " + assembly +
			" --db " + assembly + "/")
	}

	const path = ".ensembl.org/sequence/id/g?content-type=text/plain"
	const args = "run --strict --db GRCh37/ --host new --db GRCh38/ -- curl -qsS https://rest" + path +
		" http://grch37.rest" + path

	if got, want := origin(args), "ATGGCTTAAATGCCCTAA"; got != want {
		t.Errorf("origin %s printed %q, want %q", args, got, want)
	}
}
