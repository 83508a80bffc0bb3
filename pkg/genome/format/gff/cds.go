package gff

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"
)

var errCDSOutsideExons = errors.New("the CDS rows do not follow the exons: " +
	"list the exons from 5' to 3', with one CDS row inside each coding exon")

// first returns the position of the 5' end.
func (s Segment) first() uint32 {
	if s.Strand < 0 {
		return s.End
	}

	return s.Start
}

// last returns the position of the 3' end.
func (s Segment) last() uint32 {
	if s.Strand < 0 {
		return s.Start
	}

	return s.End
}

// offset returns how far a position lies downstream of the 5' end.
func (s Segment) offset(position uint32) int {
	return (int(position) - int(s.first())) * int(s.Strand)
}

// locate returns the first exon that holds a segment, and where the segment starts in the spliced transcript, or 0.
func (t *Transcript) locate(segment Segment) (index, position int) {
	before := 0

	for i, exon := range t.Exons {
		if exon.contains(segment) {
			return i, before + exon.offset(segment.first()) + 1
		}

		before += exon.Len()
	}

	return 0, 0
}

// exonIndex holds the exons by their start, each with the position of its 5' base in the spliced transcript.
type exonIndex []block

func (t *Transcript) indexExons() exonIndex {
	index, position := make(exonIndex, len(t.Exons)), 1

	for i, exon := range t.Exons {
		index[i] = block{exon.Segment, position}
		position += exon.Len()
	}

	slices.SortFunc(index, func(a, b block) int { return cmp.Compare(a.Start, b.Start) })

	return index
}

// position is locate for many segments. Two exons hold a base where the ribosome slips.
func (idx exonIndex) position(segment Segment) (position int) {
	after := sort.Search(len(idx), func(i int) bool { return idx[i].Start > segment.Start })

	for _, exon := range idx[max(after-2, 0):after] {
		here := exon.target + exon.offset(segment.first())
		if exon.contains(segment) && (position == 0 || here < position) {
			position = here
		}
	}

	return position
}

// placeCDS gives a transcript its CDS, from the pieces that splice returned.
func (r *reader) placeCDS(transcript *Transcript, protein *proteinDraft, pieces []part) error {
	index, start := transcript.locate(pieces[0].Segment)
	if start == 0 || index+len(pieces) > len(transcript.Exons) {
		return errCDSOutsideExons
	}

	length := 0

	for i, piece := range pieces {
		exon := transcript.Exons[index+i]
		joinsPrevious := i == 0 || piece.first() == exon.first()
		joinsNext := i == len(pieces)-1 || piece.last() == exon.last()

		if !exon.contains(piece.Segment) || !joinsPrevious || !joinsNext {
			return errCDSOutsideExons
		}

		length += piece.Len()
	}

	cds := protein.CDS
	cds.Start, cds.End = start, start+length-1
	cds.Phase = max(pieces[0].phase, 0)
	transcript.CDS = cds

	r.tagOpenEnds(transcript, protein)

	if cds.Phase > 0 && !slices.Contains(transcript.Tags, tagOpenStart) {
		// A CDS of whole codons starts in phase 0 if its second row says so.
		contradicted := length%3 == 0 && len(pieces) > 1 && int(pieces[1].phase) == (3-pieces[0].Len()%3)%3

		if contradicted {
			cds.Phase = 0
			r.inferred.add("phases of 0 for first CDS rows whose phase contradicts the other rows", transcript.Line)
		} else {
			transcript.addTag(tagOpenStart)
		}
	}

	return r.readRecodings(transcript, protein)
}

