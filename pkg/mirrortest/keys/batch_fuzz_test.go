package keys

import (
	"net/http"
	"reflect"
	"testing"

	"mirrornet/pkg/internal/elements"
)

// Results that can be decoded must survive another encoding.
func FuzzElementResults(f *testing.F) {
	var valid elements.Encoder
	valid.Add(elements.Result{ID: "a", Header: http.Header{"Etag": {"1"}, "Vary": {"A", "B"}}, Body: []byte("{}")})
	valid.Add(elements.Result{ID: "b", BatchOnly: true, Header: http.Header{"Etag": {"2"}}})
	f.Add(valid.Bytes)
	f.Add(valid.Bytes[:9])
	f.Fuzz(func(t *testing.T, text []byte) {
		results, err := elements.Decode(text, 10)
		if err != nil {
			return
		}
		var e elements.Encoder
		for _, r := range results {
			e.Add(r)
		}
		if again, err := elements.Decode(e.Bytes, 10); err != nil || !reflect.DeepEqual(again, results) {
			t.Errorf("got %v, %v; want %v", again, err, results)
		}
	})
}
