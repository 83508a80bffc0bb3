package apispec

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"
)

// All encodings of a text give the same result.
func TestUTF8(t *testing.T) {
	const text = `{"ids": ["é", "😀"]}`
	encode := func(order binary.AppendByteOrder) (b []byte) {
		for _, unit := range utf16.Encode([]rune(text)) {
			b = order.AppendUint16(b, unit)
		}
		return b
	}
	little, big := string(encode(binary.LittleEndian)), string(encode(binary.BigEndian))
	for name, saved := range map[string]string{
		"UTF-8":                text,
		"UTF-8 with a mark":    "\xEF\xBB\xBF" + text,
		"UTF-16LE":             little,
		"UTF-16BE":             big,
		"UTF-16LE with a mark": "\xFF\xFE" + little,
		"UTF-16BE with a mark": "\xFE\xFF" + big,
	} {
		if got := string(UTF8([]byte(saved))); got != text {
			t.Errorf("%s: %q", name, got)
		}
	}
	for saved, want := range map[string]string{"a\x00\x3D\xD8\x00\xDE": "a😀", "a\x00\x3D\xD8b\x00": "a\uFFFDb"} {
		if got := string(UTF8([]byte(saved))); got != want {
			t.Errorf("%q: %q", saved, got)
		}
	}
	for _, odd := range []string{"", "{", "\xFF", "\xFF\xFE", "\xFF\xFE{", "{\x00\x3D\xD8"} {
		UTF8([]byte(odd)) // does not panic
	}
}
