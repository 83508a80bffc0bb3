// Package hgvs parses and formats variant names in the notation of the Human Genome Variation Society, such as
// ENST00000380152.8:c.68-7T>A. It handles only the syntax. Package effect maps names to transcripts.
package hgvs

import "strconv"

// Name is a parsed HGVS name.
type Name struct {
	// Reference names the sequence: an accession, a chromosome or a gene.
	Reference string
	// Numbering is the coordinate type: g (genomic), m (mitochondrial), c (coding), n (non-coding) or p (protein).
	Numbering byte

	// Start and End are equal for a single position.
	Start, End Position

	Type Type

	// Ref and Alt are bases or one-letter residues, with * for a stop. Ref is usually empty except in substitutions. In
	// a protein name, Ref holds the residue at Start and, for a range, the residue at End. A deletion can list all
	// its residues.
	Ref, Alt string

	// Length is the number of bases that a name such as c.10_12del3 states, or 0.
	Length int

	// Count is the number of copies in a repeat. For a frameshift or extension, it is the number of residues up to the
	// new stop, or 0 if unknown.
	Count int

	// Text is the input of Parse.
	Text string
}

// Position is a position in HGVS numbering.
type Position struct {
	Base int
	// Offset is the distance from Base into an intron.
	Offset int
	// After means that Base counts from the stop codon, as in *12.
	After bool
}

// Type is the kind of change.
type Type uint8

const (
	Substitution Type = iota
	Deletion
	Duplication
	Insertion
	Replacement // delins
	Inversion
	Repeat     // [3]
	Same       // =
	Frameshift // fs, of a protein
	Extension  // ext, of a protein
	Unknown    // ?, of a protein
)

func (n Name) String() string { return string(n.Append(nil)) }

// Append appends the formatted name to dst.
func (n Name) Append(dst []byte) []byte {
	dst = append(dst, n.Reference...)
	dst = append(dst, ':', n.Numbering, '.')
	if n.Numbering == 'p' {
		return n.appendProtein(dst)
	}

	dst = n.Start.Append(dst)
	if n.End != n.Start {
		dst = append(dst, '_')
		dst = n.End.Append(dst)
	}

	switch n.Type {
	case Substitution:
		dst = append(dst, n.Ref...)
		dst = append(dst, '>')
		return append(dst, n.Alt...)
	case Deletion:
		return append(dst, "del"...)
	case Duplication:
		return append(dst, "dup"...)
	case Insertion:
		dst = append(dst, "ins"...)
		return append(dst, n.Alt...)
	case Replacement:
		dst = append(dst, "delins"...)
		return append(dst, n.Alt...)
	case Inversion:
		return append(dst, "inv"...)
	case Repeat:
		dst = append(dst, '[')
		dst = strconv.AppendInt(dst, int64(n.Count), 10)
		return append(dst, ']')
	}
	return append(dst, '=')
}

// Append appends the formatted position to dst.
func (p Position) Append(dst []byte) []byte {
	if p.After {
		dst = append(dst, '*')
	}
	dst = strconv.AppendInt(dst, int64(p.Base), 10)
	if p.Offset > 0 {
		dst = append(dst, '+')
	}
	if p.Offset != 0 {
		dst = strconv.AppendInt(dst, int64(p.Offset), 10)
	}
	return dst
}

// AppendResidueChange appends the name of a change to one residue, such as NP_1.1:p.Val600Glu or NP_1.1:p.Val600=. It
// is faster than building a [Name].
func AppendResidueChange(dst []byte, protein, ref string, position int, alt string) []byte {
	dst = appendResidues(append(append(dst, protein...), ":p."...), ref)
	dst = strconv.AppendInt(dst, int64(position), 10)
	if ref == alt {
		return append(dst, '=')
	}
	return appendResidues(dst, alt)
}

// appendProtein appends the part after "p.".
func (n Name) appendProtein(dst []byte) []byte {
	ref, last := n.Ref, ""
	if n.Type == Unknown {
		dst = appendResidues(dst, ref)
		dst = strconv.AppendInt(dst, int64(n.Start.Base), 10)
		if n.End == n.Start {
			return append(dst, '?')
		}
		return strconv.AppendInt(append(dst, "_?"...), int64(n.End.Base), 10)
	}

	if n.End != n.Start && len(ref) > 1 {
		ref, last = ref[:1], ref[len(ref)-1:]
	}
	dst = appendResidues(dst, ref)
	dst = strconv.AppendInt(dst, int64(n.Start.Base), 10)
	if last != "" {
		dst = append(dst, '_')
		dst = appendResidues(dst, last)
		dst = strconv.AppendInt(dst, int64(n.End.Base), 10)
	}

	count := func(text string) []byte {
		dst = append(dst, text...)
		if n.Count == 0 {
			return append(dst, '?')
		}
		return strconv.AppendInt(dst, int64(n.Count), 10)
	}

	switch n.Type {
	case Substitution:
		return appendResidues(dst, n.Alt)
	case Deletion:
		return append(dst, "del"...)
	case Duplication:
		return append(dst, "dup"...)
	case Insertion:
		return appendResidues(append(dst, "ins"...), n.Alt)
	case Replacement:
		return appendResidues(append(dst, "delins"...), n.Alt)
	case Frameshift:
		dst = appendResidues(dst, n.Alt)
		return count("fsTer")
	case Extension:
		if n.Alt == "" {
			dst = append(dst, "del"...)
		}
		dst = appendResidues(dst, n.Alt)
		return count("extTer")
	}
	return append(dst, '=')
}
