package disk

import (
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

func FuzzRecordStart(f *testing.F) {
	r := &store.Response{Key: "key", Status: 200, Header: http.Header{"Etag": {`"a"`}}, Tags: []string{"tag"},
		Body: store.NewBody(make([]byte, 2*store.CompressFrom))}
	for _, cut := range []uint16{0, 10, 60, 5000} {
		f.Add(store.Encode(r, time.Unix(1, 0)), cut)
	}

	f.Fuzz(func(t *testing.T, record []byte, cut uint16) {
		_ = keyIn(record)
		head, until, ok := decodeStart(record[:min(int(cut), len(record))], int64(len(record)))
		whole, wholeUntil, err := store.Decode(record)
		if !ok || err != nil {
			return
		}

		if head.Key != whole.Key || head.Length != int64(whole.Body.Len()) || !until.Equal(wholeUntil) {
			t.Errorf("the first %d bytes of %q give %+v, and all of them give %+v", cut, record, head, whole)
		}
	})
}
