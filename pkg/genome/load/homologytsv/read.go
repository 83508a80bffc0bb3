// Package homologytsv reads the homologies that Ensembl publishes as TSV files.
//
// A release has them in tsv/ensembl-compara/homologies, as SPECIES/Compara.RELEASE.COLLECTION.homologies.tsv.gz. The
// collection is protein_default or ncrna_default, or one for strains, such as protein_murinae. The other divisions use
// the same names, with Ensembl's release and not their own. Above the species' folders, a file of the same name joins
// all their rows. Ensembl's README.gene_trees.tsv_dumps.txt and its dump pipeline give these rules:
//
//   - A row is a pair of genes. In a species' file, the column species always has that species.
//   - A pair is in only one file: that of the gene with the higher internal number. So the orthologues of two species
//     may be in either file, or divided between both. In release 116, the human file has no row with a mouse gene.
//   - A pair of paralogues is one row too, so a gene may be in either column.
//   - Early files have each pair in both directions, and lack is_high_confidence and homology_id.
//   - identity is a percentage of the first gene's sequence, and homology_identity one of the second's.
//   - protein_stable_id is a transcript's ID for a non-coding gene. An unknown value is NULL.
//   - No column has a gene's name or place, or the last common ancestor.
//
// The file homology.tsv of Ensembl's new site has best BLAST hits against a few reference genomes. They are not
// orthologues, and Read refuses them.
package homologytsv

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

const (
	maxLine     = 64 << 10
	titleLines  = 10 // may precede the header
	wantedFiles = "give files like Compara.116.protein_default.homologies.tsv.gz, from tsv/ensembl-compara/homologies " +
		"of a release on Ensembl's FTP site"
)

var errBestHits = errors.New("this is the homology.tsv of Ensembl's new site, whose best hits are not orthologues: " +
	wantedFiles)

// Record is a row of a file. Its strings share the memory of their line.
type Record struct {
	Species, OtherSpecies string
	homologyschema.Row
}

// File is what Read found besides the rows.
type File struct {
	Lacks   []string // optional columns
	Unended bool     // the last line has no line end, so the file may be cut off

	Skipped  int    // odd rows
	FirstOdd string // the line and the fault of the first
}

// layout says where a file has its values.
type layout struct {
	separator             string
	width                 int
	species, otherSpecies int
	row                   [len(homologyschema.Headers)]int // -1 for a column that the file lacks
}

// Read calls add for each row. The record is valid during the call. Errors begin with name and the line.
func Read(r io.Reader, name string, add func(*Record) error) (File, error) {
	return read(r, name, false, add)
}

// read is like Read. If skipsOdd is true, it counts the faulty rows, and fails only if there is no other row or if the
// file is cut off.
func read(r io.Reader, name string, skipsOdd bool, add func(*Record) error) (file File, err error) {
	lines := bufio.NewScanner(textfile.UnixLines(r))
	lines.Buffer(nil, maxLine)
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		if atEOF && len(data) > 0 && bytes.IndexByte(data, '\n') < 0 {
			file.Unended = true
		}
		return bufio.ScanLines(data, atEOF)
	})

	var columns *layout
	var cells []string
	var record Record
	var number, rows int

	for err == nil && (columns != nil || number <= titleLines) && lines.Scan() {
		number++
		line := lines.Text()

		if strings.Trim(line, " \t,;") == "" {
			continue
		}

		switch {
		case columns == nil || strings.Contains(line, homologyschema.Headers[homologyschema.OtherGene]):
			// Joined files repeat the header.
			columns, err = parseHeader(line, &file)
		case line[0] != '#':
			cells = split(cells[:0], line, columns.separator)
			err = columns.parse(cells, &record)

			switch {
			case err == nil:
				rows++
				err = add(&record)
			case skipsOdd && !file.Unended && !errors.Is(err, errBestHits):
				file.skip(number, err)
				err = nil
			}
		}
	}

	switch {
	case errors.Is(lines.Err(), bufio.ErrTooLong):
		return file, fmt.Errorf("%s:%d: the line is too long for a table of homologies: %s", name, number+1, wantedFiles)
	case lines.Err() != nil: // it explains a faulty last line
		return file, fmt.Errorf("%s:%d: %w", name, max(number, 1), lines.Err())
	case err != nil:
		return file, fmt.Errorf("%s:%d: %w", name, number, err)
	case columns == nil:
		return file, fmt.Errorf("%s:1: there is no header line with gene_stable_id and homology_gene_stable_id: %s", name,
			wantedFiles)
	case rows == 0 && file.Skipped > 0:
		return file, fmt.Errorf("%s: no row can be read; the first is %s", name, file.FirstOdd)
	}
	return file, nil
}

func (f *File) skip(line int, fault error) {
	f.Skipped++
	if f.Skipped == 1 {
		cause, _, _ := strings.Cut(fault.Error(), ": ") // the advice is for the user's own files
		f.FirstOdd = fmt.Sprintf("line %d: %s", line, cause)
	}
}

// split appends the cells of a line, without quotes and spaces. No value of these files has a separator in it.
func split(cells []string, line, separator string) []string {
	for cell := range strings.SplitSeq(line, separator) {
		cells = append(cells, strings.Trim(cell, `" `))
	}
	return cells
}

