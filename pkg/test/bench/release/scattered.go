//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"mirrornet/pkg/test/bench/release/dataset"
)

const batchSize = 200

func jsonList(field string, items []string) string {
	text, _ := json.Marshal(map[string][]string{field: items}) // cannot fail for strings
	return string(text)
}

// regionBatch asks for the consequences of variants by position. The answer must name each known one.
func regionBatch(variants []dataset.Variant, query string) request {
	r := request{path: "/vep/human/region" + query}

	var lines []string
	for _, v := range variants {
		line := fmt.Sprintf("%s %d . %s %s", v.Chromosome, v.At, v.Ref, v.Alt)
		lines = append(lines, line)

		r.want = append(r.want, strconv.Quote(line))
		if v.Name != "" {
			r.want = append(r.want, strconv.Quote(v.Name))
		}
	}

	r.body = jsonList("variants", lines)
	return r
}

// idBatch asks for the consequences of known variants by name. The answer must have each position.
func idBatch(variants []dataset.Variant) request {
	r := request{path: "/vep/human/id"}

	var names []string
	for _, v := range variants {
		names = append(names, v.Name)
		r.want = append(r.want, fmt.Sprintf(`"start":%d`, v.At))
	}

	r.body = jsonList("ids", names)
	return r
}

// probeBatches returns a request for one variant, which opens the databases, and then batches of other variants.
func probeBatches(g generated, batches int, ask func([]dataset.Variant) request) []request {
	requests := []request{ask(g.Probes[:1])}
	for batch := range slices.Chunk(g.Probes[1:1+batches*batchSize], batchSize) {
		requests = append(requests, ask(batch))
	}
	return requests
}

// twice holds the answers of a new origin that gets each request and then the same again.
type twice struct {
	first, repeated []answer
	peak            int64
}

// askTwice does not count the first request.
func (b *bench) askTwice(ctx context.Context, label string, t target, requests []request) (result twice, err error) {
	u, err := b.withServer(ctx, label, t, func(s *server) error {
		if _, err := s.ask(ctx, requests[0]); err != nil {
			return err
		}

		for _, r := range requests[1:] {
			pair, err := s.measureAll(ctx, []request{r, r})
			if err != nil {
				return err
			}
			result.first, result.repeated = append(result.first, pair[0]), append(result.repeated, pair[1])
		}
		return sameBodies(requests[1:], result.first, result.repeated)
	})

	result.peak = u.Peak
	return result, err
}

var twiceColumns = []string{"First time, CPU", "Wall", "Repeated, CPU", "Ratio", "Answer", "Memory"}

func (t twice) ratio() float64 {
	first, _ := mean(t.first)
	repeated, _ := mean(t.repeated)
	return ratio(first.CPU, repeated.CPU)
}

// cells returns a table's row with twiceColumns.
func (t twice) cells(name string) []string {
	first, size := mean(t.first)
	repeated, _ := mean(t.repeated)
	return []string{name, duration(first.CPU), duration(first.Wall), duration(repeated.CPU), times(t.ratio()),
		fileSize(size), mebibytes(t.peak)}
}

// deletions returns a short deletion, and then long ones at different places of the longest dense stretch.
func deletions(g generated, length int) (requests []request) {
	for i, n := range []int{1, length, length, length} {
		start := g.LongStretch.From + i*length + 1
		requests = append(requests, request{
			path: fmt.Sprintf("/vep/human/region/1:%d-%d/-", start, start+n-1),
			want: []string{fmt.Sprintf(`"end":%d`, start+n-1), `"most_severe_consequence"`},
		})
	}
	return requests
}

func (b *bench) scattered(ctx context.Context) error {
	g, folder, err := b.release(ctx, withEverything)
	if err != nil {
		return err
	}

	batches := min(b.starts, 5)
	byPosition := func(query string) []request {
		return probeBatches(g, batches, func(list []dataset.Variant) request { return regionBatch(list, query) })
	}
	deleted := min(200_000, g.LongStretch.Len()/4)

	t := table{title: "Scattered variants", head: append([]string{"Request"}, twiceColumns...),
		note: fmt.Sprintf("Means of %d batches to a new origin with genes, known variants and regulation. "+
			"Each variant lies among known variants at one in 3 bp.", batches)}

	for i, kind := range []struct {
		name     string
		requests []request
	}{
		{"200 positions", byPosition("")},
		{"200 positions, `hgvs=1`", byPosition("?hgvs=1")},
		{"200 rs numbers", probeBatches(g, batches, idBatch)},
		{fmt.Sprintf("one deletion of %s bases", count(deleted)), deletions(g, deleted)},
	} {
		result, err := b.askTwice(ctx, kind.name, serving(folder.dir), kind.requests)
		if err != nil {
			return err
		}

		t.add(result.cells(kind.name)...)
		if i == 0 {
			b.wantAtMost("200 scattered variants, first time against repeated", result.ratio(), 10, "×")
		}
	}

	fmt.Fprint(b.out, &t)
	return nil
}
