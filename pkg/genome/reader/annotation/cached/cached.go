// Package cached implements [annotation.Source] with caches of Ensembl's Variant Effect Predictor (VEP).
package cached

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/fasta"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/vepcache"
)

// Folders holds an origin's VEP caches and their FASTA file.
type Folders struct {
	all   []*vepcache.Cache
	bases *fasta.File // if nil, bases come from the database
}

// Open opens all caches in folder and up to two levels below it.
func Open(folder string, o vepcache.Options) (*Folders, error) {
	found, err := vepcache.Find(folder)
	if err != nil {
		return nil, err
	}
	f := &Folders{}
	for _, folder := range found {
		c, err := vepcache.Open(folder, o)
		if err != nil {
			return nil, err
		}
		f.all = append(f.all, c)
	}
	return f, nil
}

// ReadFASTA uses a FASTA file for the bases of the sequences that it contains. If log is not nil, it receives progress
// messages while an index is built.
func (f *Folders) ReadFASTA(name string, log func(string)) (err error) {
	f.bases, err = fasta.Open(name, log)
	return err
}

// Fit keeps only the caches whose species and assembly are in the registry. Among several releases it prefers the
// database's release, then the newest. It returns the caches in use and the reasons for ignoring the others. It fails
// if no cache remains.
func (f *Folders) Fit(reg *genomedb.Registry) (used []vepcache.Info, others []error, err error) {
	rank := map[*vepcache.Cache]int{}
	for _, c := range f.all {
		i := c.Info()
		core, err := coreOf(reg, i)
		if err != nil {
			others = append(others, err)
			continue
		}

		rank[c], _ = strconv.Atoi(i.Release)
		if i.Release == core.ReleaseName() {
			rank[c] = 1 << 30
		}
	}
	f.all = slices.DeleteFunc(f.all, func(c *vepcache.Cache) bool { _, fits := rank[c]; return !fits })
	slices.SortStableFunc(f.all, func(a, b *vepcache.Cache) int { return cmp.Compare(rank[b], rank[a]) })
	seen := map[string]string{}
	f.all = slices.DeleteFunc(f.all, func(c *vepcache.Cache) bool {
		i := c.Info()
		which := strings.ToLower(i.Species) + string(i.Kind)
		better, taken := seen[which]
		if taken {
			others = append(others, fmt.Errorf("%s is left for %s", i.Folder, better))
			return true
		}
		seen[which] = i.Folder
		used = append(used, i)
		return false
	})
	if len(used) == 0 {
		return nil, nil, errors.Join(others...)
	}
	return used, others, nil
}

// coreOf returns the core database that matches a cache's species and assembly.
func coreOf(reg *genomedb.Registry, i vepcache.Info) (*genomedb.Database, error) {
	s, ok := reg.Resolve(i.Species)
	if !ok {
		return nil, fmt.Errorf("%s is a VEP cache of %s, but that species has no database", i.Folder, i.Species)
	}
	core, ok := s.Database("core")
	if !ok {
		return nil, fmt.Errorf("%s is a VEP cache of %s, but that species has no core database", i.Folder, i.Species)
	}
	if assembly := core.MetaFirst("assembly.default"); !strings.EqualFold(assembly, i.Assembly) {
		return nil, fmt.Errorf("%s is a VEP cache for the assembly %s, and the database has %s: download the cache "+
			"for the database's assembly", i.Folder, i.Assembly, assembly)
	}
	return core, nil
}

// Bases has the semantics of the Bases method of [annotation.Source].
type Bases func(ctx context.Context, sequence string, start, end int) (string, error)

// Source returns the cache for a species, assembly and collection, with bases as its fallback for sequence. A merged
// cache serves all collections. ok is false if the caller should use the databases: the species has no cache, or
// Ensembl transcripts were requested and no cache has them.
func (f *Folders) Source(species, assembly string, of annotation.Collection, bases Bases) (s *Source, ok bool,
	err error) {
	if f == nil {
		return nil, false, nil
	}
	kind := [...]vepcache.Kind{annotation.Ensembl: vepcache.Ensembl, annotation.RefSeq: vepcache.RefSeq,
		annotation.Merged: vepcache.Merged}[of]
	for _, c := range f.all {
		i := c.Info()
		if !strings.EqualFold(i.Species, species) || !strings.EqualFold(i.Assembly, assembly) {
			continue
		}
		ok = true
		if i.Kind == kind {
			return &Source{cache: c, file: f.bases, bases: bases}, true, nil
		}
		if i.Kind == vepcache.Merged {
			s = &Source{cache: c, only: map[annotation.Collection]string{annotation.Ensembl: "Ensembl",
				annotation.RefSeq: "RefSeq"}[of], file: f.bases, bases: bases}
		}
	}
	if s != nil || !ok || of == annotation.Ensembl {
		return s, s != nil, nil
	}
	return nil, true, genomedb.Refuse("This server has no VEP cache of %s with the requested transcripts", species)
}

// Source implements [annotation.Source] for one cache.
type Source struct {
	cache *vepcache.Cache
	only  string      // the collection to select from a merged cache; empty for all
	file  *fasta.File // may be nil
	bases Bases       // fallback for sequences missing from file
}

var _ annotation.Source = (*Source)(nil)

// Has reports whether the cache covers a sequence.
func (s *Source) Has(sequence string) bool { return s.cache.Has(sequence) }

// Holds is [vepcache.Cache.Holds].
func (s *Source) Holds(ctx context.Context, part vepcache.Part, sequence string) (bool, error) {
	return s.cache.Holds(ctx, part, sequence)
}

// Missing is [vepcache.Cache.Missing].
func (s *Source) Missing(ctx context.Context, part vepcache.Part, sequence string, start,
	end int) ([]effect.Range, error) {
	return s.cache.Missing(ctx, part, sequence, start, end)
}

func (s *Source) Transcripts(ctx context.Context, sequence string, start, end int) ([]*annotation.Transcript, error) {
	list, err := s.cache.Transcripts(ctx, sequence, start, end)
	return s.wanted(list), err
}

// wanted filters the transcripts of a merged cache down to one collection.
func (s *Source) wanted(list []*annotation.Transcript) []*annotation.Transcript {
	if s.only == "" {
		return list
	}
	var own []*annotation.Transcript
	for _, t := range list {
		if t.Collection == s.only {
			one := *t
			one.Collection = ""
			own = append(own, &one)
		}
	}
	return own
}

func (s *Source) Regulatory(ctx context.Context, sequence string, start, end int) ([]*annotation.Regulatory, error) {
	return s.cache.Regulatory(ctx, sequence, start, end)
}

func (s *Source) Motifs(ctx context.Context, sequence string, start, end int) ([]*annotation.Motif, error) {
	return s.cache.Motifs(ctx, sequence, start, end)
}

func (s *Source) Known(ctx context.Context, sequence string, start, end int) ([]annotation.Known, error) {
	return s.cache.Known(ctx, sequence, start, end)
}

func (s *Source) Bases(ctx context.Context, sequence string, start, end int) (string, error) {
	if s.file == nil {
		return s.bases(ctx, sequence, start, end)
	}
	if _, ok := s.file.Length(sequence); !ok {
		return s.bases(ctx, sequence, start, end)
	}
	if end < start {
		return "", nil
	}
	part, err := s.file.Stretch(sequence, start, end)
	before := min(part.Start, end+1) - start
	behind := end - start + 1 - before - len(part.Seq)
	return strings.Repeat("N", before) + part.Seq + strings.Repeat("N", behind), err
}

// Info describes the source's cache.
func (s *Source) Info() vepcache.Info { return s.cache.Info() }
