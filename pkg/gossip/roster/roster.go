// Package roster remembers which nodes belong to the network. Gossip knows only the nodes that run now or ran a few
// minutes ago. The roster keeps each node, across restarts, until an operator forgets it or it leaves for good.
//
// # Decisions
//
// Each node has one record, and the higher generation wins. A removal keeps the generation and wins the tie. A node
// raises its own generation when it starts and when it finds itself removed, so a node that returns is a member again.
//
// The others write a record for each node that gossip shows them. They change it only after the node has responded
// to them. Gossip's state "alive" is not enough: a node that was frozen would bring back a forgotten one.
//
// Gossip carries only a digest of each roster, and a node fetches those that it has not seen. Records as statements
// would expire after 30 days, and one node could write only 256 of them.
//
// A node without a state folder leaves at each graceful stop. Receipts count an absent node as unconfirmed.
package roster

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/gossip"
)

// departureCounts is how long a final departure removes the node's record again if an older one arrives.
const departureCounts = 30 * time.Second

// Gossip is the part of [gossip.Gossip] that a Roster uses.
type Gossip interface {
	Nodes() []gossip.Node
	LastAck(node string) time.Time
	Share(topic, subject string, value []byte, ttl time.Duration) error
	Statements(topic string) []gossip.Statement
	Exchange(ctx context.Context, node, topic string, request []byte) ([]byte, error)
}

// Config configures [Open].
type Config struct {
	Node      string
	Gossip    Gossip
	State     string // the state folder; if empty, the roster lives in memory
	Inherited []byte // the result of Export in the process that this one replaces, if any
	Logger    *slog.Logger
	OnChange  func() // optional; Run calls it after the records have changed
}

// A Member is another node of the network.
type Member struct {
	Name, Region string
	Addr         netip.AddrPort // for gossip
	URL          string         // advertised
	Absent       bool           // gossip does not list it as alive or suspect
	Stopped      bool           // it announced its absence
	Since        time.Time      // when its absence was noticed
}

// Roster is this node's list of members. It is safe for concurrent use.
type Roster struct {
	config     Config
	notice     chan struct{}
	newcomer   bool       // it knew no other node at its start
	unreadable bool       // its file could not be used in full
	saving     sync.Mutex // keeps the saves in order

	mu        sync.Mutex // guards the fields below
	records   table
	announced bool // this process has raised its generation
	saveError error
	seen      map[string]bool // digests of rosters whose records this one has
	fetched   bool            // a fetch has succeeded
}

// Open returns the saved roster. It logs and skips a file that it cannot use. The caller must call Run.
func Open(c Config) *Roster {
	r := &Roster{config: c, notice: make(chan struct{}, 1), records: newTable(), seen: map[string]bool{}}
	r.load()
	r.newcomer = len(r.records.byName) == 0
	return r
}

func live(n gossip.Node) bool { return n.State == gossip.Alive || n.State == gossip.Suspect }

// observe brings the records up to date with gossip, and returns the live nodes. The caller holds r.mu.
func (r *Roster) observe() map[string]gossip.Node {
	now := time.Now()
	living := map[string]gossip.Node{}

	for _, n := range r.config.Gossip.Nodes() {
		if n.Self {
			r.observeSelf(n, now)
		} else {
			r.observePeer(n, now)
		}
		if n.Self || live(n) {
			living[n.Name] = n
		}
	}

	for name, known := range r.records.byName {
		if known.removed() {
			continue
		}

		_, present := living[name]
		switch {
		case present:
			r.records.noteAbsence(known, time.Time{}, false)
		case known.Since.IsZero():
			r.records.noteAbsence(known, now, false)
		}
	}
	return living
}

func (r *Roster) observeSelf(n gossip.Node, now time.Time) {
	own, known := recordOf(n), r.records.byName[n.Name]
	current := r.announced && known != nil && known.contact == own.contact && !known.removed()
	if current || !live(n) {
		return
	}

	// The clock ranks this start above the earlier ones of a node that has lost its state folder.
	own.Generation = uint64(max(now.Unix(), 1))
	if known != nil {
		own.Generation = max(own.Generation, known.Generation+1)
	}
	r.records.put(own, now)
	r.announced = true
}

