package genevariants

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

// fakeUpstream has one gene, and substitutions at some positions.
type fakeUpstream struct {
	exons, variants []int // an exon has ten bases
	refusals        map[string]error
	sources         string

	mu      sync.Mutex
	targets []string
}

func (u *fakeUpstream) get(_ context.Context, target string, value any) error {
	u.mu.Lock()
	defer u.mu.Unlock()

	path, _, _ := strings.Cut(target, "?")
	u.targets = append(u.targets, strings.TrimPrefix(path, "/overlap/region/human/1:"))
	for prefix, err := range u.refusals {
		if strings.HasPrefix(path, prefix) {
			return err
		}
	}

	switch value := value.(type) {
	case *lookupEntry:
		t := lookupEntry{ID: "t"}
		for _, start := range u.exons {
			t.Exons = append(t.Exons, interval{start, start + 9})
		}
		*value = lookupEntry{ID: "g", ObjectType: "Gene", Sequence: "1", Start: u.exons[0],
			End: slices.Max(u.exons) + 9, Transcripts: []lookupEntry{{ID: "without exons"}, t}}

		if strings.HasSuffix(path, "/ENST1") {
			value.ObjectType = "Transcript"
		}
	case *[]overlapEntry:
		var start, end int
		fmt.Sscanf(path, "/overlap/region/human/1:%d-%d", &start, &end)

		for _, at := range u.variants {
			if start <= at && at <= end {
				*value = append(*value, overlapEntry{ID: "v", Start: at, End: at, Strand: 1,
					Alleles: []string{"A", "C"}})
			}
		}
	default:
		return json.Unmarshal([]byte(u.sources), value)
	}
	return nil
}

// ask returns the starts of the rows and the intronic count, or the error.
func (u *fakeUpstream) ask(t *testing.T, gene string) string {
	var call ensembl.Call
	call.Path = map[string]string{"species": "human", "gene": gene}

	a, err := serveFromUpstream(t.Context(), call, u.get)
	if err != nil {
		return err.Error()
	}

	result := a.Value.(*table)
	var starts []int
	for _, r := range result.Variants {
		starts = append(starts, r.Start)
	}
	count, _ := json.Marshal(result.IntronicCount)
	return fmt.Sprintf("%v %s", starts, count)
}

func TestIntervalsAskedOfUpstream(t *testing.T) {
	for _, c := range []struct {
		exons, variants []int
		want, requested string
	}{
		{[]int{11, 1001}, []int{1, 95, 96, 925, 926, 1085}, "[1 95 926 1085] 2", "1-1085"},
		{[]int{11, 1001}, []int{500}, "[] 1", "1-1085"},
		{[]int{101, 50_091}, []int{101}, "[101] 0", "26-50175"},
		{[]int{101, 50_092}, []int{101}, "[101] null", "26-185 50017-50176"},
		{[]int{101, 3261, 6422, 20_001, 30_001, 60_001}, []int{1000, 3186, 6347, 60_085}, "[3186 6347 60085] null",
			"19926-20085 26-3345 29926-30085 59926-60085 6347-6506"},
	} {
		u := &fakeUpstream{exons: c.exons, variants: c.variants}
		got := u.ask(t, "A")

		requested := strings.Join(slices.Sorted(slices.Values(u.targets[1:])), " ")
		if got != c.want || requested != c.requested {
			t.Errorf("%v: %s after %s; want %s after %s", c.exons, got, requested, c.want, c.requested)
		}
	}
}

func TestRefusalsOfUpstream(t *testing.T) {
	notFound := &ensembl.Error{Status: http.StatusNotFound, Message: "unknown"}
	busy := &ensembl.Error{Status: http.StatusServiceUnavailable, Message: "busy"}
	noSpecies := ensembl.BadRequest("Can not find internal name for species")

	for _, c := range []struct {
		gene, refused string
		err           error
		sources, want string
		requests      int
	}{
		{"A", "/lookup/symbol", notFound, "[{}]", "[] 0", 4},
		{"ensg1.2", "/lookup/symbol", busy, "[{}]", "[] 0", 3},
		{"A", "/lookup", busy, "", "busy", 1},
		{"A", "/lookup", noSpecies, "", "internal name", 1},
		{"A", "/lookup", context.Canceled, "", "canceled", 1},
		{"ENST1", "/none", nil, "", "No gene has", 2},
		{"..", "/none", nil, "", "No gene has", 0},
		{"a/b", "/none", nil, "", "No gene has", 0},
		{"A", "/overlap", busy, "", "busy", 2},
		{"A", "/info", busy, "", "busy", 3},
		{"A", "/none", nil, "[]", "no known variants", 3},
	} {
		u := &fakeUpstream{exons: []int{101}, refusals: map[string]error{c.refused: c.err}, sources: c.sources}

		if got := u.ask(t, c.gene); !strings.Contains(got, c.want) || len(u.targets) != c.requests {
			t.Errorf("%+v: %s after %q", c, got, u.targets)
		}
	}
}
