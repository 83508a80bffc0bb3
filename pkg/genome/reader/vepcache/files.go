package vepcache

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// Part is a kind of data that has its own files in a cache.
type Part string

// The parts of a cache. Each value ends the names of the part's files.
const (
	TranscriptPart Part = ""
	KnownPart      Part = "_var"
	RegulationPart Part = "_reg"
)

// indexedFile holds all known variants of a chromosome in a tabix-indexed cache.
const indexedFile = "all_vars.gz"

// maxPlace exceeds the length of any chromosome.
const maxPlace = 1 << 33

// listing tells which files a chromosome's folder has.
type listing struct {
	intervals map[Part][]int // ascending interval numbers
	indexed   bool           // it has indexedFile
}

// list returns the listing of a folder. The folder "" has no files.
func (c *Cache) list(ctx context.Context, folder string) (*listing, error) {
	if folder == "" {
		return &listing{}, nil
	}

	l, err := c.memory.Get(ctx, key{"listing", folder, 0}, func(context.Context) (any, int64, error) {
		if err := c.unchanged(); err != nil {
			return nil, 0, err
		}
		entries, err := os.ReadDir(filepath.Join(c.info.Folder, folder))
		if err != nil {
			return nil, 0, err
		}
		return c.listingOf(entries), int64(200 + 8*len(entries)), nil
	})
	if err != nil {
		return nil, err
	}
	return l.(*listing), nil
}

func (c *Cache) listingOf(entries []os.DirEntry) *listing {
	l := &listing{intervals: map[Part][]int{}}
	for _, e := range entries {
		l.indexed = l.indexed || e.Name() == indexedFile

		digits, _, _ := strings.Cut(e.Name(), "-")
		start, err := strconv.Atoi(digits)
		if err != nil {
			continue
		}
		n := c.Interval(start)
		for _, part := range []Part{TranscriptPart, KnownPart, RegulationPart} {
			if e.Name() == c.file(n, part) {
				l.intervals[part] = append(l.intervals[part], n)
			}
		}
	}

	for _, numbers := range l.intervals {
		slices.Sort(numbers)
	}
	return l
}

// toRead returns the intervals whose files may hold a feature of the intervals first to last. A transcript or
// regulatory feature is stored in every interval that it overlaps, so the nearest file stands in for a missing one as
// far as it can. A known variant is stored only where it starts.
func (l *listing) toRead(part Part, first, last int) []int {
	numbers := l.intervals[part]
	from, hasFirst := slices.BinarySearch(numbers, first)
	to, hasLast := slices.BinarySearch(numbers, last)

	borrows := part != KnownPart
	if borrows && !hasFirst {
		from = max(from-1, 0)
	}
	if borrows || hasLast {
		to = min(to+1, len(numbers))
	}
	return numbers[from:to]
}

// Holds reports whether the cache has any file of a part for a chromosome.
func (c *Cache) Holds(ctx context.Context, part Part, chromosome string) (bool, error) {
	l, err := c.list(ctx, c.names.folder(chromosome))
	if err != nil {
		return false, err
	}
	if part == KnownPart && c.tabix {
		return l.indexed, nil
	}
	return len(l.intervals[part]) > 0, nil
}

// Missing returns the intervals between start and end that lack the file of a part. Adjacent intervals are joined.
// Ensembl writes a file for every interval of a chromosome, also for an empty one, so a complete cache lacks none
// before the chromosome's end. A part that info.txt does not declare is never missing.
func (c *Cache) Missing(ctx context.Context, part Part, chromosome string, start, end int) ([]effect.Range, error) {
	undeclared := (part == KnownPart && !c.info.Variants) || (part == RegulationPart && !c.info.Regulation)
	if undeclared || start > end {
		return nil, nil
	}

	l, err := c.list(ctx, c.names.folder(chromosome))
	if err != nil {
		return nil, err
	}
	present := l.intervals[part]
	if part == KnownPart && c.tabix {
		if l.indexed {
			return nil, nil
		}
		present = nil
	}

	var gaps []effect.Range
	next, last := c.Interval(start), c.Interval(min(end, maxPlace))
	from, _ := slices.BinarySearch(present, next)
	for _, n := range present[from:] {
		if n > last {
			break
		}
		if n > next {
			gaps = append(gaps, effect.Range{Start: next*c.interval + 1, End: n * c.interval})
		}
		next = n + 1
	}
	if next <= last {
		gaps = append(gaps, effect.Range{Start: next*c.interval + 1, End: (last + 1) * c.interval})
	}
	return gaps, nil
}

// Has reports whether the cache has a folder for a chromosome.
func (c *Cache) Has(chromosome string) bool { return c.names.folder(chromosome) != "" }

// Interval returns the number of the interval that contains a position.
func (c *Cache) Interval(place int) int { return (max(place, 1) - 1) / c.interval }

// HasInterval reports whether the cache has a transcript file for a position.
func (c *Cache) HasInterval(chromosome string, place int) bool {
	_, err := os.Stat(filepath.Join(c.info.Folder, c.names.folder(chromosome), c.file(c.Interval(place), TranscriptPart)))
	return err == nil
}

// file returns the file name of interval n.
func (c *Cache) file(n int, part Part) string {
	return fmt.Sprintf("%d-%d%s.gz", n*c.interval+1, (n+1)*c.interval, part)
}
