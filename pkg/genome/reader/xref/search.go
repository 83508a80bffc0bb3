package xref

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/lists"
)

// Hit is a search result.
type Hit struct{ Kind, StableID string } // Kind: gene, transcript, translation, rnaproduct

// Searcher finds objects by the names of their entries.
type Searcher struct {
	Reader
	Assembly *assembly.Assembly
}

// vague matches patterns that are too broad to search for. underscore matches names such as NM_001, whose "_" is
// literal.
var (
	vague      = regexp.MustCompile(`^.?%`)
	underscore = regexp.MustCompile(`^\w\w_`)
)

// named finds objects by the accession, label or synonym of an entry. A name that contains one of "_%[" is a
// pattern. database, if set, is a prefix or pattern of the external database's name.
func (s *Searcher) named(ctx context.Context, name string, database *string) (map[string][]int64, error) {
	if strings.ContainsAny(name, "_%[") {
		if vague.MatchString(name) {
			return nil, nil
		}
		if underscore.MatchString(name) {
			name = name[:2] + `\` + name[2:]
		}
	}

	// The database would remove duplicates in temporary indexes, which takes longer than the search.
	condition, arg := matching("{}", name, "_%[")
	of := func(column string) string { return strings.Replace(condition, "{}", column, 1) }
	text := `SELECT o.ensembl_object_type, o.ensembl_id FROM (SELECT xref_id FROM {xref} WHERE ` + of("dbprimary_acc") +
		` UNION ALL SELECT xref_id FROM {xref} WHERE ` + of("display_label") +
		` UNION ALL SELECT xref_id FROM {external_synonym} WHERE ` + of("synonym") +
		`) n CROSS JOIN {object_xref} o ON o.xref_id = n.xref_id `

	args := []any{arg, arg, arg}
	if database != nil {
		text += `CROSS JOIN {xref} x ON x.xref_id = n.xref_id JOIN {external_db} d ON d.external_db_id = x.external_db_id
			AND d.db_name LIKE ? ESCAPE '|' `
		args = append(args, genomedb.Like(*database+"%"))
	}

	out := map[string][]int64{}
	var kind string
	var id int64
	err := s.DB.Each(ctx, text, args, func(scan func(...any) error) error {
		err := scan(&kind, &id)
		out[kind] = append(out[kind], id)
		return err
	})

	for kind, ids := range out {
		out[kind] = lists.SortedSet(ids)
	}
	return out, err
}

// row is a matched object with its gene and sequence.
type row struct {
	id, gene, sequence int64
	stable             string
	current            bool
}

// Search finds objects of the given kinds by external name. A match on a translation also matches its
// transcript. A match on a transcript also matches its gene.
func (s *Searcher) Search(ctx context.Context, name string, database *string, kinds ...string) ([]Hit, error) {
	for _, table := range []string{"gene", "transcript", "translation"} {
		if !s.DB.HasColumn(table, "stable_id") || !s.DB.HasTable("object_xref") || !s.DB.HasTable("xref") {
			return nil, genomedb.Refuse("The %s database of species '%s' has no genes with external references", s.DB.Kind,
				s.DB.Owner)
		}
	}
	found, err := s.named(ctx, name, database)
	if err != nil {
		return nil, err
	}
	translations, err := s.rows(ctx,
		`SELECT t.transcript_id, coalesce(t.gene_id, 0), t.seq_region_id, coalesce(c.stable_id, ''), t.is_current
		FROM {translation} l JOIN {transcript} t ON t.transcript_id = l.transcript_id
		LEFT JOIN {translation} c ON c.translation_id = t.canonical_translation_id WHERE l.translation_id IN (%s)
		ORDER BY l.translation_id`, found["Translation"])
	if err != nil {
		return nil, err
	}
	translations = slices.DeleteFunc(translations, func(r row) bool { return !r.current })
	ids := slices.Clone(found["Transcript"])
	for _, r := range translations {
		ids = append(ids, r.id)
	}
	transcripts, err := s.rows(ctx,
		`SELECT transcript_id, coalesce(gene_id, 0), seq_region_id, coalesce(stable_id, ''), is_current
		FROM {transcript} WHERE transcript_id IN (%s) ORDER BY transcript_id`, lists.SortedSet(ids))
	if err != nil {
		return nil, err
	}
	transcripts = slices.DeleteFunc(transcripts, func(r row) bool { return !r.current })

	var others map[int64]bool
	if len(found["Gene"])+len(transcripts) > 1 {
		if others, err = s.inOtherCase(ctx, name); err != nil {
			return nil, err
		}
	}

	var out []Hit
	for _, kind := range kinds {
		rows := translations
		switch kind {
		case "rnaproduct":
			if rows, err = s.products(ctx, found["RNAProduct"]); err != nil {
				return nil, err
			}
		case "transcript":
			rows = transcripts
		case "gene":
			if rows, err = s.genes(ctx, found["Gene"], transcripts); err != nil {
				return nil, err
			}
		}

		rows = slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return others[r.gene] })
		hits, err := s.hits(ctx, kind, rows)
		if err != nil {
			return nil, err
		}
		out = append(out, hits...)
	}
	return out, nil
}

// inOtherCase returns the genes that have a name, or a transcript of that name, only in another case. It returns none
// unless a gene has the typed case.
func (s *Searcher) inOtherCase(ctx context.Context, name string) (map[int64]bool, error) {
	const query = `SELECT x.display_label, g.gene_id FROM {xref} x CROSS JOIN {gene} g ON g.display_xref_id = x.xref_id
		WHERE x.display_label = ? AND g.is_current = 1
		UNION ALL SELECT x.display_label, coalesce(t.gene_id, 0) FROM {xref} x
		CROSS JOIN {transcript} t ON t.display_xref_id = x.xref_id WHERE x.display_label = ? AND t.is_current = 1`

	name = trim(name)
	others := map[int64]bool{}
	var typed []int64

	err := s.DB.Each(ctx, query, []any{name, name}, func(scan func(...any) error) error {
		var label string
		var gene int64
		err := scan(&label, &gene)

		others[gene] = true
		if label == name {
			typed = append(typed, gene)
		}
		return err
	})
	if len(typed) == 0 {
		return nil, err
	}

	for _, gene := range typed {
		delete(others, gene)
	}
	return others, err
}

// genes returns the current genes in found, and the genes of transcripts.
func (s *Searcher) genes(ctx context.Context, found []int64, transcripts []row) ([]row, error) {
	ids, through := slices.Clone(found), map[int64]bool{}
	for _, t := range transcripts {
		ids = append(ids, t.gene)
		through[t.gene] = true
	}
	rows, err := s.rows(ctx, `SELECT gene_id, gene_id, seq_region_id, coalesce(stable_id, ''), is_current FROM {gene}
		WHERE gene_id IN (%s) ORDER BY gene_id`, lists.SortedSet(ids))
	return slices.DeleteFunc(rows, func(r row) bool { return !r.current && !through[r.id] }), err
}

func (s *Searcher) products(ctx context.Context, found []int64) ([]row, error) {
	if len(found) == 0 || !s.DB.HasTable("rnaproduct") {
		return nil, nil
	}
	return s.rows(ctx, `SELECT p.rnaproduct_id, 0, t.seq_region_id, coalesce(p.stable_id, ''), 1 FROM {rnaproduct} p
		JOIN {transcript} t ON t.transcript_id = p.transcript_id WHERE p.rnaproduct_id IN (%s) ORDER BY p.rnaproduct_id`,
		found)
}

// Labelled finds current genes by display label.
func (s *Searcher) Labelled(ctx context.Context, label string) ([]Hit, error) {
	var rows []row
	err := s.DB.Each(ctx, `SELECT g.gene_id, 0, g.seq_region_id, coalesce(g.stable_id, ''), 1 FROM {xref} x
		JOIN {gene} g ON g.display_xref_id = x.xref_id WHERE x.display_label = ? AND g.is_current = 1 ORDER BY g.gene_id`,
		[]any{trim(label)}, read(&rows))
	if err != nil {
		return nil, err
	}

	var others map[int64]bool
	if len(rows) > 1 {
		others, err = s.inOtherCase(ctx, label)
	}

	out := make([]Hit, 0, len(rows))
	for _, r := range rows {
		if !others[r.id] {
			out = append(out, Hit{"gene", r.stable})
		}
	}
	return out, err
}

func (s *Searcher) rows(ctx context.Context, text string, ids []int64) (rows []row, err error) {
	err = genomedb.EachOf(ctx, s.DB, text, nil, ids, read(&rows))
	return rows, err
}

func read(rows *[]row) func(scan func(...any) error) error {
	return func(scan func(...any) error) error {
		var r row
		if err := scan(&r.id, &r.gene, &r.sequence, &r.stable, &r.current); err != nil {
			return err
		}
		*rows = append(*rows, r)
		return nil
	}
}

// hits converts rows to results, with objects on the reference assembly first.
func (s *Searcher) hits(ctx context.Context, kind string, rows []row) ([]Hit, error) {
	var first, then []Hit
	for _, r := range rows {
		at, err := s.Assembly.Sequence(ctx, r.sequence)
		if err != nil {
			return nil, err
		}
		if s.Assembly.Reference(at) {
			first = append(first, Hit{kind, r.stable})
		} else {
			then = append(then, Hit{kind, r.stable})
		}
	}
	return append(first, then...), nil
}
