package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"
)

func TestCodecRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := time.Unix(rapid.Int64Range(-1<<36, 1<<36).Draw(t, "time"), rapid.Int64Range(0, 999_999_999).Draw(t, "ns")).UTC()
		list := rapid.SliceOfN(rapid.String(), 0, 4)
		name := rapid.OneOf(rapid.String(), rapid.SampledFrom(fieldNames[:]))
		// a header needs at least one value
		values := rapid.SliceOfN(rapid.OneOf(rapid.String(), rapid.SampledFrom(fieldValues[:])), 1, 4)
		r := &Response{
			Key: rapid.String().Draw(t, "key"), Status: rapid.IntRange(-1, 999).Draw(t, "status"),
			Header: http.Header(rapid.MapOfN(name, values, 0, 5).Draw(t, "header")),
			Body: NewBody(bytes.Repeat(rapid.SliceOfN(rapid.Byte(), 0, 300).Draw(t, "body"),
				rapid.IntRange(0, 50).Draw(t, "times"))),
			RequestTime: at, ResponseTime: at.Add(time.Second),
			Tags: list.Draw(t, "tags"), Vary: list.Draw(t, "vary"),
		}
		got, until, err := Decode(Encode(r, at))
		if err != nil || !until.Equal(at) {
			t.Fatalf("%v, until %v", err, until)
		}
		if diff := cmp.Diff(r, got, cmpopts.EquateEmpty()); diff != "" {
			t.Fatal(diff)
		}
	})
	if got, _, err := Decode(Encode(&Response{}, time.Time{})); err != nil || !got.RequestTime.IsZero() {
		t.Errorf("zero response: %+v %v", got, err)
	}
}

// Every record that lost or changed a byte is refused.
func TestCodecDamage(t *testing.T) {
	b := Encode(&Response{Key: "k", Status: 200, Header: http.Header{"A": {"b"}},
		Body: NewBody(bytes.Repeat([]byte("x"), 2000)), Tags: []string{"t"}}, time.Unix(1, 0))
	for i := range b {
		if _, _, err := Decode(b[:i]); err == nil {
			t.Errorf("cut at %d: accepted", i)
		}
		damaged := bytes.Clone(b)
		damaged[i] ^= 0x40
		if _, _, err := Decode(damaged); err == nil {
			t.Errorf("byte %d changed: accepted", i)
		}
	}
	b[3] = 99
	if _, _, err := Decode(b); !errors.Is(err, ErrVersion) {
		t.Errorf("another version: %v", err)
	}
}

// The format of version 2 must not change, because stored records use it.
func TestRecordFormatIsStable(t *testing.T) {
	b := Encode(&Response{Key: "k", Status: 404, Header: http.Header{"B": {"2"}, "A": {"1", ""}, "Etag": {"e"}},
		Body:        NewBody([]byte("body")),
		RequestTime: time.Unix(1, 2), ResponseTime: time.Unix(3, 4), Tags: []string{"t"}}, time.Unix(5, 0))
	want := "MNR\x02" + "\x0a\x00" + "\x01k" + "\xa8\x06" + "\x02\x02" + "\x06\x04" + "\x04\x01\x00" +
		"\x00\x01A\x021" + "\x00\x01A\x01" + "\x00\x01B\x022" + "\x10\x02e" + "\x01t" + "\x00\x04body"
	tables := KeyOf(strings.Join(fieldNames[:], "\n") + "\n\n" + strings.Join(fieldValues[:], "\n")).String()[:16]
	if want := "0a3aa12e641dace9"; tables != want {
		t.Errorf("the tables of names and values are %s, were %s: raise recordVersion", tables, want)
	}
	if got := string(b[:len(b)-4]); got != want {
		t.Errorf("%q, was %q: raise recordVersion", got, want)
	}
}

// Only a record with gzip has version 3.
func TestRecordVersions(t *testing.T) {
	long := bytes.Repeat([]byte("gene "), CompressFrom/5)
	response := func(content []byte) *Response { return &Response{Key: "k", Body: NewBody(content)} }

	for name, c := range map[string]struct {
		record, content []byte
		version         byte
		coding          string
	}{
		"long":  {Encode(response(long), time.Time{}), long, 3, "gzip"},
		"short": {Encode(response(long[1:]), time.Time{}), long[1:], 2, ""},
	} {
		r, _, err := Decode(c.record)
		if err != nil || c.record[3] != c.version || r.Body.Coding() != c.coding || !r.Body.Equal(NewBody(c.content)) {
			t.Errorf("%s: version %d, %+v, %v", name, c.record[3], r, err)
		}
	}
}

