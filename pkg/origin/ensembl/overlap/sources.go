package overlap

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/track"
)

// sources maps each value of the "feature" parameter to its finder.
func sources() map[string]featureFinder {
	return map[string]featureFinder{
		"gene": listed(genes), "transcript": listed(transcripts), "cds": listed(codingParts), "exon": listed(exons),
		"mane":   listed(manes),
		"repeat": repeats, "simple": simples, "band": listed(bands), "misc": listed(miscs),
		"constrained": listed(constrained),

		"variation":                    variants(false),
		"somatic_variation":            variants(true),
		"structural_variation":         structurals(false),
		"somatic_structural_variation": structurals(true),
		"regulatory":                   listed(regulatoryFeatures),
		"motif":                        motifs,
	}
}

// track opens the database named by db_type, or by default the slice's. It returns nil if there is no such database.
func (q *query) track(ctx context.Context) (*track.Track, error) {
	db := q.Core.DB
	if kind := q.one("db_type"); kind != "" {
		var ok bool
		db, ok = q.Species.Database(kind)
		if !ok {
			return nil, nil
		}
	}
	return q.trackOf(ctx, db)
}

func (q *query) trackOf(ctx context.Context, db *genomedb.Database) (*track.Track, error) {
	return track.Open(ctx, db, q.Core.Assembly, q.Slice)
}

// one returns a single-valued parameter. If it is repeated, the result matches nothing, as in the Perl server.
func (q *query) one(name string) string {
	if all := q.Query.All(name); len(all) > 1 {
		return strings.Join(all, "\x00")
	}
	return q.Query.Get(name)
}

// filter returns the request's filter for genes and transcripts.
func (q *query) filter() track.Filter {
	return track.Filter{Logic: q.one("logic_name"), Biotypes: q.Query.All("biotype")}
}

// at converts l to a Place on the query's slice.
func (q *query) at(l assembly.Located) Place {
	p := Place{Sequence: q.Slice.On, Start: l.Start, End: l.End, Strand: l.Strand, Reading: q.Slice.Strand}
	if p.Start > p.End && q.Core.Assembly.Circular(p.Sequence) {
		p.Circle = p.Sequence.Length
	}
	return p
}
