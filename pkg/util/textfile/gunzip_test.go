package textfile

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestGunzip(t *testing.T) {
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte("a\n"))
	w.Close()
	member := zipped.String()

	for file, want := range map[string]string{
		"": "", "\x1f": "\x1f", "a\n": "a\n", member: "a\n", member + member: "a\na\n",
	} {
		r, err := Gunzip(iotest.OneByteReader(strings.NewReader(file)))
		if err != nil {
			t.Fatalf("%q: %v", file, err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != want {
			t.Errorf("%q gives %q, %v; want %q", file, got, err, want)
		}
	}

	if _, err := Gunzip(strings.NewReader(member[:5])); err == nil {
		t.Error("a truncated header is accepted")
	}
}
