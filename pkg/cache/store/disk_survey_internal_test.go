package store

import (
	"net/http"
	"testing"
	"time"
)

func FuzzRecordStart(f *testing.F) {
	r := &Response{Key: "key", Status: 200, Header: http.Header{"Etag": {`"a"`}}, Tags: []string{"tag"},
		Body: NewBody(make([]byte, 2*CompressFrom))}
	for _, cut := range []uint16{0, 10, 60, 5000} {
		f.Add(encode(r, time.Unix(1, 0)), cut)
	}

	f.Fuzz(func(t *testing.T, record []byte, cut uint16) {
		head, until, ok := decodeStart(record[:min(int(cut), len(record))], int64(len(record)))
		whole, wholeUntil, err := decode(record)
		if !ok || err != nil {
			return
		}

		if head.Key != whole.Key || head.Length != int64(whole.Body.Len()) || !until.Equal(wholeUntil) {
			t.Errorf("the first %d bytes of %q give %+v, and all of them give %+v", cut, record, head, whole)
		}
	})
}
