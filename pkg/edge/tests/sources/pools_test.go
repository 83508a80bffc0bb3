package sources_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

func TestLongResponsesHaveConnectionsOfTheirOwn(t *testing.T) {
	catalogue := rig.Catalogue()
	table, mart := catalogue.Endpoints[0], catalogue.Endpoints[1]
	table.ID, table.Path = "table", "/table/{id}"
	table.Columns = []apispec.Column{{Name: "id", Type: apispec.String}}
	table.Canaries, table.Examples = nil, nil
	mart.ID, mart.Path = "mart", martquery.QueryPath
	catalogue.Endpoints = append(catalogue.Endpoints, table, mart)

	origin := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == apispec.WellKnown {
			json.NewEncoder(w).Encode(catalogue)
			return
		}
		w.Write([]byte(r.Proto))
	}))
	origin.EnableHTTP2 = true
	origin.StartTLS()

	n := rig.New(t)
	e := n.Edge("europe-1", func(c *rig.Config) {
		c.Origins = []*url.URL{{Scheme: "https", Host: origin.Listener.Addr().String()}}
		c.Transport = nil
		c.Pool = fetch.NewPool(origin.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, time.Minute)
	})
	e.StartBackground()
	n.Await(func() bool { return e.Get(apispec.WellKnown).Status == 200 })

	const ids = `{"ids":["a"]}`
	for name, c := range map[string]struct {
		got  *rig.Response
		want string
	}{
		"a lookup":    {e.Get("/thing/a"), "HTTP/2.0"},
		"a batch":     {e.Post("/thing", ids), "HTTP/2.0"},
		"a stream":    {e.Post("/thing", ids, "Accept", apispec.NDJSON), "HTTP/1.1"},
		"a table":     {e.Get("/table/a"), "HTTP/1.1"},
		"an export":   {e.Post(martquery.QueryPath, ids), "HTTP/1.1"},
		"a download":  {e.Get("/file", "Accept", "*/*"), "HTTP/1.1"},
		"a range":     {e.Get("/other", "Range", "bytes=0-", "Accept", "*/*"), "HTTP/1.1"},
		"another API": {e.Get("/api", "Accept", apispec.JSON), "HTTP/2.0"},
	} {
		if string(c.got.Body) != c.want {
			t.Errorf("%s: got %v, want %s", name, c.got, c.want)
		}
	}
}
