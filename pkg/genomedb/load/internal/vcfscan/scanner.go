package vcfscan

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/internal/vcfstore"
	"mirrornet/pkg/genomedb/load/btree"
	"mirrornet/pkg/genomedb/vcf"
)

const (
	linesPerCheck = 1 << 14 // between reports of progress
	namesShown    = 5

	// Public files have a few wrong REFs. With another assembly, most are wrong.
	wrongRefPercent = 1
	// wrongRefProof is the number of wrong REFs after which the rest of a file is not awaited.
	wrongRefProof = 10_000

	otherAssembly = "give a VCF file of the same assembly"
)

// scanner reads a file once.
type scanner struct {
	Config
	Summary
	chunks *chunker

	line      int64
	hasHeader bool
	lengths   map[string]int64 // from the ##contig lines
	compared  int64            // records whose REF lies on known bases

	record   vcf.Record
	name     string             // CHROM of record
	on       *assembly.Sequence // for name; nil if the genome lacks it
	variants []vcfstore.Variant // of record
}

func newScanner(c Config, inPlace bool) *scanner {
	return &scanner{Config: c, chunks: newChunker(c.TempDir, inPlace), lengths: map[string]int64{}}
}

func (s *scanner) indexInPlace(ctx context.Context) error {
	begun := map[int64]bool{}
	sequence, position := int64(-1), 0

	return bgzipLines(s.Path, func(line []byte, offset int64) error {
		usable, err := s.next(ctx, line, offset>>16)
		if err != nil {
			return err
		}
		if !usable {
			return s.chunks.flush()
		}

		if s.on.ID != sequence {
			if begun[s.on.ID] {
				return errUnsorted
			}
			sequence, position = s.on.ID, 0
			begun[sequence] = true
		}
		if s.record.Position < position {
			return errUnsorted
		}
		position = s.record.Position

		return s.chunks.add(line, offset, sequence, s.variants)
	})
}

func (s *scanner) copySorted(ctx context.Context) error {
	sorter := btree.NewSorter(s.TempDir, sortMemory)
	defer sorter.Close()

	var key, site []byte
	err := textLines(s.Path, func(line []byte, fileBytes int64) error {
		usable, err := s.next(ctx, line, fileBytes)
		if !usable || len(s.variants) == 0 {
			return err
		}

		key = binary.BigEndian.AppendUint32(key[:0], uint32(s.on.ID))
		key = binary.BigEndian.AppendUint32(key, uint32(s.record.Position))
		key = binary.BigEndian.AppendUint64(key, uint64(s.line))
		site = append(append(site[:0], withoutSamples(line)...), '\n')
		return sorter.Add(key, site)
	})
	if err != nil {
		return err
	}

	return sorter.Each(func(_, line []byte) error {
		if err := errors.Join(ctx.Err(), s.parse(line)); err != nil {
			return err
		}
		return s.chunks.add(line, 0, s.on.ID, s.variants)
	})
}

// withoutSamples returns the columns from CHROM to INFO.
func withoutSamples(line []byte) []byte {
	end := 0
	for range 8 {
		i := bytes.IndexByte(line[end:], '\t')
		if i < 0 {
			return line
		}
		end += i + 1
	}
	return line[:end-1]
}

