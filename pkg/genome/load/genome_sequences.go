package load

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
)

// annotationRow matches the columns from start to strand of GFF3 and GTF.
var annotationRow = regexp.MustCompile(`\s\d+\s+\d+\s+\S+\s+[-+]\s`)

func noSequencesError(annotation string) error {
	return fmt.Errorf("%s has no ##FASTA section with sequences: name the genome's sequences with --fasta FILE",
		annotation)
}

// checkSequences refuses a genome without sequences before its annotation is parsed. It leaves pipes, damaged files
// and other formats to the load, which explains them.
func (c GenomeConfig) checkSequences() error {
	if len(c.fastaFiles()) > 0 {
		return nil
	}

	for _, path := range c.annotationFiles() {
		start, _ := readSample(path)
		if annotationRow.Match(start.text) && lacksFASTAHeader(path) {
			return noSequencesError(path)
		}
	}
	return nil
}

// lacksFASTAHeader reports whether surely no line of a file begins with ">".
func lacksFASTAHeader(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()

	text, err := decoded(f)
	if err != nil {
		return false
	}

	last := byte('\n') // before the next ">", apart from padding
	for parts := bufio.NewReaderSize(text, 256<<10); ; {
		part, err := parts.ReadSlice('>')
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return errors.Is(err, io.EOF)
		}

		part = bytes.TrimRight(part, "> \t\"\x1a\uFEFF\u00A0")
		if len(part) > 0 {
			last = part[len(part)-1]
		}
		if err == nil && (last == '\n' || last == '\r') {
			return false
		}
	}
}
