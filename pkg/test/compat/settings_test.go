package compat_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"
)

// settingExamples has a valid value for each setting, by its variable. With testdata/edge.yaml, it supplies the values
// for the next release's data.
var settingExamples = map[string]string{
	"EDGE_NODE": "asia-1", "EDGE_REGION": "asia", "EDGE_REGIONS": "regions", "EDGE_STATE": "state",
	"EDGE_LISTEN_HTTP": "127.0.0.1:18080", "EDGE_LISTEN_HTTPS_LISTEN": "127.0.0.1:18443",
	"EDGE_LISTEN_HTTPS_CERT_FILE": "cert.pem", "EDGE_LISTEN_HTTPS_KEY_FILE": "key.pem",
	"EDGE_LISTEN_DNS_LISTEN": "127.0.0.1:18053", "EDGE_LISTEN_DNS_NAMES": "ns1.example.org",
	"EDGE_LISTEN_DNS_TTL": "30s", "EDGE_LISTEN_DNS_LIMIT": "100",
	"EDGE_ADMIN_LISTEN": "127.0.0.1:19080", "EDGE_ADMIN_TOKEN_FILE": "token",
	"EDGE_ADVERTISE": "http://127.0.0.1:18080", "EDGE_ADVERTISE_CA_FILE": "cert.pem", "EDGE_ADDRESSES": "192.0.2.1",
	"EDGE_ORIGINS": "http://127.0.0.1:18000", "EDGE_ORIGIN_KEY_FILE": "gossip.key", "EDGE_CATALOGUE": "auto",
	"EDGE_CACHE_MEMORY": "64MiB", "EDGE_CACHE_MEMCACHED": "127.0.0.1:11211", "EDGE_GEO_DATABASE": "",
	"EDGE_GEO_ASN_DATABASE": "",
	"EDGE_REPLICAS":         "http://127.0.0.1:18002",
	"EDGE_GOSSIP_LISTEN":    "127.0.0.1:17946", "EDGE_GOSSIP_ADVERTISE": "127.0.0.1:17946",
	"EDGE_GOSSIP_JOIN":     "127.0.0.1:17947",
	"EDGE_GOSSIP_KEY_FILE": "gossip.key", "EDGE_GOSSIP_LABEL": "mirrornet", "EDGE_GOSSIP_ALLOW": "127.0.0.0/8",
	"EDGE_TRUSTED_PROXIES": "127.0.0.0/8", "EDGE_ACCESS_LOG": "true",

	"EDGE_ACCESS_LOG_FILE": "access.log", "EDGE_ACCESS_LOG_FORMAT": "combined", "EDGE_ADMIN_GUARD_READS": "true",
	"EDGE_CACHE_IGNORE_QUERY": "utm_*", "EDGE_CACHE_MAX_OBJECT": "8MiB", "EDGE_CACHE_PURGE_FROM": "",
	"EDGE_CACHE_REFUSE_INCOMPLETE_FILES": "true", "EDGE_LISTEN_BBR": "false",
	"EDGE_FILES": "", "EDGE_CACHE_FILES_SIZE": "64MiB", "EDGE_CACHE_FILES_CONNECTIONS": "4",
	"EDGE_CACHE_FILES_SITE_CONNECTIONS": "10",

	"EDGE_CACHE_SHIELD": "true", "EDGE_CACHE_SHIELD_DETOUR": "300ms", "EDGE_CACHE_WARM_BANDWIDTH": "8MiB",
	"EDGE_CACHE_WARM_TIME": "5s", "EDGE_LISTEN_HTTP3": "true", "EDGE_LISTEN_HTTP3_PORT": "443",
	"EDGE_LISTEN_HTTPS_ACME_CA_FILE": "", "EDGE_LISTEN_HTTPS_ACME_DIRECTORY": "", "EDGE_LISTEN_HTTPS_ACME_EMAIL": "",
	"EDGE_LISTEN_HTTPS_ACME_EAB_KEY_FILE": "", "EDGE_LISTEN_HTTPS_ACME_EAB_KEY_ID": "",
	"EDGE_LISTEN_PROXY_PROTOCOL": "127.0.0.0/8", "EDGE_TIMEOUTS_ANSWER": "20s", "EDGE_TIMEOUTS_BODY": "20s",
	"EDGE_TIMEOUTS_CONNECT": "2s", "EDGE_TIMEOUTS_UNSAFE_ANSWER": "40s", "EDGE_TRACING_HEADERS_FILE": "headers",
	"EDGE_TRACING_ENDPOINT": "http://127.0.0.1:14318", "EDGE_TRACING_SAMPLE_RATIO": "0.5",
	"EDGE_TRACING_TRUSTED": "127.0.0.0/8",

	"EDGE_CACHE_DISK": "cache", "EDGE_CACHE_DISK_SIZE": "64MiB", "EDGE_CACHE_SPILL": "1GiB",
	"EDGE_DATASETS": "grch37=http://127.0.0.1:18001", "EDGE_FAST_PATH": "false", "EDGE_GEO_UPDATE": "",
	"EDGE_GOSSIP_LEAVE_AT_STOP": "true", "EDGE_INVITE_LISTEN": "127.0.0.1:17948", "EDGE_LIMITS_COUNT": "misses",
	"EDGE_LIMITS_EXEMPT": "127.0.0.0/8", "EDGE_LIMITS_PER_HOUR": "55000", "EDGE_LIMITS_PER_SECOND": "15",
	"EDGE_LIMITS_TAKE_TURNS": "false", "EDGE_LISTEN_HTTPS_ACME_PROFILE": "", "EDGE_OPERATOR_KEY_FILE": "",
	"EDGE_OPERATOR_PUBLIC_KEY_FILE": "", "EDGE_TIMEOUTS_SEND": "40s", "EDGE_TIMEOUTS_TAKEOVER": "10m",
}

