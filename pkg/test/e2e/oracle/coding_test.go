package oracle

import (
	"regexp"
	"slices"
	"strings"
)

// checkCoding judges the terms and the protein name on each coding transcript that a spelling touches.
func (c *checker) checkCoding(s *spelling, rows []consequence) {
	for _, tr := range s.transcripts {
		if !tr.coding() {
			continue
		}

		row, _ := rowOn(rows, tr.id)
		stated := edit{on: s.on, span: s.stated}.along(tr.on).span
		c.checks["terms on a transcript"]++
		for _, b := range tr.borders {
			if stated.contains(b.span) {
				c.checks[b.label()]++
			}
		}

		if slices.Contains(row.Terms, "transcript_ablation") && s.deletes(tr) {
			c.exempt(ablation, s, tr, row)
			continue
		}
		c.checkTerms(s, tr, row)
		c.checkSites(s, tr, row)
		c.checkImpact(s, row)
		c.checkIntronTerms(s, tr, stated, row)
		c.checkProteinName(s, tr, row)
		c.checkAgreement(s, tr, row)
	}
}

// deletes reports whether a placement of the allele shortens a span that covers a transcript.
func (a *allele) deletes(tr *transcript) bool {
	covers := func(e edit) bool { return e.along(tr.on).contains(tr.span) }
	return a.growth() < 0 && slices.ContainsFunc(a.placements, covers)
}

func (c *checker) exempt(why exemption, s *spelling, tr *transcript, row consequence) {
	c.note(c.exemptions, string(why), s, "%s %s %v %s", tr.id, row.HGVSc, row.Terms, row.HGVSp)
}

// match says how the terms of a result fit the best of some readings.
type match struct {
	verdict
	doubt  exemption // why the readings differ, if they do
	used   []exemption
	faults []string
}

// matchOf compares terms with the readings of the placements that lie in a span of the forward strand.
func (c *checker) matchOf(a *allele, tr *transcript, within span, terms []string) (best match) {
	var readings []reading
	for i, e := range a.placements {
		if within.contains(e.span) {
			readings = append(readings, a.readingsAt(tr, i)...)
		}
	}

	// A result that names no splice site must not lean on a reading that loses one, if another keeps it.
	keepsSites := slices.ContainsFunc(readings, func(r reading) bool { return !r.siteLost })
	if keepsSites && !hasAny(terms, siteTerms...) {
		readings = slices.DeleteFunc(readings, func(r reading) bool { return r.siteLost })
	}

	stated := edit{on: a.on, span: within}.along(tr.on).span
	var first verdict
	for i, r := range readings {
		v := r.judge(stated, c.release)
		if i == 0 {
			first = v
		}
		if best.doubt == "" && !slices.Equal(v.terms, first.terms) {
			best.doubt = r.choice
		}

		used, faults := v.compare(terms)
		isBetter := len(faults) < len(best.faults) || (len(faults) == len(best.faults) && len(used) < len(best.used))
		if i == 0 || isBetter {
			best.verdict, best.used, best.faults = v, used, faults
		}
	}
	return best
}

// checkTerms requires that the coding terms fit one reading: each is true, and each true one is there. That is a
// reading of the spelling, or else of another place in its repeat.
func (c *checker) checkTerms(s *spelling, tr *transcript, row consequence) {
	best := c.matchOf(s.allele, tr, s.stated, row.Terms)
	for i := 0; i < len(s.placements) && len(best.faults) > 0; i++ {
		if other := c.matchOf(s.allele, tr, s.placements[i].span, row.Terms); len(other.faults) == 0 {
			best = other
			best.doubt = repeatInDoubt
		}
	}

	for _, term := range codingTerms {
		if slices.Contains(best.terms, term) || slices.Contains(row.Terms, term) {
			c.checks[termLabel(term)]++
		}
	}
	if len(best.faults) > 0 {
		c.fail("terms: "+strings.Join(best.faults, ", "), s, "%s %s %v %s", tr.id, row.HGVSc, row.Terms, row.HGVSp)
		return
	}

	if best.doubt != "" {
		c.exempt(best.doubt, s, tr, row)
	}
	for _, why := range best.used {
		c.exempt(why, s, tr, row)
	}
}

func termLabel(term string) string { return "term " + term }

// checkSites allows the term of a splice site only if the allele covers one at each place of its repeat.
func (c *checker) checkSites(s *spelling, tr *transcript, row consequence) {
	sparesSites := func(e edit) bool {
		e = e.along(tr.on)
		return !slices.ContainsFunc(tr.gaps(), func(gap span) bool {
			return e.overlaps(span{gap.start, gap.start + 2}) || e.overlaps(span{gap.end - 2, gap.end})
		})
	}

	if hasAny(row.Terms, siteTerms...) && s.growth() == 0 && hasAny(row.Terms, missense, synonymous) {
		c.fail("terms: a residue beside a lost splice site", s, "%s %s %v", tr.id, row.HGVSc, row.Terms)
	}
	if hasAny(row.Terms, siteTerms...) && slices.ContainsFunc(s.placements, sparesSites) {
		c.fail("terms: the splice sites stay", s, "%s %s %v", tr.id, row.HGVSc, row.Terms)
	}
}

