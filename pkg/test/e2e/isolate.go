package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// isolatedVariable is set only inside the namespaces.
const isolatedVariable = "MIRRORNET_ISOLATED"

// Isolate runs the calling test again in a network namespace whose only interface is loopback, with these further IPv4
// addresses. The programs take them for other machines. It returns true in that inner run, and all processes end with
// it. The inner run cannot download modules, so build the programs first.
func Isolate(t *testing.T, addresses ...string) (isInside bool) {
	if os.Getenv(isolatedVariable) != "" {
		return true
	}

	setup := "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; "
	for _, address := range addresses {
		setup += "ip address add " + address + "/32 dev lo; "
	}

	// The shell stays, because the first process must reap those that lose their parent in a restart.
	isolated := func(args ...string) *exec.Cmd {
		unshare := []string{"--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child",
			"sh", "-ec", setup + `"$@"; exit`, "sh"}
		return exec.CommandContext(t.Context(), "unshare", append(unshare, args...)...)
	}

	out, err := isolated("true").CombinedOutput()
	if err != nil {
		t.Skipf("needs Linux namespaces, unshare and ip: %v %s", err, out)
	}

	selection := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	inner := isolated(os.Args[0], "-test.run="+selection, "-test.v", "-test.timeout=15m",
		fmt.Sprint("-test.short=", testing.Short()))
	inner.Env = append(os.Environ(), isolatedVariable+"=1")

	out, err = inner.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Error(err)
	}
	return false
}
