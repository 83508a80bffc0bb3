package statements

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// transit is the maximum delay of a message in the model.
const transit = time.Minute

// model is a network of tables. Messages are reordered, duplicated and lost. Nodes are partitioned, restart without
// state and have skewed clocks.
type model struct {
	*rapid.T
	at      time.Time // true time
	names   []string
	nodes   map[string]*modelNode
	wire    []modelMessage
	values  int
	issued  map[string]issue // by value
	taken   []withdrawal
	reborn  int
	elapsed time.Duration
}

type modelNode struct {
	*Table
	skew time.Duration
	cut  bool              // partitioned from all others
	over map[string]bool   // IDs of the records replaced here
	last map[string]string // its own health since its restart, by subject
}

type modelMessage struct {
	to    string
	sent  time.Time
	bytes []byte
}

type issue struct {
	writer string
	until  time.Time // zero: no end
}

type withdrawal struct {
	s record // the withdrawn record
}

func id(s *record) string { return fmt.Sprint(s.key, s.version, s.writer, "=", string(s.value)) }

func (m *model) now(n string) time.Time { return m.at.Add(m.nodes[n].skew) }

func (m *model) born(name string, skew time.Duration) {
	n := &modelNode{Table: NewTable(name), skew: skew, over: map[string]bool{}, last: map[string]string{}}
	m.nodes[name] = n
	for _, other := range m.names {
		n.SetMember(m.at, other, true)
	}
}

func (m *model) pick(label string) string { return rapid.SampledFrom(m.names).Draw(m.T, label) }

// watched runs f on a node's table and checks the invariants.
func (m *model) watched(name string, f func(n *modelNode, now time.Time)) {
	n := m.nodes[name]
	before := map[key]entry{}
	for k, e := range n.entries {
		before[k] = *e
	}
	f(n, m.now(name))
	for k, e := range before {
		now := n.entries[k]
		if now == nil || !now.after(&e.record) || now.end.IsZero() && e.end.IsZero() && now.writer == e.writer {
			continue // after a long-gone writer's entry is deleted, an older one may arrive
		}
		n.over[id(&e.record)] = true
	}
	m.check(name)
}

// Check is run after each action.
func (m *model) Check(*rapid.T) {
	for _, name := range m.names {
		m.check(name)
	}
}

func (m *model) check(name string) {
	n, now := m.nodes[name], m.now(name)
	count, size := 0, 0
	for _, u := range n.usage {
		count, size = count+u.count, size+u.bytes
	}
	if count != len(n.entries) || size != n.bytes {
		m.Fatalf("%s has %d statements, and counts %d", name, len(n.entries), count)
	}
	for _, topic := range []string{"health", "drain"} {
		for _, s := range n.List(now, topic) {
			as := record{key: key{s.Topic, s.Subject}, writer: s.Writer, version: s.Version, value: s.Value}
			is, ok := m.issued[string(s.Value)]
			switch {
			case !ok || is.writer != s.Writer:
				m.Fatalf("%s lists %+v, which no node shared", name, s)
			case topic == "health" && s.Subject != s.Writer:
				m.Fatalf("%s lists %+v", name, s)
			case n.over[id(&as)]:
				m.Fatalf("%s: %+v %s is back: %v", name, s, s.Value, n.over)
			case !is.until.IsZero() && m.at.After(is.until.Add(time.Duration(len(m.names)+m.reborn)*transit)):
				m.Fatalf("%s: %+v should have ended by %v, and it is %v", name, s, is.until, m.at)
			case is.until.IsZero() && !n.members[s.Writer]:
				m.Fatalf("%s: %+v outlived its writer", name, s)
			}
		}
	}
}

func (m *model) apart(a, b string) bool { return a != b && (m.nodes[a].cut || m.nodes[b].cut) }

