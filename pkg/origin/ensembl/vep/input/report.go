package input

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file gives the verdict on a list as data, so that a client can ask its user before it shows any consequence.
// pkg/PROTOCOL.md describes the fields.

// Report is the verdict on the lines that are judged together.
type Report struct {
	Chromosomes   PartReport `json:"chromosomes"`
	Mitochondrion PartReport `json:"mitochondrion"`

	// These are the votes of names with colons. A kind has none if no name of it needs one.
	Plain      *VoteReport `json:"plain,omitempty"`
	Accessions *VoteReport `json:"accessions,omitempty"`

	// WithoutKnown names the chromosomes whose known variants are not loaded, although those of others are.
	WithoutKnown []string `json:"without_known,omitempty"`
}

// PartReport is the verdict on a part of the genome.
type PartReport struct {
	Compared int `json:"compared"`
	Misfits  int `json:"misfits"`
	Swapped  int `json:"swapped"` // the misfits whose alternative allele fits

	Doubt         string `json:"doubt,omitempty"` // "weak", or "strong" if the lines are refused
	Cause         string `json:"cause,omitempty"` // "header", or the name of one of [causes]
	OtherAssembly bool   `json:"other_assembly,omitempty"`
}

// VoteReport is the outcome of a vote.
type VoteReport struct {
	From    string `json:"from"` // a value of ##counts-from
	Votes   int    `json:"votes"`
	Voters  int    `json:"voters"`
	Unclear string `json:"unclear,omitempty"` // "split", "few" or "open"; see [electorate.whyUnclear]
}

// mostNamed limits the sequences in a report, which must fit into a header.
const mostNamed = 50

// Report returns the verdict on the lines that Inspect has seen. data is that of the request.
func (checker *AssemblyChecker) Report(ctx context.Context, data *source.Data) (Report, error) {
	report := Report{Chromosomes: checker.reportOn(chromosomes), Mitochondrion: checker.reportOn(mitochondrion)}
	report.Plain, report.Accessions = checker.sampler.Options.Majority.report()
	if data.Known != source.KnownBySequence {
		return report, nil
	}

	for _, name := range slices.Sorted(maps.Keys(checker.sequences)) {
		lacks, err := data.LacksKnown(ctx, checker.sequences[name])
		if err != nil {
			return Report{}, err
		}
		if lacks && len(report.WithoutKnown) < mostNamed {
			report.WithoutKnown = append(report.WithoutKnown, name)
		}
	}
	return report, nil
}

func (checker *AssemblyChecker) reportOn(part genomePart) PartReport {
	var isInPart, hasOtherLength bool
	for name := range checker.sequences {
		if partNamed(name) == part {
			isInPart = true
			hasOtherLength = hasOtherLength || checker.stated.otherLength(name) != ""
		}
	}

	f := checker.verdict[part]
	report := checker.parts[part].report(f)

	// A header of GRCh37 casts no doubt on IDs, nor on a file that has only the mitochondrion.
	if !isInPart && report.Compared == 0 {
		return PartReport{}
	}

	// No allele outweighs a length in the header, so the variants of that sequence get its warning.
	if f.level == undecided && hasOtherLength {
		report.Doubt, report.Cause = "weak", "header"
		report.OtherAssembly = true
	}
	return report
}

// report describes the evidence and its finding.
func (t *tally) report(f Finding) PartReport {
	all := t.alleles.plus(t.anchors)
	report := PartReport{Compared: all.total(), Misfits: all.swapped + all.neither, Swapped: t.alleles.swapped}

	if !f.IsDoubt() {
		// Each swapped substitution gets an error. But both alleles of a swapped indel fit, so it would get the
		// opposite change in silence.
		if t.alleles.mixesOrders() {
			report.Doubt, report.Cause = "weak", swappedCause
		}
		return report
	}

	report.Doubt, report.OtherAssembly = "weak", f.MayBeOtherAssembly()
	if f.Refuses() {
		report.Doubt = "strong"
	}

	switch {
	case f.claim != "":
		report.Cause = "header"
	case f.cause != nil:
		report.Cause = f.cause.name
	}
	return report
}

// noteSequence keeps the sequence of a sample for the report.
func (checker *AssemblyChecker) noteSequence(v *variant.Variant) {
	if checker.sequences != nil && v.On != nil {
		checker.sequences[v.On.Name] = v.On
	}
}

// report ends the vote, and returns its outcomes. m may be nil.
func (m *Majority) report() (plain, accessions *VoteReport) {
	if m == nil || m.isStated {
		return nil, nil
	}

	m.decided.Do(m.decide)
	return m.plain.report(fromOne), m.accessions.report(fromZero)
}

// report returns nil if no name depends on the vote. asWritten is the counting that such names usually have.
func (e *electorate) report(asWritten counting) *VoteReport {
	if !e.hasAlleles {
		return nil
	}

	v := e.ballot.counted()
	report := &VoteReport{From: "unknown", Votes: v.majority(), Voters: v.total(), Unclear: e.whyUnclear(asWritten)}

	switch {
	case e.outcome.kind != settled:
	case e.outcome.leader == fromZero:
		report.From = "0"
	default:
		report.From = "1"
	}
	return report
}

// whyUnclear tells why the user should say how the names count, or returns "".
func (e *electorate) whyUnclear(asWritten counting) string {
	o, isShort := e.outcome, e.ballot.names < longList
	if o.kind == disputed || o.kind == joined {
		return "split"
	}

	// A few swapped or mistyped names can all fit their neighbours.
	if o.kind == settled && isShort && o.leader != asWritten {
		return "few"
	}

	// In a short list, names with chr do not place those without.
	lacksOwnVote := o.kind == noVote || (isShort && e.byConvention[unknownCounting].total() == 0)
	if lacksOwnVote && e.hasOpenName {
		return "open"
	}
	return ""
}
