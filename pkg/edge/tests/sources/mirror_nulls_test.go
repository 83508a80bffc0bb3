package sources_test

import (
	"fmt"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// expectBatch checks the response to a batch at europe-1.
func expectBatch(t *testing.T, n *rig.Network, ids, want string, fields ...string) {
	t.Helper()
	w := n.Node("europe-1").Post("/thing", `{"ids":[`+ids+`]}`, fields...)

	got := w.Body
	if w.Status != 200 {
		got = fmt.Sprint(w.Status)
	}
	if got != want {
		t.Errorf("batch %s: got %s, want %s", ids, got, want)
	}
}

func TestNullHidesNoStoredAnswer(t *testing.T) {
	race.SkipCostly(t)

	kinds := map[string]edgetest.MirrorKind{"current": edgetest.CurrentMirror, "older": edgetest.OlderMirror,
		"offline": edgetest.OfflineMirror}

	for name, kind := range kinds {
		for _, nulls := range []string{"max-age=30", "no-store"} {
			rig.RunCase(t, name+" "+nulls, func(t *testing.T, n *rig.Network) {
				a, _ := startMirrors(n, kind, nil, nodeOf("europe-1", "a"))
				expectBatch(t, n, `"x","batchonly"`, `{"batchonly":"batchonly0","x":"x0"}`)
				a.Set(edgetest.MirrorState{Nulls: nulls})

				expectBatch(t, n, `"x"`, `{"x":"x0"}`, "Cache-Control", "no-cache")
				for _, wait := range []time.Duration{2 * time.Minute, 0} {
					time.Sleep(wait)
					expectBatch(t, n, `"x","batchonly"`, `{"batchonly":"batchonly0","x":"x0"}`)
					expectBatch(t, n, `"x","new"`, `{"new":null,"x":"x0"}`)
				}

				// An answer that is stored later ends the null, also after it has expired.
				expect(t, n.Node("europe-1"), 200, 0, "GET", "/thing/new", "")
				expectBatch(t, n, `"x","new"`, `{"new":"new0","x":"x0"}`)

				a.Set(edgetest.MirrorState{Nulls: "max-age=1000"})
				expectBatch(t, n, `"late"`, `{"late":null}`)
				expect(t, n.Node("europe-1"), 200, 0, "GET", "/thing/late", "")
				expectBatch(t, n, `"late"`, `{"late":"late0"}`)
				n.Skip(2 * time.Minute)
				expectBatch(t, n, `"late"`, `{"late":"late0"}`)
			})
		}
	}
}

func TestNullYieldsToAnAnswerThatArrivesMeanwhile(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"))
		a.Set(edgetest.MirrorState{Nulls: "max-age=30", Delay: 10 * time.Second})

		time.AfterFunc(time.Second, func() {
			a.Set(edgetest.MirrorState{})
			expect(t, n.Node("europe-1"), 200, 0, "GET", "/thing/x", "")
		})
		expectBatch(t, n, `"x"`, `{"x":"x0"}`)
	})
}

func TestNotFoundOfAGetEndsAStoredAnswer(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"))
		expectBatch(t, n, `"x"`, `{"x":"x0"}`)
		n.Skip(2 * time.Minute)

		a.Set(edgetest.MirrorState{Nulls: "max-age=30", Gone: true})
		expect(t, n.Node("europe-1"), 200, 0, "GET", "/thing/x", "") // one 404 needs confirmation
		time.Sleep(2 * time.Second)
		expectBatch(t, n, `"x"`, `{"x":null}`)
	})
}

func TestNewerErrorOfAGetEndsABatchOnlyAnswer(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"))
		expectBatch(t, n, `"batchonly"`, `{"batchonly":"batchonly0"}`)
		n.Skip(2 * time.Minute)

		// The error is newer than the batch's answer, so the null holds.
		a.Set(edgetest.MirrorState{Nulls: "max-age=30", Gone: true})
		expect(t, n.Node("europe-1"), 404, 0, "GET", "/thing/batchonly", "")
		expectBatch(t, n, `"batchonly"`, `{"batchonly":null}`)
	})
}

func TestNullOfLocalDataHolds(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.LocalData, nil, nodeOf("europe-1", "a"))
		expectBatch(t, n, `"x"`, `{"x":"x0"}`)
		n.Skip(2 * time.Minute)

		a.Set(edgetest.MirrorState{Nulls: "max-age=30"})
		expectBatch(t, n, `"x"`, `{"x":null}`)
	})
}

// Each batch costs one fetch, whichever sibling owns it.
func TestUnstorableNull(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.CurrentMirror, nil, nodeOf("europe-1", "a"), nodeOf("europe-2", "a"))
		a.Set(edgetest.MirrorState{Nulls: "no-store"})

		for _, node := range []string{"europe-1", "europe-2", "europe-1", "europe-2"} {
			w := n.Node(node).Post("/thing", `{"ids":["x"]}`)

			got := fmt.Sprint(w.Body, " ", w.Header.Get("Cache-Control"), " ", len(n.Server("a").Requests()))
			if got != `{"x":null} no-store 1` {
				t.Errorf("%s: %s", node, got)
			}
		}
	})
}

func TestNullsInABatchThatIsForwardedWhole(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a, _ := startMirrors(n, edgetest.OlderMirror, nil, nodeOf("europe-1", "a"))
		expectBatch(t, n, `"x","y"`, `{"x":"x0","y":"y0"}`)
		a.Set(edgetest.MirrorState{Whole: true})
		expectBatch(t, n, `"z"`, `{"z":"z0"}`)
		n.Skip(2 * time.Minute)

		a.Set(edgetest.MirrorState{Whole: true, Nulls: "max-age=30"})
		for range 2 {
			expectBatch(t, n, `"x"`, `{"x":"x0"}`)
			expectBatch(t, n, `"z"`, `{"z":"z0"}`)
			expectBatch(t, n, `"x","new"`, "503")
			expectBatch(t, n, `"new"`, `{"new":null}`)
		}

		a.Set(edgetest.MirrorState{Whole: true, Version: 1})
		expectBatch(t, n, `"z"`, `{"z":"z1"}`)
		expectBatch(t, n, `"x","new"`, `{"new":"new1","x":"x1"}`)
	})
}
