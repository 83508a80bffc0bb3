package assembly

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Find returns the sequence with a name or synonym, or nil. A nil system matches any system, highest first.
//
// A name must match exactly, except that its version may be omitted: NC_000006 finds NC_000006.12, but NC_00 and
// NC_000006.1 do not. The Perl server matches any prefix, and so may return the wrong sequence. If the name is not
// found, Find tries its other [spellings]. An ambiguous name is an error.
func (a *Assembly) Find(ctx context.Context, name string, system *CoordSystem) (*Sequence, error) {
	return a.index.named(ctx, name, system)
}

// named is find with a cache.
func (ix *sequenceIndex) named(ctx context.Context, name string, system *CoordSystem) (*Sequence, error) {
	if name == "" || len(name) > longestName {
		return nil, nil
	}

	cached, ok := ix.byName.Lookup(nameKey{ix, name, system})
	if ok {
		return cached.(*Sequence), nil
	}

	listed := ix.table.Get(ctx).named(name, system)
	if listed != nil {
		return listed, nil
	}

	s, err := ix.find(ctx, name, system)
	if err != nil {
		return nil, err
	}

	// name may be part of a long URL, which the cache must not retain.
	ix.byName.Add(nameKey{ix, strings.Clone(name), system}, s, int64(len(name))+s.size())
	return s, nil
}

// nameKey is the cache key of Find.
type nameKey struct {
	index  *sequenceIndex
	name   string
	system *CoordSystem
}

func (ix *sequenceIndex) find(ctx context.Context, name string, system *CoordSystem) (*Sequence, error) {
	all := spellings(name)
	chromosome, isAccession := refseq.In(ix.db.MetaFirst("assembly.default"), name)
	if isAccession && chromosome.Is(name) {
		// If the database has the accession, it decides which version is right.
		stem, _, _ := strings.Cut(name, ".")
		own, err := ix.unversioned(ctx, stem, system)
		if err != nil {
			return nil, err
		}
		if len(own) == 0 {
			all = append(all, spellings(chromosome.Name)...)
		}
	}

	for _, match := range []func(context.Context, string, *CoordSystem) ([]hit, error){ix.exact, ix.unversioned} {
		for _, spelling := range all {
			hits, err := match(ctx, spelling, system)
			if err != nil {
				return nil, err
			}
			if s, err := best(name, hits); s != nil || err != nil {
				return s, err
			}
		}
	}
	return nil, nil
}

// longestName is the width of the databases' columns for names and synonyms.
const longestName = 255

// mitochondria are the names that databases and people use for the
// mitochondrial genome.
var mitochondria = []string{"MT", "M", "chrM", "chrMT", "Mito", "MtDNA", "mitochondrion", "mitochondrion_genome"}

// accessioned matches UCSC names that contain a versioned accession: chrUn_KI270742v1, chr6_GL000250v2_alt.
var accessioned = regexp.MustCompile(`(?i)^chr[0-9a-z]+_([a-z]+[0-9]+)v([0-9]+)(?:_alt|_fix|_random)?$`)

// spellings returns the variants of a name in lookup order: the name itself, the name with UCSC's "chr" removed or
// added, other names of the mitochondrial genome, and the accession in a UCSC name.
func spellings(name string) []string {
	all := []string{name}
	bare := name
	if len(name) > 3 && strings.EqualFold(name[:3], "chr") {
		bare = name[3:]
		all = append(all, bare)
	} else {
		all = append(all, "chr"+name)
	}
	if slices.ContainsFunc(mitochondria, func(m string) bool { return sameName(m, bare) }) {
		all = append(all, mitochondria...)
	}
	if m := accessioned.FindStringSubmatch(name); m != nil {
		all = append(all, m[1]+"."+m[2])
	}
	return all
}

// sameName compares names, ignoring ASCII case. Unlike MariaDB's collation, it does not ignore accents or trailing
// spaces.
func sameName(a, b string) bool {
	return strings.EqualFold(a, b) && sqltext.FoldASCII(a) == sqltext.FoldASCII(b) // the first test copies nothing
}

