package effect

import "strings"

// comparison relates the protein of an edited transcript to the reference protein.
type comparison struct {
	p *Prepared
	// Edit is the change of p.frame, without padding and without changes that are not translated.
	Edit

	startLost bool // the other fields then describe the reading frame as if it were still used
	passesEnd bool // an indel replaces the end of the CDS and what follows, so it has no length in codons
	shifted   bool // the edit shifts the frame

	codons   Range  // the reference codons that the edit overlaps
	from, to string // their residues, and those of the whole codons that replace them; X if unknown

	same    bool // the protein is unchanged
	differs int  // otherwise, the position of the first residue that is changed or cannot be read
}

// compare translates the cDNA after an edit. It returns false if the edit misses the CDS, or the frame is unknown.
func (p *Prepared) compare(e splicedEdit) (c comparison, ok bool) {
	if !overlaps(e.Range, Range{p.CodingStart, p.CodingEnd}) {
		return c, false
	}

	c.p = p
	if !c.findStart(e) {
		return c, false
	}
	c.findEnd(e.overhangs)

	if c.passesEnd && !p.hasStop() {
		if !c.startLost {
			return c, false
		}
		c.recordLostStart()
	}

	c.translate()
	return c, true
}

// hasStart reports whether the CDS begins with its start codon.
func (p *Prepared) hasStart() bool { return !p.StartNotFound && p.StartPhase == 0 }

// hasStop reports whether the last codon of the CDS is a stop codon.
func (p *Prepared) hasStop() bool { return len(p.cds)%3 == 0 && p.residueAt(len(p.cds)/3) == '*' }

// findStart sets c.Edit to the part of an edit that follows the start of translation. It returns false if the CDS has
// no start codon to find the frame by.
func (c *comparison) findStart(given splicedEdit) bool {
	p, cdna := c.p, c.p.Spliced
	utr := p.CodingStart - 1
	start := cut(cdna, utr, utr+3)

	e := given.trimmed(cdna)
	grows := e.growth()

	// readFrom begins translation at an offset of the edited cDNA.
	readFrom := func(offset int) {
		end := max(e.End, offset-grows, utr+len(start))
		c.Edit = Edit{Range{p.StartPhase + 1, p.StartPhase + end - utr}, e.edited(cdna, offset, end+grows)}.trimmed(p.frame)
	}
	startsAt := func(offset int) bool {
		codon := e.edited(cdna, offset, offset+3)
		return codon == start || (len(codon) == 3 && p.table.Codon(codon[0], codon[1], codon[2]) == 'M')
	}

	c.Edit = Edit{Range{e.Start - utr + p.StartPhase, e.End - utr + p.StartPhase}, e.Seq}
	if given.Start > utr+3 {
		return true
	}

	// The start codon may keep its distance from either end of the cDNA, unless the 5' end is deleted.
	keeps5End := !given.overhangs || given.Start > 1 || grows == 0
	inCDS := keeps5End && e.Start > utr
	stays := keeps5End && e.edited(cdna, e.Start-1, utr+3) == cut(cdna, e.Start-1, utr+3)
	replacedInPlace := inCDS || (keeps5End && e.Start+len(e.Seq) > utr+1)
	replacedElsewhere := e.Seq != "" && utr+grows+3 >= e.Start

	// An insertion into the start codon may leave two. The first one counts.
	keepsCDS := e.edited(cdna, utr+grows, e.End+grows) == cut(cdna, utr, e.End)
	changesOnlyUTR := keepsCDS && (min(given.Start, e.End) <= utr || (p.hasStart() && !stays))

	switch {
	case changesOnlyUTR:
		readFrom(utr + grows)
	case inCDS && !p.hasStart():
		// The start is not involved.
	case !p.hasStart():
		readFrom(utr)
		return grows == 0
	case stays:
		readFrom(utr)
	case replacedElsewhere && startsAt(utr+grows):
		readFrom(utr + grows)
	case replacedInPlace && startsAt(utr):
		readFrom(utr)
	case inCDS:
		c.startLost = true
	default:
		c.recordLostStart()
	}
	return true
}

// recordLostStart records a lost start after which no frame is left to compare.
func (c *comparison) recordLostStart() {
	start := cut(c.p.cds, 0, 3)
	*c = comparison{p: c.p, Edit: Edit{Range{1, len(start)}, start}, startLost: true}
}

