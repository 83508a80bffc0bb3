package gff

import (
	"cmp"
	"fmt"
	"slices"
)

// product is a protein with its CDS rows. The protein of a non-coding transcript is nil.
type product struct {
	protein *proteinDraft
	rows    []part
}

// maxShared is the number of proteins up to which each gets all exons of their parent. Beyond it, repeating the exons
// would take quadratic time and space.
const maxShared = 32

// products groups the CDS rows by protein. It returns at least one product.
//
// Rows with different protein_id values are different proteins. GFF3 says the same of IDs, but many programs number the
// pieces of one CDS. So a row without protein_id counts by its label only where the rows cannot be one CDS.
func (s *splicer) products() ([]product, error) {
	proteins, rows := s.draft.proteins, s.parts[kindCDS]
	s.shared = false

	if len(proteins) == 0 {
		s.single[0] = product{}
		return s.single[:], nil
	}

	byLabel := s.labelsNameProteins()

	if len(proteins) == 1 && !byLabel {
		s.single[0] = product{&proteins[0], rows}
		return s.single[:], nil
	}

	hosts := s.defaultProteins()

	var products []product
	indexes := map[[2]string]int{}

	for _, row := range rows {
		own := &proteins[row.protein]
		protein := own
		name := [2]string{own.key}

		switch {
		case own.isPublished():
		case hosts[s.label(row)] != nil:
			protein = hosts[s.label(row)]
			name[0] = protein.key
		case byLabel:
			name[1] = s.label(row)
		}

		index, known := indexes[name]
		if !known {
			index = len(products)
			indexes[name] = index

			protein = new(*protein)
			protein.CDS = new(*protein.CDS)

			if name[1] != "" && len(row.name) > 0 && protein.hasID {
				protein.OtherIDs = []string{unescape(row.name)}
			}

			products = append(products, product{protein: protein})
		}

		products[index].rows = append(products[index].rows, row)

		protein = products[index].protein
		protein.openStart = protein.openStart || own.openStart
		protein.openEnd = protein.openEnd || own.openEnd
		protein.exceptions = cmp.Or(protein.exceptions, own.exceptions)
	}

	s.shared = len(products) > 1

	if len(products) > maxShared {
		return products, s.leaveOnlyCDS(len(products))
	}

	return products, nil
}

// leaveOnlyCDS removes the exons and UTRs, so that the transcript of each protein is its CDS.
func (s *splicer) leaveOnlyCDS(proteins int) error {
	exons := mergeBlocks(sortParts(s.parts[kindExon]))

	needsExons := len(exons) > 0 && slices.ContainsFunc(s.parts[kindCDS], func(p part) bool {
		return blockAt(exons, p.Start) != blockAt(exons, p.End)
	})
	repeated := len(s.parts[kindSelenocysteine]) + len(s.draft.Xrefs) + len(s.draft.Tags)

	if needsExons || repeated > maxShared {
		return fmt.Errorf("%d proteins share the rows and attributes of one parent: "+
			"give each protein a transcript of its own", proteins)
	}

	s.parts[kindExon], s.parts[kindUTR] = nil, nil

	return nil
}

// label returns the ID of a CDS row, or else its Name.
func (s *splicer) label(row part) string {
	return cmp.Or(string(row.name), s.draft.proteins[row.protein].label)
}

// defaultProteins returns, by label, the protein to which rows without a protein_id belong.
func (s *splicer) defaultProteins() map[string]*proteinDraft {
	proteins, hosts := s.draft.proteins, map[string]*proteinDraft{}
	anyID := slices.ContainsFunc(proteins, proteinDraft.isPublished)

	var only *proteinDraft
	several, unnamed := false, false

	for i := range proteins {
		protein := &proteins[i]

		// Where no row has a protein_id, a locus tag stands in for it.
		if protein.key == "" || (anyID && !protein.isPublished()) {
			unnamed = true
			continue
		}

		only = cmp.Or(only, protein)
		several = several || protein.key != only.key

		if protein.hasID && anyID {
			hosts[protein.label] = protein
		}
	}

	if unnamed && only != nil && !several && s.isOneCDS() {
		for _, row := range s.parts[kindCDS] {
			hosts[s.label(row)] = only
		}
	}

	return hosts
}

func (p proteinDraft) isPublished() bool { return p.ID.Name != "" }

// isOneCDS reports whether an intron lies wherever a row with protein_id meets one without.
func (s *splicer) isOneCDS() bool {
	s.pieces = sortParts(append(s.pieces[:0], s.parts[kindCDS]...))
	s.blocks = mergeBlocks(sortParts(append(s.blocks[:0], s.parts[kindExon]...)))

	for i := 1; i < len(s.pieces); i++ {
		a, b := s.pieces[i-1], s.pieces[i]
		if s.draft.proteins[a.protein].key == s.draft.proteins[b.protein].key {
			continue
		}

		// Without exon rows, only a transcript's row or a common label says that a gap is an intron.
		isIntron := s.draft.typ != nil || s.label(a) == s.label(b)

		if len(s.blocks) > 0 {
			before := blockAt(s.blocks, a.End)
			isIntron = before >= 0 && s.blocks[before].End == a.End
		}

		if !isIntron || a.End >= b.Start-1 {
			return false
		}
	}

	return firstOverlap(s.pieces) == 0
}

// labelsNameProteins reports whether the CDS rows without protein_id are a protein for each label.
func (s *splicer) labelsNameProteins() bool {
	rows := s.parts[kindCDS]
	if len(s.draft.proteins) == 1 && !slices.ContainsFunc(rows, func(p part) bool { return len(p.name) > 0 }) {
		return false
	}

	listsProteins := s.draft.typ == nil && slices.ContainsFunc(s.draft.proteins, proteinDraft.isPublished)
	if listsProteins || (s.draft.typ != nil && s.draft.typ.name == "operon") {
		return true
	}

	s.pieces = sortParts(append(s.pieces[:0], rows...))
	if firstOverlap(s.pieces) > 0 || s.isPolyprotein() {
		return true
	}

	// Isoforms share some rows. Rows that are all repeated are one CDS.
	sharesRows := len(rows)%len(s.pieces) != 0
	firstHasPieces := slices.ContainsFunc(rows[1:], func(p part) bool {
		return len(p.name) == 0 && p.Segment != rows[0].Segment
	})

	return sharesRows && firstHasPieces
}

// isPolyprotein reports whether the sorted pieces are mature peptides: whole codons, and mostly without a gap.
func (s *splicer) isPolyprotein() bool {
	if len(s.parts[kindExon]) > 1 {
		return false
	}

	touching := 0

	for i, p := range s.pieces {
		next := i + int(p.Strand)
		endsLabel := next >= 0 && next < len(s.pieces) && s.label(p) != s.label(s.pieces[next])
		if endsLabel && (p.Len()-int(max(p.phase, 0)))%3 != 0 {
			return false
		}

		if i > 0 && s.pieces[i-1].End == p.Start-1 && int(p.Start-1) != s.draft.scope.Length {
			touching++
		}
	}

	return 2*touching >= len(s.pieces)
}
