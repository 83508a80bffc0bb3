package files_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestRangesAreFetchedAndKeptInParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0]

		s.WantRange(file, 3*fileparts.Size+10, 3*fileparts.Size+20)
		s.WantAsked(edgetest.PartsFrom(3, 4))

		// Until its part is stored, a range shares the download.
		n.Await(func() bool { return strings.Contains(s.WantRange(file, 3*fileparts.Size, 4*fileparts.Size-1), "; hit") })
		s.WantAsked()

		if got := s.WantRange(file, 2*fileparts.Size+1, 5*fileparts.Size); !strings.Contains(got, "fwd=partial") {
			t.Errorf("a range around a stored part: %s, want fwd=partial", got)
		}
		s.WantAsked(edgetest.PartsFrom(2, 3), edgetest.PartsFrom(4, 6))
	})
}

func TestRequestsOfEveryFormAreServedFromParts(t *testing.T) {
	file := edgetest.Versions()[0][:5*fileparts.Size+5]
	end := len(file)

	for name, c := range map[string]struct {
		fields []string
		status int
		want   [][]byte // the body has these pieces
	}{
		"open":           {[]string{"Range", "bytes=600000-"}, 206, [][]byte{file[600000:]}},
		"suffix":         {[]string{"Range", "bytes=-28"}, 206, [][]byte{file[end-28:]}},
		"long suffix":    {[]string{"Range", "bytes=-9223372036854775000"}, 206, [][]byte{file}},
		"past the end":   {[]string{"Range", "bytes=9-9223372036854775000"}, 206, [][]byte{file[9:]}},
		"several":        {[]string{"Range", "bytes=400000-400099,0-99"}, 206, [][]byte{file[400000:400100], file[:100]}},
		"just outside":   {[]string{"Range", fmt.Sprintf("bytes=%d-", end)}, 416, nil},
		"far outside":    {[]string{"Range", "bytes=9000000-"}, 416, nil},
		"this version":   {[]string{"Range", "bytes=5-99", "If-Range", `"1"`}, 206, [][]byte{file[5:100]}},
		"other version":  {[]string{"Range", "bytes=5-99", "If-Range", `"0"`}, 200, [][]byte{file}},
		"not modified":   {[]string{"Range", "bytes=5-99", "If-None-Match", `"1"`}, 304, nil},
		"does not match": {[]string{"Range", "bytes=5-99", "If-Match", `"0"`}, 412, nil},
	} {
		// A site without a validator is asked for whole parts too, and the client must not notice that.
		for _, fields := range [][]string{{"Etag", `"1"`}, {"Etag", `"1"`, "Cache-Control", "no-store"}} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				s := edgetest.NewDownloadSite(t, n, 64<<20)
				s.Publish(file, fields...)

				for _, cache := range []string{"empty", "filled"} {
					got := s.Get(edgetest.LongFile, c.fields...)

					complete := len(c.want) != 1 || len(got.Body) == len(c.want[0])
					for _, piece := range c.want {
						complete = complete && strings.Contains(got.Body, string(piece))
					}
					if got.Err != nil || got.Status != c.status || !complete {
						t.Errorf("%s, %q, %s: %d with %d bytes, %v; want %d", name, fields, cache, got.Status, len(got.Body), got.Err,
							c.status)
					}
				}
			})
		}
	}
}

func TestPartsNeedAStrongValidator(t *testing.T) {
	const old = "Sat, 25 Jul 1998 11:41:25 GMT"

	for name, c := range map[string]struct {
		fields []string
		kept   bool
	}{
		"an old date": {[]string{"Last-Modified", old}, true},
		"a new date":  {[]string{"Last-Modified", time.Now().Add(time.Hour).UTC().Format(http.TimeFormat)}, false},
		"a weak tag":  {[]string{"Etag", `W/"1"`, "Last-Modified", old}, false},
		"none":        {nil, false},
		"private":     {[]string{"Etag", `"1"`, "Cache-Control", "private, max-age=60"}, false},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0]
			s.Publish(file, c.fields...)

			s.WantRange(file, 10, 20)
			s.WantRange(file, 30, 40)
			if kept := s.Origin.Count() == 1; kept != c.kept {
				t.Errorf("%s: two ranges of one part took %d requests", name, s.Origin.Count())
			}
		})
	}
}