// zstdRecord returns a record as earlier versions have stored it.
func zstdRecord(content []byte) []byte {
	body := Body{frame: compressZstd(content), size: NewBody(content).size, coding: bodyZstd}
	return Encode(&Response{Key: "k", Body: body}, time.Time{})
}

// FuzzDecode repairs the checksum so that the parser is reached. A decoded record must be bounded by the input's
// length and must survive a round trip.
func FuzzDecode(f *testing.F) {
	f.Add(Encode(&Response{Key: "k", Status: 200, Header: http.Header{"A": {"b", "c"}},
		Body: NewBody(bytes.Repeat([]byte("xyz"), 500)), Tags: []string{"t"}}, time.Unix(9, 9)))
	f.Add(zstdRecord(bytes.Repeat([]byte("xyz"), 500)))
	f.Add(Encode(&Response{Key: "k", Status: 200, Header: http.Header{"Etag": {"b"}, "Vary": {"Accept", "X"}},
		Body: NewBody([]byte("plain"))}, time.Unix(9, 9)))
	f.Add(Encode(&Response{Key: "v", Vary: []string{"Accept"}}, time.Time{}))
	f.Add([]byte("MNR\x02\x00\x00\x00\x00\x00\x00\x00\x00\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Add([]byte("MNC\x01"))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _, _ = Decode(b)
		_ = DecodeKey(b)
		if len(b) < 4 {
			return
		}
		b = bytes.Clone(b)
		binary.BigEndian.PutUint32(b[len(b)-4:], crc32.Checksum(b[:len(b)-4], castagnoli))
		r, until, err := Decode(b)
		if err != nil {
			return
		}
		parts := len(r.Tags) + len(r.Vary)
		for _, values := range r.Header {
			parts += len(values)
		}
		if parts > len(b) || len(r.Key) > len(b) || r.Body.Len() > MaxBody {
			t.Fatalf("%d bytes became %d parts, a key of %d and a body of %d", len(b), parts, len(r.Key), r.Body.Len())
		}
		if body, err := r.Body.Identity(); err != nil || len(body) != r.Body.Len() {
			// Only a compressed frame may turn out to be invalid, and it must stay unchanged.
			if _, plain := r.Body.Plain(); plain {
				t.Fatalf("%d bytes for %d: %v", len(body), r.Body.Len(), err)
			}
		}
		again, until2, err := Decode(Encode(r, until))
		if err != nil || !until.Equal(until2) {
			t.Fatalf("%v, %v and %v", err, until, until2)
		}
		x, _ := r.Body.Zstd()
		y, _ := again.Body.Zstd()
		px, _ := r.Body.Plain()
		py, _ := again.Body.Plain()
		if !bytes.Equal(x, y) || !bytes.Equal(px, py) {
			t.Fatal("another body")
		}
		r.Body, again.Body = Body{}, Body{}
		if diff := cmp.Diff(r, again, cmpopts.EquateEmpty()); diff != "" {
			t.Fatal(diff)
		}
	})
}

// Streaming a long body gives the same bytes as reading it at once.
func TestBodyWriteTo(t *testing.T) {
	content := bytes.Repeat([]byte("ACGTTGCAAC"), 300_000)
	packed := NewBody(content).Packed(http.Header{"Content-Type": {"text/plain"}})
	if _, plain := packed.Plain(); plain {
		t.Fatal("the body is not compressed")
	}
	for name, b := range map[string]Body{"compressed": packed, "plain": NewBody(content), "empty": {}} {
		want, err := b.Identity()
		if err != nil {
			t.Fatal(err)
		}
		var got bytes.Buffer
		if n, err := b.WriteTo(&got); err != nil || n != int64(len(want)) || !bytes.Equal(got.Bytes(), want) {
			t.Errorf("%s: %d bytes, %v", name, n, err)
		}
	}
	damaged := packed
	damaged.frame = packed.frame[:len(packed.frame)/2]
	if _, err := damaged.WriteTo(io.Discard); err == nil {
		t.Error("a truncated frame was accepted")
	}
	damaged = packed
	damaged.size++
	if _, err := damaged.WriteTo(io.Discard); err == nil {
		t.Error("a frame with the wrong length was accepted")
	}

	damaged = packed
	damaged.frame = bytes.Clone(packed.frame)
	damaged.frame[len(damaged.frame)-5]++
	_, streamErr := damaged.WriteTo(io.Discard)
	if _, err := damaged.Identity(); err == nil || streamErr == nil {
		t.Error("a frame with the wrong checksum was accepted")
	}
}
