package annotate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// need is a part of a VEP cache that a result depends on.
type need struct {
	part vepcache.Part
	on   *assembly.Sequence
	effect.Range
}

var partNames = map[vepcache.Part]string{
	vepcache.TranscriptPart: "transcripts",
	vepcache.KnownPart:      "known variants",
	vepcache.RegulationPart: "regulatory features",
}

// checkCache rejects a variant in a missing file of transcripts, and warns if the VEP cache lacks another file that the
// prediction for v reads. near holds the transcripts within reach bases.
func (an *Annotator) checkCache(ctx context.Context, v *variant.Variant, reach int,
	near []*annotation.Transcript) error {
	low, high := v.Span()
	gaps, err := an.gaps(ctx, need{vepcache.TranscriptPart, v.On, effect.Range{Start: low, End: high}})
	if err != nil {
		return err
	}

	// A transcript that reaches in from another file is whole, so a request for it alone misses nothing.
	hasChosen := slices.ContainsFunc(near, func(t *annotation.Transcript) bool { return t.ID == an.Filter.Transcript })
	if len(gaps) > 0 && !hasChosen {
		v.Reject(variant.CacheIncomplete, fmt.Sprintf("This server's VEP cache lacks the transcripts of %s:%d-%d",
			v.On.Name, gaps[0].Start, min(int64(gaps[0].End), v.On.Length)), "Unpack the whole cache again")
		return nil
	}

	needs := []need{{vepcache.TranscriptPart, v.On, effect.Range{Start: low - reach, End: high + reach}}}
	if searchesKnown(an.Data, v) {
		_, search := editsOf(nil, v, an.Genome)
		needs = append(needs, need{vepcache.KnownPart, v.On, search})
	}

	// If a whole sequence has no regulation, a warning on every result would hide those that matter.
	hasRegulation, err := an.Data.Cache.Holds(ctx, vepcache.RegulationPart, v.On.Name)
	if err != nil {
		return err
	}
	inTranscript := slices.ContainsFunc(near, func(t *annotation.Transcript) bool {
		return t.Start <= high && t.End >= low
	})
	if hasRegulation || !inTranscript {
		needs = append(needs, need{vepcache.RegulationPart, v.On, effect.Range{Start: low, End: high}})
	}

	for _, a := range v.Each {
		if a.MateOn == "" {
			continue
		}
		on, err := an.Data.Assembly.Find(ctx, a.MateOn, nil)
		if err != nil {
			return err
		}
		if on != nil {
			around := effect.Range{Start: a.Break.Start - reach, End: a.Break.End + reach}
			needs = append(needs, need{vepcache.TranscriptPart, on, around}, need{vepcache.RegulationPart, on, a.Break})
		}
	}
	return an.warnOfGaps(ctx, v, needs)
}

// warnOfGaps adds a warning for each interval in which the VEP cache lacks what is needed.
func (an *Annotator) warnOfGaps(ctx context.Context, v *variant.Variant, needs []need) error {
	var places []string
	lacking := map[string][]string{} // names of parts, by place
	for _, n := range needs {
		gaps, err := an.gaps(ctx, n)
		if err != nil {
			return err
		}

		if n.part == vepcache.KnownPart && len(gaps) > 0 {
			v.LacksKnown = true
		}

		for _, gap := range gaps {
			place := fmt.Sprintf("%s:%d-%d", n.on.Name, gap.Start, min(int64(gap.End), n.on.Length))
			if lacking[place] == nil {
				places = append(places, place)
			}
			if !slices.Contains(lacking[place], partNames[n.part]) {
				lacking[place] = append(lacking[place], partNames[n.part])
			}
		}
	}

	for _, place := range places {
		parts := lacking[place]
		text := parts[len(parts)-1]
		if len(parts) > 1 {
			text = strings.Join(parts[:len(parts)-1], ", ") + " and " + text
		}
		v.Warn(variant.CacheIncomplete, "This server's VEP cache lacks the %s of %s, so the result may lack some", text,
			place)
	}
	return nil
}

// gaps returns the intervals of a need that a complete cache has and this one lacks.
func (an *Annotator) gaps(ctx context.Context, n need) ([]effect.Range, error) {
	gaps, err := an.Data.Cache.Missing(ctx, n.part, n.on.Name, max(n.Start, 1), min(n.End, int(n.on.Length)))
	if len(gaps) == 0 || err != nil {
		return nil, err
	}

	expected, err := an.Data.CompleteCacheHolds(ctx, n.part, n.on)
	if !expected || err != nil {
		return nil, err
	}
	return gaps, nil
}
