package leader

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
)

var (
	historyLength = flag.Int("history-length", 6, "number of events in TestAllHistories")
	historySeeds  = flag.Int("history-seeds", 2000, "number of histories in TestLongHistories")
)

// outageLimit is how long misses may get 503 while a reachable origin has the newest data. That needs a rollback, a
// promotion or an undone change, which only a poll reveals. Without one, no miss may get 503.
const outageLimit = pollInterval + 3*time.Second

// history is a network and what its clients have seen.
type history struct {
	network
	events []string
	fault  string // the first broken promise

	// floor is the lowest serial that explains what a region's clients have got so far.
	floor [2]int
	// A rollback or promotion excuses a step back to its serial, until the region has delivered a later publication.
	excused  [2][]excuse
	wentBack bool // there has been one, or an undone change
	rejected int  // the newest serial when an operator last promoted beside a running leader
}

type excuse struct{ serial, newest int }

// layout says how many origins the second region lists, and whether the first change is a release or a correction.
type layout struct{ origins, firstContent int }

func newHistory(books library, l layout) history {
	first := books.get(publication{serial: 1, content: l.firstContent})
	h := history{floor: [2]int{1, 1}, network: network{library: books, now: time.Unix(1, 0),
		published: []*served{first},
		origins:   [2]modelOrigin{{served: first}, {served: first}},
		nodes:     [4]modelNode{{origins: 2}, {origins: 2}, {origins: l.origins}, {origins: l.origins}}}}

	for node := range h.nodes {
		h.pollAll(node)
	}
	return h
}

func (h *history) failf(format string, args ...any) {
	if h.fault != "" {
		return
	}

	h.fault = fmt.Sprintf("after %s: %s", strings.Join(h.events, ", "), fmt.Sprintf(format, args...))
	for node, n := range h.nodes {
		h.fault += fmt.Sprintf("\nnode %d, down %v: %+v", node, n.down, n.record)
	}
}

func (h *history) newest() *served { return h.published[len(h.published)-1] }

// deliver checks that a client does not get older data after newer. Clients see the content, and no serial.
func (h *history) deliver(node, content int) {
	region := regionOf(node)
	floor := &h.floor[region]

	for _, x := range h.excused[region] {
		if h.published[x.serial-1].content == content {
			*floor = min(*floor, x.serial)
		}
	}

	ahead := slices.IndexFunc(h.published[*floor-1:], func(p *served) bool { return p.content == content })
	if ahead < 0 {
		h.failf("node %d delivers content %d after serial %d", node, content, *floor)
		return
	}
	*floor += ahead

	outdated := func(x excuse) bool { return *floor > x.newest }
	if slices.ContainsFunc(h.excused[region], outdated) {
		h.excused[region] = slices.DeleteFunc(slices.Clone(h.excused[region]), outdated)
	}
}

func (h *history) excuse(serial int) {
	h.wentBack = true
	for region, list := range h.excused {
		h.excused[region] = append(slices.Clip(list), excuse{serial, h.newest().serial})
	}
}

// hits has each node of a region deliver a stored response.
func (h *history) hits(region int) {
	for _, node := range []int{2 * region, 2*region + 1, 2 * region} {
		if n := &h.nodes[node]; !n.down {
			h.deliver(node, h.published[n.Data.Serial-1].content)
		}
	}
}

// ask sends a miss to a node, and then hits to its region. settled means that outageLimit has passed.
func (h *history) ask(node int, settled bool) {
	if h.nodes[node].down {
		return
	}

	got := h.miss(node, false)
	switch {
	case got != nil:
		h.deliver(node, got.content)
	case (settled || !h.wentBack) && h.reachesNewest(node) && h.rejected != h.newest().serial:
		h.failf("node %d gives 503, although an origin has the newest data", node)
	}
	h.hits(regionOf(node))
}

