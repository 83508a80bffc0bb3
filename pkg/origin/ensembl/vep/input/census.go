package input

import (
	"cmp"
	"sync"

	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Counts is what some lines say about their assembly.
type Counts struct {
	parts  [2]tallies
	placed int    // variants with a position on a chromosome
	named  int    // IDs and names on transcripts
	claim  string // see [Claims.against]
}

// Add counts the variants of a line.
func (c *Counts) Add(all []*variant.Variant, claims Claims) {
	for _, v := range all {
		if !dependsOnAssembly(v) {
			c.named++
			continue
		}

		part := partOf(v)
		c.parts[part].add(v.Evidence)
		if part == chromosomes {
			c.placed++
			c.claim = cmp.Or(c.claim, claims.against(part))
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
	c.counts.claim = cmp.Or(c.counts.claim, more.claim)
}

// Adopt takes the counts of an earlier pass over the whole input, and returns its verdict.
func (c *Census) Adopt(whole *Census) Verdict {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.counts, c.data = whole.counts, whole.data
	c.isComplete = true
	return verdictOf(c.counts.parts)
}

// OtherAssembly returns a sentence if the input is of another assembly, and otherwise "".
func (c *Census) OtherAssembly() string {
	c.mu.Lock()
	defer c.mu.Unlock()

	// A few wrong positions among IDs get their errors, but the IDs hold on every assembly.
	if c.counts.placed < c.counts.named {
		return ""
	}

	switch c.counts.parts[chromosomes].finding() {
	case confirmed:
		return ""
	case ofOtherAssembly:
		return cmp.Or(c.counts.claim, allelesDoubt(c.data, chromosomes))
	}
	return c.counts.claim
}
