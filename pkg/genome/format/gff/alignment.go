package gff

import (
	"bytes"
	"cmp"
	"slices"
	"sort"
)

// NCBI aligns a RefSeq record to the genome in cDNA_match rows, one for each exon. This file turns the alignment into
// the record's indels against the spliced exons.

// maxUnaligned limits the bases that a record may have more than its exons. The longest known mRNA is shorter.
const maxUnaligned = 200_000

// placedRecord is a RefSeq record on one strand of a sequence.
type placedRecord struct {
	sequence *Sequence
	id       ID
	strand   int8
}

// match is a cDNA_match row. Its strand is the one on which the record is read.
type match struct {
	Segment
	alignment string // the row's ID
	blocks    []block
	line      int
}

// block is a stretch of an alignment without a gap.
type block struct {
	Segment
	target int // the position of its 5' base in the record
}

// collectMatch keeps the current row if it aligns a RefSeq record, and reports whether it does.
func (r *reader) collectMatch() bool {
	row := &r.row

	// Aligners write millions of such rows for other sequences. These are not parsed.
	_, target, _ := bytes.Cut(row.columns[columnAttributes], []byte("Target="))
	if !isRefSeqRNA(target) || row.attributes.parse(row.columns[columnAttributes]) != nil {
		return false
	}

	fields := bytes.Fields(decodePercent(row.get(keyTarget)))
	if len(fields) < 3 || row.Start > row.End {
		return false
	}

	// The operations follow the strand of the row. The record is read against them if its own strand is minus.
	m := match{Segment: row.Segment, alignment: string(row.get(keyID)), line: r.line}
	m.Strand = cmp.Or(m.Strand, 1)

	operations := bytes.Fields(decodePercent(row.get(keyGap)))
	if len(fields) > 3 && string(fields[3]) == "-" {
		m.Strand = -m.Strand
		slices.Reverse(operations)
	}

	m.blocks = blocksOf(m.Segment, int(number(fields[1])), int(number(fields[2])), operations)
	if m.blocks == nil {
		return false
	}

	key := placedRecord{r.scope.Sequence, parseID(string(fields[0]), 0), m.Strand}
	r.matches[key] = append(r.matches[key], m)

	return true
}

// blocksOf applies the operations of a Gap attribute, such as M130 D9 M111, to a row that aligns the bases from first
// to last of a record. It returns nil if they do not add up.
func blocksOf(row Segment, first, last int, operations [][]byte) (blocks []block) {
	offset, target := 0, first

	add := func(length int) {
		start := int(row.Start) + offset
		if row.Strand < 0 {
			start = int(row.End) - offset - length + 1
		}

		blocks = append(blocks, block{Segment{uint32(start), uint32(start + length - 1), row.Strand}, target})
		offset, target = offset+length, target+length
	}

	if len(operations) == 0 {
		add(row.Len())
	}

	for _, operation := range operations {
		length := int(number(operation[1:]))

		switch {
		case length == 0:
			return nil
		case operation[0] == 'M':
			add(length)
		case operation[0] == 'D':
			offset += length
		case operation[0] == 'I':
			target += length
		default:
			return nil
		}
	}

	if first < 1 || offset != row.Len() || target != last+1 {
		return nil
	}

	return blocks
}

// alignRecords gives each transcript the indels of the alignment at its place.
func (r *reader) alignRecords() {
	if len(r.matches) == 0 {
		return
	}

	copies := map[placedRecord][]*Transcript{}

	for _, gene := range r.result.Genes {
		for _, t := range gene.Transcripts {
			key := placedRecord{gene.Sequence, t.ID, t.Strand}
			if r.matches[key] != nil {
				copies[key] = append(copies[key], t)
			}
		}
	}

	for key, matches := range r.matches {
		transcripts := copies[key]
		slices.SortStableFunc(transcripts, func(a, b *Transcript) int { return cmp.Compare(a.Start, b.Start) })

		rows := map[*Transcript][]match{}

		for _, m := range matches {
			i := sort.Search(len(transcripts), func(i int) bool { return transcripts[i].Start > m.End }) - 1
			if i >= 0 && transcripts[i].overlaps(m.Segment) {
				rows[transcripts[i]] = append(rows[transcripts[i]], m)
			} else {
				r.skipped.add("cDNA_match rows without a transcript", m.line)
			}
		}

		for t, own := range rows {
			if !t.align(own) {
				t.NumberingDiffers = true
				r.skipped.add("alignments whose cDNA_match rows do not fit the exons", own[0].line)
			} else if len(t.Indels) > 0 {
				r.inferred.add("transcripts with the insertions and deletions of their cDNA_match rows", t.Line)
			}
		}
	}

	r.matches = nil
}

