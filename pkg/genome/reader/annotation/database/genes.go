package database

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genestore"
)

// geneSet selects the genes of a database in one form.
type geneSet struct {
	db      *genomedb.Database // may be nil
	merged  bool               // the transcripts name their Collection
	details Details
}

// gene is a gene that is ready for use.
type gene struct {
	*genestore.Gene
	details Details
	omitted []*Omitted
	size    int64 // in bytes
}

// keyOf returns the cache key of a gene of an index.
func (set geneSet) keyOf(ix *genestore.Index, number int) key {
	k := key{db: set.db, kind: plainGenes, number: ix.ID(number), details: set.details, stored: ix.Stored()}
	if !k.stored {
		k.sequence = ix.At.On.ID
	}
	if set.merged {
		k.kind = mergedGenes
	}
	return k
}

// genes returns the genes that overlap an interval, sorted by start and primary key.
func (s *Source) genes(ctx context.Context, set geneSet, sequence string, start, end int) ([]*gene, error) {
	if set.db == nil {
		return nil, nil
	}
	on, err := s.sequence(ctx, sequence)
	if on == nil || err != nil {
		return nil, err
	}

	var found []*gene
	for from, to := clip(on, start, end); from <= to; {
		ix, err := s.geneIndex(ctx, set.db, on, from)
		if err != nil {
			return nil, err
		}

		numbers := ix.AppendOverlapping(nil, from, min(to, ix.At.End))
		for i := range numbers {
			g, err := s.gene(ctx, set, ix, numbers[i:])
			if err != nil {
				return nil, err
			}
			found = append(found, g)
		}
		from = ix.At.End + 1
	}

	// A gene is found twice if it is in two indexes, or on both sides of the origin.
	slices.SortFunc(found, func(a, b *gene) int {
		return cmp.Or(cmp.Compare(a.GeneRange.Start, b.GeneRange.Start), cmp.Compare(a.Key, b.Key))
	})
	return slices.CompactFunc(found, func(a, b *gene) bool { return a.Key == b.Key }), nil
}

func (s *shared) geneReader(db *genomedb.Database) *genestore.Reader {
	return &genestore.Reader{DB: db, Assembly: s.assembly, RefSeq: db == s.refseq}
}

// geneIndex returns an index that covers a position. It prefers the stored one.
func (s *shared) geneIndex(ctx context.Context, db *genomedb.Database, on *assembly.Sequence,
	position int64) (*genestore.Index, error) {
	stored, err := s.storedIndex(ctx, db, on)
	if stored != nil || err != nil {
		return stored, err
	}

	start := genestore.IndexInterval(on, position).Start
	queried, err := s.parts.Get(ctx, key{db: db, kind: queriedIndexes, sequence: on.ID, number: start},
		func(ctx context.Context) (any, int64, error) {
			return sizedIndex(s.geneReader(db).QueryIndex(ctx, on, position))
		})
	if err != nil {
		return nil, err
	}
	return queried.(*genestore.Index), nil
}

// storedIndex returns the stored index of a sequence, or nil.
func (s *shared) storedIndex(ctx context.Context, db *genomedb.Database, on *assembly.Sequence) (*genestore.Index,
	error) {
	k := key{db: db, kind: storedIndexes, sequence: on.ID}
	if cached, ok := s.parts.Lookup(k); ok {
		return cached.(*genestore.Index), nil
	}

	listed, known := s.geneReader(db).ListedIndex(ctx, on)
	if known {
		return listed, nil
	}

	read, err := s.parts.Get(ctx, k, func(ctx context.Context) (any, int64, error) {
		return sizedIndex(s.geneReader(db).StoredIndex(ctx, on))
	})
	if err != nil {
		return nil, err
	}
	return read.(*genestore.Index), nil
}

func sizedIndex(ix *genestore.Index, err error) (*genestore.Index, int64, error) {
	if ix == nil {
		return nil, 0, err
	}
	return ix, ix.Size(), err
}

