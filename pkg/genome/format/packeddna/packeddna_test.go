package packeddna

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"
)

const place = 7<<24 | 3

// randomBases returns runs of bases, soft-masked bases, N and other bytes.
func randomBases(rnd *rand.Rand, length int) []byte {
	kinds := []string{"ACGT", "ACGT", "acgt", "N", "n", "ACGTacgtRYKMrykm", "U-*@`{\x00\xe1\xff"}

	var bases []byte
	for len(bases) < length {
		kind := kinds[rnd.IntN(len(kinds))]
		for range 1 + rnd.IntN(40) {
			bases = append(bases, kind[rnd.IntN(len(kind))])
		}
	}
	return bases[:length]
}

// checkRead compares one read of the packed text with the text.
func checkRead(t *testing.T, text []byte, offset, length int) {
	t.Helper()
	piece, err := Parse(place, new(Packer).Append(nil, place, text))
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}

	want := bytes.Clone(text[min(offset, len(text)):min(offset+length, len(text))])
	got := make([]byte, length)
	n := piece.Copy(got, offset)
	if !bytes.Equal(got[:n], want) {
		t.Fatalf("%d bases from %d of %q: %q, want %q", length, offset, text, got[:n], want)
	}

	for i, letter := range want {
		if 'a' <= letter && letter <= 'z' {
			want[i] -= 'a' - 'A'
		}
	}
	n = piece.CopyUpper(got, offset)
	if !bytes.Equal(got[:n], want) {
		t.Fatalf("%d upper-case bases from %d of %q: %q, want %q", length, offset, text, got[:n], want)
	}
}

func TestReadsAreExact(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	for range 3000 {
		text := randomBases(rnd, rnd.IntN(200))
		checkRead(t, text, 0, len(text))
		checkRead(t, text, rnd.IntN(210), rnd.IntN(100))
	}
}

// Stored files depend on these bytes.
func TestFormat(t *testing.T) {
	const want = "\x01" + "\x85\x0f\x9d\x1a" + "\x0a" + "\x01\x04\x02N" + "\x01\x05\x03" + "\xb4\x40\x0b"

	got := new(Packer).Append(nil, place, []byte("ACGTNnacGT"))
	if string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSize(t *testing.T) {
	for _, tc := range []struct {
		name, text string
		most       int
	}{
		{"bases", strings.Repeat("GATC", 4096), 4096 + 10},
		{"a gap", strings.Repeat("N", 16384), 16},
		{"soft-masked", strings.Repeat(strings.Repeat("GATC", 64)+strings.Repeat("gatc", 64), 32), 4096 + 10 + 32*4},
	} {
		size := len(new(Packer).Append(nil, place, []byte(tc.text)))
		if size > tc.most {
			t.Errorf("%s: %d bytes, want at most %d", tc.name, size, tc.most)
		}
	}
}

func TestDamageIsNoticed(t *testing.T) {
	data := new(Packer).Append(nil, place, randomBases(rand.New(rand.NewPCG(3, 4)), 300))

	for i := range data {
		if _, err := Parse(place, data[:i]); !errors.Is(err, ErrDamaged) {
			t.Errorf("cut after %d bytes: %v", i, err)
		}

		for bit := range 8 {
			changed := bytes.Clone(data)
			changed[i] ^= 1 << bit
			if _, err := Parse(place, changed); err == nil {
				t.Errorf("bit %d of byte %d changed without an error", bit, i)
			}
		}
	}

	if _, err := Parse(place+1, data); !errors.Is(err, ErrDamaged) {
		t.Errorf("in another row: %v", err)
	}

	data[0] = version + 1
	if _, err := Parse(place, data); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("a later version: %v", err)
	}
}

// FuzzPiece uses its input as a text, and as the fields of a piece with a right checksum.
func FuzzPiece(f *testing.F) {
	f.Add([]byte("ACGTNnacGT"), uint8(3))
	f.Add(new(Packer).Append(nil, place, []byte("ACGTNnacGT"))[headerSize:], uint8(1))

	f.Fuzz(func(t *testing.T, input []byte, offset uint8) {
		checkRead(t, input[:min(len(input), maxLength)], int(offset), 100)

		header := binary.LittleEndian.AppendUint32([]byte{version}, checksum(place, input))
		piece, err := Parse(place, append(header, input...))
		if err == nil {
			piece.Copy(make([]byte, 300), int(offset))
		}
	})
}

func BenchmarkPiece(b *testing.B) {
	text := []byte(strings.Repeat(strings.Repeat("GATC", 64)+strings.Repeat("gatc", 64), 32))
	var packer Packer
	data := packer.Append(nil, place, text)

	b.Run("pack", func(b *testing.B) {
		b.SetBytes(int64(len(text)))
		for b.Loop() {
			data = packer.Append(data[:0], place, text)
		}
	})
	b.Run("unpack", func(b *testing.B) {
		b.SetBytes(int64(len(text)))
		for b.Loop() {
			piece, _ := Parse(place, data)
			piece.Copy(text, 0)
		}
	})
}
