package effect

import "strings"

// This file translates an edited transcript. compare_start.go finds where translation begins, and compare_end.go where
// the CDS ends.

// comparison relates the protein of an edited transcript to the reference protein.
type comparison struct {
	p *Prepared
	// Edit is the change of p.frame, without padding and without changes that are not translated.
	Edit

	startLost bool // the other fields then describe the reading frame as if it were still used
	passesEnd bool // an indel reaches from the CDS into the UTR, so its length does not tell whether the frame shifts
	shifted   bool // the edit shifts the frame

	codons   Range  // the reference codons that the edit overlaps
	from, to string // their residues, and those of the whole codons that replace them; X if unknown

	same    bool // the protein is unchanged
	differs int  // otherwise, the position of the first residue that is changed or cannot be read
}

// compare translates the cDNA after an edit. It returns false if the edit misses the CDS, or the frame is unknown.
func (p *Prepared) compare(e splicedEdit) (c comparison, ok bool) {
	// An insertion beside the CDS misses it too.
	//   cc ATG GCT TAA, c.-1_1insT: 5_prime_UTR
	if !overlaps(e.Range, Range{p.CodingStart, p.CodingEnd}) {
		return c, false
	}

	c.p = p
	hasFrame := c.findStart(e)
	if !hasFrame {
		return c, false
	}
	c.findEnd(e.overhangs)

	// An indel over the end of an incomplete CDS changes an unknown number of coding bases.
	if c.passesEnd && !p.hasStop() {
		//   ATG GCT ends the transcript, c.6_*1del: coding_sequence, 3_prime_UTR
		if !c.startLost {
			return c, false
		}

		// The loss of the start is certain all the same.
		//   ATG GCT ends the transcript, c.2_*1del: start_lost, 3_prime_UTR
		c.recordLostStart()
	}

	c.translate()
	return c, true
}

// translate reads the changed codons, and then on to the first residue that differs.
func (c *comparison) translate() {
	p, grows := c.p, c.growth()
	c.shifted = grows%3 != 0
	c.codons = Range{residue(c.Start), residue(min(c.End, len(p.cds)))}

	// New bases that also replace a part of the UTR are read to their end, because they may hold a stop codon.
	//   ATG GCT AAA TAA c, c.7_*1delinsTAA: stop_gained, 3_prime_UTR
	newCodons := Range{c.codons.Start, (3*c.codons.End + grows) / 3}
	if c.passesEnd {
		newCodons.End = (c.End + grows) / 3
	}
	c.from, c.to = residuesOf(c.codons, p.residueAt), residuesOf(newCodons, c.editedResidueAt)

	if grows == 0 {
		c.compareSubstituted()
	} else {
		c.compareToStop()
	}
}

// compareSubstituted sets differs or same for an edit that keeps the length. Only its own codons can differ.
//
//	ATG GCT AAA TAA, c.6_7delinsCG leaves GCC GAA: missense, p.Lys3Glu
func (c *comparison) compareSubstituted() {
	for c.differs = c.codons.Start; c.differs <= c.codons.End; c.differs++ {
		if c.p.residueAt(c.differs) != c.editedResidueAt(c.differs) {
			return
		}
	}
	c.same = true
}

// compareToStop sets differs or same for an indel. It moves all later bases, so any later codon can differ.
func (c *comparison) compareToStop() {
	for c.differs = c.codons.Start; ; c.differs++ {
		was := c.p.residueAt(c.differs)

		switch {
		// The first codons may keep their residues by chance.
		//   ATG AAA AAA GCT TAA, c.4del leaves AAA AAG CTT: frameshift, p.Ala4LeufsTer?
		case was != c.editedResidueAt(c.differs):
			return

		// An incomplete CDS goes on in bases that nobody knows, so its protein is not known to stay.
		//   ATG AAA A, c.4_5insA: frameshift
		case 3*c.differs > len(c.p.cds):
			return

		// All residues and the stop are as before, whatever the indel's length.
		//   ATG GCT TAA gc, c.8del leaves TAG: stop_retained
		case was == '*':
			c.same = true
			return
		}
	}
}

// extends reports whether a changed protein keeps all its residues and then continues.
//
//	ATG GCT TAA gcttga, c.7T>C leaves CAA GCT TGA: stop_lost, p.Ter3GlnextTer2
func (c *comparison) extends() bool { return c.p.residueAt(c.differs) == '*' }

