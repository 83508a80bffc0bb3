package edge

import (
	"net/http"

	"mirrornet/pkg/internal/transport/htslib"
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
		if rs.clients.WasCut(client, r, rs.now()) {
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
				rs.clients.End(ex.delivery, aborted && r.Context().Err() == nil, rs.now())
			}
		}()

		next.ServeHTTP(w, r) // an abort is a panic
		aborted = false
	})
}
