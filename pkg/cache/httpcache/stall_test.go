package httpcache

import "testing"

// While a stalled download exists, every read of every download takes a lock.
func TestStallsEndWithTheLastDownload(t *testing.T) {
	var all stalls
	first, second := &watchdog{key: "a"}, &watchdog{key: "a"}

	all.add(first)
	all.add(second)

	all.remove(first)
	if !all.exist() {
		t.Error("the second stalled download is forgotten with the first")
	}

	all.remove(second)
	if all.exist() {
		t.Error("a stall remains after both downloads have ended")
	}
}
