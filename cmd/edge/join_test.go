package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
)

// A joinRig is a network whose nodes are made by edge init and edge join.
type joinRig struct {
	t      *testing.T
	fleet  *fleet
	dir    string
	europe *testNode
	output strings.Builder // of all commands but edge invite
}

func newJoinRig(t *testing.T) *joinRig {
	r := &joinRig{t: t, fleet: newFleet(t), dir: t.TempDir()}
	originKey := filepath.Join(r.dir, "origin.key")
	must(t, os.WriteFile(originKey, []byte(strings.Repeat("o", 42)+"A=\n"), 0o600))

	origin := r.fleet.origin.String() + "#host=api.example.test#health_path=/ok#timeout=25s"
	r.expect(0, "edge invite", r.machine("europe", "init", "--origins", origin, "--catalogue", "none",
		"--node", "europe-1", "--region", "europe", "--country", "GB", "--url", "http://europe.example.test",
		"--gossip-label", "joining", "--origin-key-file", originKey)...)
	r.europe = r.serve("europe")
	return r
}

// machine adds the flags that give a node its own folder and ports.
func (r *joinRig) machine(folder, command string, args ...string) []string {
	return append([]string{command, "--dir", filepath.Join(r.dir, folder), "--cache-memcached", "none",
		"--listen-http", freeAddress(r.t), "--admin-listen", freeAddress(r.t), "--gossip-listen", freeAddress(r.t)},
		args...)
}

func (r *joinRig) expect(code int, want string, args ...string) {
	r.t.Helper()
	var out bytes.Buffer
	got := runPatiently(args, &out, &out)
	r.output.Write(out.Bytes())
	if got != code || !strings.Contains(out.String(), want) {
		r.t.Fatalf("edge %s: exit %d, want %d and %q:\n%s", args[0], got, code, want, &out)
	}
}

// refused runs edge join, and checks that it leaves nothing behind.
func (r *joinRig) refused(code int, want string, args ...string) {
	r.t.Helper()
	r.expect(code, want, r.machine("refused/deep", "join", args...)...)
	if _, err := os.Stat(filepath.Join(r.dir, "refused")); err == nil {
		r.t.Fatalf("files are left after %q", want)
	}
}

func (r *joinRig) serve(folder string) *testNode {
	r.t.Helper()
	noVariables := func(string) (string, bool) { return "", false }
	config, err := settings.Read(filepath.Join(r.dir, folder, "edge.yaml"), noVariables,
		map[string]string{"invite-listen": freeAddress(r.t)})
	must(r.t, err)

	n := &testNode{t: r.t, config: config, log: &lockedBuffer{}}
	r.fleet.nodes = append(r.fleet.nodes, n)
	n.awaitFreePorts() // edge join has listened on them
	n.run()
	return n
}

func (r *joinRig) invite(n *testNode, region string) string {
	r.t.Helper()
	out := n.command("invite", "--config", n.config.File, "--region", region)
	match := regexp.MustCompile(`(?m)^  edge join (\S+)`).FindStringSubmatch(out)
	if match == nil {
		r.t.Fatal(out)
	}
	return match[1]
}

func (r *joinRig) read(path string) string {
	data, _ := os.ReadFile(filepath.Join(r.dir, path))
	return string(data)
}