func TestPartsOfTwoVersionsAreNeverJoined(t *testing.T) {
	race.SkipCostly(t)

	old, changed := edgetest.Versions()[0], edgetest.Versions()[1]

	for name, tag := range map[string]string{"another tag": `"2"`, "only another length": `"1"`} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewDownloadSite(t, n, 64<<20)
			s.WantRange(old, 0, 10)
			s.AwaitStores(2)

			// A range with an end learns of the change before its response begins.
			shorter := changed[:len(changed)-1]
			s.Publish(shorter, "Etag", tag)
			s.WantRange(shorter, 0, 2*fileparts.Size)

			// So does a download, which its client would resume after an error.
			s.Publish(changed, "Etag", `"3"`)
			if got := s.Get(edgetest.LongFile); got.Err != nil || got.Body != string(changed) {
				t.Errorf("%s: a download got %d bytes that are not the new version, %v", name, len(got.Body), got.Err)
			}

			// A range without an end is validated.
			s = edgetest.NewDownloadSite(t, n, 64<<20)
			s.WantRange(old, 0, 10)
			s.AwaitStores(2)
			s.Publish(shorter, "Etag", `"2"`)

			got := s.Get(edgetest.LongFile, "Range", "bytes=0-")
			if got.Err != nil || got.Body != string(shorter) {
				t.Errorf("%s: an open range got %d bytes that are not the new version, %v", name, len(got.Body), got.Err)
			}

			// A file that changes within a response cuts it.
			s = edgetest.NewDownloadSite(t, n, 64<<20)
			resp := s.Open(s.NewRequest("GET", edgetest.LongFile, nil, "User-Agent", edgetest.HtslibAgent))
			s.Publish(shorter, "Etag", tag)

			if body, err := io.ReadAll(resp.Body); err == nil || !bytes.HasPrefix(old, body) {
				t.Errorf("%s: got %d bytes, %v; want an error after bytes of one version", name, len(body), err)
			}
			s.WantRange(shorter, 0, len(shorter)-1)
		})
	}
}

func TestStoredRangesWorkInAnOutageAndAreRenewedByA304(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0]
		s.WantRange(file, 0, fileparts.Size)
		s.AwaitStores(3)

		s.SetDown(true)
		n.Skip(time.Hour)
		s.WantRange(file, 5, 2*fileparts.Size-1)

		if got := s.Get(edgetest.LongFile, "Range", "bytes=5-300000"); got.Status < 500 {
			t.Errorf("a range with a missing part: %d, want an error", got.Status)
		}

		// htslib begins with a plain GET, of which it reads only the start.
		got := s.Get(edgetest.LongFile)
		if got.Status != http.StatusOK || got.Err == nil || got.Body != string(file[:2*fileparts.Size]) {
			t.Errorf("the whole file: %d with %d bytes, %v; want the stored start, then an error", got.Status, len(got.Body),
				got.Err)
		}

		s.SetDown(false)
		n.Skip(365 * 24 * time.Hour)
		s.Mu.Lock()
		s.Asked = nil
		s.Mu.Unlock()

		s.WantRange(file, 5, 10)
		s.WantRange(file, fileparts.Size, fileparts.Size+10)
		s.WantAsked(edgetest.PartsFrom(0, 1) + " if changed")
	})
}

func TestPurgeAppliesToParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		old, changed := edgetest.Versions()[0], edgetest.Versions()[1]

		s := edgetest.NewDownloadSite(t, n, 64<<20)
		s.WantRange(old, 0, 3*fileparts.Size)
		s.WantAsked(edgetest.PartsFrom(0, 4))
		s.AwaitStores(5)

		s.Purges.Purge(t.Context(), purge.Request{URLs: []string{edgetest.LongFile}, Soft: true})
		s.WantRange(old, 0, fileparts.Size)
		s.WantAsked(edgetest.PartsFrom(0, 2) + " if changed")

		s.Publish(changed, "Etag", `"1"`) // only the purge tells
		s.Purges.Purge(t.Context(), purge.Request{URLs: []string{edgetest.LongFile}})
		s.WantRange(changed, 0, 10)
		s.WantRange(changed, fileparts.Size, 3*fileparts.Size)
		s.WantAsked(edgetest.PartsFrom(0, 1), edgetest.PartsFrom(1, 4))
	})
}

