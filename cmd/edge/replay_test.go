package main

import (
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

// Two folders and a log are enough, so replay works in a repository without edge.yaml.
func TestReplayFolders(t *testing.T) {
	parallelWithoutDetector(t)
	folder := func(networks string) string {
		dir := t.TempDir()
		edgefiles.WriteFile(t, filepath.Join(dir, "network.yaml"), []byte("canonical: [http://rest.test]\nhome: asia\n"))
		edgefiles.WriteFile(t, filepath.Join(dir, "asia.yaml"),
			[]byte("url: http://asia.test\nlocation: {lat: 1.35, lon: 103.8}\n"))
		edgefiles.WriteFile(t, filepath.Join(dir, "europe.yaml"),
			[]byte("url: http://europe.test\nlocation: {lat: 52.2, lon: 0.1}\nserves: {networks: ["+networks+"]}\n"))
		return dir
	}
	before, after := folder(""), folder("192.0.2.0/24")
	log := filepath.Join(t.TempDir(), "access.log")
	edgefiles.WriteFile(t, log,
		[]byte(
			`{"time":"2026-11-25T17:13:45Z","level":"INFO","msg":"request","client":"192.0.2.7","method":"GET","host":"rest.test","target":"/x","status":200,"action":"serve"}`+"\n"))
	var out, stderr strings.Builder
	code := runPatiently([]string{"regions", "replay", "--regions", before, "--to", after, "--log", log}, &out, &stderr)
	if code != 0 || !strings.Contains(out.String(), "asia  europe  1") ||
		!strings.Contains(out.String(), "1 request of 1 client") {
		t.Errorf("exit %d\n%s%s", code, &out, &stderr)
	}
	out.Reset()
	stderr.Reset()
	noNode := []string{"regions", "replay", "--admin-listen=", "--to", after, "--log", log}
	if code := runPatiently(noNode, &out, &stderr); code != 78 || !strings.Contains(stderr.String(), "regions: ") {
		t.Errorf("without --regions: exit %d\n%s%s", code, &out, &stderr)
	}
}
