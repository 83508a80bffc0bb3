//go:build linux

package world

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"
)

var recursorName = flag.String("resolver", "unbound", "resolver of the manual's scenarios: unbound, bind or powerdns")

// A recursor is a real resolver. It runs in a folder with its settings and the file root.hints.
type recursor struct {
	debianPackage string
	command       []string
	file, text    string // its settings; ADDRESS stands for its host's address
}

// The settings only adapt each resolver to a world with its own root, without IPv6 and DNSSEC. How it chooses among
// name servers, and how long it waits for one, stays as shipped.
var recursors = map[string]recursor{
	"unbound": {"unbound", []string{"unbound", "-d", "-c", "unbound.conf"}, "unbound.conf", `server:
  interface: ADDRESS
  access-control: 0.0.0.0/0 allow
  root-hints: root.hints
  module-config: iterator
  do-ip6: no
  directory: ""
  chroot: ""
  username: ""
  pidfile: ""
  use-syslog: no
`},

	"bind": {"bind9", []string{"named", "-g", "-4", "-n", "1", "-c", "named.conf"}, "named.conf", `options {
  listen-on { ADDRESS; };
  allow-recursion { any; };
  dnssec-validation no;
  pid-file none;
  session-keyfile none;
};
controls {};
zone "." { type hint; file "root.hints"; };
`},

	"powerdns": {"pdns-recursor", []string{"pdns_recursor", "--config-dir=."}, "recursor.conf", `local-address=ADDRESS
allow-from=0.0.0.0/0
hint-file=root.hints
dnssec=off
dont-query=
security-poll-suffix=
socket-dir=.
disable-syslog=yes
`},
}

// start runs the resolver on a host until the test ends. root is the address of the root's name server.
func (r recursor) start(t *testing.T, h *host, root netip.Addr) {
	folder := t.TempDir()
	writeFiles(t, folder, map[string]string{
		r.file:       strings.ReplaceAll(r.text, "ADDRESS", h.addr.String()),
		"root.hints": rootRecords(root),
	})

	var log strings.Builder
	cmd := exec.Command(r.command[0], r.command[1:]...)
	cmd.Dir = folder
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := h.ns.start(cmd); err != nil {
		t.Fatal(err)
	}
	end := func() {
		cmd.Process.Kill()
		cmd.Wait()
	}
	t.Cleanup(end)

	_, err := until(time.Minute, func() error {
		_, err := h.resolver().LookupNetIP(t.Context(), "ip4", rootServer)
		return err
	})
	if err != nil {
		end()
		t.Fatalf("%s at %s does not resolve: %v\n%s", r.command[0], h.name, err, &log)
	}
}

// resolver returns a stub that asks the recursor on this host.
func (h *host) resolver() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return h.ns.dial(ctx, network, netip.AddrPortFrom(h.addr, 53).String())
	}}
}

const rootServer = "ns.provider.example."

func rootRecords(root netip.Addr) string {
	return fmt.Sprintf(". 3600 IN NS %s\n%[1]s 3600 IN A %s\n", rootServer, root)
}

// A provider is the name server of the operator's DNS provider. Its one zone is the root, so it holds every record that
// is not delegated.
type provider struct {
	addr    netip.Addr
	records atomic.Pointer[[]dns.RR]
}

func startProvider(t *testing.T, h *host) *provider {
	p := &provider{addr: h.addr}
	p.publish(t, "")

	var conn net.PacketConn
	err := h.ns.do(func() (err error) {
		conn, err = net.ListenPacket("udp", netip.AddrPortFrom(h.addr, 53).String())
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	go dns.ActivateAndServe(nil, conn, p)
	t.Cleanup(func() { conn.Close() })
	return p
}

// publish replaces the operator's records with those of a zone file.
func (p *provider) publish(t *testing.T, zone string) {
	soa := ". 1 IN SOA " + rootServer + " hostmaster.provider.example. 1 3600 600 86400 1\n"

	var records []dns.RR
	for line := range strings.Lines(soa + rootRecords(p.addr) + zone) {
		record, err := dns.NewRR(line)
		if err != nil || record == nil {
			t.Fatalf("%q is not a DNS record: %v", line, err)
		}
		records = append(records, record)
	}
	p.records.Store(&records)
}

func (p *provider) ServeDNS(w dns.ResponseWriter, query *dns.Msg) {
	question := query.Question[0]
	reply := new(dns.Msg).SetReply(query)
	if query.IsEdns0() != nil {
		reply.SetEdns0(1232, false)
	}

	exists := false
	records := *p.records.Load()
	for _, record := range records {
		name, kind := record.Header().Name, record.Header().Rrtype
		exists = exists || dns.IsSubDomain(question.Name, name)

		switch {
		case kind == dns.TypeNS && name != "." && dns.IsSubDomain(name, question.Name):
			reply.Ns = append(reply.Ns, record)
		case kind == question.Qtype && strings.EqualFold(name, question.Name):
			reply.Answer = append(reply.Answer, record)
		}
	}

	isDelegated := len(reply.Ns) > 0
	reply.Authoritative = !isDelegated
	switch {
	case isDelegated:
		reply.Answer = nil
		reply.Extra = append(reply.Extra, glue(records, reply.Ns)...)
	case len(reply.Answer) > 0:
		reply.Extra = append(reply.Extra, glue(records, reply.Answer)...)
	case exists:
		reply.Ns = records[:1]
	default:
		reply.Ns, reply.Rcode = records[:1], dns.RcodeNameError
	}
	w.WriteMsg(reply)
}

// glue returns the address records of the name servers that a section of a reply names.
func glue(records, section []dns.RR) (addresses []dns.RR) {
	for _, record := range section {
		server, isServer := record.(*dns.NS)
		if !isServer {
			continue
		}

		for _, other := range records {
			if other.Header().Rrtype == dns.TypeA && other.Header().Name == server.Ns {
				addresses = append(addresses, other)
			}
		}
	}
	return addresses
}
