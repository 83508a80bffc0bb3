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

	for _, c := range []struct {
		fileIsFallback bool
		index          Version
		want           bool
	}{
		{false, Version{Confirmed: earlier}, true},
		{false, Version{Confirmed: later, Fallback: true}, false},
		{true, Version{Confirmed: later}, false},
		{true, Version{Confirmed: later, Fallback: true}, true},
		{true, Version{Confirmed: earlier, Fallback: true}, false},
	} {
		var all Requests
		file, _ := all.Begin(netip.Addr{}, "/a.bam")
		file.MayGet(Version{Modified: modified, Fallback: c.fileIsFallback})

		if index, _ := all.Begin(netip.Addr{}, "/a.bai"); index.MayGet(c.index) != c.want {
			t.Errorf("%+v: got %t", c, !c.want)
		}
	}
}
