package gff

import (
	"cmp"
	"slices"
)

// A GTF without transcript rows gives all copies of a transcript one ID, as UCSC's does. A transcript has one start
// codon, one stop codon and one first exon, so a second of these shows a copy. This file separates the copies.

// singlePartCounts counts what a transcript has once. Repeated rows count again, so the counts only raise a suspicion.
type singlePartCounts struct {
	startBases, stopBases, firstExons, firstCDS uint8
}

func (c *singlePartCounts) add(p *part) {
	count := func(counter *uint8, n int) { *counter = uint8(min(int(*counter)+n, 255)) }

	switch {
	case p.kind == kindStartCodon:
		count(&c.startBases, min(p.Len(), 3))
	case p.kind == kindStopCodon:
		count(&c.stopBases, min(p.Len(), 3))
	case p.kind == kindExon && p.rank == 1:
		count(&c.firstExons, 1)
	case p.kind == kindCDS && p.rank == 1:
		count(&c.firstCDS, 1)
	}
}

func (c singlePartCounts) repeatsCodon() bool { return c.startBases > 3 || c.stopBases > 3 }

func (c singlePartCounts) repeatsNumber() bool { return c.firstExons > 1 || c.firstCDS > 1 }

// cluster is a run of rows that overlap or touch on one strand. No copy ends inside one.
type cluster struct {
	Segment
	singlePartCounts
	rows   []part
	rank   uint32 // of its exon, else of its CDS row
	coding bool
	mixed  bool // it has several exons
}

// separateCopies replaces each draft that holds several copies with a draft for each.
func (r *reader) separateCopies() {
	for _, draft := range r.transcripts {
		suspect := draft.landmarks.repeatsCodon() || draft.landmarks.repeatsNumber()
		if !suspect || draft.dropped || draft.transSpliced {
			continue
		}

		copies := draft.copies()
		if len(copies) < 2 {
			continue
		}

		template := *draft
		draft.gene.hasCopies = true
		*draft = template.withRows(copies[0])

		for _, rows := range copies[1:] {
			r.transcripts = append(r.transcripts, new(template.withRows(rows)))
			r.inferred.add("transcripts for further copies under one ID", draft.Line)
		}
	}
}

// copies returns the rows of each copy. The copy that the file has first comes first.
func (d *transcriptDraft) copies() [][]part {
	rows := unpackParts(nil, d.parts)

	if d.typ != nil {
		// One transcript row says that all rows are one transcript.
		if !d.has(kindTranscript) {
			return nil
		}

		rows = slices.Insert(rows, 0, part{Segment: d.Segment, kind: kindTranscript, phase: noPhase})
	}

	// Several proteins have several codons and first rows.
	isOther := func(protein proteinDraft) bool { return protein.key != d.proteins[0].key }
	if slices.ContainsFunc(d.proteins, isOther) && d.landmarks.firstExons < 2 {
		return nil
	}

	firstRow := rows[0]
	islands, total := clustersOf(rows)

	unnumbered := slices.ContainsFunc(islands, func(i cluster) bool { return i.rank == 0 || i.mixed })
	counts := slices.ContainsFunc(islands, func(i cluster) bool { return i.rank > 1 })
	hasOneCDS := total.startBases+total.stopBases > 0 && !total.repeatsCodon()

	var cut func([]cluster) []int

	switch {
	case total.repeatsNumber() && !unnumbered && (counts || !hasOneCDS):
		cut = cutByNumbers
	case total.repeatsCodon():
		cut = cutByCodons
	default:
		return nil
	}

	var copies [][]part

	for len(islands) > 0 {
		length := slices.IndexFunc(islands, func(i cluster) bool { return i.Strand != islands[0].Strand })
		if length < 0 {
			length = len(islands)
		}

		strand := islands[:length]
		islands = islands[length:]

		if strand[0].Strand < 0 {
			slices.Reverse(strand)
		}

		from := 0

		for _, to := range append(cut(strand), len(strand)) {
			var own []part
			for _, island := range strand[from:to] {
				own = append(own, island.rows...)
			}

			copies, from = append(copies, own), to
		}
	}

	for i, own := range copies {
		if slices.ContainsFunc(own, func(p part) bool { return p.Segment == firstRow.Segment }) {
			copies[0], copies[i] = own, copies[0]
			break
		}
	}

	return copies
}

