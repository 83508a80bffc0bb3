package fastatext_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"mirrornet/pkg/genome/format/fastatext"
)

// summarize returns name@line=bases for each sequence, or the error.
func summarize(text io.Reader) string {
	reader := fastatext.NewReader(text, "f", fastatext.DNA)
	var sequences []string

	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return strings.Join(sequences, " ")
		}
		if err != nil {
			return err.Error()
		}

		bases, err := io.ReadAll(reader)
		if err != nil {
			return err.Error()
		}
		sequences = append(sequences, fmt.Sprintf("%s@%d=%s", header.Name, header.Line, bases))
	}
}

var cases = map[string]string{
	">a one\nACGT\nacgu\n>b\nRYx-":              "a@1=ACGTACGT b@4=RYNN",
	"\r\n> a\r\nAC GT \r\n\r\n;note\r\n>b\r\nN": "a@2=ACGT b@6=N",
	">a\rAC\r>b\rGT\r":                          "a@1=AC b@3=GT",
	">a\nacgtnACGTNacgtnACGTNryk\nACGTACGTA":    "a@1=ACGTNACGTNACGTNACGTNRYKACGTACGTA",
	">a\nACGTACGTACGEACGTACGT":                  `f:2: 'E' is not a base: check that this is the right FASTA file`,
	"ACGT\n":                                    `f:1: expected a FASTA header such as ">chr1", found "ACGT"`,
	">\nACGT\n":                                 `f:1: the header has no name: write one after ">"`,
	">a\nAC>b\nGT":                              `f:2: ">" stands inside a sequence: begin each header on a new line`,
}

func TestReader(t *testing.T) {
	for text, want := range cases {
		got := summarize(strings.NewReader(text))
		if got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func FuzzReader(f *testing.F) {
	for text := range cases {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		whole := summarize(strings.NewReader(text))
		bytewise := summarize(iotest.OneByteReader(strings.NewReader(text)))
		if whole != bytewise {
			t.Errorf("read whole: %s; byte by byte: %s", whole, bytewise)
		}
	})
}
