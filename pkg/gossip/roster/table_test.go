package roster

import (
	"cmp"
	"net/netip"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/gossip"
)

// Of two records of one node, every roster keeps the same, whichever comes first.
func TestRecordsHaveATotalOrder(t *testing.T) {
	low, high := netip.MustParseAddrPort("192.0.2.1:1"), netip.MustParseAddrPort("192.0.2.2:1")
	ascending := []record{
		{Generation: 1, contact: contact{"asia", low, "http://a"}},
		{Generation: 1, contact: contact{"asia", low, "http://b"}},
		{Generation: 1, contact: contact{"asia", high, "http://a"}},
		{Generation: 1, contact: contact{"europe", low, "http://a"}},
		{Generation: 1, Removed: 60},
		{Generation: 1, Removed: 120},
		{Generation: 2},
	}

	for i, first := range ascending {
		for j, second := range ascending {
			both, winner := newTable(), newTable()
			both.merge(first, time.Time{})
			both.merge(second, time.Time{})
			winner.merge(ascending[max(i, j)], time.Time{})

			if first.compare(&second) != cmp.Compare(i, j) || both.digest() != winner.digest() {
				t.Errorf("%+v, then %+v: kept %+v", first, second, both.list())
			}
		}
	}
}

func TestValidRecords(t *testing.T) {
	longest := "http://" + strings.Repeat("x", maxURL-len("http://"))
	for r, want := range map[record]bool{
		{URL: "https://a"}:              true,
		{URL: longest}:                  true,
		{URL: longest + "x"}:            false,
		{URL: "ftp://a"}:                false,
		{URL: "http://a:b"}:             false,
		{Region: "Asia"}:                false,
		{Generation: maxGeneration}:     true,
		{Generation: maxGeneration + 1}: false,
		{Removed: -1}:                   false,

		{Addr: netip.MustParseAddrPort("[fe80::1%eth0]:1")}: false,
	} {
		r.Name = "asia-1"
		if r.valid() != want {
			t.Errorf("%+v: want %v", r, want)
		}
	}
}

func TestExpectedNodeIsAbsentUntilItStarts(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		a := w.start("a")
		if a.Knows("b") {
			t.Error("b is known before it is expected")
		}

		a.Expect("b")
		if !a.Knows("b") || strings.Join(AbsentNames(a.Members()), " ") != "b" {
			t.Errorf("members %+v", a.Members())
		}

		b := w.start("b")
		settle()
		b.stop(gossip.Dead, false)
		if m := a.Members(); len(m) != 1 || !m[0].Absent || m[0].Stopped || m[0].URL != "http://b" {
			t.Errorf("after its death: %+v", m)
		}
	})
}
