package geneset

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
)

// Comparison is the result of checking the proteins against the publisher's.
type Comparison struct {
	Equal     int
	Edited    []string // equal after single residues were replaced
	Different []string // served as the genome encodes them
	Absent    []string // from the publisher's file
	Unknown   int      // the publisher's proteins that the annotation lacks
}

// maxProtein is many times the length of the longest known protein.
const maxProtein = 1 << 20

// Compare checks every protein against a FASTA file of the publisher's. It keeps differences of single residues as edits.
func (s *Set) Compare(text io.Reader, file string) (*Comparison, error) {
	result := &Comparison{Edited: []string{}, Different: []string{}, Absent: []string{}}
	index := s.indexProteins()
	compared := map[*gff.Transcript]bool{}
	reader := fastatext.NewReader(text, file, fastatext.Protein)
	buffer := make([]byte, maxProtein)
	var unknown []string

	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}

		n, err := reader.Read(buffer)
		if err == nil {
			return nil, fmt.Errorf("%s:%d: %q is too long for a protein: give --proteins a FASTA file of proteins", file,
				header.Line, header.Name)
		}
		if !errors.Is(err, io.EOF) {
			return nil, err
		}

		transcripts := index.find(header)
		if len(transcripts) == 0 {
			unknown = append(unknown, header.Name)
		}
		for _, t := range transcripts {
			if !compared[t.Transcript] {
				compared[t.Transcript] = true
				s.compareOne(t, bytes.TrimSuffix(buffer[:n], []byte("*")), result)
			}
		}
	}

	result.Unknown = len(unknown)
	for _, t := range s.coding {
		if !compared[t] {
			result.Absent = append(result.Absent, t.CDS.ID.Name)
		}
	}

	if len(compared) == 0 && s.Proteins > 0 {
		return nil, fmt.Errorf("%s has none of the proteins of %s: it names [%s], and the annotation names [%s]; give "+
			"--proteins the file of this gene set", file, s.annotationFile, examples(unknown), examples(result.Absent))
	}
	return result, s.splicer.err
}

func (s *Set) compareOne(t located, published []byte, result *Comparison) {
	served := s.splicer.translate(t.sequence, t.Transcript, t.sequence.Code)
	current := slices.Clone(served.residues)
	for _, edit := range s.Edits[t.Transcript] {
		current[edit.Position-1] = edit.Residue
	}

	// Publishers differ in whether a partial codon at either end gives a residue.
	lacksFirst := t.CDS.Phase != 0 && !bytes.HasPrefix(published, []byte("X"))
	if lacksFirst {
		published = append([]byte("X"), published...)
	}
	if len(served.bases)%3 != 0 && len(published) == len(current)+1 {
		published = published[:len(current)]
	}

	switch {
	case bytes.Equal(published, current):
		result.Equal++
	case len(published) == len(current) && areIsolated(differences(current, published), len(current)):
		result.Edited = append(result.Edited, t.CDS.ID.Name)
		s.setProtein(t.Transcript, served, published)
	default:
		result.Different = append(result.Different, t.CDS.ID.Name)
	}
}

// areIsolated reports whether edits concern single residues. RNA editing changes up to a fifth of a protein, and at
// times a few neighbours. A longer run comes from another exon or reading frame.
func areIsolated(edits []Edit, length int) bool {
	const longestRun = 3
	for i := longestRun; i < len(edits); i++ {
		if edits[i].Position-edits[i-longestRun].Position == longestRun {
			return false
		}
	}
	return len(edits) <= max(length/5, 1)
}

// proteinIndex finds coding transcripts by ID. RefSeq gives identical proteins one ID.
type proteinIndex map[string][]located

// indexProteins knows a protein by its own IDs, else by its transcript's, else by those of a gene that has no other.
func (s *Set) indexProteins() proteinIndex {
	index := proteinIndex{}
	for sequence, t := range s.coding {
		index[t.CDS.ID.Name] = append(index[t.CDS.ID.Name], located{sequence, t})
		for _, id := range t.CDS.OtherIDs {
			index[id] = append(index[id], located{sequence, t})
		}
	}

	addUnused := func(t located, id string, others []string) {
		for _, id := range append([]string{id}, others...) {
			if index[id] == nil {
				index[id] = []located{t}
			}
		}
	}
	for sequence, t := range s.coding {
		addUnused(located{sequence, t}, t.ID.Name, t.OtherIDs)
	}
	for sequence, gene := range s.Genes {
		if len(gene.Transcripts) == 1 && gene.Transcripts[0].CDS != nil {
			addUnused(located{sequence, gene.Transcripts[0]}, gene.ID.Name, gene.OtherIDs)
		}
	}

	for sequence, t := range s.coding {
		for _, short := range []string{t.CDS.Short.Name, t.Short.Name} {
			if short != "" {
				addUnused(located{sequence, t}, short, nil)
			}
		}
	}

	// Phytozome's proteins have the names of their transcripts. Elsewhere, isoforms share a name.
	bearers := map[string]int{}
	for _, t := range s.coding {
		bearers[t.Name]++
	}
	for sequence, t := range s.coding {
		if t.Name != "" && bearers[t.Name] == 1 {
			addUnused(located{sequence, t}, t.Name, nil)
		}
	}
	return index
}

// find tries the IDs in a header, the surest first.
func (idx proteinIndex) find(header fastatext.Header) []located {
	// Prodigal numbers the sequences in ID=, so the name 2_1 may be the ID of another protein.
	ids := []string{header.Field("ID"), header.Name}
	ids = append(ids, strings.Split(header.Name, "|")...)
	ids = append(ids, header.Modifier("protein_id"), header.Modifier("locus_tag"))

	for _, field := range []string{"protein_id", "transcript_id", "transcript", "mRNA", "OriID", "Parent"} {
		ids = append(ids, header.Field(field))
	}
	ids = append(ids, "PAC:"+header.Field("pacid"), strings.TrimSuffix(header.Name, ".p"))

	for _, id := range ids {
		found := slices.Clone(idx[id])

		// AT1G01010.2 is another transcript than AT1G01010.1, so only an ID with a version may lose it.
		for _, t := range idx[Unversioned(id)] {
			if t.CDS.ID.Version != 0 || t.ID.Version != 0 || t.CDS.ID.Name == Unversioned(id) {
				found = append(found, t)
			}
		}

		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// Unversioned returns an ID without a final dot and number.
func Unversioned(id string) string {
	stem, versioned := strings.CutSuffix(strings.TrimRight(id, "0123456789"), ".")
	if versioned {
		return stem
	}
	return id
}
