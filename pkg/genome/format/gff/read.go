// Package gff reads the gene models of a GFF3 or GTF file.
//
// Reading has two steps, because rows come in any order. The first files each row under the gene or transcript that it
// names. The second joins transcripts to genes, supplies what the file left out, and places each CDS in its transcript.
//
// # Which rows make a transcript
//
// A row belongs to the transcript that its Parent or transcript_id names. Otherwise:
//
//   - A row that names only a gene, or nothing, completes the transcript around it. Else its CDS makes a transcript.
//   - UTR rows without a transcript are skipped. So are the exons of a gene whose transcripts have their own.
//   - An RNA without a parent inside another gene is a gene of its own.
//   - One ID from two programs gives two genes. So does one with two start codons, stop codons or first exons; later
//     copies get the suffixes _2, _3 and so on.
//   - Several proteins under one parent get a transcript each, without UTRs if there are more than 32.
//   - Trans-spliced exons follow their numbers, else the codons, UTRs and phases, else the order of the rows.
//   - At a ribosomal frameshift, the exons follow the CDS rows.
//
// An exon without an ID is named after its transcript, as in t1-E2.
package gff

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"mirrornet/pkg/util/words"
)

const (
	bufferSize    = 256 << 10
	maxLineLength = 64 << 20
	checkInterval = 4096 // lines or transcripts between two looks at the context
)

// reader holds the state of one call of Read.
type reader struct {
	name   string
	result *Annotation

	line         int
	unterminated bool // the current line ends the file without a line break
	row          row

	scopes      map[string]*scope
	scope       *scope // of the latest row
	genes       []*geneDraft
	transcripts []*transcriptDraft
	sharedRows  [][]*transcriptDraft // the parents of rows that have several
	matches     map[placedRecord][]match
	log         partLog
	splicer     splicer
	scattered   map[*transcriptDraft]*Omitted // drafts with rows or a parent on another sequence
	check       selfCheck

	types    map[string]*rowType
	words    map[string]string
	tagLists map[string][]string

	bakta          bool
	namesParents   bool
	hasOrphans     bool            // an earlier exon or CDS row named no parent
	geneticCode    int             // from a comment, for the rows after it
	codingSources  map[string]bool // column 2 of the CDS rows
	hasStartCodons bool
	hasStopCodons  bool
	inferred       findings
	skipped        findings

	shortenedEnsemblIDs bool // some feature's ID lacks a part of Ensembl's
}

// Read reads an annotation from UTF-8 text, but not the sequences that may follow it. Errors call the file name.
func Read(ctx context.Context, r io.Reader, name string) (*Annotation, error) {
	return ReadAll(ctx, []Input{{name, r}})
}

// ReadAll is like Read for an annotation in several files.
func ReadAll(ctx context.Context, inputs []Input) (*Annotation, error) {
	state := &reader{
		name:          inputs[0].Name,
		result:        &Annotation{},
		scopes:        map[string]*scope{},
		matches:       map[placedRecord][]match{},
		codingSources: map[string]bool{},
		row:           row{attributes: attributes{names: map[string]*attributeName{}}},
		types:         map[string]*rowType{},
		words:         map[string]string{},
		tagLists:      map[string][]string{},
		inferred:      findings{},
		skipped:       findings{},
	}

	for _, in := range inputs {
		if err := state.readFile(ctx, in); err != nil {
			return nil, err
		}
	}
	state.log.flush()

	if err := state.assemble(ctx); err != nil {
		return nil, err
	}

	result := state.result
	result.Format = cmp.Or(result.Format, "GFF3")
	result.Inferred = state.inferred.list()
	result.Skipped = state.skipped.list()

	if len(result.Genes) == 0 {
		return nil, state.noGenes()
	}

	result.Warnings = state.warnings()

	return result, nil
}

// readFile reads the rows of one file, and notes where it lies.
func (r *reader) readFile(ctx context.Context, in Input) error {
	result, before := r.result, r.line
	result.Files = append(result.Files, File{Name: in.Name, FirstLine: before + 1})

	earlierFASTA := result.FASTALine
	result.FASTALine = 0
	r.unterminated = false
	r.geneticCode = 0

	if err := r.readLines(ctx, in.Text); err != nil {
		return err
	}

	result.Files[len(result.Files)-1].FASTALine = max(result.FASTALine-before, 0)
	result.FASTALine = cmp.Or(result.FASTALine, earlierFASTA)
	return nil
}

func (r *reader) readLines(ctx context.Context, input io.Reader) error {
	lines := bufio.NewScanner(input)
	lines.Buffer(make([]byte, bufferSize), maxLineLength)
	lines.Split(r.splitLine)

	for r.result.FASTALine == 0 && lines.Scan() {
		if r.line%checkInterval == 0 && ctx.Err() != nil {
			return ctx.Err()
		}

		// A failed read cuts a line short. The failure is the cause to report.
		if r.unterminated && lines.Err() != nil {
			break
		}

		r.line++

		if err := r.readLine(lines.Bytes()); err != nil {
			return r.errorAt(r.line, err)
		}
	}

	for r.result.FASTALine > 0 && lines.Scan() {
		r.check.afterFASTA.count(lines.Bytes())
	}

	err := lines.Err()
	if errors.Is(err, bufio.ErrTooLong) {
		err = errors.New("the line is longer than 64 MiB: give a GFF3 or GTF file, with one feature a line")
	}

	if err != nil {
		return r.errorAt(r.line+1, err)
	}

	return nil
}

