package phenotype

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/phenotype"
	"mirrornet/pkg/origin/ensembl"
)

// maxInterval is the maximum length of an interval in bases.
const maxInterval = 10_000_000

// object is a feature with its phenotypes.
type object struct {
	ID           string        `json:"id"`
	Associations []association `json:"phenotype_associations"`
}

func serveRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	core, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return ensembl.Answer{}, err
	}

	at, err := core.Assembly.Slice(ctx, c.Path["region"], assembly.System{})
	if err != nil {
		return ensembl.Answer{}, err
	}
	if at.Length() > maxInterval {
		return ensembl.Answer{}, ensembl.BadRequest("%d is greater than the maximum allowed length of %d. "+
			"Request smaller regions of sequence", at.Length(), maxInterval)
	}

	s, _ := c.Genome.Resolve(c.Path["species"])
	db, err := variationOf(ctx, c, s)
	if err != nil {
		return ensembl.Answer{}, err
	}

	f := phenotype.Filter{Classes: &phenotype.Classes{}}
	if kind := strings.Join(c.Query.All("feature_type"), ", "); kind != "" && kind != "0" {
		f.Type = kind
		if !slices.Contains(types, kind) {
			return ensembl.Answer{}, ensembl.BadRequest("%s is not a valid object type, valid types are: %s",
				kind, strings.Join(types, ", "))
		}
	}
	if *f.Classes, err = classes(c); err != nil {
		return ensembl.Answer{}, err
	}

	r, err := phenotype.Open(ctx, db, core.Assembly)
	if err != nil {
		return ensembl.Answer{}, err
	}
	at.Strand = 1
	found, err := r.On(ctx, at, f)
	if err != nil {
		return ensembl.Answer{}, err
	}

	objects, o := grouped(found), optionsOf(c)
	if boolParam(c, "only_phenotypes", false) {
		return answer(s, each(r, objects, phenotypesOnly)), nil
	}
	return answer(s, each(r, objects, func(of []*phenotype.Annotation, details []phenotype.Details) []association {
		list := make([]association, len(of))
		for i, a := range of {
			list[i] = o.describe(a, details[i])
		}
		return list
	})), nil
}

// grouped groups annotations by object and sorts each group by phenotype.
func grouped(all []*phenotype.Annotation) (objects [][]*phenotype.Annotation) {
	at := map[string]int{}
	for _, a := range all {
		i, ok := at[a.Object]
		if !ok {
			i = len(objects)
			at[a.Object], objects = i, append(objects, nil)
		}
		objects[i] = append(objects[i], a)
	}
	for _, of := range objects {
		if len(of) > 1 {
			slices.SortStableFunc(of, func(a, b *phenotype.Annotation) int { return cmp.Compare(described(a), described(b)) })
		}
	}
	return objects
}

func described(a *phenotype.Annotation) string {
	if a.Description == nil {
		return ""
	}
	return strings.ToLower(*a.Description)
}

// each returns a function that emits the objects in order. It loads their details in batches.
func each(
	r *phenotype.Reader, objects [][]*phenotype.Annotation, describe func([]*phenotype.Annotation,
		[]phenotype.Details) []association,
) func(context.Context, func(string, any) error) error {
	return func(ctx context.Context, add func(string, any) error) error {
		for rest := objects; len(rest) > 0; {
			var some []*phenotype.Annotation
			n := 0
			for ; n < len(rest) && (n == 0 || len(some)+len(rest[n]) <= batch); n++ {
				some = append(some, rest[n]...)
			}
			details, err := r.Details(ctx, some)
			if err != nil {
				return err
			}
			for _, of := range rest[:n] {
				if err := add("", object{of[0].Object, describe(of, details[:len(of)])}); err != nil {
					return err
				}
				details = details[len(of):]
			}
			rest = rest[n:]
		}
		return nil
	}
}

// phenotypesOnly describes each phenotype once. As in the Perl server, a repeat has only its accessions, if any.
func phenotypesOnly(of []*phenotype.Annotation, details []phenotype.Details) []association {
	seen := map[int64]bool{}
	list := make([]association, len(of))
	for i, a := range of {
		if !seen[a.Phenotype] {
			seen[a.Phenotype], list[i].Description = true, a.Description
		}
		list[i].Accessions = details[i].Accessions
	}
	return list
}
