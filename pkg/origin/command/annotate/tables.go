package annotate

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/words"
)

// checkTables keeps a warning for each table that cannot match the genome.
func (cfg *config) checkTables(ctx context.Context, from vep.Sources, query url.Values) error {
	if len(from.Scores) == 0 {
		return nil
	}

	warnings, err := vep.CheckScores(ctx, from, query)
	if _, isRefused := errors.AsType[*ensembl.Error](err); isRefused { // the batch reports it, with advice
		return nil
	}

	cfg.unmet = append(cfg.unmet, warnings...)
	return err
}

// noteRenamed tells of the tables' values that the output has under other names.
func (cfg *config) noteRenamed(tables *vep.TableReport, format outputFormat) {
	renamed := tables.RenamedColumns
	if format.mediaType == apispec.NDJSON {
		renamed = tables.RenamedFields
	}

	for _, text := range renamed {
		cfg.note("%s", text)
	}
}

// printTables prints how many variants got a value from each table.
func (s *summary) printTables() {
	all := words.Count(s.tables.Variants.Load(), "variant")
	for i := range s.tables.Tables {
		t := &s.tables.Tables[i]
		fmt.Fprintf(s.w, "%s matched %d of %s.\n", t.Label, t.Matched.Load(), all)
	}
}
