package load

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

const (
	sampledRows = 400 // of each index
	// An index with fewer than maxValues distinct values gets a corrected estimate.
	maxValues = 256
	// The estimate assumes at least minValues, so that a search for a rare value still prefers the index to a scan.
	minValues = 64
)

// analyze computes planner statistics from a sample of each index.
//
// A sample never shows more rows per value than its own size. For a column such as variation.source_id, SQLite would
// then read the whole table through that index rather than look up 500 names. So analyze corrects the estimates of
// large indexes whose first column has few values. It leaves position indexes alone, because the API asks for short
// intervals.
func (s *sqlite) analyze(ctx context.Context) error {
	err := errors.Join(s.exec(ctx, fmt.Sprint("PRAGMA analysis_limit = ", sampledRows)), s.exec(ctx, "ANALYZE"))
	if err != nil {
		return err
	}

	indexes, err := s.texts(ctx, `SELECT s.idx FROM sqlite_stat1 s
		WHERE CAST(s.stat AS INTEGER) > ?
		AND (SELECT name FROM pragma_index_info(s.idx) WHERE seqno = 0) <> 'seq_region_id'
		AND NOT (SELECT partial FROM pragma_index_list(s.tbl) WHERE name = s.idx)`, sampledRows*minValues)
	if err != nil {
		return err
	}

	for _, index := range indexes {
		if err := s.correctEstimate(ctx, index); err != nil {
			return fmt.Errorf("statistics of %s: %w", index, err)
		}
	}
	return nil
}

// correctEstimate counts the distinct values of an index's first column with one seek for each.
func (s *sqlite) correctEstimate(ctx context.Context, index string) error {
	var table, column string // quoted
	var stat string          // the rows, and then the rows per value of each prefix of the columns
	var rows int64
	err := s.conn.QueryRowContext(ctx, `SELECT format('"%w"', tbl), format('"%w"', name), stat, CAST(stat AS INTEGER)
		FROM sqlite_stat1, pragma_index_info(idx) WHERE idx = ? AND seqno = 0`, index).Scan(&table, &column, &stat, &rows)
	if err != nil {
		return err
	}

	var values int64
	err = s.conn.QueryRowContext(ctx, fmt.Sprintf(`WITH RECURSIVE seen(v) AS (SELECT MIN(%[1]s) FROM %[2]s UNION ALL
		SELECT (SELECT MIN(t.%[1]s) FROM %[2]s t WHERE t.%[1]s > seen.v) FROM seen WHERE v IS NOT NULL LIMIT ?)
		SELECT COUNT(v) FROM seen`, column, table), maxValues).Scan(&values)
	if err != nil || values == maxValues {
		return err
	}

	estimates := strings.Fields(stat)
	estimates[1] = fmt.Sprint(rows / max(values, minValues))
	return s.exec(ctx, "UPDATE sqlite_stat1 SET stat = ? WHERE idx = ?", strings.Join(estimates, " "), index)
}
