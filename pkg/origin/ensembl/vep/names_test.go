package vep_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
)

// namer asks a server with the sample genome for bases and HGVS names on chromosome 7.
type namer struct {
	t *testing.T
	h http.Handler
}

func newNamer(t *testing.T) namer {
	modules := []ensembl.Module{vep.Module(), sequence.Module()}
	h, err := origin.New(goldentest.Config(t, modules, goldentest.SampleGenome(t)))
	if err != nil {
		t.Fatal(err)
	}
	return namer{t, h}
}

func (n namer) decode(status int, body string, to any) {
	n.t.Helper()
	if err := json.Unmarshal([]byte(body), to); err != nil || status != 200 {
		n.t.Fatalf("%d %v %.300s", status, err, body)
	}
}

func (n namer) bases(start, end int) string {
	var answer struct{ Seq string }
	w := goldentest.Get(n.h, fmt.Sprintf("/sequence/region/human/7:%d-%d", start, end))
	n.decode(w.Code, w.Body.String(), &answer)
	return answer.Seq
}

// predicted returns the sorted c., n. and p. names that /vep gives to VCF lines.
func (n namer) predicted(options string, lines ...string) (names []string) {
	var results []struct {
		Transcripts []struct{ HGVSc, HGVSp string } `json:"transcript_consequences"`
	}
	body, _ := json.Marshal(map[string]any{"variants": lines})
	r := httptest.NewRequest("POST", "/vep/human/region?hgvs=1&"+options, strings.NewReader(string(body)))
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	n.h.ServeHTTP(w, r)
	n.decode(w.Code, w.Body.String(), &results)

	for _, result := range results {
		for _, c := range result.Transcripts {
			names = append(names, c.HGVSc+" "+c.HGVSp)
		}
	}
	slices.Sort(names)
	return names
}

// recoded returns the sorted names that the recoder gives to the alleles of one input.
func (n namer) recoded(input string) (names []string) {
	var results []map[string]json.RawMessage
	body, _ := json.Marshal(map[string]any{"ids": []string{input}})
	status, response := recode(n.h, "human", string(body))
	n.decode(status, response, &results)

	for key, text := range results[0] {
		if strings.HasPrefix(key, "warning") {
			continue
		}

		var allele struct{ HGVSg, HGVSc, HGVSp []string }
		n.decode(status, string(text), &allele)
		names = slices.Concat(names, allele.HGVSg, allele.HGVSc, allele.HGVSp)
	}
	slices.Sort(names)
	return names
}

func TestNamesIgnoreOtherAlleles(t *testing.T) {
	n := newNamer(t)

	for position := 43800; position < 43830; position++ {
		ref := n.bases(position, position+2)
		alts := []string{ref[:1], ref[:1] + ref[2:], ref + ref[1:], ref + ref[1:] + ref[1:]}
		line := func(alts ...string) string {
			return fmt.Sprintf("7 %d . %s %s . . .", position, ref, strings.Join(alts, ","))
		}

		var alone, recodedAlone []string
		for _, alt := range alts {
			alone = append(alone, line(alt))
			recodedAlone = append(recodedAlone, n.recoded(line(alt))...)
		}

		want := n.predicted("", alone...)
		if !strings.Contains(strings.Join(want, " "), ":p.") {
			t.Fatalf("%v has no protein name: %v", alone, want)
		}
		for _, options := range []string{"", "minimal=1", "shift_3prime=1"} {
			if got := n.predicted(options, line(alts...)); !slices.Equal(got, want) {
				t.Errorf("%s with %q: %v, want %v", line(alts...), options, got, want)
			}
		}

		slices.Sort(recodedAlone)
		if got := n.recoded(line(alts...)); !slices.Equal(got, recodedAlone) {
			t.Errorf("%s is recoded as %v, want %v", line(alts...), got, recodedAlone)
		}
	}
}

func TestLongDuplication(t *testing.T) {
	n := newNamer(t)

	const position = 43000
	for _, size := range []int{60, 300, 3000} {
		copied := n.bases(position+1, position+size)
		before := n.recoded(fmt.Sprintf("7:%d::%s", position, copied))
		after := n.recoded(fmt.Sprintf("7:%d::%s", position+size, copied))

		inserted := func(name string) bool { return !strings.Contains(name, ":p.") && !strings.HasSuffix(name, "dup") }
		if len(before) < 2 || !slices.Equal(before, after) || slices.ContainsFunc(before, inserted) {
			t.Errorf("%d bases: %.80s before the original, and %.80s after it", size, before, after)
		}
	}
}
