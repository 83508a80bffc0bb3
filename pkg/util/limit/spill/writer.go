package spill

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/wake"
)

const (
	// DefaultAhead is how far a response may run ahead of its client. It covers every response that can be stored.
	DefaultAhead = 32 << 20
	// fullPatience is the total wait for room after which [Writer.Blocked] is consulted, and consulted again.
	fullPatience = 500 * time.Millisecond

	// earnedPerByte is the patience that a client regains. Above 100 MB/s, it therefore needs no file.
	earnedPerByte = 10 * time.Nanosecond

	// A waiting client holds one piece in memory, and its TLS and HTTP/2 buffers grow to the same size. Large pieces are
	// faster, so they are used unless more than manySenders responses are under way.
	largePiece  = 32 << 10
	smallPiece  = 8 << 10
	manySenders = 64

	maxAppend = 256 << 10 // of one write to the file
)

// ErrBlocked ends a Write at the request of [Writer.Blocked]. The Writer remains usable.
var ErrBlocked = errors.New("spill: the client is slow and its file is full")

var (
	largePieces = sync.Pool{New: func() any { return new(make([]byte, largePiece)) }}
	smallPieces = sync.Pool{New: func() any { return new(make([]byte, smallPiece)) }}
)

// Writer is a ResponseWriter that does not wait for a slow client. Another goroutine sends the body, and what the
// client does not take in time goes to a file. Write blocks only if that file may not grow.
//
// One goroutine uses a Writer and its exported fields. It must call Close before the handler returns.
type Writer struct {
	// Ahead limits the bytes in the file.
	Ahead int64
	// Blocked, if not nil, is called repeatedly while Write waits for room. If it returns true, Write ends with
	// ErrBlocked.
	Blocked func() bool

	client      http.ResponseWriter
	maxPatience time.Duration
	trailer     http.Header   // replaces the client's header once the sender runs
	waited      time.Duration // for room, since Blocked was last called
	timer       *time.Timer
	work        chan struct{} // wakes the sender
	taken       chan struct{} // wakes Write
	done        chan struct{} // closed when the sender has ended; nil before it starts

	mu       sync.Mutex // guards the fields below
	queue    Queue
	offered  []byte        // the rest of the current Write; it follows the queue
	patience time.Duration // the remaining time that Write waits for the client before it uses the file
	flush    bool
	closed   bool
	err      error
}

// NewWriter returns a Writer that sends to client. patience is usually [Patience].
func (d *Disk) NewWriter(client http.ResponseWriter, patience time.Duration) *Writer {
	return &Writer{Ahead: DefaultAhead, client: client, queue: Queue{disk: d}, patience: patience, maxPatience: patience}
}

// Header returns the response's header. After the first Write or flush, it returns a map for trailers.
func (w *Writer) Header() http.Header {
	if w.done == nil {
		return w.client.Header()
	}

	if w.trailer == nil {
		w.trailer = http.Header{}
	}
	return w.trailer
}

// WriteHeader sends the header, unless the body has begun.
func (w *Writer) WriteHeader(status int) {
	if w.done == nil {
		Detach(w.client.Header())
		w.client.WriteHeader(status)
	}
}

// Detach replaces all strings in h with copies. Those of a stored response point into the record that holds its body,
// and the server keeps them until the response ends.
func Detach(h http.Header) {
	original := h.Clone()
	clear(h)

	for name, values := range original {
		for i, value := range values {
			values[i] = strings.Clone(value)
		}
		h[strings.Clone(name)] = values
	}
}

func (w *Writer) start() {
	if w.done == nil {
		w.work = make(chan struct{}, 1)
		w.taken = make(chan struct{}, 1)
		w.done = make(chan struct{})
		go w.send()
	}
}

// Write returns once p has been copied for sending or is in the file.
func (w *Writer) Write(p []byte) (int, error) {
	w.start()

	w.mu.Lock()
	defer w.mu.Unlock()

	w.offered = p
	wake.Signal(w.work)
	err := w.handOver()

	n := len(p) - len(w.offered)
	w.offered = nil
	return n, err
}

