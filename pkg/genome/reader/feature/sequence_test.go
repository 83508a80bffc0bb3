package feature

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
)

// letters has stop codons in several frames of both strands.
const letters = "CATGTAAGCCTTAGTTATCACCTGAT"

func sequencesOfLetters() *Sequences {
	reader := Reader{Assembly: &assembly.Assembly{}}

	return reader.SequencesOf(func(_ context.Context, at assembly.Slice) ([]byte, error) {
		bases := []byte(letters[at.Start-1 : at.End])
		if !at.Forward() {
			bases = bio.ReverseComplement(bases)
		}
		return bases, nil
	})
}

// eachCodingRange calls check for each CDS of a transcript with three exons, on both strands. A CDS from the first base
// comes in each phase. cdna has the position of each base, and the CDS is cdna[first:after].
func eachCodingRange(check func(name string, t *Transcript, cdna []int64, first, after int)) {
	for _, strand := range []int{1, -1} {
		exons := [][2]int64{{2, 7}, {11, 14}, {19, 25}}
		cdna := []int64{2, 3, 4, 5, 6, 7, 11, 12, 13, 14, 19, 20, 21, 22, 23, 24, 25}
		if strand < 0 {
			slices.Reverse(exons)
			slices.Reverse(cdna)
		}

		inExon := func(index int) (exon int, position int64) {
			for position = int64(index + 1); position > exons[exon][1]-exons[exon][0]+1; exon++ {
				position -= exons[exon][1] - exons[exon][0] + 1
			}
			return exon, position
		}

		for first := range cdna {
			for last := first; last < len(cdna); last++ {
				for phase := -1; phase == -1 || (first == 0 && phase <= 2); phase++ {
					firstExon, start := inExon(first)
					lastExon, end := inExon(last)
					t := transcript(strand, exons...).code(firstExon, start, lastExon, end)
					t.Exons[0].Phase = phase

					check(fmt.Sprintf("strand %d, CDS %d-%d, phase %d", strand, first+1, last+1, phase), t, cdna, first, last+1)
				}
			}
		}
	}
}

func TestProteinLengthIsThatOfTheProtein(t *testing.T) {
	s := sequencesOfLetters()

	eachCodingRange(func(name string, x *Transcript, _ []int64, first, after int) {
		missing := max(x.Exons[0].Phase, 0)
		cdna, _ := s.Spliced(t.Context(), x, false)

		cds, _ := s.Coding(t.Context(), x, x.Translation)
		if want := strings.Repeat("N", missing) + string(cdna[first:after]); string(cds) != want {
			t.Fatalf("%s: the CDS is %s, want %s", name, cds, want)
		}

		protein, _ := s.Protein(t.Context(), x, x.Translation)
		withStop, _ := s.ProteinWithStop(t.Context(), x, x.Translation)
		length, ok, err := s.ProteinLength(t.Context(), x, x.Translation)
		hasCodon := len(cds) >= 3

		if err != nil || length != int64(len(protein)) || len(withStop) != len(cds)/3 {
			t.Fatalf("%s: %s gives %s, %s and the length %d (%v)", name, cds, protein, withStop, length, err)
		}
		if ok != hasCodon || x.Translates(x.Translation) != hasCodon {
			t.Fatalf("%s: %s has a protein: %t, %t", name, cds, ok, x.Translates(x.Translation))
		}
	})
}

func TestResiduesOfEachBase(t *testing.T) {
	eachCodingRange(func(name string, x *Transcript, cdna []int64, first, after int) {
		missing := max(x.Exons[0].Phase, 0)
		residueAt := map[int64]int64{}

		for i := first; i < after; i++ {
			residueAt[cdna[i]] = int64((i-first+missing)/3 + 1)
			if got := x.CodonPosition(int64(i + 1)); got != (i-first+missing)%3 {
				t.Fatalf("%s: base %d is at %d of its codon", name, i+1, got)
			}
		}

		within := func(start, end int64) (residues []int64) {
			for position := start; position <= end; position++ {
				if residueAt[position] > 0 {
					residues = append(residues, residueAt[position])
				}
			}
			slices.Sort(residues)
			return residues
		}

		for _, at := range [][2]int64{{1, 26}, {7, 11}, {8, 10}, {3, 3}, {13, 20}} {
			want := within(at[0], at[1])
			low, high, ok := x.Residues(at[0], at[1])
			if ok != (want != nil) || (ok && (low != want[0] || high != want[len(want)-1])) {
				t.Fatalf("%s: %v has the residues %d to %d, want %v", name, at, low, high, want)
			}
		}

		bases := int64(0)
		for _, e := range x.CodingExons(x.Translation) {
			want := within(e.At.Start, e.At.End)
			if e.Bases != int64(len(want)) || e.First != want[0] || e.Last != want[len(want)-1] {
				t.Fatalf("%s: got %+v, want the residues %v", name, e, want)
			}
			bases += e.Bases
		}
		if bases != int64(after-first) {
			t.Fatalf("%s: the coding exons have %d bases", name, bases)
		}
	})
}

