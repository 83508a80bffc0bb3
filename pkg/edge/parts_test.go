package edge_test

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/internal/cache/parts"
	"mirrornet/pkg/internal/testkit/race"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/store"
)

// versions holds two versions of a long file, in which no two parts are alike.
var versions = sync.OnceValue(func() (two [2][]byte) {
	for i := range two {
		two[i] = make([]byte, store.MaxBody+parts.Size+5)
		rand.NewChaCha8([32]byte{byte(i)}).Read(two[i])
	}
	return two
})

// downloadSite is an edge without a catalogue, in front of a site that has one file under every path.
type downloadSite struct {
	*fileScene

	mu     sync.Mutex // guards the fields below
	file   []byte
	fields []string // names and values for each response
	down   bool
	asked  []string // the Range of each request, and whether it was conditional
}

func newDownloadSite(t *testing.T, n *rig.Network, diskBytes int64, change ...rig.Option) *downloadSite {
	s := &downloadSite{fileScene: newFileScene(t, n, diskBytes, append(change, rig.NoCatalogue)...)}
	s.publish(versions()[0], "Etag", `"1"`)

	s.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		file, fields, down := s.file, s.fields, s.down
		request := cmp.Or(r.Header.Get("Range"), "all")
		if r.Header.Get("If-None-Match") != "" {
			request += " if changed"
		}
		s.asked = append(s.asked, request)
		s.mu.Unlock()

		if down {
			w.WriteHeader(http.StatusBadGateway)
			return
		}

		h := w.Header()
		h.Set("Content-Type", "application/octet-stream")
		h.Set("Cache-Control", "max-age=60")
		for i := 0; i < len(fields); i += 2 {
			h.Set(fields[i], fields[i+1])
		}

		if h.Get("Accept-Ranges") == "none" {
			r.Header.Del("Range")
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(file))
	})
	return s
}

func (s *downloadSite) publish(file []byte, fields ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.file, s.fields = file, fields
}

func (s *downloadSite) setDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// wantAsked checks the site's requests since the last call.
func (s *downloadSite) wantAsked(want ...string) {
	s.t.Helper()

	s.mu.Lock()
	defer s.mu.Unlock()

	if !slices.Equal(s.asked, want) {
		s.t.Errorf("the site was asked for %q, want %q", s.asked, want)
	}
	s.asked = nil
}

// wantRange asks for the bytes from first to last, which must be those of file.
func (s *downloadSite) wantRange(file []byte, first, last int, fields ...string) (cacheStatus string) {
	s.t.Helper()

	field := fmt.Sprintf("bytes=%d-%d", first, last)
	got := s.Get(longFile, append(fields, "Range", field)...)

	described := got.Header.Get("Content-Range") == fmt.Sprintf("bytes %d-%d/%d", first, last, len(file))
	if got.Err != nil || !described || got.Body != string(file[first:last+1]) {
		s.t.Errorf("%s: %d with %d wrong bytes, %v: %v", field, got.Status, len(got.Body), got.Err, got.Header)
	}
	return got.CacheStatus()
}

// partsFrom returns the Range for the parts from first up to, but not including, end.
func partsFrom(first, end int) string {
	return fmt.Sprintf("bytes=%d-%d", first*parts.Size, end*parts.Size-1)
}

func TestRangesAreFetchedAndKeptInParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20), versions()[0]

		s.wantRange(file, 3*parts.Size+10, 3*parts.Size+20)
		s.wantAsked(partsFrom(3, 4))

		// Until its part is stored, a range shares the download.
		n.Await(func() bool { return strings.Contains(s.wantRange(file, 3*parts.Size, 4*parts.Size-1), "; hit") })
		s.wantAsked()

		if got := s.wantRange(file, 2*parts.Size+1, 5*parts.Size); !strings.Contains(got, "fwd=partial") {
			t.Errorf("a range around a stored part: %s, want fwd=partial", got)
		}
		s.wantAsked(partsFrom(2, 3), partsFrom(4, 6))
	})
}

func TestRequestsOfEveryFormAreServedFromParts(t *testing.T) {
	file := versions()[0][:5*parts.Size+5]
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
				s := newDownloadSite(t, n, 64<<20)
				s.publish(file, fields...)

				for _, cache := range []string{"empty", "filled"} {
					got := s.Get(longFile, c.fields...)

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
			s, file := newDownloadSite(t, n, 64<<20), versions()[0]
			s.publish(file, c.fields...)

			s.wantRange(file, 10, 20)
			s.wantRange(file, 30, 40)
			if kept := s.Origin.Count() == 1; kept != c.kept {
				t.Errorf("%s: two ranges of one part took %d requests", name, s.Origin.Count())
			}
		})
	}
}

func TestPartsOfTwoVersionsAreNeverJoined(t *testing.T) {
	race.SkipCostly(t)

	old, changed := versions()[0], versions()[1]

	for name, tag := range map[string]string{"another tag": `"2"`, "only another length": `"1"`} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			s := newDownloadSite(t, n, 64<<20)
			s.wantRange(old, 0, 10)
			s.awaitStores(2)

			// A range with an end learns of the change before its response begins.
			shorter := changed[:len(changed)-1]
			s.publish(shorter, "Etag", tag)
			s.wantRange(shorter, 0, 2*parts.Size)

			// So does a download, which its client would resume after an error.
			s.publish(changed, "Etag", `"3"`)
			if got := s.Get(longFile); got.Err != nil || got.Body != string(changed) {
				t.Errorf("%s: a download got %d bytes that are not the new version, %v", name, len(got.Body), got.Err)
			}

			// A range without an end is validated.
			s = newDownloadSite(t, n, 64<<20)
			s.wantRange(old, 0, 10)
			s.awaitStores(2)
			s.publish(shorter, "Etag", `"2"`)

			got := s.Get(longFile, "Range", "bytes=0-")
			if got.Err != nil || got.Body != string(shorter) {
				t.Errorf("%s: an open range got %d bytes that are not the new version, %v", name, len(got.Body), got.Err)
			}

			// A file that changes within a response cuts it.
			s = newDownloadSite(t, n, 64<<20)
			resp := s.Open(s.NewRequest("GET", longFile, nil, "User-Agent", htslibAgent))
			s.publish(shorter, "Etag", tag)

			if body, err := io.ReadAll(resp.Body); err == nil || !bytes.HasPrefix(old, body) {
				t.Errorf("%s: got %d bytes, %v; want an error after bytes of one version", name, len(body), err)
			}
			s.wantRange(shorter, 0, len(shorter)-1)
		})
	}
}

