package coverage

import (
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/datakind"
)

// Refusal returns the error of a request that names data which is not loaded, and nil for any other request. own is the
// handler's error, or nil if it has answered.
//
// It refuses a request that names loaded data too. Data that is empty, or that Ensembl lacks, gives the empty
// answer. A lab's own genome gets Ensembl-Missing in place of a refusal, except for missing DNA.
func (u Unloaded) Refusal(call ensembl.Call, own *ensembl.Error) *ensembl.Error {
	isBadRequest := own != nil && own.Status == http.StatusBadRequest
	refused := u.refused(call)

	switch {
	case isBadRequest && advice.Sentence(own.Message) != "":
		return own
	case len(refused) > 0:
		return refused[0].Refusal(u.genome)

	case u.species != "" && isBadRequest:
		return u.withAdvice(own, u.meant)
	case u.species != "" && u.needsGenes:
		unknown := ensembl.BadRequest("Can not find internal name for species '%s'", u.species)
		return u.withAdvice(unknown, u.meant)

	case len(u.speciesOfID) > 0 && isBadRequest && call.Endpoint.Body == nil:
		return u.withAdvice(own, datakind.Known(u.speciesOfID[0]))
	case u.otherSpecies && isBadRequest:
		return u.withAdvice(own, datakind.Species{})
	}
	return nil
}

// withAdvice keeps the words of an error, which scripts may look for, and adds how to load a species.
func (u Unloaded) withAdvice(e *ensembl.Error, species datakind.Species) *ensembl.Error {
	words := strings.TrimRight(e.Message, ". \n")
	_, loaded := u.genome.Resolve(species.Name)

	switch {
	case species.Name != "" && !loaded:
		return ensembl.BadRequest("%s. %s", words, species.Advice(u.genome, u.database))
	case u.otherSpecies:
		return ensembl.BadRequest("%s. This server may lack the species, and cannot tell which one is meant. "+
			"Its operator can load one that a request names like gallus_gallus", words)
	}
	return e
}

// refused returns the data without which a request gets no answer.
func (u Unloaded) refused(call ensembl.Call) (list []datakind.Lack) {
	for _, lack := range u.Named {
		if lack.IsRefused() {
			list = append(list, lack)
		}
	}

	if IsStrict(call) {
		return slices.Concat(list, u.Optional)
	}
	return list
}
