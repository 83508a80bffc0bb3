package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/bits"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

const (
	// votingLines is how many lines at the start of a stream may vote.
	votingLines = 1000
	// maxKept ends a survey early if the lines that wait for it take so much memory.
	maxKept = ensembl.MaxLine
	// lineOverhead is the memory of a line beside its text.
	lineOverhead = 64

	// After the vote, each line up to recountAll is compared with its outcome, and then one in recountEvery.
	recountAll   = 5000
	recountEvery = 8
)

// Majority collects the votes of a list on how it counts in NAME:POSITION:REF:ALT. Names with an accession may come
// from another source than their neighbours, so they have their own vote. In a stream, the first name that follows a
// vote waits for its end.
type Majority struct {
	reader Reader
	list   string       // the endpoint's list field
	remark func(string) // may be nil

	lines     int
	isWaiting bool
	kept      int // bytes of the waiting lines

	isStated       bool
	asksAccessions bool // they vote although the counting is stated

	plain, accessions electorate
	decided           sync.Once
}

// electorate is the names that share a vote.
type electorate struct {
	ballot  ballot
	outcome outcome

	// byConvention holds the votes of each spelling: with chr, with an accession, and with neither.
	byConvention [3]votes

	hasAlleles  bool // some name has two alleles, so it can count from 1
	hasOpenName bool // one of those fits both positions, and its spelling has no convention

	// dissent has a bit for each of the latest votes after the outcome, which is set if that contradicts it.
	dissent uint8
	// endsAt is the line from which the list seems to count otherwise, or 0.
	endsAt atomic.Int64
}

// NewMajority returns the vote of a stream. remark, if set, is told the outcome when the first line follows it.
func NewMajority(reader Reader, list string, remark func(sentence string)) *Majority {
	return &Majority{reader: reader, list: list, remark: remark}
}

// Vote lets the items of a JSON batch settle how they count. It must precede their reading.
func (r *Reader) Vote(ctx context.Context, items []string, usual spelling.Format) error {
	m := &Majority{reader: *r}
	r.Options.Majority = m

	for _, item := range items {
		if err := m.eachName(ctx, item, usual, m.countName); err != nil {
			return err
		}
	}
	return nil
}

// ReadHeader ends the vote if a comment states its outcome.
func (m *Majority) ReadHeader(comments []string) {
	for _, comment := range comments {
		stated, ok := statedCounting(comment)
		if !ok || m.isStated {
			continue
		}

		m.isStated = true
		m.plain.outcome, m.accessions.outcome = stated, stated

		// The line may be meant only for the other names, so an accession that fits as SPDI needs a vote. Only a
		// command can hold one, because a client that states its counting may wait for each result.
		if stated.leader == fromOne {
			m.accessions.outcome.kind = disputed
			m.asksAccessions = m.remark != nil
		}
	}
}

func (m *Majority) hasVote() bool { return !m.isStated || m.asksAccessions }

func (m *Majority) hasEnded() bool {
	return !m.hasVote() || m.lines >= votingLines || m.kept >= maxKept
}

// Survey counts the votes of some lines. It implements [ensembl.Lines.Survey].
func (m *Majority) Survey(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
	for _, line := range lines {
		if m.hasEnded() {
			break
		}

		if !textfile.IsComment(line.Text) {
			m.lines++
			if err := m.eachNameOf(ctx, line, m.countName); err != nil {
				return ensembl.SurveyEnded, err
			}
		}
		if m.isWaiting {
			m.kept += len(line.Text) + lineOverhead
		}
	}

	switch {
	case m.hasEnded():
		return ensembl.SurveyEnded, nil
	case m.isWaiting:
		return ensembl.SurveyWaits, nil
	}
	return ensembl.SurveyContinues, nil
}

func (m *Majority) countName(fit readings) {
	e := m.electorateOf(fit)
	e.ballot.add(fit.ref, fit.alt, m.reader.Options.EitherOrder)
	e.byConvention[fit.convention()].add(cmp.Or(fit.ref.only(), fit.ref.or(fit.alt).only()))

	if !fit.hasAlleles() {
		return
	}

	m.isWaiting, e.hasAlleles = true, true
	if fit.convention() == unknownCounting && m.reader.positionsOf(fit).both() {
		e.hasOpenName = true
	}
}

func (m *Majority) electorateOf(fit readings) *electorate {
	if fit.hasAccession() {
		return &m.accessions
	}
	return &m.plain
}