// clustersOf sorts the rows by strand and position, and groups them. It leaves out introns, and codons far from any
// row.
func clustersOf(rows []part) (islands []cluster, total singlePartCounts) {
	rows = slices.DeleteFunc(rows, func(p part) bool { return p.kind == kindIntron })

	slices.SortStableFunc(rows, func(a, b part) int {
		return cmp.Or(cmp.Compare(b.Strand, a.Strand), comparePositions(a, b), cmp.Compare(a.kind, b.kind))
	})

	var exon Segment

	for i, p := range rows {
		if i == 0 || p.Strand != rows[i-1].Strand || p.Start-1 > islands[len(islands)-1].End {
			islands, exon = append(islands, cluster{Segment: p.Segment}), Segment{}
		}

		last := &islands[len(islands)-1]
		last.extend(p.Segment)
		last.rows = append(last.rows, p)

		isRepeated := i > 0 && p.Segment == rows[i-1].Segment && p.kind == rows[i-1].kind
		if !isRepeated {
			last.add(&p)
			total.add(&p)
		}

		switch {
		case p.kind == kindExon && exon.End > 0:
			last.mixed = last.mixed || (exon != p.Segment && last.rank > 0)
		case p.kind == kindExon:
			last.rank, exon = p.rank, p.Segment
		case p.kind == kindCDS:
			last.rank, last.coding = cmp.Or(last.rank, p.rank), true
		}
	}

	return islands, total
}

// cutByNumbers returns the indexes at which the numbers of the exons begin again. Some files count from the 3' end.
func cutByNumbers(islands []cluster) (cuts []int) {
	direction := 0

	for i := 1; i < len(islands); i++ {
		step := cmp.Compare(islands[i].rank, islands[i-1].rank)

		if step == 0 || step == -direction {
			cuts, step = append(cuts, i), 0
		}

		direction = step
	}

	return cuts
}

// cutByCodons returns an index between each two CDS of islands that run from 5' to 3'. No row tells to which copy the
// exons between them belong. So the copies get equally many if they can, and else the widest gap parts them.
func cutByCodons(islands []cluster) (cuts []int) {
	var between [][2]int // the last island of a CDS, and the first of the next
	var seen singlePartCounts

	previous := -1

	for i, island := range islands {
		if !island.coding && island.startBases+island.stopBases == 0 {
			continue
		}

		begins := island.coding && island.startBases > 0 && seen.startBases%3 == 0
		hasEnded := island.coding && seen.stopBases >= 3

		if previous >= 0 && (begins || hasEnded) {
			between, seen = append(between, [2]int{previous, i}), singlePartCounts{}
		}

		seen.startBases += island.startBases
		seen.stopBases += island.stopBases
		previous = i
	}

	gap := func(i int) int { return islands[i-1].offset(islands[i].first()) - islands[i-1].Len() }
	count := len(between) + 1

	for n, ends := range between {
		cut := (n + 1) * len(islands) / count

		if len(islands)%count != 0 || cut <= ends[0] || cut > ends[1] {
			cut = ends[1]

			for i := ends[0] + 1; i < ends[1]; i++ {
				if gap(i) > gap(cut) {
					cut = i
				}
			}
		}

		cuts = append(cuts, cut)
	}

	return cuts
}

// withRows returns a draft like this one that has only the given rows.
func (d *transcriptDraft) withRows(rows []part) transcriptDraft {
	own := *d
	own.Transcript = new(*d.Transcript)
	own.OtherIDs = slices.Clone(d.OtherIDs)
	own.typ = nil
	own.parts = nil
	own.proteins = nil
	own.kinds = 0

	var log partLog
	indexes := map[uint32]uint32{}

	for _, p := range rows {
		if p.kind == kindTranscript && own.typ == nil {
			own.typ, own.Segment = d.typ, p.Segment
			continue
		}

		if p.kind == kindCDS {
			if _, known := indexes[p.protein]; !known {
				protein := d.proteins[p.protein]
				protein.CDS = new(*protein.CDS)
				protein.OtherIDs = slices.Clone(protein.OtherIDs)

				indexes[p.protein] = uint32(len(own.proteins))
				own.proteins = append(own.proteins, protein)
			}

			p.protein = indexes[p.protein]
		}

		log.add(&own, &p)
	}

	log.flush()
	own.dropped = own.typ == nil && !own.has(kindExon) && !own.has(kindCDS)

	return own
}

// separateGenes gives the copies of a transcript a gene for each place, with the isoforms that they overlap.
func (r *reader) separateGenes() {
	for _, gene := range r.genes {
		if !gene.hasCopies || len(gene.Transcripts) == 0 {
			continue
		}

		transcripts := gene.Transcripts
		sorted := slices.SortedFunc(slices.Values(transcripts), func(a, b *Transcript) int {
			return cmp.Or(cmp.Compare(a.Strand, b.Strand), cmp.Compare(a.Start, b.Start))
		})

		places := map[*Transcript]*Segment{}
		place := new(sorted[0].Segment)

		for _, t := range sorted {
			if t.Strand != place.Strand || !place.overlaps(t.Segment) {
				place = new(t.Segment)
			}

			place.extend(t.Segment)
			places[t] = place
		}

		gene.Transcripts = nil
		template := *gene.Gene
		genes := map[*Segment]*Gene{places[transcripts[0]]: gene.Gene}

		for _, t := range transcripts {
			own := genes[places[t]]

			if own == nil {
				own = new(template)
				own.OtherIDs = nil
				genes[places[t]] = own
				r.genes = append(r.genes, &geneDraft{Gene: own, typ: gene.typ, key: gene.key, pseudo: gene.pseudo})
			}

			own.Transcripts = append(own.Transcripts, t)
		}
	}
}
