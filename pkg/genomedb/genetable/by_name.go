package genetable

import (
	"cmp"
	"context"
	"maps"
	"slices"
)

// nameHit is a transcript that has a name of a [Choice], or a whole gene if transcript is 0.
type nameHit struct {
	name             int // an index of Choice.names
	gene, transcript int64
}

// compareNames orders names as MySQL does. It compares letters in upper case, so they all come before "_".
func compareNames(a, b string) int {
	upper := func(c byte) byte {
		if 'a' <= c && c <= 'z' {
			return c - ('a' - 'A')
		}
		return c
	}

	for i := range min(len(a), len(b)) {
		if order := cmp.Compare(upper(a[i]), upper(b[i])); order != 0 {
			return order
		}
	}
	return cmp.Compare(len(a), len(b))
}

// Named is the part of a gene that has one name.
type Named struct {
	Name string // with its ASCII letters in lower case
	Gene *Gene  // with only the transcripts that have the name

	// Whole has all the gene's chosen transcripts. It is set at the gene's first name, if [Reader.WholeGenes] is.
	Whole *Gene
}

// PagesByName is like [Reader.Pages], but follows the alphabetical order of the names for which [Choose] has returned
// names. A gene has a part for each of its names. genes are the distinct genes of a page's parts.
//
// It reads a gene again for each page that has one of its names, and so needs no more memory than Pages.
func (r Reader) PagesByName(ctx context.Context, names, chosen *Choice,
	use func(genes []*Gene, parts []Named) error) error {
	pages, err := r.loader(ctx)
	if err != nil {
		return err
	}

	chosen = cmp.Or(chosen, names)
	page := newNamedPage()
	isRead := map[int64]bool{} // the genes whose Whole is on some page

	for rest := names.hits; len(rest) > 0; {
		var part namedPart
		part, rest = nextPart(rest, chosen)
		if part.isEmpty {
			continue
		}

		_, hasGene := page.chosen.genes[part.gene]
		if !hasGene && page.chosen.Len() == pages.size() {
			if err := page.read(ctx, pages, names.names, use); err != nil {
				return err
			}
			page = newNamedPage()
		}

		page.chosen.addAll(part.gene, part.transcripts)
		if r.WholeGenes && !isRead[part.gene] {
			isRead[part.gene] = true
			part.needsWhole = true
			page.chosen.addAll(part.gene, chosen.genes[part.gene])
		}
		page.parts = append(page.parts, part)
	}
	return page.read(ctx, pages, names.names, use)
}

// namedPart is a [Named] that is not read yet.
type namedPart struct {
	name        int
	gene        int64
	transcripts []int64 // sorted; nil for all

	isEmpty    bool // nothing of it is chosen
	needsWhole bool
}

// nextPart returns what is chosen of the first hits that share their name and gene, and the hits after them.
func nextPart(hits []nameHit, chosen *Choice) (part namedPart, rest []nameHit) {
	first := hits[0]
	allowed, isChosen := chosen.genes[first.gene]
	part = namedPart{name: first.name, gene: first.gene}

	for len(hits) > 0 && hits[0].name == first.name && hits[0].gene == first.gene {
		if allowed == nil || hasKey(allowed, hits[0].transcript) {
			part.transcripts = append(part.transcripts, hits[0].transcript)
		}
		hits = hits[1:]
	}

	isWhole := first.transcript == 0
	if isWhole {
		part.transcripts = allowed
	}
	part.isEmpty = !isChosen || (!isWhole && part.transcripts == nil)
	return part, hits
}

// addAll adds some transcripts of a gene, or the whole gene for nil.
func (c *Choice) addAll(gene int64, transcripts []int64) {
	if transcripts == nil {
		c.add(gene, 0)
	}
	for _, key := range transcripts {
		c.add(gene, key)
	}
}

// namedPage holds consecutive parts, and what must be read for them.
type namedPage struct {
	parts  []namedPart
	chosen *Choice
}

func newNamedPage() *namedPage { return &namedPage{chosen: &Choice{genes: map[int64][]int64{}}} }

func (p *namedPage) read(ctx context.Context, l *loader, names []string, use func([]*Gene, []Named) error) error {
	if len(p.parts) == 0 {
		return nil
	}

	genes, err := l.loadChosen(ctx, slices.Sorted(maps.Keys(p.chosen.genes)), p.chosen)
	if err != nil {
		return err
	}

	parts := make([]Named, 0, len(p.parts))
	for _, part := range p.parts {
		at, isKept := slices.BinarySearchFunc(genes, part.gene, func(g *Gene, key int64) int {
			return cmp.Compare(g.key, key)
		})
		if !isKept {
			continue
		}

		named := Named{Name: names[part.name], Gene: genes[at].with(part.transcripts)}
		if part.needsWhole {
			named.Whole = genes[at]
		}
		parts = append(parts, named)
	}
	return use(genes, parts)
}

// with returns a gene with only some of its transcripts, or with all for nil.
func (g *Gene) with(keys []int64) *Gene {
	if keys == nil {
		return g
	}

	part := *g
	part.transcripts = make([]*Transcript, 0, len(keys))
	for _, key := range keys {
		at, found := slices.BinarySearchFunc(g.transcripts, key, func(t *Transcript, key int64) int {
			return cmp.Compare(t.key, key)
		})
		if found {
			part.transcripts = append(part.transcripts, g.transcripts[at])
		}
	}
	return &part
}
