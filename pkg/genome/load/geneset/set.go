// Package geneset places an annotation on the sequences of a FASTA file, and works out what the files leave unsaid:
// circular sequences, genetic codes, incomplete coding sequences and the edits that give the right proteins.
//
// # Genetic codes
//
// The first rule that applies gives a sequence its code:
//
//  1. The user's code for that sequence.
//  2. transl_table in the annotation, or [gcode=N] in the FASTA header.
//  3. 11 for a plastid, and the known code for the mitochondrion of a popular species.
//  4. The user's general code. A mitochondrion takes it only if it is a mitochondrial code, or if it is alone.
//  5. For another mitochondrion, a guess from its length and stop codons, with a note in the report.
//  6. 11 for Prokka's and Bakta's files, and for genes without introns that often start with GTG or TTG. Otherwise 1.
//
// # Sequences
//
// A sequence is circular if it has Is_circular=true, if its FASTA header has [topology=circular], or if a whole protein
// crosses its origin. Haplotypes and patches are known by Ensembl's and NCBI's FASTA headers, and by names that end in
// _alt, _fix or _PATCH.
package geneset

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/organism"
	"mirrornet/pkg/genome/reader/omitted"
)

// DNA gives access to the bases of the FASTA file.
type DNA interface {
	// AppendBases appends the bases from start to end of a sequence, 1-based and inclusive.
	AppendBases(to []byte, sequenceID, start, end int) ([]byte, error)
}

// Sequence is a sequence of the FASTA file. [Build] fills the fields after Length.
type Sequence struct {
	fastatext.Header
	ID     int // its place in the file, from 1
	Length int

	Synonyms   []string
	Chromosome bool
	Reference  bool // it is no haplotype or patch
	Circular   bool
	Code       *bio.CodonTable
	Genes      []*gff.Gene

	organelle organelle
	annotated []*gff.Sequence // several if the annotation spells the name in several ways
}

// Config is the input of [Build].
type Config struct {
	Annotation     *gff.Annotation
	AnnotationFile string
	Sequences      []*Sequence
	FASTAFile      string
	DNA            DNA
	Identity       organism.Identity
	GeneticCode    int            // for sequences of which nothing is known
	GeneticCodes   map[string]int // by sequence name; these override the files
	SkipUnplaced   bool           // genes on sequences that the FASTA file lacks are left out
	AllowOmitted   bool           // any number of faulty transcripts may be left out
}

// Set is the genes of a genome on its sequences.
type Set struct {
	Sequences  []*Sequence
	Edits      map[*gff.Transcript][]Edit
	Inferred   []gff.Finding
	Skipped    []gff.Finding
	Omitted    []omitted.Transcript
	Notes      []string
	Proteins   int
	innerStops map[*gff.Transcript]int

	// These tell what the annotation states.
	HasCanonicalTags, HasGeneBiotypes, HasTranscriptBiotypes bool

	annotationFile, fastaFile string
	placeOf                   func(line int) (file string, lineInFile int)
	names                     nameIndex
	matches                   []*Sequence // by the index of the annotation's sequence; nil if the FASTA file lacks it
	splicer                   splicer
	signs                     suspectProteins
	warnings                  []gff.Warning
}

// Build checks that annotation and sequences belong together, and completes the annotation in place.
func Build(ctx context.Context, c Config) (*Set, error) {
	s := &Set{
		Sequences:      c.Sequences,
		Edits:          map[*gff.Transcript][]Edit{},
		Inferred:       c.Annotation.Inferred,
		Skipped:        c.Annotation.Skipped,
		innerStops:     map[*gff.Transcript]int{},
		annotationFile: c.AnnotationFile,
		placeOf:        c.Annotation.Place,
		fastaFile:      c.FASTAFile,
		splicer:        splicer{dna: c.DNA},
	}

	names, err := indexNames(c.Sequences, c.FASTAFile)
	if err != nil {
		return nil, err
	}
	if err := s.place(c.Annotation, names, c.SkipUnplaced); err != nil {
		return nil, err
	}
	s.describeSequences()
	s.names = names
	names.addSynonyms(s.Sequences)

	// The choice of the codes goes by whole proteins, and the code decides which are whole.
	s.correctPhases(func(*Sequence) *bio.CodonTable { return codeTable(bacterialCode) })
	if err := s.chooseCodes(c, names); err != nil {
		return nil, err
	}
	s.correctPhases(func(sequence *Sequence) *bio.CodonTable { return sequence.Code })

	for _, sequence := range s.Sequences {
		if err := s.checkLength(sequence); err != nil {
			return nil, err
		}
	}

	if err := s.placeOmitted(c); err != nil {
		return nil, err
	}

	if err := s.translateAll(ctx); err != nil {
		return nil, err
	}

	s.HasGeneBiotypes = c.Annotation.HasGeneBiotypes
	s.HasTranscriptBiotypes = c.Annotation.HasTranscriptBiotypes
	s.HasCanonicalTags = s.hasCanonicalTags()
	s.chooseCanonical()
	s.check(c.Annotation)

	return s, s.splicer.err
}

// Genes yields every gene with its sequence.
func (s *Set) Genes(yield func(*Sequence, *gff.Gene) bool) {
	for _, sequence := range s.Sequences {
		for _, gene := range sequence.Genes {
			if !yield(sequence, gene) {
				return
			}
		}
	}
}

// coding yields the coding transcripts of a sequence.
func (sequence *Sequence) coding(yield func(*gff.Transcript) bool) {
	for _, gene := range sequence.Genes {
		for _, t := range gene.Transcripts {
			if t.CDS != nil && !yield(t) {
				return
			}
		}
	}
}

// coding yields every coding transcript with its sequence.
func (s *Set) coding(yield func(*Sequence, *gff.Transcript) bool) {
	for _, sequence := range s.Sequences {
		for t := range sequence.coding {
			if !yield(sequence, t) {
				return
			}
		}
	}
}

func (s *Set) infer(what string, line int) { s.Inferred = count(s.Inferred, what, line) }

func count(findings []gff.Finding, what string, line int) []gff.Finding {
	i := slices.IndexFunc(findings, func(f gff.Finding) bool { return f.What == what })
	if i < 0 {
		return append(findings, gff.Finding{What: what, Count: 1, FirstLine: line})
	}

	findings[i].Count++
	findings[i].FirstLine = min(findings[i].FirstLine, line)
	return findings
}

func (s *Set) note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}

// examples joins the first few of some names.
func examples(names []string) string {
	const shown = 6
	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}

func hasTag(t *gff.Transcript, tag string) bool { return slices.Contains(t.Tags, tag) }

// addTag copies the tags, because transcripts may share them.
func addTag(t *gff.Transcript, tag string) { t.Tags = append(slices.Clip(t.Tags), tag) }

// at names a line of the annotation, as in genes.gff3:12.
func (s *Set) at(line int) string {
	file, line := s.placeOf(line)
	return fmt.Sprintf("%s:%d", file, line)
}
