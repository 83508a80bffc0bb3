package edge

import (
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const (
	// sharedAhead is how far a shared download may run ahead of one of its clients. A client that falls further behind
	// needs a fetch of its own.
	sharedAhead = 256 << 20

	// mediumBody is the longest body that package respond decodes and encodes in one piece.
	mediumBody = 256 << 10
	// coderBytes is about the memory of a decoder and an encoder for a longer body.
	coderBytes = 2 << 20

	// directBytes is the part of the budget for medium bodies that are written straight to their clients, which is
	// cheaper than a spill.Writer. Slow clients may hold all of it.
	directBytes = 4 << 20

	spillWarningEvery = 10 * time.Minute
)

// slowClients keeps slow clients from holding memory and sources.
type slowClients struct {
	disk   spill.Disk
	budget *budget.Budget
	direct atomic.Int64 // bytes in use
}

func newSlowClients(memory *budget.Budget, folder string, limit int64, logger *slog.Logger) *slowClients {
	return &slowClients{
		disk:   spill.Disk{Folder: folder, Limit: limit, Failed: warnAboutSpill(logger)},
		budget: memory,
	}
}

// tryDirect reserves n bytes for a body that is written straight to its client. It takes no lock.
func (s *slowClients) tryDirect(n int64) bool {
	if s.direct.Add(n) <= directBytes && s.budget.Reserve(n, n) {
		return true
	}

	s.direct.Add(-n)
	return false
}

// endDirect undoes tryDirect.
func (s *slowClients) endDirect(n int64) {
	s.direct.Add(-n)
	s.budget.Release(n)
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
func (s *slowClients) writer(w http.ResponseWriter, ex *exchange, patience time.Duration) *spill.Writer {
	ex.sender = s.disk.NewWriter(w, patience)
	return ex.sender
}

// finishSending waits until a slow client has taken its response.
func (ex *exchange) finishSending() {
	if ex.unpacker != nil {
		defer ex.closeUnpacker()
	}
	ex.awaitSender()
}

func (ex *exchange) closeUnpacker() {
	err := ex.unpacker.Close()
	ex.unpacker = nil
	if err != nil {
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
}

// awaitSender waits until a slow client has taken what has been written so far.
func (ex *exchange) awaitSender() {
	if ex.sender == nil {
		return
	}

	err := ex.sender.Close()
	ex.sender = nil
	if err != nil {
		panic(http.ErrAbortHandler) // a truncated body must not look complete
	}
}

// convert waits for the memory that sending body may need for decoding and encoding. The caller calls release at least
// once. If the request had to wait, the patience is zero, because others are waiting too.
func (s *slowClients) convert(r *http.Request, body store.Body, jsonp bool) (patience time.Duration, release func()) {
	cost := conversionCost(r, body, jsonp)
	if cost == 0 {
		return spill.Patience, func() {}
	}

	client := fairqueue.ClientOf(exchangeOf(r).client)
	if claim := s.budget.Try(client, budget.Response, cost); claim != nil {
		return spill.Patience, claim.Release
	}

	claim, err := s.budget.Acquire(r.Context(), client, budget.Response, cost)
	if err != nil {
		panic(http.ErrAbortHandler) // the client has left
	}
	return 0, claim.Release
}

func conversionCost(r *http.Request, body store.Body, jsonp bool) int64 {
	length := int64(body.Len())
	_, plain := body.Plain()
	mayEncode := body.Compressible() && len(r.Header["Accept-Encoding"]) > 0

	switch {
	case plain && !mayEncode && !jsonp:
		return 0
	case length <= mediumBody:
		return 2 * length
	case jsonp:
		return 3 * length
	case len(r.Header["Range"]) > 0 && body.Coding() == "zstd": // the whole body is decoded
		return length
	}
	return coderBytes
}
