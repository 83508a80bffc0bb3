package genetree

import (
	"context"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// Tree returns the whole tree.
func (e *Entry) Tree(ctx context.Context, db *compara.DB) (Tree, error) {
	type key int64
	root, err := compara.Cached(ctx, db, key(e.root), func(ctx context.Context) (*Node, int64, error) {
		return e.read(ctx, db)
	})
	return Tree{Entry: *e, Root: root, whole: root}, err
}

// row is a node whose references are not yet resolved.
type row struct {
	Gene
	parent, member int64
	clade          compara.CladeRef
}

func (e *Entry) read(ctx context.Context, db *compara.DB) (root *Node, size int64, err error) {
	rows, memberIDs, err := e.readRows(ctx, db)
	if err != nil {
		return nil, 0, err
	}
	members, err := db.Members(ctx, memberIDs)
	if err != nil {
		return nil, 0, err
	}
	species, err := e.species(ctx, db)
	if err != nil {
		return nil, 0, err
	}

	nodes := make([]phylo.Row[*Gene], len(rows))
	for i, r := range rows {
		r.Member = members[r.member]
		if r.Member != nil {
			r.Clade = species[r.Member.Genome.ID]
		} else if r.Clade, err = db.Clade(ctx, r.clade); err != nil {
			return nil, 0, err
		}
		nodes[i] = phylo.Row[*Gene]{ID: r.NodeID, Parent: r.parent, Length: r.length, Data: &r.Gene}
		size += int64(200 + len(r.Cigar))
	}

	root = phylo.Build(nodes, e.root)
	if root == nil {
		return nil, 0, genomedb.Refuse("The table gene_tree_node of %s lacks the tree %d", db.Name, e.root)
	}
	root.Sort()
	return root, size + int64(compara.MemberSize*len(members)), nil
}

func (e *Entry) readRows(ctx context.Context, db *compara.DB) (rows []*row, members []int64, err error) {
	if err := db.Require("gene_tree_node_attr", "gene_align_member", "species_tree_node"); err != nil {
		return nil, nil, err
	}
	err = db.Each(ctx, `SELECT n.node_id, COALESCE(n.parent_id, 0), n.distance_to_parent, COALESCE(n.seq_member_id, 0),
		COALESCE(a.node_type, ''), a.bootstrap, a.duplication_confidence_score, COALESCE(s.root_id, 0),
		COALESCE(s.node_id, 0), COALESCE(m.cigar_line, '')
		FROM {gene_tree_node} n LEFT JOIN {gene_tree_node_attr} a ON a.node_id = n.node_id
		LEFT JOIN {species_tree_node} s ON s.node_id = a.species_tree_node_id
		LEFT JOIN {gene_align_member} m ON m.gene_align_id = ? AND m.seq_member_id = n.seq_member_id
		WHERE n.root_id = ? ORDER BY n.left_index, n.node_id`, []any{e.alignment, e.root},
		func(scan func(...any) error) error {
			r := new(row)
			err := scan(&r.NodeID, &r.parent, &r.length, &r.member, &r.Event, &r.Bootstrap, &r.Confidence,
				&r.clade.Root, &r.clade.ID, &r.Cigar)
			rows = append(rows, r)
			if r.member != 0 {
				members = append(members, r.member)
			}
			return err
		})
	return rows, members, err
}

// species returns the nodes of the tree's species tree by genome ID.
func (e *Entry) species(ctx context.Context, db *compara.DB) (_ map[int64]*compara.Clade, err error) {
	var t compara.SpeciesTree
	if e.speciesTree != 0 {
		t, err = db.SpeciesTree(ctx, e.speciesTree)
	} else {
		t, err = db.SpeciesTreeOf(ctx, e.analysis, "default")
	}
	if err != nil || t.Root == nil {
		return nil, err
	}
	byGenome := map[int64]*compara.Clade{}
	for n := range t.Root.All() {
		if g := n.Data.Genome; g != nil {
			byGenome[g.ID] = n.Data
		}
	}
	return byGenome, nil
}
