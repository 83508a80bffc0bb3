package input

import (
	"strings"
	"testing"

	"mirrornet/pkg/ensembl"
)

// Long names end the vote before the early ones fill the memory.
func TestEarlyNamesAreBounded(t *testing.T) {
	m := NewMajority(Reader{}, "variants", nil)

	const length = maxKept / 8
	for i := 0; i < votingLines && !m.hasEnded(); i++ {
		m.keepEarly(strings.Repeat("A", length+i))
	}
	if len(m.early) != 8 {
		t.Errorf("%d names of %d bytes are kept, want 8", len(m.early), length)
	}
}

func TestStatedCountingKeepsNothing(t *testing.T) {
	for comment, want := range map[string]counting{
		"##counts-from=0":       fromZero,
		"##counts-from=1\r":     fromOne,
		`"##counts-from=1",,`:   fromOne,
		"##counts-from=unknown": unknownCounting,
	} {
		m := NewMajority(Reader{}, "variants", nil)
		m.ReadHeader([]string{comment})

		state, err := m.Survey(t.Context(), []ensembl.Line{{Text: "1:101:A:G"}})
		if state != ensembl.SurveyEnded || err != nil || m.kept > 0 || m.follow() != want {
			t.Errorf("%q: state %v, %v, %d bytes kept, counting %v; want an ended vote for %v",
				comment, state, err, m.kept, m.follow(), want)
		}
	}
}
