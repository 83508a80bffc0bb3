package httpcache_test

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/transport/fetch"
)

// A purge finds an assembled response by the tags of its request and by those of its parts.
func TestBufferedResponseKeepsAllTags(t *testing.T) {
	cache := newSite("").cache
	request := httpcache.Request{Tags: []string{"species:human"}}
	request.Method, request.Target, request.Header = "GET", "/", http.Header{}
	cache.SetKey(&request, "key")

	send := func(context.Context, fetch.Request) (*fetch.Answer, error) {
		body := &httpcache.Buffered{Body: store.NewBody([]byte("body")), Tags: []string{"id:A", "id:B"}}
		response := &http.Response{StatusCode: 200, Header: http.Header{"Cache-Control": {"max-age=60"}}, Body: body}
		return &fetch.Answer{Response: response, RequestTime: time.Now()}, nil
	}

	got, err := cache.Ask(t.Context(), &request, httpcache.Lookup{}, time.Minute, send)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Close()

	for _, tag := range []string{"species:human", "id:A", "id:B"} {
		if tags := got.Response.Entry.Tags; !slices.Contains(tags, tag) {
			t.Errorf("the tags %q lack %s", tags, tag)
		}
	}
}
