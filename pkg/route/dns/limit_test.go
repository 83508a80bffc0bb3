package dns

import (
	"encoding/hex"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"
)

// The test vectors are from RFC 9018, appendix A.
func TestCookieVectors(t *testing.T) {
	for _, tt := range []struct{ secret, client, from, cookie string }{
		{"e5e973e5a6b2a43f48e7dc849e37bfcf", "2464c4abcf10c957", "198.51.100.100", "010000005cf79f111f8130c3eee29480"},
		{"dd3bdf9344b678b185a6f5cb60fca715", "22681ab97d52c298", "2001:db8:220:1:59de:d0f4:8769:82b8",
			"010000005cf7c57926556bd0934c72f8"},
		{"445536bcd2513298075a5d379663c962", "22681ab97d52c298", "2001:db8:220:1:59de:d0f4:8769:82b8",
			"010000005cf7c609a6bb79d16625507a"},
	} {
		secret, _ := hex.DecodeString(tt.secret)
		client, _ := hex.DecodeString(tt.client)
		want, _ := hex.DecodeString(tt.cookie)
		c, from := newCookies([16]byte(secret)), netip.MustParseAddr(tt.from)
		at := time.Unix(int64(want[4])<<24|int64(want[5])<<16|int64(want[6])<<8|int64(want[7]), 0)
		got := c.append(nil, client, from, at)
		if hex.EncodeToString(got) != tt.client+tt.cookie {
			t.Errorf("%s: %x", tt.cookie, got)
		}
		for _, change := range []struct {
			what string
			good bool
		}{
			{"as it is", c.good(got, from, at)},
			{"an hour later", c.good(got, from, at.Add(time.Hour))},
			{"a clock behind", c.good(got, from, at.Add(-5*time.Minute))},
		} {
			if !change.good {
				t.Errorf("%s: refused %s", tt.from, change.what)
			}
		}
		bad := append([]byte(nil), got...)
		bad[23]++
		for what, good := range map[string]bool{
			"too old":        c.good(got, from, at.Add(time.Hour+time.Second)),
			"of the future":  c.good(got, from, at.Add(-5*time.Minute-time.Second)),
			"from elsewhere": c.good(got, from.Next(), at), "changed": c.good(bad, from, at),
			"the client's alone": c.good(got[:8], from, at),
			"cut":                c.good(got[:23], from, at), "of another secret": newCookies([16]byte{1}).good(got, from, at),
		} {
			if good {
				t.Errorf("%s: accepted a cookie that is %s", tt.from, what)
			}
		}
	}
}

func TestLimiter(t *testing.T) {
	l := newLimiter(100, noon)
	victim, neighbour, other := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.200"),
		netip.MustParseAddr("192.0.3.1")
	count := func(a netip.Addr, tries int, at time.Time) (n int) {
		for range tries {
			if l.take(a, at) {
				n++
			}
		}
		return n
	}
	if n := count(victim, 1000, noon); n < 100 || n > 101 {
		t.Errorf("%d answers at once, want 100", n)
	}
	if l.take(neighbour, noon) {
		t.Error("two addresses of one /24 do not share a limit")
	}
	if !l.take(other, noon) || !l.take(netip.MustParseAddr("2001:db8::1"), noon) {
		t.Error("an unrelated network was limited")
	}
	if n := count(victim, 1000, noon.Add(500*time.Millisecond)); n < 49 || n > 51 {
		t.Errorf("%d answers half a second later, want 50", n)
	}
	if n := count(victim, 1000, noon.Add(time.Minute)); n < 100 || n > 101 {
		t.Errorf("%d answers a minute later, want 100", n)
	}
	a, b := netip.MustParseAddr("2001:db8:0:ff::1"), netip.MustParseAddr("2001:db8:0:100::1")
	count(netip.MustParseAddr("2001:db8::1"), 200, noon.Add(time.Minute))
	if l.take(a, noon.Add(time.Minute)) || !l.take(b, noon.Add(time.Minute)) {
		t.Error("IPv6 is not counted by /56")
	}
	// A flood of spoofed networks does not reset the bucket of a limited network.
	now := noon.Add(2 * time.Minute)
	count(victim, 1000, now)
	addr := netip.MustParseAddr("10.0.0.0")
	for i := range 1 << 17 {
		b := addr.As4()
		b[1], b[2] = byte(i>>8), byte(i)
		b[0] += byte(i >> 16)
		l.take(netip.AddrFrom4(b), now)
	}
	if n := count(victim, 10, now); n != 0 {
		t.Errorf("%d answers after a flood, want none", n)
	}
	if newLimiter(-1, noon).interval != 0 {
		t.Error("a negative rate must disable the limit")
	}
}

