package origin

import (
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/header"
)

// Ensembl often fails for a few seconds. A script repeats its request after status 503, and then gets the known
// variants. It keeps a local answer, which lacks them. So a request about variants gets that only in a lasting outage.

// longestBurst is how long after a good answer the server's errors count as a burst, and not yet as an outage.
const longestBurst = 30 * time.Second

var errBurst = unavailable("The upstream server has just failed, and the local data has only a part of the answer. " +
	"Try again after the seconds in Retry-After; if that server still fails then, the local data is used.")

// annotates reports whether the request goes to /vep or the recoder.
func (t *localTry) annotates() bool {
	return t.endpoint != nil && slices.Contains(t.endpoint.Spec.Tags, "vep")
}

// restOfBurst returns for how long the upstream server's failures still count as a burst, or else 0.
func (h *Handler) restOfBurst(r *http.Request) time.Duration {
	// The server was not asked, so the same request would fail again.
	if h.cfg.Offline || wantsOnlyStored(r) {
		return 0
	}
	return max(longestBurst-time.Since(h.fallback.answered.time()), 0)
}

// refuseInBurst tells the client to come back when the burst is over, so that one repetition is enough.
func (c *combined) refuseInBurst(w http.ResponseWriter, r *http.Request, try *localTry, rest time.Duration) {
	w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(rest.Seconds()))))
	writeError(w, r, c.state, try.call.ErrorFormat, errBurst)
}

// failureAs503 gives each failure of the upstream server the status after which scripts try again.
type failureAs503 struct{ http.ResponseWriter }

func (f failureAs503) WriteHeader(status int) {
	head := f.Header()
	if status >= http.StatusInternalServerError && head.Get(header.Source) == fromUpstream {
		status = http.StatusServiceUnavailable
		if head.Get("Retry-After") == "" {
			head.Set("Retry-After", "5")
		}
	}
	f.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (f failureAs503) Unwrap() http.ResponseWriter { return f.ResponseWriter }

// lastAnswer is when the upstream server has last answered a client. It is safe for concurrent use.
type lastAnswer struct {
	mutex sync.Mutex
	at    time.Time
}

// note takes the status and header of a response that a client has got.
func (l *lastAnswer) note(r *http.Request, status int, h http.Header) {
	isGood := status >= http.StatusOK && status < http.StatusBadRequest
	if !isGood || !strings.Contains(h.Get(header.Source), fromUpstream) {
		return
	}

	// The mirror gives some of these itself, and a server that fails all data may still tell its release.
	if strings.HasPrefix(r.URL.Path, "/info/") {
		return
	}

	// Stored answers also come in an outage. If they counted as new, each of them would start another burst.
	age, _ := strconv.Atoi(h.Get("Age")) // zero without the field
	at := time.Now().Add(-time.Duration(age) * time.Second)

	l.mutex.Lock()
	defer l.mutex.Unlock()

	if at.After(l.at) {
		l.at = at
	}
}

func (l *lastAnswer) time() time.Time {
	l.mutex.Lock()
	defer l.mutex.Unlock()

	return l.at
}
