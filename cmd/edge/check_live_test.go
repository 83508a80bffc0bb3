package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/test/kit/storetest"
)

// A liveRig is a healthy network of two regions. Europe has HTTPS, a name server and memcached.
type liveRig struct {
	*fleet
	europe, asia *testNode
	authority    *edgefiles.Authority
	memcached    *storetest.Daemon
	originServer *httptest.Server

	port             string // of Europe's URL
	caFile, resolver string
	records          atomic.Pointer[[]string] // the addresses of europe.example.test
	skew             atomic.Int64             // of the origin's clock
}

const (
	europeHost = "europe.example.test"
	frontIP    = "127.0.0.3" // where a test puts another server on Europe's port
	inAYear    = 365 * 24 * time.Hour
)

func newLiveRig(t *testing.T) *liveRig {
	r := &liveRig{fleet: &fleet{}, authority: edgefiles.NewAuthority(t), memcached: storetest.MemcachedTCP(t)}
	dir := t.TempDir()
	r.caFile = r.authority.File(dir)
	r.records.Store(&[]string{"127.0.0.1"})
	r.startResolver(t)

	r.originServer = httptest.NewServer(http.HandlerFunc(r.serveOrigin))
	t.Cleanup(r.originServer.Close)
	r.origin, _ = url.Parse(r.originServer.URL)

	https := freeAddress(t)
	_, r.port, _ = net.SplitHostPort(https)
	files := map[string]string{
		"network.yaml": "canonical: [\"https://rest.example.test:" + r.port + "\"]\nhome: europe\n",
		"europe.yaml":  "url: https://" + europeHost + ":" + r.port + "\nlocation: {lat: 52, lon: 0.2}\n",
		"asia.yaml":    asiaFile,
	}

	r.europe = r.prepare(t, "europe", files)
	c := &r.europe.config
	c.HTTPS, c.CertFile, c.CertKeyFile = https, filepath.Join(dir, "pair.pem"), filepath.Join(dir, "pair.pem")
	c.DNS.Listen, c.Addresses = freeAddress(t), []netip.Addr{netip.MustParseAddr("127.0.0.1")}
	c.Memcached, c.OriginKeyFile = []string{r.memcached.Socket}, filepath.Join(dir, "origin.key")
	edgefiles.WriteFile(t, c.CertFile, pairFor(t, r.authority, inAYear, europeHost, "rest.example.test"))
	edgefiles.WriteFile(t, c.OriginKeyFile, []byte("MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=\n"))
	r.europe.run()

	r.asia = r.start(t, "asia", files)
	return r
}

// pairFor returns a certificate and its key in PEM.
func pairFor(t *testing.T, authority *edgefiles.Authority, left time.Duration, names ...string) []byte {
	template := &x509.Certificate{Subject: pkix.Name{CommonName: names[0]}, DNSNames: names}
	cert, key := authority.Sign(template, time.Now().Add(left))
	der, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)

	return append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})...)
}

func (r *liveRig) serveOrigin(w http.ResponseWriter, q *http.Request) {
	switch q.URL.Path {
	case "/-/healthz":
		w.Header().Set("Date", time.Now().Add(time.Duration(r.skew.Load())).UTC().Format(http.TimeFormat))
	case "/private":
		w.Header().Set("Cache-Control", "no-store")
	case "/missing":
		w.WriteHeader(http.StatusNotFound)
	default:
		w.Header().Set("Cache-Control", "max-age=600")
	}
	io.WriteString(w, "hello")
}

func (r *liveRig) startResolver(t *testing.T) {
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	r.resolver = socket.LocalAddr().String()

	server := &dns.Server{PacketConn: socket, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
		question, addresses := q.Question[0], *r.records.Load()
		if question.Name == "rest.example.test." {
			addresses = []string{"127.0.0.1"}
		} else if question.Name != europeHost+"." && question.Name != oldHost+"." {
			addresses = nil
		}

		reply := new(dns.Msg).SetReply(q)
		for _, a := range addresses {
			if strings.Contains(a, ":") == (question.Qtype == dns.TypeAAAA) {
				record, _ := dns.NewRR(question.Name + " " + dns.TypeToString[question.Qtype] + " " + a)
				reply.Answer = append(reply.Answer, record)
			}
		}
		w.WriteMsg(reply)
	})}
	go server.ActivateAndServe()
	t.Cleanup(func() { socket.Close() })
}

// point sets the addresses of Europe's name until the test ends.
func (r *liveRig) point(t *testing.T, addresses ...string) {
	before := r.records.Swap(&addresses)
	t.Cleanup(func() { r.records.Store(before) })
}

