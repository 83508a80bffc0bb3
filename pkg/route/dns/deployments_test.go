package dns

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

func TestResolversAvoidAStrandedNameServer(t *testing.T) {
	runDeployment(t, "two regions are cut", func(d *deployment) {
		d.startTwo()
		d.cutOff("asia-1")

		d.afterLosing("asia-1", func() {
			d.lateAre("asia-1")
			for _, hostname := range []string{"rest.test", "europe.test", "asia.test"} {
				d.servesAt(hostname, britain, europe4)
				d.servesAt(hostname, japan, europe4)
			}
		})
	})

	runDeployment(t, "the origin's region is cut from two others", func(d *deployment) {
		d.startThree()
		d.cutOff("europe-1")

		d.afterLosing("europe-1", func() {
			d.lateAre("asia-1", "africa-1")
			d.servesAt("rest.test", japan, europe4)
			d.servesAt("africa.test", japan, europe4)
		})
	})

	runDeployment(t, "a node is cut from its sibling and the origin", func(d *deployment) {
		d.ChangeRegion("asia", func(r *region.Region) { r.State = region.Retired })
		d.add("europe-1", europe4)
		d.add("europe-2", "10.9.1.2")
		time.Sleep(15 * time.Second)
		d.cutOff("europe-2")

		d.afterLosing("europe-2", func() {
			d.lateAre("europe-2")
			d.servesAt("rest.test", britain, europe4)
		})
	})

	runDeployment(t, "the origin's machine dies", func(d *deployment) {
		d.startTwo()
		d.Server(asia4).Get("/thing/stored", "Host", "rest.test")
		d.kill("europe-1")

		d.afterLosing("europe-1", func() {
			d.lateAre("asia-1")
			for _, hostname := range []string{"rest.test", "europe.test", "asia.test"} {
				d.leadsTo(hostname, britain, asia4)
				if got := d.Server(asia4).Get("/thing/stored", "Host", hostname); got.Status != http.StatusOK {
					d.t.Errorf("%s gives %v", hostname, got)
				}
			}
		})
	})

	runDeployment(t, "only a dataset's origin is beyond the cut", func(d *deployment) {
		d.addDataset()
		d.startTwo()
		d.Between("asia-1", "europe-1").Cut()
		d.Between("asia-1", "old").Cut()
		time.Sleep(10 * time.Second)

		d.lateAre()
		d.servesAt("grch37.test", japan, europe4)
	})
}

func TestNameServerThatIsNotStrandedRespondsPromptly(t *testing.T) {
	runDeployment(t, "all nodes start", func(d *deployment) {
		d.add("asia-1", asia4)
		for i := range 40 {
			if i == 20 {
				d.add("europe-1", europe4)
			}
			d.lateAre()
			time.Sleep(250 * time.Millisecond)
		}
		d.servesAt("rest.test", britain, europe4)
		d.servesAt("rest.test", japan, asia4)
	})

	runDeployment(t, "the other region dies", func(d *deployment) {
		d.startTwo()
		d.kill("asia-1")

		d.afterLosing("asia-1", func() {
			d.lateAre()
			d.servesAt("asia.test", japan, europe4)
		})
	})

	runDeployment(t, "a lone node loses its origin", func(d *deployment) {
		europe, _ := d.Map().Region("europe")
		d.SetMap(d.Map().Network(), europe)
		d.add("europe-1", europe4)
		d.Server("origin").Kill()

		time.Sleep(15 * time.Second)
		d.lateAre()
	})

	runDeployment(t, "only the origin dies", func(d *deployment) {
		d.startThree()
		d.Server("origin").Kill()

		time.Sleep(15 * time.Second)
		d.lateAre()
		d.leadsTo("rest.test", japan, asia4)
	})

	runDeployment(t, "the origin is reached through another region", func(d *deployment) {
		d.startThree()
		d.Between("asia-1", "origin").Cut()
		d.kill("africa-1")

		d.afterLosing("africa-1", func() {
			d.lateAre()
			d.servesAt("rest.test", japan, asia4)
		})
	})

	runDeployment(t, "the origin is reached through a sibling", func(d *deployment) {
		d.add("europe-2", "10.9.1.2")
		d.startTwo()
		d.Between("europe-2", "origin").Cut()
		d.kill("asia-1")

		d.afterLosing("asia-1", func() { d.lateAre() })
	})

	runDeployment(t, "only gossip is closed", func(d *deployment) {
		d.startTwo()
		d.declareDead("asia-1")
		time.Sleep(15 * time.Second)

		d.lateAre()
		d.servesAt("rest.test", britain, europe4, asia4)
	})
}

