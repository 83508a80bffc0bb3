package standin

import (
	"encoding/json"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"
	"time"
)

// Request is an entry of a Server's log.
type Request struct {
	Time   time.Time
	Method string
	Path   string
	Target string // the path and the query, as sent
	Header http.Header
	Body   []byte
	IDs    []string // the elements of a POST, or the last segment of a GET to an endpoint that also takes batches
	Status int      // 0 if there was no response, or none yet
}

// Log is a list of requests, in the order of their arrival.
type Log []Request

// Log returns the requests since the start or the last ResetLog.
func (s *Server) Log() Log {
	s.mu.Lock()
	defer s.mu.Unlock()

	log := make(Log, len(s.log))
	for i, request := range s.log {
		log[i] = *request
	}

	return log
}

// ResetLog empties the log.
func (s *Server) ResetLog() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.log = nil
}

// Under returns the requests whose path starts with prefix.
func (l Log) Under(prefix string) Log {
	var found Log
	for _, request := range l {
		if strings.HasPrefix(request.Path, prefix) {
			found = append(found, request)
		}
	}

	return found
}

// Count returns the number of responses with a status.
func (l Log) Count(status int) int {
	count := 0
	for _, request := range l {
		if request.Status == status {
			count++
		}
	}

	return count
}

// IDs returns the IDs of all requests, with repetitions.
func (l Log) IDs() []string {
	var ids []string
	for _, request := range l {
		ids = append(ids, request.IDs...)
	}

	return ids
}

var elementPath = regexp.MustCompile(`^/((lookup|archive|sequence)/id|(lookup/symbol|sequence/region|variation|` +
	`variant_recoder)/[^/]+|vep/[^/]+/(id|hgvs))/[^/]+$`)

func readRequest(r *http.Request) (*Request, error) {
	request := &Request{Time: time.Now(), Method: r.Method, Path: r.URL.Path, Target: r.URL.RequestURI(),
		Header: r.Header.Clone()}

	if r.Body != nil {
		defer r.Body.Close()

		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		request.Body = body
	}

	switch {
	case r.Method == http.MethodPost:
		request.IDs = batchElements(request.Body)
	case elementPath.MatchString(request.Path):
		request.IDs = []string{path.Base(request.Path)}
	}

	return request, nil
}

// listNames are the fields that can hold the elements of a POST.
var listNames = []string{"ids", "id", "symbols", "regions", "variants", "hgvs_notations"}

// batchElements returns the list in a POST's body. The origin judges a body that has none.
func batchElements(body []byte) []string {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return nil
	}

	for _, name := range listNames {
		var elements []string
		if json.Unmarshal(fields[name], &elements) == nil {
			return elements
		}
	}

	return nil
}
