package geneset

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/bio"
)

// NCBI's numbers of genetic codes.
const (
	standardCode         = 1
	vertebrateMitoCode   = 2
	moldMitoCode         = 4
	invertebrateMitoCode = 5
	bacterialCode        = 11
)

// chooseCodes gives each sequence its genetic code.
// It takes the code from the files, and otherwise recognises organelles and bacteria.
func (s *Set) chooseCodes(c Config, names nameIndex) error {
	forced := map[*Sequence]int{}
	for _, name := range slices.Sorted(maps.Keys(c.GeneticCodes)) {
		sequence := names.find(name)
		if sequence == nil {
			return fmt.Errorf("--genetic-code names the sequence %q, which %s lacks: write a name such as %q", name,
				s.fastaFile, s.Sequences[0].Name)
		}

		forced[sequence] = c.GeneticCodes[name]
		for t := range sequence.coding {
			t.CDS.GeneticCode = 0
		}
	}

	usual := c.GeneticCode
	if usual == 0 && (c.Identity.Prokaryote || s.looksBacterial()) {
		usual = bacterialCode
	}

	flagUsed := false
	for _, sequence := range s.Sequences {
		id := cmp.Or(forced[sequence], sequence.statedCode())
		if id == 0 {
			id = s.inferCode(sequence, c, usual)
		}

		code, known := bio.Codons(id)
		if !known {
			return fmt.Errorf("%s: the sequence %q has the genetic code %d, which NCBI does not define: write "+
				"--genetic-code %s=N", s.annotationFile, sequence.Name, id, sequence.Name)
		}
		sequence.Code = code
		flagUsed = flagUsed || id == c.GeneticCode
	}

	if c.GeneticCode != 0 && !flagUsed {
		s.note("--genetic-code %d has no effect, because each sequence's code is known; --genetic-code %s=%[1]d "+
			"overrides one", c.GeneticCode, s.Sequences[0].Name)
	}
	return nil
}

// statedCode returns the code that the files give a sequence, or 0.
func (sequence *Sequence) statedCode() int {
	for _, annotated := range sequence.annotated {
		if annotated.GeneticCode != 0 {
			return annotated.GeneticCode
		}
	}

	code, _ := strconv.Atoi(sequence.Modifier("gcode")) // 0 without the modifier
	return code
}

func (s *Set) inferCode(sequence *Sequence, c Config, usual int) int {
	var id int
	switch {
	case sequence.organelle == nucleus:
		id = usual
	case sequence.organelle == plastid:
		id = bacterialCode
	case c.Identity.MitochondrialCode != 0:
		id = c.Identity.MitochondrialCode
	case c.GeneticCode != 0 && (len(s.Sequences) == 1 || isMitochondrialCode(c.GeneticCode)):
		id = c.GeneticCode
	default:
		id = s.guessMitochondrialCode(sequence)
	}

	if id > standardCode && id != c.GeneticCode && len(sequence.Genes) > 0 {
		s.infer(fmt.Sprintf("sequences with the genetic code %d (%s)", id, codeTable(id).Name), sequence.Genes[0].Line)
	}
	return id
}

func isMitochondrialCode(id int) bool {
	return slices.Contains([]int{2, 3, 4, 5, 9, 13, 14, 16, 21, 22, 23, 24, 33}, id)
}

// guessMitochondrialCode returns the common code that gives the fewest inner stops. Plants use the standard code.
// Stops do not tell invertebrates from fungi, but the mitochondria of animals are shorter.
func (s *Set) guessMitochondrialCode(sequence *Sequence) int {
	const longestOfAnimals = 22_000
	candidates := []int{standardCode, moldMitoCode}
	if sequence.Length <= longestOfAnimals {
		candidates = []int{vertebrateMitoCode, invertebrateMitoCode}
	}

	stops := map[int]int{}
	for _, id := range candidates {
		code := codeTable(id)
		for t := range sequence.coding {
			stops[id] += countStops(s.splicer.translate(sequence, t, code).residues)
		}
	}
	best := slices.MinFunc(candidates, func(a, b int) int { return stops[a] - stops[b] })

	if len(stops) > 0 {
		s.note("the genetic code %d (%s) of the mitochondrion is a guess from its length and stop codons; "+
			"--genetic-code %s=N sets another", best, codeTable(best).Name, sequence.Name)
	}
	return best
}

// looksBacterial reports whether a sample of the genes has almost no introns, and often starts with GTG or TTG.
func (s *Set) looksBacterial() bool {
	const sample, fewest = 500, 3
	code := codeTable(bacterialCode)

	var seen, spliced, otherStarts int
	for sequence, t := range s.coding {
		seen++
		if seen > sample {
			break
		}
		if len(t.Exons) > 1 {
			spliced++
			continue
		}

		p := s.splicer.translate(sequence, t, code)
		if p.whole() && (p.codon(0) == "GTG" || p.codon(0) == "TTG") {
			otherStarts++
		}
	}

	threshold := max(seen/50, fewest)
	return spliced < threshold && otherStarts >= threshold
}

// codeTable returns a genetic code that is known to exist.
func codeTable(id int) *bio.CodonTable {
	code, _ := bio.Codons(id)
	return code
}
