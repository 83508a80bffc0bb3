package effect

// hasStop reports whether the last codon of the CDS is a stop codon.
func (p *Prepared) hasStop() bool { return len(p.cds)%3 == 0 && p.residueAt(len(p.cds)/3) == '*' }

// findEnd removes from c.Edit what follows the end of translation, or else sets passesEnd. overhangs says that a
// deletion continues past an end of the transcript.
//
// As with the start, the stop codon may keep its distance from either end of the cDNA. So the edited CDS may have the
// length end, or end+grows.
func (c *comparison) findEnd(overhangs bool) {
	p := c.p
	end, grows := len(p.cds), c.growth()

	switch {
	// The edit ends before the last codon, so none of it lies in the UTR, and it stays as it is.
	//   ATG AAA TAA, c.5_6insGTAC leaves AAG TAC ATA A: frameshift, stop_lost
	case c.End < end-2:

	// Only the padding lies in the CDS, so the protein stays. The terms need a codon to compare, so the edit becomes
	// one that replaces the last codon by itself.
	//   ATG GCT TAA gc, c.9_*1delinsAT: stop_retained, 3_prime_UTR
	case c.Start > end:
		last := max(end-2, 1)
		c.Edit = Edit{Range{last, end}, p.cds[last-1:]}

	// The new bases have a stop codon where the old one was. Those after it only change the UTR.
	//   ATG GCT TAA gc, c.8_*2delinsGAT leaves ATG GCT TGA t: stop_retained, 3_prime_UTR
	case c.endsAt(end):
		c.cutAt(end)

	// The new bases have a stop codon that is whole codons earlier or later.
	//   ATG GCT TAA gc, c.4_*1delinsAAACCCTGAT leaves ATG AAA CCC TGA tc: protein_altering, 3_prime_UTR
	case grows%3 == 0 && c.endsAt(end+grows):
		c.cutAt(end + grows)

	// The new bases have a stop codon in another frame. Translation passes it, so the edit stays as it is.
	//   ATG GCT TAA gc, c.4_*1delinsCCCCTAAT leaves ATG CCC CTA ATC: frameshift, stop_lost, 3_prime_UTR
	case c.Start <= min(end, end+grows)-3 && c.endsAt(end+grows):

	// A substitution leaves each base in its codon.
	//   ATG GCT TAA gc, c.9_*1delinsCT: stop_lost, 3_prime_UTR
	case grows == 0:

	// An indel takes bases of the CDS and of the UTR, so its length says nothing about the frame.
	//   ATG GCT TAA cc, c.8_*1del leaves ATG GCT TC: stop_lost, 3_prime_UTR
	case c.End > end:
		c.passesEnd = true

	// The same holds if the transcript has no UTR, and the deletion goes on past it.
	//   ATG GCT TAA ends the transcript, c.6_*1del: stop_lost, 3_prime_UTR
	case overhangs && c.End == end:
		c.passesEnd = true
	}
}

// endsAt reports whether the edit's own bases end a CDS of the given length.
func (c *comparison) endsAt(length int) bool {
	// The last base must be a new one, or the one just before the edit.
	if length < c.Start-1 || length >= c.Start+len(c.Seq) {
		return false
	}

	// An incomplete CDS has no stop codon to look for. Only a substitution leaves its end in a known place.
	if !c.p.hasStop() {
		return c.growth() == 0
	}
	return c.p.table.Stop(c.edited(c.p.frame, length-3, length))
}

// cutAt drops the new bases that follow an edited CDS of the given length.
func (c *comparison) cutAt(length int) {
	coding := Edit{Range{c.Start, len(c.p.cds)}, c.Seq[:length-c.Start+1]}
	c.Edit = coding.trimmed(c.p.frame)
}
