package cachekey_test

import (
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/protocol/apispec"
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

// A table has the key of its chosen column, so two choices never share a response.
func TestColumnOfPlainList(t *testing.T) {
	const table = "A\tC\nB\tD\n"

	index, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{{
		ID: "table", Method: "POST", Path: "/table", Summary: "table", Formats: []string{apispec.TSV},
		Params: []apispec.Param{{Name: "input_column", In: apispec.InQuery, Type: apispec.String}},
		Body:   &apispec.Body{ListOf: "ids", MaxItems: 2, Safe: true, PlainList: true},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	canonical := func(query, body string) cachekey.Canonical {
		c, _ := cachekey.New(index).Canonical(httptest.NewRequest("POST", "/table?"+query, nil), []byte(body))
		return c
	}

	for _, c := range []struct{ query, body, batch, note string }{
		{"input_column=1", table, `{"ids":["A","B"]}`, "column=1"},
		{"input_column=2", table, `{"ids":["C","D"]}`, "column=2"},
		{"input_column=all", table, `{"ids":["A\tC","B\tD"]}`, ""},
	} {
		got, want := canonical(c.query, c.body), canonical("", c.batch)
		if got.Key == "" || got.Key != want.Key || got.Target != "/table" || got.BodyNote != c.note {
			t.Errorf("%s: got %s for %s (%s), want the key of %s (%s)", c.query, got.Body, got.Target, got.BodyNote,
				c.batch, c.note)
		}
	}

	// The origin must see what it refuses.
	if key := canonical("", table).Key; key != "" {
		t.Errorf("%q without a column has the key %q, want none", table, key)
	}
	if target := canonical("input_column=1", `{"ids":["A"]}`).Target; target != "/table?input_column=1" {
		t.Errorf("JSON with a column has the target %q, want it with the column", target)
	}
}