// tagOpenEnds marks an incomplete CDS. Gene finders and NCBI's GTF show the open end by leaving out its codon's row.
func (r *reader) tagOpenEnds(transcript *Transcript, protein *proteinDraft) {
	parts := &r.splicer.parts

	predicted := strings.EqualFold(transcript.Source, "AUGUSTUS") ||
		strings.HasPrefix(transcript.Source, "GeneMark.hmm")
	endUnnamed := protein.partial && !protein.openStart && !protein.openEnd && r.result.Format == "GTF"

	lacksStart := len(parts[kindStartCodon]) == 0 && (endUnnamed || (predicted && r.hasStartCodons))
	lacksStop := len(parts[kindStopCodon]) == 0 && (endUnnamed || (predicted && r.hasStopCodons))

	if protein.openStart || lacksStart {
		transcript.addTag(tagOpenStart)
	}

	if protein.openEnd || lacksStop {
		transcript.addTag(tagOpenEnd)
	}
}

var (
	translException = regexp.MustCompile(`pos:(.+?),\s*aa:\s*(\w+)`)
	digitRun        = regexp.MustCompile(`\d+`)

	residues = map[string]byte{
		"ala": 'A', "arg": 'R', "asn": 'N', "asp": 'D', "cys": 'C', "gln": 'Q', "glu": 'E', "gly": 'G', "his": 'H',
		"ile": 'I', "leu": 'L', "lys": 'K', "met": 'M', "phe": 'F', "pro": 'P', "ser": 'S', "thr": 'T', "trp": 'W',
		"tyr": 'Y', "val": 'V', "sec": 'U', "pyl": 'O', "asx": 'B', "glx": 'Z', "xle": 'J', "xaa": 'X',
		"other": 'X', "term": '*', "ter": '*',
	}
)

// readRecodings reads Selenocysteine rows and the transl_except attribute.
func (r *reader) readRecodings(transcript *Transcript, protein *proteinDraft) error {
	rows := r.splicer.parts[kindSelenocysteine]
	if len(rows) == 0 && protein.exceptions == "" {
		return nil
	}

	cds, exons := transcript.CDS, transcript.indexExons()

	for _, row := range rows {
		position := exons.position(row.Segment)

		// An intron may split the codon into two rows.
		if row.Len() < 3 && position > cds.Start {
			position -= (position - cds.Start - int(cds.Phase)) % 3
		}

		r.recode(transcript, Recoding{position, 'U'})
	}

	if protein.exceptions != "" {
		matches := translException.FindAllStringSubmatch(strings.ToLower(protein.exceptions), -1)

		unknownResidue := slices.ContainsFunc(matches, func(match []string) bool { return residues[match[2]] == 0 })
		if matches == nil || unknownResidue {
			return fmt.Errorf("transl_except is %.80q: write it as (pos:213..215,aa:Sec)", protein.exceptions)
		}

		for _, match := range matches {
			r.recode(transcript, Recoding{r.codonPosition(exons, match[1]), residues[match[2]]})
		}
	}

	slices.SortStableFunc(cds.Recodings, func(a, b Recoding) int { return a.Position - b.Position })
	cds.Recodings = slices.CompactFunc(cds.Recodings, func(a, b Recoding) bool { return a.Position == b.Position })

	return nil
}

// codonPosition returns where a location such as complement(join(5,90..91)) starts in the spliced transcript, or 0.
func (r *reader) codonPosition(exons exonIndex, location string) int {
	sequence := r.splicer.draft.scope
	first := 0

	for _, digits := range digitRun.FindAllString(location, -1) {
		base := number(digits)
		if sequence.Circular && base < exons[0].Start {
			base += uint32(sequence.Length)
		}

		position := exons.position(Segment{Start: base, End: base})
		if position > 0 && (first == 0 || position < first) {
			first = position
		}
	}

	return first
}

func (r *reader) recode(transcript *Transcript, recoding Recoding) {
	cds := transcript.CDS

	offset := recoding.Position - cds.Start - int(cds.Phase)
	if offset < 0 || offset%3 != 0 || recoding.Position > cds.End {
		r.skipped.add("selenocysteines or transl_except entries that are no codon of their CDS", transcript.Line)
		return
	}

	cds.Recodings = append(cds.Recodings, recoding)
}
