// Package regulation serves /species/{species}/binding_matrix: the binding matrices of transcription factors.
package regulation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/regulation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// Module returns the module's endpoint.
func Module() ensembl.Module {
	return ensembl.NewModule("regulation", []ensembl.Endpoint{{
		Spec: getMatrix, Handle: matrix, Uses: ensembl.Requiring(datakind.Regulation, ensembl.Dumps).Always,
		Answer: profile{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/species/homo_sapiens/binding_matrix/ENSPFM0001",
				"/species/homo_sapiens/binding_matrix/ENSPFM0001?unit=bits"),
			ensembl.Examples(apispec.XML, "/species/homo_sapiens/binding_matrix/ENSPFM0001")),
	}})
}

var getMatrix = apispec.Endpoint{
	ID: "get_binding_matrix", Group: "Regulation", Method: "GET",
	Path:    "/species/{species}/binding_matrix/{binding_matrix_stable_id}",
	Summary: "Get a transcription factor binding matrix",
	Params: []apispec.Param{
		spec.Path("species", "Species name or alias", "homo_sapiens", "human"),
		spec.Path("binding_matrix_stable_id", "Stable ID of the matrix", "ENSPFM0001"),
		{Name: "unit", In: apispec.InQuery, Type: apispec.String, Default: "frequencies", CaseBlind: true,
			Description: "Unit of the matrix elements: frequencies, probabilities, weights or bits",
			Examples:    []string{"frequencies", "probabilities", "weights", "bits"}},
	},
	Formats:   []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML},
	Freshness: spec.PerRelease,
	Tags:      []string{"regulation", "species:{species}"},
	Canaries:  []string{"/species/human/binding_matrix/ENSPFM0001?content-type=application/json"},
	Examples: []apispec.Example{
		{Target: "/species/homo_sapiens/binding_matrix/ENSPFM0001", ContentType: apispec.JSON},
		{Target: "/species/homo_sapiens/binding_matrix/ENSPFM0001?unit=bits", ContentType: apispec.JSON},
		{Target: "/species/homo_sapiens/binding_matrix/ENSPFM0001", ContentType: apispec.XML},
	},
}

// profile is the response for a binding matrix.
type profile struct {
	StableID  string          `json:"stable_id"`
	Name      string          `json:"name"`
	Source    string          `json:"source"`
	Threshold *ensembl.Number `json:"threshold"`
	Complexes []string        `json:"associated_transcription_factor_complexes"`
	Unit      string          `json:"unit"`
	Length    int             `json:"length"`
	Elements  map[int]element `json:"elements"` // by position, from 1
	Text      string          `json:"elements_string"`
	MaxSum    ensembl.Number  `json:"max_position_sum"`
}

type element struct{ A, C, G, T ensembl.Number }

// unit is a unit for the matrix elements.
type unit struct {
	name    string
	convert func(regulation.Elements) regulation.Elements
}

var units = []unit{
	{"Frequencies", func(e regulation.Elements) regulation.Elements { return e }},
	{"Probabilities", regulation.Elements.Probabilities},
	{"Weights", regulation.Elements.Weights},
	{"Bits", regulation.Elements.Bits},
}

func matrix(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	id := c.Path["binding_matrix_stable_id"]
	species, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Can not find internal name for species '%s'", c.Path["species"])
	}
	db, ok := species.Database("funcgen")
	if !ok || !db.HasTable("binding_matrix") || !db.HasTable("binding_matrix_frequencies") {
		return ensembl.Answer{}, c.Genome.RefuseSpeciesWithout(species.Name, "funcgen")
	}
	p, err := (&regulation.Reader{DB: db}).Profile(ctx, id)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if p == nil {
		return ensembl.Answer{}, ensembl.BadRequest("Binding Matrix %s not found. Please check spelling.", id)
	}
	in := units[0]
	if c.Query.Has("unit") {
		if in, err = unitNamed(c.Query.Get("unit")); err != nil {
			return ensembl.Answer{}, err
		}
	}
	return ensembl.Answer{Value: describe(p, in)}, nil
}

func unitNamed(name string) (unit, error) {
	var names []string
	for _, u := range units {
		if strings.EqualFold(u.name, name) {
			return u, nil
		}
		names = append(names, u.name)
	}
	if name != "" { // the Perl server capitalises the name
		name = strings.ToUpper(name[:1]) + name[1:]
	}
	return unit{}, ensembl.BadRequest("%s is not a valid BindingMatrix unit. List of valid units: %s",
		name, strings.Join(names, ","))
}

func describe(p *regulation.Profile, in unit) profile {
	elements := in.convert(p.Frequencies)
	out := profile{
		StableID:  p.StableID,
		Name:      p.Name,
		Source:    p.Source,
		Threshold: (*ensembl.Number)(p.Threshold),
		Complexes: p.Complexes,
		Unit:      in.name,
		Length:    len(elements),
		Elements:  map[int]element{},
		MaxSum:    ensembl.Number(elements.MaxSum()),
	}
	for i, at := range elements {
		out.Elements[i+1] = element{ensembl.Number(at[0]), ensembl.Number(at[1]), ensembl.Number(at[2]),
			ensembl.Number(at[3])}
	}
	var text []byte
	for base := range regulation.Bases {
		for _, at := range elements {
			text = append(ensembl.AppendNumber(text, at[base]), '\t')
		}
		text = append(text, '\n')
	}
	out.Text = string(text)
	return out
}
