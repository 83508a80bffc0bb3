package routing_test

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/rig"
)

// X-Forwarded-For is understood in every address format that proxies use.
func TestForwardedForms(t *testing.T) {
	e := trusting(t, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"),
		netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("2001:db8:f::/48")})
	const unknown = "invalid IP"
	for _, tt := range []struct {
		name   string
		fields []string
		want   string
	}{
		{"port", []string{"133.39.1.1:51234"}, "133.39.1.1"},
		{"IPv6 with a port", []string{"[2001:db8::1]:443"}, "2001:db8::1"},
		{"IPv6 in brackets", []string{"[2001:db8::1]"}, "2001:db8::1"},
		{"quoted", []string{`"[2001:db8::1]"`}, "2001:db8::1"},
		{"quoted with a port", []string{`"[2001:db8::1]:443"`}, "2001:db8::1"},
		{"quoted IPv4", []string{`"133.39.1.1"`}, "133.39.1.1"},
		{"IPv4 written as IPv6", []string{"::ffff:133.39.1.1"}, "133.39.1.1"},
		{"the same with a port", []string{"[::ffff:133.39.1.1]:51234"}, "133.39.1.1"},
		{"zone", []string{"[fe80::1%eth0]:443"}, "fe80::1"},
		{"blanks and empty elements", []string{" , \t133.39.1.1:51234 ,, ", "", ","}, "133.39.1.1"},
		{"trusted proxies with ports", []string{"133.39.1.1:51234, [2001:db8:f::2]:443", "10.1.2.3:8080"}, "133.39.1.1"},
		{"trusted proxy as IPv6 with a port", []string{"133.39.1.1, [::ffff:10.1.2.3]:8080"}, "133.39.1.1"},
		{"forged left-most", []string{"192.0.2.7:1, 133.39.1.1:51234, 10.1.2.3:8080"}, "133.39.1.1"},
		{"unknown", []string{"133.39.1.1:51234, unknown"}, unknown},
		{"obfuscated", []string{"133.39.1.1, _hidden"}, unknown},
		{"port that is none", []string{"133.39.1.1, 10.1.2.3:http"}, unknown},
		{"port out of range", []string{"133.39.1.1, 10.1.2.3:65536"}, unknown},
		{"brackets around IPv4", []string{"133.39.1.1, [10.1.2.3]"}, unknown},
		{"open quote", []string{`133.39.1.1, "10.1.2.3`}, unknown},
		{"quoted list", []string{`"133.39.1.1, 10.1.2.3"`}, unknown},
		{"proxies alone", []string{"10.1.2.3:8080"}, unknown},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr, r.Header["X-Forwarded-For"] = "127.0.0.1:5", tt.fields
			if got := e.Client(r); got.String() != tt.want {
				t.Errorf("client %s, want %s", got, tt.want)
			}
		})
	}
}

// The rightmost untrusted address is the client, regardless of the text before it.
func FuzzForwardedFor(f *testing.F) {
	e := trusting(f, []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")})
	for _, seed := range []string{"", "133.39.1.1:5", `"[::1]:1"`, "[", "a,b", `",`, "%", "[::1%a]:1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, left string) {
		for _, last := range []string{"192.0.2.1", "192.0.2.1:5", `"192.0.2.1"`} {
			r := &http.Request{RemoteAddr: "127.0.0.1:5", Header: http.Header{"X-Forwarded-For": {left, left + "," + last}}}
			if got := e.Client(r); got.String() != "192.0.2.1" {
				t.Errorf("%q: client %s", r.Header["X-Forwarded-For"], got)
			}
		}
	})
}

// Only trusted proxies may name the client.
func TestClientAddress(t *testing.T) {
	loopback := []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("10.0.0.0/8")}
	tests := []struct {
		name    string
		trusted []netip.Prefix
		remote  string
		xff     []string
		want    string
	}{
		{"nobody trusted", nil, "127.0.0.1:5", []string{"133.39.1.1"}, "127.0.0.1"},
		{"trusted proxy", loopback, "127.0.0.1:5", []string{"133.39.1.1"}, "133.39.1.1"},
		{"untrusted peer", loopback, "203.0.113.4:5", []string{"133.39.1.1"}, "203.0.113.4"},
		{"forged left-most", loopback, "127.0.0.1:5", []string{"133.39.1.1, 198.51.100.9, 10.1.2.3"}, "198.51.100.9"},
		{"two lines", loopback, "127.0.0.1:5", []string{"133.39.1.1", "198.51.100.9"}, "198.51.100.9"},
		{"mapped alias of a trusted one", loopback, "127.0.0.1:5", []string{"198.51.100.9, ::ffff:10.1.2.3"}, "198.51.100.9"},
		{"garbage in the chain", loopback, "127.0.0.1:5", []string{"133.39.1.1, <x>, 10.1.2.3"}, "invalid IP"},
		{"IPv6", loopback, "127.0.0.1:5", []string{"2001:200::1"}, "2001:200::1"},
		{"mapped peer", loopback, "[::ffff:127.0.0.1]:5", []string{"133.39.1.1"}, "133.39.1.1"},
		{"no field", loopback, "127.0.0.1:5", nil, "invalid IP"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			e := trusting(t, tt.trusted)
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr = tt.remote
			r.Header["X-Forwarded-For"] = tt.xff
			if got := e.Client(r); got.String() != tt.want {
				t.Errorf("client %s, want %s", got, tt.want)
			}
		})
	}
}

func trusting(t testing.TB, proxies []netip.Prefix) *edge.Edge {
	return rig.New(t).Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.TrustedProxies = proxies }).Edge
}
