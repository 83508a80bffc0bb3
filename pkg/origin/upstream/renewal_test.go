package upstream

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

func TestHowLongAStoredResponseWaitsForItsRenewal(t *testing.T) {
	for directive, want := range map[string]time.Duration{"": 750 * time.Millisecond, "no-cache": 3 * time.Second} {
		for _, ids := range []string{"A", "A B"} {
			inLab(t, func(l *lab) {
				l.post("A B")
				time.Sleep(25 * time.Hour)
				l.delay.Store(int64(4 * time.Second))

				began, ask := time.Now(), l.post
				if ids == "A" {
					ask = l.lookUp
				}
				l.want(ask(ids, "Cache-Control", directive), "115")
				if waited := time.Since(began); waited != want {
					l.Errorf("%s with %q: waited %v, want %v", ids, directive, waited, want)
				}
			})
		}
	}
}

func TestMissWaitsTwentySecondsForTheMachinesToAgree(t *testing.T) {
	inLab(t, func(l *lab) {
		l.release.Store(116)
		l.lagging.Store(true)
		l.transport.CheckRelease(l.Context())
		l.transport.CheckRelease(l.Context())

		began := time.Now()
		wantFields(l.T, l.lookUp("A"), 429, "Retry-After", "5", header.Release, "115")
		if waited := time.Since(began).Round(time.Second); waited != 20*time.Second {
			l.Errorf("waited %v", waited)
		}
	})
}

func TestIdleMirrorChecksOnceAMinute(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		time.Sleep(5*time.Minute + 30*time.Second)
		if checks, pings := len(m.Log().Under(releasePath)), len(m.Log().Under(pingPath)); checks != 6 || pings != 5 {
			m.Errorf("%d checks of the release and %d pings", checks, pings)
		}
	})
}

func TestServerIsDownAfterThreePings(t *testing.T) {
	for failures, want := range map[int]bool{2: false, 3: true} {
		withMirror(t, standin.Config{}, nil, func(m *mirrored) {
			m.ResetLog()
			for range failures {
				m.FailNext(standin.BadGateway)
			}

			<-m.transport.sender.startCheck(m.transport.mirror.URL, 0)
			if pings := len(m.Log()); m.transport.Down() != want || pings != 3 {
				m.Errorf("%d failures: down is %v after %d pings", failures, m.transport.Down(), pings)
			}
		})
	}
}

func TestFailedPingIsNotHidden(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.SetState(standin.Unavailable)
		m.wantStatus(m.get(pingPath), 503)
		m.wantStatus(m.get(releasePath, "Accept", apispec.XML, "Content-Type", apispec.XML), 503)
		wantFields(m.T, m.get(releasePath), 200, "Cache-Control", "no-store")
	})
}

func TestChangeOfASpeciesReleaseIsAnnounced(t *testing.T) {
	var list atomic.Value
	list.Store("[115]")
	announced := make(chan Release, 9)

	adjust := func(c *Config) {
		c.Mirror.Changed = func(r Release) { announced <- r }
		changing(func(_ *http.Request, resp *http.Response) {
			resp.Header.Set(header.Release, "115")
			resp.Body = io.NopCloser(strings.NewReader(fmt.Sprintf(`{"releases":%s}`, list.Load())))
		})(c)
	}

	withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
		list.Store("[62,115]")
		for range 2 {
			synctest.Wait()
			m.transport.CheckRelease(m.Context())
		}
		if len(announced) != 2 || fmt.Sprint(<-announced, <-announced) != "{115  [none] 0} {115  [none 62] 0}" {
			m.Error("want the first release and one change")
		}
	})
}

