package standin

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

// Database tells how the databases behind a Server work. The responses follow those of Ensembl's own server.
type Database int

// The states of the databases.
const (
	DatabaseUp Database = iota
	// DatabaseStopped makes a batch look as if no ID existed. Other requests get DatabaseError, and a ping gets 410.
	DatabaseStopped
	// DatabaseHalfStopped does that only to requests for stable IDs and variants. A ping succeeds.
	DatabaseHalfStopped
	// DatabaseFrozen makes requests and pings wait until the state changes.
	DatabaseFrozen
)

// SetDatabase starts or ends a failure of the databases. /info/data and /info/species need none.
func (s *Server) SetDatabase(state Database) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.database = state
	s.announceChange()
}

// databaseFails waits while the databases are frozen. It then reports whether one that a request needs is stopped.
func (s *Server) databaseFails(ctx context.Context, path string) (bool, error) {
	if slices.Contains([]string{"/info/data", "/info/species", "/info/software", "/info/rest"}, path) {
		return false, nil
	}

	for {
		s.mu.Lock()
		state, changed := s.database, s.changed
		s.mu.Unlock()

		switch state {
		case DatabaseUp:
			return false, nil
		case DatabaseStopped:
			return true, nil
		case DatabaseHalfStopped:
			return slices.Contains(strings.Split(path, "/"), "id") || strings.HasPrefix(path, "/varia"), nil
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return false, ctx.Err()
		}
	}
}

// withoutDatabase returns the response to a request whose database fails from the given element on. The handlers of
// most batches swallow the error of each element.
func withoutDatabase(ctx context.Context, origin http.Handler, request *Request, from int) (*response, error) {
	path, isPost := request.Path, request.Method == http.MethodPost
	var empty *response

	switch {
	case path == "/info/ping":
		return jsonResponse(http.StatusGone, `{"error":"Database is unavailable"}`), nil
	case strings.HasPrefix(path, "/phenotype/accession/"):
		return jsonResponse(http.StatusOK, "null"), nil
	case !isPost:
		return DatabaseError.response(), nil
	case strings.HasPrefix(path, "/variation/"): // one error ends the whole batch
		return jsonResponse(http.StatusOK, "{}"), nil
	case strings.HasPrefix(path, "/lookup/"):
		empty = jsonResponse(http.StatusOK, "{}")
	case path == "/archive/id":
		empty = jsonResponse(http.StatusOK, "null")
	case strings.HasPrefix(path, "/sequence/"):
		empty = jsonResponse(http.StatusNotFound, `{"error":"No results found"}`)
	default:
		return DatabaseError.response(), nil
	}

	result := empty
	if from > 0 {
		var err error
		result, err = askOrigin(ctx, origin, request.withElements(request.IDs[:from]))
		if err != nil {
			return nil, err
		}
	}

	var members map[string]json.RawMessage
	if path == "/lookup/id" && json.Unmarshal(result.body, &members) == nil && members != nil {
		for _, id := range request.IDs[from:] {
			members[id] = nil
		}
		result.body, _ = json.Marshal(members) // it was valid JSON
	}

	return result, nil
}

// withElements returns a copy of a POST with another list.
func (r *Request) withElements(ids []string) *Request {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(r.Body, &fields) // the elements came from it

	for _, name := range listNames {
		if fields[name] != nil {
			fields[name], _ = json.Marshal(ids)
		}
	}

	shorter := *r
	shorter.Body, _ = json.Marshal(fields)
	return &shorter
}
