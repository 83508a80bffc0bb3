package scores

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/fasta"
)

// openFASTA opens sequences that are aligned to the genome, such as Ensembl's ancestral alleles. They count as a table
// with one column.
func (t *table) openFASTA(s *settings, line int) (err error) {
	t.version, err = hashOf(t.name)
	if err == nil {
		t.fasta, err = fasta.Open(t.name, nil)
	}
	if err != nil {
		return lineError(line, "%w", err)
	}

	names := t.fasta.Names()
	t.detected = assemblyIn(append(slices.Clip(names), filepath.Base(t.name)))

	for _, name := range names {
		short := name
		parts := strings.Split(name, ":") // as in ANCESTOR_for_chromosome:GRCh38:10:1:133797422:1
		if len(parts) > 2 {
			short = parts[2]
		}
		t.addSequence(spelling{short, name})
	}
	return t.placeAll(s)
}

// hashOf returns the SHA-256 of a file. The index of a FASTA file would not tell two releases apart.
func hashOf(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()

	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// letters returns a row with the letters at a variant. An insertion has none. As on the Perl server, a sequence that
// the files lack has "?".
func (s *Source) letters(q Query) ([]Row, error) {
	v := q.Variant
	if v.End < v.Start {
		return nil, nil
	}

	for _, t := range s.tables {
		name, ok := t.sequence(q.Chromosome)
		if !ok {
			continue
		}

		found, err := t.fasta.Letters(name, v.Start, v.End)
		if err != nil {
			return nil, fmt.Errorf("scores of %s: %w", s.Name, err)
		}

		text := found.Seq
		if q.Reverse {
			text = string(bio.ReverseComplement([]byte(text))) // it keeps the case, which tells the confidence
		}
		return []Row{{table: t, cells: []string{text}, alts: 1}}, nil
	}
	return []Row{{table: s.tables[0], cells: []string{"?"}, alts: 1}}, nil
}
