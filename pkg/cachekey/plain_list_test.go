package cachekey_test

import (
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
)

// A plain list has the key of its JSON form, which is also the key of an edge that knows no plain lists.
func TestPlainList(t *testing.T) {
	const batch, form = `{"ids":["A","B"]}`, "application/x-www-form-urlencoded"

	canonical := func(plainList bool, contentType, body string) cachekey.Canonical {
		index, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{{
			ID: "table", Method: "POST", Path: "/table", Summary: "table", Formats: []string{apispec.TSV},
			Body: &apispec.Body{ListOf: "ids", MaxItems: 2, Safe: true, PlainList: plainList},
		}}})
		if err != nil {
			t.Fatal(err)
		}

		r := httptest.NewRequest("POST", "/table", nil)
		r.Header.Set("Content-Type", contentType)
		c, _ := cachekey.New(index).Canonical(r, []byte(body))
		return c
	}
	want := canonical(false, apispec.JSON, batch).Key

	for _, c := range []struct {
		plainList         bool
		contentType, body string
		keyed             bool
	}{
		{true, apispec.JSON, batch, true},
		{true, form, batch, true},
		{true, form, "A\r\nB\r\n", true},
		{true, apispec.Plain, "A\nB", true},
		{true, apispec.CSV, "A,1\nB,2\n", true},
		{true, apispec.JSON, "A\nB", false},
		{true, form, "A\nB\nC", false},
		{true, form, "", false},
		{false, form, batch, false},
		{false, apispec.Plain, "A\nB", false},
	} {
		got := canonical(c.plainList, c.contentType, c.body)

		isBatch := got.Key == want && string(got.Body) == batch
		if isBatch != c.keyed || (got.Key != "") != c.keyed {
			t.Errorf("%+v: the key is %q, and the body %s", c, got.Key, got.Body)
		}
	}
}
