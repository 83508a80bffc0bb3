package compat_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// releasedSettings are all settings of the released versions, by their variables, with valid values.
// DIR stands for the test's folder.
var releasedSettings = map[string]string{
	"EDGE_NODE": "asia-1", "EDGE_REGION": "asia", "EDGE_REGIONS": "DIR/regions", "EDGE_STATE": "DIR/state",
	"EDGE_LISTEN_HTTP": "127.0.0.1:18080", "EDGE_LISTEN_HTTPS_LISTEN": "127.0.0.1:18443",
	"EDGE_LISTEN_HTTPS_CERT_FILE": "DIR/cert.pem", "EDGE_LISTEN_HTTPS_KEY_FILE": "DIR/key.pem",
	"EDGE_LISTEN_DNS_LISTEN": "127.0.0.1:18053", "EDGE_LISTEN_DNS_NAMES": "ns1.example.org", "EDGE_LISTEN_DNS_TTL": "30s",
	"EDGE_LISTEN_DNS_LIMIT": "100", "EDGE_ADMIN_LISTEN": "127.0.0.1:19080", "EDGE_ADMIN_TOKEN_FILE": "DIR/token",
	"EDGE_ADVERTISE": "http://127.0.0.1:18080", "EDGE_ADVERTISE_CA_FILE": "DIR/cert.pem", "EDGE_ADDRESSES": "192.0.2.1",
	"EDGE_ORIGINS": "http://127.0.0.1:18000", "EDGE_ORIGIN_KEY_FILE": "DIR/gossip.key", "EDGE_CATALOGUE": "auto",
	"EDGE_CACHE_MEMORY": "64MiB", "EDGE_CACHE_MEMCACHED": "127.0.0.1:11211", "EDGE_GEO_DATABASE": "",
	"EDGE_GEO_ASN_DATABASE": "",
	"EDGE_GOSSIP_LISTEN":    "127.0.0.1:17946", "EDGE_GOSSIP_ADVERTISE": "127.0.0.1:17946",
	"EDGE_GOSSIP_JOIN":     "127.0.0.1:17947",
	"EDGE_GOSSIP_KEY_FILE": "DIR/gossip.key", "EDGE_GOSSIP_LABEL": "mirrornet", "EDGE_GOSSIP_ALLOW": "127.0.0.0/8",
	"EDGE_TRUSTED_PROXIES": "127.0.0.0/8", "EDGE_ACCESS_LOG": "true",

	"EDGE_ACCESS_LOG_FILE": "DIR/access.log", "EDGE_ACCESS_LOG_FORMAT": "combined", "EDGE_ADMIN_GUARD_READS": "true",
	"EDGE_CACHE_IGNORE_QUERY": "utm_*", "EDGE_CACHE_MAX_OBJECT": "8MiB", "EDGE_CACHE_PURGE_FROM": "",
	"EDGE_CACHE_SHIELD": "true", "EDGE_CACHE_SHIELD_DETOUR": "300ms", "EDGE_CACHE_WARM_BANDWIDTH": "8MiB",
	"EDGE_CACHE_WARM_TIME": "5s", "EDGE_LISTEN_HTTP3": "true", "EDGE_LISTEN_HTTP3_PORT": "443",
	"EDGE_LISTEN_HTTPS_ACME_CA_FILE": "", "EDGE_LISTEN_HTTPS_ACME_DIRECTORY": "", "EDGE_LISTEN_HTTPS_ACME_EMAIL": "",
	"EDGE_LISTEN_HTTPS_ACME_EAB_KEY_FILE": "", "EDGE_LISTEN_HTTPS_ACME_EAB_KEY_ID": "",
	"EDGE_LISTEN_PROXY_PROTOCOL": "127.0.0.0/8", "EDGE_TIMEOUTS_ANSWER": "20s", "EDGE_TIMEOUTS_BODY": "20s",
	"EDGE_TIMEOUTS_CONNECT": "2s", "EDGE_TIMEOUTS_UNSAFE_ANSWER": "40s", "EDGE_TRACING_HEADERS_FILE": "DIR/headers",
	"EDGE_TRACING_ENDPOINT": "http://127.0.0.1:14318", "EDGE_TRACING_SAMPLE_RATIO": "0.5",
	"EDGE_TRACING_TRUSTED": "127.0.0.0/8",

	"EDGE_CACHE_DISK": "DIR/cache", "EDGE_CACHE_DISK_SIZE": "64MiB", "EDGE_CACHE_SPILL": "1GiB",
	"EDGE_DATASETS": "grch37=http://127.0.0.1:18001", "EDGE_FAST_PATH": "false", "EDGE_GEO_UPDATE": "",
	"EDGE_GOSSIP_LEAVE_AT_STOP": "true", "EDGE_INVITE_LISTEN": "127.0.0.1:17948", "EDGE_LIMITS_COUNT": "misses",
	"EDGE_LIMITS_EXEMPT": "127.0.0.0/8", "EDGE_LIMITS_PER_HOUR": "55000", "EDGE_LIMITS_PER_SECOND": "15",
	"EDGE_LIMITS_TAKE_TURNS": "false", "EDGE_LISTEN_HTTPS_ACME_PROFILE": "", "EDGE_OPERATOR_KEY_FILE": "",
	"EDGE_OPERATOR_PUBLIC_KEY_FILE": "", "EDGE_TIMEOUTS_SEND": "40s", "EDGE_TIMEOUTS_TAKEOVER": "10m",
}

