package miss

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// savedCatalogue is a [leader.Copies] with release 115 of one endpoint.
type savedCatalogue struct{}

func (savedCatalogue) PutBlob(context.Context, string, []byte) {}

func (savedCatalogue) GetBlob(_ context.Context, name string) ([]byte, bool) {
	text, _ := json.Marshal(apispec.Catalogue{Title: "test", Version: "1", Release: "115",
		Endpoints: []apispec.Endpoint{{ID: "id", Group: "G", Method: "GET", Path: "/lookup/id/{id}",
			Aliases: []string{"/lookup/{id}"}, Formats: []string{apispec.JSON}, Tags: []string{"id:{id}"},
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}}}}})
	return text, name == "catalogue.json"
}

// newKeeper returns a keeper of the saved catalogue. The origin named leading leads.
func newKeeper() *leader.Keeper {
	k := leader.New(leader.Config{
		Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		Settings: func() leader.Settings { return leader.Settings{Copies: savedCatalogue{}} },
		Origins:  func() []fetch.Source { return []fetch.Source{{Kind: fetch.Origin, Name: "leading"}} },
		Changed:  func() {}, RolesChanged: func() {}})

	k.Restore()
	return k
}

func TestProxyRefusesWhatThisNodeHasPurged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		purges := purge.New(purge.Config{})
		purges.Purge(t.Context(), purge.Request{Tags: []string{"id:A"}, URLs: []string{"/lookup/id/B"}})
		nodes := []fetch.Source{{Kind: fetch.Region, URL: &url.URL{Scheme: "http", Host: "asia.test"}}}

		for _, c := range []struct {
			target, cacheStatus, history string
			want                         error
		}{
			{"/lookup/A", "hit", "", errPurged},
			{"/lookup/B", "hit", "", errPurged},
			{"/lookup/C", "hit", "", nil},
			{"/lookup/A", "", "", nil},
			{"/lookup/A", "hit", purges.Log().Position().History(), nil},
		} {
			n := simnet.New(t)
			n.Host("asia.test").Serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Cache-Status", c.cacheStatus)
				w.Header().Set(header.Purges, c.history)
			}))

			f := New(Config{Network: fetch.New(fetch.Config{Transport: n.Host("edge").Transport()}), Catalogue: newKeeper(),
				Cache: new(httpcache.Cache), Purges: purges})

			out := fetch.Request{Method: "GET", Target: c.target, Header: http.Header{}, Repeatable: true}
			if _, err := f.Proxy(t.Context(), "", nodes, out, nil); !errors.Is(err, c.want) {
				t.Errorf("%+v: got %v", c, err)
			}
		}
	})
}

func TestStaleCopyIsBetterThanAStandbysData(t *testing.T) {
	for _, c := range []struct {
		source  string
		hasCopy bool
		want    error
	}{{"standby", true, ErrOtherData}, {"standby", false, nil}, {"leading", true, nil}} {
		m := missWith(new(topology.Snapshot))
		m.Catalogue, m.Safe = newKeeper(), true
		m.View = m.Catalogue.View()

		at := attempt{kind: ownOrigins}
		if c.hasCopy {
			at.otherCopy.Response = new(httpcache.Response)
		}

		a := &fetch.Answer{Source: fetch.Source{Kind: fetch.Origin, Name: c.source},
			Response: &http.Response{StatusCode: 200, ContentLength: 9, Header: http.Header{header.Release: {"116"}}}}
		if _, err := m.accept(at, a, nil); !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
