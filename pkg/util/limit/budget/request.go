package budget

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const (
	// RequestBytes is what a request in progress counts besides its header and body.
	RequestBytes = 16 << 10
	// Light is the size up to which a header or a body is part of RequestBytes.
	Light = 4 << 10
	// MaxWait is how long a request waits for memory.
	MaxWait = 20 * time.Second

	// fieldBytes is the memory of a header field besides its text.
	fieldBytes = 64
)

// ErrFull means that there was no memory for a request in time.
var ErrFull = errors.New("budget: no memory for the request")

// HeaderBytes returns the memory of a request's target and header.
func HeaderBytes(r *http.Request) int64 {
	n := len(r.RequestURI) + len(r.Host)
	for name, values := range r.Header {
		for _, value := range values {
			n += fieldBytes + len(name) + len(value)
		}
	}
	return int64(n)
}

// BufferBytes returns the memory that [Intake.Receive] holds while a body arrives. length is -1 if it is unknown.
func BufferBytes(length int64) int64 {
	if length < 0 {
		return spill.ShortBody + 1
	}
	return min(length, spill.ShortBody) + 1 // one more byte shows the end
}

// Intake receives request bodies. A long body goes to a file while it arrives, and claims its memory in one piece when
// it is complete. A slow or unfinished upload therefore takes no room from others.
type Intake struct {
	Budget *Budget
	Disk   *spill.Disk
	Max    int64 // the longest body that is read to its end; it is more than spill.ShortBody
	Copies int64 // how many times its length a body takes while it is handled
	// PerValue is the further memory for each comma of a body, if its values are parsed one by one.
	PerValue int64
	// Hops is the number of edges that have forwarded the bodies. Each number has its own accounts, so two edges that
	// forward to each other cannot wait for each other.
	Hops int

	fetched bool // the bodies are responses; see ReadFetched
}

// Body is a request body in memory. Close drops it and releases its claim.
type Body struct {
	// Bytes is the content. Of a longer body than Intake.Max, it is the first Max+1 bytes.
	Bytes []byte

	mu    sync.Mutex // a transport may still read while the handler closes
	read  int
	claim *Claim
}

func (b *Body) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	switch {
	case b.read > len(b.Bytes):
		return 0, http.ErrBodyReadAfterClose
	case b.read == len(b.Bytes):
		return 0, io.EOF
	}

	n := copy(p, b.Bytes[b.read:])
	b.read += n
	return n, nil
}

// Close implements [io.Closer].
func (b *Body) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.claim.Release()
	b.Bytes, b.read = nil, 1
	return nil
}

// Receive reads a body whose length is announced, or -1. It returns ErrFull, the error of ctx, or that of source.
func (in Intake) Receive(ctx context.Context, client fairqueue.Client, source io.Reader, length int64) (*Body, error) {
	source = io.LimitReader(source, in.Max+1)
	body := new(Body)

	first, ended, err := fill(make([]byte, 0, BufferBytes(length)), source)
	if ended && length < 0 { // the buffer may be far longer than the body
		first = bytes.Clone(first)
	}

	switch {
	case err != nil:
	case !ended:
		err = in.receiveLong(ctx, client, body, first, source, length)
	case len(first) > Light:
		body.Bytes = first
		body.claim, err = in.claim(ctx, client, int64(len(first)), commas(first))
	default:
		body.Bytes = first
	}
	if err != nil {
		body.Close()
		return nil, err
	}
	return body, nil
}

// receiveLong reads into body the bytes of piece and the rest of source.
func (in Intake) receiveLong(
	ctx context.Context, client fairqueue.Client, body *Body, piece []byte, source io.Reader, announced int64,
) error {
	file := in.Disk.NewQueue()
	defer file.Close()

	var err error
	ended, values := false, commas(piece)
	for !ended {
		written, full := file.Write(piece)
		if full != nil { // the rest arrives in memory
			piece = piece[written:]
			break
		}

		piece, ended, err = fill(piece[:0], source)
		if err != nil {
			return err
		}
		values += commas(piece)
	}

	length := in.Max + 1 // at most
	switch {
	case ended:
		length = file.Len() + int64(len(piece))
	case announced >= 0:
		length = min(announced, length)
	}

	body.claim, err = in.claim(ctx, client, length, values)
	if err != nil {
		return err
	}

	arrived := io.MultiReader(file, bytes.NewReader(piece))
	if ended {
		body.Bytes, _, err = fill(make([]byte, 0, length), arrived)
		return err
	}

	body.Bytes, err = io.ReadAll(io.MultiReader(arrived, source))
	body.claim.Shrink(in.cost(int64(len(body.Bytes)), commas(body.Bytes)))
	return err
}

// cost returns the memory of a body while it is handled.
func (in Intake) cost(length, values int64) int64 {
	return min(in.Copies*length+in.PerValue*values, in.Budget.limit())
}

// claim waits for the memory of a body.
func (in Intake) claim(ctx context.Context, client fairqueue.Client, length, values int64) (*Claim, error) {
	if in.fetched {
		return in.Budget.Acquire(ctx, client, Fetched, in.cost(length, values))
	}

	byHops := [...]Kind{Content, firstHop, secondHop, lastHop}
	return in.Budget.Await(ctx, client, byHops[min(in.Hops, len(byHops)-1)], in.cost(length, values))
}

// Await is like [Budget.Acquire], but returns ErrFull after MaxWait.
func (b *Budget) Await(ctx context.Context, client fairqueue.Client, kind Kind, n int64) (*Claim, error) {
	limited, cancel := context.WithTimeout(ctx, MaxWait)
	defer cancel()

	claim, err := b.Acquire(limited, client, kind, n)
	if err != nil && ctx.Err() == nil {
		return nil, ErrFull
	}
	return claim, err
}

func commas(text []byte) int64 { return int64(bytes.Count(text, []byte{','})) }

// fill appends from source until buffer is full or source has ended.
func fill(buffer []byte, source io.Reader) (filled []byte, ended bool, err error) {
	for len(buffer) < cap(buffer) {
		n, err := source.Read(buffer[len(buffer):cap(buffer)])
		buffer = buffer[:len(buffer)+n]

		if err == io.EOF {
			return buffer, true, nil
		}
		if err != nil {
			return nil, false, err
		}
	}
	return buffer, false, nil
}