// hit is a sequence and the name or synonym by which it was found.
type hit struct {
	*Sequence
	by string
}

const (
	byName    = "SELECT s.seq_region_id, s.name, s.length, s.coord_system_id, s.name FROM {seq_region} s WHERE "
	bySynonym = `SELECT s.seq_region_id, s.name, s.length, s.coord_system_id, y.synonym
		FROM {seq_region_synonym} y JOIN {seq_region} s ON s.seq_region_id = y.seq_region_id WHERE `
)

// exact finds sequences by exact name and falls back to synonyms.
func (ix *sequenceIndex) exact(ctx context.Context, name string, system *CoordSystem) ([]hit, error) {
	same := func(by string) bool { return sameName(by, name) }
	hits, err := ix.hits(ctx, byName+"s.name = ?", system, same, name)

	// Between two names of one coordinate system, the typed case wins.
	typed := slices.IndexFunc(hits, func(h hit) bool { return h.by == name && h.System == hits[0].System })
	if typed >= 0 {
		hits = slices.DeleteFunc(hits, func(h hit) bool { return h.by != name })
	}

	if err != nil || len(hits) > 0 || !ix.db.HasTable("seq_region_synonym") {
		return hits, err
	}
	return ix.hits(ctx, bySynonym+"y.synonym = ?", system, same, name)
}

// unversioned finds sequences named name.N, where N is a number, and falls back to synonyms.
func (ix *sequenceIndex) unversioned(ctx context.Context, name string, system *CoordSystem) ([]hit, error) {
	same := func(by string) bool {
		if len(by) < len(name)+2 || by[len(name)] != '.' || !sameName(by[:len(name)], name) {
			return false
		}
		return strings.Trim(by[len(name)+1:], "0123456789") == ""
	}
	// Unlike LIKE, a range uses the index under any collation, and "/" always sorts right after ".". An assembly may
	// have a million sequences named scaffold.N.
	first, after := name+".", name+"/"
	hits, err := ix.hits(ctx, byName+"s.name >= ? AND s.name < ?", system, same, first, after)
	if err != nil || len(hits) > 0 || !ix.db.HasTable("seq_region_synonym") {
		return hits, err
	}
	return ix.hits(ctx, bySynonym+"y.synonym >= ? AND y.synonym < ?", system, same, first, after)
}

// maxHits limits the rows read for one name. Two rows prove ambiguity, but a name may also occur in several coordinate
// systems.
const maxHits = 100

// hits returns the sequences with a matching name or synonym, highest coordinate system first.
func (ix *sequenceIndex) hits(ctx context.Context, text string, system *CoordSystem, fits func(by string) bool,
	args ...any) ([]hit, error) {
	if system != nil {
		text += " AND s.coord_system_id + 0 = ?" // the sum keeps the planner from reading the whole system
		args = append(args, system.ID)
	}
	var out []hit
	err := ix.db.Each(ctx, text+" LIMIT ?", append(args, maxHits), func(scan func(...any) error) error {
		var s Sequence
		var id int64
		var by string
		if err := scan(&s.ID, &s.Name, &s.Length, &id, &by); err != nil {
			return err
		}
		s.System = ix.systems.byID[id]
		if s.System != nil && fits(by) {
			out = append(out, hit{ix.remember(&s), by})
		}
		return nil
	})
	slices.SortStableFunc(out, func(x, y hit) int { return int(x.System.Rank - y.System.Rank) })
	return out, err
}

// best returns the hit in the highest coordinate system, or nil. If that system has two hits, the error names both.
func best(name string, hits []hit) (*Sequence, error) {
	if len(hits) == 0 {
		return nil, nil
	}
	first := hits[0]
	for _, h := range hits[1:] {
		if h.System == first.System && h.ID != first.ID {
			return nil, genomedb.Refuse("The name %s fits several sequences, such as %s and %s. Write the whole name "+
				"of one", name, first.title(), h.title())
		}
	}
	return first.Sequence, nil
}

// title returns the sequence's name and the synonym that matched.
func (h hit) title() string {
	if h.by == h.Name {
		return h.Name
	}
	return h.Name + " (" + h.by + ")"
}
