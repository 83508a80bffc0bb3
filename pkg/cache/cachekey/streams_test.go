package cachekey_test

import (
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/protocol/apispec"
)

// VCF and TSV are streamed, and so have no key, only at an endpoint that streams NDJSON.
func TestStreamedFormats(t *testing.T) {
	post := func(id string, formats ...string) apispec.Endpoint {
		return apispec.Endpoint{ID: id, Method: "POST", Path: "/" + id, Summary: id,
			Formats: append([]string{apispec.JSON, apispec.VCF, apispec.TSV}, formats...),
			Body:    &apispec.Body{ListOf: "ids", Safe: true}}
	}
	index, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{
		post("lines", apispec.NDJSON), post("whole"),
	}})
	if err != nil {
		t.Fatal(err)
	}
	keys := cachekey.New(index)

	for _, c := range []struct {
		target, accept string
		streams        bool
	}{
		{"/lines", apispec.VCF, true},
		{"/lines", apispec.TSV, true},
		{"/lines?content-type=" + apispec.VCF, apispec.JSON, true},
		{"/lines", apispec.JSON, false},
		{"/whole", apispec.TSV, false},
	} {
		r := httptest.NewRequest("POST", c.target, nil)
		r.Header.Set("Accept", c.accept)

		_, streams := keys.Streams(r)
		_, keyed := keys.Canonical(r, []byte(`{"ids": []}`))
		if streams != c.streams || keyed == c.streams {
			t.Errorf("%s as %s: streamed %t, with a key %t", c.target, c.accept, streams, keyed)
		}
	}
}
