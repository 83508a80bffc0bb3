package oracle

import "slices"

const twoDonors = "two_donors"

// leavesTwoDonors reports whether the new bases have an intron's first two at the old distance from either end.
func (a *allele) leavesTwoDonors(tr *transcript) bool {
	e := a.repeat.along(tr.on)
	copiesTranscript := a.length() == 0 && a.growth() >= tr.span.length() && e.contains(tr.span)
	if a.growth() == 0 || copiesTranscript {
		return false
	}
	if a.length() > 0 && a.alt != "" {
		e = e.padded(0, 2)
	}

	return slices.ContainsFunc(tr.gaps(), func(gap span) bool {
		if !gap.isIntron() || !e.contains(span{gap.start, gap.start + 2}) {
			return false
		}

		donor, offset := tr.on.bases[gap.start:][:2], gap.start-e.start
		isAt := func(i int) bool { return i >= 0 && i+2 <= len(e.alt) && e.alt[i:i+2] == donor }
		return isAt(offset) && isAt(offset+e.growth())
	})
}

// hasTwoDonors reports whether an allele of a spelling's line leaves two donors in any transcript.
func (g *genome) hasTwoDonors(s *spelling) bool {
	leavesTwo := func(a *allele) bool { return slices.ContainsFunc(a.transcripts, a.leavesTwoDonors) }
	if s.line == nil {
		return leavesTwo(s.allele)
	}
	return slices.ContainsFunc(s.line.alleles, func(e edit) bool { return leavesTwo(g.newAllele(e)) })
}

// listedIn returns the allele's transcripts that have a row. A long repeat reaches others from beyond the distance.
func (a *allele) listedIn(rows []consequence) []*transcript {
	return slices.DeleteFunc(slices.Clone(a.transcripts), func(tr *transcript) bool {
		_, listed := rowOn(rows, tr.id)
		return !listed
	})
}

// checkDonors requires the warning for an allele that leaves two donors in one of some transcripts.
func (c *checker) checkDonors(s *spelling, transcripts []*transcript, codes []string) {
	if !slices.ContainsFunc(transcripts, s.leavesTwoDonors) {
		return
	}

	c.checks["spelling with two donors"]++
	if !slices.Contains(codes, twoDonors) {
		c.fail("two donors: no warning", s, "%v", codes)
	}
}
