package annotate

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/words"
)

const (
	// failedCode stands for the lines that have an error instead of a result.
	failedCode = "error"

	examplesPerCode = 3
	exampleLength   = 300
)

// summary shows the progress of origin annotate, and sums up its warnings and errors.
type summary struct {
	reword func(message string) string // adapts a message of the API to the command line

	w        io.Writer
	in       *input
	quiet    bool
	progress *display.Progress
	tables   vep.TableReport

	guardedCells atomic.Int64

	mu    sync.Mutex
	lines int
	codes map[string]*codeCount

	remarks []string // about how the input was read and the output was written
	gaps    []string // about the sequences that lack data; even a quiet summary has them
	offer   string   // the advice to choose other columns, if the input is a table
}

// codeCount counts the lines with one code.
type codeCount struct {
	lines    int
	examples []ensembl.Notice // the first in the input
}

func newSummary(w io.Writer, in *input, quiet bool) *summary {
	r := &summary{w: w, in: in, quiet: quiet, progress: display.NewProgress(w), codes: map[string]*codeCount{}}
	r.progress.Restart() // a short run needs only the summary
	return r
}

// count adds lines that were read.
func (s *summary) count(lines int) {
	s.mu.Lock()
	s.lines += lines
	total := s.lines
	s.mu.Unlock()

	if !s.quiet {
		s.progress.Update("", func(took time.Duration) string { return s.progressLine(total, took) })
	}
}

func (s *summary) progressLine(lines int, took time.Duration) string {
	text := fmt.Sprintf("%s  %.0f a second", words.Count(lines, "line"), float64(lines)/took.Seconds())
	if s.in.info == nil || s.in.info.Size() == 0 {
		return text
	}

	share := min(float64(s.in.done.Load())/float64(s.in.info.Size()), 1)
	left := time.Duration(float64(took) * (1 - share) / share)
	return fmt.Sprintf("%3.0f %%  %s  %v left", 100*share, text, words.Duration(left.Round(time.Second)))
}

// remark keeps a sentence that is no warning.
func (s *summary) remark(sentence string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.remarks = append(s.remarks, sentence)
}

// note counts a warning or an error.
func (s *summary) note(n ensembl.Notice) {
	s.mu.Lock()
	defer s.mu.Unlock()

	code := cmp.Or(n.Code, failedCode)
	t := s.codes[code]
	if t == nil {
		t = &codeCount{}
		s.codes[code] = t
	}

	if n.Line > 0 {
		t.lines++
	}
	at, _ := slices.BinarySearchFunc(t.examples, n.Line, func(e ensembl.Notice, line int) int { return e.Line - line })
	if at < examplesPerCode {
		t.examples = slices.Insert(t.examples, at, n)
		t.examples = t.examples[:min(len(t.examples), examplesPerCode)]
	}
}

// print prints the summary. data is the kind of the genome's data, and unmet has the warnings about flags.
func (s *summary) print(species *genomedb.Species, data string, unmet []string) {
	isClean := len(s.codes)+len(unmet) == 0
	if s.quiet && isClean && len(s.gaps) == 0 {
		return
	}

	assembly := species.Core().MetaFirst("assembly.default")
	fmt.Fprintf(s.w, "Read %s in %.1f s, for %s %s.\n", words.Count(s.lines, "line"),
		time.Since(s.progress.Start).Seconds(), species.Name, assembly)
	if data == apispec.SampleData {
		fmt.Fprintln(s.w, "This is the sample genome. Its sequences and positions are invented.")
	}
	for _, sentence := range slices.Concat(s.remarks, s.gaps) {
		fmt.Fprintln(s.w, sentence)
	}
	s.printTables()
	if isClean {
		fmt.Fprintln(s.w, "No warnings or errors.")
	}

	printUnmet(s.w, unmet)
	for _, code := range slices.Sorted(maps.Keys(s.codes)) {
		s.printCode(code)
	}
}

// printUnmet prints the warnings about flags. They concern every line, so none is left out.
func printUnmet(w io.Writer, unmet []string) {
	for _, text := range unmet {
		fmt.Fprintf(w, "warning: %s.\n", text)
	}
}

func (s *summary) printCode(code string) {
	t := s.codes[code]
	fmt.Fprintf(s.w, "\n%s: %s\n", code, words.Count(t.lines, "line"))

	for i, n := range t.examples {
		if i > 0 && n.Message == t.examples[i-1].Message {
			continue
		}

		message := s.reword(n.Message)
		if message == n.Message { // advice stays whole
			message = shortened(message)
		}

		where := "header"
		if n.Line > 0 {
			where = fmt.Sprint("line ", n.Line)
		}
		fmt.Fprintf(s.w, "  %s: %s\n", where, message)
	}
}

// shortened removes the middle of a long message, which quotes the input there.
func shortened(message string) string {
	letters := []rune(message)
	if len(letters) <= exampleLength {
		return message
	}
	return string(letters[:exampleLength/3]) + "…" + string(letters[len(letters)-exampleLength*2/3:])
}

// checkSuccess returns an error if the output must not pass for a success.
func (s *summary) checkSuccess(strict bool, notWritten string) error {
	failed := cmp.Or(s.codes[failedCode], &codeCount{}).lines

	switch {
	case strict && failed > 0 && (failed < s.lines || s.offer == ""):
		return fmt.Errorf("--strict refuses %s%s", words.Count(failed, "line"), notWritten)
	case failed > 0 && failed == s.lines:
		return errors.New("no line could be annotated" + notWritten + s.offer)
	}
	return nil
}
