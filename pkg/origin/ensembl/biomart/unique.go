package biomart

import (
	"context"
	"hash/maphash"
	"maps"
	"math"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb/memory"
)

const (
	// bytesPerLine is the most that a map takes for a digest.
	bytesPerLine = 40
	// linesPerBlock is the unit in which a set grows. Its first block fits in what the origin reserves for a response.
	linesPerBlock = 1 << 15
	// reusedLines is the size up to which clearing a map is cheaper than making another.
	reusedLines = 1 << 10
)

// borrowedBlocks counts the further blocks of all sets.
var borrowedBlocks atomic.Int64

// digest stands for a line. It is long enough that two lines never share one.
type digest struct{ high, low uint64 }

var seeds = [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}

// lineSet drops repeated lines in limited memory. All sets of the process together may take half as much as its
// caches, which shrink in turn. A set that cannot grow leaves half of the possible digests to another pass over the
// lines. The zero value is ready for use.
type lineSet struct {
	seen     map[digest]struct{}
	borrowed int // blocks

	// keepsOrder holds lines back while another pass is waiting. The last pass sends them in their places.
	keepsOrder bool
}

// pass is the work on the lines whose digests start with a number between from and to.
type pass struct {
	from, to uint64
	done     int // earlier passes have sent or held the distinct ones among so many first lines
}

// lineSource is the type of [result.lines].
type lineSource = func(ctx context.Context, add addLine, endOfPage func() error) error

// distinctInOrder drops the repeated lines of a sorted result.
func distinctInOrder(lines lineSource) lineSource {
	return func(ctx context.Context, add addLine, endOfPage func() error) error {
		seen := lineSet{keepsOrder: true}
		defer seen.release()

		return seen.distinct(func(add addLine) error { return lines(ctx, add, endOfPage) }, add)
	}
}

// distinct passes each line of generate to add once. It may call generate several times.
func (s *lineSet) distinct(generate func(addLine) error, add addLine) error {
	waiting := []pass{{to: math.MaxUint64}}
	var held positionSet

	for len(waiting) > 0 {
		p := waiting[len(waiting)-1]
		waiting = waiting[:len(waiting)-1]
		s.reset()

		position := 0
		err := generate(func(line []byte) error {
			if s.isFull() && !s.grow() {
				waiting = append(waiting, s.split(&p, position))
			}
			position++

			d := digest{maphash.Bytes(seeds[0], line), maphash.Bytes(seeds[1], line)}
			isNew := p.from <= d.high && d.high <= p.to && s.add(d) && position > p.done

			if s.keepsOrder && len(waiting) > 0 {
				if isNew {
					held.add(position)
				}
				return nil
			}

			wasHeld := held.take(position)
			if !isNew && !wasHeld {
				return nil
			}
			return add(line)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// add reports whether a digest is new.
func (s *lineSet) add(d digest) bool {
	before := len(s.seen)
	s.seen[d] = struct{}{}
	return len(s.seen) > before
}

// positionSet has a bit for each line.
type positionSet []byte

func (s *positionSet) add(position int) {
	for len(*s) <= position/8 {
		*s = append(*s, 0)
	}
	(*s)[position/8] |= 1 << (position % 8)
}

// take removes a position, and reports whether the set had it.
func (s positionSet) take(position int) bool {
	bit := byte(1) << (position % 8)
	if len(s) <= position/8 || s[position/8]&bit == 0 {
		return false
	}

	s[position/8] &^= bit
	return true
}

// split forgets the upper half of a pass's digests, and returns the pass that continues with them.
func (s *lineSet) split(p *pass, position int) pass {
	middle := p.from + (p.to-p.from)/2
	rest := pass{from: middle + 1, to: p.to, done: max(p.done, position)}

	p.to = middle
	maps.DeleteFunc(s.seen, func(d digest, _ struct{}) bool { return d.high > middle })
	return rest
}

func (s *lineSet) isFull() bool { return len(s.seen) >= (1+s.borrowed)*linesPerBlock }

// grow reports whether it could borrow a block.
func (s *lineSet) grow() bool {
	_, budget := memory.Usage()

	if borrowedBlocks.Add(1)*linesPerBlock*bytesPerLine > budget/2 {
		borrowedBlocks.Add(-1)
		return false
	}
	s.borrowed++
	return true
}

func (s *lineSet) reset() {
	if s.seen == nil || len(s.seen) > reusedLines {
		s.seen = map[digest]struct{}{}
	}
	clear(s.seen)
}

// release returns the set's memory.
func (s *lineSet) release() {
	borrowedBlocks.Add(int64(-s.borrowed))
	*s = lineSet{}
}
