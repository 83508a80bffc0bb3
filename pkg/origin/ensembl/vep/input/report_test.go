package input

import (
	"bytes"
	"encoding/json"
	"os"
	"testing"

	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/test/kit/nodetest"
)

// judgement is a score with its report.
type judgement struct {
	Score int
	PartReport
}

// The page Annotate judges alleles itself before a server that does not.
func TestServerAndPageJudgeAlike(t *testing.T) {
	file, err := os.ReadFile("testdata/scores.json")
	if err != nil {
		t.Fatal(err)
	}

	var cases []struct {
		Name          string
		Fits, Neither int
		judgement
	}
	if err := json.Unmarshal(file, &cases); err != nil {
		t.Fatal(err)
	}

	script := nodetest.Command(t, "../../../../edge/dashboard", "--input-type=module", "-e", `
		import {json} from 'node:stream/consumers';
		import {findingOf, scoreOf} from '../../../../edge/dashboard/assets/annotate/score.js';
		const all = (await json(process.stdin)).map(({fits = 0, swapped = 0, neither = 0}) => ({fits, swapped, neither}));
		console.log(JSON.stringify(all.map((counts) => ({score: scoreOf(counts), ...findingOf(counts)}))));`)
	script.Stdin = bytes.NewReader(file)

	var onPage []judgement
	out, err := script.CombinedOutput()
	if err != nil || json.Unmarshal(out, &onPage) != nil {
		t.Fatalf("%v: %s", err, out)
	}

	for i, c := range cases {
		want := c.judgement
		want.Misfits = c.Swapped + c.Neither
		want.Compared = c.Fits + want.Misfits

		var all tally
		for evidence, n := range map[variant.Evidence]int{
			variant.RefFits: c.Fits, variant.RefIsSwapped: c.Swapped, variant.RefIsForeign: c.Neither,
		} {
			for range n {
				all.add(evidence)
			}
		}

		if got := (judgement{score(all.alleles, false), all.report(all.finding())}); got != want {
			t.Errorf("%s: the server finds %+v, want %+v", c.Name, got, want)
		}
		if onPage[i] != want {
			t.Errorf("%s: the page finds %+v, want %+v", c.Name, onPage[i], want)
		}
	}
}
