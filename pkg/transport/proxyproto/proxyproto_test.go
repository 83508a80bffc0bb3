package proxyproto

import (
	"io"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"
)

const (
	v1        = "PROXY TCP4 192.0.2.1 192.0.2.2 5 80\r\n"
	signature = "\r\n\r\n\x00\r\nQUIT\n"
	addresses = "\xc0\x00\x02\x01\xc0\x00\x02\x02\x00\x05\x00\x50"
	v2        = signature + "\x21\x11\x00\x0c" + addresses
)

// connect returns both ends of a connection. Accept must return before the sender writes.
func connect(t *testing.T, trusted string, timeout time.Duration) (sender, accepted net.Conn) {
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	l := &Listener{Listener: socket, Trusted: []netip.Prefix{netip.MustParsePrefix(trusted)}, Timeout: timeout,
		Logger: slog.New(slog.DiscardHandler)}
	if sender, err = net.Dial("tcp", l.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if accepted, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { sender.Close(); accepted.Close() })
	return sender, accepted
}

func TestHeaders(t *testing.T) {
	const local, self = "127.0.0.0/8", "127.0.0.1:"
	padded := signature + "\x21\x11\x01\x0f" + addresses + "\x04\x01\x00" + strings.Repeat("\x00", 256)
	large := signature + "\x21\x11\x14\x0f" + addresses + "\x04\x14\x00" + strings.Repeat("\x00", 5120)
	longest := "PROXY UNKNOWN " + strings.Repeat(strings.Repeat("ffff:", 7)+"ffff ", 2) + "65535 65535\r\n"
	for name, c := range map[string]struct{ trusted, header, client, data string }{
		"v1":          {local, v1, "192.0.2.1:5", "POST"},
		"v1 IPv6":     {local, "PROXY TCP6 2001:db8::1 ::1 5 80\r\n", "[2001:db8::1]:5", "POST"},
		"v1 unknown":  {local, "PROXY UNKNOWN\r\n", self, "POST"},
		"v2":          {local, v2, "192.0.2.1:5", "POST"},
		"v2 with TLV": {local, padded, "192.0.2.1:5", "POST"},
		"v2 local":    {local, signature + "\x20\x00\x00\x00", self, "POST"},
		"no header":   {local, "", self, "POST"},
		"two headers": {local, v2 + v1, "192.0.2.1:5", v1 + "POST"},
		"malformed":   {local, "PROXY TCP4 x\r\n", self, ""},
		"too long":    {local, "PROXY " + strings.Repeat("x", 200), self, ""},
		"untrusted":   {"10.0.0.0/8", v1, self, v1 + "POST"},

		"v1 IPv6 to IPv4":   {local, "PROXY TCP6 2001:db8::1 192.0.2.2 5 80\r\n", "[2001:db8::1]:5", "POST"},
		"v1 IPv4 to IPv6":   {local, "PROXY TCP4 192.0.2.1 ::1 5 80\r\n", "192.0.2.1:5", "POST"},
		"v1 IPv4 in TCP6":   {local, "PROXY TCP6 192.0.2.1 ::1 5 80\r\n", "192.0.2.1:5", "POST"},
		"v1 of 107 bytes":   {local, longest, self, "POST"},
		"v1 bad address":    {local, "PROXY TCP4 192.0.2.1 x 5 80\r\n", self, ""},
		"v2 unspecified":    {local, signature + "\x21\x00\x00\x0c" + addresses, self, "POST"},
		"v2 with large TLV": {local, large, "192.0.2.1:5", "POST"},
	} {
		sender, accepted := connect(t, c.trusted, time.Minute)
		go func() {
			defer sender.Close()
			for _, b := range []byte(c.header + "POST") {
				sender.Write([]byte{b})
			}
		}()
		data, _ := io.ReadAll(accepted)
		if client := accepted.RemoteAddr().String(); string(data) != c.data || !strings.HasPrefix(client, c.client) {
			t.Errorf("%s: %q from %s", name, data, client)
		}
	}
}

func TestIncompleteHeaderTimesOut(t *testing.T) {
	sender, accepted := connect(t, "127.0.0.0/8", time.Millisecond)
	io.WriteString(sender, v1[:10])
	if data, err := io.ReadAll(accepted); err == nil || len(data) > 0 {
		t.Errorf("read %q, %v", data, err)
	}
}

// The length of a header does not depend on how TCP splits the stream.
func FuzzHeader(f *testing.F) {
	f.Add([]byte(v1 + "GET"))
	f.Add([]byte(v2 + "GET"))
	f.Fuzz(func(t *testing.T, stream []byte) {
		want, _ := headerLength(stream)
		for i := range min(len(stream), v1MaxLength) {
			if length, known := headerLength(stream[:i]); known && length != want {
				t.Fatalf("length %d after %d bytes, want %d", length, i, want)
			}
		}
		parseSource(stream[:min(want, len(stream))])
	})
}

func TestIPv4ClientHasAnIPv4Address(t *testing.T) {
	for _, header := range []string{v1, v2, "PROXY TCP6 ::ffff:192.0.2.1 ::1 5 80\r\n"} {
		if source, err := parseSource([]byte(header)); err != nil || source.AddrPort().String() != "192.0.2.1:5" {
			t.Errorf("%q: %v, %v", header, source, err)
		}
	}
}
