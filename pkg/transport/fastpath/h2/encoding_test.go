package h2

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// The lengths and the index of Accept-Charset meet the limits of HPACK's integer prefixes.
func TestBlockIsValidHPACK(t *testing.T) {
	for _, length := range []int{0, 126, 127, 128, 255, 256} {
		value := strings.Repeat("V", length)
		head := "HTTP/1.1 404 Not Found\r\nAccept-Charset: a\r\nZ-A: " + value + "\r\n\r\n"

		got, err := hpack.NewDecoder(0, nil).DecodeFull(appendBlock(nil, []byte(head)))
		want := []hpack.HeaderField{{Name: ":status", Value: "404"}, {Name: "accept-charset", Value: "a"},
			{Name: "z-a", Value: value}}
		if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%d bytes: got %v, %v", length, got, err)
		}
	}
}

func TestPaddingAndPriorityAtTheirLimits(t *testing.T) {
	const padded, priority = http2.FlagHeadersPadded, http2.FlagHeadersPriority

	for _, c := range []struct {
		flags         http2.Flags
		payload, want string
	}{
		{padded, "", "||false"},
		{padded, "\x02pp", "||true"},
		{padded, "\x03pp", "||false"},
		{priority, "1234", "||false"},
		{priority, "12345", "12345||true"},
		{padded | priority, "\x0112345fp", "12345|f|true"},
	} {
		dependency, fragment, ok := frame{flags: c.flags}.split([]byte(c.payload))
		if got := fmt.Sprintf("%s|%s|%t", dependency, fragment, ok); got != c.want {
			t.Errorf("%q: got %s, want %s", c.payload, got, c.want)
		}
	}
}

func TestRepeatedSettingsAtTheirLimits(t *testing.T) {
	tableSize := func(n byte) []byte { return []byte{0, 1, 0, 0, 0, n} }
	most := append(bytes.Repeat(tableSize(9), 99), tableSize(7)...)

	if got, ok := mergeSettings(most); !ok || !bytes.Equal(got, tableSize(7)) {
		t.Errorf("100 settings: got %v, %t", got, ok)
	}
	for _, invalid := range [][]byte{append(most, tableSize(7)...), most[:13]} {
		if _, ok := mergeSettings(invalid); ok {
			t.Errorf("%d bytes are merged", len(invalid))
		}
	}
}

func TestFieldsThatDifferInHTTP1(t *testing.T) {
	te, accept := hpack.HeaderField{Name: "te", Value: "trailers"}, hpack.HeaderField{Name: "accept", Value: "a"}

	for i, headers := range [][]hpack.HeaderField{{te, accept}, {te, te}, {{Name: "cookie"}}} {
		r := request{method: "GET", scheme: "https", headers: headers}
		if r.eligible() != (i == 0) {
			t.Errorf("%v: eligible is %t", headers, r.eligible())
		}
	}
}
