package data_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// servesUnpublished is serves for data that is not published. trouble, if not nil, precedes or replaces the response
// to each batch, and to the request for the ID "odd".
func servesUnpublished(origin string, g generation, trouble http.HandlerFunc) event {
	c := g.catalogue()
	c.Published = nil

	return func(r *changeover) {
		r.Origin(origin, func(w http.ResponseWriter, request *http.Request) {
			if request.URL.Path == apispec.WellKnown {
				json.NewEncoder(w).Encode(c)
				return
			}

			if trouble != nil && (strings.Contains(request.URL.Path, "odd") || request.Method == http.MethodPost) {
				trouble(w, request)
			}

			hasResponded := w.Header().Get("Content-Length") != ""
			if !hasResponded {
				g.ServeHTTP(w, request)
			}
		})
	}
}

func TestStandbysReleaseWaitsUntilTheLeadingOriginIsDown(t *testing.T) {
	const node, leading, standby = "asia-1", "asia-a", "asia-b"
	slow := func(_ http.ResponseWriter, r *http.Request) { rig.Pause(r, 1500*time.Millisecond) }

	for name, script := range map[string][]event{
		"a slow request": {servesUnpublished(leading, 0, slow), gives(node, 0, "odd"), gives(node, 0, "x", "y"),
			gives(node, 0, "z")},
		"a lost request": {servesUnpublished(leading, 0, rig.Abort), refuses(node, "odd"), refuses(node, "x", "y"),
			gives(node, 0, "z")},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			r := startChangeover(t, n, []string{node}, []string{leading, standby})
			r.play(servesUnpublished(leading, 0, nil), servesUnpublished(standby, 2, nil), wait(time.Minute))
			r.warmUp(node)
			r.play(script...)
		})
	}

	for name, script := range map[string][]event{
		"it dies":                {dies(leading), gives(node, 2, "x")},
		"it dies before a batch": {dies(leading), gives(node, 2, "x", "y")},
		"it hangs":               {hangs(leading), gives(node, 2, "x")},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			r := startChangeover(t, n, []string{node}, []string{leading, standby})
			r.play(servesUnpublished(leading, 0, nil), servesUnpublished(standby, 2, nil), wait(time.Minute))
			r.play(script...)
		})
	}
}

// A standby's other data may be another genome of the same release, so a slow request must wait for the leading origin.
func TestNoHedgeGoesToOtherData(t *testing.T) {
	const node, leading, standby, delay = "asia-1", "asia-a", "asia-b", 3 * time.Second
	slow := func(_ http.ResponseWriter, r *http.Request) { rig.Pause(r, delay) }

	for data, other := range map[string]generation{"a correction": 1, "the next release": 2} {
		for request, ids := range map[string][]string{"a GET": {"odd"}, "a batch": {"x", "y"}} {
			rig.RunCase(t, request+" beside "+data, func(t *testing.T, n *rig.Network) {
				r := startChangeover(t, n, []string{node}, []string{leading, standby})
				r.play(servesUnpublished(leading, 0, slow), servesUnpublished(standby, other, nil), wait(time.Minute))
				r.warmUp(node)

				got, g := r.get(node, ids...)
				if got.Status != http.StatusOK || g != 0 {
					t.Errorf("got %v, want the leading origin's generation 0", got)
				}
				if got.Took > delay+100*time.Millisecond {
					t.Errorf("the request took %s, so the leading origin had to begin again", got.Took)
				}
				r.play(gives(node, 0, "z"))
			})
		}
	}
}

// A quiet node takes an origin for unresponsive while its only request is slow, until the next poll of the catalogue.
func TestSlowRequestSendsNoOtherClientToOtherData(t *testing.T) {
	const node, leading, standby = "asia-1", "asia-a", "asia-b"
	slow := func(_ http.ResponseWriter, r *http.Request) { rig.Pause(r, 5*time.Second) }

	for sincePoll := time.Duration(0); sincePoll < 4*time.Second; sincePoll += 700 * time.Millisecond {
		rig.RunCase(t, sincePoll.String(), func(t *testing.T, n *rig.Network) {
			r := startChangeover(t, n, []string{node}, []string{leading, standby})
			r.play(servesUnpublished(leading, 0, slow), servesUnpublished(standby, 1, nil), wait(time.Minute))
			r.warmUp(node)
			time.Sleep(sincePoll)

			client := n.Node(node).From(edgetest.Outsider)
			slowRequest := client.Start(client.NewRequest(http.MethodGet, "/thing/odd", nil))
			r.play(wait(2100*time.Millisecond), gives(node, 0, "z"))
			<-slowRequest
		})
	}
}

func TestCorrectedStandbyAnswersWhatTheLeadingOriginFails(t *testing.T) {
	const node, leading, standby = "asia-1", "asia-a", "asia-b"

	for failure, trouble := range map[string]http.HandlerFunc{
		"an error": rig.Respond(503, `{"error":"no database"}`), "a lost request": rig.Abort,
	} {
		for request, ids := range map[string][]string{"a GET": {"odd"}, "a batch": {"x", "y"}} {
			rig.RunCase(t, failure+" for "+request, func(t *testing.T, n *rig.Network) {
				r := startChangeover(t, n, []string{node}, []string{leading, standby})
				r.play(servesUnpublished(leading, 0, trouble), servesUnpublished(standby, 1, nil), wait(time.Minute))
				r.play(gives(node, 1, ids...), gives(node, 0, "z"))

				// The node has not stored the standby's data.
				r.play(servesUnpublished(leading, 0, nil), gives(node, 0, ids...))
			})
		}
	}
}

func TestCorrectedRegionAnswersWhatTheLeadingOriginFails(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Configure(func(c *rig.Config) { rig.Origins(string(c.Region) + "-a")(c) })

		r := startChangeover(t, n, []string{"asia-1", "europe-1"}, []string{"asia-a", "europe-a"})
		r.play(servesUnpublished("asia-a", 0, rig.Abort), servesUnpublished("europe-a", 1, nil), wait(time.Minute))
		r.play(gives("asia-1", 1, "odd"), gives("asia-1", 0, "z"))
	})
}

// warmUp teaches a node the usual response time of its leading origin.
func (r *changeover) warmUp(node string) {
	for id := range strings.SplitSeq("bcdefghijklmnopqrstuvw", "") {
		r.play(gives(node, 0, id))
	}
}
