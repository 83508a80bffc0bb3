package settings

import (
	"encoding/pem"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

func TestChangedFileNeedsRestart(t *testing.T) {
	authority := func() string {
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: edgefiles.NewAuthority(t).Cert.Raw}))
	}
	for path, contents := range map[string][2]string{
		"tracing.headers_file":           {"Token: old", "Token: new"},
		"listen.https.acme.eab_key_file": {"b2xk", "bmV3"},
		"listen.https.acme.ca_file":      {authority(), authority()},
		"advertise_ca_file":              {authority(), authority()},
	} {
		file := filepath.Join(t.TempDir(), "file")
		flags := map[string]string{strings.NewReplacer(".", "-", "_", "-").Replace(path): file}
		read := func(content string) Config {
			edgefiles.WriteFile(t, file, []byte(content))
			c, _ := Read("", func(string) (string, bool) { return "", false }, flags) // required settings are missing
			return c
		}
		first := read(contents[0])
		for i, want := range [][]string{nil, {path}} {
			if _, restart := first.Changes(read(contents[i])); !slices.Equal(restart, want) {
				t.Errorf("%s: %v need a restart, want %v", path, restart, want)
			}
		}
	}
}
