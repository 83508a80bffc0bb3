package genemodel

// Change is a variant in VCF form. At is 1-based.
type Change struct {
	At       int
	Ref, Alt string
}

// Change returns a variant near the 0-based position at, which must be 100 bases from both ends of seq. 88% are SNVs,
// 6% deletions, 5% insertions and 1% substitutions of two bases.
func (r Random) Change(seq []byte, at int) Change {
	size := 1 + min(int(r.ExpFloat64()*3), 40)
	base := string(seq[at : at+1])

	switch kind := r.IntN(100); {
	case kind < 88:
		return Change{at + 1, base, r.OtherBase(base)}
	case kind < 94:
		return leftmost(seq, Change{at + 1, string(seq[at : at+size+1]), base})
	case kind < 99:
		return leftmost(seq, Change{at + 1, base, string(r.AppendBases([]byte(base), size))})
	}

	pair := string(seq[at : at+2])
	return Change{at + 1, pair, r.OtherBase(pair[:1]) + r.OtherBase(pair[1:])}
}

// OtherBase returns a base that differs from base.
func (r Random) OtherBase(base string) string {
	for {
		i := r.IntN(4)
		other := "ACGT"[i : i+1]
		if other != base {
			return other
		}
	}
}

// leftmost left-aligns an indel, as variant callers do.
func leftmost(seq []byte, c Change) Change {
	for c.Ref[len(c.Ref)-1] == c.Alt[len(c.Alt)-1] && c.At > 1 {
		before := string(seq[c.At-2])
		c = Change{c.At - 1, before + c.Ref[:len(c.Ref)-1], before + c.Alt[:len(c.Alt)-1]}
	}
	return c
}
