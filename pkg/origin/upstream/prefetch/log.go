package prefetch

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strconv"
	"strings"
)

// commonFormat matches the time, request and status in the common and combined log formats.
var commonFormat = regexp.MustCompile(`\[[^\]]+\] "([A-Z]+) (\S+)(?: HTTP/[\d.]+)?" (\d{3})\b`)

// logEntry is a line of an access log. Other events of an edge or origin have only a message.
type logEntry struct {
	Msg, Method, Target string
	Status              int
}

// parseLogLine skips what journalctl or docker compose write before a line.
func parseLogLine(line string) (entry logEntry, ok bool) {
	start := strings.Index(line, `{"`)
	if start >= 0 && json.Unmarshal([]byte(line[start:]), &entry) == nil {
		return entry, entry.Msg != "" || entry.Target != ""
	}

	match := commonFormat.FindStringSubmatch(line)
	if match == nil {
		return logEntry{}, false
	}

	status, _ := strconv.Atoi(match[3])
	target := strings.ReplaceAll(match[2], `\x`, "%")

	return logEntry{Method: match[1], Target: target, Status: status}, true
}

func isLogLine(line string) bool {
	_, ok := parseLogLine(line)

	return ok
}

// addLogLine takes the API's GET requests, except those that were wrong. Logs are full of other lines, so none is an
// error.
func (l *List) addLogLine(at Position, line string) error {
	if strings.TrimSpace(line) == "" {
		return nil
	}

	entry, _ := parseLogLine(line)
	isGet := entry.Method == http.MethodGet || entry.Method == http.MethodHead

	switch {
	case entry.Method == http.MethodPost:
		l.Posts++
	case !isGet, isWrongRequest(entry.Status), strings.HasPrefix(entry.Target, "/info/ping"):
		l.Ignored++
	default:
		if err := l.addURL(at, entry.Target); err != nil {
			l.Ignored++
		}
	}

	return nil
}

func isWrongRequest(status int) bool {
	switch status {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusUnsupportedMediaType:
		return true
	default:
		return false
	}
}