func (r *Roster) observePeer(n gossip.Node, now time.Time) {
	observed := recordOf(n)
	if r.records.byName[n.Name] == nil {
		r.records.merge(observed, now)
	}
	known := r.records.byName[n.Name]
	if known == nil { // the table is full
		return
	}

	outdated := known.removed() || known.contact != observed.contact
	leftForGood := n.State == gossip.Left && !n.Returning && now.Sub(n.Since) < departureCounts

	switch {
	case live(n):
		if outdated && r.config.Gossip.LastAck(n.Name).After(known.stored) {
			observed.Generation = known.Generation + 1
			r.records.put(observed, now)
		}
	case known.removed():
	case known.contact == contact{}: // gossip speaks of an earlier node of that name
	case leftForGood:
		r.records.remove(known, now)
	default:
		r.records.noteAbsence(known, n.Since, n.State == gossip.Left)
	}
}

// Members returns the other nodes, live or absent, sorted by name.
func (r *Roster) Members() []Member {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.members()
}

func (r *Roster) members() []Member {
	living := r.observe()

	var members []Member
	for _, n := range living {
		if !n.Self {
			members = append(members, Member{Name: n.Name, Region: string(n.Region), Addr: n.Addr, URL: n.Advertise})
		}
	}
	for name, known := range r.records.byName {
		if _, present := living[name]; !present && !known.removed() {
			members = append(members, Member{Name: name, Region: known.Region, Addr: known.Addr, URL: known.URL,
				Absent: true, Stopped: known.Stopped, Since: known.Since})
		}
	}

	slices.SortFunc(members, func(a, b Member) int { return cmp.Compare(a.Name, b.Name) })
	return members
}

// Removed reports whether a node was forgotten or has left for good.
func (r *Roster) Removed(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	known := r.records.byName[name]
	return known != nil && known.removed()
}

// Knows reports whether the roster has a record of a node, or of its removal.
func (r *Roster) Knows(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.observe()
	return r.records.byName[name] != nil
}

// Expect adds a node that has never run as an absent one. The node's own record wins over this one.
func (r *Roster) Expect(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.records.merge(record{Name: name}, time.Now())
}

// Recall makes a removed node an absent member again, because a new machine is about to start under its name.
func (r *Roster) Recall(name string) {
	r.mu.Lock()
	r.observe()
	if known := r.records.byName[name]; known != nil && known.removed() {
		r.records.put(record{Name: name, Generation: min(known.Generation+1, maxGeneration)}, time.Now())
	}
	r.mu.Unlock()

	r.save()
	r.Notice()
}

// Forget removes an absent node. Forgetting it twice is no error. [Roster.Spread] waits for the other nodes.
func (r *Roster) Forget(name string) error {
	err := r.forget(name)
	if err == nil {
		r.save()
		r.Notice()
	}
	return err
}

func (r *Roster) forget(name string) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	n, present := r.observe()[name]
	known := r.records.byName[name]

	switch {
	case n.Self:
		return fmt.Errorf("%s is the node that you asked; to remove it, run: edge members leave", name)
	case present && n.State == gossip.Suspect:
		return fmt.Errorf("%s is not yet known to be dead; try again in half a minute", name)
	case present:
		return fmt.Errorf("%s is alive; run edge members leave on that node. "+
			"If it has just failed, try again in half a minute", name)
	case known == nil:
		return fmt.Errorf("no node is named %.80q; %s", name, describeAbsent(r.members()))
	case !known.removed():
		r.records.remove(known, time.Now())
	}
	return nil
}

func describeAbsent(members []Member) string {
	names := AbsentNames(members)
	if len(names) == 0 {
		return "no node is absent"
	}
	return "the absent nodes are " + strings.Join(names, ", ")
}

// AbsentNames returns the names of the absent members.
func AbsentNames(members []Member) (names []string) {
	for _, m := range members {
		if m.Absent {
			names = append(names, m.Name)
		}
	}
	return names
}

// Absence tells an operator why the member is away, and how to forget it. It is empty for a live member.
func (m Member) Absence() string {
	if !m.Absent {
		return ""
	}

	state := "unreachable"
	if m.Stopped {
		state = "stopped"
	}
	return fmt.Sprintf("%s since %s; if it will not return, run: edge members forget %s",
		state, m.Since.UTC().Format("2006-01-02 15:04 UTC"), m.Name)
}
