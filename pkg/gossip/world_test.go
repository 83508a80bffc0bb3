package gossip

import (
	"fmt"
	"math/cmplx"
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/simnet"
)

const worldLoss = 0.01 // of packets

// world is a worldwide network with production settings. It has numbered places, five in each region. The first three
// are the seeds.
type world struct {
	*cluster
	regions []complex128  // positions, in ms
	nodes   map[int]*peer // the living ones, by place
}

func simulateWorld(t *testing.T, places int, test func(*testing.T, *world)) {
	simulate(t, func(t *testing.T, cl *cluster) {
		w := &world{cluster: cl, nodes: map[int]*peer{}}
		w.Everywhere().Lose(func() bool { return rand.Float64() < worldLoss })

		positions := rand.New(rand.NewPCG(7, 7))
		for i := range places {
			w.regions = append(w.regions, complex(positions.Float64()*120, positions.Float64()*50))
			for j := range i {
				w.Between(w.host(i).Name, w.host(j).Name).DelayBy(func() time.Duration { return w.delay(i, j) })
			}
		}

		test(t, w)
		for place := range w.nodes {
			w.kill(place)
		}
	})
}

func nameAt(place int) string { return fmt.Sprintf("n%03d-%d", place/5, place%5) }

func (w *world) host(place int) *simnet.Host { return w.Host(nameAt(place)) }

func (w *world) addr(place int) netip.AddrPort {
	return netip.AddrPortFrom(w.host(place).Addr, defaultPort)
}

func (w *world) delay(from, to int) time.Duration {
	ms := cmplx.Abs(w.regions[from/5]-w.regions[to/5]) + 0.1 + 0.3*rand.Float64()
	return time.Duration(ms * float64(time.Millisecond))
}

func (w *world) startAt(place int, name string) {
	w.host(place).Rejoin()

	p := w.start(name, func(c *Config) {
		*c = Config{
			Node: name, Region: region.Name(fmt.Sprintf("r%03d", place/5)),
			Advertise: "http://" + w.addr(place).String(), Listen: w.addr(place),
			Join:     []string{w.addr(0).String(), w.addr(1).String(), w.addr(2).String()},
			Revision: func() string { return "0123456789abcdef" }, Digest: func() string { return "0123456789ab" },
			Keys: [][]byte{key(1)}, Label: "sim", OnStatement: c.OnStatement, carrier: c.carrier,
		}
	})
	w.nodes[place] = p

	share(w.t, p, "node", name, `{"addresses":["198.51.100.7","2001:db8::7"],"keys":["85e7eac2"]}`, 0)
	share(w.t, p, "health", name, `{"isolated":false}`, 0)
}

// populate starts nodes at the first places, and waits until all know all.
func (w *world) populate(nodes int) {
	for place := range nodes {
		w.startAt(place, nameAt(place))
		time.Sleep(10 * time.Millisecond)
	}
	w.until("a whole network", knows(nodes))
}

// kill is the crash of a machine: it does not even refuse connections.
func (w *world) kill(place int) {
	w.host(place).Isolate()
	w.nodes[place].kill()
	delete(w.nodes, place)
}

// count returns how many living nodes satisfy ok.
func (w *world) count(ok func(*peer) bool) (n int) {
	for _, p := range w.nodes {
		if ok(p) {
			n++
		}
	}
	return n
}

// until waits until all living nodes satisfy ok, and returns the time taken.
func (w *world) until(what string, ok func(*peer) bool) time.Duration {
	began := time.Now()

	for w.count(ok) < len(w.nodes) {
		if time.Since(began) > 5*time.Minute {
			w.t.Fatalf("5 minutes without %s", what)
		}
		time.Sleep(20 * time.Millisecond)
	}
	return time.Since(began)
}

// knows counts the living nodes, with the one that is asked.
func knows(nodes int) func(*peer) bool {
	return func(p *peer) bool {
		others, _ := p.members.peers()
		return len(others)+1 == nodes
	}
}

func (w *world) lists(name string, place int) func(*peer) bool {
	return func(p *peer) bool {
		addr, ok := p.members.address(name)
		return ok && addr == w.addr(place)
	}
}
