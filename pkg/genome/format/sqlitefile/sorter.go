package sqlitefile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"unsafe"
)

// Sorter sorts entries by key. If they exceed its memory budget, it spills them to a file. It is not safe for
// concurrent use.
type Sorter struct {
	dir    string
	budget int
	arena  []byte
	refs   []ref
	runs   []run
	file   *os.File // holds all runs; already unlinked
	size   int64
}

// ref is an entry in the arena: its key, a length, its data.
type ref struct {
	prefix uint64 // the key's first bytes, so that most comparisons end here
	at     uint32
	key    uint32
}

type run struct{ start, end int64 }

// NewSorter returns a Sorter that spills to dir when it exceeds budget bytes. The caller closes it.
func NewSorter(dir string, budget int) *Sorter {
	return &Sorter{dir: dir, budget: min(max(budget, 1<<16), math.MaxUint32/2)}
}

// Add copies an entry.
func (s *Sorter) Add(key, data []byte) error {
	need := len(key) + len(data) + binary.MaxVarintLen32
	if len(s.refs) > 0 && len(s.arena)+need+(len(s.refs)+1)*int(unsafe.Sizeof(ref{})) > s.budget {
		if err := s.spill(); err != nil {
			return err
		}
	}
	if len(s.arena)+need > math.MaxUint32 {
		return fmt.Errorf("an entry of %d bytes is too large", need)
	}

	if len(s.arena)+need > cap(s.arena) {
		s.arena = grown(s.arena, need+s.nextCapacity(len(s.arena)))
	}
	if len(s.refs) == cap(s.refs) {
		s.refs = grown(s.refs, 1+s.nextCapacity(len(s.refs)))
	}

	r := ref{prefix: prefix(key), at: uint32(len(s.arena)), key: uint32(len(key))}
	s.arena = append(s.arena, key...)
	s.arena = binary.AppendUvarint(s.arena, uint64(len(data)))
	s.arena = append(s.arena, data...)
	s.refs = append(s.refs, r)
	return nil
}

// nextCapacity returns the capacity for a full buffer. It doubles, because append would grow it by a quarter at a time
// and leave four times its size as garbage. But it stops a little beyond the buffer's share of the budget.
func (s *Sorter) nextCapacity(length int) int {
	used := len(s.arena) + len(s.refs)*int(unsafe.Sizeof(ref{}))
	share := length * s.budget / max(used, 1)
	return max(length, min(2*length, share+share/16))
}

// grown returns a copy of a buffer with the given capacity.
func grown[T any](buffer []T, capacity int) []T { return append(make([]T, 0, capacity), buffer...) }

func prefix(key []byte) uint64 {
	if len(key) >= 8 {
		return binary.BigEndian.Uint64(key)
	}
	var b [8]byte
	copy(b[:], key)
	return binary.BigEndian.Uint64(b[:])
}

func (s *Sorter) sort() {
	slices.SortFunc(s.refs, func(a, b ref) int {
		if a.prefix != b.prefix {
			if a.prefix < b.prefix {
				return -1
			}
			return 1
		}
		return bytes.Compare(s.arena[a.at:a.at+a.key], s.arena[b.at:b.at+b.key])
	})
}

func (s *Sorter) data(r ref) []byte {
	rest := s.arena[r.at+r.key:]
	n, k := binary.Uvarint(rest)
	return rest[k : k+int(n)]
}

// spill writes the buffered entries as a sorted run.
func (s *Sorter) spill() error {
	if s.file == nil {
		f, err := os.CreateTemp(s.dir, "sort-*")
		if err != nil {
			return err
		}
		s.file = f
		if err := os.Remove(f.Name()); err != nil { // the space is freed on close, even after a crash
			return err
		}
	}

	s.sort()
	w := bufio.NewWriterSize(s.file, 1<<18)
	start := s.size
	var head [2 * binary.MaxVarintLen32]byte
	for _, r := range s.refs {
		data := s.data(r)
		h := binary.AppendUvarint(head[:0], uint64(r.key))
		h = binary.AppendUvarint(h, uint64(len(data)))
		w.Write(h)
		w.Write(s.arena[r.at : r.at+r.key])
		w.Write(data) // Flush reports any error
		s.size += int64(len(h)) + int64(r.key) + int64(len(data))
	}

	if err := w.Flush(); err != nil {
		return err
	}

	s.runs = append(s.runs, run{start, s.size})
	s.arena, s.refs = s.arena[:0], s.refs[:0]
	return nil
}

// Each calls do for all entries in key order, and may be called only once. The slices are valid only during the call.
// The order of equal keys is undefined.
func (s *Sorter) Each(do func(key, data []byte) error) error {
	if s.file == nil {
		s.sort()
		for _, r := range s.refs {
			if err := do(s.arena[r.at:r.at+r.key], s.data(r)); err != nil {
				return err
			}
		}
		return nil
	}
	if len(s.refs) > 0 {
		if err := s.spill(); err != nil {
			return err
		}
	}
	s.arena, s.refs = nil, nil
	return s.merge(do)
}

// Close frees memory and files.
func (s *Sorter) Close() error {
	s.arena, s.refs = nil, nil
	if s.file == nil {
		return nil
	}
	f := s.file
	s.file = nil
	return f.Close()
}

// stream reads one run.
type stream struct {
	r         *bufio.Reader
	key, data []byte
	prefix    uint64
}

func (s *stream) next() (bool, error) {
	k, err := binary.ReadUvarint(s.r)
	if err == io.EOF {
		return false, nil
	}
	n, err2 := binary.ReadUvarint(s.r)
	if err := errors.Join(err, err2); err != nil {
		return false, err
	}
	s.key = slices.Grow(s.key[:0], int(k))[:k]
	s.data = slices.Grow(s.data[:0], int(n))[:n]
	_, err = io.ReadFull(s.r, s.key)
	if err == nil {
		_, err = io.ReadFull(s.r, s.data)
	}
	s.prefix = prefix(s.key)
	return err == nil, err
}

func (s *stream) less(other *stream) bool {
	if s.prefix != other.prefix {
		return s.prefix < other.prefix
	}
	return bytes.Compare(s.key, other.key) < 0
}

// merge merges all runs in one pass. Their buffers share the budget.
func (s *Sorter) merge(do func(key, data []byte) error) error {
	buffer := min(max(s.budget/len(s.runs), 1<<12), 1<<18)
	var heap []*stream
	for _, r := range s.runs {
		t := &stream{r: bufio.NewReaderSize(io.NewSectionReader(s.file, r.start, r.end-r.start), buffer)}
		ok, err := t.next()
		if err != nil {
			return err
		}
		if ok {
			heap = append(heap, t)
		}
	}

	for i := len(heap)/2 - 1; i >= 0; i-- {
		siftDown(heap, i)
	}

	for len(heap) > 0 {
		t := heap[0]
		if err := do(t.key, t.data); err != nil {
			return err
		}

		ok, err := t.next()
		if err != nil {
			return err
		}
		if !ok {
			heap[0] = heap[len(heap)-1]
			heap = heap[:len(heap)-1]
		}
		siftDown(heap, 0)
	}

	return nil
}

// siftDown restores the heap's order below i.
func siftDown(heap []*stream, i int) {
	for {
		least := i
		for _, c := range [2]int{2*i + 1, 2*i + 2} {
			if c < len(heap) && heap[c].less(heap[least]) {
				least = c
			}
		}
		if least == i {
			return
		}
		heap[i], heap[least] = heap[least], heap[i]
		i = least
	}
}
