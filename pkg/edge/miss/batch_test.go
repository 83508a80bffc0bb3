package miss

import (
	"fmt"
	"net/http"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func TestWhichBatchesAreSplit(t *testing.T) {
	request := apispec.Request{Format: apispec.JSON,
		Endpoint: &apispec.Endpoint{Body: &apispec.Body{Safe: true, Elements: new(apispec.Elements)}}}

	for _, c := range []struct {
		mode, control         string
		fromEdge              bool
		splits, wantsElements bool
	}{
		{splits: true},
		{control: "no-store"},
		{mode: elements.None, splits: true},
		{mode: elements.Part, splits: true},
		{mode: elements.None, fromEdge: true},
		{mode: elements.Whole, fromEdge: true, splits: true, wantsElements: true},
		{mode: elements.Part, fromEdge: true, splits: true, wantsElements: true},
		{mode: elements.Stored, fromEdge: true, splits: true, wantsElements: true},
	} {
		b := NewBatch(nil, request, http.Header{header.Elements: {c.mode}, "Cache-Control": {c.control}}, c.fromEdge)
		if b.splits() != c.splits || b.WantsElements() != c.wantsElements {
			t.Errorf("%+v: got %t and %t", c, b.splits(), b.WantsElements())
		}
	}
}

func TestCacheStatusOfABatch(t *testing.T) {
	for split, want := range map[gather.Split]string{
		{Store: 1}:                     "hit true, fwd  0, stored false, elements: 1 store + 0 peer + 0 origin",
		{Peer: 1}:                      "hit false, fwd uri-miss 200, stored true, elements: 0 store + 1 peer + 0 origin",
		{Origin: 1}:                    "hit false, fwd uri-miss 200, stored true, elements: 0 store + 0 peer + 1 origin",
		{Store: 1, Peer: 2, Origin: 3}: "hit false, fwd partial 200, stored true, elements: 1 store + 2 peer + 3 origin",

		{Store: 2, Stale: 1}: "hit false, fwd stale 0, stored true, elements: 2 store + 0 peer + 0 origin + 1 stale",
	} {
		var b Batch
		b.provenance.Store(&split)

		f := b.describe(&httpcache.Response{Fwd: "uri-miss", FwdStatus: 200, Stored: true})
		got := fmt.Sprintf("hit %t, fwd %s %d, stored %t, %s", f.Hit, f.Fwd, f.FwdStatus, f.Stored, f.Detail)
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