func TestPartsOfOneVariantAreNotGivenToAnother(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewDownloadSite(t, n, 64<<20)

		for round := range 2 {
			for i, team := range []string{"a", "b"} {
				s.Publish(edgetest.Versions()[i], "Etag", `"1"`, "Vary", "X-Team")
				s.WantRange(edgetest.Versions()[i], round, 10, "X-Team", team)
			}
		}
		s.WantAsked(edgetest.PartsFrom(0, 1), edgetest.PartsFrom(0, 1))
	})
}

func TestPrivateRangeIsNotStoredAsAPart(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		public, private := edgetest.Versions()[0], edgetest.Versions()[1]

		s := edgetest.NewDownloadSite(t, n, 64<<20)
		s.WantRange(public, 0, 10)

		s.Publish(private, "Etag", `"1"`, "Cache-Control", "private")
		s.WantRange(private, fileparts.Size, fileparts.Size+10, "Cookie", "user=a")

		s.Publish(public, "Etag", `"1"`)
		s.WantRange(public, fileparts.Size, fileparts.Size+10)
	})
}

func TestOtherVersionInIfRangeCostsOneFurtherRequest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0]

		got := s.Get(edgetest.LongFile, "Range", "bytes=0-9", "If-Range", `"0"`)
		if got.Err != nil || got.Body != string(file) {
			t.Errorf("%d bytes that are not the file, %v", len(got.Body), got.Err)
		}
		s.WantAsked(edgetest.PartsFrom(0, 1), fmt.Sprintf("bytes=%d-%d", fileparts.Size, len(file)-1))
	})
}

func TestOpenRangeIsValidatedUnlessTheFileIsWhole(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0][:3*fileparts.Size]
		s.Publish(file, "Etag", `"1"`)
		rest := fmt.Sprintf("bytes=%d-", fileparts.Size)

		s.Get(edgetest.LongFile, "Range", rest)
		s.AwaitStores(3)
		s.Get(edgetest.LongFile, "Range", rest)
		s.WantAsked(rest, rest+" if changed")

		s.WantRange(file, 0, 10)
		time.Sleep(time.Second)
		s.Get(edgetest.LongFile, "Range", rest)
		s.WantAsked(edgetest.PartsFrom(0, 1))
	})
}

func TestSeveralRangesArePassedOnUnlessTheFileIsWhole(t *testing.T) {
	field := "bytes=0-9"
	for i := 1; i < 20; i++ {
		field += fmt.Sprintf(",%d-%d", i*10_000, i*10_000+9)
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := edgetest.NewDownloadSite(t, n, 64<<20), edgetest.Versions()[0][:2*fileparts.Size]
		s.Publish(file, "Etag", `"1"`)

		for part, want := range [][]string{{edgetest.PartsFrom(0, 1), field}, {edgetest.PartsFrom(1, 2)}} {
			s.WantRange(file, part*fileparts.Size, part*fileparts.Size+9)
			time.Sleep(time.Second)

			if got := s.Get(edgetest.LongFile, "Range", field); strings.Count(got.Body, "Content-Range") != 20 {
				t.Errorf("with %d stored parts: got %v, want 20 ranges", part+1, got)
			}
			s.WantAsked(want...)
		}
	})
}

func TestAbsenceOfACSIIndexIsKeptBriefly(t *testing.T) {
	for target, want := range map[string]int{"/calls.vcf.gz.csi": 2, "/calls.vcf.gz.tbi": 3} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(http.NotFound)

			for _, wait := range []time.Duration{0, time.Minute, 5 * time.Minute} {
				n.Skip(wait)
				if w := e.Get(target); w.Status != http.StatusNotFound {
					t.Errorf("%s: %d, want 404", target, w.Status)
				}
			}
			if got := e.Origin.Count(); got != want {
				t.Errorf("%s: the site got %d requests, want %d", target, got, want)
			}
		})
	}
}