// next checks and counts a line. It reports whether the line is a record on a sequence of the genome.
func (s *scanner) next(ctx context.Context, line []byte, fileBytes int64) (usable bool, err error) {
	s.line++
	if s.line%linesPerCheck == 0 {
		if s.Progress != nil {
			s.Progress(s.Short+s.Structural, fileBytes)
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
	}

	text := bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\uFEFF")))
	switch {
	case len(text) == 0:
	case text[0] == '#':
		s.readHeader(string(text))
	case !s.hasHeader:
		err = errNoHeader
	default:
		err = s.readRecord(line)
		usable = s.on != nil
	}
	if err != nil {
		return false, fmt.Errorf("%s:%d: %w", s.Path, s.line, err)
	}

	if s.WrongRef >= wrongRefProof && s.tooManyWrongRefs() {
		return false, s.checkWhole()
	}
	return usable, nil
}

var errNoHeader = errors.New("the header line #CHROM POS ID … is missing: give a VCF file with its header, as " +
	"UTF-8 text that is plain or compressed with gzip or bgzip; convert BCF with bcftools view")

func (s *scanner) readHeader(line string) {
	s.hasHeader = s.hasHeader || strings.HasPrefix(strings.ToUpper(line), "#CHROM")
	if !strings.HasPrefix(line, "##contig=") {
		return
	}

	header, _ := vcf.ParseHeader([]string{line, "#CHROM"}) // fails only without the second line
	contig := header.Meta[0].Fields
	if length, err := strconv.ParseInt(contig["length"], 10, 64); err == nil {
		s.lengths[contig["ID"]] = length
	}
}

// parse sets the record, its sequence and its variants.
func (s *scanner) parse(line []byte) (err error) {
	if err := s.record.Parse(bytes.TrimRight(line, "\r\n")); err != nil {
		return err
	}

	if s.record.Chromosome != s.name {
		s.name = s.record.Chromosome
		s.on = s.Genome.Find(s.name)

		stated := s.lengths[s.name]
		if s.on != nil && stated > 0 && stated != s.on.Length {
			return fmt.Errorf("the header gives %s a length of %d, and the genome's %s has %d bases: %s",
				s.name, stated, s.on.Name, s.on.Length, otherAssembly)
		}
	}

	if s.on != nil {
		s.variants, err = vcfstore.Append(s.variants[:0], &s.record, s.on)
	}
	return err
}

func (s *scanner) readRecord(line []byte) error {
	if err := s.parse(line); err != nil {
		return err
	}

	if s.on == nil {
		s.OtherSequences++
		if len(s.OtherNames) < namesShown && !slices.Contains(s.OtherNames, s.name) {
			s.OtherNames = append(s.OtherNames, s.name)
		}
		return nil
	}
	if len(s.variants) == 0 {
		s.WithoutAlt++
		return nil
	}

	for _, v := range s.variants {
		if v.Structural() {
			s.Structural++
		} else {
			s.Short++
		}
		if v.Unnamed {
			s.Unnamed++
		}
		if v.Failed != "" {
			s.Failed++
		}
	}
	return s.compareRef()
}

// compareRef compares the record's REF with the genome. An ambiguous base matches any base.
func (s *scanner) compareRef() error {
	ref := strings.ToUpper(s.record.Ref)
	start := int64(s.record.Position)

	atTelomere := start == 0 || start == s.on.Length+1
	if atTelomere && s.variants[0].Structural() {
		return nil
	}
	if start < 1 || start > s.on.Length-int64(len(ref))+1 {
		return fmt.Errorf("REF at %s:%d lies outside the genome's %s, which has %d bases: %s",
			s.name, start, s.on.Name, s.on.Length, otherAssembly)
	}

	bases, err := s.Genome.Bases(s.on, start, start+int64(len(ref))-1)
	if err != nil {
		return err
	}

	compared, wrong := false, false
	for i, base := range bases {
		if isDefinite(base) && isDefinite(ref[i]) {
			compared = true
			wrong = wrong || base != ref[i]
		}
	}
	if compared {
		s.compared++
	}
	if !wrong {
		return nil
	}

	s.WrongRef++
	if s.WrongRef == 1 {
		s.FirstWrongRef = fmt.Sprintf("line %d has %.20s at %s:%d, where the genome has %.20s",
			s.line, ref, s.name, start, bases)
	}
	return nil
}

func isDefinite(base byte) bool { return strings.IndexByte("ACGT", base) >= 0 }

func (s *scanner) tooManyWrongRefs() bool { return 100*s.WrongRef > wrongRefPercent*s.compared }

// checkWhole judges all lines read so far.
func (s *scanner) checkWhole() error {
	empty := s.Short+s.Structural == 0

	switch {
	case !s.hasHeader:
		return fmt.Errorf("%s: %w", s.Path, errNoHeader)
	case s.tooManyWrongRefs():
		return fmt.Errorf("%s: REF differs from the genome in %d of %d records (%s): %s",
			s.Path, s.WrongRef, s.compared, s.FirstWrongRef, otherAssembly)
	case empty && s.OtherSequences > 0:
		names := s.Genome.Names()
		return fmt.Errorf("%s has variants on sequences such as %s, and the genome has names such as %s: rename them, or %s",
			s.Path, strings.Join(s.OtherNames, ", "), strings.Join(names[:min(len(names), namesShown)], ", "), otherAssembly)
	case empty:
		return fmt.Errorf("%s has no record with an alternative allele: give another file, or omit --variants", s.Path)
	}
	return nil
}
