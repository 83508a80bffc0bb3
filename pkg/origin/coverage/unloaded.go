package coverage

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/util/lists"
)

// Unloaded tells what a request uses that is not loaded. It does not depend on an upstream server.
type Unloaded struct {
	Named    []datakind.Lack // what the request asks for
	Optional []datakind.Lack // what its options ask for that only add a field
	Added    []datakind.Lack // what the response would have without being asked

	genome *genomedb.Registry

	species     string   // as the request names it, if it is not loaded
	needsGenes  bool     // the endpoint has no answer without that species
	speciesOfID []string // the production names of the species that are not loaded, and that its unknown IDs belong to

	meant        datakind.Species // by species
	database     string           // the kind to load of a species that is not loaded
	groups       []string         // of its core database
	otherSpecies bool             // a species that the request does not tell may have the answer

	unsearched []string // the species whose deferred exons might include an unknown ID
	empty      []string // the labels of the columns whose data the species does not have
}

// request is what is known about one request.
type request struct {
	endpoint *ensembl.Endpoint
	call     ensembl.Call
	failed   bool // the handler has refused it

	found          map[string]string // species by ID
	missed, wanted []string
	ownNames       []string // see [genomedb.Trace.FindOwn]

	unsearched []string // see [Unloaded]
	empty      []string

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
		r.addWanted(data)
	}

	var database ensembl.Data
	if declares(call.Endpoint, "db_type") {
		database = datakind.OfDatabase(batch.Option(call, "db_type"))
		r.uses.NameIf(database != "", database)
	}

	if len(r.uses.Named) > 0 || len(r.uses.Optional) > 0 || len(r.uses.Added) > 0 {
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
	isSelected := func(d *genomedb.Database) bool { return d.Kind == string(database) }
	findsNothing := database != "" && len(list) == 0 && len(r.missed) > 0
	if findsNothing && !slices.ContainsFunc(c.genome.Databases(), isSelected) {
		all := c.genome.SearchOrder()
		return all[:min(len(all), 1)]
	}

	slices.SortFunc(list, func(a, b *genomedb.Species) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

func (c *Coverage) unloaded(ctx context.Context, r *request) (u Unloaded, err error) {
	u = Unloaded{genome: c.genome, needsGenes: !r.endpoint.ReadsAllSpecies(), database: "core",
		unsearched: r.unsearched, empty: r.empty}

	named := speciesName(r.call)
	awaitsSpecies := datakind.AwaitsSpecies(r.call)
	if awaitsSpecies {
		named = cmp.Or(named, fixedSpecies(r.endpoint))
		u.database, u.groups = r.database(), groupsOf(r.endpoint, r.call)
	}

	switch {
	case named == "":
		u.speciesOfID = c.unloadedSpeciesOf(r)
	case r.endpoint.Essential() == "compara" && r.call.Path["id"] != "" && knownspecies.Named(named) == named:
		// A compara database knows the IDs and production names of its species by itself.
	case !c.isOwner(named):
		u.species, u.meant = named, datakind.FindSpecies(ctx, r.call.Loadable, named)
	}

	if awaitsSpecies {
		missesID := named == "" && r.endpoint.Essential() == "" && slices.ContainsFunc(r.missed, hidesSpecies)
		isUnknownAlias := u.species != "" && u.meant.Name == ""
		u.otherSpecies = missesID || isUnknownAlias || slices.Contains(r.wanted, OtherSpecies)
	}

	u.Named, err = c.lacks(ctx, r.species, r.uses.Named)
	if err != nil {
		return u, err
	}

	u.Optional, err = c.lacks(ctx, r.species, r.uses.Optional)
	if err != nil {
		return u, err
	}

	u.Added, err = c.lacks(ctx, r.species, r.uses.Added)
	u.Added = slices.DeleteFunc(u.Added, func(l datakind.Lack) bool { return datakind.IsOwn(l.Species) })
	return u, err
}

func hidesSpecies(id string) bool { return knownspecies.OfID(id) == "" }

// database returns the kind of a species' database without which its genes would be loaded in vain, or else core.
func (r *request) database() string {
	for _, data := range append(slices.Clip(r.uses.Named), ensembl.Data(r.endpoint.Essential())) {
		if kind := datakind.DatabaseOf(data); kind != "core" && slices.Contains(speciesKinds, kind) {
			return kind
		}
	}
	return "core"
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

// unloadedSpeciesOf returns the species that are not loaded, and that the IDs of a request belong to.
func (c *Coverage) unloadedSpeciesOf(r *request) (list []string) {
	for _, id := range r.missed {
		if species := knownspecies.OfID(id); species != "" && !c.isOwner(species) {
			list = lists.AppendNew(list, species)
		}
	}

	// A breed or a lab's own genome may have IDs of the same form. The unknown ones are then meant for it too.
	for id, species := range r.found {
		if len(list) > 0 && c.isOwner(species) {
			usual := knownspecies.OfID(id)
			list = slices.DeleteFunc(list, func(name string) bool { return name == usual })
		}
	}

	for _, species := range r.found { // the stable_ids database lists all of Ensembl's species
		if !c.isOwner(species) && knownspecies.Named(species) != "" {
			list = lists.AppendNew(list, knownspecies.Named(species))
		}
	}
	return list
}

const speciesLabel = "species:"

// Missing returns the values of Ensembl-Missing for a response that is sent all the same.
//
// IDs of a species that is not loaded give species:NAME. An origin that has no species, or downloads them, says
// other-species for a list of species, or for an ID whose prefix tells none.
func (u Unloaded) Missing() (list []string) {
	for _, lack := range slices.Concat(u.Named, u.Optional, u.Added) {
		list = append(list, lack.Label())
	}
	for _, species := range u.speciesOfID {
		list = append(list, speciesLabel+species)
	}
	if u.otherSpecies {
		list = append(list, OtherSpecies)
	}
	return lists.SortedSet(append(list, u.empty...))
}
