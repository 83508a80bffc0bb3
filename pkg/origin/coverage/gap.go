package coverage

import (
	"cmp"
	"context"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

// Gap tells what the local data lacks for one request. The zero value means that the response is complete.
type Gap struct {
	Unloaded Unloaded
	// Final means that no upstream server can add to the response. The fields below are then empty.
	Final bool

	Own Own
	// Unusable, if not empty, says why the local data cannot answer at all.
	Unusable string
	// Lacking lists what the response omits: kinds of databases, options as "option:NAME", [OtherSpecies] and "release".
	Lacking []string
	// Unknown lists the IDs and other names that have no result, in sorted order.
	Unknown []string
	// Failed means that the handler has refused a request that the complete data might answer.
	Failed bool
	// Certain means that the request names a species whose databases are all here. An unknown ID then does not exist.
	Certain bool
	// FromFiles means that the request reads annotation or VCF files. Their IDs may differ from the complete data's.
	FromFiles bool
	// OnlyLocal lists the request's IDs in species that are only local.
	OnlyLocal []string
}

// OtherSpecies is a value of [Gap.Lacking] for a response that may depend on any species.
const OtherSpecies = datakind.OtherSpecies

// rightRelease is a value of [Gap.Lacking] for a response that reads a file or database of another release.
const rightRelease = "release"

// Whole reports whether the local response is complete.
func (g Gap) Whole() bool {
	return g.Unusable == "" && len(g.Lacking) == 0 && len(g.Unknown) == 0 && !g.Failed
}

// MayLackIDs reports whether the complete data may have a name that has no local result.
func (g Gap) MayLackIDs() bool { return len(g.Unknown) > 0 && !g.Certain }

// Missing lists what a response with this gap omits. That is Lacking, and "ids" if it may lack some.
func (g Gap) Missing() []string {
	if g.MayLackIDs() {
		return append(slices.Clip(g.Lacking), "ids")
	}
	return g.Lacking
}

// FindsNothing reports whether the local data lacks all that a request names: the ID in its path, or each element of
// its batch. A successful response then says only "not found".
func (g Gap) FindsNothing(call ensembl.Call) bool {
	if !g.MayLackIDs() {
		return false
	}

	if call.Endpoint.Body == nil {
		return slices.ContainsFunc(slices.Collect(maps.Values(call.Path)), g.IsUnknown)
	}

	ids := Elements(call)
	return len(ids) > 0 && !slices.ContainsFunc(ids, func(id string) bool { return !g.IsUnknown(id) })
}

// MayDenyElement reports whether a batch has an element without a local result, although the complete data may have it.
func (c *Coverage) MayDenyElement(call ensembl.Call, g Gap) bool {
	return g.MayLackIDs() && slices.ContainsFunc(Elements(call), func(id string) bool {
		// The dump of an ID's species has all its genes, so a retired or mistyped ID is unknown everywhere.
		s, isLoaded := c.resolve(knownspecies.OfID(id))
		isAbsent := isLoaded && !s.Core().FromAnnotation() && len(g.Lacking) == 0

		return g.IsUnknown(id) && !isAbsent
	})
}

// IsUnknown reports whether Unknown has a name.
func (g Gap) IsUnknown(name string) bool {
	_, found := slices.BinarySearch(g.Unknown, name)
	return found
}

// IsKnown is the opposite of IsUnknown.
func (g Gap) IsKnown(name string) bool { return !g.IsUnknown(name) }

// IsOnlyLocal reports whether OnlyLocal has an ID.
func (g Gap) IsOnlyLocal(id string) bool {
	_, found := slices.BinarySearch(g.OnlyLocal, id)
	return found
}

// Elements returns the elements of a batch. It returns nil for any other request.
func Elements(call ensembl.Call) []string {
	if call.Endpoint.Body == nil {
		return nil
	}

	ids, _, _ := batch.List(call, call.Endpoint.Body.ListOf, math.MaxInt) // the handler reports a faulty list
	return ids
}

// MayHideDiffering reports whether the unknown IDs of a request may belong to the complete data's version of a species
// that differs.
func (c *Coverage) MayHideDiffering(call ensembl.Call, gap Gap) bool {
	return len(c.conflicts) > 0 && len(gap.Unknown) > 0 && speciesName(call) == ""
}

// Before returns the gap to the complete data that is known before the handler runs.
func (c *Coverage) Before(ctx context.Context, e *ensembl.Endpoint, call ensembl.Call) (Gap, error) {
	mayStayLocal := !e.ReadsAllSpecies() || len(c.conflicts) > 0
	if c.alone || (mayStayLocal && speciesName(call) == "") { // the IDs will tell the species
		return Gap{Final: c.alone}, nil
	}
	return c.After(ctx, e, call, nil, false)
}

// After returns the gap of a request whose handler has left a trace. failed means that the handler has refused it.
func (c *Coverage) After(
	ctx context.Context, e *ensembl.Endpoint, call ensembl.Call, trace *genomedb.Trace, failed bool,
) (Gap, error) {
	r := c.describe(e, call, trace, failed)

	unloaded, err := c.unloaded(ctx, r)
	if err != nil || c.alone {
		return Gap{Unloaded: unloaded, Final: true}, err
	}

	gap := c.compare(r, unloaded)
	gap.Unloaded = unloaded
	return gap, nil
}

// compare returns what the complete data could add to a response.
func (c *Coverage) compare(r *request, unloaded Unloaded) Gap {
	e, call := r.endpoint, r.call
	gap := Gap{Failed: r.failed && !IsStrict(call), Own: ownOf(r)}
	shared := map[string]bool{} // names of the request's species that the complete data has too

	named := speciesName(call)
	if c.NamesOnlyLocal(cmp.Or(named, fixedSpecies(e))) {
		return Gap{Final: true}
	}
	if named != "" {
		shared[named] = true
	}

	onlyLocal := map[string]bool{}
	for id, species := range r.found {
		if c.NamesOnlyLocal(species) {
			onlyLocal[id] = true
		} else {
			shared[species] = true
		}
	}
	gap.OnlyLocal = slices.Sorted(maps.Keys(onlyLocal))
	gap.Unknown = slices.DeleteFunc(lists.SortedSet(r.missed), func(id string) bool { return onlyLocal[id] })

	if len(onlyLocal) > 0 && len(shared) == 0 && len(gap.Unknown) == 0 {
		return Gap{Final: true}
	}

	if e.ReadsAllSpecies() {
		gap.Lacking = []string{OtherSpecies}
	}
	reads := ReadsOf(e, call)
	reads.Species = append(reads.Species, r.wanted...)

	for name := range shared {
		c.addSpecies(&gap, name, reads)
	}
	if e.Spec.IsTable() { // it lists the loaded annotation, and its errors are about the request
		return Gap{Unusable: gap.Unusable, Final: gap.Unusable == ""}
	}

	c.addShared(&gap, reads)
	gap.Certain = named != "" && len(gap.Lacking) == 0

	gap.Lacking = append(gap.Lacking, unknownOptions(call)...)
	for _, name := range reads.LackingOptions {
		gap.Lacking = append(gap.Lacking, "option:"+name)
	}
	for _, lack := range slices.Concat(unloaded.Named, unloaded.Optional) {
		gap.Lacking = append(gap.Lacking, lack.Label())
	}
	gap.Lacking = lists.SortedSet(gap.Lacking)
	return gap
}

// IsStrict reports whether a request asks for errors in place of warnings. Such an error is the answer, because
// rest.ensembl.org would ignore the option and send the doubtful result.
func IsStrict(call ensembl.Call) bool {
	return declares(call.Endpoint, "strict") && batch.Flag(call, "strict")
}

// speciesName returns the species that a request names, or "".
func speciesName(call ensembl.Call) string {
	if _, declared := call.Endpoint.Param("species"); !declared {
		return ""
	}

	name := cmp.Or(call.Path["species"], batch.Option(call, "species"))
	if name == "0" { // false in Perl
		return ""
	}
	return name
}

// fixedSpecies returns the species of an endpoint that serves only one, or "".
func fixedSpecies(e *ensembl.Endpoint) string {
	for _, tag := range e.Spec.Tags {
		name, isSpecies := strings.CutPrefix(tag, "species:")
		if isSpecies && !strings.Contains(name, "{") {
			return name
		}
	}
	return ""
}

// NamesOnlyLocal reports whether a name or alias means a species that is only local.
func (c *Coverage) NamesOnlyLocal(name string) bool {
	s, loaded := c.resolve(name)
	return name != "" && loaded && c.onlyLocal(s)
}

// resolve returns the local species of a name or alias, unless that means another species in the complete data.
func (c *Coverage) resolve(name string) (s *genomedb.Species, loaded bool) {
	s, loaded = c.genome.Resolve(name)
	if !loaded {
		return nil, false
	}

	other, listed := c.Complete.Species[strings.ToLower(name)]
	return s, !listed || other.Name == s.Name
}

// MayNeedOnlyLocal reports whether a request may concern a species that is only local.
func (c *Coverage) MayNeedOnlyLocal(call ensembl.Call) bool {
	named := speciesName(call)
	if named != "" {
		return c.NamesOnlyLocal(named)
	}
	return c.anyOnlyLocal
}

// addSpecies adds what one species lacks.
func (c *Coverage) addSpecies(gap *Gap, name string, reads ensembl.Reads) {
	s, loaded := c.resolve(name)
	if !loaded {
		gap.Unusable = "the species " + name + " is not loaded"
		return
	}

	if reads.OtherRelease {
		gap.Lacking = append(gap.Lacking, rightRelease)
	}

	gap.FromFiles = gap.FromFiles || s.Core().FromAnnotation()
	if s.Core().FromAnnotation() && !reads.FromFiles {
		gap.Lacking = append(gap.Lacking, "core")
	}

	kinds := c.completeKinds(s.Name)
	for _, kind := range reads.Species {
		kind = strings.ToLower(kind)

		isFile := holds(s, kind, true) && !holds(s, kind, false)
		gap.FromFiles = gap.FromFiles || isFile

		if slices.Contains(kinds, kind) && !holds(s, kind, reads.FromFiles) {
			gap.Lacking = append(gap.Lacking, kind)
		}
	}
}

// completeKinds returns the kinds of databases that the complete data has of a species, or else all that it may have.
func (c *Coverage) completeKinds(species string) []string {
	if kinds := c.Complete.Species[species].Kinds; kinds != nil {
		return kinds
	}
	return speciesKinds
}

// speciesKinds lists the kinds of databases that a species may have.
var speciesKinds = []string{"core", "cdna", "otherfeatures", "rnaseq", "variation", "funcgen"}

// holds reports whether a species has a kind of database. One from a VCF file counts only if files suffice.
func holds(s *genomedb.Species, kind string, filesSuffice bool) bool {
	db, ok := s.Database(kind)
	if !ok {
		return false
	}

	file, _ := db.VariantFile()
	return file == "" || filesSuffice
}

// addShared adds the multi-species databases that are absent or of another release.
func (c *Coverage) addShared(gap *Gap, reads ensembl.Reads) {
	sameRelease := c.Complete.Release == "" || c.Complete.Release == c.genome.ReleaseName()

	for _, kind := range reads.Shared {
		_, loaded := c.genome.Database(kind)
		switch {
		case !loaded:
			gap.Lacking = append(gap.Lacking, kind)
		case !sameRelease:
			gap.Lacking = append(gap.Lacking, rightRelease)
		}
	}
}

// maxOptions and maxOptionName keep the list of unknown options short enough for a header.
const maxOptions, maxOptionName = 16, 40

// unknownOptions returns the options that a request turns on and its endpoint does not declare, such as a plugin.
func unknownOptions(call ensembl.Call) (list []string) {
	add := func(name, value string) {
		off := value == "" || value == "0"
		if !off && !declares(call.Endpoint, name) && len(list) < maxOptions {
			list = append(list, "option:"+url.QueryEscape(name[:min(len(name), maxOptionName)]))
		}
	}

	for _, v := range call.Query {
		add(v.Name, v.Value)
	}
	for _, name := range slices.Sorted(maps.Keys(call.Body)) {
		add(name, batch.Text(call.Body[name]))
	}
	return list
}

func declares(e *apispec.Endpoint, name string) bool {
	if _, ok := e.Param(name); ok {
		return true
	}
	return e.Body != nil && slices.ContainsFunc(e.Body.Fields, func(p apispec.Param) bool { return p.Name == name })
}
