package routing_test

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/util/rendezvous"
)

func TestWitnessesOfAnAddress(t *testing.T) {
	const both, first = "[{10.9.0.1 true} {10.9.0.2 true}]", "[{10.9.0.1 true} {10.9.0.2 false}]"

	runDeployment(t, "further nodes respect a resume", func(d deployment) {
		d.startAt("asia-1", "10.9.0.1", "10.9.0.2")
		d.Server("10.9.0.2").Kill()
		nodes := rankedWitnesses()
		d.Between(nodes[0], "10.9.0.1").Cut() // so that the fourth node probes the working address
		d.start(nodes...)
		d.offers(first)

		d.resume()
		d.start("europe-5", "europe-6")
		time.Sleep(20 * time.Second)
		d.offers(both)
	})

	runDeployment(t, "a firewall opens late", func(d deployment) {
		d.startAt("asia-1", "10.9.0.1", "10.9.0.2")
		d.Server("10.9.0.1").Isolate()
		d.Server("10.9.0.2").Kill()
		d.start()
		time.Sleep(2 * time.Minute)

		d.Server("10.9.0.1").Rejoin()
		d.Server("10.9.0.2").Handle(d.proxyTo("asia-1"))
		for range 150 {
			time.Sleep(time.Second)
			d.offers(both)
		}
		d.warns("")
	})

	runDeployment(t, "a dropped address is repaired", func(d deployment) {
		d.startAt("asia-1", "10.9.0.1", "10.9.0.2")
		d.Server("10.9.0.2").Kill()
		d.start()
		time.Sleep(150 * time.Second)
		d.offers(first)

		d.Server("10.9.0.2").Handle(d.proxyTo("asia-1"))
		time.Sleep(12 * time.Second)
		d.offers(both)
	})
}

func TestWitnessesAbstain(t *testing.T) {
	runDeployment(t, "cut off from the region", func(d deployment) {
		d.start("europe-2", "europe-3")
		d.Between("europe-2", "asia-1").Cut()
		d.Between("europe-2", "asia.test").Cut()
		d.keepsClients()

		d.front.Kill()
		d.closes("refused")
	})

	runDeployment(t, "pushed to fourth place", func(d deployment) {
		nodes := rankedWitnesses()
		d.Edges("asia-1", nodes[3])
		time.Sleep(10 * time.Second)
		d.start(nodes...)
		d.front.Kill()
		d.closes("refused")

		d.Node(nodes[0]).Kill()
		for range 200 {
			time.Sleep(50 * time.Millisecond)
			if !regionStatus(d.Node("asia-1"), "asia").Closed {
				d.t.Fatal("the dead entrance is open again")
			}
		}
	})
}

// rankedWitnesses returns four nodes in the order in which they judge asia.
func rankedWitnesses() []string {
	nodes := []string{"europe-1", "europe-2", "europe-3", "europe-4"}
	slices.SortFunc(nodes, func(a, b string) int {
		return cmp.Compare(rendezvous.Score("asia", a), rendezvous.Score("asia", b))
	})
	return nodes
}
