package keys

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/biomart"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

const (
	martService = martquery.ServicePath
	plainText   = "text/plain; charset=utf-8"
)

// longResult does not fit in an edge's memory tier.
var longResult = sync.OnceValue(func() []byte { return bytes.Repeat([]byte("ENSG00000157764\n"), store.MaxBody/15) })

// martWithFaults is the real module, with three further datasets: long, broken and unreachable.
func martWithFaults() ensembl.Module {
	m := biomart.Module()

	for i, e := range m.Endpoints {
		m.Endpoints[i].Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
			names := func(dataset string) bool { return bytes.Contains(c.Body["query"], []byte(`\"`+dataset+`\"`)) }
			write := func(_ context.Context, w io.Writer) error {
				if names("broken") {
					w.Write(longResult()[:2<<20])
					return errors.New("the database has failed")
				}
				_, err := w.Write(longResult())
				return err
			}

			switch {
			case names("unreachable"):
				return ensembl.Answer{}, genomedb.ErrUnavailable
			case names("long"), names("broken"):
				return ensembl.Answer{Stream: &ensembl.Stream{Length: -1, Write: write}}, nil
			}
			return e.Handle(ctx, c)
		}
	}
	return m
}

// martNetwork has two edges in europe and one in asia, each with a fast path and a disk. Every client is nearest to
// asia, and scripts are redirected. The datasets default and e1 have the same origin.
type martNetwork struct {
	t       *testing.T
	origin  string
	edges   []string     // base URLs; the last is in asia
	fetches atomic.Int64 // requests below /biomart that have reached the origin
}

func newMartNetwork(t *testing.T, h http.Handler) *martNetwork {
	n := &martNetwork{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/biomart") {
			n.fetches.Add(1)
		}
		h.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	n.origin = server.URL
	source, _ := url.Parse(server.URL)

	home, _ := europe(t).Region("europe")
	asia := home
	asia.Name, asia.URL, asia.Host, asia.Country = "asia", "http://asia.test", "asia.test", "JP"

	e1 := region.Dataset{Name: "e1", Hostnames: []string{"e1.rest.test"}, Origins: []region.Origin{{URL: source}}}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "asia",
		Navigation: "redirect", API: "redirect", Datasets: []region.Dataset{e1}}, home, asia)
	must(t, err)

	// The origin seems far away, which keeps timeouts generous.
	view := &health.View{Status: map[string]health.TargetStatus{
		"origin " + server.URL: {State: health.Serving, RTT: 8 * time.Second}}}
	var members []edge.Member
	var servers []*httptest.Server

	for i, name := range []region.Name{"europe", "europe", "asia"} {
		servers = append(servers, httptest.NewUnstartedServer(nil))
		n.edges = append(n.edges, "http://"+servers[i].Listener.Addr().String())
		members = append(members, edge.Member{Node: fmt.Sprint(name, "-", i), Region: name, State: "alive",
			Advertise: n.edges[i], RTT: time.Second})
		view.Status["node "+members[i].Node] = health.TargetStatus{State: health.Serving,
			LastOK: time.Now().Add(time.Hour), Datasets: map[region.DatasetName]health.OriginReport{"e1": {}}}
	}

	for i := range members {
		known := &fixedNodes{singleNode{m}, slices.Clone(members), view}
		known.members[i].Self = true
		n.start(servers[i], members[i], known, source)
	}

	for _, base := range n.edges {
		for _, prefix := range []string{"", "/datasets/e1"} {
			mirrortest.Within(t, time.Minute, "the edge has its catalogue", func() error {
				if got := n.get(base+prefix+apispec.WellKnown, "europe.test"); got.status != http.StatusOK {
					return errors.New(got.body)
				}
				return nil
			})
		}
	}
	return n
}

func (n *martNetwork) start(server *httptest.Server, self edge.Member, known *fixedNodes, source *url.URL) {
	disk, err := store.OpenDisk(store.DiskConfig{Dir: n.t.TempDir(), Bytes: 256 << 20, Timeout: time.Minute})
	must(n.t, err)

	memory := store.NewMemory(store.MemoryConfig{})
	e, err := edge.New(edge.Config{Node: self.Node, Region: self.Region, Origins: []*url.URL{source},
		Maps: known, Members: known, Health: known, Locator: known,
		Store: store.NewTiered(memory, disk), Aliases: lane.NewTable(16 << 20),
		Metrics: observe.NewMetrics(self.Node, string(self.Region)), Logger: slog.New(slog.DiscardHandler)})
	must(n.t, err)

	server.Config.Handler = e
	listener, err := lane.Wrap(server.Listener, server.Config, e.Lane())
	must(n.t, err)
	go server.Config.Serve(listener)

	var running sync.WaitGroup
	running.Go(func() { e.Run(n.t.Context()) })
	running.Go(func() { memory.Run(n.t.Context()) })

	n.t.Cleanup(func() {
		server.Config.Close()
		running.Wait()
		disk.Close()
	})
}

// martResponse is a response, or the error of reading it.
type martResponse struct {
	status int
	header http.Header
	body   string
	err    error
}

func (r martResponse) String() string {
	return fmt.Sprintf("%d %q %q %.300q %v", r.status, r.header["Content-Type"], r.header["Cache-Status"], r.body, r.err)
}

// isText reports whether the response is whole, has status 200 and the service's type, and begins with prefix.
func (r martResponse) isText(prefix string) bool {
	return r.err == nil && r.status == http.StatusOK && r.header.Get("Content-Type") == plainText &&
		strings.HasPrefix(r.body, prefix)
}

// send follows no redirect. fields holds alternating header names and values.
func (n *martNetwork) send(method, address, host, body string, fields ...string) martResponse {
	r, err := http.NewRequest(method, address, strings.NewReader(body))
	if err != nil {
		return martResponse{err: err}
	}

	r.Host = host
	for pair := range slices.Chunk(fields, 2) {
		r.Header.Set(pair[0], pair[1])
	}

	if r.Header.Get("Transfer-Encoding") == "chunked" { // the transport ignores that field
		r.ContentLength = -1
	}

	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return martResponse{err: err}
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	return martResponse{response.StatusCode, response.Header, string(text), err}
}

func (n *martNetwork) get(address, host string, fields ...string) martResponse {
	return n.send(http.MethodGet, address, host, "", fields...)
}

func (n *martNetwork) postForm(base, host, query string, fields ...string) martResponse {
	return n.send(http.MethodPost, base+martService, host, "query="+url.QueryEscape(query),
		append(fields, "Content-Type", "application/x-www-form-urlencoded")...)
}

func (n *martNetwork) postMultipart(base, host, query string) martResponse {
	var body strings.Builder
	form := multipart.NewWriter(&body)
	form.WriteField("query", query)
	form.Close()

	return n.send(http.MethodPost, base+martService+"?", host, body.String(), "Content-Type", form.FormDataContentType())
}

func martOrigin(t *testing.T, cfg origin.Config) *origin.Handler {
	cfg.Modules = append(cfg.Modules, martWithFaults())
	h, err := origin.New(cfg)
	must(t, err)
	return h
}

// geneNames returns a query for the names of some genes.
func geneNames(dataset string, ids ...string) string {
	return `<Query><Dataset name="` + dataset + `"><Filter name="ensembl_gene_id" value="` + strings.Join(ids, ",") +
		`"/><Attribute name="external_gene_name"/></Dataset></Query>`
}