func TestLabelsOfAJoinedBatch(t *testing.T) {
	label := changing(func(r *http.Request, resp *http.Response) {
		id := strings.TrimPrefix(r.URL.Path, "/lookup/id/")
		resp.Header.Set(header.Release, map[string]string{"A": "115", "B": "115", "C": "62", releasePath: "62"}[id])
		resp.Header.Set("Cache-Tag", "gene, id:"+id+", species:"+id)
	})

	withMirror(t, standin.Config{}, label, func(m *mirrored) {
		for _, id := range []string{"C", "A", "B"} {
			m.get("/lookup/id/" + id)
			time.Sleep(time.Second)
		}

		wantFields(m.T, m.post(batchEndpoints[0], "A B"), 200, header.Release, "115",
			"Cache-Tag", "gene, species:A, release:115, species:B")
		wantFields(m.T, m.post(batchEndpoints[0], "A C"), 200, header.Release, "62",
			"Cache-Tag", "gene, species:A, release:115, species:C, release:62")
		wantFields(m.T, m.post(batchEndpoints[0], "C A"), 200, header.Release, "62")
	})
}

func TestEdgeGetsTheServersFailureForAPart(t *testing.T) {
	failing := func(r standin.Request) *standin.Fault {
		return map[string]*standin.Fault{http.MethodPost: standin.BadGateway}[r.Method]
	}
	withMirror(t, standin.Config{Hook: failing}, nil, func(m *mirrored) {
		m.wantStatus(m.post(batchEndpoints[0], "A", header.Elements, elements.Part), 502)
	})
}

func TestUnchangedResponseIsRenewedWithoutItsBody(t *testing.T) {
	var revalidations atomic.Int32
	unchanged := changing(func(r *http.Request, resp *http.Response) {
		resp.Header.Set("ETag", `"v"`)
		if r.Header.Get("If-None-Match") == `"v"` {
			revalidations.Add(1)
			resp.StatusCode, resp.Body = 304, http.NoBody
		}
	})

	withMirror(t, standin.Config{}, unchanged, func(m *mirrored) {
		m.get("/xrefs/id/A")
		time.Sleep(time.Minute)
		m.wantResults(m.get("/xrefs/id/A", "Cache-Control", "no-cache"), 1)

		if age := m.get("/xrefs/id/A").Header().Get("Age"); age != "0" || revalidations.Load() != 1 {
			m.Errorf("the age is %s after %d revalidations", age, revalidations.Load())
		}
	})
}

func TestHeaderForTheServer(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.ResetLog()
		m.get("/sequence/id/A", "Content-Type", apispec.FASTA, "Cookie", "a=b", "User-Agent", "script")
		m.send(m.Context(), "POST", "/sequence/id", `{"ids":["A"]}`, "Accept", apispec.FASTA)

		for i, contentType := range []string{apispec.FASTA, apispec.JSON} {
			h := m.Log().Under("/sequence")[i].Header
			if h.Get("Accept") != apispec.FASTA || h.Get("Content-Type") != contentType || h.Get("Cookie") != "" ||
				h.Get("User-Agent") != "mirrornet" {
				m.Errorf("request %d has %v", i, h)
			}
		}
	})
}

func TestRangeOfALongBodyComesFromTheAPI(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ranges []string
		transport := newMirror(t, Config{Base: roundTrip(func(r *http.Request) (*http.Response, error) {
			ranges = append(ranges, r.Header.Get("Range"))
			resp := reply200(r)
			if r.Header.Get("Range") != "" {
				resp.StatusCode = 206
				return resp, nil
			}

			resp.ContentLength, resp.Body = httpcache.MaxBody+1, io.NopCloser(strings.NewReader(strings.Repeat(" ", 1<<16)))
			resp.Header.Set("Accept-Ranges", "bytes")
			return resp, nil
		})})

		f := frontOf(transport)
		w := f.request("GET", "/thing/x", "", "Range", "bytes=5-6")
		if w.Code != 206 || w.Body.String() != "{}" || fmt.Sprintf("%q", ranges) != `["" "bytes=5-6"]` {
			t.Errorf("%d %.20s after %q", w.Code, w.Body, ranges)
		}

		wantFields(t, f.request("HEAD", "/thing/y", ""), 200, "Content-Length", fmt.Sprint(httpcache.MaxBody+1))
	})
}
