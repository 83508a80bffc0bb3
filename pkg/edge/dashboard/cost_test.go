package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// A long query does not make the page much larger.
func TestLongQuery(t *testing.T) {
	p, v := pages(t), full()
	v.Catalogue = catalogue(t)
	const long = 60_000
	plain, _ := renderExplorer(t, p, v, "q=none-is-so-called")
	for name, query := range map[string]string{
		"a long word": "q=" + strings.Repeat("x", long), "many words": "q=" + strings.Repeat("e+", long/2),
		"an endpoint": "endpoint=" + strings.Repeat("x", long),
	} {
		if page, _ := renderExplorer(t, p, v, query); len(page) > len(plain)+1000 {
			t.Errorf("%s: %d bytes, where one word gets %d", name, len(page), len(plain))
		}
	}

	home, _ := renderExplorer(t, p, v, "")
	if page, _ := renderExplorer(t, p, v, "addr="+strings.Repeat("x", long)); page != home {
		t.Errorf("an unknown parameter changes the home page from %d to %d bytes", len(home), len(page))
	}

	render := func(a status.Asked) int {
		w, v := httptest.NewRecorder(), world()
		v.Asked = &a
		p.Network(w, httptest.NewRequest(http.MethodGet, "/network", nil), v)
		return w.Body.Len()
	}
	few := render(status.Asked{Addr: "x", Error: "wrong"})
	much := strings.Repeat("x", long)
	for _, a := range []status.Asked{{Addr: much, Error: "wrong"}, {Addr: "x", Country: much, Error: "wrong"}} {
		if n := render(a); n > few+1000 {
			t.Errorf("%.10s: %d bytes, where a letter gets %d", a.Addr, n, few)
		}
	}
}

// A search does not modify the cached endpoint list.
func TestSearchKeepsCachedList(t *testing.T) {
	p, v := pages(t), full()
	v.Catalogue = catalogue(t)
	before, _ := renderExplorer(t, p, v, "page=api")
	renderExplorer(t, p, v, "q=sequence")
	if after, _ := renderExplorer(t, p, v, "page=api"); after != before {
		t.Error("the next visitor gets another page")
	}
	other := *v.Catalogue
	other.Endpoints = other.Endpoints[:1]
	v.Catalogue = &other
	if page, _ := renderExplorer(t, p, v, ""); strings.Count(page, "data-endpoint") != 1 {
		t.Error("the list was not rebuilt for the new catalogue")
	}
}

// A render waits for a free slot. Clients that disconnect or read slowly do not hold one.
func TestRenderSlots(t *testing.T) { synctest.Test(t, renderSlots) }

func renderSlots(t *testing.T) {
	p, err := New()
	if err != nil {
		t.Fatal(err)
	}

	v := full()
	for range cap(p.slots) {
		p.slots <- struct{}{}
	}
	ctx, leave := context.WithCancel(t.Context())
	done := make(chan *httptest.ResponseRecorder)
	render := func(ctx context.Context) {
		w := httptest.NewRecorder()
		p.Network(w, httptest.NewRequest(http.MethodGet, "/network", nil).WithContext(ctx), v)
		done <- w
	}
	go render(ctx)
	leave()
	if w := <-done; w.Body.Len() > 0 {
		t.Errorf("%.100s", w.Body)
	}
	go render(t.Context())
	select {
	case w := <-done:
		t.Errorf("rendered without a slot: %.100s", w.Body)
	case <-time.After(20 * time.Millisecond):
	}
	<-p.slots
	if w := <-done; w.Body.Len() == 0 {
		t.Error("no page")
	}
	slow := &writer{ResponseRecorder: httptest.NewRecorder(), at: func() {
		if n := len(p.slots); n != cap(p.slots)-1 {
			t.Errorf("%d slots are taken while a page is written", n)
		}
	}}
	p.Network(slow, httptest.NewRequest(http.MethodGet, "/network", nil), v)
	if slow.Body.Len() == 0 {
		t.Error("no page")
	}
}

// writer calls at before each write.
type writer struct {
	*httptest.ResponseRecorder
	at func()
}

func (w *writer) Write(b []byte) (int, error) {
	w.at()
	return w.ResponseRecorder.Write(b)
}

func BenchmarkPages(b *testing.B) {
	p, v := pages(b), world()
	v.Catalogue = catalogue(b)
	id := v.Catalogue.Endpoints[len(v.Catalogue.Endpoints)/2].ID
	for target, show := range map[string]func(http.ResponseWriter, *http.Request, status.Visit){
		"/": p.Explorer, "/?page=api": p.Explorer, "/?endpoint=" + id: p.Explorer,
		"/network": p.Network, "/network?part=live": p.Network,
	} {
		b.Run(target, func(b *testing.B) {
			r := httptest.NewRequest(http.MethodGet, target, nil)
			r.Header.Set("Accept-Encoding", "gzip")
			b.ReportAllocs()
			for b.Loop() {
				w := httptest.NewRecorder()
				show(w, r, v)
				b.ReportMetric(float64(w.Body.Len()), "bytes")
			}
		})
	}
}

// large returns a network of n regions with one node each.
func large(n int) status.Visit {
	v := full()
	r := &v.Report
	r.Regions, r.Nodes, r.Nearest = nil, nil, map[string]region.Name{}
	countries := geo.Countries()
	for i := range n {
		name := region.Name(fmt.Sprintf("r%04d", i))
		state := "serving"
		if i%50 == 7 {
			state = "unreachable"
		}
		r.Regions = append(r.Regions, status.Region{Name: name, Title: "Region",
			URL: fmt.Sprintf("https://%s.example.org", name), State: state, Nodes: 1,
			Location: &status.Location{Lat: float64(i*37%130) - 55, Lon: float64(i*101%360) - 180}})
		r.Nodes = append(r.Nodes, status.Node{Name: string(name) + "-1", Region: name, Membership: "alive", State: state,
			Revision: "r2", Since: noon})
		r.Nearest[countries[i%len(countries)]] = name
	}
	r.Region = r.Regions[0].Name
	return v
}

// The cost of the map is linear in the number of regions, and the headers stay small.
func TestLargeNetwork(t *testing.T) {
	compared := func(n int) int {
		v := large(n)
		return network.NewView(nil, &v, nil).Map.Compared
	}
	const maxLabelled = 120 // the largest map on which every region gets a label
	few, many := compared(500), compared(4000)
	if few == 0 || many > 9*few {
		t.Errorf("500 regions need %d comparisons, and 4,000 need %d", few, many)
	}
	if all := compared(maxLabelled); all > 30*few {
		t.Errorf("%d regions need %d comparisons, and 500 need %d", maxLabelled, all, few)
	}
	v := large(1000)
	if text := policy(v.Report.Regions); len(text) > 2000 ||
		!strings.Contains(text, "connect-src 'self' https://*.example.org;") {
		t.Errorf("the policy has %d bytes: %.300s", len(text), text)
	}
	hosts := []string{"https://1.2.3.4:80", "http://asia.localhost:8082", "https://example.org",
		"https://a.example.org:8443"}
	want := []string{"http://asia.localhost:8082", "https://*.example.org:8443", "https://1.2.3.4:80",
		"https://example.org"}
	if got := wildcards(hosts); !slices.Equal(got, want) {
		t.Errorf("%q are covered by %q, want %q", hosts, got, want)
	}
}

func BenchmarkNetwork(b *testing.B) {
	p := pages(b)
	for _, n := range []int{10, 100, 1000} {
		v := large(n)
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				p.Network(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/network", nil), v)
			}
		})
	}
}
