package link

import (
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"testing"
)

func TestWhereALinkIsNeeded(t *testing.T) {
	for address, want := range map[string]bool{
		"https://192.0.2.1": false, "http://localhost:1": false, "http://[::1]:1": false, "http://127.0.0.2": false,
		"http://192.0.2.1": true, "http://10.0.0.1:8080": true, "http://localhost.test": true,
	} {
		u, _ := url.Parse(address)
		if IsNeeded(u) != want {
			t.Errorf("%s: want %t", address, want)
		}
	}
}

func keysOf(t *testing.T, letters string) *Keys {
	var gossip [][]byte
	for _, letter := range letters {
		gossip = append(gossip, []byte{byte(letter)})
	}

	keys, err := NewKeys(gossip)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// connect returns a connection to a server of TLS.
func connect(t *testing.T, server *tls.Config) net.Conn {
	socket, err := tls.Listen("tcp", "127.0.0.1:0", server)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socket.Close() })

	go func() {
		if c, err := socket.Accept(); err == nil {
			c.Read(make([]byte, 1))
			c.Close()
		}
	}()

	c, err := net.Dial("tcp", socket.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// A letter is a gossip key. A rotation leads from "a" over "ab" and "ba" to "b", and no node is two steps ahead.
func TestWhichNodeIsAccepted(t *testing.T) {
	for _, c := range []struct {
		client, server string
		want           error
	}{
		{"a", "a", nil},
		{"a", "ab", nil}, {"ab", "a", nil}, {"ab", "ba", nil}, {"ba", "ab", nil}, {"ba", "b", nil}, {"b", "ba", nil},
		{"b", "a", ErrOtherKey},
		{"a", "", ErrOtherKey},
	} {
		shown := keysOf(t, c.server)
		server := connect(t, Server(func() *Keys { return shown }))

		secure, err := OpenToNode(t.Context(), server, keysOf(t, c.client).Public)
		if !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
		if err == nil && secure.ConnectionState().Version != tls.VersionTLS13 {
			t.Errorf("%+v: no TLS 1.3", c)
		}
	}
}

func TestServerOfHTTPSIsNoLink(t *testing.T) {
	certificates := []tls.Certificate{*keysOf(t, "a").certificate}

	for name, server := range map[string]*tls.Config{
		"without ALPN": {Certificates: certificates},
		"with ALPN":    {Certificates: certificates, NextProtos: []string{"h2", "http/1.1"}},
		"TLS 1.2":      {Certificates: certificates, NextProtos: []string{protocol}, MaxVersion: tls.VersionTLS12},
	} {
		if _, err := OpenToOrigin(t.Context(), connect(t, server)); !errors.Is(err, ErrDeclined) {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
	}
}

func TestClientOfHTTPSIsRefused(t *testing.T) {
	browser := tls.Client(connect(t, Server(NoKeys)), &tls.Config{InsecureSkipVerify: true})
	if browser.Handshake() == nil {
		t.Error("the handshake succeeds")
	}
}