// splitLine is a bufio.SplitFunc for lines that end in LF, CRLF or CR. It does not split the FASTA section.
func (r *reader) splitLine(data []byte, atEOF bool) (int, []byte, error) {
	if r.result.FASTALine > 0 && len(data) > 0 {
		return len(data), data, nil
	}

	end := indexLineBreak(data)

	switch {
	case end < 0 && atEOF && len(data) > 0:
		r.unterminated = true
		return len(data), data, nil
	case end < 0:
		return 0, nil, nil
	case data[end] == '\r' && end+1 == len(data) && !atEOF:
		return 0, nil, nil
	case bytes.HasPrefix(data[end:], []byte("\r\n")):
		return end + 2, data[:end], nil
	default:
		return end + 1, data[:end], nil
	}
}

// indexLineBreak searches in windows, so that a file without LF is not searched to the buffer's end for every line.
func indexLineBreak(data []byte) int {
	const windowSize = 1024

	for offset := 0; offset < len(data); offset += windowSize {
		window := data[offset:min(offset+windowSize, len(data))]

		feed := bytes.IndexByte(window, '\n')
		if feed >= 0 {
			window = window[:feed]
		}

		carriageReturn := bytes.IndexByte(window, '\r')
		if carriageReturn >= 0 {
			return offset + carriageReturn
		}

		if feed >= 0 {
			return offset + feed
		}
	}

	return -1
}

func (r *reader) readLine(line []byte) error {
	// Files that were joined keep their byte order marks.
	line = bytes.TrimPrefix(line, []byte("\uFEFF"))

	// Text from a web page has no-break spaces.
	if bytes.Contains(line, []byte("\u00A0")) {
		line = bytes.ReplaceAll(line, []byte("\u00A0"), []byte(" "))
	}

	text := bytes.TrimLeft(line, " \t\"\x1a")

	switch {
	case len(text) == 0:
		return nil
	case bytes.IndexByte(text, 0) >= 0:
		return errors.New("the line has a NUL byte, as binary data and UTF-16 without a byte-order mark do: give a GFF3 " +
			"or GTF file as plain text in UTF-8")
	case bytes.IndexByte(text, '\x1b') >= 0:
		return errors.New("the line has a terminal's colour codes: write the file without them")
	case text[0] == '#':
		return r.readComment(text)
	case text[0] == '>':
		r.result.FASTALine = r.line
		return nil
	case bytes.HasPrefix(text, []byte("track ")), bytes.HasPrefix(text, []byte("browser ")):
		return nil
	}

	if !isUTF8(line) {
		r.check.foreignRows++
		r.check.firstForeignRow = cmp.Or(r.check.firstForeignRow, r.line)
	}
	return r.readRow(line)
}

func (r *reader) errorAt(line int, err error) error {
	name, line := r.result.Place(line)
	return fmt.Errorf("%s, line %d: %w", name, line, err)
}

func (r *reader) noGenes() error {
	const advice = "give a GFF3 or GTF file with rows of type gene, mRNA, exon or CDS"

	switch {
	case len(r.result.Omitted) > 0:
		first := r.result.Omitted[0]
		return r.errorAt(first.Line, fmt.Errorf("%s: %s; no transcript of the file is sound", first.ID, first.Cause))
	case len(r.result.Skipped) > 0:
		commonest := slices.MaxFunc(r.result.Skipped, func(a, b Finding) int { return a.Count - b.Count })
		return fmt.Errorf("%s has no genes, but %s: %s", r.name,
			words.Count(commonest.Count, strings.Replace(commonest.What, "s of ", " of ", 1), commonest.What), advice)
	case r.result.FASTALine > 0:
		return r.errorAt(r.result.FASTALine, errors.New("FASTA sequences begin before any gene: "+advice))
	default:
		return fmt.Errorf("%s has no genes: %s", r.name, advice)
	}
}

// word returns one shared string for a value that many rows repeat.
func (r *reader) word(value []byte) string {
	if len(value) == 0 {
		return ""
	}

	word, known := r.words[string(value)]
	if !known {
		word = unescape(value)
		r.words[string(value)] = word
	}

	return word
}

// findings counts cases by their description.
type findings map[string]*Finding

func (f findings) add(what string, line int) {
	finding := f[what]
	if finding == nil {
		finding = &Finding{What: what, FirstLine: line}
		f[what] = finding
	}

	finding.Count++
	finding.FirstLine = min(finding.FirstLine, line)
}

func (f findings) list() []Finding {
	var list []Finding
	for _, finding := range f {
		list = append(list, *finding)
	}

	slices.SortFunc(list, func(a, b Finding) int {
		return cmp.Or(a.FirstLine-b.FirstLine, cmp.Compare(a.What, b.What))
	})

	return list
}