// listenInFront opens Europe's port on another address, and points Europe's name to it.
func (r *liveRig) listenInFront(t *testing.T) net.Listener {
	address := net.JoinHostPort(frontIP, r.port)
	socket, err := net.Listen("tcp", address)
	must(t, err)
	t.Cleanup(func() {
		socket.Close()
		awaitFreeAddress(t, address)
	})

	r.point(t, frontIP)
	return socket
}

// serveInFront lets an HTTPS server take the requests for Europe's name.
func (r *liveRig) serveInFront(t *testing.T, pair []byte, handler http.Handler) {
	certificate, err := tls.X509KeyPair(pair, pair)
	must(t, err)

	socket := tls.NewListener(r.listenInFront(t), &tls.Config{Certificates: []tls.Certificate{certificate}})
	server := &http.Server{Handler: handler, ErrorLog: log.New(io.Discard, "", 0)}
	go server.Serve(socket)
	t.Cleanup(func() { server.Close() })
}

func proxyTo(n *testNode) *httputil.ReverseProxy {
	return httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.config.HTTP})
}

// A liveLine is an expected result. Its text is part of the subject, the detail or the advice.
type liveLine struct {
	state       livecheck.State
	check, text string
}

// expect runs edge check --live on n until all lines appear. It returns the exit code.
func (r *liveRig) expect(t *testing.T, n *testNode, flags []string, lines ...liveLine) (code int) {
	t.Helper()
	args := append([]string{"check", "--live", "-o", "json", "--config=", "--admin", n.config.Admin,
		"--resolver", r.resolver, "--ca-file", r.caFile, "--path", "/thing", "--timeout", "10s"}, flags...)

	eventually(t, "the check's result", func() error {
		var out, stderr bytes.Buffer
		code = runPatiently(args, &out, &stderr)

		var report struct {
			OK     bool
			Checks []livecheck.Result
		}
		if err := json.Unmarshal(out.Bytes(), &report); err != nil || report.OK != (code == 0) {
			t.Fatalf("exit %d, %v: %s%s", code, err, &out, &stderr)
		}
		return matchLines(report.Checks, lines)
	})
	return code
}

// matchLines requires all lines, and advice with each fault. If no line is a failure, it accepts none.
func matchLines(results []livecheck.Result, lines []liveLine) error {
	var problems []error
	mayFail := false
	for _, want := range lines {
		mayFail = mayFail || want.state == livecheck.Failed

		found := false
		for _, got := range results {
			text := got.Subject + " " + got.Detail + " " + got.Advice
			found = found || (got.Check == want.check && got.State == want.state && strings.Contains(text, want.text))
		}
		if !found {
			problems = append(problems, fmt.Errorf("no line %v", want))
		}
	}

	for _, got := range results {
		isFault := got.State == livecheck.Failed || got.State == livecheck.Warning
		if isFault != (got.Advice != "") || (got.State == livecheck.Failed && !mayFail) {
			problems = append(problems, fmt.Errorf("unexpected line %v", got))
		}
	}

	if len(problems) == 0 {
		return nil
	}
	return fmt.Errorf("%w\nin %+v", errors.Join(problems...), results)
}

