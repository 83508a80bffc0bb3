package oracle

import (
	"slices"
	"strings"
)

// The coding terms of the Sequence Ontology.
const (
	stopGained       = "stop_gained"
	frameshift       = "frameshift_variant"
	stopLost         = "stop_lost"
	startLost        = "start_lost"
	inframeInsertion = "inframe_insertion"
	inframeDeletion  = "inframe_deletion"
	missense         = "missense_variant"
	proteinAltering  = "protein_altering_variant"
	startRetained    = "start_retained_variant"
	stopRetained     = "stop_retained_variant"
	synonymous       = "synonymous_variant"
)

// The terms by their impact.
var (
	highTerms     = []string{stopGained, frameshift, stopLost, startLost}
	moderateTerms = []string{inframeInsertion, inframeDeletion, missense, proteinAltering}
	lowTerms      = []string{startRetained, stopRetained, synonymous}

	changingTerms = slices.Concat(highTerms, moderateTerms)
	codingTerms   = slices.Concat(changingTerms, lowTerms)
	siteTerms     = []string{"splice_donor_variant", "splice_acceptor_variant"}
)

// verdict holds the terms that are true of a reading, and the ways in which a result may differ.
type verdict struct {
	terms  []string
	leaves []leave
}

// leave lets a result have a term or lack it.
type leave struct {
	why    exemption
	term   string
	beside []string // the result must have one of these, if there are any
}

func (v *verdict) want(term string) { v.terms = append(v.terms, term) }

func (v *verdict) allow(why exemption, term string, beside ...string) {
	v.leaves = append(v.leaves, leave{why, term, beside})
}

func hasAny(terms []string, wanted ...string) bool {
	return slices.ContainsFunc(wanted, func(term string) bool { return slices.Contains(terms, term) })
}

// compare returns the exemptions that a result needs, and its faults.
func (v verdict) compare(reported []string) (used []exemption, faults []string) {
	for _, term := range codingTerms {
		isTrue := slices.Contains(v.terms, term)
		if isTrue == slices.Contains(reported, term) {
			continue
		}

		i := slices.IndexFunc(v.leaves, func(l leave) bool {
			return l.term == term && (len(l.beside) == 0 || hasAny(reported, l.beside...))
		})
		switch {
		case i < 0 && isTrue:
			faults = append(faults, term+" is missing")
		case i < 0:
			faults = append(faults, term+" is false")
		case !slices.Contains(used, v.leaves[i].why):
			used = append(used, v.leaves[i].why)
		}
	}
	return used, faults
}

// comparison sets an edited protein beside the reference's.
type comparison struct {
	reading
	verdict
	release int
	// stated is the part of the cDNA that the record covers, also with unchanged bases.
	stated span

	// These are parts of the reference's cDNA. The start or stop codon of an incomplete CDS is empty.
	startCodon, sense, stopCodon span
	// gained is the change of length after the start of the CDS.
	gained int
}

// judge returns the verdict for a record that covers a span of the transcript's strand.
func (r reading) judge(stated span, release int) verdict {
	tr := r.tr
	c := comparison{reading: r, release: release, sense: tr.cds, gained: r.change.growth() - r.moved}
	c.stated = span{tr.offset(stated.start), tr.offset(stated.end)}
	if tr.hasStart {
		c.startCodon, c.sense.start = span{tr.cds.start, tr.cds.start + 3}, tr.cds.start+3
	}
	if tr.hasStop {
		c.stopCodon, c.sense.end = span{tr.cds.end - 3, tr.cds.end}, tr.cds.end-3
	}

	if c.changes(tr.cds) {
		c.compareProteins()
		c.compareStarts()
	}
	c.allowCoveredCodons()
	c.allowUnknownProtein()
	return c.verdict
}

// changes reports whether the edit changes a part of the reference's cDNA.
func (c *comparison) changes(part span) bool {
	if c.change.growth() == 0 {
		return c.cdna[part.start:part.end] != c.tr.cdna[part.start:part.end]
	}
	return c.change.overlaps(part)
}

func (c *comparison) compareProteins() {
	switch {
	case c.protein == c.tr.protein && (c.tr.hasStop || c.gained == 0):
		c.sameProtein()
	case c.gained == 0:
		c.sameLength()
	case c.changes(c.stopCodon):
		c.indelInStop()
	case c.gained%3 != 0:
		c.shiftedFrame()
	default:
		c.sameFrame()
	}
}

