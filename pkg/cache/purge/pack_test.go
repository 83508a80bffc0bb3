package purge

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func largeDelta(lists ...[]string) *delta {
	log := NewLog(LogConfig{})
	for _, tags := range lists {
		log.issue(record{Tags: slices.Sorted(slices.Values(tags))})
	}
	return log.since(version{}, allRecords)
}

func TestPackedIDsAreHalfAsLong(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var tags []string
	for range 10_000 {
		tags = append(tags, fmt.Sprintf("id:ENSG%011d", random.IntN(300_000)))
	}

	m := message{Delta: largeDelta(tags)}
	short, long := encodeDelta(m, m.Delta, false, packed), encodeDelta(m, m.Delta, false, gzipped)
	if len(short) > len(long)/2 {
		t.Errorf("packed: %d bytes; gzipped: %d", len(short), len(long))
	}
}

func FuzzPackedMessage(f *testing.F) {
	f.Add(`id:a id:ab id:a","b é è \ "`)
	f.Add("\x00\x05 \x1f" + strings.Repeat("x", 40) + " " + strings.Repeat("x", 41))

	f.Fuzz(func(t *testing.T, text string) {
		unpack([]byte(text)) // must not panic

		small := strings.Split(text, " ")
		large := append(slices.Clone(small), strings.Repeat("y", largeRecord))
		sent := message{Delta: largeDelta(small, large, small, large)}

		var got, want message
		if err := decode(encodeDelta(sent, sent.Delta, false, packed), &got); err != nil {
			t.Fatal(err)
		}
		if err := decode(marshal(sent), &want); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(marshal(got), marshal(want)) {
			t.Errorf("%q changed on the way", text)
		}
	})
}
