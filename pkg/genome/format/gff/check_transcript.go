package gff

import (
	"cmp"
	"slices"
)

// maxUndeclaredGap is the longest stretch without exons that is believed if no row spans it. The longest human intron
// has 1.2 Mb.
const maxUndeclaredGap = 2_000_000

// contradiction returns an error if the transcript that the splicer has just made has a CDS row that neither its exon
// rows nor its own row hold.
func (s *splicer) contradiction(transcript *Transcript) error {
	if len(s.exons) == 0 || len(transcript.Exons) == len(s.exons) || !s.hasPlainRow() {
		return nil
	}

	span := s.declaredSpan()
	for _, exon := range s.exons {
		span.extend(exon.Segment)
	}

	// The pieces include the stop codon, which may follow the last exon.
	outside := func(p part) bool { return p.kind == kindCDS && !span.overlaps(p.Segment) }
	if slices.ContainsFunc(s.pieces, outside) {
		return errCDSOutsideTranscript
	}

	return nil
}

// hasPlainRow reports whether the transcript has a row of its own that should span its parts.
func (s *splicer) hasPlainRow() bool {
	return len(s.parts[kindTranscript]) > 0 && !s.draft.transSpliced && !s.draft.scope.Circular
}

func (s *splicer) declaredSpan() Segment {
	rows := s.parts[kindTranscript]

	span := rows[0].Segment
	for _, row := range rows {
		span.extend(row.Segment)
	}

	return span
}

// checkTranscript compares the transcript that the splicer has just made with its rows. It is the only one of its
// draft if alone is set.
func (r *reader) checkTranscript(draft *transcriptDraft, transcript *Transcript, product product, alone bool) {
	s, gene := &r.splicer, draft.gene

	// A row of an unknown type that has only a CDS may describe the protein.
	hasRow := draft.typ != nil && (draft.typ.kind != kindUnknown || len(s.exons) > 0)
	transcript.hasRow, transcript.geneHasRow = hasRow, gene.typ != nil

	if hasRow {
		r.check.transcriptRows++
	}

	if !draft.hasParts() {
		r.check.bareRows = append(r.check.bareRows, Place{gene.Sequence, transcript.Segment})
	}

	// A CDS row without a parent is a gene in the files of Prodigal and GenBank. A lone exon or UTR row is none.
	hasBody := hasRow || len(product.rows) > 0 || (len(s.exons) > 0 && (draft.key != "" || gene.key != ""))

	switch {
	case draft.lacksParent && draft.typ != nil:
		r.check.withoutGene.Add(transcript)
	case draft.lacksParent, gene.typ == nil && !hasBody:
		r.check.invented.Add(transcript)
	}

	if !alone || slices.Contains(transcript.Tags, tagTransSpliced) {
		return
	}

	inGene := gene.typ == nil || draft.scope.Circular || gene.overlaps(transcript.Segment)

	// RefSeqGene lists the exons of all isoforms under the gene.
	listsExons := draft.typ == nil && draft.byParent && gene.typ != nil && product.protein == nil
	irregular := listsExons || (product.protein != nil && product.protein.slips)

	switch {
	case s.repeatsCodon(kindStartCodon), s.repeatsCodon(kindStopCodon):
		r.check.repeatedCodons.Add(transcript)
	case s.repeatsExonNumber():
		r.check.repeatedNumbers.Add(transcript)
	case s.exceedsOwnRow(transcript), !inGene:
		r.check.outsideParent.Add(transcript)
	case len(s.parts[kindTranscript]) != 1 && s.repeatsExons(transcript):
		r.check.repeatedExons.Add(transcript)
	case s.hasUndeclaredGap(transcript):
		r.check.gaps.Add(transcript)
	case !irregular && s.contradictsExonRows(transcript):
		r.check.reshaped.Add(transcript)
	}
}

// repeatsCodon reports whether the rows of a kind make two codons or more.
func (s *splicer) repeatsCodon(k kind) bool {
	if len(s.parts[k]) < 2 {
		return false
	}

	bases := 0
	for _, row := range sortParts(slices.Clone(s.parts[k])) {
		bases += row.Len()
	}

	return bases >= 6
}

