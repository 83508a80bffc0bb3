package genemodel

import "slices"

// AddIsoforms adds transcripts to a new gene until it has total. seq is the gene's sequence. In a coding gene, about
// five in eight have a protein.
func (r Random) AddIsoforms(g *Gene, seq []byte, total int) {
	full := g.Transcripts[0]
	last := len(full.Exons) - 1
	onlyEndsDiffer := !full.Codes() || last < 2

	for len(g.Transcripts) < total {
		t := full
		t.Exons = slices.Clone(full.Exons)

		switch kind := r.IntN(8); {
		case onlyEndsDiffer || kind < 3:
			t.Exons[0].From = r.IntN(t.spareAtStart())
			t.Exons[last].To -= r.IntN(t.spareAtEnd())

		case kind < 5:
			skipped := 1 + r.IntN(last-1)
			t.Exons = slices.Delete(t.Exons, skipped, skipped+1)
			if !t.findStop(seq) {
				continue
			}

		case kind < 6:
			first := r.IntN(last)
			joined := Span{full.Exons[first].From, full.Exons[first+1].To}
			t = Transcript{Biotype: "retained_intron", Exons: []Span{joined}}
			if first+2 <= last {
				t.Exons = append(t.Exons, full.Exons[first+2])
			}

		default:
			first := r.IntN(last)
			t = Transcript{Biotype: "processed_transcript", Exons: t.Exons[first:min(first+4, last+1)]}
		}
		g.Transcripts = append(g.Transcripts, t)
	}
}

// spareAtStart returns how many bases can be cut from the first exon.
func (t *Transcript) spareAtStart() int {
	if t.Codes() {
		return max(min(t.CDS.From, t.Exons[0].Len())-10, 1)
	}
	return t.Exons[0].Len() / 2
}

// spareAtEnd returns how many bases can be cut from the last exon.
func (t *Transcript) spareAtEnd() int {
	e := t.Exons[len(t.Exons)-1]
	if t.Codes() {
		return max(e.To-max(t.CDS.To, e.From)-10, 1)
	}
	return max(e.Len()/2, 1)
}

// findStop ends the CDS at the first stop codon after an exon was skipped. An early stop marks the transcript for
// nonsense-mediated decay. findStop reports whether a usable CDS remains.
func (t *Transcript) findStop(seq []byte) bool {
	var bases []byte
	var places []int
	for _, e := range t.Exons {
		for i := max(e.From, t.CDS.From); i < e.To; i++ {
			bases, places = append(bases, seq[i]), append(places, i)
		}
	}

	for i := 0; i+3 <= len(bases); i += 3 {
		if !isStop(bases[i:]) {
			continue
		}

		t.CDS.To = places[i+2] + 1
		penultimate := t.Exons[len(t.Exons)-2]
		if t.CDS.To < max(penultimate.To-50, penultimate.From) {
			t.Biotype = "nonsense_mediated_decay"
		}
		return i > 90 && places[0] == t.CDS.From
	}
	return false
}
