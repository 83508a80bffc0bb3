package hostroute

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"mime"
	"net/http"
	"sync/atomic"
)

// Many clients give up on a request that waits for a download, and send it again. They lack nothing if a repetition is
// answered. That may come after the download, and then demands nothing, so only the router sees it.

// askAndTrack is askAndSupply, and gives each demand its [Demand.IsAnswered].
func (rt *Router) askAndTrack(ex *exchange, supply Supply) (*answer, error) {
	if supply == nil {
		return rt.askAndSupply(ex, nil)
	}

	a, err := rt.askAndSupply(ex, func(ctx context.Context, demand Demand) error {
		demand.IsAnswered = ex.awaitAnswer()
		return supply(ctx, demand)
	})
	if err == nil {
		ex.noteAnswered(a)
	}
	return a, err
}

// A requestKey is the same for a request and its repetitions. It omits the hostname, because biomaRt repeats a query at
// another of Ensembl's mirrors.
type requestKey [sha256.Size]byte

func (ex *exchange) key() requestKey {
	r, body := ex.request, ex.upload.start

	// A multipart form, which biomaRt sends, has a new boundary each time.
	_, parameters, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if boundary := parameters["boundary"]; boundary != "" {
		body = bytes.ReplaceAll(body, []byte(boundary), nil)
	}

	sum := sha256.New()
	fmt.Fprintln(sum, r.Method, r.URL.RequestURI())
	sum.Write(body)
	return requestKey(sum.Sum(nil))
}

// awaitAnswer returns the function for [Demand.IsAnswered].
func (ex *exchange) awaitAnswer() (isAnswered func() bool) {
	answered, _ := ex.server.unanswered.LoadOrStore(ex.key(), new(atomic.Bool))
	return answered.(*atomic.Bool).Load
}

// noteAnswered tells the earlier demands of the same request that their client has what it waited for.
func (ex *exchange) noteAnswered(a *answer) {
	if a.StatusCode >= http.StatusInternalServerError {
		return
	}

	answered, hasWaited := ex.server.unanswered.LoadAndDelete(ex.key())
	if hasWaited {
		answered.(*atomic.Bool).Store(true)
	}
}