// handOver waits until the sender or the file has taken the offered bytes. The caller holds w.mu.
func (w *Writer) handOver() error {
	for len(w.offered) > 0 && w.err == nil {
		if w.patience > 0 && w.queue.Len() == 0 {
			waited := w.wait(w.patience)
			w.patience = max(0, w.patience-waited)
			continue
		}

		appended := w.append()
		if appended {
			continue
		}

		if w.waited < fullPatience {
			w.waited += w.wait(fullPatience - w.waited)
			continue
		}

		w.waited = 0
		if w.Blocked != nil && w.Blocked() {
			return ErrBlocked
		}
	}
	return w.err
}

// append moves some offered bytes to the file and reports whether it could. The caller holds w.mu.
func (w *Writer) append() bool {
	room := min(w.Ahead-w.queue.Len(), int64(len(w.offered)), maxAppend)
	if room <= 0 {
		return false
	}

	n, err := w.queue.Write(w.offered[:room]) // after an error, the sender takes the bytes from memory
	w.offered = w.offered[n:]
	return err == nil
}

// wait releases w.mu until the sender signals or limit has passed. It returns the time that it took.
func (w *Writer) wait(limit time.Duration) time.Duration {
	w.mu.Unlock()
	defer w.mu.Lock()

	if w.timer == nil {
		w.timer = time.NewTimer(limit)
	} else {
		w.timer.Reset(limit)
	}
	defer w.timer.Stop()

	began := time.Now()
	select {
	case <-w.taken:
	case <-w.timer.C:
	}
	return time.Since(began)
}

// FlushError makes the sender flush once it has sent all bytes. It does not wait.
func (w *Writer) FlushError() error {
	w.start()

	w.mu.Lock()
	defer w.mu.Unlock()

	w.flush = true
	wake.Signal(w.work)
	return w.err
}

// Close waits until the client has taken all bytes or has failed, and deletes the file.
func (w *Writer) Close() error {
	if w.done == nil {
		return nil
	}
	w.Blocked = nil // it may refer to a body

	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()

	wake.Signal(w.work)
	<-w.done

	w.queue.Close()
	maps.Copy(w.client.Header(), w.trailer)
	return w.err
}

// send passes the bytes to the client until the Writer is closed or fails.
func (w *Writer) send() {
	defer close(w.done)

	w.queue.disk.senders.Add(1)
	defer w.queue.disk.senders.Add(-1)

	w.mu.Lock()
	defer w.mu.Unlock()
	defer wake.Signal(w.taken)

	// net/http recovers only its own goroutines, and a ResponseWriter may abort with a panic.
	defer func() {
		if v := recover(); v != nil {
			w.err = fmt.Errorf("spill: panic while sending: %v", redact.Panic(v))
		}
	}()

	for w.err == nil {
		switch {
		case w.queue.Len() > 0 || len(w.offered) > 0:
			w.err = w.sendPiece()
		case w.flush:
			w.flush = false
			w.err = w.flushClient()
		case w.closed:
			return
		default:
			w.mu.Unlock()
			<-w.work
			w.mu.Lock()
		}
	}
}

// The next methods are called with w.mu held. They release it while they wait for the client.

// sendPiece sends a copy, because a blocked write of the original would keep the whole body in memory.
func (w *Writer) sendPiece() error {
	pieces := &largePieces
	if w.queue.disk.senders.Load() > manySenders {
		pieces = &smallPieces
	}
	piece := pieces.Get().(*[]byte)
	defer pieces.Put(piece)

	n, err := w.take(*piece)
	if err != nil {
		return err
	}
	w.patience = min(w.maxPatience, w.patience+time.Duration(n)*earnedPerByte)

	w.mu.Unlock()
	defer w.mu.Lock()

	_, err = w.client.Write((*piece)[:n])
	return err
}

// take moves the next bytes to piece.
func (w *Writer) take(piece []byte) (int, error) {
	if w.queue.Len() > 0 {
		wake.Signal(w.taken) // there may be room now
		return w.queue.Read(piece)
	}

	n := copy(piece, w.offered)
	w.offered = w.offered[n:]
	if len(w.offered) == 0 {
		wake.Signal(w.taken)
	}
	return n, nil
}

func (w *Writer) flushClient() error {
	w.mu.Unlock()
	defer w.mu.Lock()

	err := http.NewResponseController(w.client).Flush()
	if errors.Is(err, http.ErrNotSupported) {
		return nil
	}
	return err
}
