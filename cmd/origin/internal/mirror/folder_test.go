package mirror

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The folder of an accepted --upstream opens again. An error names the damaged file.
func FuzzMirrorFile(f *testing.F) {
	f.Add("HTTPS://Rest.Example.org:443/a/", `{"version":1,"upstream":"http://a","release":{}}`)
	f.Add("http://:80", `{"version":2}`)

	dir := f.TempDir()
	open := func(t *testing.T, text []byte) (*cacheFolder, error) {
		if err := os.WriteFile(filepath.Join(dir, mirrorFile), text, 0o644); err != nil {
			t.Fatal(err)
		}

		folder := &cacheFolder{dir: dir}
		return folder, folder.read()
	}

	f.Fuzz(func(t *testing.T, flag, text string) {
		_, err := open(t, []byte(text))
		if err != nil && !strings.Contains(err.Error(), mirrorFile) {
			t.Errorf("the error names no file: %v", err)
		}

		server, err := ParseURL(flag)
		if err != nil {
			return
		}

		saved, _ := json.Marshal(mirrorRecord{Version: mirrorVersion, Upstream: server.String()})
		folder, err := open(t, saved)
		if err != nil || identity(folder.server) != identity(server) {
			t.Errorf("%s opens as %v, %v", saved, folder.server, err)
		}
	})
}
