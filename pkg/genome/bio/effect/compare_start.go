package effect

// hasStart reports whether the CDS begins with its start codon.
func (p *Prepared) hasStart() bool { return !p.StartNotFound && p.StartPhase == 0 }

// startEdit is an edit of the cDNA, seen from the start of the CDS.
//
// After an indel, translation may begin at two offsets of the edited cDNA. At utr, it keeps its distance from the 5'
// end. At utr+growth(), it keeps its distance from the 3' end, so all codons after the edit keep their frame.
type startEdit struct {
	p    *Prepared
	Edit // without padding

	utr          int  // the length of the reference's 5' UTR
	writtenInUTR bool // the allele begins in the 5' UTR, if only with its padding
	loses5End    bool // a deletion reaches past the transcript's 5' end, so no distance from that end is left
}

// findStart sets c.Edit to the part of an edit that follows the start of translation, or else sets startLost. It
// returns false if the CDS has no start codon to find the frame by.
func (c *comparison) findStart(given splicedEdit) (hasFrame bool) {
	p := c.p
	e := startEdit{p: p, Edit: given.trimmed(p.Spliced), utr: p.CodingStart - 1}

	// Shortcut: most edits lie after the start codon.
	if given.Start > e.utr+3 {
		c.Edit = e.inFrame()
		return true
	}

	e.writtenInUTR = given.Start <= e.utr
	e.loses5End = given.overhangs && given.Start <= 1 && e.growth() != 0

	switch {
	// The whole CDS is still there, after another UTR.
	//   ca ATG GCT TAA, c.1del leaves c ATG GCT TAA: start_retained
	case e.changesOnlyUTR():
		c.Edit = e.readFrom(e.utr + e.growth())

	// An incomplete CDS has no start codon to lose. Its first codon is like any other.
	//   GCT AAA TAA, c.1del: frameshift
	case !p.hasStart() && e.sparesUTR():
		c.Edit = e.inFrame()

	// Over the first base of an incomplete CDS, only a substitution tells which new bases are coding.
	//   cc GCT AAA TAA, c.-1_1delinsTA: missense, 5_prime_UTR
	//   cc GCT AAA TAA, c.-1_1del: coding_sequence, 5_prime_UTR
	case !p.hasStart():
		c.Edit = e.readFrom(e.utr)
		return e.growth() == 0

	// The bases that move up restore the start codon, so the edit counts after it.
	//   cc ATG GCT TAA, c.3del leaves cc ATG CTT AA: frameshift, start_retained
	case e.keepsBasesThroughStart():
		c.Edit = e.readFrom(e.utr)

	// The new bases have a start codon in the frame of the later codons.
	//   cc ATG GCT TAA, c.-1_4delinsTTATGC leaves ctt ATG CCT TAA: missense, start_retained, 5_prime_UTR
	case e.bringsStartInFrame():
		c.Edit = e.readFrom(e.utr + e.growth())

	// The new bases have a start codon where the old one was.
	//   cc ATG GCT AAA TAA, c.-1_4delinsTATGCC leaves ct ATG CCC TAA: frameshift, start_retained, 5_prime_UTR
	case e.bringsStartInPlace():
		c.Edit = e.readFrom(e.utr)

	// The start is lost. VEP 115 still adds the terms of the old frame, if the edit lies within the CDS.
	//   cc ATG GCT TAA, c.2del: frameshift, start_lost
	case e.sparesUTR():
		c.Edit, c.startLost = e.inFrame(), true

	// The start is lost with a part of the UTR, so no frame is left.
	//   cc ATG GCT TAA, c.-1_1del: start_lost, 5_prime_UTR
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

// changesOnlyUTR reports whether the edited cDNA has the whole CDS, and translation begins there.
func (e *startEdit) changesOnlyUTR() bool {
	cdna, grows := e.p.Spliced, e.growth()
	keepsCDS := e.edited(cdna, e.utr+grows, e.End+grows) == cut(cdna, e.utr, e.End)

	switch {
	case !keepsCDS:
		return false

	// The allele is written in the UTR, and its bases in the CDS are as before.
	//   cc ATG GCT TAA, c.-1_3delinsCATGATG leaves cc atg ATG GCT TAA: start_retained, 5_prime_UTR
	case e.writtenInUTR:
		return true

	// Without its padding, the allele is an insertion before the CDS.
	//   GCT AAA TAA (incomplete), c.1delinsCG: synonymous
	case e.End <= e.utr:
		return true

	// An incomplete CDS has no start codon that would show new bases to lie before it.
	//   GCT AAA TAA, c.1dup: frameshift
	case !e.p.hasStart():
		return false
	}

	// An insertion into the start codon has left a whole CDS behind it. If an ATG also stays in the old place, as in the
	// second example, translation begins at that earlier one, and so the protein changes.
	//   cc ATG GCT TAA, c.1dup leaves cca ATG GCT TAA: start_retained
	//   cc ATG GCT TAA, c.1_2insTGCA leaves cc ATG CAT GGC: frameshift, start_retained
	return !e.keepsBasesThroughStart()
}

// sparesUTR reports whether all changed bases follow the 5' UTR.
func (e *startEdit) sparesUTR() bool { return !e.loses5End && e.Start > e.utr }

// keepsBasesThroughStart reports whether the edited cDNA equals the reference up to the end of the start codon.
func (e *startEdit) keepsBasesThroughStart() bool {
	cdna, from := e.p.Spliced, e.Start-1
	return !e.loses5End && e.edited(cdna, from, e.utr+3) == cut(cdna, from, e.utr+3)
}

// bringsStartInFrame reports whether the edit makes a start codon at the old distance from the 3' end.
func (e *startEdit) bringsStartInFrame() bool {
	offset := e.utr + e.growth()

	switch {
	// The bases that a deletion joins may spell ATG. Nothing shows that a ribosome begins there, so the start is lost.
	//   ca CTG GCT TAA, c.1del leaves c atg GCT TAA: frameshift, start_lost
	case e.Seq == "":
		return false

	// That codon lies before the edit, so it was in the UTR already.
	//   atg ATG GCT TAA, c.2_5delinsA: start_lost
	case offset+3 < e.Start:
		return false
	}
	return e.startsAt(offset)
}

// bringsStartInPlace reports whether the edit makes a start codon at the old distance from the 5' end.
func (e *startEdit) bringsStartInPlace() bool {
	if e.loses5End {
		return false
	}

	// A deletion from the UTR may move an inner ATG to that offset by chance. That does not make it the start codon.
	//   cc ATG GCT ATG TAA, c.-1_5del leaves ct ATG TAA: start_lost, 5_prime_UTR
	newBasesReachCDS := e.Start+len(e.Seq) > e.utr+1
	if !e.sparesUTR() && !newBasesReachCDS {
		return false
	}
	return e.startsAt(e.utr)
}

// startsAt reports whether the edited cDNA has a start codon at an offset: the reference's, or one for methionine.
func (e *startEdit) startsAt(offset int) bool {
	codon := e.edited(e.p.Spliced, offset, offset+3)
	if codon == e.startCodon() {
		return true
	}
	return len(codon) == 3 && e.p.table.Codon(codon[0], codon[1], codon[2]) == 'M'
}

func (e *startEdit) startCodon() string { return cut(e.p.Spliced, e.utr, e.utr+3) }

// inFrame returns an edit that spares the UTR as an edit of p.frame.
func (e *startEdit) inFrame() Edit {
	move := e.p.StartPhase - e.utr
	return Edit{Range{e.Start + move, e.End + move}, e.Seq}
}

// readFrom returns the edit of p.frame if translation begins at an offset of the edited cDNA.
func (e *startEdit) readFrom(offset int) Edit {
	p, grows := e.p, e.growth()

	// Replace the CDS from its first base through the edit, the new start and the old start codon. Then trim.
	// end counts in the reference's cDNA, where each base after the edit lies earlier by what the edit adds.
	startInReference := offset - grows
	end := max(e.End, startInReference, e.utr+len(e.startCodon()))
	replaced := Range{p.StartPhase + 1, p.StartPhase + end - e.utr}

	return Edit{replaced, e.edited(p.Spliced, offset, end+grows)}.trimmed(p.frame)
}
