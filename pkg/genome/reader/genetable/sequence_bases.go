package genetable

import (
	"context"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// AppendBases appends the bases of a gene or of one of its parts, in reading direction.
func (s *Sequences) AppendBases(ctx context.Context, b []byte, g *Gene, at assembly.Slice) ([]byte, error) {
	if g.isPart { // the next row is of a distant gene, so a window would be wasted
		bases, err := s.reader.Assembly.Bases(ctx, at)
		return append(b, bases...), err
	}
	return s.window.append(ctx, b, at, g.Slice())
}

// AppendUpstream appends the n bases before a slice, in its reading direction. See [Sequences.AppendDownstream].
func (s *Sequences) AppendUpstream(ctx context.Context, b []byte, of assembly.Slice, n int64) ([]byte, error) {
	return s.appendFlank(ctx, b, of, n, of.Forward())
}

// AppendDownstream appends the n bases after a slice, in its reading direction. A flank stops at the end of a linear
// sequence. On a circular one it passes the origin, and has at most the sequence's length less one base.
func (s *Sequences) AppendDownstream(ctx context.Context, b []byte, of assembly.Slice, n int64) ([]byte, error) {
	return s.appendFlank(ctx, b, of, n, !of.Forward())
}

// appendFlank appends the bases at the lower or the higher positions beside a slice.
func (s *Sequences) appendFlank(ctx context.Context, b []byte, of assembly.Slice, n int64, lower bool) ([]byte, error) {
	length, circular := of.On.Length, s.reader.Assembly.Circular(of.On)
	if circular {
		n = min(n, length-1)
	}
	if n <= 0 {
		return b, nil
	}

	flank := of
	flank.Start, flank.End = of.End+1, of.End+n
	if lower {
		flank.Start, flank.End = of.Start-n, of.Start-1
	}

	if circular {
		onCircle := func(position int64) int64 { return (position-1+length)%length + 1 }
		flank.Start, flank.End = onCircle(flank.Start), onCircle(flank.End)
	} else {
		flank.Start, flank.End = max(flank.Start, 1), min(flank.End, length)
	}
	return s.window.append(ctx, b, flank, flank)
}

const (
	// windowMargin is read on both sides. It serves flanks and the next genes, and makes a read too long for the
	// assembly's cache of short reads, which a pass over the genome would flush.
	windowMargin = 3 * genomedb.DNAPiece / 2
	// longestWindow limits the memory of a window. It holds the longest human gene.
	longestWindow = 4 << 20
)

// window holds a stretch of the genome, so that a gene costs one read however many exons and transcripts it has.
type window struct {
	assembly *assembly.Assembly
	at       assembly.Slice // forward
	bases    []byte
}

// append appends the bases of a slice. If they must be read, it reads all of around, whose other parts will follow.
func (w *window) append(ctx context.Context, b []byte, at, around assembly.Slice) ([]byte, error) {
	if at.Length() <= 0 {
		return b, nil
	}
	if at.Wraps() || at.Length() > longestWindow {
		bases, err := w.assembly.Bases(ctx, at)
		return append(b, bases...), err
	}

	if !contains(w.at, at) {
		if !contains(around, at) || around.Length() > longestWindow {
			around = at
		}
		if err := w.move(ctx, around); err != nil {
			return nil, err
		}
	}

	bases := w.bases[at.Start-w.at.Start : at.End-w.at.Start+1]
	if !at.Forward() {
		bases = bio.ReverseComplement(bases)
	}
	return append(b, bases...), nil
}

func (w *window) move(ctx context.Context, to assembly.Slice) error {
	to.Strand = 1
	to.Start = min(to.Start, max(to.Start-windowMargin, 1))
	to.End = max(to.End, min(to.End+windowMargin, to.On.Length))

	bases, err := w.assembly.Bases(ctx, to)
	if err != nil {
		return err
	}

	w.at, w.bases = to, bases
	return nil
}

// contains is false if outer wraps. inner must not.
func contains(outer, inner assembly.Slice) bool {
	return outer.On != nil && outer.On.ID == inner.On.ID && outer.Start <= inner.Start && inner.End <= outer.End
}
