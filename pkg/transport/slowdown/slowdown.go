// Package slowdown tells when a download site asks its client to slow down. The mirror of files and the loader wait
// such a response out, and open fewer connections after it.
package slowdown

import (
	"net/http"
	"sync"
)

// Hosts remembers which hosts have sent data. The zero value is ready, and safe for concurrent use.
type Hosts struct {
	haveSent sync.Map // by host
}

// Note records the status of a host's response.
func (h *Hosts) Note(host string, status int) {
	switch status {
	case http.StatusOK, http.StatusPartialContent, http.StatusNotModified:
		h.haveSent.Store(host, true)
	}
}

// IsRefusal reports whether a host means by a status that the same request may succeed after a pause.
func (h *Hosts) IsRefusal(host string, status int) bool {
	switch status {
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		return true

	// EBI limits a client's rate with 403. From a host that has sent nothing, it more likely means a wrong address or
	// password, and waiting would not help.
	case http.StatusForbidden:
		_, hasSent := h.haveSent.Load(host)
		return hasSent
	}
	return false
}
