package rtt

import (
	"encoding/binary"
	"net"
	"net/netip"
	"testing"
	"time"
)

func TestPublishedValueMovesAfterThreeSteps(t *testing.T) {
	for now, want := range map[code]code{97: 97, 98: 100, 102: 100, 103: 103} {
		m := &measured{network: 1, trip: now.trip(), published: 100}
		if digest := encode([]*measured{m}); code(digest[2]) != want {
			t.Errorf("from 100 to %d: published %d, want %d", now, digest[2], want)
		}
	}
}

func TestMergeKeepsTheShortestOfARegionsNodes(t *testing.T) {
	short, long := Said{"asia", []byte{version, 1, 100}}, Said{"asia", []byte{version, 1, 120}}

	for _, all := range [][]Said{{short, long}, {long, short}} {
		m, _ := Merge(all)
		if got := m.RoundTrip(addr("0.0.1.9"), "asia"); got != code(100).trip().Truncate(time.Microsecond) {
			t.Errorf("%v: %s", all, got)
		}
	}
}

func TestMalformedDigests(t *testing.T) {
	entry := func(n network) string { return string(binary.AppendUvarint(nil, uint64(n))) + "\x09" }

	for entries, want := range map[string]int{
		entry(0): 0, entry(1<<24 - 1): 0, entry(ipv6Flag): 0, entry(2*ipv6Flag - 1): 0,
		entry(1 << 24): 1, entry(ipv6Flag - 1): 1, entry(2 * ipv6Flag): 1, entry(1) + entry(0): 1,
		entry(2) + entry(1<<64-1): 1, "\x01": 1, "\x01\x00": 1, "\x81": 1, "\x81\x00\x09": 1,
	} {
		if _, bad := Merge([]Said{{"asia", append([]byte{version}, entries...)}}); bad != want {
			t.Errorf("%x: %d malformed, want %d", entries, bad, want)
		}
	}
}

func TestNetworkIsPublishedAfterThreeConnectionsForSixHours(t *testing.T) {
	table := NewTable(Config{})
	published := func(after time.Duration) (size int) {
		for _, part := range table.Digest(start.Add(after)) {
			size += len(part)
		}
		return size
	}

	for i := 1; i <= 3; i++ {
		table.Observe(addr4, time.Millisecond, start)
		if (published(0) > 0) != (i == 3) {
			t.Errorf("%d bytes after %d connections", published(0), i)
		}
	}
	if published(6*time.Hour) == 0 || published(6*time.Hour+1) > 0 {
		t.Error("the network is not kept for six hours")
	}
}

func TestEachConnectionRenewsItsNetwork(t *testing.T) {
	table := NewTable(Config{})
	table.Observe(addr4, time.Millisecond, start)
	table.Observe(addr4, time.Millisecond, start.Add(5*time.Hour))

	table.Digest(start.Add(11 * time.Hour))
	if table.Len() != 1 {
		t.Error("the network is dropped within six hours of its last connection")
	}
}

func TestNetworkHas24Or48Bits(t *testing.T) {
	for client, length := range map[netip.Addr]int{addr4: 24, addr("2001:db8::1"): 48} {
		own, _ := networkOf(client)

		for bit := range client.BitLen() {
			raw := client.AsSlice()
			raw[bit/8] ^= 0x80 >> (bit % 8)
			other, _ := netip.AddrFromSlice(raw)
			if n, _ := networkOf(other); (n == own) != (bit >= length) {
				t.Errorf("%s and %s differ in bit %d", client, other, bit)
			}
		}
	}
}

func TestKernelMeasuresInMicroseconds(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()

	c, err := net.DialTCP("tcp", nil, ln.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	if trip := Of(c); trip%time.Microsecond != 0 {
		t.Error(trip)
	}
}

func TestRoundTripRisesByAnEighthAndFallsByHalf(t *testing.T) {
	table := NewTable(Config{})

	for _, step := range [][2]time.Duration{{100, 100}, {900, 200}, {40, 120}} {
		table.Observe(addr4, step[0], start)
		if got := table.recent.Front().Value.(*measured).trip; got != step[1] {
			t.Errorf("after %d: %d, want %d", step[0], got, step[1])
		}
	}
}

func TestFullTableDropsTheNetworkSeenLongestAgo(t *testing.T) {
	table := NewTable(Config{Networks: 2})
	for _, client := range []string{"0.0.1.1", "0.0.2.1", "0.0.1.1", "0.0.3.1"} {
		table.Observe(addr(client), time.Millisecond, start)
	}

	if table.at[1] == nil || table.at[2] != nil || table.at[3] == nil {
		t.Error(table.at)
	}
}
