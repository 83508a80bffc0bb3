package coverage

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/internal/datakind"
	"mirrornet/pkg/internal/knownspecies"
	"mirrornet/pkg/internal/lists"
)

// Unloaded tells what a request uses that is not loaded. It does not depend on an upstream server.
type Unloaded struct {
	Named []datakind.Lack // what the request asks for
	Added []datakind.Lack // what the response would have without being asked

	genome *genomedb.Registry

	species     string   // as the request names it, if it is not loaded
	needsGenes  bool     // the endpoint has no answer without that species
	speciesOfID []string // the production names of the species that are not loaded, and that its unknown IDs belong to
}

// request is what is known about one request.
type request struct {
	endpoint *ensembl.Endpoint
	call     ensembl.Call
	failed   bool // the handler has refused it

	found          map[string]string // species by ID
	missed, wanted []string
	ownNames       []string // see [genomedb.Trace.FindOwn]

	uses    ensembl.Uses
	species []*genomedb.Species // the loaded ones that it concerns
}

// describe joins what an endpoint declares and what its handler has recorded. trace is nil before the handler has run.
func (c *Coverage) describe(e *ensembl.Endpoint, call ensembl.Call, trace *genomedb.Trace, failed bool) *request {
	r := &request{endpoint: e, call: call, failed: failed, ownNames: trace.OwnNames()}
	r.found, r.missed, r.wanted = trace.Recorded()

	if e.Uses != nil {
		r.uses = e.Uses(call)
		r.uses.Named, r.uses.Added = slices.Clip(r.uses.Named), slices.Clip(r.uses.Added)
	}
	for _, data := range trace.Needed() {
		r.uses.Named = append(r.uses.Named, ensembl.Data(data))
	}
	for _, data := range r.wanted {
		if data != string(datakind.OtherFeatures) { // a RefSeq accession then leads to Ensembl's transcript, with a warning
			r.uses.Added = append(r.uses.Added, ensembl.Data(data))
		}
	}

	var database ensembl.Data
	if declares(call.Endpoint, "db_type") {
		database = datakind.OfDatabase(batch.Option(call, "db_type"))
		r.uses.NameIf(database != "", database)
	}

	if len(r.uses.Named) > 0 || len(r.uses.Added) > 0 {
		r.species = c.speciesOf(r, database)
	}
	return r
}

