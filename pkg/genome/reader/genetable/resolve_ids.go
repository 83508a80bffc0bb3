package genetable

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"mirrornet/pkg/genome/genomedb/sqltext"
)

// This file finds stable IDs.

const (
	genesByID = `SELECT g.stable_id, g.version, ` + geneHit + ` FROM {gene} g
		WHERE g.is_current = 1 AND g.stable_id IN (%s)`

	transcriptsByID = `SELECT t.stable_id, t.version, ` + transcriptHit + ` FROM {transcript} t
		WHERE t.is_current = 1 AND t.stable_id IN (%s)`

	proteinsByID = `SELECT p.stable_id, p.version, ` + transcriptHit + ` FROM {translation} p
		CROSS JOIN {transcript} t ON t.transcript_id = p.transcript_id WHERE t.is_current = 1 AND p.stable_id IN (%s)`

	exonsByID = `SELECT e.stable_id, e.version, ` + exonHit + ` FROM {exon} e
		CROSS JOIN {exon_transcript} l ON l.exon_id = e.exon_id
		CROSS JOIN {transcript} t ON t.transcript_id = l.transcript_id WHERE t.is_current = 1 AND e.stable_id IN (%s)`
)

// idTables are the tables with stable IDs. following selects the first ID from a text on.
var idTables = []struct{ byID, following string }{
	{genesByID, "SELECT stable_id FROM {gene} WHERE stable_id >= ? ORDER BY stable_id LIMIT 1"},
	{transcriptsByID, "SELECT stable_id FROM {transcript} WHERE stable_id >= ? ORDER BY stable_id LIMIT 1"},
	{proteinsByID, "SELECT stable_id FROM {translation} WHERE stable_id >= ? ORDER BY stable_id LIMIT 1"},
	{exonsByID, "SELECT stable_id FROM {exon} WHERE stable_id >= ? ORDER BY stable_id LIMIT 1"},
}

// stableIDs finds genes, transcripts, proteins and exons by some sorted names.
func (r *resolver) stableIDs(ctx context.Context, names []string) (map[string][]hit, error) {
	found := make(map[string][]hit, len(names))

	for _, table := range idTables {
		possible, err := r.withKnownPrefix(ctx, table.following, names)
		if err != nil {
			return nil, err
		}
		if err := r.collectInto(ctx, found, []string{table.byID}, nil, possible); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// fewestOfPrefix is the number of names from which on one query for their prefix costs less than looking for them.
const fewestOfPrefix = 32

// withKnownPrefix drops the long runs of sorted names whose first letters begin no ID of a table. So a list of ENST…
// is not also sought among genes, proteins and exons.
func (r *resolver) withKnownPrefix(ctx context.Context, following string, names []string) ([]string, error) {
	var kept []string

	for len(names) > 0 {
		prefix := firstLetters(names[0])
		length := 1
		for length < len(names) && prefix != "" && strings.HasPrefix(names[length], prefix) {
			length++
		}

		run := names[:length]
		names = names[length:]
		if length < fewestOfPrefix {
			kept = append(kept, run...)
			continue
		}

		isKnown, err := r.hasPrefix(ctx, idPrefix{following, prefix})
		if err != nil {
			return nil, err
		}
		if isKnown {
			kept = append(kept, run...)
		}
	}
	return kept, nil
}

// idPrefix asks whether some letters begin an ID of a table.
type idPrefix struct{ following, letters string }

func (r *resolver) hasPrefix(ctx context.Context, p idPrefix) (bool, error) {
	if has, wasAsked := r.prefixes[p]; wasAsked {
		return has, nil
	}

	var next string
	err := r.DB.QueryRow(ctx, p.following, p.letters).Scan(&next)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return false, err
	}

	r.prefixes[p] = strings.HasPrefix(sqltext.FoldASCII(next), sqltext.FoldASCII(p.letters))
	return r.prefixes[p], nil
}

// firstLetters returns the ASCII letters with which a name begins.
func firstLetters(name string) string {
	isLetter := func(r rune) bool { return ('A' <= r && r <= 'Z') || ('a' <= r && r <= 'z') }
	return name[:len(name)-len(strings.TrimLeftFunc(name, isLetter))]
}