// nextStop returns the position of the edited protein's stop codon, or 0 if the transcript ends before it.
func (c *comparison) nextStop() int {
	for at := c.differs; 3*at <= len(c.p.frame)+c.growth(); at++ {
		if c.editedResidueAt(at) == '*' {
			return at
		}
	}
	return 0
}

// residuesOf returns the residues of an interval.
func residuesOf(r Range, residueAt func(int) byte) string {
	// Shortcut: one residue needs no allocation.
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
		// An edit may have fewer residues than it replaces. The codons of the others count as they are.
		last := min(e.End, e.Start+len(e.Seq)-1)
		if at >= e.Start && at <= last {
			return e.Seq[at-e.Start]
		}
	}
	return p.table.Codon(p.cds[3*at-3], p.cds[3*at-2], p.cds[3*at-1])
}

// editedResidueAt returns a residue of the edited protein.
func (c *comparison) editedResidueAt(at int) byte {
	p := c.p

	// All start codons give the same residue.
	//   CTG GCT TAA, c.1C>A: start_retained, p.Leu1=
	if at == 1 && c.keepsStart() {
		return p.residueAt(1)
	}

	// The incomplete last codon of a CDS is unknown in the reference, so it must not seem to change.
	//   ATG GCT GC, c.8C>A: incomplete_terminal_codon, coding_sequence
	followsCDS := !c.shifted && 3*at > len(p.cds)+c.growth()
	if followsCDS && !p.hasStop() {
		return 'X'
	}

	codon := c.codonAt(at)

	// Shortcut: without protein edits, the table gives the same residue wherever a codon came from.
	if len(p.ProteinEdits) > 0 {
		if old, survives := c.formerPlace(codon, at); survives {
			return p.residueAt(old)
		}
	}
	return p.table.Codon(codon[0], codon[1], codon[2])
}

// keepsStart reports whether the reference and the edited transcript both begin with a start codon.
func (c *comparison) keepsStart() bool {
	p := c.p
	if c.startLost || !p.hasStart() {
		return false
	}
	return p.table.Start(p.cds[:min(3, len(p.cds))])
}

// formerPlace returns the position in the reference of a codon of the edited frame. It returns false for a new codon.
// A TGA that is read as selenocysteine keeps that residue, and a new TGA is a stop. The examples have such a TGA.
func (c *comparison) formerPlace(codon [3]byte, at int) (old int, survives bool) {
	old = at - c.growth()/3

	switch {
	// The codon lies before the edit, or the edit leaves it in its place.
	//   ATG AAA TGA GCT TAA, c.6_10delinsTTGAC leaves AAT TGA CCT: missense
	case at <= c.codons.End && c.p.hasCodon(codon, at):
		return at, true

	// After a shift of the frame, no codon is an old one.
	//   ATG TGA GCT TAA, c.4_6delinsCCCTGAC: stop_gained, frameshift
	case c.shifted:
		return 0, false

	// The codon is inserted.
	//   ATG TGA GCT TAA, c.6_7insTGA: stop_gained, inframe_insertion
	case old < c.codons.Start:
		return 0, false

	// The edit has left the reference's TGA where it was, so a second TGA after it is new.
	//   ATG TGA GCT TAA, c.5_6insATG leaves TGA TGA: stop_gained, inframe_insertion
	case old <= c.codons.End && c.p.hasCodon(c.codonAt(old), old):
		return 0, false
	}

	// The edit has moved the codon by whole codons.
	//   ATG GCT TTA TGA TAA, c.8_10del leaves GCT TGA TAA: inframe_deletion
	return old, c.p.hasCodon(codon, old)
}

// hasCodon reports whether the reference has a codon at a position of the protein.
func (p *Prepared) hasCodon(codon [3]byte, at int) bool {
	return string(codon[:]) == cut(p.cds, 3*at-3, 3*at)
}

// codonAt returns a codon of the edited frame.
func (c *comparison) codonAt(at int) (codon [3]byte) {
	frame, afterEdit := c.p.frame, c.Start-1+len(c.Seq)
	for n := range codon {
		switch i := 3*at - 3 + n; {
		case i < c.Start-1: // before the edit
			codon[n] = frame[i]
		case i < afterEdit: // a new base
			codon[n] = c.Seq[i-c.Start+1]
		case i-afterEdit+c.End < len(frame): // after the edit
			codon[n] = frame[i-afterEdit+c.End]
		default: // past the transcript's end
			codon[n] = 'N'
		}
	}
	return codon
}
