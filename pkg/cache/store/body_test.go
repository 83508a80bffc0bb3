package store_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
)

func TestCompressedContentIsStoredAsItIs(t *testing.T) {
	for _, c := range []struct {
		name, value string
		want        bool
	}{
		{"Content-Encoding", "br", true},
		{"Content-Type", "application/gzip", true},
		{"Content-Type", "Video/MP4", true},
		{"Content-Type", "audio/ogg", true},
		{"Content-Type", "image/svg+xml; charset=utf-8", false},
	} {
		body := store.NewBody(make([]byte, store.CompressFrom)).Packed(http.Header{c.name: {c.value}})
		if _, plain := body.Plain(); plain != c.want {
			t.Errorf("%+v: got %t", c, plain)
		}
	}
}

func TestEachTypeOfArchiveIsStoredAsItIs(t *testing.T) {
	for mediaType := range strings.FieldsSeq(`application/x-gzip application/zip application/zstd application/x-bzip2
		application/x-xz application/x-7z-compressed application/vnd.rar font/woff font/woff2 image/png`) {
		body := store.NewBody(make([]byte, store.CompressFrom)).Packed(http.Header{"Content-Type": {mediaType}})
		if _, plain := body.Plain(); !plain {
			t.Errorf("%s is compressed", mediaType)
		}
	}
}

func TestWhichGzipOfASourceIsKept(t *testing.T) {
	for _, c := range []struct {
		magic  string
		length int
		want   bool
	}{{"\x1f\x8b", 2304, true}, {"\x1f\x8b", 2305, false}, {"\x28\xb5", 100, false}} {
		coded := append([]byte(c.magic), make([]byte, c.length-2)...)
		coded[c.length-3] = 10 // the content has 10 × 256 bytes

		member, _ := store.NewGzipBody(make([]byte, 2560), coded).Gzip()
		if bytes.Equal(member, coded) != c.want {
			t.Errorf("%+v: the body has a member of %d bytes", c, len(member))
		}
	}

	if store.NewBody([]byte("a")).Equal(store.NewBody([]byte("b"))) {
		t.Error("different bodies are equal")
	}
}

// Memory recodes stored zstd. A record that is written again for the lower tiers keeps it.
func TestZstdRecord(t *testing.T) {
	text := bytes.Repeat([]byte("gene "), 1000)
	content := store.NewBody(text)
	older, _ := store.Unmarshal(store.ZstdRecord(text))
	if version := store.Encode(older, time.Time{})[3]; version != 2 {
		t.Errorf("it is written again as version %d", version)
	}

	m := memory.New(memory.Config{})
	m.Put(t.Context(), older, time.Hour)
	if r, _, ok := m.Get(t.Context(), "k"); !ok || r.Body.Coding() != "gzip" || !r.Body.Equal(content) {
		t.Errorf("memory has %+v", r)
	}
}
