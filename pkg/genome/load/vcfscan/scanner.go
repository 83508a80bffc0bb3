package vcfscan

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/util/words"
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
	Path   string
	chunks *chunker
	copy   *bareCopy // nil unless the folder gets a copy to read in place

	earlierRecords, earlierBytes int64 // of the files before this one

	line      int64
	hasHeader bool
	clues     vcfstore.Clues
	lengths   map[string]int64 // from the ##contig lines
	compared  int64            // records whose REF lies on known bases

	record   vcf.Record
	name     string             // CHROM of record
	on       *assembly.Sequence // for name; nil if the genome lacks it
	variants []vcfstore.Variant // of record
}

func (s *scanner) indexInPlace(ctx context.Context) error {
	begun := map[int64]bool{}
	sequence, position := int64(-1), 0

	return bgzipLines(s.Path, s.copy, func(line []byte, offset int64) error {
		// A file that is read in place is published whole.
		if sign := signOfSamples(line); sign != "" {
			return samplesError{sign}
		}

		// The readers of such a file cut its lines only at LF.
		if bytes.IndexByte(bytes.TrimRight(line, "\r\n"), '\r') >= 0 {
			return errReturns
		}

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
	sorter := sqlitefile.NewSorter(s.TempDir, sortMemory)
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

// next checks and counts a line. It reports whether the line is a record on a sequence of the genome.
func (s *scanner) next(ctx context.Context, line []byte, fileBytes int64) (usable bool, err error) {
	s.line++
	if s.line%linesPerCheck == 0 {
		if s.Progress != nil {
			s.Progress(s.earlierRecords+s.Short+s.Structural, s.earlierBytes+fileBytes)
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
	}

	text := trimLine(line)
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

	// Nobody can mend a downloaded file, and a record at a telomere is valid in any file.
	_, isOdd := errors.AsType[oddRecord](err)
	if (isOdd && s.URLs[s.Path] != "") || errors.Is(err, errAtTelomere) {
		s.skip(err)
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("%s:%d: %w", s.Path, s.line, err)
	}

	if s.WrongRef >= wrongRefProof && s.tooManyWrongRefs() {
		return false, s.checkWhole()
	}
	return usable, nil
}

// oddRecord is a fault of one record, which says nothing about the others.
type oddRecord struct{ error }

var errAtTelomere = errors.New("stands for a telomere, where only a structural variant can be stored")

func (s *scanner) skip(fault error) {
	s.Odd++
	if s.Odd == 1 {
		cause, _, _ := strings.Cut(fault.Error(), ": ") // the advice is for the user's own files
		s.FirstOdd = fmt.Sprintf("line %d: %s", s.line, cause)
	}
}

var errNoHeader = errors.New("the header line #CHROM POS ID … is missing: give a VCF file with its header, as " +
	"UTF-8 text that is plain or compressed with gzip or bgzip; convert BCF with bcftools view")

func (s *scanner) readHeader(line string) {
	s.clues.Add(line)
	if !s.hasHeader { // the traits apply to all records alike
		s.Traits = s.clues.Traits()
		s.Unread = append(s.Unread, unreadFields(line)...)
	}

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

// unreadFields returns the frequencies and the clinical significance that a line of the header declares inside VEP's
// annotation.
func unreadFields(line string) (fields []string) {
	_, format, found := strings.Cut(line, "Format: ")
	if !found || !strings.HasPrefix(line, "##INFO=") {
		return nil
	}

	format, _, _ = strings.Cut(format, `"`)
	for field := range strings.SplitSeq(format, "|") {
		isFrequency := slices.Contains(strings.Split(field, "_"), "AF")
		if isFrequency || field == "CLIN_SIG" || strings.HasSuffix(field, "CLNSIG") {
			fields = append(fields, field)
		}
	}
	return fields
}

// parse sets the record, its sequence and its variants.
func (s *scanner) parse(line []byte) (err error) {
	if err := s.record.Parse(bytes.TrimRight(line, "\r\n")); err != nil {
		return oddRecord{err}
	}

	if s.record.Chromosome != s.name {
		s.name = s.record.Chromosome
		if s.on, err = s.findSequence(s.name); err != nil {
			return err
		}

		stated := s.lengths[s.name]
		if s.on != nil && stated > 0 && stated != s.on.Length {
			return fmt.Errorf("the header gives %s a length of %d, and the genome's %s has %d bases: %s",
				s.name, stated, s.on.Name, s.on.Length, otherAssembly)
		}
	}

	if s.on != nil {
		s.variants, err = vcfstore.Append(s.variants[:0], &s.record, s.on)
		vcfstore.NameByRS(s.variants)

		if s.Traits.EarlyInsertions {
			vcfstore.MoveInsertions(s.variants)
		}
	}
	if err != nil {
		return oddRecord{err}
	}
	return nil
}

// findSequence returns the genome's sequence for a value of CHROM, or nil. It refuses the accession of a chromosome of
// another assembly. Skipping its records would leave those of the mitochondrion, which assemblies share.
func (c Config) findSequence(name string) (*assembly.Sequence, error) {
	on, versions := c.Genome.Find(name), refseq.Versions(name)
	if on != nil || len(versions) == 0 {
		return on, nil
	}

	ours, known := refseq.In(c.Assembly, name)
	switch {
	case known && ours.Is(name):
		return cmp.Or(c.Genome.Find(ours.Accession), c.Genome.Find(ours.Name)), nil
	case known:
		return nil, fmt.Errorf("%s is of another assembly, because chromosome %s of %s is %s: %s", name, ours.Name,
			c.Assembly, ours.Accession, otherAssembly)
	}

	for _, theirs := range versions {
		if theirs.Is(name) && theirs.Name != "MT" && c.Genome.Find(theirs.Name) != nil {
			return nil, fmt.Errorf("%s is chromosome %s of %s, and the genome's assembly is %s: %s, or write "+
				"--assembly %[3]s if the genome is that", name, theirs.Name, theirs.Assembly, c.Assembly, otherAssembly)
		}
	}
	return nil, nil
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

	if err := s.compareRef(); err != nil {
		return err
	}

	s.HasAF = s.HasAF || s.variants[0].HasAF()
	for i := range s.variants {
		v := &s.variants[i]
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
	return nil
}

// compareRef compares the record's REF with the genome. An ambiguous base matches any base.
func (s *scanner) compareRef() error {
	ref := strings.ToUpper(s.record.Ref)
	start := int64(s.record.Position)

	atTelomere := start == 0 || start == s.on.Length+1
	if atTelomere && s.variants[0].Structural() {
		return nil
	}
	if atTelomere {
		return fmt.Errorf("%s:%d %w", s.name, start, errAtTelomere)
	}
	if start < 1 || start > s.on.Length-int64(len(ref))+1 {
		return oddRecord{fmt.Errorf("REF at %s:%d lies outside the genome's %s, which has %d bases: %s",
			s.name, start, s.on.Name, s.on.Length, otherAssembly)}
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

func isDefinite(base byte) bool { return base == 'A' || base == 'C' || base == 'G' || base == 'T' }

func (s *scanner) tooManyWrongRefs() bool { return 100*s.WrongRef > wrongRefPercent*s.compared }

// checkWhole judges all lines read so far.
func (s *scanner) checkWhole() error {
	switch {
	case !s.hasHeader:
		return fmt.Errorf("%s: %w", s.Path, errNoHeader)
	case s.tooManyWrongRefs():
		return fmt.Errorf("%s: REF differs from the genome in %d of %s (%s): %s",
			s.Path, s.WrongRef, words.Count(s.compared, "record"), s.FirstWrongRef, otherAssembly)
	}
	return nil
}