// addDataset declares the dataset grch37, with the hostname grch37.test and the origin "old".
func (d *deployment) addDataset() {
	d.Origin("origin", rig.Echo)
	d.Origin("old", rig.Echo)
	d.Configure(rig.Origins("origin"))

	d.ChangeNetwork(func(n *region.Network) {
		n.Datasets = []region.Dataset{{Name: "grch37", Hostnames: []string{"grch37.test"},
			Origins: []region.Origin{{URL: rig.URL("old")}}}}
	})
}

func TestHostnameMovesOnlyToARegionThatCanServeIt(t *testing.T) {
	runDeployment(t, "a drain, and every region has the name", func(d *deployment) {
		d.startTwo()
		d.drain("region asia")

		d.warns()
		d.servesAt("asia.test", japan, europe4)
	})

	for name, handler := range map[string]http.HandlerFunc{
		"the certificate": rig.Abort, "a default site": rig.Respond(200, "Welcome"), "403": rig.Respond(403, ""),
		"404": rig.Respond(404, ""), "503": rig.Respond(503, ""), "a redirect": rig.Respond(301, "", "Location", "/"),
	} {
		runDeployment(t, "a drain, and no other region has the name: "+name, func(d *deployment) {
			d.divert(europe4, handler, "asia.test")
			d.startTwo()
			d.drain("region asia")

			d.warns("europe-1", "asia.test")
			d.servesAt("asia.test", japan, asia4)
			d.servesAt("rest.test", japan, europe4)

			d.divert(europe4, nil, "asia.test")
			time.Sleep(4 * time.Second)
			d.warns()
			d.servesAt("asia.test", japan, europe4)
		})
	}

	runDeployment(t, "the region's only node is drained", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.startTwo()
		d.drain("node asia-1")

		d.servesAt("asia.test", japan, asia4)
	})

	runDeployment(t, "an outage, and only the farther region has the name", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.startThree()
		d.kill("asia-1")

		d.afterLosing("asia-1", func() {
			d.servesAt("asia.test", japan, africa4)
			d.servesAt("rest.test", japan, europe4)
		})

		// The surviving regions go on checking the name.
		d.divert(europe4, nil, "asia.test")
		time.Sleep(4 * time.Second)
		d.servesAt("asia.test", japan, europe4)
	})

	runDeployment(t, "an outage, and no other region has the name", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.startTwo()
		d.kill("asia-1")

		d.afterLosing("asia-1", func() {
			d.warns("asia.test")
			d.leadsTo("asia.test", japan, europe4)
		})
	})

	runDeployment(t, "one of two nodes has the name", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.add("europe-2", "10.9.1.2")
		d.startTwo()
		d.drain("region asia")

		d.servesAt("asia.test", japan, "10.9.1.2")
		d.servesAt("europe.test", japan, europe4, "10.9.1.2")
	})

	runDeployment(t, "a name is lost later", func(d *deployment) {
		d.startTwo()
		d.lack(europe4, "asia.test")

		time.Sleep(80 * time.Second)
		d.warns("asia.test")
	})

	runDeployment(t, "a region is added later", func(d *deployment) {
		d.startTwo()
		d.lack(europe4, "africa.test")
		d.add("africa-1", africa4)
		time.Sleep(15 * time.Second)
		d.drain("region africa")

		d.servesAt("africa.test", britain, asia4)
	})

	runDeployment(t, "the checker restarts during the drain", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.add("asia-2", "10.9.2.2")
		d.startTwo()
		d.drain("region asia")

		for _, node := range []string{"asia-1", "asia-2"} {
			d.Node(node).Restart()
			for range 40 {
				if got := d.ask("europe-1", "asia.test", dns.TypeA, japan); got.addresses[0] == europe4 {
					d.t.Fatalf("after the restart of %s, the name leads to europe", node)
				}
				time.Sleep(250 * time.Millisecond)
			}
		}
	})
}

func TestSharedHostnameAvoidsARegionThatCannotServeIt(t *testing.T) {
	runDeployment(t, "the canonical one", func(d *deployment) {
		d.lack(asia4, "rest.test")
		d.startTwo()

		d.warns("asia-1", "rest.test")
		d.servesAt("rest.test", japan, europe4)
		d.servesAt("asia.test", japan, asia4)

		d.drain("region europe")
		d.servesAt("rest.test", japan, europe4)
	})

	runDeployment(t, "a dataset's", func(d *deployment) {
		d.addDataset()
		d.lack(asia4, "grch37.test")
		d.startTwo()

		d.warns("asia-1", "grch37.test")
		d.servesAt("grch37.test", japan, europe4)
		d.servesAt("rest.test", japan, asia4)
	})

	runDeployment(t, "no region has it", func(d *deployment) {
		d.lack(asia4, "rest.test")
		d.lack(europe4, "rest.test")
		d.startTwo()

		d.leadsTo("rest.test", japan, asia4)
		d.leadsTo("rest.test", britain, europe4)
	})
}