func (m *model) Share(t *rapid.T) {
	name := m.pick("writer")
	topic, sub, ttl := "health", name, time.Duration(0)
	if rapid.Bool().Draw(t, "drain") {
		topic, sub = "drain", rapid.SampledFrom([]string{"region asia", "node a"}).Draw(t, "subject")
		ttl = rapid.SampledFrom([]time.Duration{0, 30 * time.Second, time.Hour}).Draw(t, "ttl")
	}
	m.values++
	value := fmt.Sprint("v", m.values)
	is := issue{writer: name}
	if ttl > 0 {
		is.until = m.at.Add(ttl)
	}
	m.issued[value] = is
	m.watched(name, func(n *modelNode, now time.Time) {
		if err := n.Share(now, topic, sub, []byte(value), ttl); err != nil {
			m.Fatal(err)
		}
		if topic == "health" {
			n.last[sub] = value
		}
	})
}

func (m *model) Withdraw(t *rapid.T) {
	name := m.pick("by")
	k := rapid.SampledFrom([]key{{"health", "a"}, {"health", "b"}, {"drain", "region asia"}, {"drain", "node a"}}).Draw(
		t, "what")
	m.watched(name, func(n *modelNode, now time.Time) {
		old := n.entries[k]
		n.Withdraw(now, k.topic, k.subject)
		if k.topic == "health" && k.subject != name {
			if n.entries[k] != old {
				m.Fatalf("%s withdrew %v", name, k)
			}
			return
		}
		delete(n.last, k.subject)
		if old != nil && !old.isTombstone {
			m.taken = append(m.taken, withdrawal{old.record})
		}
	})
}

func (m *model) Broadcast(*rapid.T) {
	from, to := m.pick("from"), m.pick("to")
	for _, msg := range m.nodes[from].Broadcasts(m.now(from), 3, 1300) {
		if from != to && !m.apart(from, to) {
			m.wire = append(m.wire, modelMessage{to, m.at, msg})
		}
	}
}

// Deliver delivers a message. Half of the time it keeps a duplicate in transit.
func (m *model) Deliver(t *rapid.T) {
	if len(m.wire) == 0 {
		return
	}
	i := rapid.IntRange(0, len(m.wire)-1).Draw(t, "message")
	msg := m.wire[i]
	if rapid.Bool().Draw(t, "once") {
		m.wire = append(m.wire[:i], m.wire[i+1:]...)
	}
	if m.nodes[msg.to].cut {
		return
	}
	m.watched(msg.to, func(n *modelNode, now time.Time) {
		if err := n.Receive(now, msg.bytes[1:]); err != nil {
			m.Fatal(err)
		}
	})
}

func (m *model) Lose(t *rapid.T) { m.wire = nil }

// Forge sends a health record about a node other than its writer.
func (m *model) Forge(t *rapid.T) {
	to := m.pick("to")
	s := record{key: key{"health", m.pick("victim")}, writer: "mallory",
		version: uint64(rapid.IntRange(1, 50).Draw(t, "version")), value: []byte("forged")}
	s.isTombstone = rapid.Bool().Draw(t, "gone")
	if s.isTombstone {
		s.value, s.left = nil, time.Hour
	}
	m.watched(to, func(n *modelNode, now time.Time) { n.Receive(now, appendRecord(nil, &s)) })
}

func (m *model) PushPull(*rapid.T) { m.pushPull(m.pick("one"), m.pick("other")) }

func (m *model) pushPull(a, b string) {
	if a == b || m.apart(a, b) {
		return
	}
	fromA, fromB := m.nodes[a].State(m.now(a)), m.nodes[b].State(m.now(b))
	for to, state := range map[string][]byte{a: fromB, b: fromA} {
		m.watched(to, func(n *modelNode, now time.Time) {
			if err := n.MergeState(now, state); err != nil {
				m.Fatal(err)
			}
		})
	}
}

func (m *model) Wait(t *rapid.T) {
	d := rapid.SampledFrom([]time.Duration{time.Second, 20 * time.Second, 15 * time.Minute, 2 * time.Hour}).Draw(t, "for")
	if m.elapsed += d; m.elapsed >= tombstoneTime {
		m.elapsed -= d
		return // convergence is promised only within tombstoneTime
	}
	m.at = m.at.Add(d)
	if d >= transit {
		m.wire = nil
	}
	for _, name := range m.names {
		m.watched(name, func(n *modelNode, now time.Time) { n.Prune(now) })
	}
}

