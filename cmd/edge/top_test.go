package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

func TestTop(t *testing.T) {
	parallel(t)
	f := newFleet(t)
	europe, asia := f.start(t, "europe", twoRegionFiles), f.prepare(t, "asia", twoRegionFiles)
	asia.config.TokenFile = filepath.Join(t.TempDir(), "token") // which the commands do not know
	edgefiles.WriteFile(t, asia.config.TokenFile, []byte("the token of asia"))
	asia.run()
	awaitRegions("asia serving, europe serving", europe, asia)

	for i, n := range []*testNode{europe, asia} {
		r, err := http.NewRequest("GET", fmt.Sprintf("http://%s/private%d?redirect=no", n.config.HTTP, i), nil)
		must(t, err)
		r.Header.Set("X-Forwarded-For", fmt.Sprint("203.0.113.", 1+200*i))
		r.Header.Set("User-Agent", "Bob's harvest")

		for range 3 { // a miss and two hits
			resp, err := oneShot.Do(r)
			must(t, err)
			resp.Body.Close()
		}
	}

	europe.expectOutput("on 2 of 2 nodes", "top")
	europe.eventually("the network's row", func() error {
		cells := strings.Join(strings.Fields(europe.command("top")), " ")
		return contains(cells, `203.0.113.0/24 2 2 0 100% - 'Bob'\''s harvest'`)
	})
	europe.expectOutput(`"name": "203.0.113.0/24"`, "top", "--output", "json")

	europe.command("block", "203.0.0.0/16", "--for", "1h")
	europe.command("block", "--agent", "HARVEST", "--for", "1h", "--per-second", "5")
	europe.expectOutput("harvest'  (blocked)", "top")
	europe.expectOutput("100%  (limited)", "top")

	asia.expectOutput("requires a token", "top")
	for _, path := range []string{"/top", "/metrics", "/status.json"} {
		if strings.Contains(asia.get(asia.config.Admin, path), "203.0.113") {
			t.Errorf("%s names a client without the token", path)
		}
	}

	stopTogether(asia)
	europe.expectOutput("exit 1: Cache misses of the last minute, on 1 of 2 nodes\nasia-1 is not counted", "top")
}

// A crawler's name follows a browser's text, and the operator copies its row.
func TestBlockOfALongAgentSparesBrowsers(t *testing.T) {
	parallel(t)
	const (
		chrome = "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) " +
			"Chrome/131.0.0.0 Safari/537.36"
		crawler = chrome + " (compatible; Harvest/1.0; +https://example.org/harvest)"
	)

	f := newFleet(t)
	europe, asia := f.start(t, "europe", twoRegionFiles), f.start(t, "asia", twoRegionFiles)
	awaitRegions("asia serving, europe serving", europe, asia)

	misses := 0
	statusOf := func(agent string) string {
		misses++
		r, err := http.NewRequest("GET", fmt.Sprintf("http://%s/thing%d?redirect=no", asia.config.HTTP, misses), nil)
		must(t, err)
		r.Header.Set("X-Forwarded-For", "203.0.113.7")
		r.Header.Set("User-Agent", agent)

		resp, err := oneShot.Do(r)
		must(t, err)
		resp.Body.Close()
		return resp.Status
	}

	statusOf(crawler)
	europe.expectOutput("'"+crawler+"'", "top")
	must(t, contains(europe.command("block", "--agent", chrome+"…", "--for", "1h"), "has cut it"))

	europe.expectOutput("2 of 2 nodes", "block", "--agent", crawler, "--for", "1h")
	must(t, contains(statusOf(crawler), "429"))
	must(t, contains(statusOf(chrome), "200"))

	europe.command("unblock", "--agent", crawler)
	asia.await("200 OK", func() string { return statusOf(crawler) })
}