// reachesNewest reports whether an origin of this node, or of a node in the other region, has the newest data. That
// node passes on nothing of its replica while it stays with a leading origin that responds.
func (h *history) reachesNewest(node int) bool {
	leading := h.origins[leadingOrigin]

	for via, n := range h.nodes {
		staysBehind := !leading.down && leading.served != h.newest() && n.Data != h.newest().version.data
		usable := !n.down && (via == node || (regionOf(via) != regionOf(node) && !staysBehind))
		hasIt := func(o modelOrigin) bool { return !o.down && o.served == h.newest() }
		if usable && slices.ContainsFunc(h.origins[:n.origins], hasIt) {
			return true
		}
	}
	return false
}

// settle sends misses before any node has polled, lets outageLimit pass, and sends misses again.
func (h *history) settle() {
	for node := range h.nodes {
		h.ask(len(h.nodes)-1-node, false)
	}

	for _, wait := range []time.Duration{pollInterval, outageLimit - pollInterval} {
		h.now = h.now.Add(wait)
		for node := range h.nodes {
			if !h.nodes[node].down {
				h.pollAll(node)
			}
		}
	}

	for node := range h.nodes {
		h.ask(node, true)
	}
}

// A move is one event. It reports false if it is not possible, and then changes nothing.
type move struct {
	name string
	play func(*history) bool
	// seen means that nodes can notice it. Each such event comes both with and without clients and time after it.
	seen bool
}

func (h *history) publish(content, key int) bool {
	next := h.library.get(publication{h.newest().serial + 1, content, key})
	h.published = append(slices.Clip(h.published), next)
	return true
}

func (h *history) freshContent() int {
	return 1 + slices.MaxFunc(h.published, func(a, b *served) int { return a.content - b.content }).content
}

func (h *history) undo() bool {
	if len(h.published) == 1 {
		return false
	}

	h.wentBack = true
	return h.publish(h.published[len(h.published)-2].content, h.newest().key)
}

func (h *history) pull(origin int) bool {
	o := &h.origins[origin]
	if o.down || o.served == h.newest() {
		return false
	}

	o.served = h.newest()
	return true
}

// rollBack gives the leading origin the publication before its own, with that publication's serial.
func (h *history) rollBack() bool {
	o := &h.origins[leadingOrigin]
	if o.serial == 1 {
		return false
	}

	o.served = h.published[o.serial-2]
	h.excuse(o.serial)
	return true
}

// promote runs the command on the first node that is up.
func (h *history) promote() bool {
	node := slices.IndexFunc(h.nodes[:], func(n modelNode) bool { return !n.down })
	if node < 0 {
		return false
	}

	promotion, err := h.view(node).newPromotion(0, strconv.Itoa(h.promotions+1))
	if err != nil {
		return false
	}

	h.promotion, h.promotions = &promotion, h.promotions+1
	h.excuse(h.nodes[node].seen[promotion.Origin-1].serial)
	if !promotion.StandIn {
		h.rejected = h.newest().serial
	}

	h.apply(node, "", nil)
	return true
}

// toggle stops a node, or starts it from its saved record. One that starts alone cannot know what its sibling served.
func (h *history) toggle(node int) bool {
	n := &h.nodes[node]
	if !n.down {
		n.down = true
		return true
	}

	h.start(node, false)
	if h.nodes[siblingOf(node)].down {
		h.floor[regionOf(node)] = min(h.floor[regionOf(node)], int(n.Data.Serial))
	}
	return true
}

func allMoves() []move {
	moves := []move{
		{"publish", func(h *history) bool { return h.publish(h.freshContent(), h.newest().key) }, false},
		{"new key", func(h *history) bool { return h.publish(h.freshContent(), h.newest().key+1) }, false},
		{"undo", (*history).undo, false},
		{"rollback", (*history).rollBack, true},
		{"promote", (*history).promote, true},
	}

	for i, name := range originNames {
		toggle := func(h *history) bool {
			h.origins[i].down = !h.origins[i].down
			return true
		}
		moves = append(moves, move{name + " pulls", func(h *history) bool { return h.pull(i) }, true},
			move{name + " goes or returns", toggle, true})
	}
	for node := range 4 {
		name := fmt.Sprintf("node %d goes or returns", node)
		moves = append(moves, move{name, func(h *history) bool { return h.toggle(node) }, true})
	}
	return moves
}

