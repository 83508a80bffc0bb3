//go:build linux

// Package excerpt makes a genome of real data: the end of human chromosome 22 with the variants of the sample HG002,
// copied to several chromosomes. Each variant then comes once, as in a person's file.
package excerpt

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/test/bench/internal/genemodel"
	"mirrornet/pkg/test/bench/internal/harness"
)

// stretchStart is the number of bases before the stretch, which the real files lack.
const stretchStart = 45_000_000

// Stretch is the real data, with positions that count from its start.
type Stretch struct {
	Bases    []byte
	features [][]string // the columns of the GTF lines of whole genes
	Variants []Variant  // sorted
}

// Variant is a record of VCF.
type Variant struct {
	Chromosome, Position int
	Ref, Alt             string
}

// Read reads up to length bases, with their genes and variants. folder has genome.fa.gz, ensembl111.gtf.gz and
// hg002.vcf.gz.
func Read(folder string, length int) (*Stretch, error) {
	s := &Stretch{}

	skipped := 0
	err := eachLine(filepath.Join(folder, "genome.fa.gz"), func(line string) {
		skip := min(len(line), stretchStart-skipped)
		skipped += skip
		s.Bases = append(s.Bases, strings.ToUpper(line[skip:])...)
	})
	if err != nil {
		return nil, err
	}
	s.Bases = s.Bases[:min(length, len(s.Bases))]

	inside := false // the gene whose lines are being read
	err = eachLine(filepath.Join(folder, "ensembl111.gtf.gz"), func(line string) {
		columns := strings.Split(line, "\t")
		start, end := shifted(columns[3]), shifted(columns[4])
		if columns[2] == "gene" {
			inside = start > 0 && end <= len(s.Bases)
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
		v := Variant{Position: shifted(columns[1]), Ref: columns[3], Alt: columns[4]}
		if v.Position+len(v.Ref) <= len(s.Bases) {
			s.Variants = append(s.Variants, v)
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
func (s *Stretch) gtf(chromosomes int) string {
	var text strings.Builder
	for c := 1; c <= chromosomes; c++ {
		for _, columns := range s.features {
			line := stableID.ReplaceAllString(strings.Join(columns[1:], "\t"), fmt.Sprintf("${1}%02d", c))
			fmt.Fprintf(&text, "%d\t%s\n", c, line)
		}
	}
	return text.String()
}

// VariantsOn returns the sample's variants on each of some chromosomes.
func (s *Stretch) VariantsOn(chromosomes int) (all []Variant) {
	for c := 1; c <= chromosomes; c++ {
		for _, v := range s.Variants {
			v.Chromosome = c
			all = append(all, v)
		}
	}
	return all
}

// RSID returns the name of the known variant at a position. As in dbSNP, names are not in the order of positions. The
// modulus is prime, so they are distinct.
func (v Variant) RSID() string {
	return "rs" + strconv.Itoa((v.Chromosome*10_000_000+v.Position)*48_271%2_147_483_647)
}

// IsKnown reports whether a file of known variants has a variant of the sample, as it has 19 in 20.
func (v Variant) IsKnown() bool { return v.Position%20 != 0 }

// VCFColumns returns a VCF line up to its INFO column.
func (v Variant) VCFColumns(id string) string {
	return fmt.Sprintf("%d\t%d\t%s\t%s\t%s\t.\tPASS\t", v.Chromosome, v.Position, id, v.Ref, v.Alt)
}

// WriteGenome writes genome.fa, genes.gtf and genes.gff3 with some chromosomes to a folder.
func (s *Stretch) WriteGenome(folder string, chromosomes int) error {
	gtf := s.gtf(chromosomes)

	return errors.Join(
		os.WriteFile(filepath.Join(folder, "genes.gtf"), []byte(gtf), 0o644),
		harness.Create(filepath.Join(folder, "genes.gff3"), func(w *bufio.Writer) error {
			genemodel.WriteAsGFF3(w, gtf)
			return nil
		}),
		harness.Create(filepath.Join(folder, "genome.fa"), func(w *bufio.Writer) error {
			for c := 1; c <= chromosomes; c++ {
				genemodel.WriteFASTA(w, strconv.Itoa(c), s.Bases)
			}
			return nil
		}))
}

// WriteHeader writes the header of a VCF file. Each INFO field is given as ID, Number and Type.
func (s *Stretch) WriteHeader(w *bufio.Writer, chromosomes int, fields ...string) {
	fmt.Fprintln(w, "##fileformat=VCFv4.2")
	for c := 1; c <= chromosomes; c++ {
		fmt.Fprintf(w, "##contig=<ID=%d,length=%d>\n", c, len(s.Bases))
	}
	for _, field := range fields {
		words := strings.Fields(field)
		fmt.Fprintf(w, "##INFO=<ID=%s,Number=%s,Type=%s,Description=\"\">\n", words[0], words[1], words[2])
	}
	fmt.Fprintln(w, "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO")
}

// WriteVCF writes a VCF file of some variants, without IDs.
func (s *Stretch) WriteVCF(w *bufio.Writer, chromosomes int, variants []Variant) {
	s.WriteHeader(w, chromosomes)
	for _, v := range variants {
		fmt.Fprintln(w, v.VCFColumns(".")+".")
	}
}

// Shuffled returns a copy of a list in a random order, which is the same in each run.
func Shuffled[T any](list []T) []T {
	list = slices.Clone(list)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// RSIDs returns the names of the first n known variants.
func RSIDs(variants []Variant, n int) (names []string) {
	for _, v := range variants {
		if v.IsKnown() && len(names) < n {
			names = append(names, v.RSID())
		}
	}
	return names
}
