package apispec

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Published describes the signed data folder that an origin serves. The origin is its publisher or a replica.
//
// A partial replica has the release and the fingerprints of the whole folder. It answers 421 to a request that reads a
// database which it lacks.
type Published struct {
	Key       string `json:"key,omitempty"` // ID of the signing key
	Serial    int64  `json:"serial"`        // grows with each change of the folder
	Databases int    `json:"databases"`     // number in the whole folder
	Lacking   int    `json:"lacking"`       // number of those that the origin lacks
	// Owners is empty if the origin lacks nothing. Otherwise it lists all groups, and the species of which the origin
	// holds a database. It is sorted by name.
	Owners []Holding `json:"owners,omitempty"`
}

// Holding tells which databases of one owner a partial replica holds.
type Holding struct {
	Name    string   `json:"name"`              // production name of a species, or the name of a group
	Group   bool     `json:"group,omitempty"`   // the owner of multi-species databases, such as multi
	Aliases []string `json:"aliases,omitempty"` // all other names of a species, in lower case
	Holds   []string `json:"holds,omitempty"`   // kinds of databases
	Lacks   []string `json:"lacks,omitempty"`
}

// Complete reports whether the origin holds every database.
func (p *Published) Complete() bool { return p.Lacking == 0 }

// HoldsSpecies reports whether the origin holds a database of the species with this production name.
func (p *Published) HoldsSpecies(name string) bool {
	return p.Complete() || slices.ContainsFunc(p.Owners, func(h Holding) bool { return h.Name == name })
}

// Pull is the progress of a replica that fetches a new state of its folder.
type Pull struct {
	Serial  int64 `json:"serial"` // of the new state; 0 if it is not known yet
	Done    int64 `json:"bytes_done"`
	Total   int64 `json:"bytes_total"`
	Failing bool  `json:"failing,omitempty"` // the last try failed
	// Error tells why. It may hold addresses and paths, so it is no part of the JSON or of [Pull.Field].
	Error string `json:"-"`
}

// pullFormat is a dictionary of RFC 9651. New members go at its end.
const pullFormat = "serial=%d, done=%d, total=%d, failing=?%d"

// Field returns the value of [header.Pull].
func (p Pull) Field() string {
	failing := 0
	if p.Failing {
		failing = 1
	}
	return fmt.Sprintf(pullFormat, p.Serial, p.Done, p.Total, failing)
}

// ParsePull reads a result of [Pull.Field]. It returns false for an empty or invalid value.
func ParsePull(field string) (Pull, bool) {
	var p Pull
	var failing int

	_, err := fmt.Sscanf(field, pullFormat, &p.Serial, &p.Done, &p.Total, &failing)
	if err != nil || min(p.Serial, p.Done, p.Total) < 0 {
		return Pull{}, false
	}

	p.Failing = failing == 1
	return p, true
}

// maxPullError is the number of characters of a pull's error that an edge gets. A proxy limits the size of a header.
const maxPullError = 300

// ErrorField returns the value of [header.PullError]: the start of the error, quoted in ASCII as in Go.
func (p Pull) ErrorField() string { return strconv.QuoteToASCII(oneShortLine(p.Error)) }

// ParsePullError reads a result of [Pull.ErrorField]. It returns "" for an empty or invalid value.
func ParsePullError(field string) string {
	text, _ := strconv.Unquote(field)
	return oneShortLine(text)
}

// oneShortLine makes another machine's text fit for a terminal.
func oneShortLine(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })

	line := []rune(strings.Join(words, " "))
	if len(line) > maxPullError {
		line = append(line[:maxPullError-1], '…')
	}
	return string(line)
}

// DateField returns a time as a date of RFC 9651, such as @1799300000.
func DateField(t time.Time) string { return "@" + strconv.FormatInt(t.Unix(), 10) }

// ParseDateField reads a result of [DateField]. It returns the zero time for an empty or invalid value.
func ParseDateField(field string) time.Time {
	const secondsBits = 37 // a later date has a year that JSON cannot hold

	digits, isDate := strings.CutPrefix(field, "@")
	seconds, err := strconv.ParseUint(digits, 10, secondsBits)
	if !isDate || err != nil {
		return time.Time{}
	}
	return time.Unix(int64(seconds), 0)
}