func TestEditsMoveTheCDS(t *testing.T) {
	for _, c := range []struct {
		attributes []Attribute
		start, end int64
	}{
		{[]Attribute{{"_rna_edit", "3 2 AA"}}, 6, 11},
		{[]Attribute{{"_rna_edit", "4 3 AA"}}, 4, 11}, // an insertion at either end is coding
		{[]Attribute{{"_rna_edit", "10 9 AA"}}, 4, 11},
		{[]Attribute{{"_rna_edit", "11 10 AA"}}, 4, 9},
		{[]Attribute{{"_rna_edit", "1 2"}}, 2, 7},
		{[]Attribute{{"_rna_edit", "0 0 AA"}}, 4, 9},
		{[]Attribute{{"_rna_edit", "1 2"}, {"_transl_start", "3"}, {"_transl_end", "8"}}, 3, 8},
	} {
		x := transcript(1, [2]int64{101, 112}).code(0, 4, 0, 9)
		x.Attributes = c.attributes

		if start, end, ok := x.Coding(); !ok || start != c.start || end != c.end {
			t.Errorf("%v: the CDS is %d-%d, want %d-%d", c.attributes, start, end, c.start, c.end)
		}
	}

	if got := string(apply([]byte("ACGT"), []edit{{4, 4, "A"}, {5, 5, "C"}})); got != "ACGA" {
		t.Errorf("edits of the last base and beyond give %s", got)
	}
}

func TestUnusualOrdersOfExons(t *testing.T) {
	forward := transcript(1, [2]int64{101, 110}, [2]int64{111, 120}, [2]int64{122, 130}).code(0, 3, 2, 4)
	reverse := transcript(-1, [2]int64{121, 130}, [2]int64{111, 120}, [2]int64{101, 109}).code(0, 3, 2, 4)

	transSpliced := transcript(1, [2]int64{301, 310}, [2]int64{101, 110}).code(0, 3, 1, 4)
	transSpliced.Exons[1].At.Strand = -1
	p := transSpliced.Translation

	for name, c := range map[string]struct{ got, want [][2]int64 }{
		"adjacent exons":           {intervals(forward.CodingParts()), [][2]int64{{103, 120}, {122, 125}}},
		"adjacent exons, reversed": {intervals(reverse.CodingParts()), [][2]int64{{111, 128}, {106, 109}}},
		"intron between strands":   {intervals(transSpliced.Introns()), [][2]int64{{111, 300}}},
		"protein on both strands":  {[][2]int64{{p.GenomicStart(), p.GenomicEnd()}}, [][2]int64{{107, 310}}},

		"beyond the exon": {[][2]int64{{forward.Exons[0].position(12), reverse.Exons[0].position(12)}},
			[][2]int64{{112, 119}}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}

// positionsOf lists the genomic positions of mapped parts in reading direction. A base without one is 0.
func positionsOf(parts []Mapping) (all []int64) {
	for _, p := range parts {
		for i := range p.Mapped.End - p.Mapped.Start + 1 {
			switch {
			case p.Gap:
				all = append(all, 0)
			case p.Mapped.Strand < 0:
				all = append(all, p.Mapped.End-i)
			default:
				all = append(all, p.Mapped.Start+i)
			}
		}
	}
	return all
}

func TestGenomicPositionsOfEachPart(t *testing.T) {
	eachCodingRange(func(name string, x *Transcript, cdna []int64, first, after int) {
		inSlices := func(all []assembly.Slice) []int64 {
			var parts []Mapping
			for _, s := range all {
				parts = append(parts, Mapping{Mapped: assembly.Image{Start: s.Start, End: s.End, Strand: int64(s.Strand)}})
			}
			return positionsOf(parts)
		}
		check := func(part string, got, want []int64) {
			if !slices.Equal(got, want) {
				t.Fatalf("%s: %s is at %v, want %v", name, part, got, want)
			}
		}

		check("the 5' UTR", inSlices(x.UTR5()), cdna[:first])
		check("the 3' UTR", inSlices(x.UTR3()), cdna[after:])

		cds, _, _ := x.FromCDS(1, 100)
		check("the CDS", positionsOf(cds), cdna[first:after])

		second := first + 3 - max(x.Exons[0].Phase, 0)
		if second+3 <= after {
			codon, _ := x.FromProtein(2, 2)
			check("the second codon", positionsOf(codon), cdna[second:second+3])
		}
	})
}

func TestGenomicPositionsOfEditedRNA(t *testing.T) {
	for _, c := range []struct {
		edit             string
		forward, reverse []int64
	}{
		{"2 3", []int64{1, 4, 11, 12}, []int64{14, 11, 4, 3}},
		{"3 2 A", []int64{1, 2, 0, 3}, []int64{14, 13, 0, 12}},
		{"2 2 A", []int64{1, 2, 3, 4}, []int64{14, 13, 12, 11}},
	} {
		for x, want := range map[*Transcript][]int64{
			transcript(1, [2]int64{1, 4}, [2]int64{11, 14}):  c.forward,
			transcript(-1, [2]int64{11, 14}, [2]int64{1, 4}): c.reverse,
		} {
			x.Attributes = []Attribute{{"_rna_edit", c.edit}}

			parts, err := x.FromCDNA(1, 4)
			if got := positionsOf(parts); err != nil || !slices.Equal(got, want) {
				t.Errorf("%q on strand %d: got %v (%v), want %v", c.edit, x.At.Strand, got, err, want)
			}
		}
	}
}
