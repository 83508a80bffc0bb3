package effect

import "slices"

// piece is a genomic interval that maps to the cDNA without a gap.
type piece struct {
	Range     // on the genome
	cdna  int // cDNA position of its 5' base
}

// part is a segment of a variant in transcript coordinates. If ok is false, the segment is a gap, such as an intron. An
// insertion has Start = End + 1.
type part struct {
	Range
	ok bool
}

// mapping is a genomic interval mapped to a transcript. Its parts are in transcript order.
type mapping struct {
	first, last part
	count       int
	all         Range // lowest to highest mapped position
	any         bool  // at least one part is mapped
}

func (m *mapping) add(p part) {
	if m.count == 0 {
		m.first = p
	}
	m.last = p
	m.count++
	switch {
	case p.ok && m.any:
		m.all = Range{min(m.all.Start, p.Start), max(m.all.End, p.End)}
	case p.ok:
		m.all, m.any = p.Range, true
	}
}

// span returns the start of the first part and the end of the last. A gap yields 0.
func (m *mapping) span() (s Range) {
	if m.first.ok {
		s.Start = m.first.Start
	}
	if m.last.ok {
		s.End = m.last.End
	}
	return s
}

// placePieces maps the exons to the cDNA, taking RNA edits into account.
func (p *Prepared) placePieces() {
	edits := slices.Clone(p.RNAEdits)
	slices.SortFunc(edits, func(a, b Edit) int { return a.Start - b.Start })
	p.pieces = make([]piece, 0, len(p.Exons))

	var shift int
	var carried int    // the bases of a deletion that lie after the end of the exon in which it begins
	var start, end int // the exon's cDNA positions
	add := func(e Range) {
		if end >= start {
			p.pieces = append(p.pieces, piece{e, start})
		}
	}

	for _, e := range p.Exons {
		// A deletion that passes an exon's end goes on in the next exon.
		//   acgt [gtaagt...cag] cagt without n.4_5 is acg agt
		lost := min(carried, e.End-e.Start+1)
		carried -= lost
		if p.Strand > 0 {
			e.Start += lost
		} else {
			e.End -= lost
		}

		start = end + 1
		end = start + e.End - e.Start
		for ; len(edits) > 0 && edits[0].Start+shift <= end; edits = edits[1:] {
			lengthChange := len(edits[0].Seq) - (edits[0].End - edits[0].Start + 1)
			if lengthChange == 0 {
				continue
			}

			// The edit ends the current piece. Inserted bases have no genomic position, and deleted bases have no cDNA
			// position.
			whole, before := end, edits[0].Start+shift-start
			deleted := min(max(-lengthChange, 0), e.End-e.Start+1-before)
			inserted := max(lengthChange, 0)
			carried += max(-lengthChange, 0) - deleted

			rest := e
			if p.Strand > 0 {
				rest.Start += before + deleted
				e.End = e.Start + before - 1
			} else {
				rest.End -= before + deleted
				e.Start = e.End - before + 1
			}

			end = start + before - 1
			add(e)
			start += before + inserted
			end = whole + inserted - deleted
			shift += lengthChange
			e = rest
		}
		add(e)
	}

	if p.Strand < 0 {
		slices.Reverse(p.pieces)
	}
}

// onTranscript maps a genomic interval to the cDNA.
func (p *Prepared) onTranscript(r Range) (out mapping) {
	if r.Start == r.End+1 {
		return p.insertion(r)
	}

	i := p.pieces.search(r.Start)
	if i+1 < len(p.pieces) && r.End > p.pieces[i].End && r.Start >= p.pieces[i+1].Start {
		i++ // the interval begins with a base that two exons share
	}
	if i < len(p.pieces) && r.Start >= p.pieces[i].Start && r.End <= p.pieces[i].End {
		out.add(p.pieces[i].read(r, p.Strand))
		return out
	}

	var parts [8]part
	all := parts[:0]
	at := r.Start
	for ; i < len(p.pieces) && p.pieces[i].Start <= r.End; i++ {
		q := &p.pieces[i]
		if at < q.Start {
			all = append(all, part{})
		}
		all = append(all, q.read(Range{max(at, q.Start), min(r.End, q.End)}, p.Strand))
		at = q.End + 1
	}

	if at <= r.End {
		all = append(all, part{})
	}
	if p.Strand < 0 {
		slices.Reverse(all)
	}

	for _, q := range all {
		out.add(q)
	}
	return out
}

// insertion maps the two bases that flank an insertion. At an exon boundary, the exonic base gives the position.
func (p *Prepared) insertion(r Range) (out mapping) {
	both := p.onTranscript(Range{r.End, r.Start})
	if both.count == 1 {
		if both.first.ok {
			both.first.Start, both.first.End = both.first.End, both.first.Start
		}
		out.add(both.first)
		return out
	}
	if both.first.ok {
		both.first.Start++
		out.add(both.first)
	}
	if both.last.ok {
		both.last.End--
		out.add(both.last)
	}
	return out
}

// pieceList holds a transcript's pieces in genomic order.
type pieceList []piece

// search returns the index of the first piece that ends at or after a position.
func (l pieceList) search(place int) int {
	low, high := 0, len(l)
	for low < high {
		if mid := (low + high) / 2; l[mid].End < place {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// read maps a genomic interval within the piece to the cDNA.
func (p *piece) read(r Range, strand int) part {
	if strand > 0 {
		return part{Range{p.cdna + r.Start - p.Start, p.cdna + r.End - p.Start}, true}
	}
	return part{Range{p.cdna + p.End - r.End, p.cdna + p.End - r.Start}, true}
}

// appendOnGenome appends the genomic intervals of a cDNA interval.
func (p *Prepared) appendOnGenome(all []Range, r Range) []Range {
	for _, q := range p.pieces {
		low, high := max(r.Start, q.cdna), min(r.End, q.cdna+q.End-q.Start)
		if low > high {
			continue
		}
		if p.Strand > 0 {
			all = append(all, Range{q.Start + low - q.cdna, q.Start + high - q.cdna})
		} else {
			all = append(all, Range{q.End - high + q.cdna, q.End - low + q.cdna})
		}
	}
	return all
}

// inCoding converts a cDNA mapping of a coding transcript to CDS positions. These include the bases missing from the
// first codon.
func (p *Prepared) inCoding(m mapping) (out mapping) {
	out = m
	out.any = m.all.End >= p.CodingStart && m.all.Start <= p.CodingEnd
	if !out.any {
		out.first, out.last = part{}, part{}
		return out
	}
	// A variant that crosses a CDS boundary starts or ends with a gap.
	shift := p.StartPhase - p.CodingStart + 1
	for _, q := range []*part{&out.first, &out.last} {
		q.Start, q.End = q.Start+shift, q.End+shift
	}
	if m.first.Start < p.CodingStart {
		out.first = part{}
	}
	if m.last.End > p.CodingEnd || m.last.End < p.CodingStart {
		out.last = part{}
	}
	return out
}

// length returns the last cDNA position that the exons cover.
func (l pieceList) length() (n int) {
	for _, q := range l {
		n = max(n, q.cdna+q.End-q.Start)
	}
	return n
}

// genomic maps a cDNA position to the genome.
func (l pieceList) genomic(cdna, strand int) (int, bool) {
	for _, q := range l {
		if i := cdna - q.cdna; i >= 0 && i <= q.End-q.Start {
			if strand > 0 {
				return q.Start + i, true
			}
			return q.End - i, true
		}
	}
	return 0, false
}