// Recount finds where another list is joined to a long one. It must see the groups of lines in order, after Survey.
func (m *Majority) Recount(ctx context.Context, lines []ensembl.Line) error {
	if !m.hasVote() {
		return nil
	}

	recount := func(fit readings) {
		// Only a name with alleles has waited for the end of the vote.
		followsVote := !m.isStated || fit.hasAccession()
		if fit.hasAlleles() && followsVote {
			m.decided.Do(m.decide)
			m.electorateOf(fit).recount(fit.ref.or(fit.alt).only(), lines[0].Number)
		}
	}
	for _, line := range lines {
		isSampled := line.Number <= recountAll || line.Number%recountEvery == 0
		if line.Number <= votingLines || !isSampled {
			continue
		}

		if err := m.eachNameOf(ctx, line, recount); err != nil {
			return err
		}
	}
	return nil
}

// recount notes a late vote. If seven of eight contradict the outcome, that ends where their group of lines begins.
func (e *electorate) recount(vote counting, groupStart int) {
	if vote == unknownCounting || e.outcome.kind != settled {
		return
	}

	e.dissent <<= 1
	if vote != e.outcome.leader {
		e.dissent |= 1
	}
	if bits.OnesCount8(e.dissent) >= 7 {
		e.endsAt.CompareAndSwap(0, int64(groupStart))
	}
}

func (m *Majority) eachNameOf(ctx context.Context, line ensembl.Line, visit func(readings)) error {
	if !mayHaveColons(line.Text) {
		return nil
	}

	text, _ := Element(line, m.list) // an error is reported when the line is annotated
	return m.eachName(ctx, text, UsualFormat(m.list), visit)
}

// mayHaveColons spares most other lines the costly recognition of their format.
func mayHaveColons(text string) bool {
	if PlainSeparator(text) != 0 {
		return false
	}

	mayHaveWideColons := strings.ContainsFunc(text, func(c rune) bool { return c > unicode.MaxASCII })
	return mayHaveWideColons || strings.Count(text, ":") >= 3
}

// eachName visits the names of a text that can vote. An element of JSON may hold several lines.
func (m *Majority) eachName(ctx context.Context, text string, usual spelling.Format, visit func(readings)) error {
	for text != "" {
		var line string
		line, text = CutLine(text)

		fit, err := m.readingsOf(ctx, line, usual)

		// A faulty name gets its error when it is annotated.
		if errors.As(err, new(*ensembl.Error)) {
			continue
		}
		if err != nil {
			return err
		}

		// A name without REF fits anywhere.
		if fit.found != "" {
			visit(fit)
		}
	}
	return nil
}

// readingsOf returns no readings for a line in another format.
func (m *Majority) readingsOf(ctx context.Context, line string, usual spelling.Format) (readings, error) {
	if !mayHaveColons(line) {
		return readings{}, nil
	}

	e, err := m.reader.Recognise(ctx, line, usual)
	if e.Format != spelling.SPDI || err != nil {
		return readings{}, err
	}
	return m.reader.readingsOf(ctx, e.Text)
}

// outcomeFor returns the outcome that a name in a line follows. m is nil for a name that stands alone.
func (m *Majority) outcomeFor(fit readings, line int) outcome {
	if m == nil {
		return outcome{kind: noVote}
	}
	m.decided.Do(m.decide)

	e := m.electorateOf(fit)
	o := e.outcome
	if end := e.endsAt.Load(); end > 0 && int64(line) >= end {
		o.kind = disputed
	}
	return o
}

// weaknesses tells why a vote may not hold for a name, unless it agrees with the name's convention: the list is short,
// or only names of another spelling have voted so. It must follow outcomeFor. m may be nil.
func (m *Majority) weaknesses(fit readings) (isShort, isOfOthers bool) {
	if m == nil || m.isStated {
		return false, false
	}

	e := m.electorateOf(fit)
	if e.outcome.kind != settled || e.outcome.leader == fit.convention() {
		return false, false
	}
	return e.ballot.names < longList, e.byConvention[fit.convention()].of(e.outcome.leader) == 0
}

// states reports whether the header says that the list has a counting. m may be nil.
func (m *Majority) states(c counting) bool {
	return m != nil && m.isStated && m.plain.outcome.leader == c
}

func (m *Majority) decide() {
	if m.asksAccessions {
		m.accessions.outcome = m.accessions.ballot.outcomeBelowOne()
	}
	if m.isStated {
		return
	}

	for _, e := range []*electorate{&m.plain, &m.accessions} {
		e.outcome = e.ballot.outcome()

		isOrdinarySPDI := e == &m.accessions && e.outcome.leader == fromZero
		if m.remark != nil && e.outcome.kind == settled && !e.outcome.isLone && !isOrdinarySPDI {
			m.remark(e.describe())
		}
	}
}

func (e *electorate) describe() string {
	v := e.ballot.counted()
	return fmt.Sprintf("NAME:POSITION:REF:ALT was read as %s. That follows %d of %s.",
		e.outcome.leader, v.majority(), words.Count(v.total(), "unambiguous line"))
}
