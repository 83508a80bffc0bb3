package origin

import (
	"bytes"
	"io"
	"maps"
	"mime"
	"net/http"
	"strings"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
)

// forwardUnlessEmpty forwards a request that reads a lab's own files. The response names what it lacks of them. If it is
// empty and the local one is not, the client gets the local one.
func (c *combined) forwardUnlessEmpty(w http.ResponseWriter, r *http.Request, m match, try *localTry) {
	server, missing := c.serverFor(try)
	far := hold(w, longestEmpty, missing)
	c.handler.forward(far, c.rewound(r), c.state, m, server)

	if far.isEmpty() && try.mayStandIn() && r.Method != http.MethodHead {
		c.preferred = true

		near := hold(w, longestEmpty, nil)
		takeAge(near.header, far.header) // the server may have an answer by now
		c.tryLocal(near, c.rewound(r))

		answered := near.status == http.StatusOK || near.status == http.StatusNotModified
		if near.released || (answered && !near.isEmpty()) {
			near.release()
			return
		}
	}
	far.release()
}

// addMissing adds values to [header.Missing].
func addMissing(head http.Header, values []string) {
	if len(values) == 0 {
		return
	}

	all := append(missingIn(head), values...)
	head.Set(header.Missing, strings.Join(lists.SortedSet(all), ", "))
}

func missingIn(head http.Header) []string {
	return strings.Fields(strings.ReplaceAll(head.Get(header.Missing), ",", " "))
}

// holder holds a response back until it is too long, or is released.
type holder struct {
	client  http.ResponseWriter
	limit   int      // the most bytes that are held
	missing []string // is added to a successful response

	status   int
	header   http.Header
	held     []byte
	released bool
}

// longestEmpty is more than the bytes of an empty list in any format for programs.
const longestEmpty = 4 << 10

func hold(client http.ResponseWriter, limit int, missing []string) *holder {
	return &holder{client: client, limit: limit, missing: missing, header: client.Header().Clone()}
}

func (h *holder) Header() http.Header { return h.header }

func (h *holder) WriteHeader(status int) {
	if h.status == 0 && status >= http.StatusOK {
		h.status = status
	}
}

func (h *holder) Write(b []byte) (int, error) {
	h.WriteHeader(http.StatusOK)

	if !h.released && len(h.held)+len(b) <= h.limit {
		h.held = append(h.held, b...)
		return len(b), nil
	}

	h.release()
	return h.client.Write(b)
}

// FlushError flushes the response, unless it is held back.
func (h *holder) FlushError() error {
	if !h.released {
		return nil
	}
	return http.NewResponseController(h.client).Flush()
}

// Unwrap lets http.ResponseController set the connection's deadlines.
func (h *holder) Unwrap() http.ResponseWriter { return h.client }

// release sends the client what is held.
func (h *holder) release() {
	if h.released || h.status == 0 {
		return
	}
	h.released = true

	if h.status < http.StatusBadRequest {
		addMissing(h.header, h.missing)
	}

	clear(h.client.Header())
	maps.Copy(h.client.Header(), h.header)
	h.client.WriteHeader(h.status)
	h.client.Write(h.held)
}

// isEmpty reports whether the finished response is a success without any value.
func (h *holder) isEmpty() bool {
	if h.released || h.status != http.StatusOK {
		return false
	}

	content := io.NopCloser(bytes.NewReader(h.held))
	if decoded, compressed := respond.Decode(h.header.Get("Content-Encoding"), content); compressed {
		content = decoded
	}
	defer content.Close()

	body := &capture{header: h.header}
	_, failure := io.Copy(body, content)
	contentType, _, err := mime.ParseMediaType(h.header.Get("Content-Type"))

	return failure == nil && err == nil && !body.hasContent(contentType)
}
