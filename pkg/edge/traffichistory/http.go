package traffichistory

import (
	"encoding/json"
	"net/http"
	"strconv"
)

// Media types of the samples that nodes exchange.
const (
	plainCopy      = "application/x-ndjson"
	compressedCopy = "application/gzip"
)

// ServeHTTP serves a [Report] as JSON, for the query parameter range. Other nodes send the parameter samples instead:
// "all" for a full copy, or a time in Unix milliseconds for this node's samples since then.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h, q := w.Header(), r.URL.Query()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	since, err := strconv.ParseInt(q.Get("samples"), 10, 64)
	switch i, known := s.rangeNamed(q.Get("range")); {
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		h.Set("Allow", "GET, HEAD")
		refuse(w, http.StatusMethodNotAllowed, "use GET to read the history")
	case q.Get("samples") == "all":
		h.Set("Content-Type", compressedCopy)
		w.Write(s.fullCopy.get(2*sampleEvery, func() []byte { return compress(s.export(true, 0)) }))
	case err == nil:
		h.Set("Content-Type", plainCopy)
		w.Write(s.export(false, since))
	case q.Has("samples"):
		refuse(w, http.StatusBadRequest, "samples is invalid; write all or a time in Unix milliseconds")
	case !known && q.Get("range") != "":
		refuse(w, http.StatusBadRequest, "range is unknown; write 5m, 1h, 6h or 24h")
	default:
		w.Write(s.encoded[i].get(reportTTL, func() []byte {
			text, _ := json.Marshal(s.Report(ranges[i].Name)) // all values are finite
			return append(text, '\n')
		}))
	}
}

func refuse(w http.ResponseWriter, code int, reason string) {
	w.WriteHeader(code)
	json.NewEncoder(w).Encode(map[string]string{"error": reason})
}
