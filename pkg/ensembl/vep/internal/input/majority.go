package input

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"unicode"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/textfile"
	"mirrornet/pkg/words"
)

const (
	// votingLines is how many lines at the start of a list may vote.
	votingLines = 1000
	// maxWaiting ends the vote early if the lines that wait for it take so much memory.
	maxWaiting = ensembl.MaxLine
	// lineOverhead is the memory of a line beside its text.
	lineOverhead = 64
)

// counting tells how the position of NAME:POSITION:REF:ALT counts.
type counting int

const (
	unknownCounting counting = iota
	fromZero
	fromOne
)

// statedCountings holds the header lines that replace the vote, for a list that is sent in parts.
var statedCountings = map[string]counting{
	"##counts-from=0":       fromZero,
	"##counts-from=1":       fromOne,
	"##counts-from=unknown": unknownCounting,
}

// Majority finds out how a list counts in NAME:POSITION:REF:ALT. The lines that fit only one reading vote, and those
// that fit both follow. A line with an accession does neither. annotate-colons.js of the dashboard has the same rule.
type Majority struct {
	reader Reader
	list   string       // the endpoint's list field
	remark func(string) // may be nil

	lines   int
	waiting int // bytes from the first line that follows
	votes   [fromOne + 1]int

	decided sync.Once
	result  counting
}

// NewMajority returns the vote of a stream. remark, if set, is told the result when the first line follows it.
func NewMajority(reader Reader, list string, remark func(sentence string)) *Majority {
	return &Majority{reader: reader, list: list, remark: remark}
}

// ReadHeader ends the vote if a comment states its result.
func (m *Majority) ReadHeader(comments []string) {
	for _, comment := range comments {
		if stated, ok := statedCountings[strings.TrimSpace(comment)]; ok {
			m.lines = votingLines
			m.decided.Do(func() { m.result = stated })
		}
	}
}

func (m *Majority) hasEnded() bool { return m.lines >= votingLines || m.waiting >= maxWaiting }

// Survey counts the votes of some lines. It implements [ensembl.Lines.Survey].
func (m *Majority) Survey(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
	for _, line := range lines {
		if m.hasEnded() {
			break
		}

		follows, err := m.countLine(ctx, line)
		if err != nil {
			return ensembl.SurveyEnded, err
		}
		if follows || m.waiting > 0 {
			m.waiting += len(line.Text) + lineOverhead
		}
	}

	switch {
	case m.hasEnded():
		return ensembl.SurveyEnded, nil
	case m.waiting > 0:
		return ensembl.SurveyWaits, nil
	}
	return ensembl.SurveyContinues, nil
}

// countLine counts the votes of a line, and reports whether it needs the result. A line of JSON may hold several names.
func (m *Majority) countLine(ctx context.Context, line ensembl.Line) (follows bool, _ error) {
	if textfile.IsComment(line.Text) {
		return false, nil
	}
	m.lines++

	rest, _ := Element(line, m.list) // an error is reported when the line is annotated
	for rest != "" {
		var text string
		text, rest = CutLine(rest)

		fit, err := m.readingsOf(ctx, text)
		reportedLater := errors.As(err, new(*ensembl.Error))
		if err != nil && !reportedLater {
			return false, err
		}

		switch {
		case err != nil || fit.name.Deleted == "" || fit.hasAccession():
		case fit.both():
			follows = true
		case fit.asVCF != nil:
			m.votes[fromOne]++
		case fit.asSPDI != nil:
			m.votes[fromZero]++
		}
	}
	return follows, nil
}

// readingsOf returns no readings for a line in another format.
func (m *Majority) readingsOf(ctx context.Context, line string) (readings, error) {
	if PlainSeparator(line) != 0 {
		return readings{}, nil
	}

	mayHaveWideColons := strings.ContainsFunc(line, func(c rune) bool { return c > unicode.MaxASCII })
	if strings.Count(line, ":") < 3 && !mayHaveWideColons {
		return readings{}, nil
	}

	e, err := m.reader.Recognise(ctx, line, UsualFormat(m.list))
	if e.Format != spelling.SPDI || err != nil {
		return readings{}, err
	}
	return m.reader.readingsOf(ctx, e.Text)
}

// follow returns the result for a line that fits both readings. Survey holds such a line back until the last vote.
// m may be nil.
func (m *Majority) follow() counting {
	if m == nil {
		return unknownCounting
	}

	m.decided.Do(m.decide)
	return m.result
}

func (m *Majority) decide() {
	var reading string
	switch {
	case m.votes[fromOne] > m.votes[fromZero]:
		m.result, reading = fromOne, "counting from 1, as VCF does"
	case m.votes[fromZero] > m.votes[fromOne]:
		m.result, reading = fromZero, "SPDI, which counts from 0"
	default:
		return
	}

	if m.remark != nil {
		m.remark(fmt.Sprintf("Where NAME:POSITION:REF:ALT fits two positions, it was read as %s. That follows %d of %s.",
			reading, m.votes[m.result], words.Count(m.votes[fromZero]+m.votes[fromOne], "unambiguous line")))
	}
}
