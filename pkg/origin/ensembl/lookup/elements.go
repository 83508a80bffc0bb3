package lookup

import (
	"context"

	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
)

// batchAnswer returns the answer to a POST, both as a whole and per element.
func batchAnswer(s *ensembl.Series, found map[string]*feature.Object, bySymbol bool) ensembl.Answer {
	each := func(ctx context.Context, add func(ensembl.Element) error) error {
		return s.Each(ctx, func(id string, value any) error {
			if value == nil {
				return nil
			}
			tags := feature.Tags(map[string]*feature.Object{id: found[id]})
			if bySymbol {
				tags = append(tags, "id:"+found[id].Gene.StableID)
			}
			return add(ensembl.Element{ID: id, Answer: ensembl.Answer{Value: value, Tags: tags}})
		})
	}
	return ensembl.Answer{Series: s, Tags: feature.Tags(found), Elements: each}
}