// checkImpact requires at least the impact of the gravest coding term.
func (c *checker) checkImpact(s *spelling, row consequence) {
	least := 0
	for rank, terms := range [][]string{nil, lowTerms, moderateTerms, highTerms} {
		if hasAny(row.Terms, terms...) {
			least = rank
		}
	}

	impacts := []string{"MODIFIER", "LOW", "MODERATE", "HIGH"}
	if least > 0 && slices.Index(impacts, row.Impact) < least {
		c.fail("impact: below "+impacts[least], s, "%s %v is %s", row.Transcript, row.Terms, row.Impact)
	}
}

// checkIntronTerms allows splice and intron terms only near an intron. A ribosomal frameshift is none.
func (c *checker) checkIntronTerms(s *spelling, tr *transcript, stated span, row consequence) {
	i := slices.IndexFunc(row.Terms, func(term string) bool {
		return strings.HasPrefix(term, "splice_") || term == "intron_variant"
	})
	if i < 0 {
		return
	}

	// The splice region has three exonic bases.
	repeat := s.repeat.along(tr.on).widened(stated)
	near := span{repeat.start - 4, repeat.end + 4}
	if !slices.ContainsFunc(tr.gaps(), func(gap span) bool { return gap.isIntron() && gap.overlaps(near) }) {
		c.fail("terms: no intron is near, "+row.Terms[i], s, "%s %s %v", tr.id, row.HGVSc, row.Terms)
	}
}

// checkProteinName requires a name for each changed protein. A name must be valid and describe the edited protein.
func (c *checker) checkProteinName(s *spelling, tr *transcript, row consequence) {
	if s.leavesTwoDonors(tr) {
		if row.HGVSp != "" {
			c.fail("two donors: a protein name", s, "%s %s", row.HGVSc, row.HGVSp)
		}
		return
	}

	var readings []reading
	for i := range s.placements {
		readings = append(readings, s.readingsAt(tr, i)...)
	}

	if row.HGVSp == "" {
		coversSite := slices.ContainsFunc(readings, func(r reading) bool { return r.realigned })
		switch {
		case slices.ContainsFunc(readings, reading.mayLackName):
		case coversSite && hasAny(row.Terms, siteTerms...):
			c.exempt(replacedSite, s, tr, row)
		case row.HGVSc == "" && !tr.span.contains(s.repeat.along(tr.on).span):
			c.exempt(nameOverEnd, s, tr, row)
		default:
			c.fail("protein names: missing", s, "%s %s %v", tr.id, row.HGVSc, row.Terms)
		}
		return
	}
	c.checks["protein name"]++

	_, description, _ := strings.Cut(row.HGVSp, ":p.")
	named, err := tr.readProteinName(description)
	if err != nil {
		c.fail("protein names: "+err.Error()+", "+shapeOf(description), s, "%s %s", row.HGVSc, row.HGVSp)
		return
	}

	first := readings[0].protein
	readings = slices.DeleteFunc(readings, func(r reading) bool { return !named.holdsFor(r) })
	switch {
	case len(readings) == 0:
		shared := sharedStart(string(first), string(tr.protein))
		kind := "protein names: another protein, " + shapeOf(description)
		c.fail(kind, s, "%s %s, but from %d on it is %.20s (%d in all)",
			row.HGVSc, row.HGVSp, shared+1, first[shared:], len(first.residues()))
	case !named.unknown && !slices.ContainsFunc(readings, func(r reading) bool { return !r.siteLost }):
		c.exempt(nameAtLostSite, s, tr, row)
	}
}

// mayLackName reports whether the protein is unknown, or no known residue changes.
func (r reading) mayLackName() bool {
	if r.siteLost || r.overhangs {
		return true
	}

	old, got := string(r.tr.protein), string(r.protein)
	sameAsFarAsKnown := !r.tr.hasStop && sharedStart(old, got) == min(len(old), len(got))
	return !r.startLost && (got == old || sameAsFarAsKnown)
}

var shapeless = regexp.MustCompile(`\d+|[A-SU-Z][a-z]{2}|Thr|Trp|Tyr`)

// shapeOf groups descriptions for the report: Lys2_Leu6delinsGlyTer has the shape p._delinsTer.
func shapeOf(description string) string { return "as p." + shapeless.ReplaceAllString(description, "") }
