package redact

import (
	"fmt"
	"regexp"
	"runtime"
)

// A request's path, query or body may hold a patient's variant. So the event log names a request only by its endpoint,
// and its errors and panics pass through [Cause] and [Panic]. An error that repeats a part of a request must quote it.

var (
	// Go escapes the quotes within a quotation. A database server does not, so its quotation ends at the last one.
	quotation = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"?|\B'(?:.*'\B|.*)`)
	urlTarget = regexp.MustCompile(`(?i)(https?://[^\s/?"]*)[/?]\S*[^\s:;,)]`)
)

// Quotations hides all that a text quotes, and the paths and queries of its URLs.
func Quotations(text string) string {
	return urlTarget.ReplaceAllString(quotation.ReplaceAllString(text, "…"), "${1}/…")
}

// Cause returns the text of a request's error for the event log. net/http quotes the URL, and the bytes of a malformed
// response. A database server quotes the values of a statement.
func Cause(err error) string { return Quotations(fmt.Sprint(err)) }

// Recovered describes a panic without any data of its request.
type Recovered string

// Panic describes the value of a panic for the event log. Only the runtime's messages are known to be free of a
// request's text. Of another value, the type and the stack must do.
func Panic(value any) Recovered {
	switch value := value.(type) {
	case Recovered:
		return value
	case runtime.Error:
		return Recovered(value.Error())
	}
	return Recovered(fmt.Sprintf("a value of type %T", value))
}