func (c *comparison) sameProtein() {
	if c.changes(c.stopCodon) || c.gained != 0 {
		c.want(stopRetained)
	}

	// The partial codons of an incomplete CDS have no residue.
	whole := span{c.sense.start + c.tr.phase, c.sense.end - c.tr.partialEnd()}
	if c.change.growth() == 0 && c.changes(whole) {
		c.want(synonymous)
		c.allow(graverTerm, synonymous, stopRetained, startRetained)
	}
	if c.gained == 0 {
		return
	}

	if c.release == 115 && c.changes(c.stopCodon) {
		c.allow(stopsOf115, c.lengthTerm())
		c.allow(stopsOf115, stopLost, c.lengthTerm())
		c.allow(stopsOf115, stopRetained, c.lengthTerm())
	}
}

// sameLength judges a change after which each codon has its old place.
func (c *comparison) sameLength() {
	old, got := c.tr.protein.residues(), c.protein.residues()
	if sharedStart(old, got) < min(len(old), len(got)) {
		c.want(missense)
		c.allow(graverTerm, missense, stopGained, stopLost)
	}

	switch {
	case c.protein.stops() && len(got) < len(old):
		c.want(stopGained)
		if c.changes(c.stopCodon) && c.tr.on.code.residue(c.cdna[c.stopCodon.start+c.moved:]) != '*' {
			c.want(stopLost)
			c.allow(graverTerm, stopLost, stopGained)
		}
	case len(got) > len(old):
		c.want(stopLost)
	case c.changes(c.stopCodon):
		c.want(stopRetained)
		c.allow(graverTerm, stopRetained, missense)
	}
}

// shiftedFrame judges an indel before the stop codon whose length is no multiple of three.
func (c *comparison) shiftedFrame() {
	old, got := c.tr.protein.residues(), c.protein.residues()
	c.want(frameshift)

	shared := sharedStart(old, got)
	if !c.tr.hasStop && !c.protein.stops() && shared == min(len(old), len(got)) {
		c.allow(unseenChange, frameshift)
	}
	if c.tr.hasStop && shared == len(old) {
		c.want(stopLost)
		c.allow(shiftAtStop, stopLost, frameshift)
		c.allow(shiftAtStop, frameshift, stopLost)
	} else if c.stated.overlaps(c.stopCodon) {
		c.allow(shiftAtStop, stopLost, frameshift)
	}
	c.stopInShiftedFrame()
}

// stopInShiftedFrame judges a stop codon that the edit itself makes. One further on belongs to the frameshift.
func (c *comparison) stopInShiftedFrame() {
	if !c.protein.stops() {
		return
	}

	old, got := c.tr.protein.residues(), c.protein.residues()
	newBasesEnd := c.change.start + len(c.change.alt)
	isFirstChange := len(got) < len(old) && strings.HasPrefix(old, got)
	switch stop := c.newStop(); {
	case stop.end <= newBasesEnd && len(got) < len(old):
		c.want(stopGained)
		c.allow(termByLength, frameshift, stopGained)
	case isFirstChange || stop.start < c.stated.end+c.change.growth()+2:
		c.allow(stopAfterShift, stopGained, frameshift)
	}
}

// sameFrame judges an indel of whole codons before the stop codon.
func (c *comparison) sameFrame() {
	old, got := c.tr.protein.residues(), c.protein.residues()
	stopsEarly := c.protein.stops() && len(got) < len(old)+c.gained/3

	switch {
	case !stopsEarly:
		c.inFrame()
	case c.tr.hasStop && strings.HasPrefix(got, old): // the stop is not before the reference's
		c.inFrame()
		c.allow(replacedStop, stopGained)
		c.allow(replacedStop, stopRetained)
	default:
		c.want(stopGained)
		c.allow(termByLength, c.lengthTerm(), stopGained)
		c.allow(termByLength, proteinAltering, stopGained)
	}

	if !c.tr.hasStop && c.change.end > c.sense.end-c.tr.partialEnd() && strings.HasPrefix(got, old) {
		c.allow(unseenChange, c.lengthTerm())
	}
}

// inFrame judges a protein that has gained or lost residues and then goes on as before.
func (c *comparison) inFrame() {
	old, got := c.tr.protein.residues(), c.protein.residues()
	term := inframeInsertion
	if len(got) < len(old) {
		term = inframeDeletion
	}
	c.want(term)

	instead := func(why exemption) {
		c.allow(why, term, proteinAltering)
		c.allow(why, proteinAltering)
	}
	isDelins := c.change.length() > 0 && c.change.alt != ""
	switch {
	case sharedStart(old, got)+sharedEnd(old, got) < min(len(old), len(got)):
		instead(replacedResidue)
	case isDelins || c.stated != c.change.span:
		instead(codonsAsWritten)
	}

	if c.release == 115 && c.tr.hasStop && strings.HasPrefix(got, old) {
		c.allow(stopsOf115, stopRetained, term)
	}
}

