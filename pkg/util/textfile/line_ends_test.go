package textfile

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

var lineEndCases = map[string]string{
	"":                     "",
	"a\nb":                 "a\nb",
	"a\r\n\r\nb\r\n":       "a\n\nb\n",
	"a\r\rb\r":             "a\n\nb\n",
	"a\r\r\nb\r\r\n":       "a\nb\n",
	"#h\na\rb\rc\r":        "#h\na\nb\nc\n",
	"a\r\tb\r\tc\nd\r,e\n": "a\tb\tc\nd,e\n",
	"a\r\tb\r\n":           "a\tb\n",
	"a,b\r,c\r,d":          "a,b\n,c\n,d",
	"a,b\r,c\rd,e\n":       "a,b\n,c\nd,e\n",
	"\xe9\r\xe8":           "\xe9\n\xe8",

	// Below a line with tabs, a CR may be within a cell.
	"a\tb\tc\nd\te\r|f\tg\n":      "a\tb\tc\nd\te|f\tg\n",
	"a\tb\r\nc\td\re\rf":          "a\tb\nc\tdef",
	"a\tb\nc\td\re\tf\n":          "a\tb\nc\td\ne\tf\n",
	"a\tb\tc\nd\te\rf\tg\rh\ti\r": "a\tb\tc\nd\te\nf\tg\nh\ti\n",
	"a\tb\n# c\rd\te\n":           "a\tb\n# c\nd\te\n",
}

func TestUnixLines(t *testing.T) {
	for text, want := range lineEndCases {
		if got := WithUnixLines(text); got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}

	// A table that begins in its second column has no line that settles the question.
	if got := WithUnixLines(strings.Repeat(",a\r", lookAhead)); got != strings.Repeat(",a\n", lookAhead) {
		t.Errorf("%d of %d rows remain", strings.Count(got, "\n"), lookAhead)
	}
}

func TestWideRecordStaysWhole(t *testing.T) {
	samples := strings.Repeat("\t0/1", lookAhead) + "\n"
	if got := WithUnixLines("a\tb" + samples + "c\td\r|e" + samples); got != "a\tb"+samples+"c\td|e"+samples {
		t.Errorf("two lines became %d", strings.Count(got, "\n"))
	}
}

func TestUnixLinesReturnsALineWithoutWaitingForMore(t *testing.T) {
	waited := errors.New("the reader has waited")
	r := UnixLines(io.MultiReader(strings.NewReader("a\r\nb\r"), iotest.ErrReader(waited)))

	p := make([]byte, 100)
	if n, err := r.Read(p); string(p[:n]) != "a\nb" || err != nil || r.(*lineEnds).err != nil {
		t.Errorf("got %q, %v, after %v", p[:n], err, r.(*lineEnds).err)
	}
	if _, err := io.ReadAll(r); err != waited {
		t.Errorf("the source's error became %v", err)
	}
}

// The result does not depend on the pieces in which a text arrives, and only line ends change.
func FuzzUnixLines(f *testing.F) {
	for text := range lineEndCases {
		f.Add(text)
	}
	withoutEnds := strings.NewReplacer("\r", "", "\n", "")

	f.Fuzz(func(t *testing.T, text string) {
		want := WithUnixLines(text)
		if strings.Contains(want, "\r") || withoutEnds.Replace(want) != withoutEnds.Replace(text) {
			t.Errorf("%q became %q", text, want)
		}
		if err := iotest.TestReader(UnixLines(iotest.OneByteReader(strings.NewReader(text))), []byte(want)); err != nil {
			t.Error(err)
		}
	})
}
