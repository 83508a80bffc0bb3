package ctl

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"aead.dev/minisign"

	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

// smallManifest has databases of 1, 10, 100 and 1,000 bytes.
func smallManifest() []byte {
	database := func(owner, kind, alias string, size int) string {
		return fmt.Sprintf(`{"name":"%s_%s","owner":%[1]q,"kind":%[2]q,"fingerprint":"f","meta":{"species.alias":[%q]},`+
			`"file":{"size":%d,"sha256":"%064d","path":"databases/%[1]s_%[2]s.%016[5]d.sqlite"}}`, owner, kind, alias, size, 0)
	}

	text := fmt.Appendf(nil, "{\"version\":1,\n\"serial\":1,\"databases\":[%s,%s,%s,%s],\n",
		database("homo_sapiens", "core", "human", 1), database("homo_sapiens", "variation", "", 10),
		database("mus_musculus", "core", "mouse", 100), database("multi", "ontology", "", 1000))
	return fmt.Appendf(text, "\"crc32\":%d}\n", crc32.ChecksumIEEE(text))
}

func TestInviteChecksThePublication(t *testing.T) {
	key, secret, _ := minisign.GenerateKey(nil)
	_, foreign, _ := minisign.GenerateKey(nil)
	text, signature := smallManifest(), offerPath+manifest.SignatureName
	path := manifest.PublishedPath(text)
	sign := func(k minisign.PrivateKey) string {
		return string(minisign.SignWithComments(k, text, "file:"+path, ""))
	}

	for _, c := range []struct{ species, changed, content, want string }{
		{"Human homo_sapiens", "", "", "[homo_sapiens] [] " + key.String() + " 1011}"},
		{"mouse human", "", "", "[mus_musculus homo_sapiens] [] " + key.String() + " 1111}"},
		{"human yeti", "", "", `no species "yeti"`},
		{"human", apispec.WellKnown, "{}", "unpublished"},
		{"human", apispec.WellKnown, `{"published":{"key":"AB"}}`, `signed by the key "AB"`},
		{"human", signature, "", "--offer"},
		{"human", signature, sign(foreign), "has not signed"},
	} {
		files := map[string]string{signature: sign(secret), offerPath + path: string(text),
			apispec.WellKnown: fmt.Sprintf(`{"published":{"key":%q}}`, published.KeyID(key.ID()))}
		files[c.changed] = c.content

		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if files[r.URL.Path] == "" {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprint(w, files[r.URL.Path])
		}))

		flags := replicaFlags{species: strings.Fields(c.species), key: key}
		if got := fmt.Sprint(flags.checkAt(t.Context(), node.URL)); !strings.Contains(got, c.want) {
			t.Errorf("%s with %s = %q: got %s, want %s", c.species, c.changed, c.content, got, c.want)
		}
		node.Close()
	}
}

func TestInviteCountsWhatArchivesAdd(t *testing.T) {
	key, secret, _ := minisign.GenerateKey(nil)
	files := map[string]string{apispec.WellKnown: fmt.Sprintf(`{"published":{"key":%q}}`, published.KeyID(key.ID()))}

	publish := func(at string, m *manifest.Manifest, fields string) {
		text, _ := manifest.Encode(m)
		files[at+manifest.Name] = string(text)
		files[at+manifest.SignatureName] = string(minisign.SignWithComments(secret, text, "serial:1\t"+fields+"hashed", ""))
	}

	// The archive has another human core database, and shares the rest.
	m, _ := manifest.Decode(smallManifest())
	publish(offerPath, m, "archive:old=00\t")
	sum := strings.Repeat("1", 64)
	m.Databases[0].File = manifest.File{Path: manifest.DatabasePath("homo_sapiens_core", sum), Size: 5, SHA256: sum}
	publish(offerPath+manifest.ArchivePath("old"), m, "")

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, files[r.URL.Path])
	}))
	defer node.Close()

	for name, want := range map[string]int64{"all": 1016, "old": 1016, "later": 1011} {
		flags := replicaFlags{species: []string{"human"}, archives: []string{name}, key: key}
		got, err := flags.checkAt(t.Context(), node.URL)

		if err != nil || got.Bytes != want || !strings.Contains(got.joinFlags(), " --archives "+name+" ") {
			t.Errorf("--archives %s: got %+v and %v, want %d bytes", name, got, err, want)
		}
	}
}

func TestJoinWithAReplica(t *testing.T) {
	key, _, _ := minisign.GenerateKey(nil)
	const valid = "--catalogue auto --replica human,mouse --public-key KEY"

	for _, c := range []struct{ flags, output, origins string }{
		{valid, "origin serve --listen 127.0.0.1:8000 --follow http://127.0.0.1:8080/data/",
			"[http://origin.test http://127.0.0.1:8000]"},
		{valid + " --replica-listen :81", "--species human,mouse --public-key " + key.String(),
			"[http://origin.test http://127.0.0.1:81]"},
		{valid + " --archives e114,e115", "--species human,mouse --archives e114,e115 --public-key ",
			"[http://origin.test http://127.0.0.1:8000]"},
		{valid + " --archives $HOME", "cannot name an archive", "[]"},
		{valid + " --replica-listen 81", "write an address", "[]"},
		{valid + " --origins http://localhost:8000", "--replica-listen", "[]"},
		{valid + " --replica $HOME", "no name of a species", "[]"},
		{"--replica human --public-key KEY", "catalogue: none", "[]"},
		{"--replica human --public-key missing", "neither a public key", "[]"},
		{"--replica human", "needs both", "[]"},
		{"--public-key KEY", "needs both", "[]"},
	} {
		issued, err := startInviting(t, signingInviter{}).Issue(invite.Request{Region: "europe", For: time.Hour})
		if err != nil {
			t.Fatal(err)
		}

		dir, flags := t.TempDir(), strings.Replace(c.flags, "KEY", key.String(), 1)
		args := strings.Fields("join - --skip-port-check --cache-memcached none " + flags)
		out := execute(issued.Token, append(args, "--dir", dir)...)

		cfg, _, _ := checkSettings(filepath.Join(dir, "edge.yaml"), nil)
		if fmt.Sprint(cfg.Origins) != c.origins || !strings.Contains(out, c.output) {
			t.Errorf("%s: the origins are %v, want %s and %q:\n%s", c.flags, cfg.Origins, c.origins, c.output, out)
		}
	}
}

func TestInstalledOriginMustBeFreeForAReplica(t *testing.T) {
	for text, want := range map[string]string{
		"": "127.0.0.1:8000",
		"ORIGIN_FLAGS=\"--listen :81\"\r\n #ORIGIN_FLAGS=\"--listen :82 --db x/\"\r\n": ":81",
		"ORIGIN_FLAGS='--bandwidth 1MB \\\n--listen=:83 --kinds core'":                 ":83",
		`ORIGIN_FLAGS="--listen :81 --db ensembl/"`:                                    "",
		"ORIGIN_FLAGS=--upstream=http://other.test":                                    "",
		"ORIGIN_FLAGS=--sample":                                                        "",
		"ORIGIN_FLAGS=--offline":                                                       "",
	} {
		file := filepath.Join(t.TempDir(), originSettingsFile)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		if got, err := installedOriginAddress(file); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and %v, want %q", text, got, err, want)
		}
	}
}