// indelInStop judges an indel that changes the stop codon and the protein.
func (c *comparison) indelInStop() {
	old, got := c.tr.protein.residues(), c.protein.residues()
	stop := c.newStop()
	isNew := c.protein.stops() && stop.start < c.change.start+len(c.change.alt)
	isAtJunction := c.protein.stops() && stop.start <= c.change.start

	switch {
	case c.protein.stops() && c.gained == 3*(len(got)-len(old)): // the stop keeps its distance from the cDNA's end
		c.inFrame()
		c.want(stopRetained)
		c.allow(graverTerm, stopRetained, changingTerms...)
		if len(got) > len(old) {
			c.allow(replacedStop, stopLost)
			c.allow(replacedStop, inframeInsertion, stopLost)
		}
		return
	case isNew && len(got) == len(old):
		c.want(missense)
		c.allow(replacedStop, stopRetained, missense)
		c.allow(replacedStop, missense, stopLost, frameshift)
		c.allow(replacedStop, stopLost)
	case (isNew || isAtJunction) && len(got) < len(old):
		c.want(stopGained)
		c.allow(replacedStop, stopGained, stopLost, frameshift)
		c.allow(replacedStop, stopLost)
	case isNew && c.gained%3 == 0 && c.gained > 0: // the new bases bring some residues and a stop
		c.want(stopLost)
		c.allow(replacedStop, stopLost, inframeInsertion, proteinAltering)
		c.allow(replacedStop, inframeInsertion)
		c.allow(replacedStop, proteinAltering)
	default:
		c.want(stopLost)
	}

	if isNew && !strings.HasPrefix(got, old) {
		c.allow(replacedStop, stopGained)
		c.allow(replacedStop, stopLost, stopGained)
	}
	if c.gained%3 != 0 {
		c.allow(shiftAtStop, stopLost, frameshift)
	}
	if c.change.start < c.sense.end {
		c.allow(termByLength, c.lengthTerm(), highTerms...)
		if c.gained%3 == 0 && c.change.alt != "" {
			c.allow(termByLength, proteinAltering, highTerms...)
		}
	} else if c.release == 115 {
		c.allow(stopsOf115, c.lengthTerm(), highTerms...)
	}
}

// lengthTerm returns the term that the length of an indel suggests.
func (c *comparison) lengthTerm() string {
	switch {
	case c.gained%3 != 0:
		return frameshift
	case c.gained > 0:
		return inframeInsertion
	}
	return inframeDeletion
}

// newStop returns the codon of the edited cDNA after the last residue.
func (c *comparison) newStop() span {
	start := c.tr.cds.start + c.moved + 3*len(c.protein.residues())
	if c.tr.phase > 0 {
		start -= 3 - c.tr.phase
	}
	return span{start, start + 3}
}

func (c *comparison) compareStarts() {
	if !c.startLost {
		if c.changes(c.startCodon) {
			c.want(startRetained)
			c.allow(graverTerm, startRetained, changingTerms...)
			if c.gained == 0 && !strings.HasPrefix(c.cdna[c.startCodon.start+c.moved:], "ATG") {
				c.allow(otherStart, startRetained, synonymous)
				c.allow(otherStart, synonymous)
			}
		}
		return
	}

	old := c.verdict
	c.verdict = verdict{terms: []string{startLost}}
	for _, l := range old.leaves {
		old.want(l.term)
	}
	if c.gained != 0 {
		old.want(c.lengthTerm())
	}
	for _, term := range old.terms {
		if slices.Contains(changingTerms, term) {
			c.allow(lostFrame, term)
		}
	}
}

// allowCoveredCodons lets a result say that nothing happens to codons to which nothing happens.
func (c *comparison) allowCoveredCodons() {
	if c.startLost {
		return
	}

	if c.stated.overlaps(c.startCodon) && !c.changes(c.startCodon) {
		c.allow(coveredCodon, startRetained)
	}

	keepsStop := c.protein.stops() && !hasAny(c.terms, highTerms...)
	if keepsStop && c.stated.overlaps(c.stopCodon) && !slices.Contains(c.terms, stopRetained) {
		c.allow(coveredCodon, stopRetained)
	}

	if c.protein == c.tr.protein && c.stated.overlaps(c.tr.cds) && !slices.Contains(c.terms, synonymous) {
		c.allow(coveredCodon, synonymous)
	}
}

// allowUnknownProtein makes those terms optional that the exonic bases do not prove.
func (c *comparison) allowUnknownProtein() {
	for _, term := range c.terms {
		isLoss := term == startLost || (term == stopLost && c.changes(c.stopCodon))
		switch {
		case c.overhangs && !isLoss:
			c.allow(openEnd, term)
		case c.siteLost && (term == missense || slices.Contains(lowTerms, term)):
			c.allow(lostSite, term)
		case c.siteLost && c.realigned && !isLoss:
			c.allow(lostSite, term)
		case c.realigned && !isLoss:
			c.allow(replacedSite, term, siteTerms...)
		}
	}
}
