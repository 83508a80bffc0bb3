//go:build linux

package world

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// closing is the limit for a region whose entrances fail to leave all decisions.
const closing = 5 * time.Second

const frontFile = `daemon off;
master_process off;
pid front.pid;
events {}
http {
  access_log off;
  upstream edge { server 127.0.0.1:8080; keepalive 16; }
  server {
    listen 80;
    listen 443 ssl;
    ssl_protocols TLSv1.2 TLSv1.3;
    ssl_certificate front.pem;
    ssl_certificate_key front.pem;
    location / {
      proxy_pass http://edge;
      proxy_http_version 1.1;
      proxy_buffering off;
      proxy_set_header Connection "";
      proxy_set_header Host $host;
      proxy_set_header X-Forwarded-For $remote_addr;
      proxy_set_header X-Forwarded-Proto $scheme;
    }
  }
}
`

// An authority signs the certificates of the fronts. They all share its key.
type authority struct {
	key   *ecdsa.PrivateKey
	root  *x509.Certificate
	text  string // root, in PEM
	roots *x509.CertPool
}

func newAuthority(t testing.TB) *authority {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	a := &authority{key: key, roots: x509.NewCertPool(), root: &x509.Certificate{Subject: pkix.Name{CommonName: "root"},
		IsCA: true, BasicConstraintsValid: true, NotAfter: time.Now().AddDate(1, 0, 0)}}
	a.text, _ = a.sign(t, a.root)
	a.roots.AppendCertsFromPEM([]byte(a.text))
	return a
}

func (a *authority) sign(t testing.TB, c *x509.Certificate) (certificate, key string) {
	c.NotBefore = time.Now().Add(-time.Hour)
	signed, signErr := x509.CreateCertificate(rand.Reader, c, a.root, a.key.Public(), a.key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(a.key)
	if err := errors.Join(signErr, keyErr); err != nil {
		t.Fatal(err)
	}

	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}))
}

// putBehindFront starts nginx on a stopped node, gives the regions https URLs, and returns the node's new settings.
func (w *World) putBehindFront(h *host, known []site, settings string) string {
	for _, s := range known {
		w.put(h, "regions/"+s.region+".yaml", strings.Replace(s.file(), "http:", "https:", 1))
	}
	w.put(h, "root.pem", w.authority.text)
	w.startFront(h, w.authority.root.NotAfter)

	advertise := "advertise: http://" + h.addr.String()
	return strings.NewReplacer("0.0.0.0:80", "0.0.0.0:8080", advertise, advertise+":8080").Replace(settings) +
		"trusted_proxies: [127.0.0.1/32]\nadvertise_ca_file: ./root.pem\n"
}

// startFront starts or restarts a node's nginx with a new certificate. That has all hostnames, so that the node can
// stand in for any region.
func (w *World) startFront(h *host, expires time.Time) {
	certificate, key := w.authority.sign(w.t,
		&x509.Certificate{Subject: pkix.Name{CommonName: h.name}, DNSNames: hostnames(), NotAfter: expires})
	w.put(h, "front.pem", certificate+key)
	w.put(h, "front.conf", frontFile)

	h.stopFront()
	h.front = w.run(h, "front", "nginx", "-e", "stderr", "-p", w.at(h, ""), "-c", "front.conf")
}

func (h *host) stopFront() {
	if h.front != nil {
		h.front.kill(syscall.SIGKILL)
	}
}

func frontStops(r *round) {
	victim := sites[(r.n+1)%len(sites)].region
	r.awaitProbes()
	wait(hold) // for the proofs to spread

	broken := time.Now()
	for _, h := range r.in(victim) {
		h.stopFront()
	}
	r.losesClients(victim, broken, "connection refused")
}

// certificateExpires lets the time run out while the probes' connections stay open.
func certificateExpires(r *round) {
	victim := sites[(r.n+1)%len(sites)].region
	r.awaitProbes()

	expires := time.Now().Add(2 * hold).Truncate(time.Second)
	for _, h := range r.in(victim) {
		r.startFront(h, expires)
	}
	r.begin = time.Now().Add(time.Second) // the restart has broken requests

	wait(hold)
	r.settled(time.Second)
	wait(time.Until(expires))
	r.losesClients(victim, expires, "certificate expired")
}

// losesClients checks the redirects, the name servers and the commands of all nodes, also those of the victim.
func (r *round) losesClients(victim string, broken time.Time, cause string) {
	_, its := r.clientsOf(victim)
	decisions := r.watch(r.nodes, its)
	r.t.expecting(either(victim))

	wait(time.Until(broken.Add(allowed(closing))))
	r.t.expecting(without(victim))
	if err := r.omittedByNameServers(victim); err != nil {
		r.failf("%v", err)
	}
	wait(closing)

	named, by := lastNamed(decisions(), victim, broken)
	r.logf("%s: last named after %s, by %s", victim, short(named), by)
	r.f.add("last named", closing, named)

	// A resolver keeps an answer for a second, and that takes a round trip to arrive.
	outs := r.collect()
	r.noFailures("clients of healthy regions failed", outs, not(of(victim)))
	r.noFailures("new clients failed", outs, func(o outcome) bool {
		return o.begin.Sub(broken) > allowed(closing)+1500*time.Millisecond
	})

	if out, err := r.command(r.in(victim)[0], "regions"); err != nil || !strings.Contains(out, cause) {
		r.failf("edge regions does not say %q: %s (%v)", cause, out, err)
	}
	r.recover(func() {
		for _, h := range r.in(victim) {
			r.startFront(h, r.authority.root.NotAfter)
		}
	})
}

// omittedByNameServers asks all nodes at once where the victim's clients should connect.
func (r *round) omittedByNameServers(victim string) error {
	clients, _ := r.clientsOf(victim)
	asker := &resolver{w: r.World, at: clients[0]}
	isVictim := func(a netip.Addr) bool { return r.regionOf(a) == victim }

	var asking sync.WaitGroup
	failures := make([]error, len(r.nodes))
	for i, h := range r.nodes {
		asking.Go(func() {
			for _, name := range []string{canonical, siteOf(victim).host()} {
				got, err := asker.ask(r.World.t.Context(), h, name)
				if err != nil || slices.ContainsFunc(got.addrs, isVictim) {
					failures[i] = fmt.Errorf("%s resolves %s to %v (%v)", h.name, name, got.addrs, err)
				}
			}
		})
	}

	asking.Wait()
	return errors.Join(failures...)
}
