package input

import (
	"context"
	"errors"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file marks the indels of an input that often swaps REF and ALT, as PLINK's files do. A swapped SNV gets an
// error. But if the genome reads AT, both A>AT and AT>A fit, so a swapped indel would get the opposite change in
// silence. Most sound indels fit both ways too, so only the input's SNVs are evidence.

// snvCounts counts the SNVs whose reference allele was compared with the genome.
type snvCounts struct{ judged, swapped int }

func (c *snvCounts) add(all []*variant.Variant) {
	for _, v := range all {
		isSNV := len(v.Stated.Bases) == 1 && len(v.Stated.Alt) == 1 && variant.IsACGT(v.Stated.Alt) && !v.Structural
		if !isSNV || v.Evidence == variant.NoEvidence {
			continue
		}

		c.judged++
		if v.Evidence.Has(variant.RefIsSwapped) {
			c.swapped++
		}
	}
}

// areMixed reports whether at least three SNVs are swapped, and at least 2 %. Any large file may have a stray one.
func (c snvCounts) areMixed() bool { return c.swapped >= 3 && 50*c.swapped >= c.judged }

// mayBeMixed reports whether half that share is swapped.
func (c snvCounts) mayBeMixed() bool { return c.swapped > 0 && 100*c.swapped >= c.judged }

// WarnOfOrder marks those of some variants that are indels, and would also fit with their alleles swapped.
func (r *Reader) WarnOfOrder(ctx context.Context, all []*variant.Variant) error {
	for _, v := range all {
		s := v.Stated
		isIndel := len(s.Alt) != len(s.Bases) && s.Alt != "" && variant.IsACGT(s.Alt) && variant.IsACGT(s.Bases)

		// If alleles of two lengths are written for the reverse strand, they share no start.
		isWrittenForward := (v.Strand < 0) == (v.Lifted < 0)
		if !isIndel || !isWrittenForward || v.Structural || v.WhyNotAnnotated() != "" {
			continue
		}

		r.Genome.Reset(ctx, r.Data.Source, v.On.Name)
		if r.hasStatedAlt(v) {
			v.Warn(variant.AmbiguousInput, "Many SNVs of this input have REF and ALT swapped, and this indel fits the genome "+
				"in both orders. If it is swapped too, the true change is the opposite one. Check which allele is the reference")
		}
		if r.Genome.Err != nil {
			return r.Genome.Err
		}
	}
	return nil
}

// hasStatedAlt reports whether the genome has a variant's alternative allele where the reference allele begins.
func (r *Reader) hasStatedAlt(v *variant.Variant) bool {
	for i, base := range []byte(v.Stated.Alt) {
		if r.Genome.Base(v.Stated.Position(i, v.Strand)) != onStrand(base, v.Strand) {
			return false
		}
	}
	return true
}

// firstOrderLines is the number of lines that are all sampled. Three swaps among them reach the share of areMixed.
const firstOrderLines = 150

// OrderChecker samples the SNVs of a stream in input order. It also works if the user has stated the assembly, which
// says nothing about the order. The answer for a line depends on the samples up to that line, or on the first lines
// together.
type OrderChecker struct {
	assembly *AssemblyChecker // lends its sampler

	// WaitsForList holds back up to [WholeList] lines. The client must not wait for a result before it sends more.
	WaitsForList bool
	held, kept   int // those lines, and their bytes

	inspected int // lines
	counts    snvCounts
	isSettled bool
}

// NewOrderChecker returns a checker for the stream of another.
func NewOrderChecker(assembly *AssemblyChecker) *OrderChecker {
	// In either order, an indel that fits twice gets an error. The recoder predicts no change.
	options := &assembly.sampler.Options
	return &OrderChecker{assembly: assembly, isSettled: options.EitherOrder || options.NamesOnly}
}

// Survey holds back the first lines, so that Inspect gets them in its first group.
func (checker *OrderChecker) Survey(lines []ensembl.Line) ensembl.SurveyState {
	for _, line := range lines {
		if !checker.waits() {
			break
		}
		checker.held++
		checker.kept += len(line.Text) + lineOverhead
	}

	if checker.waits() {
		return ensembl.SurveyWaits
	}
	return ensembl.SurveyEnded
}

func (checker *OrderChecker) waits() bool {
	return checker.WaitsForList && !checker.isSettled && checker.held < WholeList && checker.kept < maxKept
}

// Inspect tells for each line of a group whether the input mixes both orders. It also reports whether the samples give
// reason to count a whole file.
func (checker *OrderChecker) Inspect(ctx context.Context, lines []ensembl.Line) (isMixed []bool, doubts bool, _ error) {
	together := max(checker.held, checker.assembly.together)
	isMixed = make([]bool, len(lines))

	for i, line := range lines {
		checker.inspected++
		if checker.isDue(together) {
			err := checker.assembly.readSample(ctx, line)

			// A line's own fault is reported when it is annotated.
			if err != nil && !errors.As(err, new(*ensembl.Error)) {
				return nil, false, err
			}
			checker.counts.add(checker.assembly.sampler.All)
		}

		isMixed[i] = checker.counts.areMixed()
		if checker.inspected == together {
			for earlier := range i {
				isMixed[earlier] = isMixed[i]
			}
		}
	}
	return isMixed, !checker.isSettled && checker.counts.swapped > 0, nil
}

// isDue reports whether the line that is being inspected is a sample. A sample reads its line a second time.
func (checker *OrderChecker) isDue(together int) bool {
	if checker.isSettled {
		return false
	}

	isEarly := checker.inspected <= max(together, firstOrderLines)
	return isEarly || checker.counts.mayBeMixed() || checker.inspected%sampleEvery == 0
}

// Settle ends the sampling with the counts of the whole input. It reports whether that mixes both orders.
func (checker *OrderChecker) Settle(whole *Census) (isMixed bool) {
	checker.counts, checker.isSettled = whole.counts.snvs, true
	return checker.counts.areMixed()
}
