package e2e

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// For a content of more than longContent bytes, a link may carry mostRatio times the bytes of a direct gzip client.
const longContent, mostRatio = 10_000, 1.5

// linkCase is a request with the response that a gzip client gets from the origin directly.
type linkCase struct {
	apiRequest
	endpoint *apispec.Endpoint
	direct   transfer
}

func (c linkCase) isLong() bool { return len(c.direct.content) > longContent }

func (c linkCase) isStored() bool {
	return c.endpoint.Freshness.MaxAge > 0 && !c.endpoint.Streams(c.accept)
}

// needsLocalData reports whether docs/mirror.md lists the request among those that a mirror does not serve alike.
func (c linkCase) needsLocalData() bool {
	id := c.endpoint.ID
	return c.endpoint.IsTable() || c.endpoint.Streams(c.accept) || id == "search" || id == "variation_gene" ||
		strings.HasPrefix(id, "biomart_")
}

// linkCases asks the origin directly. It returns each request with a long content, and the longest of each endpoint.
func linkCases(t *testing.T, origin *link) (cases []linkCase) {
	published, _ := apiRequest{"GET", apispec.WellKnown, apispec.JSON, ""}.send([]*link{origin}, "")
	catalogue, err := apispec.Decode(strings.NewReader(published.content))
	if err != nil {
		t.Fatal(err)
	}
	index, err := apispec.NewIndex(catalogue)
	if err != nil {
		t.Fatal(err)
	}

	long := longRequests(t, origin)
	longest, seen := map[string]linkCase{}, map[apiRequest]bool{}

	for i, q := range slices.Concat(long, goldenRequests(t)) {
		got, err := q.send([]*link{origin}, "gzip")
		if err != nil {
			t.Fatalf("%s: %v", q, err)
		}

		target, _ := url.Parse(q.target) // it has been sent
		header := http.Header{"Accept": {q.accept}}
		resolved, _, found := index.Resolve(q.method, target.EscapedPath(), target.RawQuery, header)
		c := linkCase{q, resolved.Endpoint, got}

		usable := found && got.status == http.StatusOK
		if i < len(long) && (!usable || !c.isLong()) {
			t.Errorf("%s gives %d and %d bytes, want a long body of an endpoint: %.200s", q, got.status,
				len(got.content), got.content)
		}
		if !usable || seen[q] || q.accept == apispec.HTML { // a page names its server
			continue
		}
		seen[q] = true

		if c.isLong() {
			cases = append(cases, c)
		}
		if len(got.content) >= len(longest[c.endpoint.ID].direct.content) {
			longest[c.endpoint.ID] = c
		}
	}

	withLong := 0
	for _, e := range catalogue.Endpoints {
		switch c, found := longest[e.ID]; {
		case !found:
			t.Errorf("no request for %s %s succeeds; add one to pkg/origin/ensembl/all/testdata/answers/sample", e.Method,
				e.Path)
		case c.isLong():
			withLong++
		default:
			cases = append(cases, c)
		}
	}

	t.Logf("%d requests; %d of %d endpoints have a body over 10 kB", len(cases), withLong, len(catalogue.Endpoints))
	return cases
}

// TestBytesOnEachLink sends every endpoint through an edge, its parent and a mirror. No link may carry much more than a
// gzip client of the origin would need, whichever cache has the response.
func TestBytesOnEachLink(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: measures each endpoint on each link")
	}

	bin := buildPrograms(t)
	origin := startOrigin(t, bin, "--sample")

	cases := map[bool][]linkCase{}
	for _, c := range linkCases(t, newLink(t, "direct", origin.url)) {
		cases[!c.needsLocalData()] = append(cases[!c.needsLocalData()], c)
	}

	ways := []struct {
		name, coding string
		withMirror   bool
	}{
		{"plain through a mirror", "", true},
		{"gzip from local data", "gzip", false},
		{"gzip through a mirror", "gzip", true},
		{"plain from local data", "", false},
	}

	for _, way := range ways {
		t.Run(way.name, func(t *testing.T) {
			c := startLinkedEdges(t, bin, origin, way.withMirror)
			round := func(name string, used int) {
				t.Run(name, func(t *testing.T) { compareLinks(t, c.links, used, cases[way.withMirror], way.coding) })
			}

			round("miss", len(c.links))
			round("hit at the edge", 1)

			c.restart(t, c.edge)
			round("hit at the parent", 2)

			if way.withMirror {
				c.restart(t, c.parent, c.edge)
				round("hit at the mirror", 3)
			}
		})
	}
}

// compareLinks sends each request once. A response that can be stored must not come from behind the used links.
func compareLinks(t *testing.T, links []*link, used int, cases []linkCase, coding string) {
	var worst float64
	var worstCase linkCase
	var worstLink *link
	carried := make([]int64, len(links))

	for _, c := range cases {
		got, err := c.send(links, coding)
		if err != nil {
			t.Errorf("%s: %v", c, err)
			continue
		}
		compareContent(t, c, got, coding)

		for i, l := range links {
			carried[i] += got.bytes[i]
			if i >= used && c.isStored() && got.bytes[i] > 0 {
				t.Errorf("%s: the link %s carries %d bytes, want a hit before it", c, l.name, got.bytes[i])
			}
			if !c.isLong() || (i == 0 && coding == "") {
				continue
			}

			ratio := float64(got.bytes[i]) / float64(c.direct.bytes[0])
			if ratio > mostRatio {
				t.Errorf("%s: the link %s carries %d bytes, %.2f times a direct client's %d; want at most %.1f times",
					c, l.name, got.bytes[i], ratio, c.direct.bytes[0], mostRatio)
			}
			if ratio > worst {
				worst, worstCase, worstLink = ratio, c, l
			}
		}
	}

	if slices.Contains(carried[:used], 0) {
		t.Errorf("the links carry %v bytes, want the first %d to be used", carried, used)
	}
	if worstLink != nil {
		t.Logf("the worst ratio is %.2f, on the link %s for %s", worst, worstLink.name, worstCase)
	}
}

func compareContent(t *testing.T, c linkCase, got transfer, coding string) {
	if sent := got.header.Get("Content-Encoding"); sent != "" && sent != coding {
		t.Errorf("%s: Content-Encoding is %q for a client that accepts %q", c, sent, coding)
	}

	want := c.direct.content
	if got.status == http.StatusOK && got.content == want {
		return
	}

	at := 0
	for at < min(len(got.content), len(want)) && got.content[at] == want[at] {
		at++
	}
	t.Errorf("%s gives %d with %.100q at byte %d, want 200 with %.100q", c, got.status, got.content[at:], at, want[at:])
}
