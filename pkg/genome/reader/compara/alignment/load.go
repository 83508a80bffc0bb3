package alignment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// load returns the stored blocks of hits, by ID. The caller must not modify them.
func (q *Query) load(ctx context.Context, hits []hit) (map[int64]*Node, error) {
	if len(hits) > 1 {
		blocks, _, err := q.readBlocks(ctx, hits)
		return blocks, err
	}
	type key struct{ set, block int64 }
	id := hits[0].block
	return compara.Cached(ctx, q.DB, key{q.Set.id, id}, func(ctx context.Context) (map[int64]*Node, int64, error) {
		if !q.Set.storesTrees() {
			return q.readBlocks(ctx, hits)
		}
		root, size, err := q.readTree(ctx, id)
		return map[int64]*Node{id: root}, size, err
	})
}

// readFragments returns the fragments whose column has one of ids, by that ID, and their size in bytes.
func (q *Query) readFragments(ctx context.Context, column string, ids []int64) (map[int64][]Fragment, int64, error) {
	found, size := map[int64][]Fragment{}, int64(0)
	err := genomedb.EachOf(ctx, q.DB.Database, `SELECT a.`+column+`, a.genomic_align_id, d.genome_db_id, d.name,
		d.coord_system_name, a.dnafrag_start, a.dnafrag_end, a.dnafrag_strand, a.cigar_line
		FROM {genomic_align} a JOIN {dnafrag} d ON d.dnafrag_id = a.dnafrag_id WHERE a.`+column+` IN (%s)`, nil, ids,
		func(scan func(...any) error) error {
			var f Fragment
			var id, genome int64
			if err := scan(&id, &f.id, &genome, &f.Sequence, &f.system, &f.Start, &f.End, &f.Strand, &f.cigar); err != nil {
				return err
			}
			f.Genome = q.DB.Genome(genome)
			if f.Genome == nil {
				return fmt.Errorf("genomic_align %d: %s has no genome_db %d", f.id, q.DB.Name, genome)
			}
			found[id], size = append(found[id], f), size+384+int64(len(f.cigar))
			return nil
		})
	for _, list := range found { // ORDER BY would copy the CIGAR lines to a temporary table
		slices.SortFunc(list, func(a, b Fragment) int { return cmp.Compare(a.id, b.id) })
	}
	return found, size, err
}

func (q *Query) readTree(ctx context.Context, root int64) (*Node, int64, error) {
	var rows []phylo.Row[Row]
	var ids []int64
	err := q.DB.Each(ctx, `SELECT node_id, COALESCE(parent_id, 0), distance_to_parent FROM {genomic_align_tree}
		WHERE root_id = ?`, []any{root}, func(scan func(...any) error) error {
		var r phylo.Row[Row]
		err := scan(&r.ID, &r.Parent, &r.Length)
		rows, ids = append(rows, r), append(ids, r.ID)
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	fragments, size, err := q.readFragments(ctx, "node_id", ids)
	for i, r := range rows {
		rows[i].Data = Row{Fragments: fragments[r.ID], id: r.ID, length: r.Length}
	}
	return phylo.Build(rows, root), size, err
}

// readBlocks reads blocks that have no stored tree, and gives them the shape of the species tree.
func (q *Query) readBlocks(ctx context.Context, hits []hit) (map[int64]*Node, int64, error) {
	species, err := q.DB.SpeciesTreeOf(ctx, q.Set.id, "default")
	if err != nil {
		return nil, 0, err
	}

	blocks := map[int64]*Node{}
	for _, h := range hits {
		blocks[h.block] = nil
	}

	fragments, size, err := q.readFragments(ctx, "genomic_align_block_id", slices.Sorted(maps.Keys(blocks)))
	for id, list := range fragments {
		leaves := map[int64][]*Node{} // by genome
		for _, f := range list {
			leaves[f.Genome.ID] = append(leaves[f.Genome.ID], &Node{Data: Row{Fragments: []Fragment{f}}})
		}
		for _, own := range leaves {
			if row := &own[0].Data; len(own) == 1 { // several rows of one genome are named by their locations
				row.Name = row.Fragments[0].Genome.Name
			}
		}

		root := new(Node)
		if species.Root != nil {
			root = attachLeaves(species.Root, leaves)
		}
		for _, genome := range slices.Sorted(maps.Keys(leaves)) {
			root.Children = append(root.Children, leaves[genome]...)
		}
		blocks[id] = root
	}

	return blocks, size + 128*int64(len(species.Clades)), err
}

// attachLeaves copies a species tree without branch lengths, and moves each genome's leaves below its node.
func attachLeaves(clade *phylo.Node[*compara.Clade], leaves map[int64][]*Node) *Node {
	n := &Node{Data: Row{id: clade.Data.ID}}
	if g := clade.Data.Genome; g != nil {
		n.Children = leaves[g.ID]
		delete(leaves, g.ID)
	}
	for _, c := range clade.Children {
		n.Children = append(n.Children, attachLeaves(c, leaves))
	}
	return n
}
