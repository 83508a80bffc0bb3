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

// NewModule returns a module whose endpoints declare their needs in [Endpoint.Uses], and derives the fields that
// follow from it. It calls each Uses once without parameters or data. That result decides Essential, Check,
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

// derive returns e with the fields that follow from its Uses.
func derive(e Endpoint) Endpoint {
	noData := new(genomedb.Registry)
	uses := func(c Call) Uses {
		c.Endpoint, c.Genome = cmp.Or(c.Endpoint, &e.Spec), cmp.Or(c.Genome, noData)
		return e.Uses(c)
	}

	u := uses(Call{})
	if u.From != AllSpecies {
		e.Reads = func(c Call) Reads { return uses(c).reads() }
	}

	switch {
	case u.Essential != "":
		e.Needs = u.Essential.Database()
	case u.Check == nil:
		e.alwaysNamed = u.Named
	}

	if handle := e.Handle; u.Check != nil && handle != nil {
		e.Handle = func(ctx context.Context, c Call) (Answer, error) {
			if err := u.Check(ctx, c); err != nil {
				return Answer{}, err
			}
			return handle(ctx, c)
		}
	}

	switch {
	case u.ServerFiles:
		e.Available = func(c Call) bool {
			return u.Check == nil || !errors.As(u.Check(context.Background(), c), new(*Error))
		}
	case u.Check != nil:
		e.CheckTables = func(ctx context.Context, r *genomedb.Registry) error { return u.Check(ctx, Call{Genome: r}) }
	}
	return e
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