func TestCheckLive(t *testing.T) {
	parallelWithoutDetector(t)
	const good, warns, fails, skips = livecheck.OK, livecheck.Warning, livecheck.Failed, livecheck.Skipped

	r := newLiveRig(t)
	valid := pairFor(t, r.authority, inAYear, europeHost)
	withCertificate := func(pair []byte) func(*testing.T) {
		return func(t *testing.T) { r.serveInFront(t, pair, proxyTo(r.europe)) }
	}
	withSkew := func(skew time.Duration) func(*testing.T) {
		return func(t *testing.T) {
			r.skew.Store(int64(skew))
			t.Cleanup(func() { r.skew.Store(0) })
		}
	}

	for _, test := range []struct {
		name  string
		fault func(*testing.T)
		flags []string
		lines []liveLine
	}{
		{name: "healthy", lines: []liveLine{
			{good, "node", "serving"}, {good, "dns", europeHost}, {good, "dns", "rest.example.test"},
			{good, "url", "served by europe-1"}, {good, "certificate", "valid until"}, {good, "port http", ""},
			{good, "port https", ""}, {good, "port http3", ""}, {good, "port dns", "UDP and TCP"},
			{good, "port gossip", "asia-1"}, {good, "advertise", "reached by asia-1"}, {good, "port admin", ""},
			{good, "clock", "asia-1"}, {good, "memcached", "MiB"}, {good, "origin", "serving"}, {good, "api", "cache hit"},
			{warns, "geoip", "geo: {update: dbip}"}, {warns, "delegation", "the resolver names no zone's servers"},
			{warns, "warnings", "region asia: its URL fails: name does not resolve"},
			{warns, "warnings", "europe-1 fails: certificate of an unknown authority"},
		}},
		{name: "no record", fault: func(t *testing.T) { r.point(t) },
			lines: []liveLine{{fails, "dns", "Create an A or AAAA record"}, {skips, "url", "does not resolve"}}},
		{name: "one of two addresses is closed", fault: func(t *testing.T) { r.point(t, "127.0.0.1", frontIP) },
			lines: []liveLine{{fails, "url", frontIP + " port " + r.port + ": connection refused"}}},
		{name: "a port never responds", fault: func(t *testing.T) { r.listenInFront(t) }, flags: []string{"--timeout", "1s"},
			lines: []liveLine{{fails, "url", "no response within 1 second"}, {good, "api", "cache hit"}}},
		{name: "another server", fault: func(t *testing.T) { r.serveInFront(t, valid, http.NotFoundHandler()) },
			lines: []liveLine{{fails, "url", "not a mirrornet node"}}},
		{name: "another region", fault: func(t *testing.T) { r.serveInFront(t, valid, proxyTo(r.asia)) },
			lines: []liveLine{{fails, "url", "node asia-1 of region asia"}}},

		{name: "expired", fault: withCertificate(pairFor(t, r.authority, -time.Hour, europeHost)),
			lines: []liveLine{{fails, "certificate", "expired on"}, {good, "url", frontIP}}},
		{name: "expiring", fault: withCertificate(pairFor(t, r.authority, 72*time.Hour, europeHost)),
			lines: []liveLine{{warns, "certificate", "expires on"}}},
		{name: "another name", fault: withCertificate(pairFor(t, r.authority, inAYear, "www.example.test")),
			lines: []liveLine{{fails, "certificate", "it names www.example.test"}}},
		{name: "unknown issuer", fault: withCertificate(pairFor(t, edgefiles.NewAuthority(t), inAYear, europeHost)),
			lines: []liveLine{{fails, "certificate", "intermediate"}}},

		{name: "HTTP/3 is announced on a closed port", flags: []string{"--timeout", "1s"},
			fault: func(t *testing.T) {
				r.serveInFront(t, valid, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
					w.Header().Set("Alt-Svc", `h3=":`+r.port+`"`)
					proxyTo(r.europe).ServeHTTP(w, q)
				}))
			},
			lines: []liveLine{{warns, "port http3", "Open UDP port " + r.port}}},

		{name: "clock drifts", fault: withSkew(-30 * time.Second), lines: []liveLine{{warns, "clock", "ahead of origin"}}},
		{name: "clock is wrong", fault: withSkew(5 * time.Minute), lines: []liveLine{{fails, "clock", "behind origin"}}},
		{name: "not cached", flags: []string{"--path", "/private"}, lines: []liveLine{{warns, "api", "Cache-Control"}}},
		{name: "API error", flags: []string{"--path", "/missing"}, lines: []liveLine{{fails, "api", "404"}}},

		// These faults stay.
		{name: "rejected region file", fault: func(*testing.T) { r.europe.write("mars.yaml", "colour: red\n") },
			lines: []liveLine{{warns, "warnings", "mars.yaml"}}},
		{name: "memcached is down", fault: func(*testing.T) { r.memcached.Kill() },
			lines: []liveLine{{fails, "memcached", "Start memcached"}}},
		{name: "origin is down", fault: func(*testing.T) { r.originServer.Close() },
			lines: []liveLine{{fails, "origin", "connection refused"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			if test.fault != nil {
				test.fault(t)
			}

			want := 0
			if test.lines[0].state == fails {
				want = 1
			}
			if code := r.expect(t, r.europe, test.flags, test.lines...); code != want {
				t.Errorf("exit %d, want %d", code, want)
			}
		})
	}

	for name, test := range map[string]struct {
		spoil func(*testNode)
		line  liveLine
	}{
		"advertise": {
			func(n *testNode) { n.config.Advertise = "http://" + freeAddress(t) },
			liveLine{fails, "advertise", "Write the URL of this node's own listener"}},
		"label": {
			func(n *testNode) { n.config.Label = "other" },
			liveLine{fails, "port gossip", "gossip.label"}},
		"join": {
			func(n *testNode) { n.config.Join = []string{freeAddress(t)} },
			liveLine{fails, "port gossip", "connection refused"}},
	} {
		n := r.prepare(t, "asia", twoRegionFiles)
		n.config.Node, n.config.Join = "wrong-"+name, []string{r.europe.config.Gossip.String()}
		test.spoil(n)

		t.Run("wrong "+name, func(t *testing.T) {
			n.t = t
			n.run()
			r.expect(t, n, nil, test.line)
		})
	}
}
