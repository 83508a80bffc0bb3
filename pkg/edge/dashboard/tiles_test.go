package dashboard

import (
	"os/exec"
	"testing"
)

func TestTiles(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}

	script := exec.Command(program, "testdata/tiles.mjs")
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
