package filesite

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/transport/egress"
)

func TestPublicAddresses(t *testing.T) {
	for text, want := range map[string]bool{
		"192.0.2.1": true, "2001:db8::1": true, "100.128.0.1": true,
		"127.0.0.1": false, "::1": false, "10.0.0.1": false, "172.16.0.1": false, "192.168.0.1": false,
		"::ffff:10.0.0.1": false, "fd00::1": false, "fe80::1": false, "100.64.0.1": false, "0.0.0.0": false,
	} {
		var named peer
		named.address.Store(new(netip.MustParseAddr(text)))

		if got := new(site).isPublic(&url.URL{Host: "site.test"}, &http.Response{}, &named); got != want {
			t.Errorf("a name that leads to %s is public: %t, want %t", text, got, want)
		}
	}
}

// resolvingTo returns a name server in memory that gives each name an IPv4 address. With "", it knows no name.
func resolvingTo(address string) func(context.Context, string, string) (net.Conn, error) {
	return func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()

		go func() {
			defer server.Close()
			conn := dns.Conn{Conn: server}
			query, err := conn.ReadMsg()
			if err != nil {
				return
			}

			reply := new(dns.Msg).SetReply(query)
			reply.Authoritative = true
			if q := query.Question[0]; address == "" {
				reply.Rcode = dns.RcodeNameError
			} else if q.Qtype == dns.TypeA {
				reply.Answer = []dns.RR{&dns.A{Hdr: dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: q.Qclass},
					A: net.ParseIP(address)}}
			}
			conn.WriteMsg(reply)
		}()
		return client, nil
	}
}

// behindAProxy returns a transport that reaches each site through a proxy, and asks the given name server.
func behindAProxy(t *testing.T, nameServer func(context.Context, string, string) (net.Conn, error)) *Transport {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		w.Write([]byte("data"))
	}))
	t.Cleanup(proxy.Close)

	for name, value := range map[string]string{"HTTP_PROXY": proxy.URL, "http_proxy": proxy.URL, "NO_PROXY": "",
		"no_proxy": ""} {
		t.Setenv(name, value)
	}

	base := &http.Transport{}
	egress.Configure(base)

	return &Transport{Base: egress.New(base, nil), Connections: 1, Places: 2,
		Open:     http.Header{"Access-Control-Allow-Origin": {"*"}},
		resolver: net.Resolver{PreferGo: true, Dial: nameServer}}
}

// admitted fetches a file, and returns the websites that may read it.
func admitted(t *testing.T, transport *Transport) string {
	t.Helper()
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://site.test:8000/a.gz", nil)
	resp, err := transport.To(&url.URL{Scheme: "http", Host: r.URL.Host}, &KnownFiles{}).RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		t.Fatalf("status %d, want 200", resp.StatusCode)
	}
	return resp.Header.Get("Access-Control-Allow-Origin")
}

func TestSiteBehindAProxy(t *testing.T) {
	for address, want := range map[string]string{"10.1.2.3": "", "192.0.2.1": "*", "0.0.0.0": "*", "": "*"} {
		if got := admitted(t, behindAProxy(t, resolvingTo(address))); got != want {
			t.Errorf("a name that leads to %q admits %q, want %q", address, got, want)
		}
	}
}

// A silent name server does not hold back a file, and its late answer still closes a private site.
func TestLateAnswerOfTheNameServer(t *testing.T) {
	mayAnswer := make(chan struct{})
	transport := behindAProxy(t, func(ctx context.Context, network, address string) (net.Conn, error) {
		<-mayAnswer
		return resolvingTo("10.1.2.3")(ctx, network, address)
	})

	if got := admitted(t, transport); got != "*" {
		t.Errorf("without an answer, the site admits %q, want *", got)
	}
	close(mayAnswer)

	deadline := time.Now().Add(time.Minute)
	for admitted(t, transport) != "" {
		if time.Now().After(deadline) {
			t.Fatal("the site stays open to all websites")
		}
	}
}
