package sockets

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/http2"
)

func TestSameAddress(t *testing.T) {
	for _, c := range []struct {
		bound, wanted string
		same          bool
	}{
		{"[::]:80", ":80", true},
		{"[::]:80", "0.0.0.0:80", true},
		{"0.0.0.0:80", "[::]:80", true},
		{"127.0.0.1:80", "[::ffff:127.0.0.1]:80", true},
		{"[::1]:80", "[0::1]:80", true},
		{"[::]:80", "127.0.0.1:80", false},
		{"127.0.0.1:80", ":80", false},
		{"127.0.0.1:80", "127.0.0.1:81", false},
		{"127.0.0.1:80", "80", false},
	} {
		if got := sameAddress(c.bound, c.wanted); got != c.same {
			t.Errorf("%s and %s: %v", c.bound, c.wanted, got)
		}
	}
}

// However the output is split, the notice is allowed only between frames and outside a header block.
func FuzzFramePosition(f *testing.F) {
	for _, step := range []uint8{0, 1, 4, 9, 29, 255} {
		f.Add(make([]byte, 300), step)
		f.Add([]byte{}, step)
	}
	f.Fuzz(func(t *testing.T, payload []byte, step uint8) {
		var out bytes.Buffer
		w := http2.NewFramer(&out, nil)
		w.WriteSettings()
		w.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: payload})
		w.WriteContinuation(1, true, payload)
		allowed := []int{out.Len()}
		w.WriteData(1, true, payload)
		allowed = append(allowed, out.Len())
		w.WriteGoAway(1, http2.ErrCodeNo, nil)
		var position framePosition
		offset := 0
		for piece := range slices.Chunk(out.Bytes(), int(step)+1) {
			position.advance(piece)
			if offset += len(piece); position.allowsNotice() != slices.Contains(allowed, offset) {
				t.Fatalf("wrong at offset %d; allowed: %v", offset, allowed)
			}
		}
	})
}

// What a successor has reported is kept, whatever it writes before it ends.
func FuzzReports(f *testing.F) {
	for _, rest := range []string{"", `{"Stopping":true}`, `{"Later":[1]} null {"Stopp`, `{"Replaced":7}`} {
		f.Add(rest)
	}

	f.Fuzz(func(t *testing.T, rest string) {
		sum, closed := readReports(json.NewDecoder(strings.NewReader(`{"Replaced":true}` + rest)))
		withdrawn := strings.Contains(rest, "false")
		if !closed || (!sum.Replaced && !withdrawn) {
			t.Errorf("got %+v; closed: %v", sum, closed)
		}
	})
}

// The other process of a handover may be the latest release.
func TestNamesInHandoverMessages(t *testing.T) {
	messages := struct {
		Offer  offer
		Result result
	}{offer{Pipes: []offeredPipe{{Kind: "k", Name: "n"}}}, result{Pipes: []string{"k"}}}

	const want = `{"Offer":{"Sockets":null,"State":null,"Links":[{"Kind":"k","Name":"n"}]},` +
		`"Result":{"Error":"","Links":["k"]}}`
	if got, err := json.Marshal(messages); string(got) != want {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}
