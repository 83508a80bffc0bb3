//go:build linux

package main

import (
	"bufio"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// stretchStart is the number of bases before the stretch, which the real files lack.
const stretchStart = 45_000_000

// stretch is the real data, with positions that count from its start.
type stretch struct {
	bases    []byte
	features [][]string // the columns of the GTF lines of whole genes
	variants []variant  // sorted
}

type variant struct {
	chromosome, position int
	ref, alt             string
}

func readStretch(folder string, length int) (*stretch, error) {
	s := &stretch{}

	skipped := 0
	err := eachLine(filepath.Join(folder, "genome.fa.gz"), func(line string) {
		skip := min(len(line), stretchStart-skipped)
		skipped += skip
		s.bases = append(s.bases, strings.ToUpper(line[skip:])...)
	})
	if err != nil {
		return nil, err
	}
	s.bases = s.bases[:min(length, len(s.bases))]

	inside := false // the gene whose lines are being read
	err = eachLine(filepath.Join(folder, "ensembl111.gtf.gz"), func(line string) {
		columns := strings.Split(line, "\t")
		start, end := shifted(columns[3]), shifted(columns[4])
		if columns[2] == "gene" {
			inside = start > 0 && end <= len(s.bases)
		}
		if inside {
			columns[3], columns[4] = strconv.Itoa(start), strconv.Itoa(end)
			s.features = append(s.features, columns)
		}
	})
	if err != nil {
		return nil, err
	}

	return s, eachLine(filepath.Join(folder, "hg002.vcf.gz"), func(line string) {
		columns := strings.Split(line, "\t")
		v := variant{position: shifted(columns[1]), ref: columns[3], alt: columns[4]}
		if v.position+len(v.ref) <= len(s.bases) {
			s.variants = append(s.variants, v)
		}
	})
}

func shifted(position string) int {
	n, _ := strconv.Atoi(position)
	return n - stretchStart
}

// eachLine calls each for the lines of a gzip file, except headers.
func eachLine(path string, each func(line string)) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	text, err := gzip.NewReader(f)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}

	lines := bufio.NewScanner(text)
	for lines.Scan() {
		if line := lines.Text(); line != "" && line[0] != '#' && line[0] != '>' {
			each(line)
		}
	}
	return lines.Err()
}

var stableID = regexp.MustCompile(`(ENS[GTPE])\d\d`)

// gtf returns the genes on each of some chromosomes. The first two digits of each ID become the chromosome's number.
func (s *stretch) gtf(chromosomes int) string {
	var text strings.Builder
	for c := 1; c <= chromosomes; c++ {
		for _, columns := range s.features {
			line := stableID.ReplaceAllString(strings.Join(columns[1:], "\t"), fmt.Sprintf("${1}%02d", c))
			fmt.Fprintf(&text, "%d\t%s\n", c, line)
		}
	}
	return text.String()
}

// variantsOn returns the sample's variants on each of some chromosomes.
func (s *stretch) variantsOn(chromosomes int) (all []variant) {
	for c := 1; c <= chromosomes; c++ {
		for _, v := range s.variants {
			v.chromosome = c
			all = append(all, v)
		}
	}
	return all
}

// rsID returns the name of the known variant at a position. As in dbSNP, names are not in the order of positions. The
// modulus is prime, so they are distinct.
func (v variant) rsID() string {
	return "rs" + strconv.Itoa((v.chromosome*10_000_000+v.position)*48_271%2_147_483_647)
}

// isKnown reports whether the dense VCF files have a variant of the sample.
func (v variant) isKnown() bool { return v.position%20 != 0 }

// vcfColumns returns a VCF line up to its INFO column.
func (v variant) vcfColumns(id string) string {
	return fmt.Sprintf("%d\t%d\t%s\t%s\t%s\t.\tPASS\t", v.chromosome, v.position, id, v.ref, v.alt)
}