func TestJoin(t *testing.T) {
	parallel(t)
	r := newJoinRig(t)
	token := r.invite(r.europe, "africa")
	africa := []string{token, "--url", "http://cape.elsewhere.test", "--country", "ZA"}

	// No mistake uses up the token.
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer busy.Close()

	r.refused(2, "--country: a value is required", token)
	r.refused(2, "mistyped or cut off", token[:len(token)-3])
	r.refused(2, "the token is for region africa", append(africa, "--region", "asia")...)
	r.refused(2, "europe.example.test is already used", token, "--url", "http://europe.example.test", "--country", "ZA")
	r.refused(1, "a node named europe-1 runs", append(africa, "--node", "europe-1")...)
	r.refused(1, "--listen-http: ", append(africa, "--listen-http", busy.Addr().String())...)
	r.refused(78, "geo: ", append(africa, "--geo-database", r.europe.config.File)...)
	r.refused(1, "cannot create", append(africa, "--dir", filepath.Join(r.europe.config.File, "below"))...)

	// An invitation survives a restart.
	r.europe.stop()
	r.europe.run()
	r.expect(0, "europe-1 reaches this machine", r.machine("africa", "join", append(africa, "--node", "africa-1")...)...)
	r.refused(1, "already used by node africa-1", africa...)

	// The region is known before its node starts, although its URL does not match announced.urls.
	if err := contains(r.europe.command("regions"), "cape.elsewhere.test"); err != nil {
		t.Error(err)
	}

	copied := []string{"gossip.key", "origin.key", "operator.pub", "regions/network.yaml", "regions/europe.yaml"}
	for _, file := range copied {
		if got := r.read("africa/" + file); got == "" || got != r.read("europe/"+file) {
			t.Errorf("%s differs", file)
		}
	}

	second := r.serve("africa")
	got, want := second.config, r.europe.config
	if !slices.Equal(got.OriginOptions, want.OriginOptions) || got.Catalogue != want.Catalogue || got.Label != "joining" {
		t.Errorf("the settings differ:\n%s", r.read("africa/edge.yaml"))
	}
	if got.OperatorKeyFile != "" || got.GeoUpdate.Enabled() {
		t.Error("the new node has the operator's private key, or downloads a database")
	}

	// Without the operator's key, a region must be able to announce itself.
	unsigned := r.invite(second, "asia")
	r.refused(1, "does not match announced.urls", unsigned, "--url", "http://asia.elsewhere.test", "--country", "SG")
	r.expect(0, "Joined", r.machine("asia", "join", unsigned, "--url", "http://asia.example.test", "--country", "SG")...)
	r.serve("asia")
	r.agree(3)

	// A further node needs no flag, also in a region that is only announced.
	further := r.invite(r.europe, "asia")
	file := filepath.Join(r.dir, "token")
	must(t, os.WriteFile(file, []byte("\ufeffedge join '"+further+"'\r\n"), 0o600))
	r.expect(0, "as node asia-1 of region asia", r.machine("asia-2", "join", "--token-file", file)...)
	r.serve("asia-2")
	r.agree(4)

	revoked := r.invite(r.europe, "useast")
	r.expect(0, "is revoked", "invite", "revoke", revoked, "--admin", r.europe.config.Admin)
	r.refused(1, "was revoked", revoked)
	r.expect(0, "used", "invite", "list", "--admin", r.europe.config.Admin)

	r.checkSecrets(token, unsigned, further, revoked)
}

func (r *joinRig) agree(nodes int) {
	r.t.Helper()
	for _, n := range r.fleet.nodes {
		n.expectOutput(fmt.Sprintf("All %d nodes", nodes), "regions")
	}
}

// checkSecrets searches the logs, the output and the status pages.
func (r *joinRig) checkSecrets(tokens ...string) {
	public := r.output.String()
	for _, n := range r.fleet.nodes {
		public += n.log.String() + n.get(n.config.Admin, "/status.json") + n.get(n.config.Admin, "/invitations")
	}

	secrets := []string{"mnjoin", strings.TrimSpace(r.read("europe/gossip.key")),
		strings.TrimSpace(r.read("europe/origin.key")), strings.Split(r.read("europe/operator.key"), "\n")[1]}
	for _, text := range tokens {
		token, _ := invite.ParseToken(text)
		encoded, _ := json.Marshal(token.Secret[:])
		secrets = append(secrets, strings.Trim(string(encoded), `"`), fmt.Sprintf("%x", token.Secret))
	}

	for _, secret := range secrets {
		if strings.Contains(public, secret) {
			r.t.Errorf("%s was printed", secret)
		}
	}
}

