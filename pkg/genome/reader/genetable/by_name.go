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
// It reads a gene again if its names are far apart, so its memory does not grow with the genes that it reads.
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
		if !hasGene && page.isFull(pages) {
			if err := page.read(ctx, pages, names.names, use); err != nil {
				return err
			}
			page = newNamedPage()
		}

		page.add(part.gene, part.transcripts)
		if r.WholeGenes && !isRead[part.gene] {
			isRead[part.gene] = true
			part.needsWhole = true
			page.add(part.gene, chosen.genes[part.gene])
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

// namedPage holds consecutive parts, and what must be read for them.
type namedPage struct {
	parts  []namedPart
	chosen *Choice

	transcripts int // about as many as are chosen
}

func newNamedPage() *namedPage { return &namedPage{chosen: &Choice{genes: map[int64][]int64{}}} }

// add chooses some transcripts of a gene, or the whole gene for nil.
func (p *namedPage) add(gene int64, transcripts []int64) {
	if transcripts == nil {
		p.chosen.add(gene, 0)
		p.transcripts += usualTranscripts
	}

	for _, key := range transcripts {
		p.chosen.add(gene, key)
		p.transcripts++
	}
}

// isFull lets a page grow as far as memory allows. Names are scattered over the tables, and reading many in the order
// of their keys is about twice as fast.
func (p *namedPage) isFull(l *loader) bool {
	const bareGenes = 5000 // the longest list that biomaRt sends; they take a few megabytes

	if l.Level == Genes {
		return p.chosen.Len() >= bareGenes
	}
	return p.transcripts >= usualTranscripts*l.size()
}

func (p *namedPage) read(ctx context.Context, l *loader, names []string, use func([]*Gene, []Named) error) error {
	if len(p.parts) == 0 {
		return nil
	}

	// Transcripts are loaded together, because [Sequences] keeps the models of only one load.
	atOnce := p.chosen.Len()
	if l.Level == Genes {
		atOnce = l.size()
	}

	byKey := make(map[int64]*Gene, p.chosen.Len())
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(p.chosen.genes)), atOnce) {
		genes, err := l.loadChosen(ctx, keys, p.chosen)
		if err != nil {
			return err
		}
		for _, g := range genes {
			byKey[g.key] = g
		}
	}

	for parts := range slices.Chunk(p.parts, l.size()) {
		if err := use(fill(parts, byKey, names)); err != nil {
			return err
		}
	}
	return nil
}

// fill returns the distinct genes of some parts, and the parts with them. It leaves out those that were not kept.
func fill(parts []namedPart, byKey map[int64]*Gene, names []string) (genes []*Gene, filled []Named) {
	isListed := make(map[int64]bool, len(parts))

	for _, part := range parts {
		g := byKey[part.gene]
		if g == nil {
			continue
		}
		if !isListed[g.key] {
			isListed[g.key] = true
			genes = append(genes, g)
		}

		named := Named{Name: names[part.name], Gene: g.with(part.transcripts)}
		if part.needsWhole {
			named.Whole = g
		}
		filled = append(filled, named)
	}
	return genes, filled
}

// with returns a gene with only some of its transcripts, or with all for nil.
func (g *Gene) with(keys []int64) *Gene {
	if keys == nil {
		return g
	}

	part := *g
	part.isPart = true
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
