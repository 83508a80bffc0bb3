package input

import "strings"

// This file decides how a list counts in NAME:POSITION:REF:ALT.
//
// A swapped or mistyped name fits the neighbouring position one time in four. So a few votes against the others are
// taken for such faults, and their names get errors. Only votes that faults cannot explain show two joined lists.

// counting tells how the position of a name counts.
type counting int

const (
	unknownCounting counting = iota
	fromZero
	fromOne
)

func (c counting) String() string {
	if c == fromZero {
		return "SPDI, which counts from 0"
	}
	return "counting from 1, as VCF does"
}

// positions tells at which of a name's two positions the genome has some bases.
type positions struct{ zero, one bool }

func (p positions) both() bool    { return p.zero && p.one }
func (p positions) neither() bool { return !p.zero && !p.one }

func (p positions) or(q positions) positions { return positions{p.zero || q.zero, p.one || q.one} }

// only returns the counting if there is exactly one position.
func (p positions) only() counting {
	switch {
	case p.zero == p.one:
		return unknownCounting
	case p.one:
		return fromOne
	}
	return fromZero
}

// outcome is the result of a vote.
//
//	kind      a name that fits one position           a name that fits both
//	noVote    stands there, if it has no convention   follows its convention, or gets an error
//	settled   follows the list                        follows the list
//	disputed  stands there if the leader says so      gets an error
//	joined    stands there                            gets an error
type outcome struct {
	kind   outcomeKind
	leader counting // may be unknown if the vote is disputed
	isLone bool     // there was a single vote, which does not overrule a convention
}

type outcomeKind int

const (
	noVote outcomeKind = iota
	settled
	disputed
	joined
)

// statedOutcomes holds the header lines that replace the vote.
var statedOutcomes = map[string]outcome{
	"##counts-from=0":       {kind: settled, leader: fromZero},
	"##counts-from=1":       {kind: settled, leader: fromOne},
	"##counts-from=both":    {kind: joined},
	"##counts-from=unknown": {kind: noVote},
}

// statedCounting returns the outcome that a line states. A spreadsheet may have added quotes and empty cells to it.
func statedCounting(line string) (stated outcome, ok bool) {
	stated, ok = statedOutcomes[strings.Trim(line, "\" \t\r\n,;")]
	return stated, ok
}

// place returns the counting of a name that fits some positions, or unknownCounting if any would be a guess. usual is
// the convention of its spelling, if it has one.
func (o outcome) place(fits positions, usual counting) counting {
	switch {
	case o.kind == noVote && usual != unknownCounting:
		return usual
	case o.isLone && usual != unknownCounting:
		return usual
	case o.kind == settled:
		return o.leader
	case o.kind == disputed && fits.only() != o.leader:
		return unknownCounting
	}
	return fits.only()
}

// votes holds a number of names for each counting.
type votes struct{ zero, one int }

func (v *votes) add(vote counting) {
	switch vote {
	case fromZero:
		v.zero++
	case fromOne:
		v.one++
	}
}

func (v *votes) addEach(p positions) {
	if p.zero {
		v.zero++
	}
	if p.one {
		v.one++
	}
}

func (v votes) of(c counting) int {
	if c == fromZero {
		return v.zero
	}
	return v.one
}

func (v votes) total() int    { return v.zero + v.one }
func (v votes) majority() int { return max(v.zero, v.one) }
func (v votes) minority() int { return min(v.zero, v.one) }

// ballot holds the votes of a list.
type ballot struct {
	names    int
	byRef    votes
	byEither votes // a position counts if it has REF or ALT
	misfits  int   // names that fit neither position
	swapped  int   // those of them whose ALT fits one

	// These also count the names that fit both positions.
	refFits, eitherFits votes
}

// add counts a name, given the positions at which the genome has its alleles.
func (b *ballot) add(ref, alt positions, isEitherOrder bool) {
	either := ref.or(alt)
	b.names++
	b.refFits.addEach(ref)
	b.eitherFits.addEach(either)

	if isEitherOrder {
		ref = either
	}
	b.byRef.add(ref.only())
	b.byEither.add(either.only())

	if ref.neither() {
		b.misfits++
	}
	if ref.neither() && !alt.neither() {
		b.swapped++
	}
}

// beatsChance reports whether a counting fits more names than any position would. That has REF of a quarter of them,
// and either allele of half.
func (b ballot) beatsChance(c counting) bool {
	return 2*b.refFits.of(c) > b.names || 5*b.eitherFits.of(c) >= 4*b.names
}

const (
	// longList is the number of names from which a list's faults must not decide its vote.
	longList = 20
	// fewestVotes is the smallest number of votes that is not taken for chance.
	fewestVotes = 3
	// fewestJoined is the number of votes that each of two joined long lists must have.
	fewestJoined = 5
)

// counted returns the votes that count.
func (b ballot) counted() votes {
	// In a swapped list, the names whose REF fits do so by chance, and would elect the wrong counting.
	if b.swapped >= fewestVotes {
		return b.byEither
	}
	return b.byRef
}

func (b ballot) outcome() outcome {
	v := b.counted()
	if v.total() == 0 {
		return outcome{kind: noVote}
	}
	if b.showsTwoLists() {
		return outcome{kind: joined}
	}

	leader := fromOne
	if v.zero > v.one {
		leader = fromZero
	}

	lead := v.majority() - v.minority()
	hasFaults := v.minority()+b.misfits > 0
	isWeak := lead < fewestVotes || lead < v.minority() || !b.beatsChance(leader)
	if lead == 0 || (b.names >= longList && hasFaults && isWeak) {
		return outcome{kind: disputed}
	}

	// Faults that fit the neighbour are fewer than those that fit nowhere, apart from one or two.
	if v.minority() > b.misfits+min(2, v.total()/10) {
		return outcome{kind: disputed, leader: leader}
	}
	return outcome{kind: settled, leader: leader, isLone: v.total() == 1}
}

// outcomeBelowOne is the outcome for accessions below ##counts-from=1. A few faults can decide a short list's vote, so
// that may confirm the line, but not overrule it.
func (b ballot) outcomeBelowOne() outcome {
	o := b.outcome()
	confirms := b.counted().zero == 0
	if o.kind == settled && (confirms || b.names >= longList) {
		return outcome{kind: settled, leader: o.leader}
	}
	return outcome{kind: disputed, leader: fromOne}
}

// showsTwoLists reports whether both countings have more votes than faults could give them.
func (b ballot) showsTwoLists() bool {
	minority := b.byRef.minority()
	if 4*minority < b.byRef.total() || minority < 4*b.misfits {
		return false
	}

	// A swapped name has its ALT at the true position, so it casts no vote by either allele.
	if b.names >= longList {
		return minority >= fewestJoined && b.byEither.minority() >= 2
	}
	return minority >= 2 || b.byRef.total() == 2
}
