package main

import (
	"net/http"
	"strings"
	"testing"
)

func TestBlocks(t *testing.T) {
	parallel(t)
	const network = "203.0.113.0/24"

	statusAt := func(n *testNode) string {
		r, _ := http.NewRequest(http.MethodPut, "http://"+n.config.HTTP+"/thing", nil)
		r.Header.Set("X-Forwarded-For", "203.0.113.7")
		resp, err := oneShot.Do(r)
		if err != nil {
			return err.Error()
		}
		resp.Body.Close()
		return resp.Status
	}

	f := newFleet(t)
	europe := f.start(t, "europe", twoRegionFiles)
	must(t, contains(europe.command("block", network), "needs a duration"))
	must(t, contains(europe.command("block", network, "--for", "8d"), "between 1m and 7d"))
	must(t, contains(europe.command("block", "127.0.0.0/24", "--for", "1h"), "holds a trusted proxy"))
	must(t, contains(europe.command("block", network, "--for", "2h", "--why", "harvesting"), "1 of 1 node"))

	// The block outlasts a restart, and reaches a node that joins later.
	restartTogether(europe)
	asia := f.start(t, "asia", twoRegionFiles)
	awaitRegions("asia serving, europe serving", europe, asia)

	for _, n := range []*testNode{europe, asia} {
		n.expectOutput("harvesting", "block")
		must(t, contains(statusAt(n), "429"))

		withoutToken := n.get(n.config.HTTP, "/-/status.json") + n.get(n.config.Admin, "/network") +
			n.get(n.config.Admin, "/status.json") + n.get(n.config.Admin, "/metrics") + n.get(n.config.Admin, "/blocks/list")
		must(t, contains(withoutToken, "(1 block)"))
		if strings.Contains(withoutToken, network) || strings.Contains(withoutToken, "harvesting") {
			t.Errorf("%s names the block to a reader without the token", n.config.Node)
		}
	}

	// A change of a narrower block does not free its clients, and names the block that holds them.
	must(t, contains(europe.command("unblock", "203.0.113.7"), network))
	must(t, contains(europe.command("block", "203.0.113.7", "--for", "1h", "--per-second", "5"), network))
	must(t, contains(europe.command("unblock", "203.0.113.7"), network))
	must(t, contains(statusAt(europe), "429"))

	must(t, contains(europe.command("block", "--agent", "harvest", "--for", "1h"), network))
	if got := europe.command("block", "198.51.100.0/24", "--for", "1h"); strings.Contains(got, network) {
		t.Errorf("the block of a separate network names %s: %s", network, got)
	}

	// Any node ends it.
	must(t, contains(asia.command("unblock", network), "of 2 nodes"))
	europe.await("200 OK", func() string { return statusAt(europe) })
}