// repeatsExonNumber reports whether exons at different places have one number.
func (s *splicer) repeatsExonNumber() bool {
	rising, falling := true, true

	for i := 1; i < len(s.exons); i++ {
		before, rank := s.exons[i-1].rank, s.exons[i].rank
		if before == 0 || rank == 0 {
			return false
		}

		rising, falling = rising && before < rank, falling && before > rank
	}

	if rising || falling {
		return false
	}

	exons := slices.Clone(s.exons)
	slices.SortStableFunc(exons, func(a, b part) int { return cmp.Compare(a.rank, b.rank) })

	for i := 1; i < len(exons); i++ {
		if exons[i-1].rank == exons[i].rank && !exons[i-1].overlaps(exons[i].Segment) {
			return true
		}
	}

	return false
}

// repeatsExons reports whether the transcript's exons or their rows repeat themselves. They differ if the exons were
// cut to follow the CDS rows, which removes the UTRs between two copies.
func (s *splicer) repeatsExons(transcript *Transcript) bool {
	exons := transcript.Exons
	if repeatsItself(len(exons), func(i int) Segment { return exons[i].Segment }) {
		return true
	}

	return len(s.exons) == len(exons) && repeatsItself(len(exons), func(i int) Segment { return s.exons[i].Segment })
}

// repeatsItself reports whether count exons are one run of exons and introns several times, base for base as long.
func repeatsItself(count int, exon func(i int) Segment) bool {
	intronBefore := func(i int) int { return exon(i).distance(exon(i - 1)) }

	// same compares an exon and the intron before it with those of the first run.
	same := func(i, period int) bool {
		model := i % period
		sameIntron := model == 0 || intronBefore(i) == intronBefore(model)

		return sameIntron && exon(i).Len() == exon(model).Len()
	}

	for period := 2; 2*period <= count; period++ {
		if !same(period, period) || !same(period+1, period) {
			continue
		}

		for i := period; i < count; i++ {
			if !same(i, period) {
				return false
			}
		}

		// Evenly spaced exons are a tandem repeat inside one gene.
		return count%period == 0 && intronBefore(period) != intronBefore(1)
	}

	return false
}

// exceedsOwnRow reports whether an exon lies farther outside the transcript's row than that row is long.
func (s *splicer) exceedsOwnRow(transcript *Transcript) bool {
	if !s.hasPlainRow() {
		return false
	}

	span := s.declaredSpan()
	first, last := transcript.Exons[0], transcript.Exons[len(transcript.Exons)-1]

	return max(span.distance(first.Segment), span.distance(last.Segment)) > span.Len()
}

// hasUndeclaredGap reports whether the transcript joins places that no one row of its own spans: several such rows
// that have introns inside, or exons that are very far apart.
func (s *splicer) hasUndeclaredGap(transcript *Transcript) bool {
	rows := s.parts[kindTranscript]
	if len(rows) == 1 || s.draft.scope.Circular {
		return false
	}

	if len(rows) > 1 {
		places := len(mergeBlocks(sortParts(slices.Clone(rows))))
		if places > 1 && len(transcript.Exons) >= 2*places {
			return true
		}
	}

	for i := 1; i < len(transcript.Exons); i++ {
		if transcript.Exons[i].distance(transcript.Exons[i-1].Segment) > maxUndeclaredGap {
			return true
		}
	}

	return false
}

// contradictsExonRows reports whether exon rows were joined or dropped, or a CDS row lies in one of their introns.
func (s *splicer) contradictsExonRows(transcript *Transcript) bool {
	if len(s.exons) == 0 || len(transcript.Exons) == len(s.exons) {
		return false
	}

	if len(transcript.Exons) < len(s.exons) {
		// Without parts, the transcript's own rows stand for exons. They may touch, as at the origin of a circle.
		return s.draft.hasParts() || firstOverlap(s.exons) > 0
	}

	exons := mergeBlocks(sortParts(slices.Clone(s.exons)))

	return slices.ContainsFunc(s.pieces, func(p part) bool {
		between := exons[0].Start < p.Start && p.End < exons[len(exons)-1].End
		return between && blockAt(exons, p.Start) < 0 && blockAt(exons, p.End) < 0
	})
}

// distance returns how far apart two segments are, or 0 if they overlap.
func (s Segment) distance(other Segment) int {
	return max(int(other.Start)-int(s.End), int(s.Start)-int(other.End), 0)
}