// Cut partitions a node or reconnects it.
func (m *model) Cut(*rapid.T) { m.cut(m.pick("node")) }

func (m *model) cut(name string) {
	n := m.nodes[name]
	n.cut = !n.cut
	for _, other := range m.names {
		if other != name && !m.nodes[other].cut {
			n.SetMember(m.now(name), other, !n.cut)
			m.nodes[other].SetMember(m.now(other), name, !n.cut)
		}
	}
}

// Restart erases a node's state. A withdrawal that no other node has is lost.
func (m *model) Restart(*rapid.T) {
	name := m.pick("node")
	if m.nodes[name].cut {
		m.cut(name)
	}
	kept := m.taken[:0]
	for _, w := range m.taken {
		for other, n := range m.nodes {
			if e := n.entries[w.s.key]; other != name && e != nil && e.after(&w.s) {
				kept = append(kept, w)
				break
			}
		}
	}
	m.taken = kept
	m.reborn++
	m.born(name, m.nodes[name].skew)
	for _, other := range m.names {
		m.nodes[name].SetMember(m.now(name), other, other == name || !m.nodes[other].cut)
	}
}

func (m *model) settle() {
	for _, name := range m.names {
		if m.nodes[name].cut {
			m.cut(name)
		}
	}
	for range 2 + len(m.names) {
		for _, a := range m.names {
			for _, b := range m.names {
				m.pushPull(a, b)
			}
		}
	}
	first := m.nodes[m.names[0]]
	for _, topic := range []string{"health", "drain"} {
		want := plain(m.unexpired(m.names[0], topic))
		for _, name := range m.names {
			if got := plain(m.unexpired(name, topic)); got != want {
				m.Fatalf("%s: %s knows %s, %s knows %s", topic, m.names[0], want, name, got)
			}
		}
	}
	var own []string
	for _, name := range m.names {
		if v := m.nodes[name].last[name]; v != "" {
			own = append(own, name+"="+v)
		}
	}
	got := ""
	for _, s := range first.List(m.now(m.names[0]), "health") {
		got += " " + s.Subject + "=" + string(s.Value)
	}
	if want := strings.Join(own, " "); strings.TrimSpace(got) != want {
		m.Fatalf("all know%s, the nodes say %s", got, want)
	}
	for _, w := range m.taken {
		if e := first.entries[w.s.key]; e != nil && !e.isTombstone && id(&e.record) == id(&w.s) {
			m.Fatalf("withdrawn, and back: %+v", e)
		}
	}
}

// unexpired lists a node's statements, without those that have ended at their writer. A message carries only the
// remaining lifetime, so its receiver keeps the statement longer by the time in transit.
func (m *model) unexpired(node, topic string) []Statement {
	return slices.DeleteFunc(m.nodes[node].List(m.now(node), topic), func(s Statement) bool {
		until := m.issued[string(s.Value)].until
		return !until.IsZero() && !m.at.Before(until)
	})
}

func plain(all []Statement) string {
	var b strings.Builder
	for _, s := range all {
		fmt.Fprintf(&b, "(%s %s %d %s)", s.Subject, s.Writer, s.Version, s.Value)
	}
	return b.String()
}

// In any message order, all tables converge on each node's current statements. Withdrawn, expired and forged statements
// never appear or return.
func TestTablesConverge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &model{
			T: t, at: time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC),
			names: []string{"a", "b", "c", "d"}[:rapid.IntRange(2, 4).Draw(t, "nodes")],
			nodes: map[string]*modelNode{}, issued: map[string]issue{},
		}
		for i, name := range m.names {
			m.born(name, time.Duration(i*i-4)*5*time.Minute/4)
		}
		t.Repeat(rapid.StateMachineActions(m))
		m.settle()
	})
}