// hiddenSettings are missing from the help. The listings have them from earlier releases.
var hiddenSettings = []string{"EDGE_FAST_PATH", "EDGE_LIMITS_TAKE_TURNS", "EDGE_CACHE_WARM_BANDWIDTH"}

// TestSettings checks that every released setting is accepted as a flag, as a variable and in edge.yaml, together with
// the released region files.
func TestSettings(t *testing.T) { eachStored(t, firstRelease, checkSettings) }

func checkSettings(t *testing.T, r release, reader version) {
	m := newMachine(t)
	m.unpack(r, regionsArchive)
	m.putSecrets()

	m.put("released.yaml", r.read(t, "edge.yaml"))
	m.execute(reader.edge, "check", "--config", "released.yaml")

	settings := r.listedBefore(t, settingsFile)
	settings.addText(r.read(t, settingsFile))

	args := []string{"check"}
	for _, setting := range settings.sorted() {
		name, value, _ := strings.Cut(strings.TrimPrefix(setting, "EDGE_"), "=")
		args = append(args, "--"+strings.ToLower(strings.ReplaceAll(name, "_", "-"))+"="+value)
	}
	m.execute(reader.edge, args...)

	m.env = settings.sorted()
	m.execute(reader.edge, "check")
}

func writeSettings(t *testing.T, v version) {
	v.writeListing(t, settingsFile, listSettings(t, v), v.listedBefore(t, settingsFile))
	(&machine{t: t, dir: v.source}).pack(v.release, regionsArchive, "regions")

	if _, err := os.Stat(v.path("edge.yaml")); err != nil {
		v.write(t, "edge.yaml", readFile(t, "testdata/edge.yaml"))
	}
	checkSettings(t, v.release, v)
}

// listSettings returns the variables in the help of edge serve, each with a valid value.
func listSettings(t *testing.T, v version) listing {
	help, err := v.help(t, "edge serve")
	must(t, err)

	lines := listing{}
	for name, f := range shownFlags(help) {
		if value, ok := settingExamples[f.variable]; ok {
			lines.add("%s=%s", f.variable, value)
		} else if name != "--config" && name != "--debug" {
			t.Errorf("edge serve %s has the variable %q; add that to settingExamples", name, f.variable)
		}
	}
	return lines
}

// TestSettingsHaveExamples checks that this version's settings can be listed once it is released.
func TestSettingsHaveExamples(t *testing.T) {
	t.Parallel()

	var file map[string]any
	must(t, yaml.Load([]byte(readFile(t, "testdata/edge.yaml")), &file))

	keys := listing{"EDGE.listen.https.cert_file": true, "EDGE.listen.https.key_file": true} // they exclude acme
	keys.addFields("EDGE", file)
	inFile := listing{}
	for key := range keys {
		inFile[strings.ToUpper(strings.ReplaceAll(key, ".", "_"))] = true
	}

	inHelp := listSettings(t, current(t))
	for name, value := range settingExamples {
		if got, want := inHelp[name+"="+value], !slices.Contains(hiddenSettings, name); got != want {
			t.Errorf("edge serve --help-all names %s: got %t, want %t", name, got, want)
		}
		if !inFile[name] {
			t.Errorf("testdata/edge.yaml lacks the setting of %s; add it", name)
		}
	}
}

// putSecrets makes the files that the settings name.
func (m *machine) putSecrets() {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(m.t, err)
	private, err := x509.MarshalECPrivateKey(key)
	must(m.t, err)

	template := &x509.Certificate{
		SerialNumber:          big.NewInt(1),
		DNSNames:              []string{"asia.ensembl.org", "rest.ensembl.org", "www.ensembl.org"},
		NotBefore:             time.Now().Add(-time.Hour),
		NotAfter:              time.Now().AddDate(1, 0, 0),
		IsCA:                  true,
		BasicConstraintsValid: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(m.t, err)

	m.put("cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	m.put("key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: private})))
	m.put("gossip.key", "ESovTppOyqmrtlpCOVxlNLiShXVV7QhQO6ZiLCWV7tc=\n")
	m.put("headers", "X-Team: genomes\n")
	m.put("token", "a long text of a test\n")
}
