package effect

import "strings"

// This file holds the conventions of VEP 115 and 116: their choice among terms that are all true of the edited protein.
// docs/ensembl-differences.md lists where VEP contradicts the protein, and is not followed.

// inFrameTerms tells in-frame insertions and deletions from other changes of the protein's length. VEP judges a
// deletion by its bases, and an insertion by its residues.
func (c *comparison) inFrameTerms() Terms {
	flanks := func(residues string) bool {
		return strings.HasPrefix(residues, c.from) || strings.HasSuffix(residues, c.from)
	}
	beginsWithStop := strings.HasPrefix(c.from, "*") || strings.HasPrefix(c.to, "*")
	deletesLastResidues := c.to == "*" && strings.HasSuffix(c.from, "*")

	switch {
	case c.Seq == "", deletesLastResidues:
		return SetOf(InframeDeletion)
	case c.startLost:
		return 0
	case c.growth() > 0 && flanks(throughStop(c.to)):
		return SetOf(InframeInsertion)
	}
	return termIf(ProteinAltering, !beginsWithStop && !flanks(c.to))
}

// conventional turns the terms of a comparison into those that VEP reports.
func (s *site) conventional(t Terms, c *comparison, e *splicedEdit) Terms {
	p := s.p

	// Without a splice site, the new bases prove a change only if each keeps its place.
	if e.breaksSite && s.grows != 0 {
		// A new stop that is early or in a shifted frame does not stand in for the old one. It may be spliced out.
		stopIsGone := strings.Contains(c.from, "*") && (t.Has(StopGained) || t.Has(Frameshift))
		return t&SetOf(StartLost, StopLost) | termIf(StopLost, stopIsGone) | s.conventionalWithoutProtein()
	}

	// Padding alone makes no synonymous variant.
	onlyPadding := c.Seq == cut(p.frame, c.Start-1, c.End) && s.refCodons == ""
	if onlyPadding {
		t &^= SetOf(Synonymous)
	}

	// A start codon that changes into another than ATG is synonymous. Other retained codons are not.
	start := c.codonAt(1)
	if t.Has(Synonymous) && string(start[:]) != "ATG" && !strings.HasPrefix(p.cds, string(start[:])) {
		t &^= SetOf(StartRetained)
	}
	if t&SetOf(StartRetained, StopRetained) != 0 {
		t &^= SetOf(Synonymous)
	}

	// A codon beside a lost splice site may not be read at all.
	if e.breaksSite {
		t &^= SetOf(Missense, Synonymous)
	}

	if s.v.Rules >= Rules116 {
		// An indel in the stop codon is only a lost stop.
		if c.from == "*" && t.Has(StopLost) {
			t &^= SetOf(Frameshift, InframeDeletion)
		}
	} else if t.Has(InframeInsertion) && c.extends() {
		// One or two more letters at the protein's end retain the stop codon.
		t |= termIf(StopRetained, len(c.to)-len(strings.TrimSuffix(c.from, "*")) <= 2)
	}

	explained := SetOf(Frameshift, InframeDeletion, ProteinAltering, StartLost, StartRetained, StopLost, StopRetained)
	unknownResidue := strings.Contains(c.from, "X") || strings.Contains(c.to, "X")
	unexplained := unknownResidue && t&explained == 0
	if t == 0 || e.breaksSite || unexplained {
		return t | s.conventionalWithoutProtein()
	}
	return t | termIf(IncompleteTerminalCodon, s.inPartialCodon())
}

// conventionalWithoutProtein returns the terms of an allele whose protein is not fully known.
func (s *site) conventionalWithoutProtein() Terms {
	inCDS := s.hasCodingBase() && !s.covers()
	return termIf(CodingSequence, inCDS) | termIf(IncompleteTerminalCodon, s.inPartialCodon())
}

// inPartialCodon reports whether the variant begins in an incomplete last codon.
func (s *site) inPartialCodon() bool { return 3*s.pep.Start > len(s.p.cds) }

// touchesStart reports whether a variant with both ends in exons overlaps the start codon.
func (s *site) touchesStart() bool {
	c, p := s.cdna.span(), s.p
	return !p.StartNotFound && c.Start > 0 && overlaps(c, Range{p.CodingStart, p.CodingStart + 2})
}
