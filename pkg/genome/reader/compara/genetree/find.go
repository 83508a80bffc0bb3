package genetree

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// Entry identifies a gene tree: a row of gene_tree_root.
type Entry struct {
	StableID string // empty for an alternative tree

	root, analysis, speciesTree, alignment int64
	main                                   int64 // for an alternative tree, the root of the final tree
	clusterset                             string
}

// ByStableID finds a tree. It returns nil if the ID is unknown.
func ByStableID(ctx context.Context, db *compara.DB, id string) (*Entry, error) {
	found, err := find(ctx, db, "WHERE r.stable_id = ?", strings.Clone(id))
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return found[0], nil
}

// ByMember finds the tree that contains a member, or returns nil. If clusterset is not empty, the tree must belong to
// it. Of several trees, the first that is not an alternative tree wins.
func ByMember(ctx context.Context, db *compara.DB, member int64, clusterset string) (*Entry, error) {
	found, err := find(ctx, db, "JOIN {gene_tree_node} n ON n.root_id = r.root_id WHERE n.seq_member_id = ?", member)
	found = slices.DeleteFunc(slices.Clone(found), func(e *Entry) bool {
		return clusterset != "" && !strings.EqualFold(e.clusterset, clusterset)
	})
	for _, e := range found {
		if e.main == 0 || len(found) == 1 {
			return e, err
		}
	}
	return nil, err
}

func find(ctx context.Context, db *compara.DB, condition string, arg any) ([]*Entry, error) {
	type key struct {
		condition string
		arg       any
	}
	return compara.Cached(ctx, db, key{condition, arg}, func(ctx context.Context) (found []*Entry, _ int64, err error) {
		if err := db.Require("gene_tree_root", "gene_tree_node"); err != nil {
			return nil, 0, err
		}
		err = db.Each(ctx, `SELECT COALESCE(r.stable_id, ''), r.root_id, r.method_link_species_set_id,
			COALESCE(r.species_tree_root_id, 0), COALESCE(r.gene_align_id, 0), COALESCE(r.ref_root_id, 0),
			r.clusterset_id FROM {gene_tree_root} r `+condition+" ORDER BY r.root_id", []any{arg},
			func(scan func(...any) error) error {
				e := new(Entry)
				found = append(found, e)
				return scan(&e.StableID, &e.root, &e.analysis, &e.speciesTree, &e.alignment, &e.main, &e.clusterset)
			})
		return found, int64(128*len(found) + len(fmt.Sprint(arg))), err
	})
}

// GeneOfExon returns the stable ID of the gene that has an exon of a core database, or "".
func GeneOfExon(ctx context.Context, core *genomedb.Database, exon int64) (id string, err error) {
	err = core.QueryRow(ctx, `SELECT COALESCE(MIN(g.stable_id), '') FROM {exon_transcript} e
		JOIN {transcript} t ON t.transcript_id = e.transcript_id JOIN {gene} g ON g.gene_id = t.gene_id
		WHERE e.exon_id = ?`, exon).Scan(&id)
	return id, err
}
