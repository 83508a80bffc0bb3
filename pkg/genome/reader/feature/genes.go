package feature

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/genecopies"
	"mirrornet/pkg/genome/bio/typedcase"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

const geneColumns = `SELECT g.gene_id, g.stable_id, g.version, g.seq_region_id, g.seq_region_start, g.seq_region_end,
	g.seq_region_strand, g.biotype, g.source, coalesce(a.logic_name, ''), g.description, coalesce(x.display_label, ''),
	coalesce(g.canonical_transcript_id, 0), t.stable_id, t.version `

const geneJoins = ` LEFT JOIN {analysis} a ON a.analysis_id = g.analysis_id
	LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id
	LEFT JOIN {transcript} t ON t.transcript_id = g.canonical_transcript_id `

// GenesByID finds current genes by stable ID, with or without a version. The result is keyed by the requested IDs and
// omits unknown ones.
func (r *Reader) GenesByID(ctx context.Context, ids []string) (map[string]*Gene, error) {
	return byIDOrAlias(ctx, r.DB, "Gene", ids, r.genesByStableID)
}

func (r *Reader) genesByStableID(ctx context.Context, ids []string) (map[string]*Gene, error) {
	found, at := map[string][]*Gene{}, places{}
	err := eachID(ctx, r.DB, geneColumns+"FROM {gene} g"+geneJoins+
		"WHERE g.stable_id IN (%s) AND g.is_current = 1 ORDER BY g.gene_id",
		candidates(ids), readGene(&at, func(g *Gene) {
			id := sqltext.Fold(g.StableID)
			found[id] = append(found[id], g)
		}))
	if err != nil {
		return nil, err
	}
	if err := at.resolve(ctx, r.Assembly); err != nil {
		return nil, err
	}
	return match(ids, found, func(g *Gene) (string, *int64) { return g.StableID, g.Version }), nil
}

// GenesByLabel finds a current gene for each display label. If several match, it prefers the typed case, and then the
// reference assembly. The result is keyed by the requested labels.
func (r *Reader) GenesByLabel(ctx context.Context, labels []string) (map[string]*Gene, error) {
	all, err := r.AllGenesByLabel(ctx, labels)
	if err != nil {
		return nil, err
	}

	out := map[string]*Gene{}
	for label, genes := range all {
		out[label] = r.primaryCopy(genes)
	}

	// Many annotation files give a gene its ID as its name, and people use either.
	if r.DB.FromAnnotation() && len(out) < len(labels) {
		byID, err := r.GenesByID(ctx, labels)
		if err != nil {
			return nil, err
		}
		for label, g := range byID {
			if out[label] == nil {
				out[label] = g
			}
		}
	}
	return out, nil
}

// AllGenesByLabel finds the current genes that have each display label, in the typed case if any has that. The result
// is keyed by the requested labels and omits unknown ones.
func (r *Reader) AllGenesByLabel(ctx context.Context, labels []string) (map[string][]*Gene, error) {
	found, at := map[string][]*Gene{}, places{}
	err := eachID(ctx, r.DB, geneColumns+"FROM {xref} l JOIN {gene} g ON g.display_xref_id = l.xref_id"+geneJoins+
		"WHERE l.display_label IN (%s) AND g.is_current = 1 ORDER BY g.gene_id", trimmed(labels),
		readGene(&at, func(g *Gene) { found[sqltext.Fold(g.Name)] = append(found[sqltext.Fold(g.Name)], g) }))
	if err != nil {
		return nil, err
	}
	if err := at.resolve(ctx, r.Assembly); err != nil {
		return nil, err
	}

	out := map[string][]*Gene{}
	for _, label := range labels {
		genes := typedcase.Prefer(found[sqltext.Fold(label)], strings.TrimRight(label, " "),
			func(g *Gene) string { return g.Name })
		if len(genes) > 0 {
			out[label] = genes
		}
	}
	return out, nil
}

// primaryCopy returns the first of some genes that is on the reference assembly, or else the first. In a genome from
// annotation files, it also passes over further copies on the reference.
func (r *Reader) primaryCopy(genes []*Gene) *Gene {
	ids := map[string]bool{}
	for _, g := range genes {
		ids[g.StableID] = true
	}

	rank := func(g *Gene) (sequence genecopies.Rank, numbered int) {
		switch {
		case !r.Assembly.Reference(g.At.On):
			return genecopies.Alternative, 0
		case !r.DB.FromAnnotation():
			return genecopies.Primary, 0
		case ids[genecopies.Original(g.StableID)]:
			return genecopies.RankOf(g.At.On.Name), 1
		}
		return genecopies.RankOf(g.At.On.Name), 0
	}

	return slices.MinFunc(genes, func(a, b *Gene) int {
		sequenceA, numberedA := rank(a)
		sequenceB, numberedB := rank(b)
		return cmp.Or(cmp.Compare(sequenceA, sequenceB), cmp.Compare(numberedA, numberedB))
	})
}

// trimmed removes trailing spaces, which the databases ignore in comparisons.
func trimmed(labels []string) []string {
	out := make([]string, len(labels))
	for i, l := range labels {
		out[i] = strings.TrimRight(l, " ")
	}
	return out
}

// readGene reads one row of geneColumns.
func readGene(at *places, keep func(*Gene)) func(scan func(...any) error) error {
	return func(scan func(...any) error) error {
		g := &Gene{}
		var sequence int64
		var stable, canonical *string
		var version *int64
		err := scan(&g.ID, &stable, &g.Version, &sequence, &g.At.Start, &g.At.End, &g.At.Strand, &g.Biotype, &g.Source,
			&g.Logic,
			&g.Description, &g.Name, &g.canonicalID, &canonical, &version)
		if err != nil {
			return err
		}
		at.add(sequence, &g.At)
		g.StableID = sqltext.OrEmpty(stable)
		if canonical != nil {
			g.Canonical = *canonical
			if version != nil {
				g.Canonical += "." + strconv.FormatInt(*version, 10)
			}
		}
		keep(g)
		return nil
	}
}
