package ontology

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// GOTerm is a term of the Gene Ontology.
type GOTerm struct {
	Accession  string
	Name       string
	Namespace  string // such as molecular_function
	Definition string // as stored, which may be with quotes and references
}

// GO holds all terms of the Gene Ontology in memory. It is safe for concurrent use.
type GO struct {
	db          *genomedb.Database
	terms       map[int64]*GOTerm
	byAccession map[string]int64   // in upper case, and also the alternative ones
	byName      map[string][]int64 // in lower case
}

// goKey is the key of a database's GO in its cache.
type goKey struct{}

// OpenGO returns the Gene Ontology of a registry, from its cache. If none is loaded, the error is a
// [genomedb.Refusal] that says what to load.
func OpenGO(ctx context.Context, r *genomedb.Registry) (*GO, error) {
	reader, err := Open(r)
	if err != nil {
		return nil, err
	}

	g, err := genomedb.Cached(ctx, reader.DB, goKey{}, reader.readGO)
	if err != nil {
		return nil, err
	}
	if len(g.terms) == 0 {
		return nil, genomedb.RefuseFor(r.Advice("multi").NoDumps("multi", "ontology"),
			"This server's ontology database has no GO terms.")
	}
	return g, nil
}

// readGO also returns the size in memory.
func (r *Reader) readGO(ctx context.Context) (*GO, int64, error) {
	const bytesPerTerm, bytesPerAlias = 300, 60 // beside the texts

	g := &GO{db: r.DB, terms: map[int64]*GOTerm{}, byAccession: map[string]int64{}, byName: map[string][]int64{}}
	size := 0

	err := r.DB.Each(ctx, `SELECT t.term_id, t.accession, t.name, t.definition, o.namespace FROM {ontology} o
		CROSS JOIN {term} t ON t.ontology_id = o.ontology_id WHERE o.name = ?`, []any{"GO"},
		func(scan func(...any) error) error {
			var id int64
			var term GOTerm
			var definition sql.NullString
			if err := scan(&id, &term.Accession, &term.Name, &definition, &term.Namespace); err != nil {
				return err
			}
			term.Definition = definition.String

			name := strings.ToLower(term.Name)
			g.terms[id] = &term
			g.byAccession[strings.ToUpper(term.Accession)] = id
			g.byName[name] = append(g.byName[name], id)

			size += bytesPerTerm + len(term.Name) + len(term.Definition)
			return nil
		})
	if err != nil || !r.DB.HasTable("alt_id") {
		return g, int64(size), err
	}

	// An annotation that is older than the ontology names terms which have since been merged.
	err = r.DB.Each(ctx, `SELECT term_id, accession FROM {alt_id} WHERE accession >= ? AND accession <= ?`,
		[]any{"GO:0", "GO:9999999"}, func(scan func(...any) error) error {
			var id int64
			var accession string
			if err := scan(&id, &accession); err != nil {
				return err
			}

			_, isTaken := g.byAccession[accession]
			if g.terms[id] != nil && !isTaken {
				g.byAccession[accession] = id
				size += bytesPerAlias
			}
			return nil
		})
	return g, int64(size), err
}

// Term returns the term with an accession or an alternative accession, in any case. It runs no query.
func (g *GO) Term(accession string) (GOTerm, bool) {
	id, known := g.byAccession[strings.ToUpper(accession)]
	if !known {
		return GOTerm{}, false
	}
	return *g.terms[id], true
}

// WithDescendants returns the accessions of some terms and of all terms below them, with their alternative accessions,
// sorted. Each of terms is an accession or a name, in any case. An unknown one adds nothing.
func (g *GO) WithDescendants(ctx context.Context, terms []string) ([]string, error) {
	var parents []int64
	for _, term := range terms {
		id, known := g.byAccession[strings.ToUpper(term)]
		if known {
			parents = append(parents, id)
		}
		parents = append(parents, g.byName[strings.ToLower(term)]...)
	}
	parents = lists.SortedSet(parents)

	found := map[int64]bool{}
	for _, id := range parents {
		found[id] = true
	}

	err := genomedb.EachOf(ctx, g.db, `SELECT child_term_id FROM {closure} WHERE parent_term_id IN (%s)`, nil, parents,
		func(scan func(...any) error) error {
			var id int64
			err := scan(&id)
			found[id] = true
			return err
		})
	if err != nil {
		return nil, err
	}

	var accessions []string
	for accession, id := range g.byAccession {
		if found[id] {
			accessions = append(accessions, accession)
		}
	}
	slices.Sort(accessions)
	return accessions, nil
}
