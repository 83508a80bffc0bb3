// Package redact removes secrets and variants from messages.
//
// The event log and the errors of all commands pass through [Text].
package redact

import (
	"regexp"
	"strings"
)

const mask = "xxxxx"

var (
	// An HTTP user name may be a token. Elsewhere only a password is secret.
	httpUser = regexp.MustCompile(`(?i)(https?://)[^\s/"?#]+@`)
	// A password may hold any sign. Digits before a path or query are a port.
	password = regexp.MustCompile(`(://)[^\s/":@\[]*:(?:\d*[^\s\d/"?,][^\s"]*|\d*)@`)
	dsnUser  = regexp.MustCompile(`[^\s"=:]+:[^\s"]+(@(?:tcp|unix)\()`)
	token    = regexp.MustCompile(`(?i)(mnjoin\d+-)[\w-]{8,}`)
	query    = regexp.MustCompile(`(?i)(https?://[^\s"?]*\?)[^\s"]*[^\s":;,)]`)
	location = regexp.MustCompile(`(Location header) ".*`)
)

// Text hides the credentials of URLs and DSNs, and the tokens of invitations.
func Text(text string) string {
	if strings.Contains(text, "@") {
		text = password.ReplaceAllString(text, "${1}"+mask+"@")
		text = httpUser.ReplaceAllString(text, "${1}"+mask+"@")
		text = dsnUser.ReplaceAllString(text, mask+"${1}")
	}
	return token.ReplaceAllString(text, "${1}"+mask)
}

// URL hides the credentials and the query of a value that was meant as a URL. It need not be valid.
func URL(text string) string {
	scheme := ""
	if i := strings.Index(text, "://"); i >= 0 && !strings.ContainsAny(text[:i], "?@") {
		scheme, text = text[:i+len("://")], text[i+len("://"):]
	}

	at, question := strings.LastIndex(text, "@"), strings.Index(text, "?")
	if question >= 0 && question < at { // either sign may be part of a secret
		return scheme + mask
	}

	if question >= 0 && question < len(text)-1 {
		text = text[:question+1] + mask
	}
	if at >= 0 {
		text = mask + text[at:]
	}
	return scheme + text
}

// Error is for the errors of downloads. It is like [Text], and also hides queries, which may hold a key or a signature.
// The result wraps err, and is nil if err is.
func Error(err error) error {
	if err == nil {
		return nil
	}
	return hidden{err}
}

type hidden struct{ cause error }

func (h hidden) Unwrap() error { return h.cause }

func (h hidden) Error() string {
	text := location.ReplaceAllString(h.cause.Error(), "${1}") // net/http quotes an invalid one
	return Text(query.ReplaceAllString(text, "${1}"+mask))
}
