package purges_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// Age does not count the time that a response takes to reach the edge.
func TestPurgedResponseOfAnOriginCacheArrivesLate(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgeWithShortLog(n, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=600")
			if r.Header.Get("Cache-Control") == "no-cache" {
				io.WriteString(w, "new")
				return
			}

			w.Header().Set("Age", "1")
			io.WriteString(w, "old")
			time.Sleep(10 * time.Second)
		})

		edgetest.MustPurge(t, e, purge.Request{All: true})
		if got := e.Get("/a").Body; got != "new" {
			t.Errorf("got %q", got)
		}
	})
}

// changingServer answers a GET and a batch of x with its edition at the start of the request.
type changingServer struct {
	edition atomic.Int32
	failing atomic.Bool
	delay   time.Duration
}

func (c *changingServer) respond(r standin.Request) *standin.Fault {
	if !strings.HasPrefix(r.Path, "/thing") {
		return nil
	}
	if c.failing.Load() {
		return standin.ServiceUnavailable
	}

	body := fmt.Sprintf(`{"x":{"id":"x","edition":%d}}`, c.edition.Load())
	time.Sleep(c.delay)
	return &standin.Fault{Status: http.StatusOK, ContentType: apispec.JSON, Body: body}
}

// requestsForX return the body of a response.
var requestsForX = map[string]func(*rig.Edge) string{
	"GET": func(e *rig.Edge) string { return e.Get("/thing/x").Body },
	"POST": func(e *rig.Edge) string {
		return e.Post("/thing", `{"ids":["x"]}`).Body
	},
}

func TestPurgeOvertakesAFetchOfAMirror(t *testing.T) {
	for method, request := range requestsForX {
		server := &changingServer{delay: 5 * time.Second}

		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.BeforeMirror(t, n, standin.Config{Hook: server.respond}, false)
			go request(e)
			time.Sleep(time.Second)

			server.edition.Store(1)
			edgetest.MustPurge(t, e, purge.Request{All: true})

			if got := request(e); !strings.Contains(got, `"edition":1`) {
				t.Errorf("%s: got %s", method, got)
			}
		})
	}
}

// The fetch that is overtaken here is itself the result of a purge.
func TestSecondPurgeOvertakesAFetchOfAMirror(t *testing.T) {
	for method, request := range requestsForX {
		server := &changingServer{delay: 5 * time.Second}

		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.BeforeMirror(t, n, standin.Config{Hook: server.respond}, false)
			request(e)

			server.edition.Store(1)
			edgetest.MustPurge(t, e, purge.Request{All: true})
			go request(e)
			time.Sleep(time.Second)

			server.edition.Store(2)
			edgetest.MustPurge(t, e, purge.Request{All: true})

			if got := request(e); !strings.Contains(got, `"edition":2`) {
				t.Errorf("%s: got %s", method, got)
			}
		})
	}
}

// If the mirror sent its old copy during an outage, the edge would store that as fresh.
func TestSoftPurgeOutlastsAnOutageBehindAMirror(t *testing.T) {
	for method, request := range requestsForX {
		server := &changingServer{}

		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.BeforeMirror(t, n, standin.Config{Hook: server.respond}, false)
			request(e)
			server.edition.Store(1)
			server.failing.Store(true)
			edgetest.MustPurge(t, e, purge.Request{All: true, Soft: true})

			if got := request(e); !strings.Contains(got, `"edition":0`) {
				t.Errorf("%s: during the outage, got %s", method, got)
			}

			server.failing.Store(false)
			time.Sleep(10 * time.Second)
			if got := request(e); !strings.Contains(got, `"edition":1`) {
				t.Errorf("%s: after the outage, got %s", method, got)
			}
		})
	}
}

// dropStoredResponses makes an edge read a damaged purge log, as it may at a restart.
func dropStoredResponses(t *testing.T, e *rig.Edge) {
	t.Helper()

	folder := purge.Folder(t.TempDir())
	err := folder.Save(t.Context(), "purges-recent", []byte("damaged"))
	if err != nil {
		t.Fatal(err)
	}

	log := e.Purges.Log()
	before := log.Position().Stamp()

	purge.OpenArchive(t.Context(), purge.ArchiveConfig{Log: log, Folder: folder, Logger: slog.New(slog.DiscardHandler)})
	if log.Check(before, purge.Subject{Target: "/thing/x"}) != purge.Hard {
		t.Fatal("the edge has kept its responses")
	}
}

