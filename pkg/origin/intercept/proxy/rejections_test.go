package proxy

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// A caller connects to ftp.ensembl.org through the proxy.
type caller struct {
	agent    string
	protocol string // for ALPN; it stands for all that tells two TLS libraries apart
	trusts   bool   // the handshake succeeds
	asks     bool
}

func (r *rig) call(c caller) {
	conn := r.send(r.head("CONNECT ftp.ensembl.org:443", "User-Agent: "+c.agent))
	_, err := io.ReadFull(conn, make([]byte, len(established)))
	must(r.t, err)

	config := &tls.Config{ServerName: "ftp.ensembl.org", RootCAs: x509.NewCertPool(), NextProtos: []string{"http/1.1"}}
	if c.protocol != "" {
		config.NextProtos = append(config.NextProtos, c.protocol)
	}
	if c.trusts {
		config.RootCAs = r.roots()
	}

	secure := tls.Client(conn, config)
	if err := secure.Handshake(); (err == nil) != c.trusts {
		r.t.Fatalf("%+v: the handshake ended with %v", c, err)
	}

	if c.asks {
		io.WriteString(secure, "GET / HTTP/1.1\r\nHost: ftp.ensembl.org\r\n\r\n")
		_, err := http.ReadResponse(bufio.NewReader(secure), nil)
		must(r.t, err)
	}

	conn.CloseWrite()
	readAll(conn) // until the proxy has dealt with the connection
}

func TestRejectionsOfTheCertificate(t *testing.T) {
	works := caller{trusts: true, asks: true}
	closes := caller{trusts: true}

	for name, test := range map[string]struct {
		callers []caller
		want    int
	}{
		"a request":                   {[]caller{works}, 0},
		"spare connections":           {[]caller{closes, works, closes}, 0},
		"a check in the handshake":    {[]caller{{}, {}}, 2},
		"a check after the handshake": {[]caller{closes, closes}, 2},
		"a failure beside a request":  {[]caller{works, {}}, 1},
		"another agent":               {[]caller{works, {agent: "aria2/1.36.0", trusts: true}}, 1},
		"another library":             {[]caller{works, {protocol: "h2", trusts: true}}, 1},
	} {
		r := newRig(t, nil, nil)
		for _, c := range test.callers {
			r.call(c)
		}
		r.Close()

		got := 0
		for _, rejection := range r.Rejections() {
			if rejection.Host == "ftp.ensembl.org" {
				got += rejection.Connections
			}
		}
		if got != test.want {
			t.Errorf("%s: got %+v, want %d connections to ftp.ensembl.org", name, r.Rejections(), test.want)
		}
	}
}

func TestLftpSendsARequestDespiteItsRejection(t *testing.T) {
	for _, test := range []struct {
		client      string
		leavesAfter time.Duration
		hasRejected bool
	}{
		{"lftp", time.Millisecond, true},
		{"lftp", time.Second, false},
		{"curl", time.Millisecond, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), test.leavesAfter)
			defer cancel()

			var r rejections
			h := handshake{client: test.client, kind: "any"}
			r.noteHandshake(h)
			r.noteRequest(ctx, h)

			if got := r.list(); (len(got) > 0) != test.hasRejected {
				t.Errorf("%+v: got %+v", test, got)
			}
		})
	}
}
