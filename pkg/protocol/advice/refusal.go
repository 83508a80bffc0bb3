package advice

import (
	"encoding/json"
	"slices"
	"strings"
)

// These limits keep a response's header within the 4 kB that nginx accepts from a server by default.
const mostInCause, mostInField = 400, 2500

// Need is what to load from Ensembl's dumps.
type Need struct {
	Species  []string `json:"species,omitempty"` // production names, multi or a division; empty if they are unknown
	Kinds    []string `json:"load,omitempty"`    // the values of --kinds; empty if no dump fits the served folder
	Groups   []string `json:"groups,omitempty"`  // of a core database's tables, beside those that it always has
	Replaces bool     `json:"replaces"`          // the load would replace loaded data
}

// Lack is one kind of data that a request needs and a server does not have.
type Lack struct {
	Kind string `json:"kind"` // a name as in the header Ensembl-Missing
	Need
	TakesVCF   bool   `json:"vcf,omitempty"`        // a VCF file can give the data
	Unloadable bool   `json:"unloadable,omitempty"` // nothing can add the data to this genome
	Remedy     string `json:"-"`                    // advice for the operator
}

// No returns a lack that no dump in the served folder can mend. species may be empty.
func No(kind, species, remedy string) Lack {
	return Lack{Kind: kind, Species: strings.Fields(species), Remedy: remedy}
}

// Of returns the lack under the name of a kind of data that its remedy gives.
func (l Lack) Of(kind string) Lack {
	l.Kind = kind
	return l
}

// Refusal tells why a request gets no answer from the loaded data.
type Refusal struct {
	Missing []Lack `json:"missing"`
	Lead    string `json:"-"`      // words before the cause, such as the error that Ensembl's server gives
	Cause   string `json:"cause"`  // sentences that say what is missing first
	Remedy  string `json:"remedy"` // advice for the first of Missing
}

// String words the refusal.
func (r Refusal) String() string {
	var further []string
	for _, lack := range r.Missing {
		if lack.Kind != r.Missing[0].Kind && !slices.Contains(further, lack.Kind) {
			further = append(further, lack.Kind)
		}
	}

	text := r.Lead + " " + r.Cause
	if len(further) > 0 {
		text += " It also lacks " + enumerate(further) + ", which may take a further load."
	}
	return strings.TrimSpace(text + " " + r.Remedy)
}

// ForVisitor returns the first sentence of an error if the rest is for the operator, or else "". r is nil if the error
// has only its message, as one about a setting or from another program's module has.
func ForVisitor(message string, r *Refusal) string {
	if r == nil || r.Remedy == "" {
		return Sentence(message)
	}

	first, _ := cutSentence(message)
	return first
}

// printable replaces a character that is not printable ASCII.
func printable(c rune) rune {
	if c < ' ' || c > '~' {
		return '?'
	}
	return c
}

// Field returns the value of [header.Refusal]. It may quote a user's text, so it is cut and reduced to ASCII.
func (r Refusal) Field() string {
	r.Cause = strings.Map(printable, r.Cause[:min(len(r.Cause), mostInCause)])

	for {
		var field strings.Builder
		encoder := json.NewEncoder(&field)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(r) // encoding strings cannot fail

		switch {
		case field.Len() > mostInField && len(r.Missing) > 1:
			r.Missing = r.Missing[:len(r.Missing)*3/4]
		case field.Len() > mostInField && len(r.Missing) == 1 && r.Missing[0].Species != nil: // no real name is so long
			r.Missing, r.Remedy = []Lack{{Kind: r.Missing[0].Kind}}, ""
		default:
			return strings.Map(printable, strings.TrimSpace(field.String()))
		}
	}
}

// ParseRefusal reads a value of [header.Refusal]. It returns nil if that is absent or invalid.
func ParseRefusal(field string) *Refusal {
	var r Refusal
	if json.Unmarshal([]byte(field), &r) != nil || len(r.Missing) == 0 {
		return nil
	}
	return &r
}
