package variantstore

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb/memory"
)

// memoryTable holds the rows of a table in memory, and counts the blocks that are read.
type memoryTable struct {
	data, roots []byte
	reads       int
}

func (m *memoryTable) output(chunkID int64, data []byte) error {
	if chunkID == rootsChunk {
		m.roots = bytes.Clone(data)
	} else {
		m.data = append(m.data, data...)
	}
	return nil
}

func (m *memoryTable) read(_ context.Context, offset, length int64) ([]byte, error) {
	m.reads++
	size := int64(len(m.data))
	return m.data[min(offset, size):min(offset+length, size)], nil
}

func (m *memoryTable) explain(err error) error { return err }

// trees returns the table's trees with an empty cache.
func (m *memoryTable) trees(t testing.TB, layouts ...layout) []tree {
	roots, err := parseRoots(m.roots)
	must(t, err)

	var trees []tree
	for i, root := range roots {
		trees = append(trees, tree{stream: m, layout: layouts[i], root: root, nodes: new(memory.LRU[nodeKey])})
		t.Cleanup(trees[i].nodes.Clear)
	}
	return trees
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// smallSorters makes sorters that spill to disk after a few hundred rows.
func smallSorters(t testing.TB) NewSorter {
	dir := t.TempDir()
	return func() Sorter { return sqlitefile.NewSorter(dir, 0) }
}

// tinyLeaves gives a tall tree for few rows.
var tinyLeaves = layout{numbers: 2, sortedBy: 2, intervals: true, blockRows: 2}

type interval struct{ key, extent int64 }

func writeIntervals(t testing.TB, sorted []interval) *memoryTable {
	m := &memoryTable{}
	out := newStreamWriter(m.output)

	w := newTreeWriter(out, tinyLeaves)
	for _, i := range sorted {
		must(t, w.add(row{numbers: []int64{i.key, i.extent}}))
	}

	must(t, w.finish())
	must(t, out.finish())
	return m
}

func searchIntervals(ctx context.Context, in *tree, low, high int64) (found []interval, err error) {
	err = in.search(ctx, low, high, func(leaf *block, row int) error {
		found = append(found, interval{leaf.numbers[0].at(row), leaf.numbers[1].at(row)})
		return nil
	})
	return found, err
}

func randomIntervals(random *rand.Rand, count int) (list []interval) {
	extents := []int64{-1, 0, 0, 0, 0, 0, 1, 5, 700}
	for range count {
		list = append(list, interval{random.Int64N(2000) - 1000, extents[random.IntN(len(extents))]})
	}

	slices.SortFunc(list, func(a, b interval) int { return cmp.Compare(a.key, b.key) })
	return list
}

// The counts fill a leaf and a directory exactly, or by one more or less.
func TestTreeAgreesWithList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))

	for _, count := range []int{0, 1, 2, 3, 511, 512, 513, 514, 1024, 1300} {
		all := randomIntervals(random, count)
		tree := &writeIntervals(t, all).trees(t, tinyLeaves)[0]

		for range 100 {
			low := random.Int64N(2200) - 1100
			high := low + random.Int64N(20) - 1
			want := slices.DeleteFunc(slices.Clone(all), func(i interval) bool {
				return i.key > high || i.key+max(i.extent, 0) < low
			})

			got, err := searchIntervals(t.Context(), tree, low, high)
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("%d rows, from %d to %d: %v, %v; want %v", count, low, high, got, err, want)
			}
		}

		for number, want := range all {
			leaf, row, err := tree.row(t.Context(), int64(number))
			if err != nil || leaf.numbers[0].at(row) != want.key {
				t.Fatalf("%d rows: row %d is not %v: %v", count, number, want, err)
			}
		}
		if _, _, err := tree.row(t.Context(), int64(count)); !errors.Is(err, errDamaged) {
			t.Errorf("%d rows: the row after the last gives %v", count, err)
		}
	}
}

func TestLongRowWidensNoSearch(t *testing.T) {
	all := []interval{{0, 1900}}
	for key := range int64(2000) {
		all = append(all, interval{key + 1, 0})
	}
	m := writeIntervals(t, all)

	// The root and the point's directory and leaf. Within the long row, also its directory and leaf.
	for key, want := range map[int64]int{1500: 5, 1950: 3} {
		m.reads = 0
		_, err := searchIntervals(t.Context(), &m.trees(t, tinyLeaves)[0], key, key)
		if err != nil || m.reads != want {
			t.Errorf("key %d: %d blocks were read, %v; want %d", key, m.reads, err, want)
		}
	}
}

func TestSearchEndsWithItsContext(t *testing.T) {
	tree := &writeIntervals(t, randomIntervals(rand.New(rand.NewPCG(2, 2)), 100)).trees(t, tinyLeaves)[0]
	ctx, cancel := context.WithCancel(t.Context())

	visited := 0
	err := tree.search(ctx, math.MinInt64, math.MaxInt64, func(*block, int) error {
		visited++
		cancel()
		return nil
	})
	if !errors.Is(err, context.Canceled) || visited > tinyLeaves.blockRows {
		t.Errorf("%d rows were visited, %v", visited, err)
	}
}

func TestEveryDamagedByteIsNoticed(t *testing.T) {
	m := writeIntervals(t, randomIntervals(rand.New(rand.NewPCG(3, 3)), 9))

	for i := range m.data {
		m.data[i] ^= 0x10
		_, err := searchIntervals(t.Context(), &m.trees(t, tinyLeaves)[0], math.MinInt64, math.MaxInt64)
		if !errors.Is(err, errDamaged) {
			t.Errorf("byte %d of the blocks: %v", i, err)
		}
		m.data[i] ^= 0x10
	}

	for i := range m.roots {
		changed := bytes.Clone(m.roots)
		changed[i] ^= 1

		for _, data := range [][]byte{changed, m.roots[:i]} {
			if _, err := parseRoots(data); !errors.Is(err, errDamaged) {
				t.Errorf("byte %d of the roots: %v", i, err)
			}
		}
	}
}

func TestNewerFormatIsRefused(t *testing.T) {
	_, err := parseRoots([]byte{format + 1})
	if err == nil || !strings.Contains(err.Error(), "format 2") || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("the error is %v", err)
	}
}

// FuzzBlock gives its input a valid checksum, so that it reaches the parser.
func FuzzBlock(f *testing.F) {
	features := newBlockWriter(featureLayout)
	r := newRow(featureLayout)
	for _, feature := range slices.Repeat(oddFeatures, 4) {
		feature.write(r)
		features.add(r)
	}

	directory := newBlockWriter(directoryLayout)
	directory.add((&child{key: 1, reach: 2, rows: 3, length: 40}).row())

	for _, w := range []*blockWriter{features, directory} {
		data := w.flush(nil, 0)
		f.Add(data[:len(data)-4])
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		const offset = 1000
		parseRoots(data)
		data = binary.LittleEndian.AppendUint32(bytes.Clone(data), checksum(data, offset))

		children, _ := parseDirectory(data, offset, 1)
		for _, c := range children {
			if c.height != 0 || c.offset+c.length > offset {
				t.Errorf("a child is not below and before its directory: %+v", c)
			}
		}

		leaf, err := parseBlock(data, offset, featureLayout)
		if err != nil {
			return
		}
		must(t, (&tree{layout: featureLayout}).searchLeaf(&leaf, 0, math.MaxInt64, func(*block, int) error { return nil }))
		for row := range leaf.rows {
			readFeature(&leaf, row)
		}
	})
}
