package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	api "mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
)

// labPort is that of a single edge beside the network.
const labPort = 8084

// testLab keeps the network page of a single edge open while the server behind its mirror goes through each state.
func testLab(t *testing.T, network *chromium) {
	var status atomic.Pointer[apispec.UpstreamStatus]
	set := func(state apispec.UpstreamState, reason string, outage *apispec.UpstreamOutage) {
		status.Store(&apispec.UpstreamStatus{State: state, Since: time.Now(), Reason: reason, Outage: outage,
			Quota:   &apispec.UpstreamQuota{Left: 41234, Limit: 55000, Reset: time.Now().Add(time.Hour)},
			Waiting: 187, Running: 16, StoredAnswers: 1234567, StoredBytes: 8e9})
	}
	set(apispec.UpstreamUp, "", nil)

	mirror, err := api.New(api.Config{Modules: all.Modules(), Release: "115", UpstreamHost: "rest.example.org",
		Upstream:       http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }),
		UpstreamStatus: func() apispec.UpstreamStatus { return *status.Load() }})
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(mirror)
	t.Cleanup(server.Close)

	n := network.n
	address := fmt.Sprint("127.0.0.1:", n.Port(labPort))
	n.Process(filepath.Join(n.Bin, "edge"), "serve", "--origins", server.URL, "--listen-http", address,
		"--admin-listen", fmt.Sprint("127.0.0.1:", n.Port(labPort+1000)), "--state", filepath.Join(n.Dir, "lab"))
	e2e.Within(t, timeout, "the edge listens", func() error {
		_, err := n.Ask(http.MethodGet, labPort, "/-/healthz", "")
		return err
	})

	c := &chromium{ctx: network.ctx, n: n, hosts: map[string]bool{address: true}}
	p, axe := c.open(t, looks[0], ""), axeSource(t)
	p.visit("http://" + address + "/network")
	live(p)
	p.click("#quota-title") // the fold stays open through all updates

	outage := apispec.UpstreamOutage{Began: time.Now(), Answered: 23456, Failed: 789}
	ended := outage
	ended.Ended = outage.Began.Add(time.Second)

	for _, step := range []struct {
		name, heading string
		state         apispec.UpstreamState
		reason        string
		outage        *apispec.UpstreamOutage
	}{
		{"up", "This mirror is working", apispec.UpstreamUp, "", nil},
		{"slow", "Working, but new answers are slow", apispec.UpstreamSlow, "it answers in about 25 seconds", nil},
		{"down", "Partly working, from stored answers", apispec.UpstreamDown, "its database says <b>no", &outage},
		{"recovered", "This mirror is working", apispec.UpstreamUp, "", &ended},
		{"offline", "Working offline, from stored answers", apispec.UpstreamOffline, "", nil},
	} {
		set(step.state, step.reason, step.outage)
		p.until("the page shows "+step.name, fmt.Sprintf(`document.querySelector('[data-upstream=%s]') !== null &&
			document.querySelector('h1').textContent === %q`, step.state, step.heading))

		p.shows("#upstreams", "1,234,567")
		p.shows("#quota-part", step.reason)
		if step.outage != nil {
			p.shows("#upstreams", "23,456")
		}

		p.checkLooks(axe, "lab-"+step.name)
		p.pictureLooks("lab-" + step.name)
	}

	p.until("there is an event, but no map",
		`document.querySelector('#events [data-kind=upstream]') !== null && !document.querySelector('#map')`)
}

// pictureLooks saves the page in each look, if -screenshots is given.
func (p *page) pictureLooks(name string) {
	if *screenshots == "" {
		return
	}
	if err := os.MkdirAll(*screenshots, 0o755); err != nil {
		p.Fatal(err)
	}

	for _, v := range looks {
		p.emulate(v)
		p.settle()
		p.picture(filepath.Join(*screenshots, name+"-"+v.name+".png"))
	}
}
