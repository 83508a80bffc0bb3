package clients

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/editedsample"
)

const (
	pinnedPrefix  = "/datasets/pinned"
	pinnedRelease = 110
)

// pinnedGenome writes the data of the dataset that make run calls pinned.
func pinnedGenome(t *testing.T) string {
	return editedsample.File(t, editedsample.SetRelease(pinnedRelease), editedsample.MarkGenes("the paper"))
}

// testPyEnsemblRest runs pyEnsemblRest on a pinned dataset. Only its base URL is changed.
func testPyEnsemblRest(t *testing.T, n *e2e.Network) {
	if out, err := exec.Command("python3", "-c", "import pyensemblrest").CombinedOutput(); err != nil {
		t.Skipf("pyEnsemblRest is not installed (pip install pyensemblrest): %v %s", err, lastLine(out))
	}

	const want = "gene gene of the paper 4\n" +
		"symbol gene of the paper\n" +
		"batch gene of the paper None\n" +
		"overlap gene of the paper\n" +
		"release [110]\n" +
		"vep missense_variant\n" +
		"protein >ENSP00000288602.1\n" +
		"error 400 True\n"

	byPrefix, byHostname := named(t, n, "asia.localhost"), named(t, n, "pinned.rest.localhost")
	for name, base := range map[string]struct {
		host host
		path string
	}{"prefix": {byPrefix, pinnedPrefix}, "hostname": {byHostname, ""}} {
		t.Run(name, func(t *testing.T) {
			if base.path == "" && base.host.address == fmt.Sprintf("127.0.0.1:%d", n.Port(asia)) {
				t.Skip("the dataset's hostname does not resolve")
			}

			url := "http://" + base.host.address + base.path
			if got := run(t, base.host.command("python3", filepath.Join("testdata", "pinned.py"), url)); got != want {
				t.Errorf("printed:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}
