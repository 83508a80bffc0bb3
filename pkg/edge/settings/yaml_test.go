package settings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// edgeYAML writes a small edge.yaml, applies the old/new pairs in replace, and returns its path.
func edgeYAML(t *testing.T, replace ...string) string {
	t.Helper()
	const text = "node: asia-1\nregion: asia\nregions: regions\nlisten: {http: 127.0.0.1:8080}\n" +
		"admin: {listen: 127.0.0.1:9080}\norigins: [http://127.0.0.1:8000]\ntimeouts:\n  connect: 2s\n"
	file := filepath.Join(t.TempDir(), "edge.yaml")
	if err := os.WriteFile(file, []byte(strings.NewReplacer(replace...).Replace(text)), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestTypographicCharacters(t *testing.T) {
	clean, err := Read(edgeYAML(t), noEnv, nil)
	if err != nil {
		t.Fatal(err)
	}
	for name, replace := range map[string][]string{
		"hard space after a colon":      {"region: asia", "region:\u00a0asia"},
		"hard space after a value":      {"region: asia", "region: asia\u00a0"},
		"non-breaking spaces as indent": {"  connect", "\u00a0\u00a0connect"},
		"typographic quotes":            {"asia-1", "“asia-1”", "http://127.0.0.1:8000", "„http://127.0.0.1:8000“"},
	} {
		c, err := Read(edgeYAML(t, replace...), noEnv, nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		c.Regions = clean.Regions // in another temporary folder
		if c.text() != clean.text() || c.Timeouts != clean.Timeouts {
			t.Errorf("%s:\n%swant\n%s", name, c.text(), clean.text())
		}
	}
	c, err := Read(edgeYAML(t), fromMap(map[string]string{"EDGE_NODE": " asia-2\r", "EDGE_ACCESS_LOG": "Yes",
		"EDGE_CACHE_MEMCACHED": "tcp://localhost:11211 unix:/run/memcached.sock"}), nil)
	if err != nil || c.Node != "asia-2" || !c.AccessLog ||
		strings.Join(c.Memcached, " ") != "localhost:11211 /run/memcached.sock" {
		t.Errorf("%q %v %q %v", c.Node, c.AccessLog, c.Memcached, err)
	}
}

func TestRefusedAddressesAndNames(t *testing.T) {
	for _, test := range []struct{ from, to, want string }{
		{"node:", "Node:", "Node is not a setting of edge.yaml; write node"},
		{"admin: {listen", "admin: {token-file: x, listen", "write token_file"},
		{"  connect", "\tconnect", "no tabs"},
		{"9080", "8080", "admin.listen: 127.0.0.1:8080 is taken by listen.http"},
		{"127.0.0.1:9080", "localhost:8080", "is taken by listen.http"},
		{"http: 127.0.0.1:8080", "http: :9080", "admin.listen: 127.0.0.1:9080 is taken by listen.http"},
		{"timeouts:", "cache: {memcached: [localhost]}\ntimeouts:",
			"cache.memcached[0]: \"localhost\" is neither host:port nor a socket path; write one like localhost:11211"},
		{"timeouts:", "cache: {memcached: ['[::1]']}\ntimeouts:", "write one like [::1]:11211"},
		{"timeouts:", "cache: {memcached: ['localhost:99999']}\ntimeouts:", "write one like localhost:11211"},
		{"timeouts:", "cache: {memcached: [/" + strings.Repeat("x", 107) + "]}\ntimeouts:",
			"has 108 bytes, but a Unix socket path allows at most 107"},
	} {
		if _, err := Read(edgeYAML(t, test.from, test.to), noEnv, nil); err == nil ||
			!strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: %v; want %q", test.to, err, test.want)
		}
	}
	for _, apart := range [][2]string{{"127.0.0.1:0", "127.0.0.1:0"}, {"127.0.0.1:80", "127.0.0.2:80"},
		{"0.0.0.0:80", "[::1]:80"}, {"127.0.0.1:80", "127.0.0.1:81"}} {
		if overlap(apart[0], apart[1]) {
			t.Errorf("%s and %s can both be open", apart[0], apart[1])
		}
	}
}
