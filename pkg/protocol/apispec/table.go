package apispec

import "slices"

// Column is a column of a table. See [Endpoint.Columns].
type Column struct {
	Name        string `json:"name"`
	Type        Type   `json:"type"` // String or Integer; a cell may also be empty
	Description string `json:"description"`
	List        bool   `json:"list,omitempty"`    // a cell holds any number of values
	Default     bool   `json:"default,omitempty"` // sent unless the request chooses its columns
	Fixed       bool   `json:"fixed,omitempty"`   // always sent, before the chosen columns
}

// IsTable reports whether the response is a table. Its request is an ordinary one in each format, so edges cache it.
func (e *Endpoint) IsTable() bool { return len(e.Columns) > 0 }

// refusedFormat returns the type that a request for a table insists on, although the table lacks it. Otherwise it
// returns "". Clients of this API name JSON, XML or YAML in their headers by habit, and for the format of errors.
func (e *Endpoint) refusedFormat(named string, asked []string, unsupported bool) string {
	isAnyText := named == "" || named == "0" || named == Plain
	if !isAnyText && !e.Offers(named) {
		return named
	}
	if unsupported && slices.Contains([]string{FASTA, extensions["bed"], extensions["gff3"]}, asked[0]) {
		return asked[0]
	}
	return ""
}
