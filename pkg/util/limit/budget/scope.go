package budget

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const (
	// freeFetch is the length up to which a fetched body needs no claim. The number of fetches limits such bodies.
	freeFetch = 256 << 10
	// fetchedCopies counts a fetched body, its compressed form and its record in the store.
	fetchedCopies = 3
	// fetchedHold limits the time for which a fetched body counts. Storing and sending it takes far less. Without the
	// limit, a request that needs several bodies could wait for itself.
	fetchedHold = 2 * time.Second
)

// Scope is the context of a request whose fetches and long reads of the store draw on a budget.
type Scope struct {
	context.Context
	Budget *Budget
	Client fairqueue.Client
	Disk   *spill.Disk

	mu     sync.Mutex // guards the fields below
	bodies []*Body
	stored *Claim
	ended  bool
}

type scopeKey struct{}

// Value implements [context.Context].
func (s *Scope) Value(key any) any {
	if key == (scopeKey{}) {
		return s
	}
	return s.Context.Value(key)
}

// End releases the claims of the bodies that have been read or fetched.
func (s *Scope) End() {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, body := range s.bodies {
		body.Close()
	}
	s.stored.Release()
	s.bodies = nil
	s.stored = nil
	s.ended = true
}

// ReadFetched reads up to most bytes of a response. Within a [Scope], a long body arrives in a file, and then waits for
// its client's memory until ctx ends.
func ReadFetched(ctx context.Context, source io.Reader, most int64) ([]byte, error) {
	scope, _ := ctx.Value(scopeKey{}).(*Scope)
	if scope == nil || most <= freeFetch {
		return io.ReadAll(io.LimitReader(source, most))
	}

	first, err := io.ReadAll(io.LimitReader(source, freeFetch))
	if err != nil || len(first) < freeFetch {
		return first, err
	}

	in := Intake{Budget: scope.Budget, Disk: scope.Disk, Max: most - 1, Copies: fetchedCopies, fetched: true}
	body, err := in.Receive(ctx, scope.Client, io.MultiReader(bytes.NewReader(first), source), -1)
	if err != nil {
		return nil, err
	}
	content := body.Bytes

	scope.mu.Lock()
	defer scope.mu.Unlock()

	scope.bodies = append(scope.bodies, body)
	time.AfterFunc(fetchedHold, func() { body.Close() })
	return content, nil
}

// PutBack returns a response body that begins with start and continues with rest. Within a [Scope], a long start waits
// in a file, because a slow client may need far longer for it than it counts. What the file has no room for stays in
// memory.
func PutBack(ctx context.Context, start []byte, rest io.ReadCloser) io.ReadCloser {
	scope, _ := ctx.Value(scopeKey{}).(*Scope)
	if scope == nil || len(start) <= freeFetch {
		return joinedBody{io.MultiReader(bytes.NewReader(start), rest), rest.Close}
	}

	file := &filedStart{queue: scope.Disk.NewQueue()}
	written, _ := file.queue.Write(start) // the Disk reports its failures
	unfiled := append([]byte(nil), start[written:]...)

	return joinedBody{io.MultiReader(file, bytes.NewReader(unfiled), rest), func() error {
		file.close()
		return rest.Close()
	}}
}

type joinedBody struct {
	io.Reader
	close func() error
}

func (b joinedBody) Close() error { return b.close() }

// filedStart is the start of a body in a file, which is deleted once it has been read.
type filedStart struct {
	mu     sync.Mutex // a body may be closed during a read
	queue  *spill.Queue
	closed bool
}

func (f *filedStart) Read(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.closed {
		return 0, http.ErrBodyReadAfterClose
	}

	n, err := f.queue.Read(p)
	if err == io.EOF {
		f.queue.Close()
	}
	return n, err
}

func (f *filedStart) close() {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.queue.Close()
	f.closed = true
}
