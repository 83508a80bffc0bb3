package compat_test

import (
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
)

// TestFilesWaitForUpgrade declares a dataset of files. That is refused until the released node is upgraded.
func TestFilesWaitForUpgrade(t *testing.T) { oneRelease(t, "0.6.0", addFiles) }

func addFiles(t *testing.T, before, now version) {
	all := newMembers(t, freeAddress(t), "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]

	europe.run(now, "keys", "operator")
	for _, name := range []string{"operator.key", "operator.pub"} {
		asia.put(name, europe.read(name))
		useast.put(name, europe.read(name))
	}
	europe.startPublished(now, freeAddress(t))
	europe.stop, asia.stop, useast.stop = europe.startEdge(now), asia.startEdge(now), useast.startEdge(before)
	wantMembers(t, all)

	site := "\ndatasets: {ftp: {kind: files, origins: [http://" + freeAddress(t) + "]}}\n"
	for _, from := range []*member{europe, useast} {
		from.putRegions("next", "Unchanged")
		from.put("next/network.yaml", from.read("next/network.yaml")+site)

		_, err := from.command(now, "regions", "apply", "next", "--yes")
		if err == nil || !strings.Contains(err.Error(), "node useast-1") || from.status().Applied != "" {
			t.Fatalf("%s does not refuse in the name of useast-1: %v", from.name, err)
		}
	}

	useast.replace(now)
	mirrortest.Within(t, time.Minute, "all nodes confirm the site", func() error {
		_, err := europe.command(now, "regions", "apply", "next", "--yes")
		return err
	})
}
