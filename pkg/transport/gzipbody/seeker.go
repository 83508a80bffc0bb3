package gzipbody

import "io"

// Seeker reads the content of a stored gzip body at any offset. One goroutine uses it.
type Seeker struct {
	gzip  *io.SectionReader
	index Points

	reader *reader // nil before the first read
	piece  []byte  // the content just before the reader's offset
}

// NewSeeker returns a Seeker. If index is an [Index], the Seeker adds the points that it passes.
func NewSeeker(gzip *io.SectionReader, index Points) *Seeker {
	return &Seeker{gzip: gzip, index: index, piece: make([]byte, 0, 2*pieceBytes)}
}

// From returns at least one byte of the content, beginning at offset, or an error. At the end it returns io.EOF. The
// bytes are valid until the next call.
func (s *Seeker) From(offset int64) ([]byte, error) {
	if err := s.approach(offset); err != nil {
		return nil, err
	}

	for s.reader.offset <= offset {
		n, err := s.reader.Read(s.piece[:cap(s.piece)])
		s.piece = s.piece[:n]
		if err != nil {
			s.reader = nil
			return nil, err
		}
	}
	return s.piece[offset-s.pieceStart():], nil
}

func (s *Seeker) pieceStart() int64 { return s.reader.offset - int64(len(s.piece)) }

// approach moves to the last point before offset, unless reading on is shorter.
func (s *Seeker) approach(offset int64) error {
	liesAhead := s.reader != nil && offset >= s.pieceStart()
	if liesAhead && offset <= s.reader.offset {
		return nil
	}

	from, err := pointBefore(s.index, offset)
	if err != nil {
		return err
	}
	if liesAhead && from.content <= s.reader.offset {
		return nil
	}

	var passed func(boundary)
	if growing, ok := s.index.(*Index); ok {
		passed = growing.offer
	}

	s.reader = newReader(io.NewSectionReader(s.gzip, from.gzip, s.gzip.Size()-from.gzip), from, passed)
	s.piece = s.piece[:0]
	return nil
}

// Blocks supplies a body piece by piece, as [Seeker.From] does.
type Blocks interface {
	From(offset int64) ([]byte, error)
}

// NewReaderAt returns an [io.ReaderAt] for one goroutine. It reads a block once for a run of short reads.
func NewReaderAt(blocks Blocks) io.ReaderAt { return &blocksAt{blocks: blocks} }

type blocksAt struct {
	blocks Blocks
	block  []byte
	start  int64 // of block
}

func (r *blocksAt) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		if at < r.start || at >= r.start+int64(len(r.block)) {
			r.start = at
			if r.block, err = r.blocks.From(at); err != nil {
				return n, err
			}
		}
		n += copy(p[n:], r.block[at-r.start:])
	}
	return n, nil
}
