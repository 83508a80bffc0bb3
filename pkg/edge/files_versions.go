package edge

import (
	"net/http"

	"mirrornet/pkg/transport/htslib"
)

// The whole file would not help, because wget skips the bytes that it has.
var errReplaced = &failure{status: http.StatusConflict,
	message: "the site has replaced this file during your download; delete the part that you have, and begin again"}

// checkVersion refuses the rest of a mirrored file to a client that has begun another version. status and h are those
// of the response. htslib has its own rules; see checkIndex.
func (rs *responder) checkVersion(r *http.Request, ex *exchange, status int, h http.Header) error {
	isDownload := ex.wantsFile(r) && ex.hops == 0 && r.Method == http.MethodGet && !htslib.IsAgent(r.UserAgent())
	if !isDownload {
		return nil
	}

	client := ex.client.String() + ex.dataset.prefix
	switch status {
	case http.StatusOK, http.StatusPartialContent:
		ex.delivery = rs.clients.Begin(client, r, h, rs.now())
		if ex.delivery == nil {
			return errReplaced
		}
	case http.StatusRequestedRangeNotSatisfiable: // it names no version, and wget takes its part for the whole file
		if rs.clients.ResumesCut(client, r, rs.now()) {
			return errReplaced
		}
	}
	return nil
}

// endingDelivery ends what checkVersion begins within next.
func (rs *responder) endingDelivery(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ex, aborted := exchangeOf(r), true
		defer func() {
			if ex.delivery != nil {
				rs.endDelivery(w, r, ex, aborted)
			}
		}()

		next.ServeHTTP(w, r) // an abort is a panic
		aborted = false
	})
}

func (rs *responder) endDelivery(w http.ResponseWriter, r *http.Request, ex *exchange, aborted bool) {
	rs.clients.End(ex.delivery, rs.now())

	// A client that has left by itself is no worse off than at the site.
	if !aborted || r.Context().Err() != nil {
		return
	}

	ex.awaitSender() // a slow client's temporary file may still add to the count
	rs.clients.Cut(ex.delivery, w.Header(), ex.meter.bytes, rs.now())
}
