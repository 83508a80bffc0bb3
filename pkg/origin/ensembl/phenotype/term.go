package phenotype

import (
	"context"
	"errors"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/reader/ontology"
	"mirrornet/pkg/genome/reader/phenotype"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// underscored matches accessions as they appear in URLs, such as EFO_0003900.
var underscored = regexp.MustCompile(`^([A-Za-z]+)_([0-9]+)$`)

func serveAccession(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	asked := underscored.ReplaceAllString(strings.TrimSpace(c.Path["accession"]), "$1:$2")
	accessions := []string{asked}
	if c.Query.Bool("include_children") {
		terms, err := ontology.Open(c.Genome)
		if err != nil {
			return ensembl.Answer{}, err
		}
		t, err := terms.Find(ctx, asked)
		if errors.As(err, new(*ensembl.Error)) { // an unknown term has no children
			return ensembl.Answer{}, nil
		}
		if err != nil {
			return ensembl.Answer{}, err
		}
		if accessions, err = appendChildren(ctx, terms, t, accessions); err != nil {
			return ensembl.Answer{}, err
		}
	}
	return annotated(ctx, c, accessions)
}

// appendChildren appends the accessions of t's direct children.
func appendChildren(ctx context.Context, r *ontology.Reader, t *ontology.Term, to []string) ([]string, error) {
	relatives, err := r.Relatives(ctx, []*ontology.Term{t}, "")
	if err != nil {
		return nil, err
	}
	for _, child := range relatives[t].Children {
		to = append(to, child.Accession)
	}
	return to, nil
}

func serveTerm(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := ontology.Open(c.Genome)
	if err != nil {
		return ensembl.Answer{}, err
	}
	name := strings.TrimSpace(c.Path["term"])
	terms, err := r.Named(ctx, name, nil)
	if err == nil && len(terms) == 0 && strings.Contains(name, "+") { // forms encode a space as "+"
		terms, err = r.Named(ctx, strings.ReplaceAll(name, "+", " "), nil)
	}
	if err != nil {
		return ensembl.Answer{}, err
	}
	accessions := []string{}
	for _, t := range terms {
		accessions = append(accessions, t.Accession)
		if c.Query.Bool("include_children") {
			if accessions, err = appendChildren(ctx, r, t, accessions); err != nil {
				return ensembl.Answer{}, err
			}
		}
	}
	if len(accessions) == 0 {
		return ensembl.Answer{Value: accessions}, nil
	}
	return annotated(ctx, c, accessions)
}

// annotated returns the annotations for the given terms. If Ensembl has no phenotypes of the species, the result is null,
// as in the Perl server.
func annotated(ctx context.Context, c ensembl.Call, accessions []string) (ensembl.Answer, error) {
	s, ok := c.Genome.Resolve(c.Path["species"])
	if !ok || !datakind.EnsemblMayHave(s, datakind.Variation) { // the origin refuses a species that is not loaded
		return ensembl.Answer{}, nil
	}

	db, err := variationOf(ctx, c, s)
	if err != nil {
		return ensembl.Answer{}, err
	}

	core, err := c.Finder().Reader(ctx, s.Name, "core")
	if err != nil {
		return ensembl.Answer{}, err
	}
	r, err := phenotype.Open(ctx, db, core.Assembly)
	if err != nil {
		return ensembl.Answer{}, err
	}
	source, o := c.Query.Get("source"), optionsOf(c)
	o.submitters = false
	if source == "0" { // false in Perl
		source = ""
	}
	return answer(s, func(ctx context.Context, add func(string, any) error) error {
		return r.EachOfTerms(ctx, accessions, source, func(accession string, all []*phenotype.Annotation) error {
			details, err := r.Details(ctx, all)
			if err != nil {
				return err
			}
			for i, a := range all {
				e := o.describe(a, details[i]).of(a.Type, a.Object)
				e.Accessions, e.Mapped = nil, accession
				if err := add("", e); err != nil {
					return err
				}
			}
			return nil
		})
	}), nil
}
