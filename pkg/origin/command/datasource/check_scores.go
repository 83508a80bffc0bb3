package datasource

import (
	"context"
	"net/url"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep"
)

// warnOfScores logs the tables of --scores that can match no request.
func (s *Source) warnOfScores(ctx context.Context, genome *genomedb.Registry) {
	for _, table := range s.Scores {
		for _, why := range s.whyUnmatched(ctx, genome, table) {
			s.Config.Logger.Warn("a table of --scores does not fit the genome", "why", why)
		}
	}
}

// whyUnmatched returns the warnings for a table's first species, or nil if any species and set of transcripts has none.
func (s *Source) whyUnmatched(ctx context.Context, genome *genomedb.Registry, table *scores.Source) (first []string) {
	from := vep.Sources{Genome: genome, Caches: s.Config.VEPCache, Scores: []*scores.Source{table}}

	for _, species := range from.Genome.Species() {
		core, ok := species.Database("core")
		if !ok || core.Defers("dna") || !table.Fits(species.Name, core.MetaFirst("assembly.default")) {
			continue
		}

		from.Species = species.Name
		for _, refSeq := range []string{"0", "1"} {
			warnings, err := vep.CheckScores(ctx, from, url.Values{table.Name: {"1"}, "refseq": {refSeq}})
			switch {
			case err != nil: // a request for these transcripts gets that error
			case len(warnings) == 0:
				return nil
			case first == nil:
				first = warnings
			}
		}
	}
	return first
}
