package origin

import (
	"bufio"
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

func TestNumbersAndLengthsOfLines(t *testing.T) {
	longest := strings.Repeat("a", ensembl.MaxLine)
	text := func(s string) *lineReader {
		return &lineReader{in: bufio.NewReaderSize(strings.NewReader(s), groupBytes), verbatim: true, limit: maxVerbatim}
	}

	for want, l := range map[string]*lineReader{ // each line's number, its length, and whether it is cut
		"1 1 false|2 2 false|": {given: []string{"a", "bc"}},
		"2 1 false|4 2 false|": text("#x\na\n\nbc"),
		"1 1048576 false|":     text(longest + "\n"),
		"1 1048576 true|":      text(longest + "a\n"),
	} {
		got := ""
		for l.err == nil {
			if line, ok := l.element(); ok {
				got += fmt.Sprint(line.Number, len(line.Text), line.Cut, "|")
			}
		}
		if got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