// speciesOf returns the loaded species that a request concerns, sorted by name. database is the one that it selects.
func (c *Coverage) speciesOf(r *request, database ensembl.Data) (list []*genomedb.Species) {
	add := func(name string) {
		if s, loaded := c.genome.Resolve(name); loaded {
			list = lists.AppendNew(list, s)
		}
	}

	if named := cmp.Or(speciesName(r.call), fixedSpecies(r.endpoint)); named != "" {
		add(named)
		return list
	}

	for _, name := range r.found {
		add(name)
	}
	for _, id := range r.missed {
		add(knownspecies.OfID(id))
	}

	// The IDs of such a database do not tell their species.
	nowhere := len(list) == 0 && len(r.missed) > 0 && (&ensembl.Endpoint{Needs: string(database)}).Lacks(c.genome)
	if nowhere {
		all := c.genome.SearchOrder()
		return all[:min(len(all), 1)]
	}

	slices.SortFunc(list, func(a, b *genomedb.Species) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

func (c *Coverage) unloaded(ctx context.Context, r *request) (u Unloaded, err error) {
	u = Unloaded{genome: c.genome, needsGenes: r.endpoint.Reads != nil}

	named := speciesName(r.call)
	switch {
	case named == "":
		for _, id := range r.missed {
			if species := c.unloadedSpeciesOf(id); species != "" {
				u.speciesOfID = lists.AppendNew(u.speciesOfID, species)
			}
		}

		for _, species := range r.found { // the stable_ids database lists all of Ensembl's species
			if !c.isOwner(species) && knownspecies.Named(species) != "" {
				u.speciesOfID = lists.AppendNew(u.speciesOfID, knownspecies.Named(species))
			}
		}
	case r.endpoint.Needs == "compara" && r.call.Path["id"] != "" && knownspecies.Named(named) == named:
		// A compara database knows the IDs and production names of its species by itself.
	case !c.isOwner(named):
		u.species = named
	}

	u.Named, err = c.lacks(ctx, r.species, r.uses.Named)
	if err != nil {
		return u, err
	}

	u.Added, err = c.lacks(ctx, r.species, r.uses.Added)
	u.Added = slices.DeleteFunc(u.Added, func(l datakind.Lack) bool { return datakind.IsOwn(l.Species) })
	return u, err
}

func (c *Coverage) lacks(ctx context.Context, species []*genomedb.Species, kinds []ensembl.Data) ([]datakind.Lack, error) {
	var list []datakind.Lack

	for _, s := range species {
		for _, data := range kinds {
			lacks, err := datakind.Lacks(ctx, c.genome, s, data)
			if err != nil {
				return nil, err
			}
			if lacks {
				list = append(list, datakind.Lack{Data: data, Species: s})
			}
		}
	}
	return list, nil
}

// isOwner reports whether a name means a loaded species, or the owner of a loaded compara database, such as multi.
func (c *Coverage) isOwner(name string) bool {
	if _, loaded := c.genome.Resolve(name); loaded {
		return true
	}

	_, owns := c.genome.Owned(name, "compara")
	return owns
}

// unloadedSpeciesOf returns the species that the prefix of an ID belongs to, or "" if that is loaded or unknown.
func (c *Coverage) unloadedSpeciesOf(id string) string {
	species := knownspecies.OfID(id)
	if c.isOwner(species) {
		return ""
	}
	return species
}

const speciesLabel = "species:"

// MissingFor lists what may explain that one ID of a batch has no result.
func (c *Coverage) MissingFor(call ensembl.Call, id string) []string {
	species := c.unloadedSpeciesOf(id)
	if species == "" || speciesName(call) != "" {
		return nil
	}
	return []string{speciesLabel + species}
}

// Missing returns the values of Ensembl-Missing for a response that is sent all the same.
func (u Unloaded) Missing() (list []string) {
	for _, lack := range slices.Concat(u.Named, u.Added) {
		list = append(list, lack.Label())
	}
	for _, species := range u.speciesOfID {
		list = append(list, speciesLabel+species)
	}
	return lists.SortedSet(list)
}

// Refusal returns the error of a request that names data which is not loaded, and nil for any other request. own is the
// handler's error, or nil if it has answered.
func (u Unloaded) Refusal(call ensembl.Call, own *ensembl.Error) *ensembl.Error {
	isBadRequest := own != nil && own.Status == http.StatusBadRequest
	refused := slices.IndexFunc(u.Named, datakind.Lack.IsRefused)

	switch {
	case isBadRequest && advice.Sentence(own.Message) != "":
		return own
	case refused >= 0:
		return u.Named[refused].Refusal(u.genome)

	case u.species != "" && isBadRequest:
		return u.withAdvice(own, knownspecies.Named(u.species))
	case u.species != "" && u.needsGenes:
		unknown := ensembl.BadRequest("Can not find internal name for species '%s'", u.species)
		return u.withAdvice(unknown, knownspecies.Named(u.species))

	case len(u.speciesOfID) > 0 && isBadRequest && call.Endpoint.Body == nil:
		return u.withAdvice(own, u.speciesOfID[0])
	}
	return nil
}

// withAdvice keeps the words of an error, which scripts may look for, and adds how to load a species.
func (u Unloaded) withAdvice(e *ensembl.Error, species string) *ensembl.Error {
	if _, loaded := u.genome.Resolve(species); loaded || species == "" {
		return e
	}
	return ensembl.BadRequest("%s. %s", strings.TrimRight(e.Message, ". \n"), datakind.SpeciesAdvice(u.genome, species))
}
