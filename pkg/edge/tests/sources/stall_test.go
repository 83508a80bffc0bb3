package sources_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

const (
	stallTimeout = 10 * time.Second // timeouts.body
	stallPath    = "/thing/x"
)

// stalling describes the body of two origins. The first one pauses in each of its responses.
type stalling struct {
	length, sent int
	framing      string // "length", "chunks" or "gzip"
	fields       []string
	pause        time.Duration // zero means for ever
	drips        bool          // the pause comes before each further byte
	disk         bool
	catalogued   bool
}

// stallScene has nodes on a line in front of those origins.
type stallScene struct {
	*rig.Network
	stalling
	text []byte
}

func (n *stallScene) start(t *testing.T, nodes []string) {
	edgetest.StartLine(t, n.Network, func(c *rig.Config) {
		c.BodyTimeout = stallTimeout
		c.Origins = append(c.Origins, rig.URL("standby"))
		if !n.catalogued {
			rig.NoCatalogue(c)
		}
		if n.disk {
			c.Tiers.Disk = edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Synchronous: true})
		}
	}, nodes...)

	n.Origin("origin", n.serveText)
	n.Origin("standby", n.serveText)
	for _, name := range nodes {
		n.Node(name).SeeStatus("standby", edgetest.Measured(health.Serving, edgetest.LineDistance(name, 0)))
	}
	placeOrigins(n.Network, 0)
}

func (n *stallScene) fetches() int { return n.Server("origin").Count() + n.Server("standby").Count() }

func (n *stallScene) serveText(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("Cache-Control", "max-age=3600")
	for i := 0; i < len(n.fields); i += 2 {
		w.Header().Set(n.fields[i], n.fields[i+1])
	}

	if r.Host == "standby" {
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(n.text))
		return
	}

	text, out := n.text, io.Writer(w)
	status := http.StatusOK
	var first, last int
	if _, err := fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &first, &last); err == nil && n.disk {
		text = text[first : last+1]
		w.Header().Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", first, last, n.length))
		w.Header().Set("Content-Length", strconv.Itoa(len(text)))
		status = http.StatusPartialContent
	}

	switch n.framing {
	case "length":
		w.Header().Set("Content-Length", strconv.Itoa(len(text)))
	case "gzip":
		w.Header().Set("Content-Encoding", "gzip")
		w.Header().Set("Vary", "Accept-Encoding")
		z, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
		defer z.Close()
		out = flushedGzip{z}
	}
	w.WriteHeader(status)

	for piece := n.sent; len(text) > 0; {
		if piece > 0 {
			out.Write(text[:piece])
		}
		text = text[piece:]
		http.NewResponseController(w).Flush()
		if len(text) > 0 {
			rig.Pause(r, cmp.Or(n.pause, edgetest.Forever))
		}

		piece = len(text)
		if n.drips {
			piece = 1
		}
	}
}

type flushedGzip struct{ *gzip.Writer }

func (z flushedGzip) Write(p []byte) (int, error) {
	defer z.Flush()
	return z.Writer.Write(p)
}

// stallClient is a request that never gives up.
type stallClient struct {
	want  []byte
	ended <-chan *rig.Response
	state string
}

// ask starts a client of the whole text, or of the bytes from span[0] to span[1].
func (n *stallScene) ask(node string, span ...int) *stallClient {
	c := &stallClient{want: n.text, state: "waiting"}

	client := n.Node(node).From(edgetest.Outsider)
	r := client.NewRequest("GET", stallPath, nil)
	if span != nil {
		c.want = n.text[span[0] : span[1]+1]
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", span[0], span[1]))
	}

	c.ended = client.Start(r)
	return c
}

// expect lets some time pass, and checks the client's state.
func (c *stallClient) expect(t *testing.T, who string, after time.Duration, want string) {
	t.Helper()
	synctest.Sleep(after)

	select {
	case w := <-c.ended:
		switch {
		case w.Err != nil:
			c.state = "cut"
		case w.Body == string(c.want):
			c.state = "complete"
		default:
			c.state = w.String()
		}
	default:
	}
	if c.state != want {
		t.Errorf("%s, %s later: %s, want %s", who, after, c.state, want)
	}
}

// withStalls runs a test in such a scene.
func withStalls(t *testing.T, name string, s stalling, nodes []string, test func(*testing.T, *stallScene)) {
	rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
		scene := &stallScene{Network: n, stalling: s, text: edgetest.LongText()[:s.length]}
		scene.start(t, nodes)
		test(t, scene)
	})
}

var oneNode = []string{"europe-1"}

func TestSilentBodyTakesNoNewReaders(t *testing.T) {
	race.SkipCostly(t)

	for _, nodes := range [][]string{oneNode, {"europe-1", "europe-2"}, {"europe-1", "asia-1"}} {
		for name, s := range map[string]stalling{
			"length":           {length: 2 << 20, sent: 3 << 19, framing: "length"},
			"chunks":           {length: 2 << 20, sent: 3 << 19, framing: "chunks"},
			"gzip":             {length: 2 << 20, sent: 3 << 19, framing: "gzip", catalogued: true},
			"short":            {length: 2000, sent: 1000, framing: "chunks"},
			"chunks in a file": {length: store.MaxBody + 2<<20, sent: store.MaxBody + 1<<20, framing: "chunks", disk: true},
		} {
			if s.disk && len(nodes) > 1 {
				continue
			}

			withStalls(t, fmt.Sprint(name, nodes), s, nodes, func(t *testing.T, n *stallScene) {
				var early, late []*stallClient
				for _, node := range nodes {
					early = append(early, n.ask(node))
				}

				time.Sleep(stallTimeout + 2*time.Second)
				for _, node := range nodes {
					late = append(late, n.ask(node), n.ask(node))
				}

				for _, c := range late {
					c.expect(t, "a later client", time.Second, "complete")
				}
				for _, c := range early {
					c.expect(t, "a client of the overtaken download", time.Second, "cut")
				}
				if got := n.fetches(); got != 2 {
					t.Errorf("the origins got %d requests, want 2", got)
				}
			})
		}
	}
}

