package input

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Counts is what some lines say about their assembly.
type Counts struct {
	parts  [2]tally
	placed int // variants with a position on a chromosome
	named  int // IDs and names on transcripts

	claimLines [2]int // where each part has its claim from

	snvs snvCounts
}

// AddSNVs counts the order of the alleles in a line.
func (c *Counts) AddSNVs(all []*variant.Variant) { c.snvs.add(all) }

// Add counts the variants of a line. Lines may come in any order; the claim of the first counts.
func (c *Counts) Add(all []*variant.Variant, line int, claims Claims) {
	for _, v := range all {
		if !dependsOnAssembly(v) {
			c.named++
			continue
		}

		part := partOf(v)
		t := &c.parts[part]
		t.add(v.Evidence)
		if part == chromosomes {
			c.placed++
		}

		isFirst := t.claim == "" || line < c.claimLines[part]
		if claim := claims.against(part); claim != "" && isFirst {
			t.claim, c.claimLines[part] = claim, line
		}
	}
}

// Census judges an input by all its lines. It is safe for concurrent use.
type Census struct {
	mu         sync.Mutex
	counts     Counts
	data       *source.Data
	isComplete bool
}

// Merge adds the counts of a group of lines.
func (c *Census) Merge(more Counts, data *source.Data) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isComplete {
		return
	}

	c.data = data
	for part := range c.counts.parts {
		c.counts.parts[part].merge(more.parts[part])
	}
	c.counts.placed += more.placed
	c.counts.named += more.named
	c.counts.snvs.judged += more.snvs.judged
	c.counts.snvs.swapped += more.snvs.swapped
}

// Adopt takes the counts of an earlier pass over the whole input, and returns its verdict.
func (c *Census) Adopt(whole *Census) Verdict {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.counts, c.data = whole.counts, whole.data
	c.isComplete = true
	return verdictOf(&c.counts.parts)
}

// Refusal returns a sentence and its finding if the whole input is refused. Otherwise the sentence is "".
func (c *Census) Refusal() (string, Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()

	// A few wrong positions among IDs get their errors, but the IDs hold on every assembly.
	f := c.counts.parts[chromosomes].finding()
	if !f.Refuses() || c.counts.placed < c.counts.named {
		return "", Finding{}
	}
	return f.sentence(c.data, chromosomes), f
}

// JudgeTable judges a table of scores by its header and some rows. The sentence is "" unless the finding is a doubt.
func JudgeTable(ctx context.Context, data *source.Data, sample scores.Sample) (string, Finding, error) {
	stated, err := CheckStatedAssembly(ctx, data, varfile.ReadHeader(sample.Header, "", ""))
	if err != nil {
		return "", Finding{}, err
	}

	t := tally{claim: cmp.Or(stated.againstChromosomes(), sample.Claim)}
	for _, row := range sample.Rows {
		genome := source.NewWindow(ctx, data.Source, row.Sequence)
		found := basesAt(genome, row.Start, len(row.Ref))

		isGenomes := func(allele string) bool { return allele != "" && basesAt(genome, row.Start, len(allele)) == allele }

		switch {
		case row.EitherOrder && (found == row.Ref || slices.ContainsFunc(strings.Split(row.Alt, ","), isGenomes)):
			t.add(variant.RefFitsEither)
		case found == row.Ref:
			t.add(variant.RefFits)
		case slices.Contains(strings.Split(row.Alt, ","), found):
			t.add(misfitAt(genome, row.Start, row.Ref, found))
		default:
			t.add(misfitAt(genome, row.Start, row.Ref, ""))
		}
		if genome.Err != nil {
			return "", Finding{}, genome.Err
		}
	}

	f := t.finding()
	if !f.IsDoubt() {
		t.claim = "" // the rows have outweighed it
		f = t.explain(levelAsWritten(t.alleles))
	}
	if !f.IsDoubt() {
		return "", f, nil
	}
	return f.tableSentence(&t), f, nil
}

// levelAsWritten judges a table of this assembly. A swapped variant gets an error of its own, but a swapped row just
// gives no value.
func levelAsWritten(rows counts) level {
	sum := sums{}.plus(rows).asWritten

	// Most rows give right values.
	if rows.fits >= rows.swapped {
		return min(levelOf(sum, sum), warned)
	}
	return levelOf(sum, sum)
}
