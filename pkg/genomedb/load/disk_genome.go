package load

import (
	"bytes"
	"os"

	"mirrornet/pkg/genomedb/folder"
)

// genomeInput describes the usual file of one role, and the space that it takes.
type genomeInput struct {
	path      string
	expansion float64 // bytes of text in a byte of a gzip file
	line      float64 // bytes of text in a line
	stored    float64 // bytes for each line
	temporary float64
}

// EstimateGenome returns the disk space that [Genome] needs. toFetch gives the sizes of the input files that have not
// been downloaded yet, by path; -1 means unknown. The result does not include the space of those files themselves.
func EstimateGenome(c GenomeConfig, toFetch map[string]int64) (disk Disk, err error) {
	if err := checkLocalInputs(c, toFetch); err != nil {
		return disk, err
	}
	compact := folder.Is(c.DB)

	annotation := genomeInput{path: c.Annotation, expansion: 20, line: 330, stored: 150}
	if compact {
		annotation.stored = 170 // with the gene models
	}

	inputs := []genomeInput{
		{path: c.FASTA, expansion: dnaExpansion, line: 61, stored: 60 * bytesPerBase(compact)},
		annotation,
		{path: c.Variants, expansion: 6, line: 80, stored: 30, temporary: 100},
		{path: c.Xrefs, expansion: 12, line: 120, stored: 150, temporary: 100},
	}

	for _, input := range inputs {
		if input.path == "" {
			continue
		}

		lines, known := input.lines(toFetch, input.path == c.FASTA)
		if !known {
			disk.UnknownFiles++
		}
		disk.add(lines*input.stored, lines*input.temporary)
	}

	disk.add(emptyGenomeBytes, 0)
	disk.addTarget(c.DB, c.Replace, nil)
	return disk, nil
}

// checkLocalInputs makes the first checks of [Genome], except for the files that are still to fetch.
func checkLocalInputs(c GenomeConfig, toFetch map[string]int64) error {
	if err := c.check(); err != nil {
		return err
	}

	for _, path := range []*string{&c.Annotation, &c.FASTA, &c.Proteins, &c.Xrefs, &c.Variants} {
		if _, remote := toFetch[*path]; remote {
			*path = ""
		}
	}

	g := genomeLoader{loader: newLoader(Config{DB: c.DB}), config: c}
	return g.measureInputs()
}

// emptyGenomeBytes is the size of a core database without rows.
const emptyGenomeBytes = 400 << 10

// lines estimates the number of lines in the file. Sequences count in lines of the usual length, whatever their own.
func (in genomeInput) lines(toFetch map[string]int64, isDNA bool) (lines float64, known bool) {
	size, remote := toFetch[in.path]
	if remote {
		return float64(max(size, 0)) * in.expansion / in.line, size >= 0
	}

	info, err := os.Stat(in.path)
	if err != nil || !info.Mode().IsRegular() {
		return 0, false
	}
	start, ok := readSample(in.path)
	if !ok {
		return 0, true // it is empty or damaged
	}

	// A chromosome may begin with millions of N, which say nothing about the rest.
	if isDNA && info.Size() > sampledFileBytes {
		start.expansion = min(start.expansion, in.expansion)
	}
	text := float64(info.Size()) * start.expansion
	if isDNA {
		return text / in.line, true
	}
	return text / averageLine(start, in.line), true
}

// averageLine returns the length of a sample's lines without its comments, or usual if it has no others.
func averageLine(start sample, usual float64) float64 {
	var count, length float64
	for line := range bytes.Lines(start.wholeLines()) {
		if line[0] != '#' {
			count++
			length += float64(len(line))
		}
	}

	if count == 0 {
		return usual
	}
	return length / count
}