// gene returns the first of the wanted genes of an index. If it must be read, the following ones are read with it.
func (s *Source) gene(ctx context.Context, set geneSet, ix *genestore.Index, wanted []int) (*gene, error) {
	k := set.keyOf(ix, wanted[0])
	if g := s.recent.genes.get(k); g != nil {
		return g, nil
	}
	if cached, ok := s.parts.Lookup(k); ok {
		return cached.(*gene), nil
	}

	b := s.planBatch(set, ix, wanted)
	if b.passing {
		return s.readBatch(ctx, b)
	}

	read, err := s.parts.Get(ctx, k, func(ctx context.Context) (any, int64, error) {
		g, err := s.readBatch(ctx, b)
		if err != nil {
			return nil, 0, err
		}
		return g, g.size, nil
	})
	if err != nil {
		return nil, err
	}
	return read.(*gene), nil
}

const (
	// maxBatch limits the genes that are read at once.
	maxBatch = 32
	// maxSkipped is how many genes a source may pass over and still advance in order. An exome has no variants in most
	// non-coding genes.
	maxSkipped = 3
	// cachedInOrder is how many genes a source reads in order before it stops caching them.
	cachedInOrder = 1024
)

// geneBatch holds genes of an index that are read together.
type geneBatch struct {
	set     geneSet
	index   *genestore.Index
	numbers []int
	passing bool // they are not cached
}

// planBatch chooses the genes to read with the first wanted one: the other wanted ones, and some after them if the
// source advances in order. The longer it has done so, the further it reads ahead.
func (s *Source) planBatch(set geneSet, ix *genestore.Index, wanted []int) geneBatch {
	first, end := ix.Reach()

	inOrder, passesOnce := false, !s.recent.returns.Load()
	for number := max(wanted[0]-1-maxSkipped, first); passesOnce && number < wanted[0]; number++ {
		inOrder = inOrder || s.recent.genes.has(set.keyOf(ix, number))
	}

	candidates := slices.Clone(wanted[:min(len(wanted), maxBatch)])
	readInOrder := int(s.recent.genes.readInOrder.Load())
	if inOrder {
		next := candidates[len(candidates)-1] + 1
		for number := next; number < min(next+readInOrder/4, end) && len(candidates) < maxBatch; number++ {
			candidates = append(candidates, number)
		}
	}

	b := geneBatch{set: set, index: ix, numbers: []int{wanted[0]}, passing: inOrder && readInOrder >= cachedInOrder}
	for _, number := range candidates[1:] {
		k := set.keyOf(ix, number)
		_, cached := s.parts.Lookup(k)
		if !cached && s.recent.genes.get(k) == nil {
			b.numbers = append(b.numbers, number)
		}
	}

	if inOrder {
		s.recent.genes.readInOrder.Add(int64(len(b.numbers)))
	}
	return b
}

// readBatch reads and keeps a batch, and returns its first gene.
func (s *Source) readBatch(ctx context.Context, b geneBatch) (*gene, error) {
	details := genestore.Details{References: b.set.details.References, Domains: b.set.details.Domains}
	models, err := s.geneReader(b.set.db).Genes(ctx, b.index, b.numbers, details)

	// A faulty gene that is only read ahead must not fail this request.
	if err != nil && len(b.numbers) > 1 && !errors.Is(err, genomedb.ErrUnavailable) {
		b.numbers = b.numbers[:1]
		return s.readBatch(ctx, b)
	}
	if err != nil {
		return nil, err
	}

	genes, err := s.describe(ctx, b.set, models)
	if err != nil {
		return nil, err
	}

	keys := make([]key, len(genes))
	for i, g := range genes {
		keys[i] = b.set.keyOf(b.index, b.numbers[i])
		if !b.passing {
			s.parts.Add(keys[i], g, g.size)
		}
	}
	s.recent.genes.add(keys, genes)
	return genes[0], nil
}
