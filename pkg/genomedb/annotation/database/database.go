package database

import (
	"cmp"
	"context"
	"sync"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/internal/vcfstore"
	"mirrornet/pkg/genomedb/memory"
	"mirrornet/pkg/genomedb/regulation"
)

// DefaultMemory holds about 100 million bases of the human genome with their genes.
const DefaultMemory = 512 << 20

// Cache caches annotations from the databases of one registry. The zero value is ready to use. It is safe for
// concurrent use.
type Cache struct {
	// Memory is the size limit in bytes. 0 means DefaultMemory.
	Memory int64
	// Skipped, if not nil, is called for each invalid transcript.
	Skipped func(error)

	mu         sync.Mutex
	registry   *genomedb.Registry
	assemblies assembly.Cache
	parts      *memory.LRU[key]
	species    map[*genomedb.Species]*shared
}

// Source provides the annotations of one species and transcript collection.
type Source struct {
	*shared
	collection annotation.Collection
}

// shared holds the state common to all sources of a species.
type shared struct {
	assembly *assembly.Assembly
	core     *genomedb.Database
	refseq   *genomedb.Database // refseq, known and funcgen may be nil
	known    *genomedb.Database
	funcgen  *regulation.Reader
	skipped  func(error)
	parts    *memory.LRU[key]
}

var (
	_ annotation.Source = (*Source)(nil)
	_ annotation.Names  = (*Source)(nil)
)

// Source returns the source for a species of reg. RefSeq transcripts require the otherfeatures database. All sources
// share the cache's memory.
func (c *Cache) Source(ctx context.Context, reg *genomedb.Registry, species *genomedb.Species,
	of annotation.Collection) (*Source, error) {
	s, err := c.open(ctx, reg, species)
	if err != nil {
		return nil, err
	}

	// A lost VCF file fails every request at its start, whatever the cache still holds.
	if vcfstore.Holds(s.known) {
		if err := vcfstore.Of(s.known, s.assembly).Check(ctx); err != nil {
			return nil, err
		}
	}
	return &Source{s, of}, nil
}

func (c *Cache) open(ctx context.Context, reg *genomedb.Registry, species *genomedb.Species) (*shared, error) {
	core, ok := species.Database("core")
	if !ok {
		return nil, genomedb.Refuse("There is no core database of species '%s'", species.Name)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.registry != reg {
		c.registry, c.species = reg, map[*genomedb.Species]*shared{}
		c.parts = memory.New[key](cmp.Or(c.Memory, DefaultMemory))
	}
	if s := c.species[species]; s != nil {
		return s, nil
	}
	a, err := c.assemblies.Of(ctx, reg, core)
	if err != nil {
		return nil, err
	}
	s := &shared{assembly: a, core: core, skipped: c.Skipped, parts: c.parts}
	s.refseq, _ = species.Database("otherfeatures")
	s.known, _ = species.Database("variation")
	if db, ok := species.Database("funcgen"); ok {
		s.funcgen = &regulation.Reader{DB: db, Assembly: a}
	}
	c.species[species] = s
	return s, nil
}