// align adopts the alignment that is closest to the exons. It reports false if none fits them.
func (t *Transcript) align(rows []match) bool {
	// Some tools give each row an ID of its own, so all rows together are the last candidate.
	var candidates [][]block
	var all []block
	numbers := map[string]int{}

	for _, m := range rows {
		i, known := numbers[m.alignment]
		if !known {
			i = len(candidates)
			numbers[m.alignment] = i
			candidates = append(candidates, nil)
		}

		candidates[i] = append(candidates[i], m.blocks...)
		all = append(all, m.blocks...)
	}

	best, found := 0, false

	try := func(blocks []block) {
		indels, distance, fits := t.indelsOf(blocks)
		if fits && (!found || distance < best) {
			t.Indels = indels
			best = distance
			found = true
		}
	}

	for _, blocks := range candidates {
		try(blocks)
	}

	if !found && len(candidates) > 1 {
		try(all)
	}

	if found {
		// The alignment counts the bases before the exons, but does not tell where among them the CDS begins.
		lacksStart := len(t.Indels) > 0 && t.Indels[0].Start == 1 && t.Indels[0].Inserted > 0
		t.NumberingDiffers = lacksStart && slices.Contains(t.Tags, tagOpenStart)
	}

	return found
}

// indelsOf compares an alignment with the exons. distance counts the bases that only one of the two has. The alignment
// fits if it runs through every exon in order.
func (t *Transcript) indelsOf(blocks []block) (indels []Indel, distance int, fits bool) {
	slices.SortStableFunc(blocks, func(a, b block) int { return a.target - b.target })

	for i := 1; i < len(blocks); i++ {
		previous := blocks[i-1]
		if previous.offset(blocks[i].first()) < previous.Len() || blocks[i].target < previous.target+previous.Len() {
			return nil, 0, false
		}
	}

	before := 0             // the bases of the earlier exons
	spliced, target := 0, 0 // the latest pair of aligned bases
	inserted := 0

	for _, exon := range t.Exons {
		for len(blocks) > 0 && exon.offset(blocks[0].last()) < 0 {
			blocks = blocks[1:]
		}

		for _, b := range blocks {
			start := exon.offset(b.first())
			if start >= exon.Len() {
				break
			}

			// Where two exons overlap, the record has the shared bases once.
			skipped := max(-start, target+1-b.target, 0)
			length := min(b.Len(), exon.Len()-start) - skipped
			if length <= 0 {
				continue
			}

			nextSpliced, nextTarget := before+start+skipped+1, b.target+skipped
			ownGap, recordGap := nextSpliced-spliced-1, nextTarget-target-1

			switch surplus := ownGap - recordGap; {
			case surplus < 0:
				indels = append(indels, Indel{Start: spliced + 1, Inserted: -surplus})
				inserted -= surplus
			case surplus > 0 && spliced < before && spliced+surplus > before: // it would join two exons
				return nil, 0, false
			case surplus > 0:
				indels = append(indels, Indel{Start: spliced + 1, Deleted: surplus})
			}

			distance += ownGap + recordGap
			spliced, target = nextSpliced+length-1, nextTarget+length-1
		}

		if spliced <= before || exon.Strand != t.Strand {
			return nil, 0, false
		}

		before += exon.Len()
	}

	return indels, distance + before - spliced, inserted <= maxUnaligned
}

// InRecord converts a position in the spliced exons to the transcript with its indels. A deleted base counts as the one
// before the deletion.
func (t *Transcript) InRecord(position int) int {
	moved := position

	for _, indel := range t.Indels {
		if indel.Start > position {
			break
		}

		moved += indel.Inserted - min(indel.Deleted, position-indel.Start+1)
	}

	return max(moved, 1)
}
