package sources_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/sim/rig"
)

func TestPlainOriginIsLoggedButIsNoProblem(t *testing.T) {
	origin := httptest.NewServer(http.HandlerFunc(rig.Echo))
	defer origin.Close()

	// An edge takes this address for another machine's, but it leads to loopback.
	_, port, _ := net.SplitHostPort(origin.Listener.Addr().String())
	remote := &url.URL{Scheme: "http", Host: net.JoinHostPort("0.0.0.0", port)}

	n := rig.New(t)
	e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
		c.Origins = []*url.URL{remote}
		c.Transport = nil
	})
	e.StartBackground()

	if got := e.Get("/a"); got.Status != http.StatusOK {
		t.Fatalf("got %v", got)
	}
	n.Await(func() bool { return strings.Contains(e.Log.String(), remote.String()) })

	if got := e.PlainOrigins(); !slices.Equal(got, []string{remote.String()}) || len(e.Problems()) > 0 {
		t.Errorf("got the plain origins %q and the warnings %q, want %s and none", got, e.Problems(), remote)
	}
}