func TestStoredRangesWorkInAnOutageAndAreRenewedByA304(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20), versions()[0]
		s.wantRange(file, 0, parts.Size)
		s.awaitStores(3)

		s.setDown(true)
		n.Skip(time.Hour)
		s.wantRange(file, 5, 2*parts.Size-1)

		if got := s.Get(longFile, "Range", "bytes=5-300000"); got.Status < 500 {
			t.Errorf("a range with a missing part: %d, want an error", got.Status)
		}

		// htslib begins with a plain GET, of which it reads only the start.
		got := s.Get(longFile)
		if got.Status != http.StatusOK || got.Err == nil || got.Body != string(file[:2*parts.Size]) {
			t.Errorf("the whole file: %d with %d bytes, %v; want the stored start, then an error", got.Status, len(got.Body),
				got.Err)
		}

		s.setDown(false)
		n.Skip(365 * 24 * time.Hour)
		s.mu.Lock()
		s.asked = nil
		s.mu.Unlock()

		s.wantRange(file, 5, 10)
		s.wantRange(file, parts.Size, parts.Size+10)
		s.wantAsked(partsFrom(0, 1) + " if changed")
	})
}

func TestPurgeAppliesToParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		old, changed := versions()[0], versions()[1]

		s := newDownloadSite(t, n, 64<<20)
		s.wantRange(old, 0, 3*parts.Size)
		s.wantAsked(partsFrom(0, 4))
		s.awaitStores(5)

		s.Purges.Purge(t.Context(), purge.Request{URLs: []string{longFile}, Soft: true})
		s.wantRange(old, 0, parts.Size)
		s.wantAsked(partsFrom(0, 2) + " if changed")

		s.publish(changed, "Etag", `"1"`) // only the purge tells
		s.Purges.Purge(t.Context(), purge.Request{URLs: []string{longFile}})
		s.wantRange(changed, 0, 10)
		s.wantRange(changed, parts.Size, 3*parts.Size)
		s.wantAsked(partsFrom(0, 1), partsFrom(1, 4))
	})
}

func TestPartsOfOneVariantAreNotGivenToAnother(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newDownloadSite(t, n, 64<<20)

		for round := range 2 {
			for i, team := range []string{"a", "b"} {
				s.publish(versions()[i], "Etag", `"1"`, "Vary", "X-Team")
				s.wantRange(versions()[i], round, 10, "X-Team", team)
			}
		}
		s.wantAsked(partsFrom(0, 1), partsFrom(0, 1))
	})
}

func TestPrivateRangeIsNotStoredAsAPart(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		public, private := versions()[0], versions()[1]

		s := newDownloadSite(t, n, 64<<20)
		s.wantRange(public, 0, 10)

		s.publish(private, "Etag", `"1"`, "Cache-Control", "private")
		s.wantRange(private, parts.Size, parts.Size+10, "Cookie", "user=a")

		s.publish(public, "Etag", `"1"`)
		s.wantRange(public, parts.Size, parts.Size+10)
	})
}

func TestOtherVersionInIfRangeCostsOneFurtherRequest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20), versions()[0]

		got := s.Get(longFile, "Range", "bytes=0-9", "If-Range", `"0"`)
		if got.Err != nil || got.Body != string(file) {
			t.Errorf("%d bytes that are not the file, %v", len(got.Body), got.Err)
		}
		s.wantAsked(partsFrom(0, 1), fmt.Sprintf("bytes=%d-%d", parts.Size, len(file)-1))
	})
}

func TestOpenRangeIsValidatedUnlessTheFileIsWhole(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20), versions()[0][:3*parts.Size]
		s.publish(file, "Etag", `"1"`)
		rest := fmt.Sprintf("bytes=%d-", parts.Size)

		s.Get(longFile, "Range", rest)
		s.awaitStores(3)
		s.Get(longFile, "Range", rest)
		s.wantAsked(rest, rest+" if changed")

		s.wantRange(file, 0, 10)
		time.Sleep(time.Second)
		s.Get(longFile, "Range", rest)
		s.wantAsked(partsFrom(0, 1))
	})
}

func TestSeveralRangesArePassedOnUnlessTheFileIsWhole(t *testing.T) {
	field := "bytes=0-9"
	for i := 1; i < 20; i++ {
		field += fmt.Sprintf(",%d-%d", i*10_000, i*10_000+9)
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s, file := newDownloadSite(t, n, 64<<20), versions()[0][:2*parts.Size]
		s.publish(file, "Etag", `"1"`)

		for part, want := range [][]string{{partsFrom(0, 1), field}, {partsFrom(1, 2)}} {
			s.wantRange(file, part*parts.Size, part*parts.Size+9)
			time.Sleep(time.Second)

			if got := s.Get(longFile, "Range", field); strings.Count(got.Body, "Content-Range") != 20 {
				t.Errorf("with %d stored parts: got %v, want 20 ranges", part+1, got)
			}
			s.wantAsked(want...)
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
