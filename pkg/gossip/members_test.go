package gossip

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

// newTestMembers returns a table whose clock the caller sets.
func newTestMembers(now *time.Time) *members {
	return &members{self: "self", log: slog.New(slog.DiscardHandler), now: func() time.Time { return *now },
		changed: func() {}, setMember: func(string, bool) {}, coordinates: newCoordinates(),
		nodes: map[string]*Node{}, unlisted: map[string]unlistedNode{}, acks: map[string]time.Time{}}
}

func memberAt(name string, port uint16, m meta) *memberlist.Node {
	return &memberlist.Node{Name: name, Addr: net.IPv4(127, 0, 0, 1), Port: port, Meta: m.encode()}
}

func TestGoneNodesAreListedForTenMinutesAndDeadOnesRetriedForADay(t *testing.T) {
	now := time.Unix(1e9, 0)
	m := newTestMembers(&now)
	for _, n := range []*memberlist.Node{memberAt("dead", 1, meta{}), memberAt("left", 2, meta{Leaving: true}),
		memberAt("self", 3, meta{})} {
		m.NotifyJoin(n)
		m.NotifyLeave(n)
	}

	const all = "dead:dead left:left self:left [127.0.0.1:1]"
	for _, step := range []struct {
		after time.Duration
		want  string
	}{
		{10*time.Minute - 1, all}, {1, "self:left [127.0.0.1:1]"},
		{24*time.Hour - 1, "self:left [127.0.0.1:1]"}, {1, "self:left []"},
	} {
		now = now.Add(step.after)
		m.prune()

		var got string
		for _, n := range m.sorted() {
			got += fmt.Sprintf("%s:%s ", n.Name, n.State)
		}
		if _, retried := m.peers(); got+fmt.Sprint(retried) != step.want {
			t.Errorf("at %s: %s%v, want %s", now, got, retried, step.want)
		}
	}
}

func TestRoundTripIsSmoothedUntilTheNodeMoves(t *testing.T) {
	m, node := newTestMembers(new(time.Time)), memberAt("other", 1, meta{})
	m.NotifyPingComplete(node, time.Second, nil) // it is no member yet
	m.NotifyJoin(node)

	for _, step := range [][2]time.Duration{{100, 100}, {500, 200}, {0, 200}, {40, 160}} {
		m.NotifyPingComplete(node, step[0], nil)
		if got := m.roundTrip("other"); got != step[1] {
			t.Errorf("after a ping of %d: %d, want %d", step[0], got, step[1])
		}
	}

	m.NotifyUpdate(memberAt("other", 2, meta{}))
	if got := m.roundTrip("other"); got != 0 {
		t.Errorf("%s at a new address", got)
	}
	if m.NotifyAlive(memberAt("a b", 1, meta{})) == nil {
		t.Error("a name with a space is accepted")
	}
}

func TestMalformedRequestsAndMetadata(t *testing.T) {
	for _, b := range [][]byte{ask{asker: "a b", topic: "t"}.encode(), ask{asker: "a", topic: "T"}.encode(),
		ask{asker: "a", topic: "t"}.encode()[:11]} {
		if _, ok := decodeAsk(b); ok {
			t.Errorf("the request %q is accepted", b)
		}
	}

	for _, b := range [][]byte{meta{Digest: "0123456789aB"}.encode(), meta{Digest: "0123456789a"}.encode(),
		appendField([]byte{metaVersion}, tagRevision, strings.Repeat("x", maxRevision+1))} {
		if _, err := decodeMeta(b); err == nil {
			t.Errorf("the metadata %q is accepted", b)
		}
	}
}

func TestCheckNeedsTheOwnAddressAmongTheAllowed(t *testing.T) {
	for _, test := range []struct {
		listen, advertise, allowed string
		valid                      bool
	}{
		{"192.0.2.1:1", "", "192.0.2.0/24", true},
		{"192.0.2.1:1", "", "::ffff:0:0/96", true},
		{"192.0.2.1:1", "", "10.0.0.0/8", false},
		{"0.0.0.0:1", "", "198.51.100.0/24", true}, // the node may run on another machine
		{"0.0.0.0:1", "192.0.2.1:1", "10.0.0.0/8", false},
		{"192.0.2.1:1", "10.0.0.1:1", "10.0.0.0/8", true},
	} {
		c := Config{Node: "a", Region: "asia", Keys: [][]byte{key(1)}, Listen: netip.MustParseAddrPort(test.listen),
			Allowed: []netip.Prefix{netip.MustParsePrefix(test.allowed)}}
		c.AdvertiseAddr, _ = netip.ParseAddrPort(test.advertise)

		if err := Check(c); (err == nil) != test.valid {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

// MessagePack writes a string of up to 31 bytes with one byte before it, and a longer one with three.
func TestDeathOfANodeWithALongName(t *testing.T) {
	for length, prefix := range map[int]string{31: "\xbf", 32: "\xda\x00\x20"} {
		name := strings.Repeat("x", length)
		packet, err := deadPacket(name, "a", "", nil)
		if err != nil || !strings.HasSuffix(string(packet), "\xa4Node"+prefix+name+"\xa4From\xa1a") {
			t.Errorf("%q, %v", packet, err)
		}
	}
}