// findEnd removes from c.Edit what follows the end of translation, or else sets passesEnd.
func (c *comparison) findEnd(overhangs bool) {
	p := c.p
	end := len(c.p.cds)
	grows := c.growth()
	if c.End < end-2 {
		return
	}

	if c.Start > end {
		last := max(end-2, 1)
		c.Edit = Edit{Range{last, end}, p.cds[last-1:]} // only the UTR changes
		return
	}

	// The new bases may have the stop codon at the same distance from either end of the cDNA.
	endsAt := func(offset int) bool {
		inNewBases := offset >= c.Start-1 && offset < c.Start+len(c.Seq)
		if !p.hasStop() {
			return inNewBases && grows == 0
		}
		return inNewBases && p.table.Stop(c.edited(p.frame, offset-3, offset))
	}
	cutAt := func(offset int) { c.Edit = Edit{Range{c.Start, end}, c.Seq[:offset-c.Start+1]}.trimmed(p.frame) }

	switch {
	case endsAt(end):
		cutAt(end)
	case grows%3 == 0 && endsAt(end+grows):
		cutAt(end + grows)
	case c.Start <= min(end, end+grows)-3 && endsAt(end+grows):
		// The frame shifts before the stop codon, so translation goes on into the changed UTR.
	default:
		c.passesEnd = grows != 0 && (c.End > end || (overhangs && c.End == end))
	}
}

// translate reads the changed codons, and then on to the first residue that differs.
func (c *comparison) translate() {
	p, grows := c.p, c.growth()
	c.shifted = grows%3 != 0
	c.codons = Range{residue(c.Start), residue(min(c.End, len(p.cds)))}

	newCodons := Range{c.codons.Start, (3*c.codons.End + grows) / 3}
	if c.passesEnd {
		newCodons.End = (c.End + grows) / 3
	}
	c.from, c.to = residuesOf(c.codons, p.residueAt), residuesOf(newCodons, c.residueAt)

	for c.differs = c.codons.Start; grows != 0 || c.differs <= c.codons.End; c.differs++ {
		was := p.residueAt(c.differs)
		if was != c.residueAt(c.differs) || (grows != 0 && 3*c.differs > len(p.cds)) {
			return
		}
		if was == '*' && grows != 0 {
			break
		}
	}
	c.same = true
}

// extends reports whether the protein keeps all its residues and then continues.
func (c *comparison) extends() bool { return c.p.residueAt(c.differs) == '*' }

// residuesOf returns the residues of an interval.
func residuesOf(r Range, residueAt func(int) byte) string {
	if r.Start == r.End {
		return letter(residueAt(r.Start))
	}

	var residues strings.Builder
	for at := r.Start; at <= r.End; at++ {
		residues.WriteByte(residueAt(at))
	}
	return residues.String()
}

// residueAt returns a residue of the reference protein, with its edits applied. It is X outside the whole codons.
func (p *Prepared) residueAt(at int) byte {
	if at < 1 || 3*at > len(p.cds) {
		return 'X'
	}

	for _, e := range p.ProteinEdits {
		if at >= e.Start && at <= e.End && at-e.Start < len(e.Seq) {
			return e.Seq[at-e.Start]
		}
	}
	return p.table.Codon(p.cds[3*at-3], p.cds[3*at-2], p.cds[3*at-1])
}

// codonAt returns a codon of the edited frame. Bases past the transcript's end are N.
func (c *comparison) codonAt(at int) (codon [3]byte) {
	frame, afterEdit := c.p.frame, c.Start-1+len(c.Seq)
	for n := range codon {
		switch i := 3*at - 3 + n; {
		case i < c.Start-1:
			codon[n] = frame[i]
		case i < afterEdit:
			codon[n] = c.Seq[i-c.Start+1]
		case i-afterEdit+c.End < len(frame):
			codon[n] = frame[i-afterEdit+c.End]
		default:
			codon[n] = 'N'
		}
	}
	return codon
}

// residueAt returns a residue of the edited protein. A codon that stays keeps its residue, such as selenocysteine.
func (c *comparison) residueAt(at int) byte {
	p, codon := c.p, c.codonAt(at)
	switch {
	case at == 1 && p.hasStart() && !c.startLost && p.table.Start(p.cds[:min(3, len(p.cds))]):
		return p.residueAt(1) // all start codons give the same residue
	case !c.shifted && 3*at > len(p.cds)+c.growth() && !p.hasStop():
		return 'X' // as in the reference
	}

	if len(p.ProteinEdits) > 0 {
		is := func(codon [3]byte, old int) bool { return string(codon[:]) == cut(p.cds, 3*old-3, 3*old) }
		if at <= c.codons.End && is(codon, at) {
			return p.residueAt(at)
		}

		old := at - c.growth()/3
		moved := !c.shifted && old >= c.codons.Start && (old > c.codons.End || !is(c.codonAt(old), old))
		if moved && is(codon, old) {
			return p.residueAt(old)
		}
	}
	return p.table.Codon(codon[0], codon[1], codon[2])
}

// nextStop returns the position of the edited protein's stop codon, or 0 if the transcript ends before it.
func (c *comparison) nextStop() int {
	for at := c.differs; 3*at <= len(c.p.frame)+c.growth(); at++ {
		if c.residueAt(at) == '*' {
			return at
		}
	}
	return 0
}