func TestHostnamesOverIPv6(t *testing.T) {
	runDeployment(t, "only the IPv6 address lacks the name", func(d *deployment) {
		d.lack(europe6, "asia.test")
		d.add("europe-1", europe4, europe6)
		d.add("asia-1", asia4, asia6)
		time.Sleep(15 * time.Second)
		d.kill("asia-1")
		d.declareDead("asia-1")

		d.servesAt("asia.test", japan, europe4)
		d.servesAt("rest.test", japan, europe4, europe6)
	})

	runDeployment(t, "no checker has IPv6", func(d *deployment) {
		d.lack(europe4, "asia.test")
		d.lack(europe6, "asia.test")
		d.add("europe-1", europe4, europe6)
		d.Between("asia-1", europe6).Cut()
		d.add("asia-1", asia4)
		time.Sleep(30 * time.Second)
		d.drain("region asia")

		d.servesAt("asia.test", japan, asia4)
		d.servesAt("rest.test", britain, europe4, europe6)
	})
}

// A fault of the whole address says nothing about one name.
func TestFaultOfAnAddressMakesNoHostnameUnfit(t *testing.T) {
	all := []string{"rest.test", "europe.test", "asia.test"}

	watch := func(d *deployment, howLong time.Duration) {
		for end := time.Now().Add(howLong); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
			if asia := d.Node("europe-1").Status().Regions[0]; asia.HostnameFaults != nil {
				d.t.Fatalf("the status has %+v", asia)
			}
		}
	}

	for name, handler := range map[string]http.HandlerFunc{
		"a login page": rig.Respond(302, "", "Location", "http://login.test"), "a hung proxy": rig.Hang,
		"a broken proxy": rig.Respond(502, ""),
	} {
		runDeployment(t, name, func(d *deployment) {
			d.startTwo()
			d.divert(asia4, handler, all...)
			watch(d, 70*time.Second)

			d.divert(asia4, nil, all...)
			watch(d, 20*time.Second)
		})
	}

	runDeployment(t, "a firewall that keeps only the probes out", func(d *deployment) {
		d.add("asia-1", asia4)
		d.Between("europe-1", asia4).Cut()
		d.add("europe-1", europe4)

		watch(d, time.Minute)
		d.servesAt("rest.test", japan, asia4)
	})

	runDeployment(t, "a limit of one request a second", func(d *deployment) {
		d.startTwo()

		var mu sync.Mutex
		var admitted time.Time
		d.divert(asia4, func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()

			if time.Since(admitted) < time.Second {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			admitted = time.Now()
			d.Node("asia-1").ServeHTTP(w, r)
		}, "rest.test", "asia.test")

		for range 150 {
			time.Sleep(2 * time.Second)
			d.leadsTo("rest.test", japan, asia4)
		}
	})
}

func TestHostnamesGetFewProbes(t *testing.T) {
	runDeployment(t, "none without DNS", func(d *deployment) {
		d.noDNS = true
		d.startTwo()
		time.Sleep(2 * time.Minute)

		if got := d.requestsFor(europe4, "asia.test") + d.requestsFor(europe4, "rest.test"); got != 0 {
			d.t.Errorf("%d probes", got)
		}
	})

	runDeployment(t, "one a minute if another node answers DNS", func(d *deployment) {
		d.add("europe-1", europe4)
		d.noDNS = true
		d.add("asia-1", asia4)
		d.add("asia-2", "10.9.2.2")
		time.Sleep(3*time.Minute + 30*time.Second)

		// Both witnesses may begin, until they know of each other.
		if got := d.requestsFor(europe4, "asia.test"); got < 4 || got > 5 {
			d.t.Errorf("%d probes", got)
		}
	})

	runDeployment(t, "no more at an address if the network has more names", func(d *deployment) {
		for i := range 9 {
			d.ChangeRegion(region.Name(fmt.Sprint("further", i)), func(*region.Region) {})
		}
		d.startTwo()
		time.Sleep(4 * time.Minute)

		if got := d.requestsFor(europe4, "asia.test"); got != 2 {
			d.t.Errorf("%d probes", got)
		}
	})
}
