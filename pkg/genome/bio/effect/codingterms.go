package effect

import "strings"

// codingTerms returns the terms that describe the protein of a small variant.
func (s *site) codingTerms() Terms {
	e, ok := s.spliced()
	if !ok || !nucleotides(e.Seq) {
		return s.conventionalWithoutProtein()
	}

	c, ok := s.p.compare(e)
	if !ok {
		return termIf(StopLost, s.p.losesStopInAnyFrame(e.Edit)) | s.conventionalWithoutProtein()
	}
	return s.conventional(c.terms()|c.retainedCodonTerms(e.Range), &c, &e)
}

// losesStopInAnyFrame reports whether an edit of the cDNA takes the stop codon, wherever translation begins.
func (p *Prepared) losesStopInAnyFrame(e Edit) bool {
	if !p.hasStop() || !overlaps(e.Range, Range{p.CodingEnd - 2, p.CodingEnd}) {
		return false
	}

	// A deletion brings no base that could take the stop's place.
	//   cc GCT TAA cc (incomplete), c.-1_*1del: stop_lost, coding_sequence
	if e.Seq == "" {
		return true
	}

	// New bases may have a stop codon, and nobody knows whether it is in the frame.
	//   cc GCT TAA cc (incomplete), c.-1_*1delinsGT: stop_lost, coding_sequence
	//   cc GCT TAA cc (incomplete), c.-1_*1delinsTGA: coding_sequence
	around := e.edited(p.Spliced, e.Start-3, e.Start+len(e.Seq)+1) // with two old bases on each side
	for i := range len(around) - 2 {
		if p.table.Stop(around[i : i+3]) {
			return false
		}
	}
	return isACGT(e.Seq)
}

// terms returns the terms for the difference between the proteins.
func (c *comparison) terms() (t Terms) {
	if !isACGT(c.Seq) {
		return termIf(Frameshift, c.shifted) // only the number of new bases is known
	}

	t = termIf(StartLost, c.startLost)
	if c.same {
		return t | termIf(Synonymous, !c.startLost && strings.Trim(c.from, "X") != "")
	}

	grows := c.growth()
	oldStop, newStop := strings.IndexByte(c.from, '*'), strings.IndexByte(c.to, '*')

	if c.passesEnd {
		early := newStop >= 0 && newStop < oldStop
		return t | termIf(StopGained, early) | termIf(StopLost, !early)
	}

	gained := newStop >= 0 && !c.extends() && (oldStop < 0 || (!c.shifted && newStop < oldStop+min(grows/3, 0)))
	lost := (oldStop >= 0 && newStop < 0) || (c.shifted && c.extends())
	t |= termIf(StopGained, gained) | termIf(StopLost, lost)

	switch {
	case c.shifted:
		shortensLastCodon := grows < 0 && 3*c.codons.Start > len(c.p.cds) // no whole codon is known to change
		return t | termIf(Frameshift, !shortensLastCodon)
	case grows == 0:
		return t | termIf(Missense, t == 0 && differInKnown(c.from, c.to))
	}
	return t | c.inFrameTerms()
}

// retainedCodonTerms returns the terms for a start or stop codon that still works, although an allele replaces this
// interval of the cDNA.
func (c *comparison) retainedCodonTerms(replaced Range) Terms {
	p := c.p
	if c.startLost || !isACGT(c.Seq) {
		return 0
	}

	atStart := p.hasStart() && overlaps(replaced, Range{p.CodingStart, p.CodingStart + 2})
	atStop := p.hasStop() && overlaps(replaced, Range{p.CodingEnd - 2, p.CodingEnd})

	stopStays := c.same
	if c.growth() == 0 {
		stop := strings.IndexByte(c.from, '*')
		stopStays = (atStop || stop >= 0) && stop == strings.IndexByte(c.to, '*')
	}
	return termIf(StartRetained, atStart) | termIf(StopRetained, stopStays)
}

// differInKnown reports whether two runs of equal length have different residues, other than X, at some position.
func differInKnown(a, b string) bool {
	for i := range len(a) {
		if a[i] != b[i] && a[i] != 'X' && b[i] != 'X' {
			return true
		}
	}
	return false
}

// termIf returns the set of one term if the condition holds, or else the empty set.
func termIf(term Term, holds bool) Terms {
	if holds {
		return 1 << term
	}
	return 0
}
