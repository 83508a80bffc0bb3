package ttlmap

import (
	"fmt"
	"testing"
	"time"
)

func TestExpiry(t *testing.T) {
	var n Map[int]
	now := time.Unix(1000, 0)
	n.Delete("a")
	n.Put("a", 1, now.Add(time.Second), now)
	if v, ok := n.Get("a", now.Add(time.Second)); v != 1 || !ok {
		t.Errorf("%d %v", v, ok)
	}
	if _, ok := n.Get("a", now.Add(time.Second+1)); ok {
		t.Error("the entry did not expire")
	}
	if _, ok := n.Get("b", now); ok {
		t.Error("b was never put")
	}
	n.Delete("a")
	if _, ok := n.Get("a", now); ok || n.n.Load() != 0 {
		t.Error("not forgotten")
	}
}

// A full map evicts expired entries first.
func TestSizeIsBounded(t *testing.T) {
	var n Map[int]
	now := time.Unix(1000, 0)
	for i := range maxEntries {
		n.Put(fmt.Sprint("old ", i), i, now, now)
	}
	now = now.Add(time.Second)
	for i := range 10 * maxEntries {
		n.Put(fmt.Sprint(i), i, now.Add(time.Hour), now)
		if len(n.by) > maxEntries {
			t.Fatalf("%d notes", len(n.by))
		}
		if v, ok := n.Get(fmt.Sprint(i), now); !ok || v != i {
			t.Fatalf("the newest, %d, is gone", i)
		}
	}
	if _, ok := n.by["old 5"]; ok {
		t.Error("an expired entry survived eviction")
	}
}
