package traffichistory

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/observe"
)

// network connects stores without sockets. The node "other" responds without samples.
type network struct{ nodes sync.Map }

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if s, ok := n.nodes.Load(r.Host); ok {
		s.(*Store).ServeHTTP(w, r)
	} else {
		io.WriteString(w, `{"node": "other", "region": "asia"}`)
	}
	return w.Result(), nil
}

// start runs a node with 10 requests a second: 8 hits and 1 error, all between 1 and 2 ms.
func (n *network) start(t *testing.T, node, state string) (s *Store, stop func()) {
	name, _, _ := strings.Cut(node, "-")
	begin := time.Now()
	s = New(Config{Node: node, Region: region.Name(name), State: state, Transport: n,
		Totals: func() observe.Totals {
			k := uint64(time.Since(begin).Seconds())
			return observe.Totals{Requests: 10 * k, API: 10 * k, Hits: 8 * k, Errors: k,
				Durations: observe.Durations{4: 10 * k}}
		},
		Peers: func() []string {
			urls := []string{"http://other"}
			for other := range n.nodes.Range {
				if other != node {
					urls = append(urls, fmt.Sprint("http://", other))
				}
			}
			return urls
		}})
	n.nodes.Store(node, s)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	stop = func() { n.nodes.CompareAndDelete(node, s); cancel(); running.Wait() }
	t.Cleanup(stop)
	return s, stop
}

func endsWith(t *testing.T, values []*float64, want string) {
	t.Helper()
	if got, _ := json.Marshal(values); !strings.HasSuffix(string(got), ","+want+"]") {
		t.Errorf("%s, want the end %s", got, want)
	}
}

func TestHistoryOutlivesARegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var n network
		_, stop1 := n.start(t, "asia-1", "")
		_, stop2 := n.start(t, "asia-2", "")
		europe, _ := n.start(t, "europe-1", "")
		time.Sleep(12 * time.Second)
		asia := europe.Report("").Regions[0]
		endsWith(t, asia.Rate, "null,20,20")
		endsWith(t, asia.HitRatio, "null,0.8,0.8")
		endsWith(t, asia.ErrorRatio, "null,0.1,0.1")
		endsWith(t, asia.P50, "null,1.5,1.5")
		stop1()
		time.Sleep(5 * time.Second)
		endsWith(t, europe.Report("5m").Regions[0].Rate, "null,20,20,null") // asia-1 may only be late
		endsWith(t, europe.Report("1h").Regions[0].Rate, "null,20")
		stop2()
		time.Sleep(105 * time.Second)
		back, _ := n.start(t, "asia-3", "")
		time.Sleep(3 * time.Minute)
		for _, s := range []*Store{europe, back} {
			endsWith(t, s.Report("1h").Regions[0].Requests, "null,250,null,580,600,600")
			endsWith(t, s.Report("1h").Regions[1].Rate, "null,10,10,10,10,10")
		}
	})
}

func TestOverlappingRestartLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var n network
		state := t.TempDir()
		file, oneTick := filepath.Join(state, "history.json.gz"), time.Now()
		os.WriteFile(file, []byte("damaged"), 0o600)
		os.Chtimes(file, oneTick, oneTick)

		_, stop := n.start(t, "asia-1", state)
		time.Sleep(11 * time.Second)
		next, _ := n.start(t, "asia-1", state)
		time.Sleep(2 * time.Second)
		stop()
		os.Chtimes(file, oneTick, oneTick)

		time.Sleep(9 * time.Second)
		endsWith(t, next.Report("5m").Regions[0].Requests, "null,50,50,70,50")
	})
}

func idle() *Store {
	return New(Config{Node: "asia-1", Region: "asia", Totals: func() observe.Totals { return observe.Totals{} }})
}

func runText(node int, from, to int64) string {
	return fmt.Sprintf(`{"node":"n%d","region":"asia","started":1,"samples":[[{"from":%d,"to":%d,"counts":[1]}]]}`+"\n",
		node, from, to)
}

func TestMemoryIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, now := idle(), time.Now().UnixMilli()
		var many strings.Builder
		for i := range maxRuns + 10 {
			many.WriteString(runText(i, now-1, now))
		}
		if err := s.merge(strings.NewReader(many.String())); err != nil || len(s.runs) != maxRuns {
			t.Errorf("%d runs, %v", len(s.runs), err)
		}
		for range 26 * 12 {
			time.Sleep(5 * time.Minute)
			s.record(time.Now().UnixMilli())
		}
		if len(s.runs) != 1 || s.runs[s.own].size() != 2+13+73+73 || s.Report("").Range != "6h" {
			t.Errorf("%d runs, %d samples, range %s", len(s.runs), s.runs[s.own].size(), s.Report("").Range)
		}
	})
}

func TestQueries(t *testing.T) {
	for query, want := range map[string]string{"": `200 {"range":"5m"`, "range=24h": `200 {"range":"24h"`,
		"range=2h": `400 {"error":"range is unknown; write 5m`, "samples=x": `400 {"error":"samples`} {
		w := httptest.NewRecorder()
		idle().ServeHTTP(w, httptest.NewRequest("GET", "/?"+query, nil))
		if got := fmt.Sprint(w.Code, w.Body); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", query, got)
		}
	}
}

// Whatever a node sends, every report can be encoded.
func FuzzMerge(f *testing.F) {
	const past = 946684790000 // shortly before synctest's clock starts
	f.Add(runText(1, past-5000, past) + runText(2, past, past) + runText(3, -1<<63, 1<<63-1) + "{}")
	f.Fuzz(func(t *testing.T, text string) {
		synctest.Test(t, func(t *testing.T) {
			s := idle()
			s.merge(strings.NewReader(text))
			for _, r := range Ranges() {
				if _, err := json.Marshal(s.Report(r.Name)); err != nil {
					t.Error(err)
				}
			}
		})
	})
}

// countingNetwork counts the fetches of recent samples.
type countingNetwork struct {
	network
	fetches atomic.Int64
}

func (n *countingNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Query().Get("samples") != "all" {
		n.fetches.Add(1)
	}
	return n.network.RoundTrip(r)
}

func TestOnlyAnIdleNetworkCopiesRarely(t *testing.T) {
	for _, c := range []struct {
		read, traffic bool
		want          int64
	}{{want: 2}, {read: true, want: 10}, {traffic: true, want: 10}} {
		synctest.Test(t, func(t *testing.T) {
			var n countingNetwork
			n.nodes.Store("asia-1", idle())
			if c.traffic {
				n.start(t, "asia-1", "")
			}

			s := New(Config{Node: "europe-1", Region: "europe", Transport: &n, Totals: idle().cfg.Totals,
				Peers: func() []string { return []string{"http://asia-1"} }})
			go s.Run(t.Context())
			time.Sleep(time.Minute)

			if c.read {
				s.Report("")
			}
			n.fetches.Store(0)
			time.Sleep(10 * sampleEvery)
			if got := n.fetches.Load(); got != c.want {
				t.Errorf("%+v: %d fetches in ten steps", c, got)
			}
		})
	}
}
