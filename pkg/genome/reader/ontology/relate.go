package ontology

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Relatives holds a term's direct parents and children.
type Relatives struct{ Parents, Children []*Term }

// Relatives returns each term's parents and children within its ontology. An empty relation matches all relation types.
func (r *Reader) Relatives(ctx context.Context, terms []*Term, relation string) (map[*Term]*Relatives, error) {
	out := map[*Term]*Relatives{}
	for _, t := range terms {
		out[t] = &Relatives{Parents: []*Term{}, Children: []*Term{}}
	}
	err := r.related(ctx, terms, relation, "r.child_term_id", "r.parent_term_id", "",
		"r.parent_term_id, r.relation_type_id, r.intersection_of", func(of, t *Term) {
			out[of].Parents = append(out[of].Parents, t)
		})
	if err != nil {
		return nil, err
	}
	return out, r.related(ctx, terms, relation, "r.parent_term_id", "r.child_term_id", " AND t.is_obsolete = 0",
		"r.relation_id", func(of, t *Term) { out[of].Children = append(out[of].Children, t) })
}

// related reads the terms at the far end of relations. order matches the index order that the Perl server gets.
func (r *Reader) related(ctx context.Context, terms []*Term, relation, near, far, which, order string,
	add func(of, t *Term)) error {
	by := map[int64][]*Term{}
	ids := []int64{}
	all := []*Term{}

	for _, t := range terms {
		if by[t.ID] == nil {
			ids = append(ids, t.ID)
		}
		by[t.ID] = append(by[t.ID], t)
	}

	query := "SELECT t.accession" + columns + ", " + near + `, k.name FROM {relation} r
		JOIN {term} t ON t.term_id = ` + far + ` JOIN {relation_type} k ON k.relation_type_id = r.relation_type_id
		JOIN {ontology} o ON o.ontology_id = r.ontology_id
		WHERE ` + near + ` IN (%s)` + which + ` ORDER BY ` + near + ", " + order

	err := genomedb.EachOf(ctx, r.DB, query, nil, ids, func(row func(...any) error) error {
		var id int64
		var kind string
		t, err := scan(row, &id, &kind)
		if err != nil || (relation != "" && relation != kind) {
			return err
		}
		for _, of := range by[id] {
			if strings.EqualFold(of.Ontology, t.Ontology) {
				relative := *t
				relative.Ontology, relative.Namespace = of.Ontology, of.Namespace
				add(of, &relative)
				all = append(all, &relative)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	return r.addSynonyms(ctx, all)
}

// within returns the ontology to search. The default is the term's own.
func within(t *Term, ontology *string) string {
	if ontology == nil {
		return t.Ontology
	}
	return strings.TrimRight(*ontology, " ")
}

// closure returns the start of a query for the terms above or below a term, with their distances.
func closure(side string) string {
	return "SELECT DISTINCT t.accession" + columns + ", c.distance FROM {closure} c JOIN {term} t ON t.term_id = c." +
		side + `
		JOIN {ontology} o ON o.ontology_id = c.ontology_id `
}

// Ancestors returns the terms that descend from t, nearest first.
func (r *Reader) Ancestors(ctx context.Context, t *Term, ontology *string) ([]*Term, error) {
	return r.list(ctx, closure("child_term_id")+
		`WHERE c.parent_term_id = ? AND c.distance > 0 AND c.ontology_id = t.ontology_id AND o.name = ?
		ORDER BY c.distance, t.accession`, []any{t.ID, within(t, ontology)}, t.copyOntology)
}

// copyOntology copies t's ontology and namespace to found.
func (t *Term) copyOntology(found *Term, _ int64) bool {
	found.Ontology, found.Namespace = t.Ontology, t.Namespace
	return true
}

// Ascent filters the results of Descendants.
type Ascent struct {
	Subset   *string // only terms in this subset; if it contains %, a LIKE pattern for the subset list
	Closest  bool    // only the nearest
	Itself   bool    // include the term itself
	Ontology *string
}

// Descendants returns the terms that t descends from, nearest first.
func (r *Reader) Descendants(ctx context.Context, t *Term, a Ascent) ([]*Term, error) {
	query := closure("parent_term_id") +
		"WHERE c.child_term_id = ? AND c.distance >= ? AND c.ontology_id = t.ontology_id AND o.name = ?"
	args := []any{t.ID, 1, within(t, a.Ontology)}
	if a.Itself {
		args[1] = 0
	}
	pattern := a.Subset != nil && strings.Contains(*a.Subset, "%")
	if pattern {
		query, args = query+" AND t.subsets LIKE ? ESCAPE '|'", append(args, genomedb.Like(*a.Subset))
	}
	nearest, done := int64(0), false
	return r.list(ctx, query+" ORDER BY c.distance, t.accession", args, func(found *Term, distance int64) bool {
		if a.Subset != nil && !pattern && !found.in(*a.Subset) {
			return false
		}
		if nearest == 0 { // the term itself and its parents both count as nearest
			nearest = distance
		}
		done = done || (a.Closest && distance != nearest)
		if done {
			return false
		}
		return t.copyOntology(found, distance)
	})
}

// in reports whether the term belongs to a subset.
func (t *Term) in(subset string) bool {
	return slices.ContainsFunc(t.Subsets, func(s string) bool {
		return strings.EqualFold(strings.TrimRight(s, " "), strings.TrimRight(subset, " "))
	})
}

// ChartEntry is a term in a chart and its parents, keyed by relation type.
type ChartEntry struct {
	*Term
	Relations map[string][]*Term
}

// Chart returns all paths from a term to the roots, keyed by accession.
func (r *Reader) Chart(ctx context.Context, t *Term, ontology *string) (map[string]ChartEntry, error) {
	type step struct {
		from, to int64
		relation string
	}

	var steps []step
	var ids []int64
	known := map[int64]*Term{}
	err := r.DB.Each(ctx, `SELECT c.subparent_term_id, c.parent_term_id, k.name FROM {closure} c
		JOIN {relation} r ON r.parent_term_id = c.parent_term_id AND r.child_term_id = c.subparent_term_id
		AND r.ontology_id = c.ontology_id
		JOIN {relation_type} k ON k.relation_type_id = r.relation_type_id
		JOIN {ontology} o ON o.ontology_id = c.ontology_id
		WHERE c.child_term_id = ? AND o.name = ? ORDER BY c.distance, c.parent_term_id, c.subparent_term_id, r.relation_id`,
		[]any{t.ID, within(t, ontology)}, func(row func(...any) error) error {
			var s step
			err := row(&s.from, &s.to, &s.relation)
			for _, id := range []int64{s.from, s.to} {
				if _, ok := known[id]; !ok {
					known[id] = nil
					ids = append(ids, id)
				}
			}
			steps = append(steps, s)
			return err
		})
	if err != nil {
		return nil, err
	}

	var terms []*Term
	err = genomedb.EachOf(ctx, r.DB,
		"SELECT t.accession"+columns+`FROM {term} t JOIN {ontology} o ON o.ontology_id = t.ontology_id
		WHERE t.term_id IN (%s) AND t.is_obsolete = 0`, nil, ids, func(row func(...any) error) error {
			found, err := scan(row)
			known[found.ID] = found
			terms = append(terms, found)
			return err
		})
	if err != nil {
		return nil, err
	}

	chart := map[string]ChartEntry{}
	for _, found := range terms {
		chart[found.Accession] = ChartEntry{found, map[string][]*Term{}}
	}
	for _, s := range steps {
		if from, to := known[s.from], known[s.to]; from != nil && to != nil { // neither is obsolete
			relations := chart[from.Accession].Relations
			relations[s.relation] = append(relations[s.relation], to)
		}
	}

	return chart, r.addSynonyms(ctx, terms)
}
