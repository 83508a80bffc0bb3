package runcmd

import (
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func block(kind, name string) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: []byte(name)}))
}

func certificate(name string) string { return block("CERTIFICATE", name) }

// variablesFor returns the command's variables for those of a user.
func variablesFor(t *testing.T, user map[string]string) map[string]string {
	getenv := func(name string) string { return user[name] }
	list, err := readSettings(getenv, io.Discard).variables(t.TempDir(), "http://run:secret@proxy",
		[]byte(certificate("ours")))
	must(t, err)

	all := map[string]string{}
	for _, variable := range list {
		name, value, _ := strings.Cut(variable, "=")
		all[name] = value
	}
	return all
}

func read(t *testing.T, path string) string {
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

func TestUsersAuthoritiesStay(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("folder", 0o700))

	for _, name := range []string{"file", "folder/a", "curl", "requests", "node", "wget"} {
		text := "\uFEFF" + certificate(name) + block("PRIVATE KEY", name)
		must(t, os.WriteFile(name, []byte(strings.ReplaceAll(text, "\n", "\r\n")), 0o600))
	}
	must(t, os.WriteFile(".wgetrc", []byte("tries = 1\r\nCA-Certificate = ~/wget"), 0o600))

	own := map[string]string{"HOME": ".", "SSL_CERT_FILE": "file", "SSL_CERT_DIR": "missing:folder",
		"CURL_CA_BUNDLE": "curl", "REQUESTS_CA_BUNDLE": "requests", "NODE_EXTRA_CA_CERTS": "node"}

	for _, test := range []struct {
		user       map[string]string
		variable   string
		withSystem bool
		want       string
	}{
		{own, "SSL_CERT_FILE", false, "file folder/a"},
		{own, "CURL_CA_BUNDLE", false, "curl"},
		{own, "REQUESTS_CA_BUNDLE", false, "requests"},
		{own, "NODE_EXTRA_CA_CERTS", false, "node"},
		{map[string]string{"NIX_SSL_CERT_FILE": "file"}, "NIX_SSL_CERT_FILE", false, "file"},
		{nil, "SSL_CERT_FILE", true, ""},
		{nil, "HTTPLIB2_CA_CERTS", true, ""},
		{nil, "PERL_LWP_SSL_CA_FILE", true, ""},
		{map[string]string{"HTTPLIB2_CA_CERTS": "file"}, "HTTPLIB2_CA_CERTS", false, "file"},
		{map[string]string{"HTTPS_CA_FILE": "file"}, "PERL_LWP_SSL_CA_FILE", false, "file"},
		{map[string]string{"SSL_CERT_DIR": "folder"}, "CURL_CA_BUNDLE", true, "folder/a"},
		{map[string]string{"CURL_CA_BUNDLE": "curl"}, "REQUESTS_CA_BUNDLE", false, "curl"},
		{map[string]string{"REQUESTS_CA_BUNDLE": "folder"}, "REQUESTS_CA_BUNDLE", false, "folder/a"},
	} {
		var want string
		if test.withSystem {
			want = bundleReader{}.system().text()
		}
		for name := range strings.FieldsSeq(test.want + " ours") {
			want += certificate(name)
		}

		if got := read(t, variablesFor(t, test.user)[test.variable]); got != want {
			t.Errorf("%v: %s holds %.300q, want %.300q", test.user, test.variable, got, want)
		}
	}

	wgetrc := read(t, variablesFor(t, own)["WGETRC"])
	theirs, path, _ := strings.Cut(wgetrc, "\nca_certificate = ")
	if theirs != read(t, ".wgetrc") || read(t, strings.TrimSpace(path)) != certificate("wget")+certificate("ours") {
		t.Errorf("wgetrc is %q; want the user's lines, and then a file with their authority and ours", wgetrc)
	}
}

func TestVariablesOfARun(t *testing.T) {
	user := map[string]string{"NO_PROXY": "lab,.ensembl.org", "BIOMART_CACHE": "shared", "R_PROFILE_USER": `a"b.R`}
	got := variablesFor(t, user)

	if got["NO_PROXY"] != "lab" {
		t.Errorf("NO_PROXY is %q, want lab", got["NO_PROXY"])
	}
	if cache := got["BIOMART_CACHE"]; cache == variablesFor(t, user)["BIOMART_CACHE"] {
		t.Errorf("two runs share the BIOMART_CACHE %s", cache)
	}
	if profile := read(t, got["R_PROFILE_USER"]); !strings.Contains(profile, `<- "a\"b.R"`) {
		t.Errorf("the profile does not name the user's own as a string:\n%s", profile)
	}

	files, err := filepath.Glob(filepath.Join(filepath.Dir(got["WGETRC"]), "*"))
	must(t, err)
	for _, path := range files {
		if text, _ := os.ReadFile(path); strings.Contains(string(text), "run:secret") {
			t.Errorf("%s holds the password", path)
		}
	}
}

func TestLogWaitsForTheCommand(t *testing.T) {
	var out strings.Builder
	log := &heldLog{out: &out}

	fmt.Fprintln(log, "start")
	log.hold()
	for range mostHeldLines + 2 {
		fmt.Fprintln(log, "held")
	}
	fmt.Fprintln(&out, "command")
	log.release()

	want := "start\ncommand\n" + strings.Repeat("held\n", mostHeldLines) +
		"warning: the log has more lines than these: 2\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func TestSystemWithoutAuthorities(t *testing.T) {
	usual := systemBundles
	systemBundles = nil
	t.Cleanup(func() { systemBundles = usual })

	var warnings strings.Builder
	readTrust(func(string) string { return "" }, "", &warnings)
	if !strings.Contains(warnings.String(), "set SSL_CERT_FILE") {
		t.Errorf("got the warnings %q, want one that names SSL_CERT_FILE", &warnings)
	}

	conda := t.TempDir()
	must(t, os.Mkdir(filepath.Join(conda, "ssl"), 0o700))
	must(t, os.WriteFile(filepath.Join(conda, "ssl", "cacert.pem"), []byte(certificate("conda")), 0o600))

	got := read(t, variablesFor(t, map[string]string{"CONDA_PREFIX": conda})["REQUESTS_CA_BUNDLE"])
	if want := certificate("conda") + certificate("ours"); got != want {
		t.Errorf("with conda, the bundle is %q, want %q", got, want)
	}
}
