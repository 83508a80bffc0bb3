package htslib

import (
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestIndexesBelongToTheirFile(t *testing.T) {
	for file, want := range map[string]string{
		"/a.chr1.vcf.gz": "/a.chr1.vcf.gz.tbi", "/v1.0/a.bam": "/v1.0/a.bai", "/a.cram": "/a.cram.crai",
		"/a.bcf": "/a.bcf.csi", "/a.fa": "/a.fa.fai", "/a.fa.gz": "/a.fa.gz.gzi",
	} {
		if got := Indexes(file); !slices.Contains(got, want) {
			t.Errorf("%s has the indexes %q, want %s among them", file, got, want)
		}
		if stemOf(want) != stemOf(file) {
			t.Errorf("%s has the stem %s, want that of its file, %s", want, stemOf(want), stemOf(file))
		}
		if !SeeksIn(file+"?a=b.txt") || SeeksIn(want+"?a=b") {
			t.Errorf("htslib must seek in %s, and not in %s", file, want)
		}
	}
}

func TestPause(t *testing.T) {
	const ms, file = time.Millisecond, "/chr1.vcf.gz"
	client, other := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")

	for name, c := range map[string]struct {
		from    netip.Addr
		targets []string // each is asked for 50 ms after the previous answer
		takes   time.Duration
		want    time.Duration
	}{
		"no further request":     {client, nil, 0, 100 * ms},
		"another client's":       {other, []string{file}, 200 * ms, 100 * ms},
		"another file":           {client, []string{"/chr2.vcf.gz"}, 200 * ms, 100 * ms},
		"a seek":                 {client, []string{file}, 200 * ms, 350 * ms},
		"another program's many": {client, []string{file, file, file}, 200 * ms, 350 * ms},
		"the index, then a seek": {client, []string{file + ".csi", "/chr1.vcf.csi", file + ".tbi", file},
			200 * ms, 1100 * ms},
		"a lost request": {client, []string{file}, time.Hour, 10 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			var all Requests
			first, end := all.Begin(client, file)

			began, paused := time.Now(), make(chan time.Duration, 1)
			go func() {
				first.Pause(t.Context())
				end()
				paused <- time.Since(began)
			}()

			for _, target := range c.targets {
				time.Sleep(50 * ms)
				_, end := all.Begin(c.from, target)
				time.Sleep(c.takes)
				end()
			}

			if got := <-paused; got != c.want {
				t.Errorf("%s: paused for %v, want %v", name, got, c.want)
			}
		})
	}
}

func TestIndexMustBelongToTheOpenedFile(t *testing.T) {
	earlier, modified, later := time.Unix(1, 0), time.Unix(2, 0), time.Unix(3, 0)
	confirmed := Version{Modified: modified, Confirmed: later}
	stored := Version{Modified: modified, Confirmed: modified, Fallback: true}

	for name, c := range map[string]struct {
		one, other Version
		want       bool
	}{
		"both are confirmed":             {confirmed, Version{Confirmed: earlier, IsNew: true}, true},
		"both are copies":                {stored, Version{Confirmed: later, Fallback: true}, true},
		"one is confirmed unchanged":     {confirmed, stored, true},
		"one is new":                     {Version{Confirmed: later, IsNew: true}, stored, false},
		"a copy predates the other":      {stored, Version{Confirmed: earlier, Fallback: true}, false},
		"it predates a confirmed one":    {confirmed, Version{Confirmed: earlier, Fallback: true}, false},
		"one was seen to change":         {Version{Confirmed: later, ChangedAfter: modified}, stored, false},
		"a copy was seen to change":      {Version{Confirmed: later, ChangedAfter: modified, Fallback: true}, stored, false},
		"one was first seen later":       {Version{Confirmed: later, FirstSeen: time.Unix(9, 0)}, stored, false},
		"it was seen in the same job":    {Version{Confirmed: later, FirstSeen: later}, stored, true},
		"a copy was first seen later":    {Version{Confirmed: later, FirstSeen: time.Unix(9, 0), Fallback: true}, stored, true},
		"it changed before confirmation": {Version{Confirmed: later, ChangedAfter: earlier}, stored, true},
	} {
		for _, order := range [][2]string{{"/a.bam", "/a.bai"}, {"/a.vcf.gz", "/a.vcf.gz.tbi"}, {"/a.fa.fai", "/a.fa"},
			{"/a.fa.gz", "/a.fa.gz.gzi"}} {
			for _, versions := range [][2]Version{{c.one, c.other}, {c.other, c.one}} {
				var all Requests
				if !mayGet(&all, order[0], versions[0]) || mayGet(&all, order[1], versions[1]) != c.want {
					t.Errorf("%s: %s with %+v: want %t for the second", name, order, versions, c.want)
				}
			}
		}
	}
}

func mayGet(all *Requests, target string, v Version) bool {
	r, end := all.Begin(netip.Addr{}, target)
	defer end()
	return r.MayGet(v)
}

func TestRetriesProlongNoRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all Requests
		mayGet(&all, "/a.fa.fai", Version{Confirmed: time.Unix(1, 0), Fallback: true})

		began := time.Now()
		for !mayGet(&all, "/a.fa", Version{Modified: time.Unix(2, 0)}) && time.Since(began) < time.Hour {
			time.Sleep(time.Second)
		}
		if took := time.Since(began); took < ReadLasts || took > 2*ReadLasts {
			t.Errorf("a program that reads no index was refused for %v", took)
		}
	})
}

func TestFilesWithOneStemAreNoPair(t *testing.T) {
	var all Requests
	mayGet(&all, "/a.cram", Version{})
	mayGet(&all, "/a.fa", Version{Fallback: true})

	if !mayGet(&all, "/a.cram.crai", Version{IsNew: true}) {
		t.Error("the index of a.cram was compared with a.fa")
	}
}
