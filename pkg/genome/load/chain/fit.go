package chain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// File is the chains from one assembly to the loaded one.
type File struct {
	Assembly string
	Source   genomedb.SourceFile
	Chains   []Chain
}

// Genome is the loaded assembly.
type Genome struct {
	Assembly string
	// Find returns the sequence with a name in any spelling, or the zero value.
	Find func(name string) (Sequence, error)
}

// Fitted is a file whose chains lead to the sequences of a genome.
type Fitted struct {
	Assembly string
	Source   genomedb.SourceFile

	Kept    int      // chains
	Skipped int      // chains to sequences that the genome lacks
	Lacking []string // the names of those sequences
	// OtherMitochondrion is the file's mitochondrion if the genome has another. It is among the lacking sequences.
	OtherMitochondrion Sequence

	from   []Sequence // also those of skipped chains, so that a request for them finds nothing instead of failing
	joined []Chain    // one for each pair of sequences and direction
}

// Fit checks that the chains lead to the genome, and gives their targets the genome's names.
func (f File) Fit(genome Genome) (*Fitted, error) {
	targets, err := match(genome, f.Chains, func(c Chain) Sequence { return c.To })
	if err != nil {
		return nil, err
	}
	if !targets.fits() {
		return nil, f.explainMismatch(genome, targets)
	}

	fitted := &Fitted{Assembly: f.Assembly, Source: f.Source, Lacking: targets.lacking,
		OtherMitochondrion: targets.otherMitochondrion}

	type pair struct {
		from, to Sequence
		reverse  bool
	}
	positions := map[pair]int{}
	firstSpelling := map[Sequence]Sequence{}

	for _, c := range f.Chains {
		// Some files have each chain twice, for 1 and for chr1.
		from, seen := firstSpelling[c.From.bare()]
		if !seen {
			from = c.From
			firstSpelling[from.bare()] = from
			fitted.from = append(fitted.from, from)
		}

		to, found := targets.found[c.To]
		if !found {
			fitted.Skipped++
			continue
		}
		fitted.Kept++

		i, seen := positions[pair{from, to, c.Reverse}]
		if !seen {
			i = len(fitted.joined)
			positions[pair{from, to, c.Reverse}] = i
			fitted.joined = append(fitted.joined, Chain{From: from, To: to, Reverse: c.Reverse})
		}
		fitted.joined[i].Blocks = append(fitted.joined[i].Blocks, c.Blocks...)
	}

	for i := range fitted.joined {
		fitted.joined[i].mergeBlocks()
	}
	return fitted, nil
}

// bare returns the sequence under a name that its spellings share.
func (s Sequence) bare() Sequence {
	if assembly.IsMitochondrion(s.Name) {
		return Sequence{"MT", s.Length}
	}
	return Sequence{strings.TrimPrefix(s.Name, "chr"), s.Length}
}

// mergeBlocks joins the blocks that repeat or continue each other, and sorts them.
func (c *Chain) mergeBlocks() {
	// All bases of a block lie on one diagonal of the alignment.
	diagonal := func(b Block) int64 {
		if c.Reverse {
			return b.ToStart + b.FromStart + b.Length
		}
		return b.ToStart - b.FromStart
	}
	slices.SortFunc(c.Blocks, func(a, b Block) int {
		return cmp.Or(cmp.Compare(diagonal(a), diagonal(b)), cmp.Compare(a.FromStart, b.FromStart))
	})

	merged := c.Blocks[:0]
	for _, b := range c.Blocks {
		last := len(merged) - 1
		if last < 0 || diagonal(merged[last]) != diagonal(b) || merged[last].FromStart+merged[last].Length < b.FromStart {
			merged = append(merged, b)
			continue
		}

		m := &merged[last]
		m.Length = max(m.Length, b.FromStart+b.Length-m.FromStart)
		m.ToStart = min(m.ToStart, b.ToStart)
	}

	slices.SortStableFunc(merged, func(a, b Block) int { return cmp.Compare(a.FromStart, b.FromStart) })
	c.Blocks = merged
}

// matches compares the sequences on one side of the chains with a genome.
type matches struct {
	found              map[Sequence]Sequence // the genome's, by the file's
	lacking            []string
	otherMitochondrion Sequence
	otherLength        string // describes the first other sequence whose length differs
}

func (m matches) fits() bool { return len(m.found) > 0 && m.otherLength == "" }

func match(genome Genome, chains []Chain, side func(Chain) Sequence) (matches, error) {
	m := matches{found: map[Sequence]Sequence{}}
	seen := map[Sequence]bool{}

	for _, c := range chains {
		s := side(c)
		if seen[s] {
			continue
		}
		seen[s] = true

		own, err := genome.Find(s.Name)
		switch {
		case err != nil:
			return m, err
		case own.Name == "":
			m.lacking = append(m.lacking, s.Name)
		case own.Length == s.Length:
			m.found[s] = own
		case assembly.IsMitochondrion(s.Name): // as between hg19 and GRCh37
			m.lacking = append(m.lacking, s.Name)
			m.otherMitochondrion = s
		case m.otherLength == "":
			m.otherLength = fmt.Sprintf("%q has %d bases in the file and %d in the genome", s.Name, s.Length, own.Length)
		}
	}
	return m, nil
}

func (f File) explainMismatch(genome Genome, targets matches) error {
	sources, err := match(genome, f.Chains, func(c Chain) Sequence { return c.From })
	if err != nil {
		return err
	}

	evidence := targets.otherLength
	if evidence == "" {
		evidence = fmt.Sprintf("the genome has none of its target sequences, such as %q", targets.lacking[0])
	}

	fault := "leads to another assembly than " + genome.Assembly
	if sources.fits() {
		fault = "has the wrong direction, away from " + genome.Assembly
	}
	return fmt.Errorf("the file %s (%s): give the chain file from %s to %s", fault, evidence, f.Assembly, genome.Assembly)
}

// Bases returns the length of all blocks.
func (f *Fitted) Bases() (n int64) {
	for _, c := range f.joined {
		for _, b := range c.Blocks {
			n += b.Length
		}
	}
	return n
}
