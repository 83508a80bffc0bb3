package vcfstore

// This file finds variants by name.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// maxPlaces limits the records that share an ID. Some files have a constant in that column.
const maxPlaces = 1000

// Named returns the variants that have a name or synonym, ignoring case.
func (s *Store) Named(ctx context.Context, name string) (found []Variant, err error) {
	err = s.EachNamed(ctx, []string{name}, func(_ string, variants []Variant) error {
		found = variants
		return nil
	})
	return found, err
}

// EachNamed calls each with the variants of every name that has some; see [Store.Named]. The calls follow the order of
// the files, so that neighbours share the read of a chunk. No query is open during a call. If several names fail, the
// error is that of the first in the list.
func (s *Store) EachNamed(ctx context.Context, names []string, each func(name string, found []Variant) error) error {
	chunks, err := s.chunksOfNames(ctx, names)
	if err != nil {
		return err
	}

	var order []int
	for i := range names {
		if len(chunks[i]) > 0 {
			order = append(order, i)
		}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(chunks[a][0], chunks[b][0]) })

	var failure error
	failed := len(names)
	for _, i := range order {
		if i > failed {
			continue
		}

		found, err := s.namedIn(ctx, names[i], chunks[i])
		if len(found) > 0 {
			err = each(names[i], found)
		}
		if err != nil {
			failure, failed = err, i
		}
	}
	return failure
}

// chunksOfNames returns for each name the sorted chunks that may hold it.
func (s *Store) chunksOfNames(ctx context.Context, names []string) ([][]int64, error) {
	keys := make([]int64, len(names))
	for i, name := range names {
		keys[i] = NameKey(name, 0)
	}

	segments, err := s.segments(ctx)
	if err != nil {
		return nil, err
	}

	chunks := make([][]int64, len(names))
	for _, segment := range segments {
		for done := 0; done < len(keys); {
			n, err := segment.readChunksOfKeys(ctx, keys[done:], chunks[done:])
			if err != nil {
				return nil, err
			}
			done += n
		}
	}

	for i, ids := range chunks {
		slices.Sort(ids)
		chunks[i] = ids[:min(len(ids), enoughChunks)]
	}
	return chunks, nil
}

// enoughChunks is the number of chunks in which a name surely has too many places.
const enoughChunks = 2 * maxPlaces

var errEnoughChunks = errors.New("a name has enough chunks")

// readChunksOfKeys adds the chunks of the first n keys with one query. These are all, unless a name is in so many
// chunks that it will be refused. The query ends there, because that name may be in millions.
func (s segment) readChunksOfKeys(ctx context.Context, keys []int64, chunks [][]int64) (n int, err error) {
	// The rows come in the order of the keys, and then in that of the chunks.
	const query = `SELECT k.key, n.name_key FROM json_each(?) k CROSS JOIN {vcf_name} n
		WHERE n.name_key BETWEEN k.value AND k.value + ?`
	list, _ := json.Marshal(keys) // numbers cannot fail

	var i, key, previous, count int64
	err = s.Each(ctx, query, []any{string(list), MaxChunk}, func(scan func(...any) error) error {
		if err := scan(&i, &key); err != nil {
			return err
		}

		if i != previous {
			previous, count = i, 0
		}
		count++

		chunks[i] = append(chunks[i], s.chunkID(key&MaxChunk))
		if count == enoughChunks {
			return errEnoughChunks
		}
		return nil
	})
	if errors.Is(err, errEnoughChunks) {
		return int(i) + 1, nil
	}
	return len(keys), err
}

// namedIn returns the variants of some chunks that have a name.
func (s *Store) namedIn(ctx context.Context, name string, chunks []int64) (found []Variant, _ error) {
	wanted := withName(name)
	for _, chunk := range chunks {
		named, err := s.search(ctx, chunk, wanted)
		if err != nil {
			return nil, err
		}
		named, err = s.dropSuperseded(ctx, named)
		if err != nil {
			return nil, err
		}

		for _, v := range named {
			found = append(found, *v)
		}
		if len(found) > maxPlaces {
			return nil, genomedb.Refuse("More than %d variants have the ID '%s'. Request them by location", maxPlaces, name)
		}
	}
	return found, nil
}
