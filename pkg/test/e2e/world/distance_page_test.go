//go:build linux

package world

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// variedHuman is human chromosome 22 with known variants. It is a species of its own, because known variants would
// change the answers of /vep.
const variedHuman = "human_hg002"

// genePage makes the API calls that a first visit to a gene's page needs for its picture. The page itself and its
// scripts are left out, because only an edge serves them.
//
// Each line of testdata/gene-page.txt is one round of calls. The browser's tests keep it equal to the real page's.
func (r *rig) genePage() []*turn {
	text, err := os.ReadFile(filepath.Join("testdata", "gene-page.txt"))
	if err != nil {
		r.t.Fatal(err)
	}
	gene := strings.NewReplacer("{species}", variedHuman, "{symbol}", "SHANK3", "{id}", "ENSG00000251322")

	return twice(func(server string) (time.Duration, []byte, error) {
		client := r.newClient(r.client)
		client.Transport.(*http.Transport).ForceAttemptHTTP2 = true // as a browser does
		defer client.CloseIdleConnections()

		var replies []reply
		begin := time.Now()
		for round := range strings.Lines(gene.Replace(string(text))) {
			got, err := fetchTogether(client, server, strings.Fields(round))
			if err != nil {
				return 0, nil, err
			}
			replies = append(replies, got...)
		}
		took := time.Since(begin)

		content, err := contentOf(replies)
		return took, content, err
	})
}

func fetchTogether(client *http.Client, server string, targets []string) ([]reply, error) {
	replies := make([]reply, len(targets))
	failures := make([]error, len(targets))

	var wg sync.WaitGroup
	for i, target := range targets {
		wg.Go(func() { replies[i], failures[i] = fetchPacked(client, server, call{target: target}) })
	}
	wg.Wait()

	return replies, errors.Join(failures...)
}
