package effect

import (
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
)

// proteinName returns the p. name of a normalised variant. It returns false if the protein is unknown.
func (p *Prepared) proteinName(v *Variant) (n hgvs.Name, ok bool) {
	var s site
	s.init(p, v)
	s.place(&Consequence{})

	e, ok := s.spliced()
	if !ok {
		return n, false
	}

	c, ok := p.compare(e)
	harmlessAtBorder := c.same && (s.pep.Start == 0 || s.pep.End == 0) // VEP gives it no name either
	if !ok || (!c.startLost && (e.breaksSite || harmlessAtBorder)) {
		return n, false
	}

	n = c.name()
	n.Reference, n.Numbering = p.proteinID, 'p'

	inProtein := n.End.Base <= residue(len(p.cds))
	return n, inProtein && strings.Trim(n.Ref, "X") != "" && !strings.Contains(n.Alt, "X")
}

// name describes the edited protein. The name has an X if it needs a residue that is unknown.
func (c *comparison) name() hgvs.Name {
	at := Range{c.differs, c.differs}
	switch {
	case c.startLost:
		return c.nameOf(hgvs.Unknown, Range{1, 1}, "")
	case c.same && c.growth() == 0:
		return c.nameOf(hgvs.Same, c.knownCodons(), "")
	case c.same:
		return c.nameOf(hgvs.Same, at, "")
	}

	stopLost := strings.Contains(c.from, "*") && !strings.Contains(c.to, "*")
	if !c.shifted && !stopLost && !c.passesEnd {
		return c.nameInFrame()
	}

	// Translation continues in other codons than the reference's.
	first, stop := letter(c.editedResidueAt(c.differs)), c.nextStop()
	needsUTR := 3*c.differs > len(c.p.cds)+c.growth()

	switch {
	case first == "*":
		return c.nameOf(hgvs.Substitution, at, first)

	case first == "X" && c.p.hasStop() && (c.extends() || needsUTR): // no new residue is known: p.Ter286delextTer?
		return c.nameOf(hgvs.Extension, Range{c.differs, len(c.p.cds) / 3}, "")

	case c.extends():
		return c.nameExtension()
	}

	// HGVS also calls it a frameshift if the last residues are lost together with the stop codon, in any frame.
	n := c.nameOf(hgvs.Frameshift, at, first)
	if stop > 0 {
		n.Count = stop - c.differs + 1
	}
	return n
}

// nameExtension names a protein that keeps all its residues and then continues.
func (c *comparison) nameExtension() hgvs.Name {
	n := c.nameOf(hgvs.Extension, Range{c.differs, c.differs}, letter(c.editedResidueAt(c.differs)))
	n.Count = max(c.nextStop()-c.differs, 0)
	return n
}

// knownCodons returns c.codons without incomplete ones at either end, unless no other is left.
func (c *comparison) knownCodons() Range {
	r := c.codons
	if r.Start < r.End && c.p.residueAt(r.Start) == 'X' {
		r.Start++
	}
	if r.Start < r.End && c.p.residueAt(r.End) == 'X' {
		r.End--
	}
	return r
}

// nameInFrame names a change after which the reference's codons resume. It begins at the first residue that differs,
// which is the most C-terminal position of an insertion or deletion.
func (c *comparison) nameInFrame() hgvs.Name {
	p, added := c.p, c.growth()/3

	old := Range{c.differs, max(c.codons.End, c.differs-1, c.differs-1-added)}
	for old.End >= old.Start && old.End+added >= old.Start && p.residueAt(old.End) == c.editedResidueAt(old.End+added) {
		old.End--
	}
	old.End = max(old.End, 1) // no residue precedes the first, so an insertion there replaces it

	residues := throughStop(residuesOf(Range{old.Start, old.End + added}, c.editedResidueAt))
	copied := Range{old.Start - len(residues), old.End}

	switch {
	case residues == "":
		return c.nameOf(hgvs.Deletion, old, "")
	case c.extends() && strings.HasSuffix(residues, "*"):
		return c.nameExtension()
	case residues == "*", old.Start == old.End && len(residues) == 1:
		return c.nameOf(hgvs.Substitution, Range{old.Start, old.Start}, residues)
	case old.Start <= old.End:
		return c.nameOf(hgvs.Replacement, old, residues)
	case residuesOf(copied, p.residueAt) == residues:
		return c.nameOf(hgvs.Duplication, copied, "")
	}
	return c.nameOf(hgvs.Insertion, Range{old.End, old.Start}, residues)
}

// nameOf returns the name of a change to an interval of the reference protein.
func (c *comparison) nameOf(kind hgvs.Type, at Range, alt string) hgvs.Name {
	n := hgvs.Name{Type: kind, Start: hgvs.Position{Base: at.Start}, End: hgvs.Position{Base: at.End}, Alt: alt}

	n.Ref = letter(c.p.residueAt(at.Start))
	if at.End != at.Start {
		n.Ref += letter(c.p.residueAt(at.End))
	}

	// VEP takes these from the protein, which may have M for a first CTG, and know an incomplete last codon.
	fromProtein := kind == hgvs.Insertion || (kind == hgvs.Frameshift && at.Start == 1 && alt != "M")
	if fromProtein && at.End <= len(c.p.protein) {
		n.Ref = c.p.protein[at.Start-1 : at.End]
	}
	return n
}

// throughStop removes the residues after the first stop.
func throughStop(residues string) string {
	if i := strings.IndexByte(residues, '*'); i >= 0 {
		return residues[:i+1]
	}
	return residues
}

// letter converts a residue to a string without allocating. It returns X for a byte that is no residue.
func letter(residue byte) string {
	if i := strings.IndexByte(letters, residue); i >= 0 {
		return letters[i : i+1]
	}
	return "X"
}
