package database

import (
	"context"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/regulation"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// Cache opens sources and caches their annotations. The zero value is ready to use. It is safe for concurrent use.
type Cache struct {
	// Memory limits the Cache's part of the process's budget, in bytes. A new registry empties such a Cache. If Memory
	// is 0, the databases hold the annotations, and all caches share them.
	Memory int64
	// Skipped, if not nil, is called for each invalid transcript that is read.
	Skipped func(error)

	mu       sync.Mutex // guards the fields below, which are used if Memory is set
	registry *genomedb.Registry
	parts    *memory.LRU[key]
}

// Source provides the annotations of one species and transcript collection.
type Source struct {
	// OnDemand means that a request may load otherfeatures later, which must not change what [Source.Named] finds.
	OnDemand bool

	*shared
	collection annotation.Collection
	details    Details
	recent     *recent
}

// Details selects the fields of a transcript that take extra work to read.
type Details struct {
	References bool // CCDS, RefSeq and the UniProt accessions
	Domains    bool
	Phenotype  bool
}

// include reports whether d has all that other has.
func (d Details) include(other Details) bool {
	return (d.References || !other.References) && (d.Domains || !other.Domains) && (d.Phenotype || !other.Phenotype)
}

// shared holds the databases of a species and their cache.
type shared struct {
	assembly *assembly.Assembly
	core     *genomedb.Database
	refseq   *genomedb.Database // refseq, known and funcgen may be nil
	known    *genomedb.Database
	funcgen  *regulation.Reader
	skipped  func(error)
	parts    *memory.LRU[key]
}

// recent holds what a Source has read last.
type recent struct {
	returns atomic.Bool // see [Source.ExpectReturns]

	sequence   atomic.Pointer[namedSequence]
	genes      recentGenes
	bases      partReader[string]
	regulatory partReader[*features[*annotation.Regulatory]]
	motifs     partReader[*features[featureRow]]
	fromVCF    partReader[*features[*annotation.Known]]
	vcfChunks  partReader[*features[vcfstore.Place]]
}

// namedSequence is a sequence with the name by which it was found.
type namedSequence struct {
	name string
	on   *assembly.Sequence // nil if the name is unknown
}

var (
	_ annotation.Source = (*Source)(nil)
	_ annotation.Names  = (*Source)(nil)
)

// Source returns a new source for a species of reg. RefSeq transcripts require the otherfeatures database. All sources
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

	return s.newSource(of, Details{References: true, Domains: true, Phenotype: true}), nil
}

func (s *shared) newSource(of annotation.Collection, d Details) *Source {
	r := &recent{}
	r.bases.init(s, s.core, bases, s.loadBases)
	r.regulatory.init(s, s.regulation(), regulatory, sorted(s.loadRegulatory))
	r.motifs.init(s, s.regulation(), motifs, sorted(s.loadMotifs))
	r.fromVCF.init(s, s.known, known, sorted(s.loadFromVCF))
	r.vcfChunks.init(s, s.known, knownChunks, sorted(s.loadChunks))

	// The places of chunks are not among these, because many of them are read as fast as one.
	r.bases.returns, r.fromVCF.returns = &r.returns, &r.returns
	r.regulatory.returns, r.motifs.returns = &r.returns, &r.returns

	return &Source{shared: s, collection: of, details: d, recent: r}
}

// ExpectReturns tells whether the calls will pass along the same sequences again and again, as they do for the sorted
// parts of a shuffled list. The source then caches what is asked for, although the calls advance in order.
func (s *Source) ExpectReturns(returns bool) { s.recent.returns.Store(returns) }

// Only returns a source whose transcripts may lack the details that d does not select. Those of [Source.Named] always
// have their References. The new source reads ahead independently of s.
func (s *Source) Only(d Details) *Source {
	only := s.newSource(s.collection, d)
	only.OnDemand = s.OnDemand
	return only
}

func (c *Cache) open(ctx context.Context, reg *genomedb.Registry, species *genomedb.Species) (*shared, error) {
	core, ok := species.Database("core")
	if !ok {
		return nil, genomedb.Refuse("There is no core database of species '%s'", species.Name)
	}
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return nil, err
	}

	s := &shared{assembly: a, core: core, skipped: c.Skipped, parts: c.partsOf(reg, core)}
	s.refseq, _ = species.Database("otherfeatures")
	s.known, _ = species.Database("variation")
	if db, ok := species.Database("funcgen"); ok {
		s.funcgen = &regulation.Reader{DB: db, Assembly: a}
	}
	return s, nil
}

// partsOf returns the cache of a species. The core database can hold the data of the species' other databases too,
// because a registry opens them all anew if one changes.
func (c *Cache) partsOf(reg *genomedb.Registry, core *genomedb.Database) *memory.LRU[key] {
	if c.Memory == 0 {
		return genomedb.CacheOf[key](core)
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if c.registry != reg {
		if c.parts != nil {
			c.parts.Clear()
		}
		c.registry, c.parts = reg, memory.New[key](c.Memory)
	}
	return c.parts
}

// sequence returns the sequence with a name, or nil.
func (s *Source) sequence(ctx context.Context, name string) (*assembly.Sequence, error) {
	last := s.recent.sequence.Load()
	if last != nil && last.name == name {
		return last.on, nil
	}

	on, err := s.assembly.Find(ctx, name, nil)
	if err != nil {
		return nil, err
	}
	s.recent.sequence.Store(&namedSequence{name, on})
	return on, nil
}
