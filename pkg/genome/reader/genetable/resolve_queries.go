package genetable

import (
	"context"
	"fmt"

	"mirrornet/pkg/genome/genomedb"
)

// The columns that [resolver.collect] expects after a name and its version.
const (
	geneHit       = "g.gene_id, 0, 0, g.seq_region_id"
	transcriptHit = "COALESCE(t.gene_id, 0), t.transcript_id, 0, t.seq_region_id"
	exonHit       = "COALESCE(t.gene_id, 0), t.transcript_id, e.exon_id, t.seq_region_id"
)

const (
	genesByName = `SELECT x.display_label, NULL, ` + geneHit + ` FROM {xref} x
		CROSS JOIN {gene} g ON g.display_xref_id = x.xref_id WHERE g.is_current = 1 AND x.display_label IN (%s)`

	transcriptsByName = `SELECT x.display_label, NULL, ` + transcriptHit + ` FROM {xref} x
		CROSS JOIN {transcript} t ON t.display_xref_id = x.xref_id WHERE t.is_current = 1 AND x.display_label IN (%s)`

	genesBySynonymOfName = `SELECT y.synonym, NULL, ` + geneHit + ` FROM {external_synonym} y
		CROSS JOIN {gene} g ON g.display_xref_id = y.xref_id WHERE g.is_current = 1 AND y.synonym IN (%s)`

	xrefsOfSynonyms = "{external_synonym} y CROSS JOIN {xref} x ON x.xref_id = y.xref_id"
)

func (r *resolver) symbols(ctx context.Context, names []string) (map[string][]hit, error) {
	return r.collect(ctx, []string{genesByName}, nil, names)
}

func (r *resolver) transcriptNames(ctx context.Context, names []string) (map[string][]hit, error) {
	return r.collect(ctx, []string{transcriptsByName}, nil, names)
}

// synonyms finds genes by the synonyms of their symbols and other cross-references.
func (r *resolver) synonyms(ctx context.Context, names []string) (map[string][]hit, error) {
	if !r.DB.HasTable("external_synonym") {
		return nil, nil
	}

	queries := []string{genesBySynonymOfName}
	if hasXrefs(r.DB) {
		queries = append(queries, xrefQueries(r.DB, xrefsOfSynonyms, "y.synonym", "x.version", "")...)
	}
	return r.collect(ctx, queries, nil, names)
}

// externalIDColumns hold the names by which an external database knows a feature.
var externalIDColumns = []string{"x.dbprimary_acc", "x.display_label"}

func (r *resolver) externalIDs(ctx context.Context, names []string) (map[string][]hit, error) {
	return r.searchXrefs(ctx, names, externalIDColumns...)
}

func (r *resolver) accessions(ctx context.Context, names []string) (map[string][]hit, error) {
	return r.searchXrefs(ctx, names, "x.dbprimary_acc")
}

func (r *resolver) searchXrefs(ctx context.Context, names []string, columns ...string) (map[string][]hit, error) {
	if !hasXrefs(r.DB) {
		return nil, nil
	}

	var filter string
	var args []any
	if len(r.databases) > 0 {
		filter, args = oneOf("x.external_db_id", r.databases)
		filter += " AND "
	}

	var queries []string
	for _, column := range columns {
		queries = append(queries, xrefQueries(r.DB, "{xref} x", column, "x.version", filter)...)
	}
	return r.collect(ctx, queries, args, names)
}

// xrefQueries returns the queries for the genes, transcripts and proteins of the cross-references x that a column
// selects, in this order. detail is the second column of their rows. filter is empty, or a further condition with its
// AND.
func xrefQueries(db *genomedb.Database, from, column, detail, filter string) (queries []string) {
	for _, owner := range []struct{ objectType, hit, join string }{
		{"Gene", geneHit, "{gene} g ON g.gene_id = o.ensembl_id AND g.is_current = 1"},
		{"Transcript", transcriptHit, "{transcript} t ON t.transcript_id = o.ensembl_id AND t.is_current = 1"},
		{"Translation", transcriptHit, `{translation} p ON p.translation_id = o.ensembl_id
			CROSS JOIN {transcript} t ON t.transcript_id = p.transcript_id AND t.is_current = 1`},
	} {
		const query = `SELECT %s, %s, %s FROM %s
			CROSS JOIN %s o ON o.xref_id = x.xref_id AND o.ensembl_object_type = '%s'
			CROSS JOIN %s WHERE %s%s IN (%%s)`
		queries = append(queries, fmt.Sprintf(query, column, detail, owner.hit, from, db.ObjectXrefsOf(owner.objectType),
			owner.objectType, owner.join, filter, column))
	}
	return queries
}
