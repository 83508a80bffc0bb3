package genomedb

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/advice"
)

// Refusal is an error caused by a bad request. Message is shown to API users, and Status is the HTTP status (RFC 9110
// §15.5). Both are part of the API's contract.
type Refusal struct {
	Status  int
	Message string
	// Unloaded is set if the request needs data that is not loaded. Message is then its wording.
	Unloaded *advice.Refusal
}

func (r *Refusal) Error() string { return r.Message }

// Refuse returns a Refusal with status 400.
func Refuse(format string, args ...any) *Refusal {
	return &Refusal{Status: http.StatusBadRequest, Message: fmt.Sprintf(format, args...)}
}

// RefuseFor returns a Refusal for data that is not loaded. The format gives its cause in whole sentences.
func RefuseFor(lack advice.Lack, format string, args ...any) *Refusal {
	return worded(advice.Refusal{Missing: []advice.Lack{lack}, Cause: fmt.Sprintf(format, args...), Remedy: lack.Remedy})
}

func worded(value advice.Refusal) *Refusal {
	return &Refusal{Status: http.StatusBadRequest, Message: value.String(), Unloaded: &value}
}

// After returns a copy with status 400 whose message begins with further words.
func (r *Refusal) After(format string, args ...any) *Refusal {
	lead := fmt.Sprintf(format, args...)
	if r.Unloaded == nil {
		return Refuse("%s %s", lead, r.Message)
	}

	value := *r.Unloaded
	value.Lead = strings.TrimSpace(lead + " " + value.Lead)
	return worded(value)
}

// And joins two results of [RefuseFor] into one that names all their data. r may be nil.
func (r *Refusal) And(other *Refusal) *Refusal {
	if r == nil {
		return other
	}

	value := *r.Unloaded
	for _, lack := range other.Unloaded.Missing {
		isSame := func(l advice.Lack) bool { return l.Kind == lack.Kind && slices.Equal(l.Species, lack.Species) }
		if !slices.ContainsFunc(value.Missing, isSame) {
			value.Missing = append(slices.Clip(value.Missing), lack)
		}
	}
	return worded(value)
}

// RefuseWithout returns the Refusal for a missing multi-species database, such as ontology. The message explains how to
// load it.
func (r *Registry) RefuseWithout(kind string) *Refusal {
	return RefuseFor(r.Advice("multi").NoDumps("multi", kind), "This server has no %s database.", kind)
}

// RefuseSpeciesWithout returns the Refusal for a database of a species that only a dump can give, such as funcgen.
func (r *Registry) RefuseSpeciesWithout(species, kind string) *Refusal {
	return RefuseFor(r.Advice(species).NoDumps(species, kind), speciesLacks, kind, species)
}

// RefuseWithoutVariants returns the Refusal for a species without known variants, which a VCF file can give too.
func (r *Registry) RefuseWithoutVariants(species string) *Refusal {
	return RefuseFor(r.Advice(species).NoVariants(species), speciesLacks, "variation", species)
}

const speciesLacks = "This server has no %s database of species '%s'."
