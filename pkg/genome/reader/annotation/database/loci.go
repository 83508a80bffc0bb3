package database

// This file finds where the transcripts of names lie, for many names at once.

import (
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
)

// Locus is where the transcripts of a name begin.
type Locus struct {
	Sequence string
	Start    int64
}

// Locate looks up distinct names in bulk, which spares [Source.Named] most of its queries for them. It returns the first
// locus of each that it finds. It leaves any error to Named, where that concerns only the name at fault.
func (s *Source) Locate(ctx context.Context, names []string) map[string]Locus {
	located := make(map[string]Locus, len(names))
	note := func(name string, loci []placed) {
		if len(loci) > 0 {
			located[name] = Locus{loci[0].sequence, loci[0].start}
		}
	}

	uncached := map[*genomedb.Database][]string{}
	for _, name := range names {
		db := s.databasesFor(name)[0]
		if s.prefersMANEPartner(name) {
			db = s.core
		}

		loci, isCached := s.parts.Lookup(nameKey(db, name))
		if isCached {
			note(name, loci.([]placed))
		} else if mayBeName(name) {
			uncached[db] = append(uncached[db], name)
		}
	}

	for db, names := range uncached {
		found, _ := s.find(ctx, db, names)
		for name, loci := range found {
			s.parts.Add(nameKey(db, name), loci, sizeOfLoci(name, loci))
			note(name, loci)
		}
	}
	return located
}

func mayBeName(name string) bool { return name != "" && len(name) <= 255 }

func nameKey(db *genomedb.Database, name string) key {
	return key{db: db, kind: names, text: strings.Clone(name)} // name may be part of a long request
}

func sizeOfLoci(name string, loci []placed) int64 {
	size := 100 + len(name)
	for _, locus := range loci {
		size += 100 + 40*len(locus.ids)
	}
	return int64(size)
}

// find resolves names in one database. An unknown name gets no loci. After an error, it returns the names so far.
func (s *shared) find(ctx context.Context, db *genomedb.Database, names []string) (map[string][]placed, error) {
	r := &feature.Reader{DB: db, Assembly: s.assembly}
	found, err := s.findByID(ctx, r, names)
	if err != nil || len(found) == len(names) {
		return found, err
	}

	rest := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return found[name] != nil })
	genes, err := r.GenesByID(ctx, rest)
	if err != nil {
		return found, err
	}

	for _, name := range rest {
		var loci []placed
		if g := genes[name]; g != nil {
			loci, err = s.ofGeneID(ctx, r, name, g)
		} else {
			loci, err = s.findByXref(ctx, r, name)
		}

		if err != nil {
			return found, err
		}
		found[name] = loci
	}
	return found, nil
}

// findByID resolves those names that are IDs of transcripts or proteins.
func (s *shared) findByID(ctx context.Context, r *feature.Reader, names []string) (map[string][]placed, error) {
	open := make(map[string]string, len(names)) // the ID of each name that is not found yet
	for _, name := range names {
		id, err := s.newest(ctx, r.DB, name)
		if err != nil {
			return nil, err
		}
		open[name] = id
	}

	transcripts, err := r.BareTranscriptsByID(ctx, slices.Sorted(maps.Values(open)))
	if err != nil {
		return nil, err
	}

	found := make(map[string][]placed, len(names))
	for name, id := range open {
		if t := transcripts[id]; t != nil {
			found[name] = []placed{placeAll(t)}
			delete(open, name)
		}
	}
	if len(open) == 0 {
		return found, nil
	}

	proteins, err := r.ProteinsByID(ctx, slices.Sorted(maps.Values(open)))
	if err != nil {
		return found, err
	}
	for name, id := range open {
		if p, ok := proteins[id]; ok {
			found[name] = []placed{placeAll(p.Transcript)}
		}
	}
	return found, nil
}

// findByXref resolves a name as a cross-reference of transcripts or proteins, or else as a gene's symbol.
func (s *shared) findByXref(ctx context.Context, r *feature.Reader, name string) ([]placed, error) {
	for _, look := range []struct{ object, databases string }{
		{"Transcript", "'RefSeq_mRNA', 'RefSeq_mRNA_predicted', 'RefSeq_ncRNA', 'RefSeq_ncRNA_predicted'"},
		{"Translation", "'RefSeq_peptide', 'RefSeq_peptide_predicted', 'Uniprot/SWISSPROT'"},
	} {
		ids, err := s.byXref(ctx, r.DB, name, look.object, look.databases)
		if err != nil {
			return nil, err
		}
		if len(ids) > 0 {
			return s.byIDs(ctx, r, ids)
		}
	}

	g, err := s.bySymbol(ctx, r, name)
	if g == nil || err != nil {
		return nil, err
	}
	return s.ofSymbol(ctx, r, g)
}
