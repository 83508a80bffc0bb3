package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

// acmeNode prepares a node with a name server and automatic certificates. It does not start the node.
func acmeNode(t *testing.T, f *fleet, ca *pebble, name region.Name) *testNode {
	n := f.prepare(t, name, twoRegionFiles)

	c := &n.config
	c.State = t.TempDir()
	c.HTTPS, c.ACME = freeAddress(t), ca.account
	c.DNS = settings.DNS{Listen: freeAddress(t), Names: []string{"ns.example.test"}}
	c.Addresses = []netip.Addr{netip.MustParseAddr("127.0.0.1")}
	c.GossipKeyFile = gossipKeyFile(t)
	return n
}

// makeDue checks the renewal time of a stopped node's saved certificate and moves it to now.
func makeDue(t *testing.T, n *testNode, host string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(n.config.State, "acme/*/certificate-"+host+".*"))
	if len(files) != 1 {
		t.Fatalf("saved certificates of %s: %v", host, files)
	}
	data, _ := os.ReadFile(files[0])
	var saved struct{ Due time.Time }
	if err := json.Unmarshal(data, &saved); err != nil || time.Until(saved.Due).Round(30*time.Minute) != 2*time.Hour {
		t.Fatalf("a certificate for 3 hours is due at %s: %v", saved.Due, err)
	}
	text := strings.Replace(string(data), saved.Due.Format(time.RFC3339Nano), time.Now().Format(time.RFC3339), 1)
	edgefiles.WriteFile(t, files[0], []byte(text))
}

func TestACMENetwork(t *testing.T) {
	parallel(t)
	f := newFleet(t)
	ca := startPebble(t)
	europe, asia, africa := acmeNode(t, f, ca, "europe"), acmeNode(t, f, ca, "asia"), acmeNode(t, f, ca, "africa")
	ca.nameServers.Store(&[]string{europe.config.DNS.Listen, asia.config.DNS.Listen})

	t.Log("nodes that start together order each certificate once")
	must(t, ca.process.Signal(syscall.SIGSTOP)) // a validation needs both name servers
	europe.run()
	asia.run()
	europe.expectAlive(2)
	asia.expectAlive(2)
	must(t, ca.process.Signal(syscall.SIGCONT))

	for _, host := range []string{"rest", "europe", "ASIA"} {
		if ca.serves(europe, host, "") != ca.serves(asia, host, "") {
			t.Errorf("the nodes have different certificates for %s", host)
		}
	}
	ca.wantIssued(3)

	t.Log("a region without a name server is announced later")
	africa.config.DNS = settings.DNS{}
	africa.write("africa.yaml", africaFile)
	africa.run()
	ca.serves(europe, "africa", "")
	old := ca.serves(africa, "asia", "")
	ca.wantIssued(4)

	t.Log("that region renews the certificate of a stopped region, with the shared account and a new address")
	stopTogether(asia, africa)
	ca.nameServers.Store(&[]string{europe.config.DNS.Listen})
	makeDue(t, africa, "asia")
	africa.config.ACME.Email = "team@example.test"
	africa.config.ACME.KeyID = "" // pebble would refuse a new account
	africa.run()
	renewed := ca.serves(europe, "asia", old)
	ca.wantIssued(5)
	if log := africa.log.String(); strings.Contains(log, "cannot change the account") {
		t.Error(log)
	}

	t.Log("the stopped region returns while the authority is down")
	ca.stop()
	asia.run()
	if got := ca.serves(asia, "asia", old); got != renewed {
		t.Errorf("serial number %s, want %s", got, renewed)
	}
}

// standaloneACMENode prepares a node without gossip, and starts its certificate authority.
func standaloneACMENode(t *testing.T) (*testNode, *pebble) {
	f := newFleet(t)
	ca := startPebble(t)
	n := acmeNode(t, f, ca, "europe")
	n.config.Gossip = netip.AddrPort{}
	ca.nameServers.Store(&[]string{n.config.DNS.Listen})
	return n, ca
}

func TestACMEStandalone(t *testing.T) {
	parallelWithoutDetector(t)
	n, ca := standaloneACMENode(t)

	t.Log("the first hostname fails validation, and nothing can be saved")
	ca.undelegated.Store(new("europe.example.test"))
	obstacle := filepath.Join(n.config.State, "acme")
	edgefiles.WriteFile(t, obstacle, nil)
	n.run()
	ca.serves(n, "rest", "")
	ca.serves(n, "asia", "")
	n.shows("/readyz?verbose", "europe.example.test has no certificate yet; next order at")
	n.shows("/readyz?verbose", "cannot save certificates")
	n.shows("/metrics", "mirrornet_certificates_missing 1")
	caa, err := dns.Exchange(new(dns.Msg).SetQuestion("rEsT.example.test.", dns.TypeCAA), n.config.DNS.Listen)
	if err != nil || caa.Rcode != dns.RcodeSuccess || !caa.Authoritative || len(caa.Answer) != 0 {
		t.Errorf("CAA: %v, %v", caa, err)
	}

	t.Log("a reload retries the order")
	ca.undelegated.Store(nil)
	os.Remove(obstacle)
	must(t, contains(n.command("reload"), "reloaded"))
	ca.serves(n, "europe", "")
	ca.wantIssued(3)
	if leaf := withoutSNI(t, n).PeerCertificates[0]; leaf.VerifyHostname("europe.example.test") != nil {
		t.Errorf("without SNI: %v", leaf.DNSNames)
	}

	t.Log("the node restarts while the authority is down, with a certificate file for other names")
	n.stop()
	ca.stop()
	addCertificate(t, &n.config)
	n.run()
	ca.serves(n, "rest", "")
	n.shows("/metrics", "mirrornet_certificate_warnings 0")
	if leaf := withoutSNI(t, n).PeerCertificates[0]; leaf.VerifyHostname("127.0.0.1") != nil {
		t.Errorf("without SNI, with a file: %v", leaf.DNSNames)
	}
}

func withoutSNI(t *testing.T, n *testNode) tls.ConnectionState {
	t.Helper()
	conn, err := tls.Dial("tcp", n.config.HTTPS, &tls.Config{InsecureSkipVerify: true})
	must(t, err)
	defer conn.Close()
	return conn.ConnectionState()
}

// A request in flight keeps the node running, and the directory never responds.
func TestStoppingNodeAbandonsItsOrder(t *testing.T) {
	parallelWithoutDetector(t)
	var events lockedBuffer
	stall := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/dir" || r.URL.Path == "/slow" {
			fmt.Fprintln(&events, "started", r.URL.Path)
			select {
			case <-r.Context().Done():
				fmt.Fprintln(&events, "abandoned", r.URL.Path)
			case <-t.Context().Done():
			}
		}
	})
	directory, origin := httptest.NewTLSServer(stall), httptest.NewServer(stall)
	t.Cleanup(directory.Close)
	t.Cleanup(origin.Close)
	account := settings.ACME{Directory: directory.URL + "/dir", Email: "ops@example.test", Roots: x509.NewCertPool()}
	account.Roots.AddCert(directory.Certificate())
	n := acmeNode(t, &fleet{origin: mustParse(t, origin.URL)}, &pebble{account: account}, "europe")
	n.config.Gossip = netip.AddrPort{}

	n.run()
	go oneShot.Post("http://"+n.config.HTTP+"/slow", "", nil)
	n.await("started /dir", events.String)
	n.await("started /slow", events.String)
	go n.stop()
	n.await("abandoned /dir", events.String)
	n.shows("/livez", "ok")
}
