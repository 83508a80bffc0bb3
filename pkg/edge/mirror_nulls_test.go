package edge_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
)

// batch checks the response to a batch at europe-1.
func (n *mirrorNetwork) batch(ids, want string, fields ...string) {
	n.t.Helper()
	w := n.request("europe-1", "POST", "/thing", `{"ids":[`+ids+`]}`, append(fields, "Content-Type", apispec.JSON)...)

	got := w.Body.String()
	if w.Code != 200 {
		got = fmt.Sprint(w.Code)
	}
	if got != want {
		n.t.Errorf("batch %s: got %s, want %s", ids, got, want)
	}
}

func TestNullHidesNoStoredAnswer(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	kinds := map[string]mirrorKind{"current": currentMirror, "older": olderMirror, "offline": offlineMirror}

	for name, kind := range kinds {
		for _, nulls := range []string{"max-age=30", "no-store"} {
			t.Run(name+" "+nulls, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					n := newMirrorNetwork(t, kind, nil, "europe-1:a")
					n.batch(`"x","batchonly"`, `{"batchonly":"batchonly0","x":"x0"}`)
					n.a.set(mirrorState{nulls: nulls})

					n.batch(`"x"`, `{"x":"x0"}`, "Cache-Control", "no-cache")
					for _, wait := range []time.Duration{2 * time.Minute, 0} {
						time.Sleep(wait)
						n.batch(`"x","batchonly"`, `{"batchonly":"batchonly0","x":"x0"}`)
						n.batch(`"x","new"`, `{"new":null,"x":"x0"}`)
					}

					// An answer that is stored later ends the null, also after it has expired.
					n.expect(200, 0, "europe-1", "GET", "/thing/new", "")
					n.batch(`"x","new"`, `{"new":"new0","x":"x0"}`)

					n.a.set(mirrorState{nulls: "max-age=1000"})
					n.batch(`"late"`, `{"late":null}`)
					n.expect(200, 0, "europe-1", "GET", "/thing/late", "")
					n.batch(`"late"`, `{"late":"late0"}`)
					time.Sleep(2 * time.Minute)
					n.batch(`"late"`, `{"late":"late0"}`)
				})
			})
		}
	}
}

func TestNullYieldsToAnAnswerThatArrivesMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a")
		n.a.set(mirrorState{nulls: "max-age=30", delay: 10 * time.Second})

		time.AfterFunc(time.Second, func() {
			n.a.set(mirrorState{})
			n.expect(200, 0, "europe-1", "GET", "/thing/x", "")
		})
		n.batch(`"x"`, `{"x":"x0"}`)
	})
}

func TestNotFoundOfAGetEndsAStoredAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a")
		n.batch(`"x"`, `{"x":"x0"}`)
		time.Sleep(2 * time.Minute)

		n.a.set(mirrorState{nulls: "max-age=30", gone: true})
		n.expect(200, 0, "europe-1", "GET", "/thing/x", "") // one 404 needs confirmation
		time.Sleep(2 * time.Second)
		n.batch(`"x"`, `{"x":null}`)
	})
}

func TestNewerErrorOfAGetEndsABatchOnlyAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a")
		n.batch(`"batchonly"`, `{"batchonly":"batchonly0"}`)
		time.Sleep(2 * time.Minute)

		// The error is newer than the batch's answer, so the null holds.
		n.a.set(mirrorState{nulls: "max-age=30", gone: true})
		n.expect(404, 0, "europe-1", "GET", "/thing/batchonly", "")
		n.batch(`"batchonly"`, `{"batchonly":null}`)
	})
}

func TestNullOfLocalDataHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, localData, nil, "europe-1:a")
		n.batch(`"x"`, `{"x":"x0"}`)
		time.Sleep(2 * time.Minute)

		n.a.set(mirrorState{nulls: "max-age=30"})
		n.batch(`"x"`, `{"x":null}`)
	})
}

// Each batch costs one fetch, whichever sibling owns it.
func TestUnstorableNull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, currentMirror, nil, "europe-1:a", "europe-2:a")
		n.a.set(mirrorState{nulls: "no-store"})

		for _, node := range []string{"europe-1", "europe-2", "europe-1", "europe-2"} {
			w := n.request(node, "POST", "/thing", `{"ids":["x"]}`, "Content-Type", apispec.JSON)

			got := fmt.Sprint(w.Body, " ", w.Header().Get("Cache-Control"), " ", n.a.fetched())
			if got != `{"x":null} no-store 1` {
				t.Errorf("%s: %s", node, got)
			}
		}
	})
}

func TestNullsInABatchThatIsForwardedWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newMirrorNetwork(t, olderMirror, nil, "europe-1:a")
		n.batch(`"x","y"`, `{"x":"x0","y":"y0"}`)
		n.a.set(mirrorState{whole: true})
		n.batch(`"z"`, `{"z":"z0"}`)
		time.Sleep(2 * time.Minute)

		n.a.set(mirrorState{whole: true, nulls: "max-age=30"})
		for range 2 {
			n.batch(`"x"`, `{"x":"x0"}`)
			n.batch(`"z"`, `{"z":"z0"}`)
			n.batch(`"x","new"`, "503")
			n.batch(`"new"`, `{"new":null}`)
		}

		n.a.set(mirrorState{whole: true, version: 1})
		n.batch(`"z"`, `{"z":"z1"}`)
		n.batch(`"x","new"`, `{"new":"new1","x":"x1"}`)
	})
}
