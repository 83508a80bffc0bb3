package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/test/kit/edgefiles"
)

// pebble is a certificate authority that validates every order against the edges' name servers.
type pebble struct {
	t           *testing.T
	account     settings.ACME
	roots       *x509.CertPool // verifies the issued certificates
	log         lockedBuffer
	process     *os.Process
	stop        func()
	nameServers atomic.Pointer[[]string]
	undelegated atomic.Pointer[string] // a hostname that does not resolve
}

func startPebble(t *testing.T) *pebble {
	if _, err := exec.LookPath("pebble"); err != nil {
		t.Skip("pebble is not installed; run .ci/tools all")
	}
	listen, management, dir := freeAddress(t), freeAddress(t), t.TempDir()
	p := &pebble{t: t, roots: x509.NewCertPool(), account: settings.ACME{
		Directory: "https://" + listen + "/dir", Email: "Ops@example.test", Roots: x509.NewCertPool(),
		KeyID: "ops", MACKey: strings.Repeat("a-b_", 12),
	}}
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	must(t, err)
	go dns.ActivateAndServe(nil, socket, p)
	t.Cleanup(func() { socket.Close() })

	authority := edgefiles.NewAuthority(t)
	p.account.Roots.AddCert(authority.Cert)
	cert, key := authority.Pair(time.Now().Add(time.Hour))
	edgefiles.WriteFile(t, filepath.Join(dir, "pair.pem"), append(cert, key...))
	edgefiles.WriteFile(t, filepath.Join(dir, "pebble.json"), fmt.Appendf(nil, `{"pebble": {
		"listenAddress": %q, "managementListenAddress": %q, "certificate": "pair.pem", "privateKey": "pair.pem",
		"certificateValidityPeriod": 10800, "externalAccountBindingRequired": true, "externalAccountMACKeys": {"ops": %q}}}`,
		listen, management, p.account.MACKey))
	cmd := exec.Command("pebble", "-config", "pebble.json", "-dnsserver", socket.LocalAddr().String())
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &p.log, &p.log
	cmd.Env = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0", "PEBBLE_WFE_NONCEREJECT=0"}
	must(t, cmd.Start())
	p.process = cmd.Process
	p.stop = sync.OnceFunc(func() { cmd.Process.Kill(); cmd.Wait() })
	t.Cleanup(p.stop)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: p.account.Roots}}}
	eventually(t, "pebble starts", func() error {
		resp, err := client.Get("https://" + management + "/roots/0")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		root, err := io.ReadAll(resp.Body)
		p.roots.AppendCertsFromPEM(root)
		return err
	})
	return p
}

// ServeDNS is pebble's resolver. It queries all name servers in mixed case and requires the record on each of them.
func (p *pebble) ServeDNS(w dns.ResponseWriter, q *dns.Msg) {
	name, response := q.Question[0].Name, new(dns.Msg).SetReply(q)
	defer w.WriteMsg(response)
	if host := p.undelegated.Load(); host != nil && strings.Contains(name, *host) {
		response.Rcode = dns.RcodeNameError
		return
	}
	mixed := strings.ReplaceAll(name, "e", "E")
	for _, server := range *p.nameServers.Load() {
		client := &dns.Client{Timeout: time.Minute}
		r, _, err := client.Exchange(new(dns.Msg).SetQuestion(mixed, dns.TypeTXT), server)
		if err != nil || len(r.Answer) == 0 || !strings.HasPrefix(r.Answer[0].String(), mixed+"\t1\tIN\tTXT") {
			p.t.Errorf("%s lacks the TXT record during validation: %v, %v", server, r, err)
			return
		}
		response.Answer = r.Answer
	}
}

func (p *pebble) wantIssued(want int) {
	p.t.Helper()
	eventually(p.t, "pebble's log", func() error {
		if got := strings.Count(p.log.String(), "Issued certificate serial"); got != want {
			return fmt.Errorf("pebble issued %d certificates, want %d", got, want)
		}
		return nil
	})
}

// serves waits until a node has a trusted certificate for a host of example.test, with a serial number other than old.
// It returns the serial number.
func (p *pebble) serves(n *testNode, host, old string) (serial string) {
	p.t.Helper()
	n.eventually("a certificate for "+host, func() error {
		conn, err := tls.Dial("tcp", n.config.HTTPS, &tls.Config{ServerName: host + ".example.test", RootCAs: p.roots})
		if err != nil {
			return fmt.Errorf("%w\n%s", err, n.get(n.config.Admin, "/readyz?verbose"))
		}
		defer conn.Close()
		if serial = conn.ConnectionState().PeerCertificates[0].SerialNumber.String(); serial == old {
			return fmt.Errorf("the serial number is still %s", old)
		}
		return nil
	})
	return serial
}
