//go:build linux

package world

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/test/e2e"
)

// The links of TestDistance.
const (
	clientToRegion = 20 * time.Millisecond // a round trip, like the next four
	regionToOrigin = 150 * time.Millisecond
	clientToOrigin = clientToRegion + regionToOrigin
	shieldToOrigin = 10 * time.Millisecond
	withinRegion   = 500 * time.Microsecond

	linkRate = 100_000_000
	// A queue that holds a round trip lets one TCP connection fill the link.
	linkQueue = clientToOrigin
)

// usualSlack is the kernel's default timer slack. The world's own would add milliseconds to each request.
const usualSlack = 50 * time.Microsecond

// A rig has the hosts of TestDistance. The cache and the replica are in the client's region.
type rig struct {
	*World
	client, cache, replica, shield, origin *host

	way way // the only one that it measures; empty for the first table

	certificate string // a PEM file with the certificate of all servers, and its key
	roots       *x509.CertPool
}

// newRig creates the hosts of the first table, and starts the origin and its replica.
func newRig(t *testing.T, bin string) *rig {
	r := newHosts(t, bin, "clean", bbr)
	r.loadGenomes()
	raisePriority(t, usualSlack)

	r.startSource(r.origin)
	r.startSource(r.replica)
	return r
}

// A congestion is a congestion control of TCP.
type congestion string

const (
	bbr   congestion = "bbr"
	cubic congestion = "cubic"
)

// newHosts creates the hosts and their links. name is that of their folder below -dir.
func newHosts(t *testing.T, bin, name string, usual congestion) *rig {
	r := &rig{World: &World{t: t, dir: t.TempDir(), bin: bin}}
	if *dir != "" {
		r.dir = filepath.Join(fromRoot(t, *dir), name)
	}

	r.client = newMeasuredHost(t, "client", "133.39.1.1")
	r.cache = newMeasuredHost(t, "cache", "137.132.1.11")
	r.replica = newMeasuredHost(t, "replica", "137.132.1.80")
	r.shield = newMeasuredHost(t, "shield", "193.62.193.11")
	r.origin = newMeasuredHost(t, "origin", "193.62.193.80")
	r.origins = []*host{r.origin}
	r.nodes = []*host{r.cache}

	r.fw = newForwarder([]*endpoint{r.client.endpoint, r.cache.endpoint, r.replica.endpoint, r.shield.endpoint,
		r.origin.endpoint})
	t.Cleanup(r.fw.end)
	r.shapeLinks()
	r.local = r.localClient(2 * time.Second)

	for _, h := range []*host{r.client, r.cache, r.replica, r.shield, r.origin} {
		r.setCongestion(h, usual)
		r.remove(h, dataFolder)
	}

	r.writeCertificate()
	return r
}

// setCongestion sets a host's default. It uses a route, because the machine may not allow the value as a sysctl.
func (r *rig) setCongestion(h *host, c congestion) {
	route := exec.Command("ip", "route", "replace", "128.0.0.0/1", "dev", "world", "congctl", string(c))

	var out []byte
	err := h.ns.do(func() (err error) {
		out, err = route.CombinedOutput()
		return err
	})
	if err != nil {
		r.t.Fatalf("%s cannot use %s: %v: %s", h.name, c, err, out)
	}
}

func programFolder(t *testing.T) string {
	if *programs != "" {
		return fromRoot(t, *programs)
	}

	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)
	return bin
}

// fromRoot resolves a path as the user of make means it.
func fromRoot(t *testing.T, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(e2e.Root(t), path)
}