func TestReadersOfASilentBody(t *testing.T) {
	table := stalling{length: 2000, sent: 1000, framing: "chunks"}

	withStalls(t, "wait 10 minutes", table, oneNode, func(t *testing.T, n *stallScene) {
		c := n.ask("europe-1")
		c.expect(t, "the client", 10*time.Minute-time.Second, "waiting")
		c.expect(t, "the client", 2*time.Second, "cut")
	})

	withStalls(t, "are cut when the origin is down", table, oneNode, func(t *testing.T, n *stallScene) {
		c := n.ask("europe-1")
		c.expect(t, "the client", time.Minute, "waiting")

		n.Node("europe-1").SeeStatus("origin", edgetest.Measured(health.Unreachable, 1))
		c.expect(t, "the client", time.Second, "cut")
	})

	tagged := table
	tagged.fields = []string{"Etag", `"1"`}
	withStalls(t, "get the rest from the standby", tagged, oneNode, func(t *testing.T, n *stallScene) {
		c := n.ask("europe-1")
		c.expect(t, "the client", time.Minute, "waiting")

		n.ask("europe-1")
		c.expect(t, "the client", 2*time.Second, "complete")
	})

	slow := table
	slow.pause = time.Minute
	withStalls(t, "outlast a fetch that gets no further", slow, oneNode, func(t *testing.T, n *stallScene) {
		n.Server("standby").Kill()

		first := n.ask("europe-1")
		first.expect(t, "the first client", 2*stallTimeout, "waiting")

		n.ask("europe-1")
		first.expect(t, "the first client", time.Minute, "complete")
	})

	long := stalling{length: 2 << 20, sent: 3 << 19, framing: "length"}
	withStalls(t, "are not kept waiting by further readers", long, oneNode, func(t *testing.T, n *stallScene) {
		first := n.ask("europe-1")
		first.expect(t, "the first client", stallTimeout-time.Second, "waiting")

		n.ask("europe-1")
		first.expect(t, "the first client", 2*time.Second, "cut")
	})
}

func TestClientThatHasGotNothingLeavesASilentBody(t *testing.T) {
	const file = store.MaxBody + 2<<20
	tagged := []string{"Etag", `"1"`}

	for name, c := range map[string]struct {
		stalling
		first, second []int // their ranges
	}{
		"no byte has come": {stalling: stalling{length: 2000, framing: "chunks"}},
		"a short body":     {stalling: stalling{length: 2000, sent: 1000, framing: "length"}},
		"a range":          {stalling{length: 2000, sent: 1000, framing: "chunks", catalogued: true}, nil, []int{5, 1500}},
		"a range of a file": {stalling{length: file, sent: 1 << 20, framing: "length", disk: true},
			nil, []int{2 << 20, 3 << 20}},
		"the parts of a file": {stalling{length: file, framing: "length", disk: true, fields: tagged},
			[]int{0, 9}, []int{5, fileparts.Size}},
	} {
		withStalls(t, name, c.stalling, oneNode, func(t *testing.T, n *stallScene) {
			n.ask("europe-1", c.first...)
			time.Sleep(stallTimeout - time.Second)

			n.ask("europe-1", c.second...).expect(t, "the second client", 3*time.Second, "complete")
		})
	}
}

func TestDrippingBodyIsNotCut(t *testing.T) {
	race.SkipCostly(t)

	const length, drops = 2 << 20, 100

	for _, framing := range []string{"length", "chunks", "gzip"} {
		s := stalling{length: length, sent: length - drops, framing: framing, pause: stallTimeout - time.Second, drips: true}

		withStalls(t, framing, s, oneNode, func(t *testing.T, n *stallScene) {
			first := n.ask("europe-1")
			first.expect(t, "the first client", 11*time.Minute, "waiting")

			second := n.ask("europe-1")
			first.expect(t, "the first client", 5*time.Minute, "complete")
			second.expect(t, "the second client", 0, "complete")

			if got := n.fetches(); got != 1 {
				t.Errorf("the origins got %d requests, want 1", got)
			}
		})
	}
}

func TestSilentStreamIsNotCut(t *testing.T) {
	for _, fields := range [][]string{{"Content-Type", "text/event-stream"}, {"Cache-Control", "no-store"}} {
		s := stalling{length: 2000, sent: 1000, framing: "chunks", fields: fields, pause: time.Hour}

		withStalls(t, fields[1], s, oneNode, func(t *testing.T, n *stallScene) {
			n.Node("europe-1").StopBackground()
			n.ask("europe-1").expect(t, "the client", time.Hour+time.Second, "complete")
		})
	}
}
