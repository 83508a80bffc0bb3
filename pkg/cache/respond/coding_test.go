package respond

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"hash/crc32"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/cache/store"
)

func TestCodings_RFC9110_12_5_3(t *testing.T) {
	for ae, want := range map[string]string{
		"zstd, br, gzip": "gzip", "gzip, br": "gzip", "gzip": "gzip", "GZIP": "gzip", "x-gzip": "gzip",
		"": "", "deflate": "", "identity": "", "*": "gzip", "br;q=0.1, *": "gzip", "*;q=0": "",
		"zstd;q=0.5, gzip": "gzip", "zstd, gzip;q=0.5": "gzip", "zstd;q=0": "", "gzip;q=0.000, zstd;q=0.001": "zstd",
		"br": "", "zstd": "zstd", "zstd, identity;q=0.7, gzip;q=0.5": "zstd",
		"gzip;q=0.5, identity": "", "gzip;q=0.5, identity;q=0.5": "gzip", "identity;q=0": "",
		"identity;q=0, gzip;q=0.1": "gzip",
		"gzip;q=2":                 "", "gzip;q=x, zstd;q=0.2": "zstd", "gzip;q=0.1234": "", "gzip;q=1.001": "",
		"gzip ; Q=1.000": "gzip",
		"gzip;a=b;q=0":   "",
	} {
		w := write(t, request("GET", "Accept-Encoding: "+ae), stored(large, "Content-MD5: x", "Repr-Digest: y"), nil,
			Options{})
		h := w.Header()
		if got := h.Get("Content-Encoding"); got != want {
			t.Errorf("%q: got %q, want %q", ae, got, want)
			continue
		}
		wantTag := `"abc"`
		if want != "" {
			wantTag = `"abc-` + want + `"`
		}
		if h.Get("ETag") != wantTag || h.Get("Vary") != "Accept-Encoding" ||
			(h.Get("Content-MD5") == "") != (want != "") || (h.Get("Repr-Digest") == "") != (want != "") {
			t.Errorf("%q: %v", ae, h)
		}
		if !bytes.Equal(decode(t, want, w.Body.Bytes()), large) {
			t.Errorf("%q: another body", ae)
		}
	}
	if w := write(t, request("GET", "Accept-Encoding: br", "Accept-Encoding: gzip"), stored(large), nil,
		Options{}); w.Header().Get("Content-Encoding") != "gzip" {
		t.Error("lines are not joined")
	}
}

// storedAsZstd returns the body of a record that an earlier version has stored. A record ends with its body's coding,
// length and bytes, and a checksum.
func storedAsZstd(t *testing.T, frame []byte, length int) store.Body {
	const codingZstd = 1

	empty := store.Marshal(&store.Response{})
	record := append(empty[:len(empty)-2-crc32.Size], codingZstd)
	record = append(binary.AppendUvarint(record, uint64(length)), frame...)
	record = binary.BigEndian.AppendUint32(record, crc32.Checksum(record, crc32.MakeTable(crc32.Castagnoli)))

	r, err := store.Unmarshal(record)
	if err != nil {
		t.Fatal(err)
	}
	return r.Body
}

// A client gets the stored bytes if it accepts their coding, and the right content in any case.
func TestStoredFormIsSent(t *testing.T) {
	for _, content := range [][]byte{large, bytes.Repeat(large, 1+longBody/len(large))} {
		s := stored(content)
		current := keptBody(t, s)
		member, _ := current.Gzip()
		frame, _ := s.Body.Zstd()
		older := storedAsZstd(t, frame, len(content))

		for _, c := range []struct {
			body           store.Body
			accept, coding string
			exactly        []byte
		}{
			{current, "gzip, deflate, br, zstd", "gzip", member},
			{current, "zstd", "zstd", nil},
			{current, "br", "", content},
			{older, "gzip, deflate, br, zstd", "zstd", frame},
			{older, "gzip", "gzip", nil},
			{older, "", "", content},
		} {
			s.Body = c.body
			w := httptest.NewRecorder()
			if _, _, err := Write(w, request("GET", "Accept-Encoding: "+c.accept), s, nil, Options{}); err != nil {
				t.Fatal(err)
			}

			got := w.Body.Bytes()
			recoded := c.exactly != nil && !bytes.Equal(got, c.exactly)
			if w.Header().Get("Content-Encoding") != c.coding || recoded || !bytes.Equal(decode(t, c.coding, got), content) {
				t.Errorf("%d bytes as %s for %q: %v", len(content), c.body.Coding(), c.accept, w.Header())
			}
		}
	}
}

func TestNoCoding(t *testing.T) {
	encoded := stored([]byte("as stored"), "Content-Encoding: br")
	random := make([]byte, 2000)
	rand.Read(random)
	for name, c := range map[string]struct {
		s    Source
		req  string
		o    Options
		vary string
	}{
		"small":                   {stored(large[:store.CompressFrom-1]), "", Options{}, ""},
		"no-transform":            {stored(large, "Cache-Control: no-transform"), "", Options{}, ""},
		"request no-transform":    {stored(large), "Cache-Control: no-transform", Options{}, "Accept-Encoding"},
		"type":                    {stored(large, "Content-Type: image/png"), "", Options{}, ""},
		"encoded already":         {encoded, "", Options{}, ""},
		"not smaller in any form": {stored(random), "", Options{}, "Accept-Encoding"},
	} {
		w := write(t, request("GET", "Accept-Encoding: gzip, zstd", c.req), c.s, nil, c.o)
		if h := w.Header(); h.Get("ETag") != `"abc"` || h.Get("Content-Encoding") != c.s.Header.Get("Content-Encoding") ||
			h.Get("Vary") != c.vary ||
			!store.NewBody(w.Body.Bytes()).Equal(c.s.Body) {
			t.Errorf("%s: %v", name, h)
		}
	}
	weak := write(t, request("GET", "Accept-Encoding: gzip"), stored(large, `ETag: W/"abc"`), nil, Options{})
	broken := write(t, request("GET", "Accept-Encoding: gzip"), stored(large, `ETag: abc`), nil, Options{})
	if weak.Header().Get("ETag") != `W/"abc"` || broken.Header().Get("ETag") != "" {
		t.Errorf("tags %v %v", weak.Header(), broken.Header())
	}
	s := stored(large)
	s.Status = 400
	if w := write(t, request("POST", "Accept-Encoding: gzip"), s, nil, Options{}); w.Code != 400 ||
		w.Header().Get("Content-Encoding") != "gzip" || w.Header().Get("Accept-Ranges") != "" {
		t.Errorf("an error is compressed too: %v", w.Header())
	}
}
