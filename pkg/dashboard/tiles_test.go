package dashboard

import (
	"os/exec"
	"testing"
)

func TestTiles(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js (Debian, Ubuntu: apt-get install nodejs): %v", err)
	}

	// The flag makes Node.js load .js files as modules.
	script := exec.Command(program, "--experimental-default-type=module", "--no-warnings", "testdata/tiles.mjs")
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
