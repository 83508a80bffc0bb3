package textfile

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

const sample = "title: Zürich\r\n# 東京\r\n"

func utf16(t testing.TB, order unicode.Endianness, mark unicode.BOMPolicy) string {
	text, err := unicode.UTF16(order, mark).NewEncoder().String(sample)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestDecode(t *testing.T) {
	for name, text := range map[string]string{
		"UTF-8":           sample,
		"UTF-8 with mark": "\ufeff" + sample,
		"UTF-16LE":        utf16(t, unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE":        utf16(t, unicode.BigEndian, unicode.UseBOM),
	} {
		if got, err := Decode([]byte(text)); err != nil || string(got) != sample {
			t.Errorf("%s: %q, %v", name, got, err)
		}
		if got, err := io.ReadAll(NewReader(strings.NewReader(text))); err != nil || string(got) != sample {
			t.Errorf("%s, as a stream: %q, %v", name, got, err)
		}
	}
	for text, want := range map[string]string{
		"a: 1\n東 Z\xfcrich": "line 2, column 4: the text is not UTF-8: byte 0xFC, which is 'ü' in Windows-1252 " +
			"and Latin-1; save the file as UTF-8",
		"\xff\xfe\x00\x00a\x00":                           "line 1, column 1: " + HasNUL + "; " + Advice,
		utf16(t, unicode.LittleEndian, unicode.IgnoreBOM): "line 1, column 2: " + HasNUL + "; " + Advice,
		utf16(t, unicode.BigEndian, unicode.IgnoreBOM):    "line 1, column 1: " + HasNUL + "; " + Advice,
	} {
		if got, err := Decode([]byte(text)); err == nil || err.Error() != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func TestOtherEncodingsPassUnchanged(t *testing.T) {
	for _, text := range []string{"M\xe9decin", "\xcc\xe5\xf1\xee", "\x8c\x9f\x91\xcc", "\xef", "\xff"} {
		got, err := io.ReadAll(NewReader(strings.NewReader(text)))
		if err != nil || string(got) != text || string(ByMark([]byte(text))) != text {
			t.Errorf("%q became %q and %q, %v", text, got, ByMark([]byte(text)), err)
		}
		if !strings.Contains(Doubt(text, 7), "line 7") {
			t.Errorf("%q raises the doubt %q", text, Doubt(text, 7))
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte(sample))
	f.Add([]byte(utf16(f, unicode.LittleEndian, unicode.UseBOM)))
	f.Add([]byte("Z\xfcrich"))
	f.Fuzz(func(t *testing.T, data []byte) {
		text, err := Decode(data)
		if err == nil && !utf8.Valid(text) {
			t.Errorf("%q", text)
		}
		if utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 && !bytes.Equal(bytes.TrimPrefix(data, []byte("\ufeff")), text) {
			t.Errorf("%q became %q, %v", data, text, err)
		}
	})
}

func TestValueLosesOnlyEnclosingQuotes(t *testing.T) {
	for text, want := range map[string]string{" “ a ” ": "a", "“a": "“a", "a”": "a”", "“": "“", "“”": ""} {
		if got := Value(text); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
