package fetch

import (
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// statuses are what each host answers after half a second.
type statuses map[string]int

func TestRegionsAtOnce(t *testing.T) {
	for _, c := range []struct {
		name   string
		kind   Kind
		method string
		answer statuses
		from   string
		status int
		took   time.Duration
	}{
		{"first region responds", Region, "GET", statuses{"a": 200, "b": 200, "c": 200, "d": 200}, "a", 200, time.Second / 2},
		{"last region responds", Region, "GET", statuses{"a": 503, "b": 503, "c": 503, "d": 200}, "d", 200, time.Second},
		{"none answers", Region, "GET", statuses{"a": 502, "b": 503, "c": 503, "d": 503}, "a", 502, time.Second},
		{"an unsafe request is sent once", Region, "POST", statuses{"a": 503, "b": 200, "c": 200, "d": 200}, "a", 503,
			time.Second / 2},
		{"siblings are tried in turn", Sibling, "GET", statuses{"a": 503, "b": 503, "c": 503, "d": 200}, "d", 200,
			2 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				var sources []Source
				for _, host := range []string{"a", "b", "c", "d"} {
					s := serve(n, host, answersAfter(time.Second/2, c.answer[host], host))
					s.Kind = c.kind
					sources = append(sources, s)
				}
				began := time.Now()
				answer, err := clientOn(n, Config{}).Do(t.Context(), sources,
					Request{Method: c.method, Target: "/x", Repeatable: c.method == "GET"})
				if err != nil {
					t.Fatal(err)
				}
				defer answer.Response.Body.Close()
				if took := time.Since(began); answer.Source.Name != c.from || answer.Response.StatusCode != c.status ||
					took != c.took {
					t.Errorf("%d from %s after %s, want %d from %s after %s", answer.Response.StatusCode, answer.Source.Name,
						took, c.status, c.from, c.took)
				}
			})
		})
	}
}
