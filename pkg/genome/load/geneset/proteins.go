package geneset

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/gff"
)

// Tags of incomplete coding sequences.
const (
	startNotFound = "cds_start_NF"
	endNotFound   = "cds_end_NF"
)

// nearStarts are the codons that differ from ATG in one base and are known to start proteins.
var nearStarts = []string{"CTG", "GTG", "TTG", "ACG", "ATA", "ATC", "ATT"}

// Edit replaces one residue of a translation.
type Edit struct {
	Position int // from 1
	Residue  byte
}

// located is a transcript with its sequence.
type located struct {
	sequence *Sequence
	*gff.Transcript
}

// translateAll translates every coding sequence, and records its edits and its inner stops.
func (s *Set) translateAll(ctx context.Context) error {
	var withoutStart, withoutStop []located
	fileTagsIncomplete := false

	for sequence, t := range s.coding {
		if err := ctx.Err(); err != nil {
			return err
		}
		s.Proteins++
		fileTagsIncomplete = fileTagsIncomplete || hasTag(t, startNotFound) || hasTag(t, endNotFound)

		served := s.splicer.translate(sequence, t, sequence.Code)
		intended, err := s.intendedResidues(sequence, t, served)
		if err != nil {
			return err
		}
		s.setProtein(t, served, intended)

		if hasSecondProtein(t, intended) {
			s.signs.joined.Add(t)
		}

		if len(intended) == 0 || countStops(intended) > 0 { // the reading frame is uncertain, and so are its ends
			continue
		}
		if intended[0] != 'M' {
			withoutStart = append(withoutStart, located{sequence, t})
		}
		if !served.hasStop && !hasTag(t, endNotFound) {
			withoutStop = append(withoutStop, located{sequence, t})
		}
	}

	withoutStop = s.addStopCodons(withoutStop)
	s.signs.countIncomplete(withoutStart, withoutStop)
	if !fileTagsIncomplete {
		s.tagIncomplete(withoutStart, withoutStop)
	}
	return nil
}

// intendedResidues applies the annotation's exceptions to a plain translation.
func (s *Set) intendedResidues(sequence *Sequence, t *gff.Transcript, served protein) ([]byte, error) {
	residues := slices.Clone(served.residues)
	if len(residues) == 0 {
		return nil, nil
	}

	code := sequence.Code
	if t.CDS.GeneticCode != 0 && t.CDS.GeneticCode != code.ID {
		own, known := bio.Codons(t.CDS.GeneticCode)
		if !known {
			return nil, fmt.Errorf("%s: %s has transl_table=%d, which NCBI does not define: write a code such as 1 or 11",
				s.at(t.Line), t.ID.Name, t.CDS.GeneticCode)
		}
		code = own
		copy(residues, code.Translate(served.bases))
	}

	residues[0] = s.firstResidue(sequence, t, code, served.codon(0))

	for _, recoding := range t.CDS.Recodings {
		offset := t.InRecord(recoding.Position) - t.InRecord(t.CDS.Start) + MissingBases(t.CDS)
		if offset >= 0 && offset/3 < len(residues) && recoding.Residue != '*' {
			residues[offset/3] = recoding.Residue
		}
	}

	if hasTag(t, "seleno") {
		for i, residue := range residues {
			if residue == '*' && served.codon(i) == "TGA" {
				residues[i] = 'U'
				s.infer("selenocysteines at TGA in transcripts with the tag seleno", t.Line)
			}
		}
	}
	return residues, nil
}

// firstResidue decides whether the first codon of a coding sequence is a start codon.
func (s *Set) firstResidue(sequence *Sequence, t *gff.Transcript, code *bio.CodonTable, codon string) byte {
	literal := code.Codon(codon[0], codon[1], codon[2])

	if hasTag(t, startNotFound) {
		// Only Ensembl's own proteins have M for a possible start codon at an incomplete start.
		if strings.HasPrefix(t.ID.Name, "ENS") && code.Start(codon) {
			return 'M'
		}
		return literal
	}

	// An ORF finder begins an open frame at the first whole codon of a transcript, which may be CTG by chance.
	hasUTR := t.CDS.Start > 1 || t.CDS.End < splicedLength(t)
	isOpenFrame := hasUTR && lacksCodonBefore(t) && code.ID == 1 && sequence.organelle == nucleus &&
		!strings.HasPrefix(t.ID.Name, "ENS") && !hasTag(t, "non_ATG_start")
	if isOpenFrame {
		return literal
	}

	if code.Start(codon) {
		return 'M'
	}

	startIsDeliberate := t.CDS.Start > 1 || sequence.organelle != nucleus || sequence.Circular ||
		hasTag(t, "non_ATG_start")
	if startIsDeliberate && slices.Contains(nearStarts, codon) {
		s.infer("methionines at start codons that the genetic code does not list", t.Line)
		return 'M'
	}
	return literal
}

// setProtein records the edits that turn the served residues into the intended ones, which have the same length.
func (s *Set) setProtein(t *gff.Transcript, served protein, intended []byte) {
	delete(s.Edits, t)
	delete(s.innerStops, t)

	edits := differences(served.residues, intended)

	// VEP translates single codons, so it needs an edit to read a start codon such as GTG as methionine.
	if served.otherStart && intended[0] == 'M' && !hasTag(t, startNotFound) {
		edits = slices.Insert(edits, 0, Edit{Position: 1, Residue: 'M'})
	}
	if len(edits) > 0 {
		s.Edits[t] = edits
	}

	stops := countStops(intended)
	if stops > 0 {
		s.innerStops[t] = stops
	}
}

func differences(from, to []byte) []Edit {
	if string(from) == string(to) {
		return nil
	}

	var edits []Edit
	for i, residue := range to {
		if residue != from[i] {
			edits = append(edits, Edit{Position: i + 1, Residue: residue})
		}
	}
	return edits
}

// InnerStops returns the IDs of the proteins that have a stop before their end.
func (s *Set) InnerStops() []string {
	ids := []string{}
	for _, t := range s.coding {
		if s.innerStops[t] > 0 {
			ids = append(ids, t.CDS.ID.Name)
		}
	}
	return ids
}
