package sockets

import (
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"
)

func TestWarningOfMissingIPVersion(t *testing.T) {
	if !hasIPv6() {
		t.Skip("the machine has no IPv6")
	}

	for _, c := range []struct{ network, address, want string }{
		{"tcp4", "0.0.0.0:0", "IPv6 clients; write ListenStream="},
		{"udp4", "0.0.0.0:0", "IPv6 clients; write ListenDatagram="},
		{"tcp6", "[::]:0", "IPv4 clients; write BindIPv6Only=both"},
		{"tcp", ":0", ""},
		{"tcp4", "127.0.0.1:0", ""},
	} {
		var s Set
		if err := s.add(socket{Activated: true}, bind(t, c.network, c.address)); err != nil {
			t.Fatal(err)
		}
		k, _ := s.take(c.network[:3], s.unused[0].bound.String())
		defer k.conn.Close()

		var log strings.Builder
		s.CloseUnused(slog.New(slog.NewTextHandler(&log, nil)))
		if !strings.Contains(log.String(), c.want) || (c.want == "" && log.Len() > 0) {
			t.Errorf("%s %s: %q, want %q", c.network, c.address, &log, c.want)
		}
	}
}

func bind(t *testing.T, network, address string) *os.File {
	var bound any
	var err error
	if strings.HasPrefix(network, "udp") {
		bound, err = net.ListenPacket(network, address)
	} else {
		bound, err = net.Listen(network, address)
	}
	if err != nil {
		t.Fatal(err)
	}

	socket := bound.(interface {
		File() (*os.File, error)
		Close() error
	})
	defer socket.Close()

	f, err := socket.File()
	if err != nil {
		t.Fatal(err)
	}
	return f
}
