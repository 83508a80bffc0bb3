package upstream

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

func TestParseRelease(t *testing.T) {
	const none, fails = "no releases", "an error"
	for _, c := range []struct {
		status           int
		name, data, body string
		want             string
	}{
		{200, "", "", `{"releases":[62,115,99]}`, "{115  [] 0}"},
		{200, "", "", `{"releases":[1,0,1.5]}`, "{1  [] 0}"},
		{200, "115", "sample", `{"releases":[0,62,115]}`, "{115 sample [none 62] 0}"},
		{200, "none", "", `{"releases":[0]}`, "{none  [] 0}"},
		{200, "", "", `{"releases":[0]}`, none},
		{404, "", "", ``, none},
		{400, "", "", `{"releases":[115]}`, fails},
		{200, "", "", `{"releases":[115],"error":"x"}`, fails},
	} {
		h := http.Header{header.Release: {c.name}, header.Data: {c.data}}
		release, err := ParseRelease(c.status, h, []byte(c.body))

		got := fmt.Sprint(release)
		if errors.Is(err, errNoReleases) {
			got = none
		} else if err != nil {
			got = fails
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestGenerationsOfASeriesOfAnswers(t *testing.T) {
	times := func(n int, answer string) string { return strings.Repeat(answer+" ", n) }
	for _, c := range []struct {
		answers string        // a star marks sample data
		every   time.Duration // between them
		want    string        // the release, its generation, and whether it is in doubt
	}{
		{times(5, "116"), 0, "115 0 true"},
		{times(6, "116"), 0, "116 1 false"},
		{times(6, "115*"), 0, "115sample 1 false"},
		{times(15, "114"), time.Second, "115 0 true"},
		{times(16, "114"), time.Second, "114 1 false"},
		{"116 " + times(11, "115"), time.Minute, "115 0 true"},
		{"116 " + times(12, "115"), time.Minute, "115 0 false"},
		{"116 115 " + times(11, "116"), time.Minute, "115 0 true"},
		{"116 115 " + times(12, "116"), time.Minute, "116 1 false"},

		// For two minutes after a switch, the old release makes the new responses suspect.
		{times(6, "116") + "115", 119 * time.Second, "116 2 true"},
		{times(6, "116") + "115", 120 * time.Second, "116 1 true"},
		{times(6, "116") + times(6, "117"), 0, "116 2 true"},
	} {
		state, now := knownRelease{Name: "115", known: true}, time.Unix(0, 0)
		for answer := range strings.FieldsSeq(c.answers) {
			release := Release{Name: answer[:3], Data: strings.Replace(answer[3:], "*", "sample", 1)}
			now = now.Add(c.every)
			state = state.after(release, now)
		}

		if got := fmt.Sprint(state.Name+state.Data, " ", state.Generation, state.inDoubt); got != c.want {
			t.Errorf("%s every %v: %s, want %s", c.answers, c.every, got, c.want)
		}
	}
}

// changing puts a change of each response between a mirror and its server.
func changing(change func(r *http.Request, resp *http.Response)) func(*Config) {
	return func(c *Config) {
		server := c.Base
		c.Base = roundTrip(func(r *http.Request) (*http.Response, error) {
			resp, err := server.RoundTrip(r)
			if err == nil {
				change(r, resp)
			}
			return resp, err
		})
	}
}

func TestServerWithoutReleases(t *testing.T) {
	for pinned, status := range map[string]int{"": 200, "115": 503} {
		adjust := func(c *Config) {
			c.Mirror.Pinned = pinned
			changing(func(r *http.Request, resp *http.Response) {
				if r.URL.Path == releasePath {
					resp.StatusCode = 404
				}
			})(c)
		}

		withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
			for range 3 {
				wantFields(m.T, m.get("/lookup/id/A"), status, header.Release, pinned)
				time.Sleep(10 * time.Second)
			}

			if pinned != "" && m.transport.OtherRelease() != apispec.NoRelease {
				m.Errorf("the other release is %q", m.transport.OtherRelease())
			}
			if pinned == "" && len(m.Log()) != 2 {
				m.Errorf("%d requests, want one check and A", len(m.Log()))
			}
		})
	}
}

func TestResponseOfAnUnlistedReleaseIsNotStored(t *testing.T) {
	label := changing(func(r *http.Request, resp *http.Response) {
		_, release, _ := strings.Cut(r.URL.Path, "/xrefs/id/")
		resp.Header.Set(header.Release, release)
		resp.Header.Set("Cache-Tag", "gene")
		if r.URL.Path == releasePath {
			resp.Header.Set(header.Release, "62") // the body lists 115 too
		}
	})

	withMirror(t, standin.Config{}, label, func(m *mirrored) {
		for release, requests := range map[string]int{"62": 1, "115": 1, "116": 2} {
			m.ResetLog()
			m.get("/xrefs/id/" + release)
			wantFields(m.T, m.get("/xrefs/id/"+release), 200, header.Release, release,
				"Cache-Tag", "gene, release:"+release)

			if m.dataRequests() != requests {
				m.Errorf("release %s: %d requests, want %d", release, m.dataRequests(), requests)
			}
		}
	})
}

func TestResponsesAreBriefAfterASwitch(t *testing.T) {
	inLab(t, func(l *lab) {
		var announced []string
		l.start(MirrorConfig{Changed: func(r Release) { announced = append(announced, r.Name) }})
		l.release.Store(116)
		l.transport.CheckRelease(l.Context())

		time.Sleep(119 * time.Second)
		wantFields(l.T, l.lookUp("A"), 200, "Cache-Control", "public, max-age=30, stale-if-error=604800")
		wantFields(l.T, l.lookUp("unknown"), 400, "Cache-Control", "public, max-age=300")

		time.Sleep(time.Second)
		wantFields(l.T, l.lookUp("B"), 200, "Cache-Control", "public, max-age=86400, stale-if-error=86400")

		l.transport.Close()
		if !slices.Equal(announced, []string{"115", "116"}) {
			l.Errorf("announced %v", announced)
		}
	})
}

func TestKeysSeparateReleaseDataAndGeneration(t *testing.T) {
	inLab(t, func(l *lab) {
		l.lookUp("A")
		for i, r := range []Release{{Name: "115"}, {Name: "116"}, {Name: "115", Data: "x"}, {Name: "115", Generation: 1}} {
			l.start(MirrorConfig{Release: r, Offline: true})
			if w := l.lookUp("A"); (w.Code == 200) != (i == 0) {
				l.Errorf("%+v: %d", r, w.Code)
			}
		}
	})
}

func TestMirrorIsDownWhileItsChecksFail(t *testing.T) {
	inLab(t, func(l *lab) {
		before := l.transport.Down()
		l.outage.Store("down")
		l.transport.CheckRelease(l.Context())
		time.Sleep(time.Minute)
		during := l.transport.Down()

		l.outage.Store("")
		l.start(MirrorConfig{Offline: true})
		if before || !during || !l.transport.Down() || l.transport.Status().State != apispec.UpstreamOffline {
			l.Errorf("down before: %v, during: %v, offline: %+v", before, during, l.transport.Status())
		}
	})
}

func TestOfflineMirrorNamesTenMissingElements(t *testing.T) {
	inLab(t, func(l *lab) {
		l.lookUp("A")
		l.start(MirrorConfig{Release: l.transport.Release(), Offline: true})

		const ten = " not in the mirror, which is offline: Z, 1, 2, 3, 4, 5, 6, 7, 8, 9"
		for ids, want := range map[string]string{
			"A Z 1 2 3 4 5 6 7 8 9":   `"10 of 11 elements are` + ten + ". ",
			"A Z 1 2 3 4 5 6 7 8 9 X": `"11 of 12 elements are` + ten + ", …. ",
		} {
			if w := l.post(ids); !strings.Contains(w.Body.String(), want) {
				l.Errorf("%s, want %s", w.Body, want)
			}
		}
	})
}

func TestBatchIsAsOldAsItsOldestElement(t *testing.T) {
	inLab(t, func(l *lab) {
		const status = "Cache-Status"
		wantFields(l.T, l.post("A B"), 200, "Age", "",
			status, `origin; fwd=uri-miss; stored; detail="elements: 0 store + 2 upstream"`)

		time.Sleep(100 * time.Second)
		wantFields(l.T, l.post("C A B"), 200, "Age", "100",
			status, `origin; fwd=partial; stored; detail="elements: 2 store + 1 upstream"`)

		time.Sleep(10 * time.Second)
		wantFields(l.T, l.post("A C"), 200, "Age", "110", status, `origin; hit; detail="elements: 2 store + 0 upstream"`)
		wantFields(l.T, l.post("C"), 200, "Age", "10")

		for _, mode := range []string{elements.Whole, elements.Part} {
			results, err := elements.Decode(l.post("A C D", header.Elements, mode).Body.Bytes(), 3)
			got := ""
			for _, r := range results {
				got += r.ID + r.Header.Get("Age") + " "
			}
			if err != nil || got != "A110 C10 D " {
				l.Errorf("%s: the ages are %s, %v", mode, got, err)
			}
		}

		// An absence expires before the results do.
		l.post("unknown")
		time.Sleep(301 * time.Second)
		wantFields(l.T, l.post("A unknown"), 200,
			status, `origin; fwd=partial; stored; detail="elements: 1 store + 1 upstream"`)
	})
}

func TestResultThatDiffersFromItsGetIsKeptApart(t *testing.T) {
	for _, c := range []struct {
		batchEndpoint
		ids, body string
		toEdge    int
	}{
		{batchEndpoint{"/variation/human", "ids"}, "A", `{"main":{"name":"main"}}`, 200},
		{batchEndpoint{"/variation/human", "ids"}, "A B", `{"main":{"name":"main"}}`, 204},
		{batchEndpoint{"/sequence/id", "ids"}, "A", `[{"query":"A"},{"query":"A"}]`, 200},
		{batchEndpoint{"/archive/id", "id"}, "A", `[{"id":"other"}]`, 204},
	} {
		var posts atomic.Int32
		hook := func(r standin.Request) *standin.Fault {
			if r.Method != http.MethodPost {
				return nil
			}
			posts.Add(1)
			return &standin.Fault{Status: 200, ContentType: apispec.JSON, Body: c.body}
		}

		withMirror(t, standin.Config{Hook: hook}, nil, func(m *mirrored) {
			for range 2 {
				if w := m.post(c.batchEndpoint, c.ids); w.Body.String() != c.body || posts.Load() != 1 {
					m.Errorf("%+v: %s after %d batches", c, w.Body, posts.Load())
				}
			}
			m.wantStatus(m.post(c.batchEndpoint, c.ids, header.Elements, elements.Part), c.toEdge)
			m.wantResults(m.get(c.path+"/A"), 1)
		})
	}
}

func TestWhatTheGetOfAnAbsentElementProves(t *testing.T) {
	for _, c := range []struct {
		get    standin.Fault
		ids    string
		status int
		stored bool
	}{
		{standin.Fault{Status: 404, Body: `{"error":"not found"}`}, "U", 200, true},
		{standin.Fault{Status: 200, Body: `[]`}, "U", 200, true},
		{standin.Fault{Status: 500, Body: `{}`}, "A U", 200, false},
		{standin.Fault{Status: 500, Body: `{}`}, "U", 503, false},
		{standin.Fault{Status: 502, Body: `{}`}, "A U", 503, false},
	} {
		c.get.ContentType = apispec.JSON
		hook := func(r standin.Request) *standin.Fault {
			return map[string]*standin.Fault{"/lookup/id/U": &c.get}[r.Path]
		}

		withMirror(t, standin.Config{Hook: hook}, nil, func(m *mirrored) {
			w := m.post(batchEndpoints[0], c.ids)
			if stored := w.Header().Get("Cache-Control") != "no-store"; w.Code != c.status || stored != c.stored {
				m.Errorf("%+v: %d %v", c, w.Code, w.Header())
			}
		})
	}
}

func TestClientCannotEmptyAMirror(t *testing.T) {
	lasting := changing(func(_ *http.Request, resp *http.Response) {
		resp.Header.Set("Cache-Control", "max-age=60")
		resp.Header.Del("Vary")
	})
	withMirror(t, standin.Config{}, lasting, func(m *mirrored) {
		m.get("/file")
		m.wantStatus(m.send(m.Context(), "DELETE", "/file", ""), 200)
		m.get("/file")
		if m.dataRequests() != 2 {
			m.Errorf("%d requests", m.dataRequests())
		}
	})
}

func TestCombinedGETsAreCounted(t *testing.T) {
	for _, off := range []bool{false, true} {
		withMirror(t, standin.Config{}, func(c *Config) { c.NoCombine = off }, func(m *mirrored) {
			var clients sync.WaitGroup
			responses := make([]*httptest.ResponseRecorder, 5)
			for i := range responses {
				clients.Go(func() { responses[i] = m.get(fmt.Sprint("/lookup/id/G", i)) })
			}
			clients.Wait()

			for i, w := range responses {
				named := strings.HasPrefix(w.Body.String(), fmt.Sprintf(`{"id":"G%d"`, i))
				if !named || strings.Contains(w.Header().Get("Cache-Status"), "combined") == off {
					m.Errorf("%v %s", w.Header(), w.Body)
				}
			}
			if n := m.transport.QueueStats().Combined; n != map[bool]uint64{false: 5}[off] {
				m.Errorf("NoCombine is %v, and %d GETs were combined", off, n)
			}
		})
	}
}
