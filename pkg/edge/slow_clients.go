package edge

import (
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"mirrornet/pkg/internal/spill"
	"mirrornet/pkg/store"
)

const (
	// sharedAhead is how far a shared download may run ahead of one of its clients. A client that falls further behind
	// needs a fetch of its own.
	sharedAhead = 256 << 20

	// mediumBody is the longest body that package respond decodes and encodes in one piece.
	mediumBody = 256 << 10
	// coderBytes is about the memory of a decoder and an encoder for a longer body.
	coderBytes = 2 << 20

	// The memory for all conversions of medium and of longer bodies. They are separate, so that a medium body never
	// waits for a long one.
	mediumConversions = 8 << 20
	longConversions   = 16 << 20

	// directBytes is the memory for medium bodies that are written straight to their clients, which is cheaper than a
	// spill.Writer. Slow clients may hold all of it.
	directBytes = 4 << 20

	spillWarningEvery = 10 * time.Minute
)

// slowClients keeps slow clients from holding memory and sources.
type slowClients struct {
	disk                 spill.Disk
	direct, medium, long *semaphore.Weighted
}

func newSlowClients(folder string, limit int64, logger *slog.Logger) *slowClients {
	return &slowClients{
		disk:   spill.Disk{Folder: folder, Limit: limit, Failed: warnAboutSpill(logger)},
		direct: semaphore.NewWeighted(directBytes),
		medium: semaphore.NewWeighted(mediumConversions),
		long:   semaphore.NewWeighted(longConversions),
	}
}

// warnAboutSpill returns a function that logs an error of the spill files, at most once in spillWarningEvery.
func warnAboutSpill(logger *slog.Logger) func(error) {
	var next atomic.Int64

	return func(err error) {
		now, due := time.Now(), next.Load()
		if logger != nil && now.UnixNano() >= due && next.CompareAndSwap(due, now.Add(spillWarningEvery).UnixNano()) {
			logger.Warn("slow clients now hold memory; raise cache.spill or free disk space", "error", err)
		}
	}
}

// SpilledBytes returns the size of the temporary files that hold responses for slow clients.
func (e *Edge) SpilledBytes() int64 { return e.responder.slow.disk.Used() }

// writer returns a writer that does not wait for the client. The exchange sends the rest after all steps have returned.
func (s *slowClients) writer(w http.ResponseWriter, x *exchange, patience time.Duration) *spill.Writer {
	x.sender = s.disk.NewWriter(w, patience)
	return x.sender
}

// finishSending waits until a slow client has taken its response.
func (x *exchange) finishSending() {
	if x.sender == nil {
		return
	}

	err := x.sender.Close()
	x.sender = nil
	if err != nil {
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
}

// convert waits for the memory that sending body may need for decoding and encoding. The caller calls release at least
// once. If the request had to wait, the patience is zero, because others are waiting too.
func (s *slowClients) convert(r *http.Request, body store.Body, jsonp bool) (patience time.Duration, release func()) {
	pool, cost := s.conversionCost(r, body, jsonp)
	release = sync.OnceFunc(func() { pool.Release(cost) })

	if cost == 0 || pool.TryAcquire(cost) {
		return spill.Patience, release
	}
	if pool.Acquire(r.Context(), cost) != nil {
		panic(http.ErrAbortHandler) // the client has left
	}
	return 0, release
}

func (s *slowClients) conversionCost(r *http.Request, body store.Body, jsonp bool) (*semaphore.Weighted, int64) {
	length := int64(body.Len())
	_, plain := body.Plain()
	mayEncode := body.Compressible() && len(r.Header["Accept-Encoding"]) > 0

	switch {
	case plain && !mayEncode && !jsonp:
		return s.medium, 0
	case length <= mediumBody:
		return s.medium, 2 * length
	case jsonp:
		return s.long, min(3*length, longConversions)
	case len(r.Header["Range"]) > 0: // the whole body is decoded
		return s.long, min(length, longConversions)
	}
	return s.long, coderBytes
}
