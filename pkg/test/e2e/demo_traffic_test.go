package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// TestDemoTraffic expects visitors in every region of a demo that nobody uses, and a page that tells why.
func TestDemoTraffic(t *testing.T) {
	t.Parallel()

	n := Start(t, "-no-traffic=false")

	for _, port := range []int{8083, asia, europe} {
		Within(t, routingLimit, fmt.Sprint("traffic at port ", port), func() error {
			if !strings.Contains(n.Get(port, "/-/status.json?own").Text, "nearest region") {
				return fmt.Errorf("no visitor has been routed to %d", port)
			}
			return nil
		})
	}

	page := n.Get(europe, "/network", "Accept", "text/html").Text
	for _, want := range []string{"The traffic is made up", "Hits in memory", "Hits in memcached"} {
		if !strings.Contains(page, want) {
			t.Errorf("/network lacks %q", want)
		}
	}
}
