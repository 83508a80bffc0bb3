package genomedb

import (
	"fmt"
	"strings"
	"sync"

	"mirrornet/pkg/genome/genomedb/dbserver"
)

// expand replaces each {table} with its physical name. It does not change quoted text.
func expand(query string, physical func(table string) (string, error)) (string, error) {
	var b strings.Builder
	b.Grow(len(query) + 64)
	var quoted byte
	for i := 0; i < len(query); i++ {
		c := query[i]
		switch {
		case quoted != 0:
			if c == quoted {
				quoted = 0
			}
		case c == '\'' || c == '"' || c == '`':
			quoted = c
		case c == '{':
			end := strings.IndexByte(query[i:], '}')
			if end < 0 {
				return "", fmt.Errorf("genomedb: { without } in %s", abbreviate(query))
			}
			name, err := physical(query[i+1 : i+end])
			if err != nil {
				return "", err
			}
			b.WriteString(name)
			i += end
			continue
		}
		b.WriteByte(c)
	}
	return b.String(), nil
}

// maxExpansions limits the expanded queries of one database. IN lists come in many lengths.
const maxExpansions = 512

// expansions caches the results of expand.
type expansions struct {
	mu   sync.RWMutex
	kept map[string]string
}

func (e *expansions) get(query string) (string, bool) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	text, ok := e.kept[query]
	return text, ok
}

func (e *expansions) put(query, text string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.kept == nil || len(e.kept) >= maxExpansions {
		e.kept = map[string]string{}
	}
	e.kept[query] = text
}

func (e *expansions) clear() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.kept = nil
}

var (
	// ErrNoTable is wrapped by the error of a query that names a missing table.
	ErrNoTable = dbserver.ErrNoTable
	// ErrUnavailable is wrapped by a query's error if the database server is unreachable. A retry may succeed.
	ErrUnavailable = dbserver.ErrUnavailable
)

// abbreviate shortens a query to one line for error messages.
func abbreviate(query string) string {
	s := strings.Join(strings.Fields(query), " ")
	if len(s) > 200 {
		s = s[:200] + "…"
	}
	return s
}
