package http_test

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var update = flag.Bool("update", false, "rewrite the results in testdata/exchanges")

// Each file pins the whole messages that the node europe-1 sends to its clients and to its sources. A paragraph starts
// a new node. Indented lines are results, and the others are these commands:
//
//	with OPTION...                                only as the first command; see startWith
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
			rig.Run(t, func(t *testing.T, n *rig.Network) { paragraphs[i] = playExchanges(t, n, want) })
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

// startWith starts the node of a paragraph.
func startWith(t *testing.T, n *rig.Network, options []string) *rig.Edge {
	n.Configure(rig.Origins("a.test"), func(c *rig.Config) { c.HopKeys, c.Home, c.Network = nil, nil, nil })

	for _, option := range options {
		switch option {
		case "no-catalogue":
			n.Configure(rig.NoCatalogue)
		case "purge-method":
			n.Configure(purgeFromLoopback)
		case "ignored-utm":
			n.Configure(func(c *rig.Config) { c.IgnoreQuery = []string{"utm"} })
		case "one-an-hour":
			n.Configure(func(c *rig.Config) { c.Limits.PerHour = 1 })
		case "hop-keys":
			n.Configure(withHopKeys(edgetest.GossipKeys(t, "k")))
		case "pages":
			page := func(http.ResponseWriter, *http.Request, status.Visit) {}
			n.Configure(func(c *rig.Config) { c.Home, c.Network = page, page })
		case "biomart":
			spec := rig.Catalogue()
			spec.Endpoints[1].Path, spec.Endpoints[1].Formats = martquery.QueryPath, []string{apispec.Plain}
			n.Publish(spec)
		case "dataset-old":
			old := region.Dataset{Name: "old", Origins: []region.Origin{{URL: rig.URL("a.test")}}}
			n.ChangeNetwork(func(network *region.Network) { network.Datasets = []region.Dataset{old} })
		case "asia-as-parent":
			n.ChangeRegion("europe", func(r *region.Region) { r.Parent = "asia" })
		case "asia":
		default:
			t.Fatalf("%q is no option", option)
		}
	}

	e := n.Edge("europe-1")
	if slices.Contains(options, "asia") {
		n.Peer("asia-1", nil)
		e.See("asia-1", health.Serving) // without further datasets
		e.ChangeMember("asia-1", func(m *topology.Member) { m.Advertise = "https://asia-1.test" })
	}
	return e
}

// transcript collects the lines of a paragraph.
type transcript struct {
	mu    sync.Mutex
	lines []string
}

func (tr *transcript) note(line string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.lines = append(tr.lines, line)
}

// respond returns a handler that notes each request, and sends a response with no further headers than its length.
func (tr *transcript) respond(host, response string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if rig.IsRoutine(r) {
			rig.Abort(w, r)
		}

		sent, _ := io.ReadAll(r.Body)
		tr.note(formatMessage(host+" gets "+r.Method+" "+r.RequestURI, r.Header, string(sent)))
		if response == "never" {
			rig.Hang(w, r)
		}

		first, h, body := parseMessage(response)
		w.Header()["Content-Type"], w.Header()["Date"] = nil, nil
		maps.Copy(w.Header(), h)

		code, _ := strconv.Atoi(first)
		rig.Respond(code, body)(w, r)
	}
}

// playExchanges returns a paragraph with its actual results.
func playExchanges(t *testing.T, n *rig.Network, paragraph string) string {
	tr := new(transcript)
	var e *rig.Edge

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
			e = startWith(t, n, strings.Fields(rest))
		case isResponse:
			n.Server(command).Handle(tr.respond(command, response))
		case line == "lose a.test":
			e.See(e.Origin.Name, health.Unreachable)
		case line == "overload":
			e.World().Status["europe"] = route.Status{Serving: true, Overloaded: true}
		case command == "wait":
			d, err := time.ParseDuration(rest)
			if err != nil {
				t.Fatal(err)
			}
			time.Sleep(d)
		default:
			tr.note(exchangeWith(e, command, rest))
		}
		synctest.Wait()
	}
	return strings.Join(tr.lines, "\n")
}

// exchangeWith sends a request through a trusted proxy, and describes the response.
func exchangeWith(e *rig.Edge, method, message string) string {
	address, h, body := parseMessage(message)
	host, target, _ := strings.Cut(address, "/")

	r := e.NewRequest(method, "/"+target, strings.NewReader(body))
	r.Host, r.Header = host, h
	w := e.Send(r)

	result := fmt.Sprint("the client gets ", w.Status)
	if w.Took > 0 {
		result += " after " + w.Took.String()
	}
	synctest.Wait() // background requests come first in the transcript

	if wait, _ := strconv.Atoi(w.Header.Get("Retry-After")); strings.Contains(w.Body, "overloaded") {
		w.Header.Set("Retry-After", fmt.Sprint("from 5 to 14 is ", 5 <= wait && wait <= 14)) // it is random
	}

	text := strings.TrimSpace(w.Body)
	if strings.HasPrefix(w.Header.Get("Content-Type"), apispec.JSON) && w.Header.Get("Age") == "" {
		text = "" // the wording of errors and reports is not pinned
	}
	return formatMessage(result, w.Header, text)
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
