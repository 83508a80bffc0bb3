package rendezvous

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

type nodeName string

func names() *rapid.Generator[[]nodeName] {
	name := rapid.Map(rapid.StringMatching(`[a-z]{1,8}-[0-9]`), func(s string) nodeName { return nodeName(s) })
	return rapid.SliceOfNDistinct(name, 1, 12, rapid.ID[nodeName])
}

func TestPickHasTheHighestScore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes, key := names().Draw(t, "nodes"), rapid.String().Draw(t, "key")
		before := slices.Clone(nodes)

		got, ok := Pick(key, nodes)
		beats := func(n nodeName) bool { return Score(key, n) > Score(key, got) }
		if !ok || !slices.Contains(nodes, got) || slices.ContainsFunc(nodes, beats) {
			t.Fatalf("Pick gives %q, %t", got, ok)
		}
		if !slices.Equal(before, nodes) {
			t.Fatal("the argument was changed")
		}

		shuffled := rapid.Permutation(nodes).Draw(t, "shuffled")
		if again, _ := Pick(key, shuffled); again != got {
			t.Fatal("the result depends on the order of the nodes")
		}
	})
}

// A node that leaves moves its own keys and no others.
func TestMinimalMovement(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes, key := names().Draw(t, "nodes"), rapid.String().Draw(t, "key")
		owner, _ := Pick(key, nodes)

		gone := rapid.SampledFrom(nodes).Draw(t, "gone")
		rest := slices.DeleteFunc(slices.Clone(nodes), func(n nodeName) bool { return n == gone })
		if got, _ := Pick(key, rest); gone != owner && got != owner {
			t.Fatalf("without %q: %q, want %q", gone, got, owner)
		}
	})
}

func TestNoNodes(t *testing.T) {
	if n, ok := Pick[string]("k", nil); ok || n != "" {
		t.Errorf("Pick without nodes: %q %v", n, ok)
	}
}

// Placement must not change, because nodes of different versions must agree on it.
func TestPlacementIsFixed(t *testing.T) {
	nodes := []string{"asia-1", "asia-2", "europe-1", "useast-1"}
	for key, want := range map[string]string{
		"":                        "europe-1",
		"/info/ping":              "useast-1",
		"/lookup/id/ENSG1":        "asia-2",
		"/sequence/id/ENSG1?x=1":  "asia-1",
		"/info/species?division=": "useast-1",
	} {
		if got, _ := Pick(key, nodes); got != want {
			t.Errorf("%q is on %q, was on %q", key, got, want)
		}
	}
}

func TestShares(t *testing.T) {
	nodes := []string{"a", "b", "c", "d", "e"}
	const keys = 20000
	count := map[string]int{}
	for i := range keys {
		n, _ := Pick(fmt.Sprintf("/lookup/id/ENSG%011d", i), nodes)
		count[n]++
	}
	mean := float64(keys) / float64(len(nodes))
	for n, c := range count { // 6 standard deviations
		if math.Abs(float64(c)-mean) > 6*math.Sqrt(mean) {
			t.Errorf("%s has %d of %d keys", n, c, keys)
		}
	}
}

func TestPickDoesNotAllocate(t *testing.T) {
	nodes := []nodeName{"a", "b", "c"}
	if n := testing.AllocsPerRun(100, func() { Pick("/lookup/id/ENSG1", nodes) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkPick(b *testing.B) {
	for _, n := range []int{3, 12} {
		nodes := make([]string, n)
		for i := range nodes {
			nodes[i] = fmt.Sprintf("europe-%d", i)
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				Pick("/lookup/id/ENSG00000139618?expand=1", nodes)
			}
		})
	}
}
