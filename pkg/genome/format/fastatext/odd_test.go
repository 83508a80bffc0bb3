package fastatext

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestSieve(t *testing.T) {
	for _, c := range []struct {
		text, want string
		skipped    int
	}{
		{">a x\r\nmk\r\nL\r\n", ">a x\nMKL\n", 0},
		{"title\nMK\n>a x\nMK", ">a x\nMK\n", 1},
		{">a x\nM1K\nMK\n>b y\nMK\n>\nMK\n>c z\nM>K", ">b y\nMK\n", 3},
		{">a x\n" + strings.Repeat("M", maxKept+1) + "\n>b y\nMK\n", ">b y\nMK\n", 1},
	} {
		sieve := NewSieve(NewReader(strings.NewReader(c.text), "f", Protein))

		got, err := io.ReadAll(sieve)
		if string(got) != c.want || sieve.Skipped != c.skipped || err != nil {
			t.Errorf("%.40q: got %.40q without %d, %v; want %q without %d", c.text, got, sieve.Skipped, err, c.want,
				c.skipped)
		}
	}
}

func TestSieveFails(t *testing.T) {
	for want, source := range map[string]io.Reader{
		"expected a FASTA header": strings.NewReader("<html>\n"),
		"cut off":                 io.MultiReader(strings.NewReader(">a\nMK\n>b\nM"), iotest.ErrReader(errors.New("cut off"))),
	} {
		_, err := io.ReadAll(NewSieve(NewReader(source, "f", Protein)))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// What passes a sieve has no odd record.
func FuzzSieve(f *testing.F) {
	f.Add(">a x\nM1K\n>b\nMK\n>\n")

	f.Fuzz(func(t *testing.T, text string) {
		once, _ := io.ReadAll(NewSieve(NewReader(strings.NewReader(text), "f", Protein)))

		again := NewSieve(NewReader(strings.NewReader(string(once)), "f", Protein))
		if _, err := io.ReadAll(again); err != nil || again.Skipped > 0 {
			t.Errorf("%q gives %q, which has the odd record %v, %v", text, once, again.FirstOdd, err)
		}
	})
}
