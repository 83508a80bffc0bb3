package gff

import (
	"bytes"
	"slices"
	"strings"
)

// discrepancy is what NCBI's rows say about a RefSeq record that differs from the genome.
type discrepancy uint8

const (
	hasIndels        discrepancy = 1 << iota
	hasSubstitutions             // these leave the numbering as it is
	partlyAligned
	hasException // some difference
	isPartial
	openAtStart // the 5' end
	openAtEnd
)

// notePhrases are from notes such as "The RefSeq transcript has 1 frameshift compared to this genomic sequence".
var notePhrases = map[string]discrepancy{
	"indel": hasIndels, "frameshift": hasIndels, "inserted": hasIndels, "deleted": hasIndels, "added": hasIndels,
	"substitut": hasSubstitutions, "coverage": partlyAligned,
}

// isRefSeqRNA reports whether a name begins with NM_, NR_, XM_ or XR_.
func isRefSeqRNA[T string | []byte](name T) bool {
	return len(name) > 3 && name[2] == '_' && (name[0] == 'N' || name[0] == 'X') && (name[1] == 'M' || name[1] == 'R')
}

// describeRecord notes how the current row says that a RefSeq transcript differs from its record.
func (r *reader) describeRecord(draft *transcriptDraft) {
	if isRefSeqRNA(draft.ID.Name) {
		draft.discrepancy = r.row.discrepancy()
	}
}

func (row *row) discrepancy() (d discrepancy) {
	_, note, _ := bytes.Cut(row.get(keyNote), []byte("RefSeq transcript "))
	if bytes.Contains(note, []byte("genom")) {
		for phrase, meaning := range notePhrases {
			if bytes.Contains(note, []byte(phrase)) {
				d |= meaning
			}
		}
	}

	exception := row.get(keyException)
	if bytes.Contains(exception, []byte("annotated by transcript")) || bytes.Contains(exception, []byte("discrepancy")) {
		d |= hasException
	}

	if row.isTrue(keyPartial) {
		d |= isPartial
	}

	atLow, atHigh := openAtStart, openAtEnd
	if row.Strand < 0 {
		atLow, atHigh = atHigh, atLow
	}

	if row.has(keyStartRange) {
		d |= atLow
	}

	if row.has(keyEndRange) {
		d |= atHigh
	}

	return d
}

// shiftsNumbers reports whether a transcript's c. or n. numbers may differ from its record's, if no alignment tells.
func (d discrepancy) shiftsNumbers(t *Transcript) bool {
	lacksStartCodon := slices.Contains(t.Tags, tagOpenStart)

	// NCBI's GTF shows the open end of a partial transcript only by its CDS.
	if d&isPartial != 0 && d&(openAtStart|openAtEnd) == 0 {
		if lacksStartCodon {
			d |= openAtStart
		}

		if slices.Contains(t.Tags, tagOpenEnd) {
			d |= openAtEnd
		}
	}

	// Partial alone says that the record itself is incomplete, as are those of yeast, which have no UTRs.
	lacksBases := d&partlyAligned != 0 || (d&hasException != 0 && d&hasSubstitutions == 0)

	switch {
	case d&hasIndels != 0:
		return true
	case d&openAtStart != 0 && lacksStartCodon:
		return lacksBases || strings.HasPrefix(t.ID.Name, "NM_")
	case d&openAtStart != 0:
		return lacksBases && t.CDS == nil // c. counts from the start codon
	default:
		return lacksBases && d&openAtEnd == 0
	}
}