// newMeasuredHost creates a host whose TCP connections learn nothing from earlier ones.
func newMeasuredHost(t *testing.T, name, addr string) *host {
	h := newHost(t, name, addr, 0, 0)

	err := h.ns.do(func() error {
		schedule(unix.Gettid(), programNice, usualSlack) // best effort
		return os.WriteFile("/proc/sys/net/ipv4/tcp_no_metrics_save", []byte("1"), 0)
	})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func (r *rig) shapeLinks() {
	join := func(a, b *host, roundTrip time.Duration) {
		r.fw.shape(a.endpoint, b.endpoint, shape{delay: roundTrip / 2, rate: linkRate, queue: linkQueue})
	}

	join(r.client, r.origin, clientToOrigin)
	join(r.client, r.cache, clientToRegion)
	join(r.client, r.replica, clientToRegion)
	join(r.cache, r.origin, regionToOrigin)
	join(r.cache, r.replica, withinRegion)
	join(r.cache, r.shield, regionToOrigin)
	join(r.shield, r.origin, shieldToOrigin)
}

// linkBytes counts both directions of each link. The direct way is both the client's link and the long one.
type linkBytes struct {
	client, long, replica int64
}

func (r *rig) carried() linkBytes {
	between := func(a, b *host) int64 { return r.fw.bytesBetween(a.endpoint, b.endpoint) }

	return linkBytes{
		client:  between(r.client, r.origin) + between(r.client, r.cache) + between(r.client, r.replica),
		long:    between(r.client, r.origin) + between(r.cache, r.origin) + between(r.cache, r.shield),
		replica: between(r.cache, r.replica),
	}
}

func (b linkBytes) since(before linkBytes) linkBytes {
	return linkBytes{b.client - before.client, b.long - before.long, b.replica - before.replica}
}

// awaitQuiet waits for a round trip in which the links carry no more than an edge's health checks.
func (r *rig) awaitQuiet() {
	const healthChecks = 8 << 10

	r.within(time.Minute, "the links are quiet", func() error {
		before := r.carried()
		wait(clientToOrigin)

		if got := r.carried().since(before); got.client+got.long+got.replica > healthChecks {
			return fmt.Errorf("bytes in a round trip: %+v", got)
		}
		return nil
	})
}

// describe prints what the figures depend on, with the round trips as TCP finds them.
func (r *rig) describe(out io.Writer, tcp string) {
	version := func(program string, args ...string) string {
		text, err := exec.Command(program, args...).CombinedOutput()
		if err != nil {
			r.t.Fatalf("%s: %v: %s", program, err, text)
		}
		first, _, _ := strings.Cut(string(text), "\n")
		return first
	}

	fmt.Fprintf(out, "%s; %s\n", version(filepath.Join(r.bin, "edge"), "--version"), version("nginx", "-v"))
	fmt.Fprintf(out, "%d Mbit/s, TCP with %s\n", linkRate/1_000_000, tcp)
	fmt.Fprintf(out, "round trips: %s to the region, %s from there to the origin, %s directly\n\n",
		r.roundTrip(r.client, r.replica), r.roundTrip(r.cache, r.origin), r.roundTrip(r.client, r.origin))
}

// roundTrip returns the median time of some TCP handshakes.
func (r *rig) roundTrip(from, to *host) time.Duration {
	var times []time.Duration
	for range 5 {
		begin := time.Now()
		c, err := from.ns.dial(r.t.Context(), "tcp", to.addr.String()+":443")
		times = append(times, time.Since(begin))

		if err == nil {
			c.Close()
		} else if !errors.Is(err, unix.ECONNREFUSED) { // a refusal takes a round trip too
			r.t.Fatal(err)
		}
	}
	return percentile(times, 0.5).Round(100 * time.Microsecond)
}

func (h *host) secureURL() string { return "https://" + h.addr.String() }

func (r *rig) urlOf(w way) string {
	switch w {
	case viaMirror, viaTwoRegions:
		return r.cache.secureURL() + sitePrefix
	case direct, withAria2:
		return r.origin.secureURL()
	case oneConnection:
		return r.origin.secureURL() + ":444"
	case replicaItself:
		return r.replica.secureURL()
	default:
		return r.cache.secureURL()
	}
}

// newClient returns a client like Python's requests: it speaks HTTP/1.1, and resumes no TLS session.
func (r *rig) newClient(from *host) *http.Client {
	return &http.Client{Timeout: taskLimit, Transport: &http.Transport{
		DialContext:        from.ns.dial,
		TLSClientConfig:    &tls.Config{RootCAs: r.roots},
		DisableCompression: true,
	}}
}

// taskLimit ends a request or a client program that hangs.
const taskLimit = 3 * time.Minute

// clientCommand prepares a program for the client's host. It trusts the rig's certificate, and uses no proxy.
func (r *rig) clientCommand(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = r.t.TempDir()
	cmd.Env = append(os.Environ(), "CURL_CA_BUNDLE="+r.certificate, "no_proxy=*", "NO_PROXY=*")
	return cmd
}

// certifiedName is for nginx, which cannot verify an address.
const certifiedName = "origin.example"

func (r *rig) writeCertificate() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		r.t.Fatal(err)
	}

	template := &x509.Certificate{
		Subject:  pkix.Name{CommonName: certifiedName},
		DNSNames: []string{certifiedName},
		IPAddresses: []net.IP{r.cache.addr.AsSlice(), r.replica.addr.AsSlice(), r.shield.addr.AsSlice(),
			r.origin.addr.AsSlice()},
		NotBefore: time.Now().Add(-time.Hour),
		NotAfter:  time.Now().AddDate(0, 3, 0),
	}
	certificate, signErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(signErr, keyErr); err != nil {
		r.t.Fatal(err)
	}

	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	r.roots = x509.NewCertPool()
	r.roots.AppendCertsFromPEM(text)

	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)
	r.put(r.origin, "certificate.pem", string(text))
	r.certificate = r.at(r.origin, "certificate.pem")
}
