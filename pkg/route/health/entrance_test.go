package health

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

func TestCertificateOfAnEntrance(t *testing.T) {
	for _, test := range []struct {
		name, certified  string
		trusted, renewed bool
		before, after    string // the cause of the failure, before and after the first certificate expires
	}{
		{"it expires on an open connection", "front", true, false, "", "certificate expired or not yet valid"},
		{"it is renewed in time", "front", true, true, "", ""},
		{"another name", "other", true, true, "certificate for another name", "certificate for another name"},
		{"a private authority", "front", false, true,
			"certificate of an unknown authority", "certificate of an unknown authority"},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			n.Everywhere().Delay(200 * time.Millisecond) // a handshake then takes most of a probe's time
			first, second := certify(t, test.certified, 20*time.Second), certify(t, test.certified, time.Hour)
			roots := x509.NewCertPool()
			if test.trusted {
				roots.AddCert(first.Leaf)
				roots.AddCert(second.Leaf)
			}

			var current atomic.Pointer[tls.Certificate]
			current.Store(first)
			server := &http.Server{ErrorLog: log.New(io.Discard, "", 0),
				Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, `{"process":"a"}`) })}
			defer server.Close()
			go server.Serve(tls.NewListener(n.Host("front").Listen(443), &tls.Config{MaxVersion: tls.VersionTLS12,
				GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return current.Load(), nil }}))

			transport := defaultTransport("", roots)
			transport.DialContext = n.Host("witness").Dial
			h := New(Config{Client: &http.Client{Transport: transport}, Targets: func() []Target {
				return []Target{{ID: "front", Kind: Entrance, URL: "https://front/", Every: 2 * time.Second}}
			}})
			go h.Run(t.Context())

			for _, want := range []string{test.before, test.after} {
				time.Sleep(14 * time.Second)
				if got := h.View().Status["front"]; got.Err != want || (got.State == Serving) != (want == "") {
					t.Errorf("%s: %s with %q, want %q", test.name, got.State, got.Err, want)
				}
				if test.renewed {
					current.Store(second)
				}
			}
		})
	}
}

func TestEntranceWithoutACertificateForTheName(t *testing.T) {
	for _, test := range []struct {
		name, certified string
		want            bool
	}{
		{"another name", "other", true},
		{"no certificate", "", true},
		{"a private authority", "front", false},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			var pair *tls.Certificate
			if test.certified != "" {
				pair = certify(t, test.certified, time.Hour)
			}

			server := &http.Server{ErrorLog: log.New(io.Discard, "", 0)}
			defer server.Close()
			go server.Serve(tls.NewListener(n.Host("front").Listen(443), &tls.Config{
				GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return pair, nil }}))

			transport := defaultTransport("", x509.NewCertPool())
			transport.DialContext = n.Host("witness").Dial
			h := New(Config{Client: &http.Client{Transport: transport}, Targets: func() []Target {
				return []Target{{ID: "front", Kind: Entrance, URL: "https://front/", Every: 2 * time.Second}}
			}})
			go h.Run(t.Context())

			time.Sleep(time.Second)
			if got := h.View().Status["front"]; got.State != Unreachable || got.WrongName != test.want {
				t.Errorf("%s: %s with %q, and WrongName is %t", test.name, got.State, got.Err, got.WrongName)
			}
		})
	}
}

func TestReconnectAtAnEntrance(t *testing.T) {
	for silence, want := range map[time.Duration]State{
		2 * time.Second: Serving, 5 * time.Second: Serving, time.Hour: Unreachable,
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			n.Host("front").Serve(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
			reconnect := time.Now().Add(reconnectEvery)
			silenceEnds := sync.OnceValue(func() time.Time { return time.Now().Add(silence) })

			dial := func(ctx context.Context, network, address string) (net.Conn, error) {
				if time.Now().After(reconnect) {
					select {
					case <-time.After(time.Until(silenceEnds())):
					case <-time.After(4 * time.Second): // the timeout of the default dialer
						return nil, context.DeadlineExceeded
					case <-t.Context().Done():
						return nil, context.Canceled
					}
				}
				return n.Host("witness").Dial(ctx, network, address)
			}
			transport := &http.Transport{DialContext: dial, DisableKeepAlives: true}
			h := New(Config{Client: &http.Client{Transport: transport}, Targets: func() []Target {
				return []Target{{ID: "front", Kind: Entrance, URL: "http://front/", Every: 2 * time.Second}}
			}})
			go h.Run(t.Context())

			time.Sleep(reconnectEvery + 10*time.Second)
			if got := h.View().Status["front"]; got.State != want {
				t.Errorf("after a silence of %s: %s with %q, want %s", silence, got.State, got.Err, want)
			}
		})
	}
}

func certify(t *testing.T, name string, lifetime time.Duration) *tls.Certificate {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{DNSNames: []string{name}, NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime)}

	signed, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(signed)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key, Leaf: leaf}
}
