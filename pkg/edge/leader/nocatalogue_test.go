package leader_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// reply is a server's response to each poll. The status 0 refuses the connection.
type reply struct {
	status       int
	header, body string
}

type pollCounter struct {
	reply atomic.Pointer[reply]
	polls atomic.Int64
}

func (s *pollCounter) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	s.polls.Add(1)

	r := s.reply.Load()
	if r.header != "" {
		w.Header().Set(r.header, "1")
	}
	w.WriteHeader(r.status)
	io.WriteString(w, r.body)
}

func TestServerWithoutCatalogue(t *testing.T) {
	for name, c := range map[string]struct {
		reply           reply
		absent, metered bool
	}{
		"Ensembl":               {reply{404, "X-RateLimit-Limit", `{"error":"page not found"}`}, true, true},
		"over the limit":        {reply{429, "X-RateLimit-Limit", "Too many requests"}, true, true},
		"an archive's redirect": {reply{301, "Location", ""}, true, false},
		"a page for every path": {reply{200, "", "<html>"}, true, false},
		"an origin is down":     {reply{}, false, false},
		"an origin is starting": {reply{503, "", ""}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				var server pollCounter
				var log logtest.Buffer
				server.reply.Store(&c.reply)

				api := n.Host("api")
				if c.reply.status != 0 {
					api.Serve(&server)
				}

				origins := func() []fetch.Source {
					return []fetch.Source{{Kind: fetch.Origin, Name: "api", URL: &url.URL{Scheme: "http", Host: "api"}}}
				}
				keeper := leader.New(leader.Config{
					Logger: slog.New(slog.NewTextHandler(&log, nil)), Now: time.Now,
					Settings: func() leader.Settings { return leader.Settings{} },
					Fetcher:  fetch.New(fetch.Config{Node: "test", Transport: n.Host("edge").Transport()}),
					Origins:  origins, Reachable: origins, Peers: func() []fetch.Source { return nil },
					Promotion: func() []byte { return nil }, Changed: func() {}, RolesChanged: func() {},
				})

				ctx, stop := context.WithCancel(t.Context())
				defer stop()
				go keeper.Run(ctx)
				if testing.Short() && !c.absent { // such a server is polled far more often
					time.Sleep(5 * time.Minute)
				} else {
					time.Sleep(time.Hour)
				}

				view := keeper.View()
				warned := strings.Contains(fmt.Sprint(view.Problems()), "origin serve --upstream api")
				logged := strings.Count(log.String(), "caches nothing") == 1
				if warned != c.absent || logged != c.absent || view.Metered("api") != c.metered {
					t.Errorf("warnings %q, metered %v, log %s", view.Problems(), view.Metered("api"), log.String())
				}
				if c.absent && server.polls.Load() > 150 {
					t.Errorf("%d polls in an hour", server.polls.Load())
				}

				server.reply.Store(&reply{status: 200, body: string(text(t, "115"))})
				if c.reply.status == 0 {
					api.Serve(&server)
				}

				time.Sleep(time.Second)
				if c.absent {
					time.Sleep(time.Minute)
				}

				view = keeper.View()
				if view.Current == nil || len(view.Problems()) > 0 || view.Metered("api") {
					t.Errorf("with a catalogue: in use %v, warnings %q", view.Current != nil, view.Problems())
				}
			})
		})
	}
}
