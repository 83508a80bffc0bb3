package coverage

import (
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/util/lists"
)

// ReadsOf returns the databases of a request, apart from its species' core database.
func ReadsOf(e *ensembl.Endpoint, call ensembl.Call) ensembl.Reads {
	reads := e.Reads(call)
	reads.Species = slices.Concat([]string{e.Essential(), batch.Option(call, "db_type")}, reads.Species)
	return reads
}

// groupsOf returns the groups of a core database's tables that a request declares. A streamed batch needs all, because
// its response begins before its last line is known.
func groupsOf(e *ensembl.Endpoint, call ensembl.Call) []string {
	switch {
	case call.Streams():
		return coregroup.All()
	case e.Uses == nil || e.Lacks(call.Genome):
		return nil
	}

	u := e.Uses(call)
	return lists.SortedSet(datakind.Groups(slices.Concat(u.Named, u.Optional, u.Consulted)))
}

// Incomplete returns the incomplete core databases that a request may read: that of its species, or else all.
func Incomplete(call ensembl.Call) []*genomedb.Database {
	if call.Genome == nil || len(call.Genome.Incomplete()) == 0 {
		return nil
	}

	s, loaded := call.Genome.Resolve(speciesName(call))
	isOther := func(d *genomedb.Database) bool { return speciesName(call) != "" && (!loaded || d != s.Core()) }
	return slices.DeleteFunc(slices.Clone(call.Genome.Incomplete()), isOther)
}

// CheckGroups refuses a request before its handler runs, if its species lacks groups that it declares.
func CheckGroups(e *ensembl.Endpoint, call ensembl.Call) (err error) {
	var all *ensembl.Error
	for _, core := range Incomplete(call) {
		canWait := speciesName(call) == "" && !call.Streams() // its IDs will tell the species
		if refusal := core.RefuseGroups(groupsOf(e, call)...); refusal != nil && !canWait {
			all = all.And(refusal)
			err = all
		}
	}
	return err
}

// WithAllGroups adds the groups that a request declares to the error of a query on a deferred table.
func WithAllGroups(e *ensembl.Endpoint, call ensembl.Call, err error) error {
	refusal, _ := errors.AsType[*ensembl.Error](err)
	if !errors.Is(err, genomedb.ErrSkipped) || refusal == nil || refusal.Unloaded.Missing[0].Groups == nil {
		return err
	}

	lack := refusal.Unloaded.Missing[0]
	core, _ := call.Genome.Owned(lack.Species[0], "core")
	return core.RefuseGroups(append(groupsOf(e, call), lack.Groups...)...)
}
