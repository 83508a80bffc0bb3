package annotate

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// scoreState is what an annotator remembers of a score source.
type scoreState struct {
	sequence string
	on       *scores.Source // the source for that sequence

	matches     int // the variants with a value, since TakeMatches
	lastMatched int // the number of the last of them
}

// SetPlugins selects the plugins of a request.
func (an *Annotator) SetPlugins(p Plugins) {
	an.Plugins, an.scoreStates = p, make([]scoreState, len(p.Scores))
}

// noteMatch counts the current variant for the i-th source, once.
func (an *Annotator) noteMatch(i int) {
	if state := &an.scoreStates[i]; state.lastMatched != an.annotated {
		state.lastMatched = an.annotated
		state.matches++
	}
}

// TakeMatches returns the number of variants that got a value from the i-th source since the last call.
func (an *Annotator) TakeMatches(i int) int {
	n := an.scoreStates[i].matches
	an.scoreStates[i].matches = 0
	return n
}

// scoresOn returns the i-th source for the queries on a sequence.
func (an *Annotator) scoresOn(ctx context.Context, i int, sequence string) (*scores.Source, error) {
	state := &an.scoreStates[i]
	if state.on != nil && state.sequence == sequence {
		return state.on, nil
	}

	const size = 2048 // of the copied settings, roughly
	data, key := an.Data, scoresKey{an.Plugins.Scores[i].Source, an.Data.Species.Name, strings.Clone(sequence)}
	on, err := genomedb.Cached(ctx, data.Species.Core(), key, func(ctx context.Context) (*scores.Source, int64, error) {
		on, err := underSynonyms(ctx, data, key.source, key.sequence)
		return on, size, err
	})

	state.sequence, state.on = key.sequence, on
	return on, err
}

// scoresKey is the cache key of scoresOn.
type scoresKey struct {
	source            *scores.Source
	species, sequence string
}

// underSynonyms returns a source that finds a sequence under each name that an input may give it.
func underSynonyms(ctx context.Context, data *source.Data, s *scores.Source, sequence string) (*scores.Source, error) {
	on, err := data.Unambiguous(ctx, sequence)
	if err != nil {
		return nil, err
	}
	if on == nil {
		return s, nil
	}

	synonyms, err := holdings.Synonyms(ctx, data.Species.Core(), on.ID)
	if err != nil {
		return nil, err
	}
	names := []string{on.Name}
	for _, synonym := range synonyms[on.ID] {
		names = append(names, synonym.Name)
	}

	return s.On(names, func(name string) (bool, error) {
		found, err := data.Unambiguous(ctx, name)
		return found != nil && found.ID == on.ID, err
	})
}
