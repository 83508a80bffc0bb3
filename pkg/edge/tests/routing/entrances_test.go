package routing_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

// A deployment is a network with real probes, in which a proxy stands at asia's URL.
type deployment struct {
	*rig.Network
	t     *testing.T
	front *rig.Server
}

func runDeployment(t *testing.T, name string, test func(deployment)) {
	rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
		n.Configure(rig.Probing)
		d := deployment{n, t, n.Server("asia.test")}
		d.front.Handle(d.proxyTo("asia-1"))
		n.Server("europe.test").Handle(d.proxyTo("europe-1"))
		test(d)
	})
}

// proxyTo returns a balancer that takes the nodes in turn, whatever their health.
func (d deployment) proxyTo(nodes ...string) http.HandlerFunc {
	var turn atomic.Int64
	proxy := &httputil.ReverseProxy{
		Transport:    d.Host("proxy").Transport(),
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(rig.URL(nodes[int(turn.Add(1))%len(nodes)])) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	return proxy.ServeHTTP
}

// start starts europe-1, asia-1 and further nodes, and waits for their first findings.
func (d deployment) start(further ...string) {
	for _, name := range append([]string{"asia-1", "europe-1"}, further...) {
		if d.Node(name) == nil {
			d.Edge(name)
		}
	}
	time.Sleep(10 * time.Second)
}

func (d deployment) moveAsia(host string) {
	d.ChangeRegion("asia", func(r *region.Region) { r.URL, r.Host = "http://"+host, host })
}

func (d deployment) browse(node string) *rig.Response {
	client := d.Node(node).From(rig.Japan.String())
	r := client.NewRequest(http.MethodGet, "/", nil, "Accept", "text/html")
	r.Host = "rest.test"
	return client.Send(r)
}

func (d deployment) redirectsToAsia() bool {
	return strings.HasPrefix(d.browse("europe-1").Header.Get("Location"), "http://asia")
}

func (d deployment) keepsClients() {
	d.t.Helper()
	for range 40 {
		if !d.redirectsToAsia() {
			d.t.Fatalf("asia gets no clients: %+v", regionStatus(d.Node("europe-1"), "asia"))
		}
		time.Sleep(500 * time.Millisecond)
	}
}

// closes checks that every node avoids asia after 5 s, and tells why.
func (d deployment) closes(cause string) {
	d.t.Helper()
	time.Sleep(5 * time.Second)

	if d.redirectsToAsia() {
		d.t.Error("asia still gets clients")
	}
	for _, e := range d.Nodes() {
		report := e.Status()
		asia := report.Regions[0]
		if asia.State != "unreachable" || !strings.Contains(asia.Why, cause) || report.Nearest["JP"] == "asia" {
			d.t.Errorf("%s reports %+v, want unreachable with %q", e.Name, asia, cause)
		}

		labels := fmt.Sprintf(`{node=%q,of="asia",region=%q`, e.Name, e.Region)
		serving := e.Metric("mirrornet_region_serving" + labels)
		closed := e.Metric("mirrornet_region_failing_entrances" + labels + `,state="closed"`)
		if serving != "0" || closed != "1" {
			d.t.Errorf("%s has the metrics serving %s and closed %s", e.Name, serving, closed)
		}
	}
}

// warns checks that every node has a warning with the cause, or none if that is empty.
func (d deployment) warns(cause string) {
	d.t.Helper()
	for _, e := range d.Nodes() {
		got := strings.Join(problem.Sentences(e.Status().EntranceProblems()), "\n")
		if !strings.Contains(got, cause) || (cause == "" && got != "") {
			d.t.Errorf("%s warns %q, want %q", e.Name, got, cause)
		}
	}
}

// countProbes makes a host a stranger's, and counts its requests.
func (d deployment) countProbes(host string) *atomic.Int64 {
	count := new(atomic.Int64)
	d.Server(host).Handle(func(http.ResponseWriter, *http.Request) { count.Add(1) })
	return count
}

// startAt starts a node with a proxy at each of its addresses.
func (d deployment) startAt(node string, addresses ...string) {
	var list []netip.Addr
	for _, a := range addresses {
		d.Server(a).Handle(d.proxyTo(node))
		list = append(list, netip.MustParseAddr(a))
	}
	d.Edge(node, func(c *rig.Config) { c.Addresses = list })
}

// offers checks the addresses of asia that every node gives to its name server.
func (d deployment) offers(want string) {
	d.t.Helper()
	for _, e := range d.Nodes() {
		if got := fmt.Sprint(e.Addresses()["asia"]); got != want {
			d.t.Errorf("%s has the addresses %s, want %s", e.Name, got, want)
		}
	}
}

func (d deployment) resume() {
	d.t.Helper()
	if found, err := d.Node("asia-1").Reopen("asia"); !found || err != nil {
		d.t.Fatalf("Reopen gives %t, %v", found, err)
	}
	time.Sleep(time.Second)
}

// The rig has no TLS. A broken connection stands for a private authority, and for a missing certificate.
func TestEntranceThatNeverWorkedKeepsItsClients(t *testing.T) {
	for cause, prepare := range map[string]func(deployment){
		"connection failed":     func(d deployment) { d.front.Handle(rig.Abort) },
		"no response":           func(d deployment) { d.front.Isolate() }, // a campus
		"status 401":            func(d deployment) { d.front.Handle(rig.Respond(401, "log in")) },
		"name does not resolve": func(d deployment) { d.moveAsia("asia.typo.test") },
	} {
		runDeployment(t, cause, func(d deployment) {
			prepare(d)
			d.start()
			d.keepsClients()
			d.warns(cause)

			d.front.Rejoin()
			d.front.Handle(d.proxyTo("asia-1"))
			d.moveAsia("asia.test")
			time.Sleep(time.Minute)
			d.warns("")
		})
	}
}

func TestEntranceThatFailsLosesItsClients(t *testing.T) {
	for cause, handler := range map[string]http.HandlerFunc{
		"connection refused": nil, "no response": rig.Hang,
		"status 404": rig.Respond(404, ""), "status 502": rig.Respond(502, ""),
	} {
		runDeployment(t, cause, func(d deployment) {
			d.start()
			d.warns("")
			d.front.Handle(handler)
			d.closes(cause)

			// Kubernetes and balancers must keep the node, or no probe could succeed again.
			for _, path := range []string{edge.HealthPath, "/thing/a"} {
				if got := d.Node("asia-1").Get(path); got.Status != 200 {
					d.t.Errorf("%s in the closed region: %v", path, got)
				}
			}

			d.front.Handle(d.proxyTo("asia-1"))
			time.Sleep(50 * time.Second)
			d.closes(cause)
			time.Sleep(15 * time.Second)
			d.keepsClients()
		})
	}
}

func TestEntranceThatGuardsItselfKeepsItsClients(t *testing.T) {
	runDeployment(t, "front", func(d deployment) {
		d.start()
		for _, status := range []int{302, 401, 403, 429} {
			d.front.Handle(rig.Respond(status, "", "Location", "http://login.test"))
			d.keepsClients()
		}
	})
}

func TestEntranceThatIsNoLongerAnEdgeGetsAWarning(t *testing.T) {
	for _, status := range []int{200, 301, 302, 403} {
		runDeployment(t, fmt.Sprint(status), func(d deployment) {
			d.start("europe-2")

			d.front.Handle(rig.Respond(status, "Back soon", "Location", "/"))
			time.Sleep(3 * time.Second)
			d.warns("") // single responses may come from a rate limit
			d.keepsClients()
			d.warns(fmt.Sprint("its URL gives status ", status))

			d.front.Handle(d.proxyTo("asia-1"))
			time.Sleep(4 * time.Second)
			d.warns("")
		})
	}

	runDeployment(t, "only one witness gets the page", func(d deployment) {
		d.start("europe-2", "europe-3")
		toEdge := d.proxyTo("asia-1")

		for _, witness := range []string{"europe-1", "europe-2", "europe-3"} {
			d.front.Handle(func(w http.ResponseWriter, r *http.Request) {
				if d.Sender(r) != witness {
					toEdge(w, r)
				}
			})
			time.Sleep(10 * time.Second)
			d.warns("status 200")
		}
	})

	runDeployment(t, "the page fails", func(d deployment) {
		d.start()
		d.front.Handle(rig.Respond(200, "Back soon"))
		time.Sleep(10 * time.Second)

		d.front.Kill()
		d.closes("refused")
	})
}

func TestResumedEntranceFailsOverAgainDuringItsHoldTime(t *testing.T) {
	runDeployment(t, "front", func(d deployment) {
		d.start()
		d.front.Kill()
		d.closes("refused")

		d.front.Handle(d.proxyTo("asia-1"))
		d.resume()
		d.keepsClients()
		d.warns("")

		d.front.Kill()
		d.closes("refused")
	})
}

func TestEntranceWithABalancer(t *testing.T) {
	for name, fault := range map[string]func(*rig.Edge){
		"dies": (*rig.Edge).Kill, "freezes": (*rig.Edge).Freeze, "drains": (*rig.Edge).Drain,
	} {
		runDeployment(t, "a node "+name, func(d deployment) {
			d.front.Handle(d.proxyTo("asia-1", "asia-2"))
			d.start("asia-2")
			fault(d.Node("asia-2"))
			d.keepsClients()
		})
	}
}

func TestEntranceWitnesses(t *testing.T) {
	runDeployment(t, "no hairpin, and nodes without outward access", func(d deployment) {
		d.Between("asia-1", "asia.test").Cut()
		d.Between("europe-1", "asia.test").Cut()
		d.start("europe-2", "europe-3")

		d.Between("europe-2", "asia.test").Cut()
		d.keepsClients()
		d.warns("")
		d.front.Kill()
		d.closes("its URL fails")
	})

	runDeployment(t, "a caching front loses its backend", func(d deployment) {
		var stored sync.Map
		next := d.proxyTo("asia-1")
		d.front.Handle(func(w http.ResponseWriter, r *http.Request) {
			body, found := stored.Load(r.RequestURI)
			if !found {
				response := httptest.NewRecorder()
				next(response, r)
				w.WriteHeader(response.Code)
				body, _ = stored.LoadOrStore(r.RequestURI, response.Body.String())
			}
			fmt.Fprint(w, body)
		})

		d.start()
		d.Between("proxy", "asia-1").Cut()
		d.closes("no response")
	})

	runDeployment(t, "a killed node restarts", func(d deployment) {
		d.start()
		d.Node("asia-1").Kill()
		time.Sleep(10 * time.Second)
		d.Node("asia-1").Restart()
		time.Sleep(3 * time.Second)
		d.keepsClients()
	})

	runDeployment(t, "all entrances fail", func(d deployment) {
		d.start()
		d.front.Kill()
		d.Server("europe.test").Kill()
		d.closes("refused")

		for _, e := range d.Nodes() {
			if got := d.browse(e.Name); got.Status != 200 {
				d.t.Errorf("%s answers %v", e.Name, got)
			}
		}
	})

	runDeployment(t, "a new URL voids the proof", func(d deployment) {
		d.start()
		d.moveAsia("asia.campus.test")
		d.keepsClients()
	})

	runDeployment(t, "a firewall shuts out the witnesses", func(d deployment) {
		d.start("europe-2")
		d.front.Isolate()
		d.closes("no response")
		d.resume()
		d.keepsClients()
		d.warns("unproven")

		d.front.Rejoin()
		time.Sleep(2 * time.Minute)
		d.front.Kill()
		d.closes("refused")
	})
}

func TestEntrancesThatAreAddresses(t *testing.T) {
	runDeployment(t, "the front dies", func(d deployment) {
		byName := d.countProbes("asia.test")
		d.startAt("asia-1", "10.9.0.1")
		d.start()

		d.Server("10.9.0.1").Kill()
		d.closes("refused")
		d.offers("[{10.9.0.1 false}]")

		d.Server("10.9.0.1").Handle(d.proxyTo("asia-1"))
		time.Sleep(70 * time.Second)
		d.offers("[{10.9.0.1 true}]")
		if byName.Load() > 0 {
			d.t.Error("the name was probed, although DNS can move it")
		}
	})

	runDeployment(t, "a lone region", func(d deployment) {
		d.startAt("asia-1", "10.9.0.1", "10.9.0.2")
		d.Server("10.9.0.2").Kill()
		d.Edge("asia-2")
		time.Sleep(5 * time.Second)
		d.offers("[{10.9.0.1 true} {10.9.0.2 false}]")

		d.resume()
		time.Sleep(10 * time.Second)
		d.offers("[{10.9.0.1 true} {10.9.0.2 true}]")
	})
}

func TestEntrancesOfStrangersGetFewProbes(t *testing.T) {
	for _, test := range []struct {
		host  string
		nodes []string
		most  int64 // in five minutes
	}{
		{"asia.localhost", []string{"europe-1", "asia-1"}, 0},
		{"asia.test", []string{"europe-1"}, 0},
		{"asia.test", []string{"asia-1"}, 0},
		{"asia.test", []string{"europe-1", "asia-1"}, 12},
	} {
		runDeployment(t, fmt.Sprint(test.host, test.nodes), func(d deployment) {
			count := d.countProbes(test.host)
			d.moveAsia(test.host)
			d.Edges(test.nodes...)
			time.Sleep(5 * time.Minute)

			if got := count.Load(); got > test.most {
				d.t.Errorf("%d probes, want at most %d", got, test.most)
			}
			if test.most == 0 {
				d.warns("")
			}
			if slices.Equal(test.nodes, []string{"europe-1", "asia-1"}) {
				d.keepsClients()
			}
		})
	}
}

func TestNodeThatCannotConnectOutwardsLosesItsClients(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		europe, d := n.Edge("europe-1"), deployment{Network: n, t: t}

		for _, isolated := range []bool{false, true, false} {
			europe.Hear("asia-1", topology.HealthTopic, fmt.Sprintf(`{"isolated":%t}`, isolated))
			if d.redirectsToAsia() == isolated {
				t.Errorf("asia says isolated: %t, and europe sees %+v", isolated, regionStatus(europe, "asia"))
			}
		}
	})
}
