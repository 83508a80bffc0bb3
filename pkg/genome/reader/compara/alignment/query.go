package alignment

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/cigar"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/compara"
)

// Query selects the part of an alignment that covers a slice of one species. It is not safe for concurrent use.
type Query struct {
	Registry *genomedb.Registry
	DB       *compara.DB
	Set      *Set
	Species  *genomedb.Species
	Slice    assembly.Slice
	Display  []string // production names of the species to keep; empty for all
	Mask     string   // "soft" or "hard" masks repeats

	parsed cigar.Line // buffer of parse
}

func (q *Query) shows(g *compara.Genome) bool {
	return len(q.Display) == 0 || slices.Contains(q.Display, g.Name)
}

// hit is a fragment that overlaps the queried slice.
type hit struct {
	fragment int64
	block    int64 // root_id if the method stores trees, otherwise genomic_align_block_id
	// The queried interval on the fragment's sequence.
	start, end int64
	strand     int
}

// pairwiseBatch is the number of pairwise blocks per SQL query. Other blocks are large and are read singly.
const pairwiseBatch = 128

// Each calls use for each block, cut to the slice and turned to its strand. No SQL query is open during the call.
// If there is no block, Each returns a [genomedb.Refusal].
func (q *Query) Each(ctx context.Context, use func(*Block) error) error {
	hits, err := q.hits(ctx)
	if err != nil {
		return err
	}

	size, found := 1, false
	if q.Set.Pairwise() {
		size = pairwiseBatch
	}

	for batch := range slices.Chunk(hits, size) {
		stored, err := q.load(ctx, batch)
		if err != nil {
			return err
		}
		for _, h := range batch {
			b, err := q.cut(stored[h.block], h)
			if b != nil && !found {
				found, err = true, q.checkDatabases(b)
			}
			if b != nil && err == nil {
				err = use(b)
			}
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
		}
	}

	if !found {
		return genomedb.Refuse("no alignment available for this region")
	}
	return nil
}

// hits searches the slice itself and the intervals that it borrows. Only top-level sequences are aligned, so a slice
// without hits is then mapped to the top level.
func (q *Query) hits(ctx context.Context) (hits []hit, err error) {
	genome := q.DB.GenomeOf(q.Species)
	if genome == nil {
		return nil, nil
	}
	a, err := q.assemblyOf(ctx, genome)
	if err != nil {
		return nil, err
	}
	segments, err := a.Resolve(ctx, q.Slice)
	for _, s := range segments {
		if hits, err = q.appendHits(ctx, hits, genome, s.To); err != nil {
			return nil, err
		}
	}
	if err != nil || len(hits) > 0 || q.Slice.On.System.Rank == 1 {
		return hits, err
	}
	parts, err := a.Convert(ctx, q.Slice, assembly.System{Name: "toplevel"})
	for _, p := range parts {
		if hits, err = q.appendHits(ctx, hits, genome, p.To); err != nil {
			return nil, err
		}
	}
	return hits, err
}

func (q *Query) appendHits(ctx context.Context, hits []hit, g *compara.Genome, s assembly.Slice) ([]hit, error) {
	// The subquery makes every engine use the index on dnafrag_id, set and start.
	const overlaps = ` WHERE a.dnafrag_id = (SELECT dnafrag_id FROM {dnafrag} WHERE genome_db_id = ? AND name = ?)
		AND a.method_link_species_set_id = ? AND a.dnafrag_start BETWEEN ? AND ? AND a.dnafrag_end >= ?`
	args := []any{g.ID, s.On.Name, q.Set.id, max(s.Start-q.Set.longest, 0), s.End, s.Start}

	query := `SELECT a.genomic_align_id, t.root_id FROM {genomic_align} a
		JOIN {genomic_align_tree} t ON t.node_id = a.node_id` + overlaps
	if !q.Set.storesTrees() {
		query = `SELECT a.genomic_align_id, a.genomic_align_block_id FROM {genomic_align} a
			JOIN {genomic_align_block} b ON b.genomic_align_block_id = a.genomic_align_block_id` + overlaps +
			` AND a.visible = 1 AND b.length >= ? ORDER BY a.dnafrag_start, a.dnafrag_end, a.genomic_align_id`
		var shortest int64
		if q.Set.Type == "CACTUS_DB" { // Ensembl omits this method's many tiny blocks
			shortest = s.Length() / 100
		}
		args = append(args, shortest)
	}

	h, known := hit{start: s.Start, end: s.End, strand: 1}, len(hits)
	if !s.Forward() {
		h.strand = -1
	}

	err := q.DB.Each(ctx, query, args, func(scan func(...any) error) error {
		err := scan(&h.fragment, &h.block)
		hits = append(hits, h)
		return err
	})

	if q.Set.storesTrees() { // the Perl server's order is random
		slices.SortFunc(hits[known:], func(a, b hit) int { return cmp.Compare(a.fragment, b.fragment) })
	}
	return hits, err
}
