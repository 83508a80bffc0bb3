package origin

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// beforeElements returns what each separate result of a batch lacks.
func (t *localTry) beforeElements(ctx context.Context) ([]string, error) {
	if t == nil || !t.gap.Final {
		return nil, nil
	}

	gap, err := t.coverage.After(ctx, t.endpoint, t.call, nil, false)
	return gap.Unloaded.Missing(), err
}

// afterElements is like after, for the separate results of a batch. told is what their headers say that they lack. If
// there is more to say, the response must be that of the whole batch.
func (t *localTry) afterElements(ctx context.Context, told []string) (err error) {
	if t == nil {
		return nil
	}

	t.gap, err = t.coverage.After(ctx, t.endpoint, t.call, t.trace, false)
	if err != nil {
		return err
	}

	if t.gap.Final && t.lacksMoreThan(told) {
		return errWhole
	}
	if t.gap.Whole() {
		return nil
	}

	// Only the response to the whole batch can be marked as partial.
	if t.isLast() {
		return errWhole
	}
	return t.decline()
}

// lacksMoreThan reports whether a batch's lookups have shown a lack that the headers of its results do not name.
func (t *localTry) lacksMoreThan(told []string) bool {
	unloaded := t.gap.Unloaded
	if unloaded.Refusal(t.call, nil) != nil {
		return true
	}
	if slices.Contains(unloaded.Missing(), coverage.OtherSpecies) {
		return true
	}

	isUntold := func(l datakind.Lack) bool { return !slices.Contains(told, l.Label()) }
	return slices.ContainsFunc(slices.Concat(unloaded.Named, unloaded.Optional, unloaded.Added), isUntold)
}

// explainFailedLines makes a failed line of a stream blame the local data, if the complete data might answer it.
func (t *localTry) explainFailedLines(lines ensembl.Lines) ensembl.Lines {
	if t == nil || t.gap.Final {
		return lines
	}

	prepare, told := lines.Prepare, t.gap.Lacking
	lines.Prepare = func(ctx context.Context, some []ensembl.Line) (ensembl.Group, error) {
		ctx, groupTrace := genomedb.WithTrace(ctx)
		group, err := prepare(ctx, some)
		if err != nil {
			return group, t.lineGapError(ctx, groupTrace, told, err)
		}

		appendLine := group.Append
		group.Append = func(ctx context.Context, dst []byte, i int, deferLong bool) ([]byte, error) {
			ctx, trace := genomedb.WithTrace(ctx)
			out, err := appendLine(ctx, dst, i, deferLong)
			return out, t.lineGapError(ctx, trace, told, err)
		}
		return group, nil
	}
	return lines
}

// lineGapError returns the error of a line with this trace, given the handler's.
func (t *localTry) lineGapError(ctx context.Context, trace *genomedb.Trace, told []string, err error) error {
	// The line has a result, or the server itself has failed.
	if !errors.As(err, new(*ensembl.Error)) {
		return err
	}

	// The line has missed nothing in the data, so the fault is its own.
	_, missed, wanted := trace.Recorded()
	if len(missed) == 0 && len(wanted) == 0 {
		return err
	}

	gap, failure := t.coverage.After(ctx, t.endpoint, t.call, trace, false)
	if failure != nil {
		return failure
	}

	// The line needs data that the stream's header does not name.
	if len(gap.Lacking) > len(told) {
		return t.refusal(lacks(gap.Lacking))
	}

	reason := t.whyDoubtful(gap)
	if reason != "" {
		return t.refusal(reason)
	}
	return err
}
