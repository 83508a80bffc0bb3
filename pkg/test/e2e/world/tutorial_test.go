//go:build linux

package world

import (
	"compress/gzip"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

var (
	// machineRow matches a row of the tutorial's table: hostname, address and DNS names.
	machineRow = regexp.MustCompile(`(?m)^\| (\w+-1) \| ([\d.]+) \| (.+) \|$`)
	// shellBlock matches a block of commands, and the expected output if it follows.
	shellBlock  = regexp.MustCompile("(?ms)^```sh(.*?)\n(.*?)^```\n(?:```text\n(.*?)^```\n)?")
	blockMark   = regexp.MustCompile(`^( eventually)? on (.+)$`)
	joinCommand = regexp.MustCompile(`edge join (mnjoin1-\w+)(?:.* --public-key (\S+))?`)
)

// settleTime limits each wait. It is long because a node needs a minute to trust a link that has failed once.
const settleTime = 3 * time.Minute

// A tutorial is a run of a page's blocks on machines.
type tutorial struct {
	*testing.T
	machines  map[string]*machine
	tokens    []string // as edge invite printed them
	publicKey string   // of the last invitation; nothing else passes between the machines
	secrets   []string // the lines of europe-1's private keys, before and after their rotation
}

// TestTutorial runs the blocks of docs/tutorial.md as written, on machines that share no folder. Each machine boots a
// real systemd and installs the archive of make package. /etc/hosts stands in for DNS, and a local server for DB-IP.
//
// A block marked "sh on NAME…" runs once on each of these machines. With "sh eventually on", it may need retries.
func TestTutorial(t *testing.T) {
	if testing.Short() {
		t.Skip("distance: builds the package and boots three machines")
	}
	if why := skipReason(); why != "" {
		t.Skip(why)
	}

	page, err := os.ReadFile(filepath.Join(e2e.Root(t), "docs", "tutorial.md"))
	if err != nil {
		t.Fatal(err)
	}

	u := &tutorial{T: t, machines: bootMachines(t, machineRow.FindAllStringSubmatch(string(page), -1))}
	t.Cleanup(u.printJournals)
	for _, block := range shellBlock.FindAllStringSubmatch(string(page), -1) {
		if strings.Contains(block[2], "edge keys rotate") {
			u.noteSecrets()
		}
		u.runBlock(block[1], block[2], block[3])
	}

	if len(u.tokens) != 2 {
		t.Fatalf("the page printed %d invitations, want 2", len(u.tokens))
	}
	u.checkOriginKey()
	u.checkRotatedKeys()
	u.checkMachines()
}

// runBlock runs commands on the machines that mark names. Each line of want must be in the output.
func (u *tutorial) runBlock(mark, commands, want string) {
	parts := blockMark.FindStringSubmatch(mark)
	if parts == nil {
		u.Fatalf("write \"sh on MACHINE\" before this block:\n%s", commands)
	}

	var limit time.Duration
	if parts[1] != "" {
		limit = settleTime
	}
	typed := commands
	if len(u.tokens) > 0 {
		typed = strings.NewReplacer("TOKEN", u.tokens[len(u.tokens)-1], "KEY", u.publicKey).Replace(commands)
	}

	names, begin := strings.Fields(parts[2]), time.Now()
	outputs, errs := make([]string, len(names)), make([]error, len(names))
	onAll(names, func(i int, name string) {
		m := u.machines[name]
		if m == nil {
			errs[i] = fmt.Errorf("the page's table has no machine %s", name)
			return
		}

		_, errs[i] = until(limit, func() (err error) {
			// Retries back off. The machines have no location, so a node would warn after 200 of their requests.
			<-time.After(time.Since(begin) / 5)

			outputs[i], err = m.shell(typed)
			if err != nil {
				return err
			}
			return hasLines(outputs[i], want)
		})
	})
	if err := errors.Join(errs...); err != nil {
		u.Fatalf("on %v:\n%s%v", names, commands, err)
	}
	u.Logf("on %v, after %s:\n%s\n%s", names, short(time.Since(begin)), commands, outputs[0])

	printed := joinCommand.FindStringSubmatch(outputs[0])
	if printed != nil {
		u.tokens = append(u.tokens, printed[1])
		u.publicKey = printed[2]
	}
}

// hasLines checks that output has each line of want, up to any "…". The width of columns does not matter.
func hasLines(output, want string) error {
	squeeze := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for line := range strings.Lines(want) {
		line, _, _ = strings.Cut(line, "…")
		if !strings.Contains(squeeze(output), squeeze(line)) {
			return fmt.Errorf("the output has no %q:\n%s", line, output)
		}
	}
	return nil
}

// output runs commands that must succeed.
func (u *tutorial) output(m *machine, commands string) string {
	out, err := m.shell(commands)
	if err != nil {
		u.Fatalf("%s: %v", commands, err)
	}
	return out
}

func (u *tutorial) noteSecrets() {
	keys := u.output(u.machines["europe-1"], "edge keys export -; cd /etc/mirrornet; grep -hv '^[-#]' operator.key origin.key")
	u.secrets = append(u.secrets, strings.Fields(keys)...)
}

// checkOriginKey checks that all edges have the origin's key, and that the origin has accepted their signatures.
func (u *tutorial) checkOriginKey() {
	const printKey = "grep -qx 'origin_key_file: origin.key' /etc/mirrornet/edge.yaml; cat /etc/mirrornet/origin.key"
	europe := u.machines["europe-1"]

	for name, m := range u.machines {
		if u.output(m, printKey) != u.output(europe, printKey) {
			u.Errorf("%s has another origin key than europe-1, want the same", name)
		}
	}

	const flags = "--edge-key-file /etc/mirrornet/origin.key"
	running := u.output(europe, "xargs -0 </proc/$(systemctl show --property=MainPID --value origin)/cmdline")
	if !strings.Contains(running, flags) {
		u.Errorf("the origin runs as %q, want %s", running, flags)
	}

	journal := u.output(europe, "journalctl --sync; journalctl --no-pager --all -u origin")
	if strings.Contains(journal, "Mirror-Client") {
		u.Errorf("the origin has rejected an edge's signature:\n%s", journal)
	}
}

// checkRotatedKeys starts asia-1 while no other node runs. It must have the new keys, though its files have the old.
func (u *tutorial) checkRotatedKeys() {
	europe, asia := u.machines["europe-1"], u.machines["asia-1"]
	gossip := strings.Fields(u.output(europe, "edge keys export -"))
	operator := publicKeyText.FindAllString(u.output(europe, "cat /etc/mirrornet/operator.pub"), -1)
	if len(gossip) != 1 || len(operator) != 1 {
		u.Fatalf("europe-1 has %d gossip keys and %d operator's keys, want one each", len(gossip), len(operator))
	}

	files := u.output(asia, "cat /etc/mirrornet/gossip.key /etc/mirrornet/operator.pub")
	if strings.Contains(files, gossip[0]) || strings.Contains(files, operator[0]) {
		u.Error("a key file of asia-1 has a current key, so it was changed or the key did not rotate")
	}

	u.output(europe, "systemctl stop edge.socket edge")
	u.output(asia, "systemctl restart edge")

	trusted := publicKeyText.FindAllString(u.output(asia, "edge keys operator show"), -1)
	if !slices.Equal(trusted, operator) {
		u.Errorf("asia-1 trusts %v, want %v", trusted, operator)
	}
	if err := hasLines(u.output(asia, "edge keys list"), "asia-1 "+prints(gossip)[0]+" - -"); err != nil {
		u.Error(err)
	}
}

// checkMachines checks what the page does not show: where the secrets are, and how the services ran.
func (u *tutorial) checkMachines() {
	u.noteSecrets()
	secrets := slices.Concat(u.tokens, u.secrets)

	for name, m := range u.machines {
		journal := u.output(m, "journalctl --sync; journalctl --no-pager --all -u edge")
		if !strings.Contains(journal, `"msg":"serving"`) {
			u.Errorf("the journal of %s lacks the edge's log", name)
		}
		if slices.ContainsFunc(secrets, func(secret string) bool { return strings.Contains(journal, secret) }) {
			u.Errorf("the journal of %s holds a secret", name)
		}

		u.output(m, "grep 127.0.0.1:11211 /etc/mirrornet/edge.yaml")
		u.output(m, `test "$(systemctl show --property=NRestarts --value edge)" = 0`)
		if name != "europe-1" {
			u.output(m, "test ! -e /etc/mirrornet/operator.key")
		}
	}

	asia := u.machines["asia-1"]
	u.output(asia, `cd /proc/$(systemctl show --property=MainPID --value edge)
		grep "^Uid:.$(id -u mirrornet-edge)" status
		test ! -w root/etc/mirrornet`)

	_, err := until(settleTime, func() error {
		regions, err := asia.shell("edge regions")
		if err == nil && strings.Contains(regions, "africa") {
			return fmt.Errorf("asia-1 still has the removed region:\n%s", regions)
		}
		return err
	})
	if err != nil {
		u.Error(err)
	}
}

func (u *tutorial) printJournals() {
	if !u.Failed() {
		return
	}
	for name, m := range u.machines {
		journal, err := m.shell("journalctl --no-pager --lines 40 --output cat")
		u.Logf("the journal of %s (%v):\n%s", name, err, journal)
	}
}

// bootMachines starts the machines of the page's table, each with the archive in /root.
func bootMachines(t *testing.T, rows [][]string) map[string]*machine {
	if len(rows) != 3 {
		t.Fatalf("the page's table has %d machines, want 3", len(rows))
	}
	cgroups := []string{newCgroup(t), newCgroup(t), newCgroup(t)}

	files := t.TempDir()
	build := exec.Command("make", "package", "FORMATS=tar", "PACKAGE_VERSION=1.2.3", "DIST="+filepath.Join(files, "root"))
	build.Dir, build.Env = e2e.Root(t), append(os.Environ(), "MAKEFLAGS=")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("make package: %v\n%s", err, out)
	}

	publisher := newHost(t, dbipHost, "192.0.2.200", sites[0].lat, sites[0].lon)
	wires := []*endpoint{publisher.endpoint}
	names := fmt.Sprintf("127.0.0.1 localhost\n%s %s\n", publisher.addr, dbipHost)
	var hosts []*host
	for _, row := range rows {
		s := siteOf(strings.TrimSuffix(row[1], "-1"))
		h := newHost(t, row[1], row[2], s.lat, s.lon)
		hosts, wires = append(hosts, h), append(wires, h.endpoint)
		names += fmt.Sprintln(h.addr, strings.ReplaceAll(row[3], ",", ""))
	}
	t.Cleanup(newForwarder(wires).end)

	writeFiles(t, files, map[string]string{
		"etc/hosts":                         names,
		"etc/resolv.conf":                   "nameserver 127.0.0.1\n",
		"etc/ssl/certs/ca-certificates.crt": serveDBIP(t, publisher),
	})

	machines := map[string]*machine{}
	for i, h := range hosts {
		machines[h.name] = boot(t, h, cgroups[i], files)
	}
	return machines
}

// writeFiles writes texts below a folder, by their paths.
func writeFiles(t *testing.T, folder string, texts map[string]string) {
	for name, text := range texts {
		file := filepath.Join(folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

const dbipHost = "download.db-ip.com"

// serveDBIP serves the GeoIP database of homes on a host, as DB-IP does. It returns the server's certificate.
func serveDBIP(t *testing.T, h *host) string {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{dbipHost}, NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}

	var listener net.Listener
	err = h.ns.do(func() (err error) {
		listener, err = net.Listen("tcp", netip.AddrPortFrom(h.addr, 443).String())
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	database := geoDatabase(t, homes)
	server := &http.Server{
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}}},
		Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			compressed := gzip.NewWriter(w)
			compressed.Write(database)
			compressed.Close()
		}),
	}
	go server.ServeTLS(listener, "", "")
	t.Cleanup(func() { server.Close() })

	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
}
