package ctl

import (
	"io"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/storetest"
)

func packagedFile(t testing.TB, name string) string {
	data, err := os.ReadFile(filepath.Join("../../../deploy/package", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestReadPackaged(t *testing.T) {
	text := packagedFile(t, "etc/mirrornet/edge.yaml")
	want := map[string]string{"state": packagedState, "memory": "256MiB", "disk": packagedState + "/cache",
		"disk_size": "10GiB"}
	if got := readPackaged([]byte(text)); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	if got := readPackaged([]byte(strings.Replace(text, "10GiB", "1TiB", 1))); got["disk_size"] != "1TiB" {
		t.Errorf("a changed size is not kept: %v", got)
	}

	for _, edit := range [][2]string{{"#access_log:", "access_log:"}, {":8000", ":8001"}, {"# Settings", "# Mine"}} {
		if readPackaged([]byte(strings.Replace(text, edit[0], edit[1], 1))) != nil {
			t.Errorf("a file with %q would be replaced", edit[1])
		}
	}
}

func TestConstantsOfThePackage(t *testing.T) {
	for file, want := range map[string]string{
		"etc/mirrornet/edge.yaml": "disk: " + packagedState + "/cache\n  disk_size: " + packagedDiskSize + "\n",
		"systemd/edge.socket":     "ListenStream=" + packagedHTTP + "\n",
		"systemd/edge.service":    "User=" + serviceUser + "\n",
		"systemd/origin.service":  "User=" + originUser + "\n",
		"debian/postrm":           socketDropIn + "\n  if grep -qs '^" + dropInStart[:len("# Written by edge init")] + "'",
	} {
		if !strings.Contains(packagedFile(t, file), want) {
			t.Errorf("%s lacks %q", file, want)
		}
	}

	for _, want := range []string{"File=-/etc/mirrornet/" + originFlagsFile + "\n", "serve $" + originFlagsVariable} {
		if !strings.Contains(packagedFile(t, "systemd/origin.service"), want) {
			t.Errorf("origin.service lacks %q", want)
		}
	}
}

func TestPackagedSettingsAreReplacedOrRestored(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, settings.DefaultFile)
	text := strings.ReplaceAll(packagedFile(t, "etc/mirrornet/edge.yaml"), packagedState, dir+"/kept")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	run := func(more ...string) error {
		c := initCommand()
		c.SetOut(io.Discard)
		c.SetErr(io.Discard)
		c.SetArgs(append([]string{"--dir", dir, "--origins", "http://127.0.0.1:8000", "--country", "GB"}, more...))
		return c.Execute()
	}

	err := run("--geo-database", file) // fails only when the files are checked
	restored, _ := os.ReadFile(file)
	entries, _ := os.ReadDir(dir)
	if err == nil || string(restored) != text || len(entries) != 1 {
		t.Fatalf("after the error %v, the folder holds %v", err, entries)
	}

	if err := run(); err != nil {
		t.Fatal(err)
	}

	cfg, _, err := checkSettings(file, nil)
	saved, _ := os.ReadFile(file + ".packaged")
	if err != nil || cfg.Regions == "" || cfg.State != dir+"/kept" || cfg.Disk != dir+"/kept/cache" {
		t.Errorf("regions %q, state %q, disk %q, %v", cfg.Regions, cfg.State, cfg.Disk, err)
	}
	if string(saved) != text || run() == nil {
		t.Error("the copy differs, or the new file was replaced too")
	}
}

func TestDefaultFolder(t *testing.T) {
	installed := t.TempDir()
	text := packagedFile(t, "etc/mirrornet/edge.yaml")
	if err := os.WriteFile(filepath.Join(installed, settings.DefaultFile), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	root := os.Geteuid() == 0

	var notes strings.Builder
	dir, err := defaultFolder(installed, false, &notes)
	if dir != "." || err != nil || strings.Contains(notes.String(), "--dir "+installed) != root {
		t.Errorf("edge init: %q, %v, with the note %q", dir, err, &notes)
	}

	dir, err = defaultFolder(installed, true, &notes)
	if dir != textIf(root, installed) || (err == nil) != root {
		t.Errorf("edge join: %q, %v", dir, err)
	}

	dir, err = defaultFolder(filepath.Join(installed, "missing"), true, &notes)
	if dir != "." || err != nil {
		t.Errorf("edge join without the package: %q, %v", dir, err)
	}
}

func TestTokenPastedInSeveralLines(t *testing.T) {
	token := invite.Token{Address: "192.0.2.1:7947", ID: "0a1b2c3d"}.Encode()
	for typed, want := range map[string]string{
		token + "\nnext\n": token,
		token[:50] + "\n" + token[50:90] + "\r\n" + token[90:] + "\nnext\n": token,
		token[:50] + "\n\nnext\n": token[:50],
		"hello\nnext\n":           "hello",
	} {
		got, err := promptForToken(strings.NewReader(typed), io.Discard)
		if strings.Join(strings.Fields(got), "") != want || err != nil {
			t.Errorf("%q: got %q, %v", typed, got, err)
		}
	}
}

func TestDropInText(t *testing.T) {
	for listen, want := range map[string]string{
		":8080": "8080", "0.0.0.0:80": "80", "[::]:80": "80",
		"192.0.2.1:80": "192.0.2.1:80", "[2001:db8::1]:80": "[2001:db8::1]:80",
	} {
		got := dropInText(listen)
		if string(got) != dropInStart+want+"\n" || !ownDropIn.Match(got) {
			t.Errorf("%s: %s", listen, got)
		}
	}

	if ownDropIn.Match(append(dropInText(":80"), "ListenStream=443\n"...)) {
		t.Error("an extended drop-in would be replaced")
	}
}

func TestAnnouncedFor(t *testing.T) {
	for url, want := range map[string]string{
		"https://europe.example.org":       "https://*.example.org",
		"http://EU.rest.example.org:8080/": "http://*.rest.example.org:8080",
		"https://example.org":              "https://*.example.org",
		"https://example.ac.uk":            "https://*.example.ac.uk",
		"http://europe.localhost:8080":     "",
		"http://europe":                    "",
		"http://192.0.2.1":                 "",
	} {
		got := announcedFor(url)
		_, err := region.ParseNetwork("", []byte(`{canonical: [http://x], home: x, announced: {urls: ["`+got+`"]}}`))
		if got != want || (got != "" && err != nil) {
			t.Errorf("%s: got %q, %v; want %q", url, got, err, want)
		}
	}
}

func TestPublicAddress(t *testing.T) {
	for _, c := range []struct{ seen, listen, want string }{
		{"10.0.0.2", "10.0.0.2:7946", ""},
		{"10.0.0.2", "0.0.0.0:7950", "10.0.0.2:7950"},
		{"198.51.100.7", "10.0.0.2:7946", "198.51.100.7:7946"},
		{"198.51.100.7", "10.8.0.1:7946", ""},
	} {
		i := invitation{local: netip.MustParseAddr("10.0.0.2"), Seen: netip.MustParseAddr(c.seen)}
		if got := i.publicAddress(c.listen); got != c.want {
			t.Errorf("%v: got %q", c, got)
		}
	}
}

func TestOriginOnTheInvitersLoopback(t *testing.T) {
	inviter, remote := netip.MustParseAddrPort("192.0.2.1:7946"), netip.MustParseAddr("192.0.2.2")
	cfg, _, err := checkSettings("", map[string]string{"origins": "http://localhost:8000,http://192.0.2.9,http://[::1]"})
	if err != nil {
		t.Fatal(err)
	}

	for own, want := range map[netip.Addr]int{remote: 2, inviter.Addr(): 0} {
		s := setup{invitation: &invitation{local: own, Seen: own, Members: []netip.AddrPort{inviter}}}
		if got := s.invitationWarnings(cfg); len(got) != want {
			t.Errorf("at %s: %q", own, got)
		}
	}
}

func TestFirstMemcached(t *testing.T) {
	serve := func(network, address, reply string) string {
		l, err := net.Listen(network, address)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })

		go func() {
			conn, err := l.Accept()
			if err == nil {
				io.ReadFull(conn, make([]byte, len("version\r\n")))
				io.WriteString(conn, reply)
				conn.Close()
			}
		}()
		return l.Addr().String()
	}

	dir := t.TempDir()
	other := serve("tcp", "127.0.0.1:0", "HTTP/1.1 400 Bad Request\r\n")
	socket := serve("unix", filepath.Join(dir, "m"), "VERSION 1.6.38\r\n")
	if got := firstMemcached([]string{filepath.Join(dir, "missing"), other, socket}); got != socket {
		t.Errorf("got %q", got)
	}
}

func TestOnlyANodeWithAGossipKeyAdoptsMemcached(t *testing.T) {
	socket := storetest.Memcached(t).Socket
	first := map[string]string{"gossip-listen": "127.0.0.1:7946"}

	for name, c := range map[string]struct {
		setup
		want string
	}{
		"a network's first node": {setup{values: maps.Clone(first)}, socket},
		"an invited node":        {setup{values: map[string]string{}, invitation: &invitation{standInKey: newSecret()}}, socket},
		"a single node":          {setup{values: map[string]string{}}, ""},
		"a keyless network":      {setup{values: maps.Clone(first), invitation: &invitation{}}, ""},
		"--cache-memcached none": {setup{values: maps.Clone(first), given: map[string]string{"cache-memcached": "none"}}, ""},
	} {
		c.adoptMemcached(io.Discard, []string{socket})
		if got := c.values["cache-memcached"]; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// edge init replaces the package's edge.yaml. It must notice any setting that it would lose.
func FuzzPackagedSettings(f *testing.F) {
	f.Add(packagedFile(f, "etc/mirrornet/edge.yaml"))
	f.Add(packagedHeading + "\r\nstate: /a\r\ncache:\r\n  memory: 1GiB \r\n")

	f.Fuzz(func(t *testing.T, text string) {
		kept := readPackaged([]byte(text))
		for name, value := range kept {
			if !strings.Contains(text, name+": "+value) {
				t.Errorf("the file does not set %s to %q", name, value)
			}
		}

		if readPackaged([]byte(text+"\nnode: mine\n")) != nil {
			t.Error("an added setting is not noticed")
		}
	})
}