// parseHeader returns nil for a line that is no header.
func parseHeader(line string, file *File) (*layout, error) {
	line = strings.ToLower(strings.TrimLeft(line, "#\ufeff"))

	switch {
	case strings.Contains(line, "ref_gene_stable_id") && strings.Contains(line, "query_gene_stable_id"):
		return nil, errBestHits
	case !strings.Contains(line, homologyschema.Headers[homologyschema.OtherGene]):
		return nil, nil
	}

	l := &layout{separator: "\t"}
	if at := strings.IndexAny(line, "\t,;"); at >= 0 {
		l.separator = line[at : at+1]
	}

	names := split(nil, line, l.separator)
	l.width = len(names)

	var missing []string
	require := func(name string) int {
		if !slices.Contains(names, name) {
			missing = append(missing, name)
		}
		return slices.Index(names, name)
	}

	l.species, l.otherSpecies = require("species"), require("homology_species")
	for i, name := range homologyschema.Headers {
		l.row[i] = slices.Index(names, name)

		switch {
		case i < homologyschema.GeneOrder:
			require(name)
		case l.row[i] < 0 && !slices.Contains(file.Lacks, name):
			file.Lacks = append(file.Lacks, name)
		}
	}

	if missing != nil {
		return nil, fmt.Errorf("the header lacks %s: %s", strings.Join(missing, ", "), wantedFiles)
	}
	return l, nil
}

var productionName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[a-z0-9][a-z0-9_.-]{0,200}$`)
})

// IsProductionName reports whether a species is spelt as in the files.
func IsProductionName(name string) bool { return productionName().MatchString(name) }

// parse fills r, which holds the previous row.
func (l *layout) parse(cells []string, r *Record) (err error) {
	if len(cells) != l.width {
		return fmt.Errorf("the line has %s, and the header %d: if the file is cut off, fetch it again",
			words.Count(len(cells), "column"), l.width)
	}

	for _, name := range []string{cells[l.species], cells[l.otherSpecies]} {
		isChecked := name != "" && (name == r.Species || name == r.OtherSpecies)
		if !isChecked && !IsProductionName(name) {
			return fmt.Errorf("the species is %.40q: write a production name, such as homo_sapiens", name)
		}
	}
	r.Species, r.OtherSpecies = cells[l.species], cells[l.otherSpecies]

	for i, position := range l.row {
		r.Row[i] = ""
		if position < 0 {
			continue
		}

		r.Row[i], err = normalize(i, cells[position])
		if err != nil {
			return fmt.Errorf("%s is %.40q: %w", homologyschema.Headers[i], cells[position], err)
		}
	}

	if strings.HasSuffix(r.Row[homologyschema.Type], "bbh") {
		return errBestHits
	}
	return nil
}

// normalize checks a cell, and writes a number as BioMart does.
func normalize(column int, cell string) (string, error) {
	isNull := cell == "" || cell == "NULL" || cell == `\N` || cell == "NA"

	switch column {
	case homologyschema.Gene, homologyschema.OtherGene, homologyschema.Type, homologyschema.Protein,
		homologyschema.OtherProtein:
		if isNull || strings.Contains(cell, "\t") {
			return "", errors.New("each row needs one word there")
		}
		return cell, nil
	}
	if isNull {
		return "", nil
	}

	// A spreadsheet may have written a decimal comma.
	number, err := strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
	isPercentage := err == nil && number >= 0 && number <= 100

	switch {
	case column == homologyschema.Confidence:
		isHigh, err := strconv.ParseBool(strings.TrimSuffix(cell, ".0"))
		if err != nil {
			return "", errors.New("write 0, 1 or NULL")
		}
		if isHigh {
			return "1", nil
		}
		return "0", nil
	case !isPercentage:
		return "", errors.New("write a percentage from 0 to 100, or NULL")
	case column == homologyschema.Coverage:
		return strconv.FormatFloat(number, 'f', 2, 64), nil
	}
	return strconv.FormatFloat(number, 'g', 6, 64), nil
}

var (
	releaseInName    = regexp.MustCompile(`(?i)compara[._-]?(\d{2,3})\b`)
	collectionInName = regexp.MustCompile(`(protein|ncrna)_([a-z0-9_-]+)\.homologies`)
	transcriptID     = regexp.MustCompile(`^ENS[A-Z]*T\d{11}`)
)

// Release returns the release in a file's name, or 0.
func Release(name string) (release int) {
	if match := releaseInName.FindStringSubmatch(name); match != nil {
		release, _ = strconv.Atoi(match[1])
	}
	return release
}

// Collection returns the collection of a file. People rename the files, because all species' have the same name. Then
// the first row's protein_stable_id decides, which is "" if there is no row.
func Collection(name, firstProtein string) string {
	name = strings.ToLower(name)
	if match := collectionInName.FindStringSubmatch(name); match != nil {
		return match[1] + "_" + match[2]
	}

	if strings.Contains(name, homologyschema.NonCoding) || transcriptID.MatchString(firstProtein) {
		return homologyschema.NonCoding + "_" + homologyschema.DefaultSet
	}
	return homologyschema.Coding + "_" + homologyschema.DefaultSet
}