// A node that drops its responses must neither forget an operator's purge nor invent one.
func TestDamagedPurgeLogDuringAnOutageBehindAMirror(t *testing.T) {
	tests := []struct {
		method string
		purged bool
	}{{"GET", true}, {"GET", false}, {"POST", true}, {"POST", false}}

	for _, test := range tests {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			server, request := &changingServer{}, requestsForX[test.method]

			rig.Run(t, func(t *testing.T, n *rig.Network) {
				e := edgetest.BeforeMirror(t, n, standin.Config{Hook: server.respond}, false)
				request(e)
				server.failing.Store(true)

				if test.purged {
					edgetest.MustPurge(t, e, purge.Request{Prefixes: []string{"/thing"}})
				}
				dropStoredResponses(t, e)

				got := request(e)
				gotOldCopy := strings.Contains(got, `"edition":0`)
				if gotOldCopy == test.purged {
					t.Errorf("got %s", got)
				}
			})
		})
	}
}

func TestPurgeHoldsForRequestsThatBypassTheCache(t *testing.T) {
	for name, c := range map[string]struct {
		method string
		fields []string
	}{
		"HEAD":           {"HEAD", nil},
		"several ranges": {"GET", []string{"Range", "bytes=0-0,2-2"}},
		"one range":      {"GET", []string{"Range", "bytes=0-1"}},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgeWithShortLog(n, func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", "max-age=600")
				w.Header().Set("Edition", "new")

				if r.Header.Get("Cache-Control") != "no-cache" { // from the origin's own cache
					w.Header().Set("Age", "60")
					w.Header().Set("Edition", "old")
				}
				http.ServeContent(w, r, "", time.Time{}, strings.NewReader("text"))
			})

			edgetest.MustPurge(t, e, purge.Request{All: true})
			if got := e.Do(c.method, "/a", "", c.fields...).Header.Get("Edition"); got != "new" {
				t.Errorf("%s: got the %s edition", name, got)
			}
		})
	}
}

func TestPurgeThatWouldLeaveAMirrorsAnswerFails(t *testing.T) {
	const refused, unconfirmed, confirmed = "refused", "unconfirmed", "confirmed"
	things := []string{"/thing"}

	for name, c := range map[string]struct {
		purge             purge.Request
		offline, forgets  bool
		ownData           bool
		want, alternative string
	}{
		"ID":            {purge: purge.Request{Tags: []string{"lookup", "ID:x"}}, want: refused, alternative: "--prefix"},
		"bare ID":       {purge: purge.Request{Tags: []string{"ENSG1"}}, want: refused, alternative: "--prefix"},
		"species":       {purge: purge.Request{Tags: []string{"species:human"}}, want: refused, alternative: "--all"},
		"only local":    {purge: purge.Request{Tags: []string{"species:My_virus"}}, want: confirmed},
		"partly local":  {purge: purge.Request{Tags: []string{"species:mus_musculus"}}, want: refused},
		"release":       {purge: purge.Request{Tags: []string{"release:1"}}, want: confirmed},
		"own data":      {purge: purge.Request{Tags: []string{"id:x"}}, ownData: true, forgets: true, want: confirmed},
		"prefix":        {purge: purge.Request{Prefixes: things}, want: confirmed},
		"no state":      {purge: purge.Request{Prefixes: things}, forgets: true, want: unconfirmed, alternative: "--state"},
		"all, no state": {purge: purge.Request{All: true}, forgets: true, want: unconfirmed, alternative: "--state"},
		"offline":       {purge: purge.Request{All: true}, offline: true, want: confirmed, alternative: "--url"},
		"offline, soft": {purge: purge.Request{Prefixes: things, Soft: true}, offline: true, want: confirmed,
			alternative: "--url"},
		"offline, soft URL": {purge: purge.Request{URLs: []string{"/thing/x"}, Soft: true}, offline: true, want: unconfirmed,
			alternative: "without --soft"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			catalogue := rig.Catalogue()
			catalogue.Offline = c.offline
			if !c.offline && !c.ownData {
				catalogue.Upstream = &apispec.Upstream{Host: "rest.example.org"}
				catalogue.LocalSpecies = []apispec.Species{{Name: "my_virus", OnlyLocal: true}, {Name: "mus_musculus"}}
			}
			n.Publish(catalogue)

			if !c.forgets {
				n.Configure(edgetest.SavingPurges(t))
			}
			receipt, err := n.Edge("europe-1").Purge(t.Context(), c.purge)

			got, advice := confirmed, strings.Join(receipt.Warnings, "\n")
			if err != nil {
				got, advice = refused, err.Error()
			} else if !receipt.Complete() {
				got = unconfirmed
			}
			if got != c.want || !strings.Contains(advice, c.alternative) {
				t.Errorf("the purge is %s with %q, want %s with %q", got, advice, c.want, c.alternative)
			}
		})
	}
}
