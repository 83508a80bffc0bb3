package vepcache

import (
	"context"
	"slices"
	"unsafe"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/util/lists"
)

// numbered is a feature with its primary key in the source database. The key identifies duplicates, because a feature
// is stored in every interval that it overlaps.
type numbered[T any] struct {
	value  T
	number int
}

type transcript = numbered[*annotation.Transcript]

// Transcripts returns the distinct transcripts that overlap a 1-based, inclusive interval. Among RefSeq transcripts
// with the same ID, it keeps the one whose source is ensembl, or else the one with the lowest key.
func (c *Cache) Transcripts(ctx context.Context, chromosome string, start, end int) ([]*annotation.Transcript, error) {
	found, err := c.transcripts(ctx, chromosome, start, end)
	return values(found), err
}

func (c *Cache) transcripts(ctx context.Context, chromosome string, start, end int) (found []transcript, err error) {
	first, last := min(start, end), max(start, end)
	parts := 0
	err = intervals(ctx, c, "", chromosome, start, end, c.loadTranscripts, func(all []transcript) error {
		parts++
		for _, t := range all {
			if t.value.Start <= last && t.value.End >= first {
				found = append(found, t)
			}
		}
		return nil
	})
	if parts > 1 {
		found = distinct(found)
	}
	return c.oneByName(found), err
}

// Stored returns all transcripts in the file that covers a position. Some may lie outside the interval, because a
// gene's transcripts are stored together.
func (c *Cache) Stored(ctx context.Context, chromosome string, place int) (list []*annotation.Transcript, err error) {
	if !c.HasInterval(chromosome, place) {
		return nil, nil
	}
	return list, intervals(ctx, c, "", chromosome, place, place, c.loadTranscripts, func(all []transcript) error {
		list = values(c.oneByName(slices.Clone(all)))
		return nil
	})
}

func values[T any](list []numbered[T]) []T {
	out := make([]T, len(list))
	for i, x := range list {
		out[i] = x.value
	}
	return out
}

// oneByName removes duplicate RefSeq IDs.
func (c *Cache) oneByName(found []transcript) []transcript {
	if c.info.Kind == Ensembl {
		return found
	}
	best := map[string]transcript{}
	for _, t := range found {
		if b, ok := best[t.value.ID]; !ok || before(t, b) {
			best[t.value.ID] = t
		}
	}
	return slices.DeleteFunc(found, func(t transcript) bool { return best[t.value.ID] != t })
}

// distinct removes features with duplicate keys.
func distinct[T any](list []numbered[T]) []numbered[T] {
	return lists.DistinctBy(list, func(t numbered[T]) int { return t.number })
}

func before(t, u transcript) bool {
	if a, b := t.value.Source == "ensembl", u.value.Source == "ensembl"; a != b {
		return a
	}
	return t.number < u.number
}

func (c *Cache) loadTranscripts(file string) ([]transcript, int64, error) {
	root, err := readStorable(file)
	if err != nil {
		return nil, 0, err
	}

	b := builder{texts: texts{}, matrices: map[any]*matrix{}, refseq: c.info.Kind != Ensembl}
	var list []transcript
	for _, chromosome := range root.Hash {
		for _, v := range chromosome.Array {
			t, err := b.transcript(v)
			if err != nil {
				if c.skipped != nil {
					c.skipped(err)
				}
				continue
			}
			list = append(list, transcript{t, v.Get("dbID").Int()})
		}
	}

	share(list, b.refseq)
	list = distinct(list)

	size := int64(0)
	for text := range b.texts {
		size += int64(len(text)) + 16
	}
	for _, m := range b.matrices {
		size += m.size()
	}
	for _, x := range list {
		t := x.value
		size += int64(unsafe.Sizeof(*t)+unsafe.Sizeof(*t.Prepared)+unsafe.Sizeof(*t.Transcript)) +
			150*int64(len(t.Exons)) + 60*int64(len(t.Domains)+len(t.Attributes))
	}

	return list, size, nil
}

// share copies missing symbols and HGNC IDs from other transcripts of the same gene.
func share(list []transcript, refseq bool) {
	numbers := map[string]string{}
	genes := map[string]annotation.Gene{}
	for _, x := range list {
		t := x.value
		if t.Symbol != "" && t.HGNC != "" {
			numbers[t.Symbol] = t.HGNC
		}
		g := genes[t.GeneID]
		fill(&g, t.Gene)
		genes[t.GeneID] = g
	}
	for _, x := range list {
		t := x.value
		if n := numbers[t.Symbol]; n != "" {
			t.HGNC = n
		}
		if refseq {
			fill(&t.Gene, genes[t.GeneID])
		}
	}
}

func fill(g *annotation.Gene, from annotation.Gene) {
	for _, pair := range [][2]*string{{&g.Symbol, &from.Symbol}, {&g.SymbolSource, &from.SymbolSource},
		{&g.HGNC, &from.HGNC}} {
		if *pair[0] == "" {
			*pair[0] = *pair[1]
		}
	}
}
