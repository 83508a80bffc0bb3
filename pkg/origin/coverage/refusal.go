package coverage

import (
	"context"
	"net/http"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// RefuseEarly returns the error of a request whose parameters name data that its species lacks, or else nil.
func (c *Coverage) RefuseEarly(ctx context.Context, e *ensembl.Endpoint, call ensembl.Call) *ensembl.Error {
	r := c.describe(e, call, nil, false)
	u := Unloaded{genome: c.genome}

	// The check after the handler reports a failure of these.
	u.Named, _ = c.lacks(ctx, r.species, r.uses.Named)
	u.Optional, _ = c.lacks(ctx, r.species, r.uses.Optional)
	return u.refuse(call)
}

// Refusal returns the error of a request that names data which is not loaded, and nil for any other request. own is the
// handler's error, or nil if it has answered.
//
// It refuses a request that names loaded data too. Data that is empty, or that Ensembl lacks, gives the empty
// answer. A lab's own genome gets Ensembl-Missing in place of a refusal, except as [datakind.Lack.IsRefused] says.
func (u Unloaded) Refusal(call ensembl.Call, own *ensembl.Error) *ensembl.Error {
	isBadRequest := own != nil && own.Status == http.StatusBadRequest
	isBatch := call.Endpoint.Body != nil && call.Endpoint.Body.ListOf != ""
	refusal := u.refuse(call)

	switch {
	case refusal != nil:
		return refusal
	case isBadRequest && own.Unloaded != nil:
		return own

	case u.species != "" && isBadRequest:
		return u.withAdvice(own, u.meant)
	case u.species != "" && u.needsGenes:
		unknown := ensembl.BadRequest("Can not find internal name for species '%s'", u.species)
		return u.withAdvice(unknown, u.meant)

	// A null or a gap in a batch says that there is no such gene. So does 404 for a batch of sequences.
	case len(u.speciesOfID) > 0 && isBatch && !isBadRequest:
		return u.refuseSpeciesOfIDs()
	case len(u.speciesOfID) > 0 && isBadRequest:
		return u.withAdvice(own, datakind.Known(u.speciesOfID[0]))
	case u.otherSpecies && isBadRequest:
		return u.withAdvice(own, datakind.Species{})
	}
	return nil
}

// refuseSpeciesOfIDs names each species whose IDs a batch has, so that one round of loads is enough.
func (u Unloaded) refuseSpeciesOfIDs() (refusal *ensembl.Error) {
	for _, name := range u.speciesOfID {
		lack := datakind.Known(name).Refusal(u.genome, u.database)
		lack.Unloaded.Missing[0].Groups = u.groups
		refusal = refusal.And(lack)
	}
	return refusal
}

// withAdvice keeps the words of an error, which scripts may look for, and adds how to load a species.
func (u Unloaded) withAdvice(e *ensembl.Error, species datakind.Species) *ensembl.Error {
	words := strings.TrimRight(e.Message, ". \n")
	_, loaded := u.genome.Resolve(species.Name)

	switch {
	case species.Name != "" && !loaded:
		refusal := species.Refusal(u.genome, u.database).After("%s.", words)
		refusal.Unloaded.Missing[0].Groups = u.groups
		return refusal
	case u.otherSpecies:
		lack := advice.No(OtherSpecies, "", "Its operator can load one that a request names like gallus_gallus")
		return genomedb.RefuseFor(lack, "%s. This server may lack the species, and cannot tell which one is meant.", words)
	}
	return e
}

// refuse names all the data without which a request gets no answer. It returns nil if there is none.
func (u Unloaded) refuse(call ensembl.Call) (refusal *ensembl.Error) {
	for _, lack := range u.Named {
		if lack.IsRefused() {
			refusal = refusal.And(lack.Refusal(u.genome))
		}
	}

	for _, lack := range u.Optional {
		if IsStrict(call) {
			refusal = refusal.And(lack.Refusal(u.genome))
		}
	}
	return refusal
}