// Concurrent callers do not get much more than the limit.
func TestLimiterConcurrent(t *testing.T) {
	l := newLimiter(1000, noon)
	var wg sync.WaitGroup
	var mu sync.Mutex
	total := 0
	for range 8 {
		wg.Go(func() {
			n := 0
			for range 1000 {
				if l.take(netip.MustParseAddr("192.0.2.1"), noon) {
					n++
				}
			}
			mu.Lock()
			total += n
			mu.Unlock()
		})
	}
	wg.Wait()
	if total < 1000 || total > 1100 {
		t.Errorf("%d answers, want 1000", total)
	}
}

// Over the limit, half of the queries get a truncated response and half are dropped. TCP clients and valid cookies are
// exempt.
func TestLimited(t *testing.T) {
	w, _, _ := readWorld(t, "up europe\naddr europe 198.51.100.1\n")
	s := newTestServer(w)
	s.limit.Store(newLimiter(10, noon))
	from := netip.MustParseAddr("192.0.2.1")
	wk := s.worker(&s.counts[0])
	whole, cut, none := 0, 0, 0
	var cookie string
	for i := range 210 {
		m, _, _ := message(t, "rest.example.org A cookie")
		m.Id = uint16(i)
		p, _ := m.Pack()
		out := wk.respond(p, from, false, noon)
		if out == nil {
			none++
			continue
		}
		if len(out) > len(p)+serverCookie && len(m.Extra) > 0 && cut > 0 {
			t.Errorf("a rate-limited response has %d bytes, the query %d", len(out), len(p))
		}
		var a dns.Msg
		if err := a.Unpack(out); err != nil {
			t.Fatal(err)
		}
		if a.Truncated {
			cut++
			if len(a.Answer)+len(a.Ns) > 0 {
				t.Errorf("a limited response has records: %v", a)
			}
		} else {
			whole++
		}
		cookie = a.Extra[0].(*dns.OPT).Option[0].(*dns.EDNS0_COOKIE).Cookie
	}
	if whole < 10 || whole > 11 || cut != 100 || none < 99 {
		t.Errorf("%d complete, %d truncated, %d dropped; want 10, 100, 100", whole, cut, none)
	}
	for _, tcp := range []bool{false, true} {
		m, _, _ := message(t, "rest.example.org A cookie")
		if !tcp {
			m.Extra[0].(*dns.OPT).Option[0].(*dns.EDNS0_COOKIE).Cookie = cookie
		}
		p, _ := m.Pack()
		var a dns.Msg
		if out := wk.respond(p, from, tcp, noon); out == nil || a.Unpack(out) != nil || len(a.Answer) != 1 {
			t.Errorf("tcp %v: a verified client was rate-limited: %v", tcp, a)
		}
	}
}

// Responses to unverified clients are at most 4.5 times the size of the query.
func TestAmplification(t *testing.T) {
	var lines []string
	for _, r := range []string{"europe", "asia", "useast"} {
		lines = append(lines, "up "+r)
		for i := range 9 {
			lines = append(lines, "addr "+r+" 198.51.100."+string(rune('1'+i)), "addr "+r+" 2001:db8::"+string(rune('1'+i)))
		}
	}
	w, _, _ := readWorld(t, strings.Join(lines, "\n"))
	s := newTestServer(w)
	const ip = 28 // IPv4 and UDP headers
	worst := 0.0
	for _, name := range []string{"rest.example.org", "x.rest.example.org", "X.ReSt.ExAmPlE.oRg", "asia.example.net",
		"example.com"} {
		for _, qtype := range []string{"A", "AAAA", "NS", "SOA", "ANY", "TXT", "AXFR", "TYPE0"} {
			for _, options := range []string{"", "edns", "bufsize=4096 do", "subnet=133.39.1.0/24", "nsid", "cookie"} {
				m, from, _ := message(t, name+" "+qtype+" "+options)
				p, _ := m.Pack()
				out := s.worker(&s.counts[0]).respond(p, from, false, noon)
				factor, wire := float64(len(out))/float64(len(p)), float64(len(out)+ip)/float64(len(p)+ip)
				if factor > worst {
					worst = factor
					t.Logf("%s %s %s: %d to %d bytes, %.1f (%.1f with the headers of IP and UDP)",
						name, qtype, options, len(p), len(out), factor, wire)
				}
				if factor > 4.5 {
					t.Errorf("%s %s %s: %d to %d bytes", name, qtype, options, len(p), len(out))
				}
			}
		}
	}
}

// A query that the rate limit drops allocates nothing, so a flood creates little garbage.
func TestDroppedQueryAllocations(t *testing.T) {
	w, _, _ := readWorld(t, world)
	s := newTestServer(w)
	s.limit.Store(newLimiter(1, noon))
	wk, from := s.worker(&s.counts[0]), netip.MustParseAddr("192.0.2.1")
	p := pack1(t, "rest.example.org A cookie subnet=133.39.1.0/24", 0)
	for range 3 { // use up the burst
		wk.respond(p, from, false, noon)
	}
	if n := testing.AllocsPerRun(100, func() { wk.respond(p, from, false, noon) }); n > 0 {
		t.Errorf("%.0f allocations, want 0", n)
	}
}
