package metadata

import (
	"context"
	"slices"
)

// extended is a metadata database together with the genomes from annotation files, which it cannot describe. Such a
// genome replaces the database's genome of the same name.
type extended struct {
	database database
	cores    cores
}

func (e extended) fromAnnotation(g *Genome) bool {
	species, ok := e.cores.Resolve(g.Name)
	return ok && species.Name == g.Name && species.Core().FromAnnotation()
}

func (e extended) list(ctx context.Context) (*release, error) {
	r, err := e.database.list(ctx)
	if err != nil {
		return nil, err
	}

	r.genomes = slices.DeleteFunc(r.genomes, e.fromAnnotation)
	for _, s := range e.cores.SearchOrder() {
		if s.Core().FromAnnotation() {
			r.genomes = append(r.genomes, fromMeta(s, s.Core()))
		}
	}
	return r, nil
}

func (e extended) complete(ctx context.Context, g *Genome, expand bool) error {
	if e.fromAnnotation(g) {
		return e.cores.complete(ctx, g, expand)
	}
	return e.database.complete(ctx, g, expand)
}

func (e extended) withSequence(ctx context.Context, from, to string) (func(*Genome) bool, error) {
	listed, err := e.database.withSequence(ctx, from, to)
	if err != nil {
		return nil, err
	}

	has := map[string]bool{}
	for _, s := range e.cores.Species() {
		if !s.Core().FromAnnotation() {
			continue
		}
		if has[s.Name], err = hasSequence(ctx, s.Core(), from, to); err != nil {
			return nil, err
		}
	}

	return func(g *Genome) bool {
		if e.fromAnnotation(g) {
			return has[g.Name]
		}
		return listed(g)
	}, nil
}
