package ensembl

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// NewModule returns a module whose endpoints declare their needs in [Endpoint.Uses], and derives what
// follows from it. It calls each Uses once without parameters or data. That result decides Essential, Check,
// ServerFiles, and whether From is AllSpecies.
func NewModule(name string, endpoints []Endpoint) Module {
	m := Module{Name: name, Endpoints: slices.Clone(endpoints)}
	for i, e := range endpoints {
		if e.Uses != nil {
			m.Endpoints[i] = derive(e)
		}
	}
	return m
}

// derived is what holds for all requests of an endpoint.
type derived struct {
	essential   string           // a kind of database, or ""
	alwaysNamed []Data           // the data that each request names, if the catalogue lists the endpoint without it
	reads       func(Call) Reads // nil for [AllSpecies]
	check       func(context.Context, Call) error
	serverFiles bool
}

// derive returns e with what follows from its Uses.
func derive(e Endpoint) Endpoint {
	noData := new(genomedb.Registry)
	uses := func(c Call) Uses {
		c.Endpoint, c.Genome = cmp.Or(c.Endpoint, &e.Spec), cmp.Or(c.Genome, noData)
		return e.Uses(c)
	}

	u := uses(Call{})
	e.derived = derived{check: u.Check, serverFiles: u.ServerFiles}
	if u.From != AllSpecies {
		e.derived.reads = func(c Call) Reads { return uses(c).reads() }
	}

	switch {
	case u.Essential != "":
		e.derived.essential = u.Essential.Database()
	case u.Check == nil:
		e.derived.alwaysNamed = u.Named
	}

	if handle := e.Handle; u.Check != nil && handle != nil {
		e.Handle = func(ctx context.Context, c Call) (Answer, error) {
			if err := u.Check(ctx, c); err != nil {
				return Answer{}, err
			}
			return handle(ctx, c)
		}
	}
	return e
}

// Essential returns the kind of database without which the catalogue omits e, or "".
func (e *Endpoint) Essential() string { return e.derived.essential }

// ReadsAllSpecies reports whether a response of e may depend on any species.
func (e *Endpoint) ReadsAllSpecies() bool { return e.derived.reads == nil }

// ReadsServerFiles reports whether a response of e may depend on the VCF collections or the reference sets.
func (e *Endpoint) ReadsServerFiles() bool { return e.derived.serverFiles }

// Reads returns the databases that hold the data of a request. It names none if e reads all species.
func (e *Endpoint) Reads(c Call) Reads {
	if e.ReadsAllSpecies() {
		return Reads{}
	}
	return e.derived.reads(c)
}

// IsUnserved reports whether a database, table or file that e requires is missing. A failed query does not count.
func (e *Endpoint) IsUnserved(ctx context.Context, server Call) bool {
	if e.Lacks(server.Genome) {
		return true
	}
	if e.derived.check == nil {
		return false
	}

	// Only an endpoint whose cached responses end with the server's files may be listed because of them.
	if !e.ReadsServerFiles() {
		server = Call{Genome: server.Genome}
	}
	return errors.As(e.derived.check(ctx, server), new(*Error))
}

// Lacks reports whether genome lacks the kind of database that is essential to e.
func (e *Endpoint) Lacks(genome *genomedb.Registry) bool { return lacksDatabase(genome, e.Essential()) }

// Awaits returns a kind of database that genome lacks and e needs although the catalogue lists it, or "".
func (e *Endpoint) Awaits(genome *genomedb.Registry) string {
	for _, data := range e.derived.alwaysNamed {
		if lacksDatabase(genome, data.Database()) {
			return data.Database()
		}
	}
	return ""
}

func lacksDatabase(genome *genomedb.Registry, kind string) bool {
	isOfKind := func(d *genomedb.Database) bool { return strings.EqualFold(d.Kind, kind) }
	return kind != "" && !slices.ContainsFunc(genome.Databases(), isOfKind)
}

// reads returns the databases that hold the data of u.
func (u Uses) reads() Reads {
	r := Reads{FromFiles: u.From == Files, OtherRelease: u.OtherRelease}

	for _, data := range slices.Concat(u.Consulted, u.Named, u.Optional, u.Added) {
		option, isOption := strings.CutPrefix(string(data), "option:")

		switch kind := data.Database(); {
		case isOption && slices.Contains(u.Optional, data):
			r.LackingOptions = lists.AppendNew(r.LackingOptions, option)
		case kind == "compara", kind == "ontology", kind == "stable_ids":
			r.Shared = lists.AppendNew(r.Shared, kind)
		case kind != "":
			r.Species = lists.AppendNew(r.Species, kind)
		}
	}
	return r
}

// Database returns the kind of database that holds d, or "" if d needs none beside the core database.
func (d Data) Database() string {
	switch d {
	case "variation", "funcgen", "otherfeatures", "cdna", "rnaseq", "compara", "ontology", "stable_ids":
		return string(d)
	case "variant-ids", "structural-variants", "somatic-variants", "variant-sets", "phenotypes", "citations",
		"populations", "genotypes":
		return "variation"
	case "motifs":
		return "funcgen"
	}
	return ""
}
