//go:build linux

package world

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// The headings of docs/https.md whose blocks the scenarios run.
const (
	setUpHeading = "### Two regions behind nginx"
	drainHeading = "#### Stop a region for maintenance"
	moveHeading  = "#### Move a region to a new address"
)

var (
	// frontRow matches a row of the page's table: machine, address, DNS names, and names in the certificate.
	frontRow   = regexp.MustCompile(`(?m)^\| (\w+-1) \| ([\d.]+) \| (.+) \| (.+) \|$`)
	nginxBlock = regexp.MustCompile("(?ms)^```nginx\n(.*?)^```")
)

// ownAddresses replaces the page's addresses, as an operator does. They are reserved for documentation, so no node
// would probe them.
var ownAddresses = strings.NewReplacer(
	"192.0.2.10", siteOf("europe").nodes[0],
	"198.51.100.10", siteOf("asia").nodes[0],
	"203.0.113.10", siteOf("asia").nodes[1],
)

// An example is the network of "Two regions behind nginx" in docs/https.md, with a client on every continent. Each
// client has a real resolver. The machines are those of TestTutorial, and run Debian's nginx with the page's file.
type example struct {
	*tutorial
	page      string
	fronts    []front
	fw        *forwarder
	authority *authority
	provider  *provider
	delegated string  // the provider's records since setUp, as a zone file
	clients   []*host // in the order of homes
	f         *figures
}

// A front is a row of the page's table.
type front struct {
	machine, addr string
	pointed       []string // the names that lead to the machine before the edges answer DNS
	certified     []string
}

// newExample boots the page's machines, with the programs of the folder bin. Neither nginx nor an edge runs yet.
func newExample(t *testing.T, bin string, resolver recursor, f *figures) *example {
	page, err := os.ReadFile(filepath.Join(e2e.Root(t), "docs", "https.md"))
	if err != nil {
		t.Fatal(err)
	}

	x := &example{tutorial: &tutorial{T: t, machines: map[string]*machine{}}, f: f}
	x.page = ownAddresses.Replace(string(page))
	x.authority = newAuthority(t)
	for _, row := range frontRow.FindAllStringSubmatch(x.section(setUpHeading), -1) {
		x.fronts = append(x.fronts, front{row[1], row[2], strings.Split(row[3], ", "), strings.Split(row[4], ", ")})
	}
	if len(x.fronts) != 2 {
		t.Fatalf("the page's table has %d machines, want 2", len(x.fronts))
	}

	internet := newHost(t, "provider", "192.0.2.200", sites[0].lat, sites[0].lon)
	var servers []*host
	for _, row := range x.fronts {
		s := siteOf(strings.TrimSuffix(row.machine, "-1"))
		servers = append(servers, newHost(t, row.machine, row.addr, s.lat, s.lon))
	}
	for _, h := range homes {
		x.clients = append(x.clients, newHost(t, "client-"+h.continent, h.addr, h.lat, h.lon))
	}

	var wires []*endpoint
	for _, h := range slices.Concat(servers, x.clients, []*host{internet}) {
		wires = append(wires, h.endpoint)
	}
	servers[1].spare = netip.MustParseAddr(siteOf("asia").nodes[1])
	x.fw = newForwarder(wires)
	t.Cleanup(x.fw.end)

	x.provider = startProvider(t, internet)
	x.provider.publish(t, x.addressRecords())
	for _, h := range x.clients {
		resolver.start(t, h, internet.addr)
	}

	trusted := x.authority.text + serveDBIP(t, internet)
	for i, h := range servers {
		x.bootMachine(h, bin, map[string]string{
			"etc/hosts":                         fmt.Sprintf("127.0.0.1 localhost\n%s %s\n", internet.addr, dbipHost),
			"etc/resolv.conf":                   fmt.Sprintf("nameserver %s\n", x.clients[i].addr),
			"etc/ssl/certs/ca-certificates.crt": trusted,
			"etc/nginx/conf.d/mirrornet.conf":   x.nginxFile(x.fronts[i]),
		})
		x.certify(x.machines[h.name], x.fronts[i].certified)
	}
	t.Cleanup(x.printLogs)
	return x
}

// section returns the page's text from a heading to the next one.
func (x *example) section(heading string) string {
	_, text, found := strings.Cut(x.page, "\n"+heading+"\n")
	if !found {
		x.Fatalf("the page has no heading %q", heading)
	}

	text, _, _ = strings.Cut(text, "\n##")
	return text + "\n"
}

// addressRecords returns the records of the page's table. They expire at once, so that the delegation need not wait.
func (x *example) addressRecords() (zone string) {
	for _, row := range x.fronts {
		for _, name := range row.pointed {
			zone += fmt.Sprintf("%s. 1 IN A %s\n", name, row.addr)
		}
	}
	return zone
}

// nginxFile returns the page's file for a machine. The page writes it for the first one.
func (x *example) nginxFile(row front) string {
	block := nginxBlock.FindStringSubmatch(x.section(setUpHeading))
	if block == nil {
		x.Fatal("the page has no file for nginx")
	}

	// nginx would serve the other names too, but only until the machine gets a second site.
	line := "server_name " + strings.Join(row.certified, " ") + ";"
	if !strings.Contains(block[1], line) {
		x.Fatalf("the page's file for nginx lacks %q", line)
	}
	return strings.ReplaceAll(block[1], x.fronts[0].addr, row.addr)
}

func (x *example) bootMachine(h *host, bin string, texts map[string]string) {
	cgroup, files := newCgroup(x.T), x.TempDir()
	writeFiles(x.T, files, texts)

	err := os.Mkdir(filepath.Join(files, "root"), 0o755)
	for _, program := range []string{"edge", "origin"} {
		err = errors.Join(err, os.Link(filepath.Join(bin, program), filepath.Join(files, "root", program)))
	}
	if err != nil {
		x.Fatal(err)
	}

	x.machines[h.name] = boot(x.T, h, cgroup, files)
	x.output(x.machines[h.name], `mkdir -p /usr/local/bin /var/{lib,log}/nginx /etc/ssl/mirrornet
		mv edge origin /usr/local/bin
		rm -f /etc/nginx/sites-enabled/*`)
}

// certify writes a certificate where the page's nginx reads it.
func (x *example) certify(m *machine, names []string) {
	certificate, key := x.authority.sign(x.T,
		&x509.Certificate{Subject: pkix.Name{CommonName: names[0]}, DNSNames: names, NotAfter: x.authority.root.NotAfter})

	x.output(m, fmt.Sprintf("cd /etc/ssl/mirrornet; echo '%s' >cert.pem; echo '%s' >key.pem", certificate, key))
}

// setUp starts nginx, and runs the page's steps. The provider gets the records that the page shows.
func (x *example) setUp() {
	for _, m := range x.machines {
		x.output(m, "nginx")
	}

	for _, block := range shellBlock.FindAllStringSubmatch(x.section(setUpHeading), -1) {
		x.runBlock(block[1], block[2], block[3])

		if strings.Contains(block[3], " IN NS ") {
			x.delegated = block[3]
			x.provider.publish(x.T, x.delegated)
		}
	}

	if x.delegated == "" {
		x.Fatal("the page shows no delegation")
	}
}

func (x *example) printLogs() {
	if !x.Failed() && len(x.f.failures) == 0 {
		return
	}

	for name, m := range x.machines {
		log, err := m.shell("tail -n 30 edge.log /var/log/nginx/error.log")
		x.Logf("the logs of %s (%v):\n%s", name, err, log)
	}
}
