package apispec

import (
	"encoding/json"
	"regexp"
	"strings"
	"unicode"
)

// maxReason limits the characters of a public reason.
const maxReason = 160

// Field returns the value of [header.Upstream]. It is empty if a time lies outside the years 0 to 9999.
func (s UpstreamStatus) Field() string {
	text, _ := json.Marshal(s)
	return string(text)
}

// ParseUpstreamStatus reads a result of [UpstreamStatus.Field], and returns its public form. It returns false for an
// empty or invalid value.
func ParseUpstreamStatus(field string) (UpstreamStatus, bool) {
	var s UpstreamStatus
	if err := json.Unmarshal([]byte(field), &s); err != nil {
		return UpstreamStatus{}, false
	}
	return s.Public()
}

// Public returns a copy that is fit for public pages. Its times are in UTC, no count is negative, and its reason is one
// short line without addresses or file paths. Public returns false if the state is unknown or a time is invalid.
func (s UpstreamStatus) Public() (UpstreamStatus, bool) {
	switch s.State {
	case UpstreamUp, UpstreamSlow, UpstreamDown, UpstreamOffline:
	default:
		return UpstreamStatus{}, false
	}

	s.Since = s.Since.UTC()
	s.Started = s.Started.UTC()
	s.Reason = publicReason(s.Reason)

	s.Waiting, s.Running = max(s.Waiting, 0), max(s.Running, 0)
	s.StoredAnswers, s.StoredBytes = max(s.StoredAnswers, 0), max(s.StoredBytes, 0)

	if q := s.Quota; q != nil {
		s.Quota = &UpstreamQuota{Left: max(q.Left, 0), Limit: max(q.Limit, q.Left, 0), Reset: q.Reset.UTC()}
	}
	if o := s.Outage; o != nil {
		s.Outage = &UpstreamOutage{Began: o.Began.UTC(), Ended: o.Ended.UTC(), Answered: o.Answered, Failed: o.Failed}
	}

	if s.Field() == "" { // a report with such a time could not be encoded
		return UpstreamStatus{}, false
	}
	return s, true
}

// private matches a word that holds a URL, a file path, an IP address, a hostname, or a host with its port.
var private = regexp.MustCompile(`[/\\]|\d+\.\d+\.\d+\.\d+|:[0-9a-fA-F]*:|[\w-]\.[a-zA-Z]{2}|\w:\d`)

func publicReason(reason string) string {
	words := strings.FieldsFunc(reason, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })

	for i, word := range words {
		switch {
		case strings.Contains(word, "://"):
			words[i] = "another address"
		case private.MatchString(word):
			words[i] = "…"
		}
	}

	text := []rune(strings.Join(words, " "))
	return strings.TrimSpace(string(text[:min(len(text), maxReason)]))
}

// Low reports whether less than a tenth of the quota is left. It is false if q is nil.
func (q *UpstreamQuota) Low() bool { return q != nil && float64(q.Left) < float64(q.Limit)/10 }
