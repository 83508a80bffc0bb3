// Package browser tests the pages in Chromium against a real network. A console error, or a request to a host
// outside the region map, fails the test.
package browser

import (
	"testing"

	"mirrornet/pkg/test/e2e"
)

// TestBrowser shares one network and one browser. Parallel tests run first, then tests that use the clipboard or
// change the network, then tests that kill processes.
func TestBrowser(t *testing.T) {
	if testing.Short() {
		t.Skip("size: each state and look of the pages API and Network")
	}
	n := e2e.Start(t)
	c := launch(t, n)
	t.Run("detection", func(t *testing.T) { testDetection(t, c) })
	t.Run("hostile", func(t *testing.T) { testHostile(t, c, desk) })
	t.Run("parallel", func(t *testing.T) {
		t.Run("lab", func(t *testing.T) { // first, because it mostly waits for the edge's polls
			t.Parallel()
			testLab(t, c)
		})
		for _, v := range []view{desk, phone} {
			for _, s := range parallelSteps {
				t.Run(v.name+"/"+s.name, func(t *testing.T) {
					t.Parallel()
					s.test(t, c, v)
				})
			}
		}
		t.Run("pictures", func(t *testing.T) {
			t.Parallel()
			testPictures(t, c)
		})
		t.Run("connection", func(t *testing.T) {
			t.Parallel()
			testConnection(t, c)
		})
	})
	t.Run("states", func(t *testing.T) { testStates(t, c, states) })

	views := []view{desk}
	if *everyLook {
		views = append(views, phone)
	}
	for _, v := range views {
		for _, s := range []step{{"places", testPlaces}, {"note", testNote}, {"choice", testChoice},
			{"copied", testCopied}, {"keyboard", testKeyboard}, {"network", testNetwork}, {"hidden", testHidden},
			{"admin", testAdmin}, {"purge", testPurge}, {"compare drained", testCompareDrained},
			{"loading", testLoading}, {"in pieces", testLoadingInPieces}, {"killed", testKilled}} {
			t.Run(v.name+"/"+s.name, func(t *testing.T) { s.test(t, c, v) })
		}
	}
	breakdown(t, c)
	t.Run("broken states", func(t *testing.T) { testStates(t, c, broken) })
	t.Run("choice down", func(t *testing.T) { testChoiceDown(t, c) })
	for _, v := range []view{desk, phone} {
		t.Run("API down/"+v.name, func(t *testing.T) { testAPIDown(t, c, v) })
	}
}

type step struct {
	name string
	test func(*testing.T, *chromium, view)
}

// parallelSteps change nothing in the network.
var parallelSteps = []step{{"requests", testRequests}, {"consequences", testConsequences}, {"graphs", testGraphs},
	{"search", testSearch}, {"no script", testNoScript}, {"example", testExample}, {"variant", testVariantInPath},
	{"stable buttons", testStableButtons}, {"compare", testCompare}, {"permalink", testPermalink}}
