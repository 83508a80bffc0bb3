package edge_test

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/status"
)

var update = flag.Bool("update", false, "rewrite the results in testdata/exchanges")

// Each file pins the whole messages that the node europe-1 sends to its clients and to its sources. A paragraph starts
// a new node. Indented lines are results, and the others are these commands:
//
//	with OPTION...                                only as the first command; see exchangeOptions
//	HOST responds STATUS | NAME: VALUE | ...      the hosts are a.test, the origin, and asia-1.test, a node
//	METHOD HOST/TARGET | NAME: VALUE | ...        the name Body gives the body, here and in a response
//	HOST responds never
//	lose a.test                                   health checks give the origin up
//	overload                                      until the next wait
//	wait DURATION
//
// A host refuses connections until it is told to respond.
func TestExchanges(t *testing.T) {
	files, _ := filepath.Glob("testdata/exchanges/*.txt")
	if len(files) == 0 {
		t.Fatal("no files")
	}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		paragraphs := strings.Split(strings.TrimSpace(string(text)), "\n\n")
		for i, want := range paragraphs {
			synctest.Test(t, func(t *testing.T) { paragraphs[i] = playExchanges(t, want) })
			if paragraphs[i] != want && !*update {
				t.Errorf("%s: got\n%s\n\nwant\n%s", file, paragraphs[i], want)
			}
		}

		if *update {
			if err := os.WriteFile(file, []byte(strings.Join(paragraphs, "\n\n")+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func exchangeOptions(t *testing.T) map[string]func(*edge.Config) {
	keys := gossipKeys(t, "k")

	return map[string]func(*edge.Config){
		"no-catalogue": plainMode,
		"purge-method": purgeFromLoopback,
		"ignored-utm":  func(c *edge.Config) { c.IgnoreQuery = []string{"utm"} },
		"one-an-hour":  func(c *edge.Config) { c.Limits.PerHour = 1 },
		"hop-keys":     func(c *edge.Config) { c.HopKeys = func() *fetch.HopKeys { return keys } },
		"pages": func(c *edge.Config) {
			page := func(http.ResponseWriter, *http.Request, status.Visit) {}
			c.Home, c.Network = page, page
		},
		"biomart": func(c *edge.Config) {
			spec := testCatalogue()
			spec.Endpoints[1].Path, spec.Endpoints[1].Formats = martquery.QueryPath, []string{apispec.Plain}
			text, _ := json.Marshal(spec)
			c.Copies = catalogueForAll(text)
		},
		"dataset-old": func(c *edge.Config) {
			old := region.Dataset{Name: "old", Origins: []region.Origin{{URL: mustURL("http://a.test")}}}
			c.Maps = m1{declaring(t, c.Maps.Map(), old)}
		},
		"asia-as-parent": func(c *edge.Config) {
			regions := slices.Clone(c.Maps.Map().Regions())
			regions[1].Parent = "asia"

			m, err := region.NewMap(c.Maps.Map().Network(), regions...)
			if err != nil {
				t.Fatal(err)
			}
			c.Maps = m1{m}
		},
		"asia": func(c *edge.Config) {
			w := c.Members.(*testWorld)
			w.members = append(w.members,
				edge.Member{Node: "asia-1", Region: "asia", State: "alive", Advertise: "https://asia-1.test"})
			w.states[topology.NodeID("asia-1")] = health.TargetStatus{State: health.Serving,
				LastOK: time.Now().Add(24 * time.Hour)}
			w.places = map[netip.Addr]geo.Place{japan: {Country: "JP", Continent: "AS"}}
		},
	}
}

// transcript is a transport that responds as it is told, and notes each request.
type transcript struct {
	mu        sync.Mutex // guards the fields below
	lines     []string
	responses map[string]string // by host
}

func (tr *transcript) note(line string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.lines = append(tr.lines, line)
}

func (tr *transcript) RoundTrip(r *http.Request) (*http.Response, error) {
	tr.mu.Lock()
	response := tr.responses[r.URL.Host]
	tr.mu.Unlock()

	if response == "" || r.URL.Path == apispec.WellKnown {
		return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
	}

	var sent []byte
	if r.Body != nil {
		sent, _ = io.ReadAll(r.Body)
	}
	tr.note(formatMessage(r.URL.Host+" gets "+r.Method+" "+r.URL.RequestURI(), r.Header, string(sent)))

	if response == "never" {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}

	first, h, body := parseMessage(response)
	code, err := strconv.Atoi(first)
	return &http.Response{StatusCode: code, Header: h, ContentLength: int64(len(body)),
		Body: io.NopCloser(strings.NewReader(body))}, err
}

// playExchanges returns a paragraph with its actual results.
func playExchanges(t *testing.T, paragraph string) string {
	tr := &transcript{responses: map[string]string{}}
	var s *setup

	for line := range strings.SplitSeq(paragraph, "\n") {
		if strings.HasPrefix(line, " ") {
			continue
		}
		tr.note(line)

		command, rest, _ := strings.Cut(line, " ")
		response, isResponse := strings.CutPrefix(rest, "responds ")
		switch {
		case command == "#":
		case command == "with":
			changes := []func(*edge.Config){func(c *edge.Config) { c.Transport = tr }}
			for name := range strings.FieldsSeq(rest) {
				changes = append(changes, exchangeOptions(t)[name])
			}
			s = newSyncEdge(t, origins{"a.test": nil}, changes...)
		case isResponse:
			tr.mu.Lock()
			tr.responses[command] = response
			tr.mu.Unlock()
		case line == "lose a.test":
			s.world.set(topology.OriginID(s.edge.Origins[0]), health.Unreachable, s.edge)
		case line == "overload":
			s.edge.World().Status["europe"] = route.Status{Serving: true, Overloaded: true}
		case command == "wait":
			d, err := time.ParseDuration(rest)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(d)
		default:
			tr.note(exchangeWith(s.edge, command, rest))
		}
		synctest.Wait()
	}
	return strings.Join(tr.lines, "\n")
}

// exchangeWith sends a request through a trusted proxy, and describes the response.
func exchangeWith(e *edge.Edge, method, message string) string {
	address, h, body := parseMessage(message)
	host, target, _ := strings.Cut(address, "/")

	r := httptest.NewRequest(method, "/"+target, strings.NewReader(body))
	r.RemoteAddr, r.Host, r.Header = "127.0.0.1:5", host, h

	w, began := httptest.NewRecorder(), time.Now()
	e.ServeHTTP(final{w}, r)

	result := fmt.Sprint("the client gets ", w.Code)
	if took := time.Since(began); took > 0 {
		result += " after " + took.String()
	}
	synctest.Wait() // background requests come first in the transcript

	if wait, _ := strconv.Atoi(w.Header().Get("Retry-After")); strings.Contains(w.Body.String(), "overloaded") {
		w.Header().Set("Retry-After", fmt.Sprint("from 5 to 14 is ", 5 <= wait && wait <= 14)) // it is random
	}

	text := strings.TrimSpace(w.Body.String())
	if strings.HasPrefix(w.Header().Get("Content-Type"), apispec.JSON) && w.Header().Get("Age") == "" {
		text = "" // the wording of errors and reports is not pinned
	}
	return formatMessage(result, w.Header(), text)
}

func parseMessage(text string) (first string, h http.Header, body string) {
	parts := strings.Split(text, " | ")

	h = http.Header{}
	for _, field := range parts[1:] {
		name, value, _ := strings.Cut(field, ": ")
		h.Add(name, value)
	}

	body = h.Get("Body")
	h.Del("Body")
	return parts[0], h, body
}

// openToScripts are the headers of a public API. A transcript abbreviates them.
var openToScripts = http.Header{"Access-Control-Allow-Origin": {"*"}, "Timing-Allow-Origin": {"*"},
	"Access-Control-Expose-Headers": {
		"Age, Cache-Status, ETag, Link, Mirror-Nearest, Mirror-Region, Retry-After, Server-Timing, Via, *"}}

func formatMessage(first string, h http.Header, body string) string {
	var fields []string

	rest := h.Clone()
	maps.DeleteFunc(rest, func(name string, values []string) bool {
		return openToScripts[name] != nil && slices.Equal(values, openToScripts[name])
	})
	if len(rest) == len(h)-len(openToScripts) {
		h, fields = rest, []string{"(open to scripts)"}
	}

	for _, name := range slices.Sorted(maps.Keys(h)) {
		if len(h[name]) > 0 && name != "Date" && name != "Content-Length" {
			fields = append(fields, name+": "+strings.Join(h[name], ", "))
		}
	}
	if body != "" {
		fields = append(fields, "Body: "+body)
	}

	lines := []string{"  " + first}
	for _, field := range fields {
		if last := &lines[len(lines)-1]; len(*last+" | "+field) <= 120 {
			*last += " | " + field
		} else {
			lines = append(lines, "    "+field)
		}
	}
	return strings.Join(lines, "\n")
}
