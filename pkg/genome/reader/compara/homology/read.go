package homology

import (
	"context"
	"database/sql"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara"
)

// row is a homology whose references are not yet resolved.
type row struct {
	Homology
	source   int64
	target   int64
	ancestor compara.CladeRef
}

// read returns the homologies of some members that one analysis found, or all if onlyAnalysis is 0.
func read(ctx context.Context, db *compara.DB, sources []int64,
	onlyAnalysis int64) (list []*Homology, size int64, err error) {
	if err := db.Require("homology", "homology_member", "species_set", "species_tree_node", "method_link",
		"method_link_species_set"); err != nil {
		return nil, 0, err
	}

	rows, err := readRows(ctx, db, sources, onlyAnalysis)
	if err != nil {
		return nil, 0, err
	}

	ids, analyses := slices.Clone(sources), map[int64]*analysis{}
	for _, r := range rows {
		ids, analyses[r.analysis] = append(ids, r.target), new(analysis)
	}
	members, err := db.Members(ctx, ids)
	if err != nil {
		return nil, 0, err
	}
	if err := readAnalyses(ctx, db, analyses); err != nil {
		return nil, 0, err
	}

	for _, r := range rows {
		r.Source.Member, r.Target.Member = members[r.source], members[r.target]
		if r.Source.Member == nil || r.Target.Member == nil {
			continue
		}

		a := analyses[r.analysis]
		r.Method, r.genomes = a.method, a.genomes
		if r.DS == nil || (a.maxDS != nil && *r.DS > *a.maxDS) {
			r.DN, r.DS = nil, nil
		}
		if r.Ancestor, err = db.Clade(ctx, r.ancestor); err != nil {
			return nil, 0, err
		}

		list = append(list, &r.Homology)
		size += int64(400 + compara.MemberSize + len(r.Source.Cigar) + len(r.Target.Cigar))
	}

	return list, size, nil
}

func readRows(ctx context.Context, db *compara.DB, sources []int64, onlyAnalysis int64) (rows []*row, err error) {
	first := []any{onlyAnalysis}

	// ROUND makes the rates doubles. The MySQL driver can drop the last decimal of a FLOAT.
	err = genomedb.EachOf(ctx, db.Database, `SELECT h.homology_id, h.method_link_species_set_id, h.description,
		h.n, h.s, ROUND(h.dn, 5), ROUND(h.ds, 5), ROUND(h.lnl, 3),
		h.goc_score, h.wga_coverage, h.is_tree_compliant, h.is_high_confidence,
		COALESCE(n.root_id, 0), COALESCE(n.node_id, 0), COALESCE(b.seq_member_id, 0),
		a.cigar_line, a.perc_id, a.perc_pos, b.cigar_line, b.perc_id, b.perc_pos, a.seq_member_id
		FROM {homology_member} a JOIN {homology} h ON h.homology_id = a.homology_id
		JOIN {homology_member} b ON b.homology_id = a.homology_id AND b.gene_member_id <> a.gene_member_id
		LEFT JOIN {species_tree_node} n ON n.node_id = h.species_tree_node_id
		WHERE ? IN (0, h.method_link_species_set_id + 0)
		AND a.seq_member_id IN (%s)`, first, sources, func(scan func(...any) error) error {
		r := new(row)
		var cigar [2]sql.NullString
		var identity, positive [2]sql.NullFloat64
		err := scan(&r.ID, &r.analysis, &r.Type, &r.N, &r.S, &r.DN, &r.DS, &r.LogLikelihood, &r.GeneOrder,
			&r.GenomeCoverage, &r.TreeCompliant, &r.HighConfidence, &r.ancestor.Root, &r.ancestor.ID, &r.target,
			&cigar[0], &identity[0], &positive[0], &cigar[1], &identity[1], &positive[1], &r.source)
		for i, s := range []*Side{&r.Source, &r.Target} {
			s.Cigar = cigar[i].String
			s.Identity = identity[i].Float64
			s.Positive = positive[i].Float64
		}
		rows = append(rows, r)
		return err
	})
	return rows, err
}

// analysis is a method applied to one or two genomes: a method_link_species_set.
type analysis struct {
	method  string
	genomes []int64
	maxDS   *float64 // higher synonymous rates are saturated
}

// readAnalyses fills in the analyses, whose keys are their IDs.
func readAnalyses(ctx context.Context, db *compara.DB, analyses map[int64]*analysis) error {
	maxDS := "NULL"
	if db.HasColumn("method_link_species_set_attr", "threshold_on_ds") {
		maxDS = `(SELECT t.threshold_on_ds FROM {method_link_species_set_attr} t
			WHERE t.method_link_species_set_id = m.method_link_species_set_id)`
	}
	return genomedb.EachOf(ctx, db.Database, `SELECT m.method_link_species_set_id, l.type, s.genome_db_id, `+maxDS+`
		FROM {method_link_species_set} m JOIN {method_link} l ON l.method_link_id = m.method_link_id
		JOIN {species_set} s ON s.species_set_id = m.species_set_id WHERE m.method_link_species_set_id IN (%s)`,
		nil, slices.Sorted(maps.Keys(analyses)), func(scan func(...any) error) error {
			var id, genome int64
			var a analysis
			if err := scan(&id, &a.method, &genome, &a.maxDS); err != nil {
				return err
			}
			a.genomes = append(analyses[id].genomes, genome)
			analyses[id] = &a
			return nil
		})
}