func TestJoinNamesClosedPorts(t *testing.T) {
	parallelWithoutDetector(t)
	r := newJoinRig(t)

	// Nothing accepts on the advertised TCP port, and the UDP port is silent.
	wrong := freeAddress(t)
	silent, err := net.ListenPacket("udp", wrong)
	must(t, err)
	defer silent.Close()

	args := []string{r.invite(r.europe, "europe"), "--gossip-advertise", wrong, "--advertise", "http://" + wrong}
	r.refused(1, "the token is still valid", args...)

	_, port, _ := net.SplitHostPort(wrong)
	for _, want := range []string{"TCP port %s (gossip)", "UDP port %s (gossip)", "TCP port %s (HTTP)"} {
		if err := contains(r.output.String(), "europe-1 cannot reach "+fmt.Sprintf(want, port)); err != nil {
			t.Error(err)
		}
	}
	r.expect(0, "Joined", r.machine("later", "join", append(args, "--skip-port-check")...)...)

	// Access to the admin listener is not enough to get the gossip key.
	resp, err := oneShot.Post("http://"+r.europe.config.Admin+"/invitations", "application/json",
		strings.NewReader(`{"region": "europe", "for_ns": 60000000000}`))
	must(t, err)
	defer resp.Body.Close()

	body, _ := io.ReadAll(resp.Body)
	if err := contains(string(body), "admin.token"); err != nil {
		t.Error(err)
	}
}

// The copy is the folder as a kill during the use of the token would leave it.
func TestKilledJoinIsRepeated(t *testing.T) {
	parallelWithoutDetector(t)
	r := newJoinRig(t)

	front, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer front.Close()

	out := r.europe.command("invite", "--config", r.europe.config.File, "--region", "africa",
		"--address", front.Addr().String())
	place := []string{regexp.MustCompile(`mnjoin\S+`).FindString(out), "--node", "africa-1", "--title", "Cape",
		"--url", "http://cape.elsewhere.test", "--country", "ZA", "--lat", "-33", "--lon", "18"}
	spare := r.invite(r.europe, "africa")

	folder, killed := filepath.Join(r.dir, "africa"), filepath.Join(r.dir, "killed")
	copied := make(chan error, 1)
	go func() {
		for number := 1; ; number++ {
			client, err := front.Accept()
			if err != nil {
				return
			}
			if number == 3 { // the request that uses the token
				copied <- os.CopyFS(killed, os.DirFS(folder))
			}

			server, err := net.Dial("tcp", r.europe.config.InviteListen.String())
			if err != nil {
				client.Close()
				continue
			}
			go func() { io.Copy(server, client); server.Close() }()
			go func() { io.Copy(client, server); client.Close() }()
		}
	}()

	join := r.machine("africa", "join", place...)
	r.expect(0, "Joined", join...)
	must(t, errors.Join(<-copied, os.RemoveAll(folder), os.Rename(killed, folder)))

	journal := r.read("africa/.unfinished-setup")
	r.expect(78, "edge.yaml", "check", "--config", filepath.Join(folder, "edge.yaml"))
	r.refused(1, "already used", place...)
	r.expect(0, "Joined", join...)
	if r.read("africa/gossip.key") != r.read("europe/gossip.key") || r.read("africa/.unfinished-setup") != "" {
		t.Error("the key is not the network's, or the journal is left")
	}

	// A kill after the last file leaves only the journal.
	must(t, os.WriteFile(filepath.Join(folder, ".unfinished-setup"), []byte(journal), 0o600))
	r.expect(0, "Start the node", join...)
	r.expect(1, "already exists", join...)

	// A removal also ends an invitation that another node has issued.
	africa := r.serve("africa")
	r.agree(2)
	foreign := r.invite(africa, "africa")
	r.expect(0, "invitations", "regions", "remove", "africa", "--yes", "--config", r.europe.config.File)
	r.refused(1, "region africa was removed", spare)
	r.refused(1, "region africa was removed", foreign)
}