func (h *history) play(m move) bool {
	if !m.play(h) {
		return false
	}

	h.events = append(slices.Clip(h.events), m.name)
	return true
}

func (h *history) key(b []byte) []byte {
	b = append(h.network.key(b), 255, byte(h.floor[0]), byte(h.floor[1]), byte(h.rejected))
	for _, list := range h.excused {
		for _, x := range list {
			b = append(b, byte(x.serial), byte(x.newest))
		}
		b = append(b, 255)
	}
	return strconv.AppendBool(b, h.wentBack)
}

// Whatever happens in whatever order, no client of a region gets older data after newer, and no miss gets 503 for
// longer than outageLimit while a reachable origin has the newest data.
func TestAllHistories(t *testing.T) {
	length := *historyLength
	switch {
	case race.Enabled: // it only computes
		length = 3
	case testing.Short():
		length = 5
	}

	for _, l := range []layout{{origins: 1, firstContent: 0}, {origins: 2, firstContent: 1}} {
		t.Run(fmt.Sprintf("%+v", l), func(t *testing.T) { walk(t, newHistory(library{}, l), length) })
	}
}

// walk plays all histories, the shortest first.
func walk(t *testing.T, first history, length int) {
	moves, level, known := allMoves(), []history{first}, map[string]bool{}
	var key []byte

	for depth := 1; depth <= length; depth++ {
		var next []history
		isNew := func(h *history) bool {
			if h.fault != "" {
				t.Fatal(h.fault)
			}

			key = h.key(key[:0])
			if known[string(key)] {
				return false
			}

			known[string(key)] = true
			if depth < length {
				next = append(next, *h)
			}
			return true
		}

		for i := range level {
			for _, m := range moves {
				h := level[i]
				if h.play(m) && isNew(&h) && m.seen {
					h.events = append(h.events, "(clients)")
					h.settle()
					isNew(&h)
				}
			}
		}
		level = next
	}
	t.Logf("%d states", len(known))
}

// Long histories also have single polls and misses, nodes that lose their state, and lists of origins that change.
func TestLongHistories(t *testing.T) {
	seeds := *historySeeds
	switch {
	case race.Enabled: // it only computes
		seeds /= 200
	case testing.Short():
		seeds /= 5
	}

	books, moves := library{}, slices.Concat(allMoves(), fineMoves())
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		h := newHistory(books, layout{origins: 1 + random.IntN(2), firstContent: random.IntN(2)})
		forwardOnly := seed%2 == 0 // nothing is excused

		for range 100 {
			m := moves[random.IntN(len(moves))]
			if !forwardOnly || (m.name != "rollback" && m.name != "promote") {
				h.play(m)
			}
		}
		if h.fault != "" {
			t.Fatalf("seed %d: %s", seed, h.fault)
		}
	}
}

func fineMoves() []move {
	always := func(name string, play func(*history)) move {
		return move{name: name, play: func(h *history) bool {
			play(h)
			return true
		}}
	}

	moves := []move{
		always("(clients)", (*history).settle),
		always("a second", func(h *history) { h.now = h.now.Add(time.Second) }),
	}

	for node := range 4 {
		ifUp := func(name string, play func(*history)) move {
			return always(fmt.Sprintf("node %d %s", node, name), func(h *history) {
				if !h.nodes[node].down {
					play(h)
				}
			})
		}

		moves = append(moves,
			ifUp("has a miss", func(h *history) { h.ask(node, false) }),
			ifUp("polls", func(h *history) { h.pollAll(node) }),
			ifUp("loses its state", func(h *history) {
				if !h.nodes[siblingOf(node)].down {
					h.start(node, true)
				}
			}))

		if regionOf(node) == 1 {
			moves = append(moves, ifUp("lists or drops the replica", func(h *history) {
				n := &h.nodes[node]
				n.origins, n.seen[replicaOrigin], n.failed[replicaOrigin] = 3-n.origins, nil, false
				h.apply(node, "", nil)
			}))
		}
	}
	return moves
}
