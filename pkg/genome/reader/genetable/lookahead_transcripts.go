package genetable

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// This file finds a long list of transcript IDs. Their table is too large for the database's cache, and has another
// order than their index. So one query for both would read a page for each ID. Instead, the index gives all keys first,
// and the table is then read in their order.
//
// It settles only the plain case: one current transcript has the ID as it was typed, and no other kind of feature has
// IDs that begin alike. The resolver's first step would find the same.

// keyPlace is the key of a feature, with a place in some list.
type keyPlace struct {
	key   int64
	place int
}

func sortByKey(list []keyPlace) {
	slices.SortFunc(list, func(a, b keyPlace) int { return cmp.Compare(a.key, b.key) })
}

// settleTranscripts gives results to the transcript IDs among some inputs. order has their places, by their text.
func (r *resolver) settleTranscripts(ctx context.Context, a *lookahead, order []int) error {
	var found []keyPlace
	for places := range slices.Chunk(order, keysAtOnce) {
		keys, err := r.transcriptKeys(ctx, a.inputsAt(places))
		if err != nil {
			return err
		}

		for _, place := range places {
			if key := keys[a.inputs[place]]; key != 0 {
				found = append(found, keyPlace{key, place})
			}
		}
	}

	sortByKey(found)
	for page := range slices.Chunk(found, keysAtOnce) {
		genes, err := r.genesOfTranscripts(ctx, page)
		if err != nil {
			return err
		}

		for _, t := range page {
			s := selection{gene: genes[t.key], transcript: t.key}
			if s.gene == 0 {
				continue
			}
			if r.Level == Genes {
				s.transcript = 0
			}
			a.set(t.place, result{byStableID, []selection{s}, true})
		}
	}
	return nil
}

// transcriptKeys maps IDs to the keys of their transcripts. It gives none if some sorted names may be anything else,
// or if several transcripts share one of them.
func (r *resolver) transcriptKeys(ctx context.Context, names []string) (map[string]int64, error) {
	// Sorted names share the prefix of the first and the last. An ID with a version needs further steps.
	prefix := firstLetters(names[0])
	isAlike := prefix != "" && strings.HasPrefix(names[len(names)-1], prefix)
	if len(names) < fewestOfPrefix || !isAlike || strings.Contains(names[0], ".") {
		return nil, nil
	}

	for _, table := range idTables {
		has, err := r.hasPrefix(ctx, idPrefix{table.following, prefix})
		if err != nil || has != (table.byID == transcriptsByID) {
			return nil, err
		}
	}

	keys := make(map[string]int64, len(names))
	isShared := false

	var id string
	var key int64
	const query = "SELECT stable_id, transcript_id FROM {transcript} WHERE stable_id IN (%s)"
	err := genomedb.EachOf(ctx, r.DB, query, nil, slices.Compact(names), func(scan scanFunc) error {
		err := scan(&id, &key)
		id = strings.TrimRight(id, " ")

		isShared = isShared || keys[id] != 0
		keys[id] = key
		return err
	})
	if err != nil || isShared {
		return nil, err
	}
	return keys, nil
}

// genesOfTranscripts maps the current ones of some transcripts to their genes.
func (r *resolver) genesOfTranscripts(ctx context.Context, transcripts []keyPlace) (map[int64]int64, error) {
	keys := make([]int64, len(transcripts))
	for i, t := range transcripts {
		keys[i] = t.key
	}

	var key, gene int64
	s := statement{from: "{transcript} t"}
	s.add("t.transcript_id", &key)
	s.add("COALESCE(t.gene_id, 0)", &gene)

	genes := make(map[int64]int64, len(keys))
	err := s.each(ctx, r.DB, "t.is_current = 1 AND "+listedTranscripts, nil, keys, func() { genes[key] = gene })
	return genes, err
}
