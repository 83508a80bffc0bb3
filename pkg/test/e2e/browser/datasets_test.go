package browser

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/editedsample"
)

// TestDatasetPages uses the pages of a pinned release, by its path prefix and by its hostname.
func TestDatasetPages(t *testing.T) {
	if testing.Short() {
		t.Skip("size: the pages under each address of a second dataset")
	}

	const prefix = "/datasets/pinned"
	c := launch(t, e2e.Start(t, "-pinned", editedsample.File(t, editedsample.SetRelease(110))))

	e2e.Within(t, timeout, "the edge has the dataset's catalogue", func() error {
		reply := c.n.Get(europe, prefix+"/.well-known/catalogue.json")
		if reply.StatusCode != http.StatusOK {
			return errors.New(reply.Status)
		}
		return nil
	})

	hostname := fmt.Sprintf("pinned.rest.localhost:%d", c.n.Port(europe))
	c.hosts[hostname] = true // network.yaml declares it

	for name, base := range map[string]string{
		"prefix":   c.url(europe, prefix),
		"hostname": "http://" + hostname,
	} {
		t.Run(name, func(t *testing.T) {
			p := c.open(t, desk, "")
			p.visit(base + "/?page=api")
			p.shows(".datasets summary", "Dataset pinned")
			p.shows("footer", "dataset pinned, release 110")

			p.click(`[data-endpoint="info_data"]`)
			p.until("the form is there", `document.readyState === 'complete' && !!document.querySelector('#send')`)
			if body := p.send(); !strings.Contains(body, "110") {
				t.Errorf("the response is %s, want release 110", body)
			}

			p.shows("#code", c.inCode(europe, prefix+"/info/data"))
			p.until("the address stays", `location.href.startsWith(`+quote(base+"/?endpoint=info_data")+`)`)

			p.visit(base + "/documentation")
			p.click(`[data-endpoint="info_data"]`)
			p.waitForURL(base + "/?endpoint=info_data")

			p.visit(base + "/network")
			p.click("#origins-title")
			p.shows("#datasets tr.on", "110")
			p.shows("#origins-title", "Origins of pinned")
		})
	}

	t.Run("released addresses", func(t *testing.T) {
		testReleasedAddresses(t, c, c.url(europe, ""))
		testReleasedAddresses(t, c, c.url(europe, prefix))
	})

	if *screenshots == "" {
		return
	}
	for _, v := range looks {
		p := c.open(t, v, "")
		p.visit(c.url(europe, prefix+"/network"))
		p.picture(filepath.Join(*screenshots, "datasets-"+v.name+".png"))
	}
}
