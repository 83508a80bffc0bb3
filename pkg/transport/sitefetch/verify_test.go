package sitefetch

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// member returns a gzip file. extra is its header's field of that name.
func member(text, extra string) string {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.NoCompression)
	if extra != "" {
		w.Extra = []byte(extra)
	}

	io.WriteString(w, text)
	w.Close()
	return packed.String()
}

// versions is a transport that gives one body after the other, and then repeats the last.
type versions struct {
	bodies   []string
	requests int
	read     bytes.Buffer
}

func (v *versions) RoundTrip(*http.Request) (*http.Response, error) {
	body := v.bodies[min(v.requests, len(v.bodies)-1)]
	v.requests++

	return &http.Response{StatusCode: http.StatusOK, ContentLength: int64(len(body)),
		Body: io.NopCloser(io.TeeReader(strings.NewReader(body), &v.read))}, nil
}

func (v *versions) fetch(t *testing.T, name, local string, want Checksum, accept bool) (bool, error) {
	client := Client{HTTP: &http.Client{Transport: v}, AcceptStale: accept, Tries: 1}
	return client.FetchVerified(t.Context(), base.JoinPath(name), local, want, func(string, int64) {})
}

func checksumsOf(text string) []Checksum {
	var summer Summer
	io.WriteString(&summer, text)
	bsd := summer.Sum()

	digest := Checksum{}.NewDigest()
	io.WriteString(digest, text)
	return []Checksum{{List: "CHECKSUMS", BSD: &bsd}, {List: "MD5SUM", MD5: digest.String()}}
}

func TestWhatIsAcceptedAgainstItsChecksum(t *testing.T) {
	const block = "BC\x02\x00\x00\x00"
	listed, replaced := member("listed", ""), member("replaced", "")

	for _, c := range []struct {
		name    string
		bodies  []string
		problem string // "" if the flag gets the file
		isStale bool
	}{
		{"the listed file", []string{listed}, "", false},
		{"damage in the first transfer", []string{listed[:9], listed}, "", false},
		{"a wrong size in the first transfer", []string{strings.Repeat("x", 5000), listed}, "", false},
		{"a replaced file", []string{replaced}, "", true},
		{"two members", []string{replaced + replaced}, "", true},
		{"bgzip", []string{member("a", block) + member("", block)}, "", true},
		{"bgzip cut between blocks", []string{member("a", block)}, "lacks the last block", false},
		{"cut off", []string{replaced[:len(replaced)-3]}, "damaged", false},
		{"a wrong CRC", []string{strings.Replace(replaced, "placed", "plaice", 1)}, "damaged", false},
		{"bytes after the end", []string{replaced + "more"}, "damaged", false},
		{"a page", []string{"<html>"}, "only a gzip file", false},
		{"a changing file", []string{replaced, member("changed", "")}, "two downloads differ", false},
	} {
		for _, want := range checksumsOf(listed) {
			for _, accept := range []bool{false, true} {
				local := filepath.Join(t.TempDir(), "f")
				isStale, err := (&versions{bodies: c.bodies}).fetch(t, "f.gz", local, want, accept)

				problem := c.problem
				if c.isStale && !accept {
					problem = "stale; to load the file, add " + staleFlag
				}

				mismatch, _ := errors.AsType[*ChecksumError](err)
				got, _ := os.ReadFile(local)
				what := fmt.Sprintf("%s, %s, accept %v", c.name, want.List, accept)

				switch {
				case problem == "" && (err != nil || isStale != c.isStale || string(got) != c.bodies[len(c.bodies)-1]):
					t.Errorf("%s: got %q, stale %v, %v; want the last body, stale %v", what, got, isStale, err, c.isStale)
				case problem == "":
				case mismatch == nil || mismatch.MayBeStale != c.isStale || !strings.Contains(err.Error(), problem):
					t.Errorf("%s: got %v, want %q", what, err, problem)
				case !c.isStale && (got != nil || strings.Contains(err.Error(), staleFlag)):
					t.Errorf("%s: got %v and the file %q, want neither flag nor file", what, err, got)
				}
			}
		}
	}
}

func TestWrongSizeIsRefusedBeforeTheDownload(t *testing.T) {
	large := member(strings.Repeat("x", 5000), "")
	want := checksumsOf("small")[0]

	for name, says := range map[string]string{"f.gz": "add " + staleFlag, "f.txt": "only a gzip file"} {
		v := &versions{bodies: []string{large}}
		_, err := v.fetch(t, name, filepath.Join(t.TempDir(), "f"), want, false)

		text := fmt.Sprint(err)
		if !strings.Contains(text, "5 blocks, but CHECKSUMS says 1") || !strings.Contains(text, says) || v.read.Len() > 0 {
			t.Errorf("%s: got %v after %d bytes, want %q after none", name, err, v.read.Len(), says)
		}
	}

	v := &versions{bodies: []string{large}}
	isStale, err := v.fetch(t, "f.gz", filepath.Join(t.TempDir(), "f"), want, true)
	if !isStale || err != nil || v.requests != 2 {
		t.Errorf("with the flag: got stale %v, %v after %d requests, want the file after 2", isStale, err, v.requests)
	}
}

func TestRefusedStaleFileCountsAsOneDownload(t *testing.T) {
	local, want := filepath.Join(t.TempDir(), "f"), checksumsOf("listed")[1]

	for next, isAccepted := range map[string]bool{"replaced": true, "replaced again": false} {
		v := &versions{bodies: []string{member("replaced", ""), member("replaced", ""), member(next, "")}}
		os.Remove(local)
		v.fetch(t, "f.gz", local, want, false)

		isStale, err := v.fetch(t, "f.gz", local, want, true)
		if isStale != isAccepted || v.requests != 3 {
			t.Errorf("%s: got %v, %v after %d requests, want %v after 3", next, isStale, err, v.requests, isAccepted)
		}
	}
}

func TestParseSums(t *testing.T) {
	const md5 = "0123456789abcdef0123456789abcdef"

	for text, want := range map[string]string{
		"7 1 a\n" + md5 + "  b\n":                            "map[a:00007 1 b:" + md5 + "] []",
		"\ufeff" + strings.ToUpper(md5) + " *./b\r\n\r\n":    "map[b:" + md5 + "] []",
		"7 1 a\n" + md5 + "  old/a\n" + md5 + "  /nfs/ftp/b": "map[a:00007 1 b:" + md5 + "] []",
		"7 1 a\n7 1 ./a\n8 1 a\n":                            "map[a:00007 1] [line 3: a has two different sums]",
		"x 1 b\n7 1 a\n":                                     `map[a:00007 1] [line 1: "x" is not a BSD checksum`,
		"7 1 a\n7 1 caf\xe9\n":                               `map[a:00007 1] [line 2: "caf\xe9" is not a plain`,
		"<html>":                                             "map[] [line 1: 1 word, expected SUM BLOCKS NAME",
	} {
		sums, odd := ParseSums("CHECKSUMS", []byte(text))
		if got := fmt.Sprint(sums, " ", odd); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func FuzzParseSums(f *testing.F) {
	f.Add("27542   160 gene.txt.gz\nD41D8CD98F00B204E9800998ECF8427E *./a.gz\r\n<html>")

	f.Fuzz(func(t *testing.T, text string) {
		sums, _ := ParseSums("CHECKSUMS", []byte(text))
		for name, sum := range sums {
			again, odd := ParseSums("CHECKSUMS", []byte(sum.String()+" f"))
			if len(odd) > 0 || again["f"].String() != sum.String() {
				t.Errorf("%q has the checksum %q, which reads as %v, %v", name, sum, again, odd)
			}
		}
	})
}
