package main

import (
	"errors"
	"strings"
	"testing"
)

func TestUnlocatedClientsAreReported(t *testing.T) {
	parallelWithoutDetector(t)
	n := newFleet(t).start(t, "europe", twoRegionFiles)
	admin, public := n.config.Admin, n.config.HTTP

	for range 200 {
		resp, err := oneShot.Head("http://" + public + "/thing")
		must(t, err)
		resp.Body.Close()
	}

	const cause = "unlocated, because the node has no GeoIP database"
	n.eventually("the warning", func() error {
		return errors.Join(
			contains(n.get(admin, "/status.json"), cause),
			contains(n.get(admin, "/network"), cause),
			contains(n.get(admin, "/metrics"), "mirrornet_clients_unlocated 1"),
			contains(n.get(public, "/-/network"), "requests to europe-1 are unlocated"),
		)
	})

	for _, path := range []string{"/-/network", "/-/status.json"} {
		if text := n.get(public, path); strings.Contains(text, "unlocated, because") {
			t.Errorf("the public %s names the cause, want it only on the admin listener:\n%s", path, text)
		}
	}
}
