package ctl

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

// inviter is a network of the region europe. It passes on the applications that it admits.
type inviter struct{ admitted chan invite.Application }

var invitersKey = []byte(strings.Repeat("k", 32))

func (inviter) Check(region.Name, []byte, invite.Application) error { return nil }

func (inviter) Members() []netip.AddrPort { return nil }
func (inviter) Forgotten(string) bool     { return false }
func (inviter) Removed(region.Name) bool  { return false }
func (inviter) GossipKeys() [][]byte      { return [][]byte{invitersKey} }
func (inviter) Frozen() error             { return nil }

func (inviter) Offer(name region.Name) (invite.Offer, error) {
	return invite.Offer{Inviter: "europe-1", Region: name, Label: "lab", Encrypted: true,
		Members:    []netip.AddrPort{netip.MustParseAddrPort("127.0.0.1:1"), netip.MustParseAddrPort("127.0.0.1:2")},
		TakenNames: []string{settings.DefaultNode(), "europe-1"}, NotCopied: []string{"listen.dns", "listen.https"},
		Settings: map[string]string{"origins": "http://origin.test", "catalogue": "none"},
		Files: map[string]string{"network.yaml": "canonical: [https://rest.test]\nhome: europe\n",
			"europe.yaml": regionText("europe", "")}}, nil
}

func (n inviter) Admit(_ context.Context, _ region.Name, _ []byte, a invite.Application) (invite.Welcome, error) {
	n.admitted <- a
	return invite.Welcome{GossipKeys: n.GossipKeys(), Warnings: []string{"a word of the inviter"}}, nil
}

// startInviting lets newcomers join a network until the test ends.
func startInviting(t *testing.T, network invite.Network) *invite.Service {
	loopback := netip.MustParseAddr("127.0.0.1")
	service := invite.New(invite.Config{Dir: t.TempDir(), Network: network, Logger: slog.New(slog.DiscardHandler),
		Address: netip.AddrPortFrom(loopback, 0), Advertise: loopback,
		Listen: func(string) (net.Listener, error) { return net.Listen("tcp", "127.0.0.1:0") }})

	var running sync.WaitGroup
	running.Go(func() { service.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return service
}

func TestJoinWritesTheSettingsOfTheNetwork(t *testing.T) {
	network := inviter{make(chan invite.Application, 1)}
	service := startInviting(t, network)

	for _, test := range []struct {
		region      region.Name
		flags, want string
	}{
		{"europe", "", "europe-2 with 1 regions"},
		{"africa", "--url https://africa.test --country ZA", "africa-1 with 2 regions"},
	} {
		issued, err := service.Issue(invite.Request{Region: test.region, For: time.Hour})
		if err != nil {
			t.Fatal(err)
		}

		dir := filepath.Join(t.TempDir(), "node")
		join := func(flags string) string {
			return execute(issued.Token, append(strings.Fields("join - --skip-port-check --cache-memcached none "+flags),
				"--dir", dir)...)
		}
		if out := join(test.flags + " --gossip-label other"); !strings.Contains(out, "the network's label is lab") {
			t.Errorf("with another label:\n%s", out)
		}

		out := join(test.flags)
		c, m, err := checkSettings(filepath.Join(dir, "edge.yaml"), nil)
		if err != nil || len(network.admitted) == 0 {
			t.Fatalf("%v\n%s", err, out)
		}
		if !strings.Contains(out, "a word of the inviter") || !strings.Contains(out, "needs them: listen.dns") {
			t.Errorf("warnings are missing:\n%s", out)
		}

		keys, _ := settings.ReadKeys(c.GossipKeyFile)
		got := fmt.Sprintf("%s with %d regions, %s %s %s %s %s %s", c.Node, len(m.Regions()), c.Region, c.Label, c.Join,
			c.Origins, c.Catalogue, keys)
		want := fmt.Sprintf("%s, %s lab [127.0.0.1:1 127.0.0.1:2] [http://origin.test] none [%s]", test.want, test.region,
			invitersKey)
		if got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}

		a := <-network.admitted
		if a.Node != c.Node || a.Gossip.String() != "127.0.0.1:7946" || a.URL != "http://127.0.0.1:8080" ||
			(a.RegionFile == "") != (test.region == "europe") {
			t.Errorf("the application is %+v", a)
		}

		exported := execute("", "keys", "export", "-", "--config", c.File)
		if file, _ := os.ReadFile(c.GossipKeyFile); exported != string(file) {
			t.Errorf("edge keys export prints %q, and the file has %q", exported, file)
		}
	}
}

func TestJoinSetsUpHTTPS(t *testing.T) {
	t.Chdir(t.TempDir())
	authority := edgefiles.NewAuthority(t)
	cert, key := authority.Pair(time.Now().Add(time.Hour))
	putFiles(t, ".", map[string]string{"cert.pem": string(cert), "key.pem": string(key)})

	service := startInviting(t, inviter{make(chan invite.Application, 1)})
	issued, err := service.Issue(invite.Request{Region: "europe", For: time.Hour})
	if err != nil {
		t.Fatal(err)
	}

	join := "join - --skip-port-check --cache-memcached none --dir node --listen-https-listen :8443 " +
		"--listen-https-cert-file cert.pem --advertise-ca-file " + authority.File(".")
	if out := execute(issued.Token, strings.Fields(join)...); !strings.Contains(out, "key_file: is required") {
		t.Errorf("without the key:\n%s", out)
	}

	out := execute(issued.Token, strings.Fields(join+" --listen-https-key-file key.pem")...)
	c, _, err := checkSettings("node/edge.yaml", nil)
	if err != nil || c.HTTPS != ":8443" || c.Roots == nil || strings.Contains(out, "add listen.https") {
		t.Errorf("%v, HTTPS at %q, after\n%s", err, c.HTTPS, out)
	}
	if !strings.Contains(out, "needs them: listen.dns\n") {
		t.Errorf("want a warning only of listen.dns:\n%s", out)
	}
}

func TestWordsOnInvitationsAndPorts(t *testing.T) {
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)

	for _, issued := range []invite.Issued{{Address: "127.0.0.1:7947", RegionExists: true},
		{Address: "192.0.2.1:7947", Signed: true}, {Address: "[2001:db8::1]:443"}} {
		issued.Token, issued.ID, issued.Region, issued.Expires = "TOKEN", "0123abcd", "africa", time.Unix(2e9, 0)
		printIssued(table, printedInvitation{Issued: issued}, "")
		fmt.Fprintln(table)
	}
	table.Flush()

	ports := []invite.Port{{Protocol: "TCP", Number: "7946"}, {Protocol: "TCP", Number: "8080"},
		{Protocol: "UDP", Number: "7946", Use: "gossip", Host: "192.0.2.2", Problem: "no response"}}
	printOpenPorts(&out, "europe-1", nil)
	printOpenPorts(&out, "europe-1", ports)
	fmt.Fprintln(&out, strings.Join(closedPorts("europe-1", ports), "\n"))

	compareWithFile(t, "testdata/invitations.txt", out.String())
}

func TestProposedCanonicalURL(t *testing.T) {
	for regional, want := range map[string]string{
		"https://Asia.example.org": "https://rest.example.org", "https://example.org:8443": "https://rest.example.org:8443",
		"http://asia.localhost": "http://rest.localhost", "https://rest.example.org": "", "http://192.0.2.1": "",
		"http://asia": "",
	} {
		if got := canonicalFor(regional); got != want {
			t.Errorf("%s: %q, want %q", regional, got, want)
		}
	}
}