// settingCounts is the number of settings of each released commit. testdata has an edge.yaml for each.
var settingCounts = map[string]int{"7a028b2": 32, "fe82b11": 58, "4f7cb88": 76, "353cd15": 76}

// TestSettings checks that every released setting is accepted as a flag, as a variable and in edge.yaml.
func TestSettings(t *testing.T) { eachRelease(t, compareSettings) }

func compareSettings(t *testing.T, before, now version) {
	var known []string
	for _, c := range commands(t, before.edge, "serve") {
		known = append(known, c.env...)
	}
	dir := settingsFolder(t, before.source)
	var names []string
	values := map[string]string{}
	for _, name := range known {
		if name == "EDGE_CONFIG" {
			continue
		}
		value, ok := releasedSettings[name]
		if !ok {
			t.Fatalf("the released version has a setting %s, which this test lacks", name)
		}
		names = append(names, name)
		values[name] = strings.ReplaceAll(value, "DIR", dir)
	}
	if len(names) != settingCounts[before.commit] {
		t.Fatalf("the released version names %d settings in its help text, want %d", len(names),
			settingCounts[before.commit])
	}
	var flags, variables []string
	for _, name := range names {
		flag := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, "EDGE_"), "_", "-"))
		flags = append(flags, "--"+flag+"="+values[name])
		variables = append(variables, name+"="+values[name])
	}
	file := filepath.Join(dir, "edge.yaml")
	text, err := os.ReadFile(filepath.Join("testdata", "edge-"+before.commit+".yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, text, 0o644); err != nil {
		t.Fatal(err)
	}
	for _, form := range []struct {
		name      string
		args, env []string
	}{
		{"flags", flags, nil},
		{"variables", nil, variables},
		{"edge.yaml", []string{"--config", file}, nil},
	} {
		for _, program := range []struct{ name, path string }{{"the released edge", before.edge}, {"this edge", now.edge}} {
			c := exec.Command(program.path, append([]string{"check"}, form.args...)...)
			c.Env = slices.Concat(os.Environ(), form.env)
			if out, err := c.CombinedOutput(); err != nil {
				t.Errorf("%s refuses the released settings as %s: %v\n%s", program.name, form.name, err, out)
			}
		}
	}
}

// settingsFolder makes the files that the settings name.
func settingsFolder(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "regions"), os.DirFS(filepath.Join(source, "regions"))); err != nil {
		t.Fatal(err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		DNSNames:              []string{"asia.ensembl.org", "rest.ensembl.org", "www.ensembl.org"},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().Add(time.Hour),
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{
		"cert.pem":   pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		"key.pem":    pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: private}),
		"gossip.key": []byte("ESovTppOyqmrtlpCOVxlNLiShXVV7QhQO6ZiLCWV7tc=\n"),
		"headers":    []byte("X-Team: genomes\n"),
		"token":      []byte("a long text of a test\n"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}
