// Package verdict tells Ensembl's answers from failures that look like answers.
package verdict

import (
	"bytes"
	"encoding/json"
	"net/http"
	"regexp"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
)

// Verdict is what a response is worth.
type Verdict int

const (
	// Answer is the server's answer to the request, which may be an error such as an unknown ID.
	Answer Verdict = iota
	// Doubtful may be an answer. The client gets it, but it is not stored.
	Doubtful
	// ServerError is a status that reports a failure.
	ServerError
	// DatabaseError is a failure behind the server, which Ensembl reports with the status of a bad request.
	DatabaseError
	// WrongFormat is something else than was asked for, such as a maintenance page.
	WrongFormat
	// Redirected is a redirect to something else than the same request, as a retired archive sends.
	Redirected
	// Foreign is another program's response. The header shows that, and not the body; see package provenance.
	Foreign
)

// Failed reports whether the next attempt may get a better response.
func (v Verdict) Failed() bool { return v >= ServerError }

var (
	// serverTrouble matches messages of Perl's database driver, of MySQL and of the operating system.
	serverTrouble = regexp.MustCompile(`(?i)(could not|cannot|can.{1,6}t|unable to|failed to) connect|DBI connect|` +
		`server has gone away|lost connection|too many connections|` +
		`max_user_connections|lock wait timeout|deadlock found|query execution was interrupted|unknown database .|` +
		`marked as crashed|shutdown in progress|connection (refused|reset|timed out)|out of memory|` +
		`cannot allocate memory|no space left|too many open files`)
	// exception matches messages that a broken server sends for any request, and a sound one for a few.
	exception = regexp.MustCompile(`(?i)DBD::|error whilst executing SQL|unblessed reference|cache directory .* not found`)
	// unsure matches a hidden exception, a statement that bad input has broken, and the messages for an unknown species,
	// which a broken worker also sends for a valid one.
	unsure = regexp.MustCompile(`something bad has happened|Can not find internal name for species|` +
		`Cannot connect to core database for \S+!|error in your SQL syntax|Unknown column`)
	pageStart = regexp.MustCompile(`(?i)^\s*<(!doctype html|html)`)
	// ensemblText matches what Ensembl sends with status 200 if it cannot read a request's body or format.
	ensemblText = regexp.MustCompile(`^(Content-Type \S+ had a problem with your request|` + ensemblPage + `)`)
)

const (
	// ensemblPage starts Ensembl's answer in HTML. It also sends that for a format that it does not know.
	ensemblPage = "<html><title>EnsEMBL::REST</title>"
	// Searched is the length of a body's start in which messages are looked for. The cause may follow a long statement.
	Searched = 32 << 10
)

// OfStatus judges a response by its status alone.
func OfStatus(status int) Verdict {
	switch {
	case status == http.StatusNotImplemented:
		return Answer
	case status >= http.StatusInternalServerError, status == http.StatusRequestTimeout:
		return ServerError
	}

	return Answer
}

// Of judges the response of a catalogue endpoint. format is the media type that was asked for. If whole is false, body
// is only the start.
func Of(resp *http.Response, body []byte, whole bool, format string) Verdict {
	status, start := resp.StatusCode, body[:min(len(body), Searched)]
	succeeded := status == http.StatusOK
	rejected := status == http.StatusBadRequest || status == http.StatusNotFound
	reportsError := rejected || bytes.HasPrefix(start, []byte(`{"error"`))

	switch {
	case status == http.StatusGone: // /info/ping without a database
		return DatabaseError
	case status/100 == 3 && status != http.StatusNotModified:
		return Redirected
	case !succeeded && !rejected:
		return OfStatus(status)
	case rejected && unsure.Match(start):
		return Doubtful
	case reportsError && (serverTrouble.Match(start) || exception.Match(start)):
		return DatabaseError
	case succeeded && format == apispec.JSON && ensemblText.Match(start):
		return Doubtful
	case succeeded && resp.Request != nil && resp.Request.Method == http.MethodGet && string(body) == "null":
		return Doubtful // the handlers of /phenotype swallow errors
	case succeeded && format == apispec.JSON && whole:
		return ofJSON(body)
	case pageStart.Match(start) || strings.HasPrefix(resp.Header.Get("Content-Type"), apispec.HTML):
		return ofPage(resp, start, format)
	case rejected && format == apispec.JSON && !json.Valid(body): // such as the 404 of a proxy without its backend
		return Doubtful
	case succeeded && whole && strings.HasSuffix(format, "xml") && !bytes.HasSuffix(bytes.TrimSpace(body), []byte(">")):
		return Doubtful
	}

	return Answer
}

// MayLast reports whether the request itself may have caused a [DatabaseError] with this body. That is never so if the
// message names trouble of the server, such as a lost connection to its database.
func MayLast(body []byte) bool {
	start := body[:min(len(body), Searched)]
	return exception.Match(start) && !serverTrouble.Match(start)
}

// absence matches the ways in which the server says that something does not exist.
var absence = regexp.MustCompile(`(?i)not found|no [a-z ]+ found|` +
	`(could not|cannot|unable to) (find|get|fetch)|not exist`)

// SaysNotFound reports whether the body of a rejection says that the subject of the request does not exist.
func SaysNotFound(body []byte) bool {
	start := body[:min(len(body), Searched)]
	return absence.Match(start) && !bytes.Contains(bytes.ToLower(start), []byte("page not found"))
}

func ofJSON(body []byte) Verdict {
	if !json.Valid(body) {
		return WrongFormat
	}

	return Answer
}

func ofPage(resp *http.Response, start []byte, format string) Verdict {
	switch {
	case provenance.IsLabelled(resp.Header), bytes.HasPrefix(start, []byte(ensemblPage)):
		return Answer
	case format == apispec.HTML, resp.StatusCode != http.StatusOK && format != apispec.JSON:
		return Doubtful
	}

	return WrongFormat
}
