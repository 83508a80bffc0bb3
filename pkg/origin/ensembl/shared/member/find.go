package member

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/xref"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// MaxMatches is the largest number of objects that a symbol may match.
const MaxMatches = 2000

// Requiring returns [ensembl.Endpoint.Uses] for an endpoint that has no answer without some content.
func Requiring(content *compara.Content) func(ensembl.Call) ensembl.Uses {
	uses := ensembl.Requiring(datakind.Compara, ensembl.AllSpecies)
	uses.Check = func(ctx context.Context, c ensembl.Call) error { return content.Check(ctx, c.Genome) }
	return uses.Always
}

// Open returns the request's compara database and the species' newest genome in it. The species needs a core database
// only if it is given by an alias.
func Open(ctx context.Context, c ensembl.Call, species string) (*compara.DB, *compara.Genome, error) {
	db, err := compara.Choose(ctx, c.Genome, species, c.Value("compara"))
	if err != nil {
		return nil, nil, err
	}
	if g := db.GenomeNamed(species); g != nil {
		return db, g, nil
	}
	s, ok := c.Genome.Resolve(species)
	if !ok {
		return nil, nil, ensembl.BadRequest("Can not find internal name for species '%s'", species)
	}
	if g := db.GenomeNamed(s.Name); g != nil {
		return db, g, nil
	}
	return nil, nil, ensembl.BadRequest("The database %s does not include %s. Try another compara from /info/comparas",
		db.Name, s.Name)
}

// BySymbol returns the stable IDs of the objects on the reference assembly that have the request's symbol. They are
// genes, unless object_type selects another type.
func BySymbol(ctx context.Context, c ensembl.Call) ([]string, feature.Location, error) {
	kind := strings.ToLower(cmp.Or(Option(c, "object_type"), "gene"))
	if kind != "gene" && kind != "transcript" && kind != "translation" {
		return nil, feature.Location{}, ensembl.BadRequest(
			"The object_type '%s' has no symbols. Write gene, transcript or translation", kind)
	}
	finder := c.Finder()
	r, err := finder.Reader(ctx, c.Path["species"], cmp.Or(Option(c, "db_type"), "core"))
	if err != nil {
		return nil, feature.Location{}, err
	}
	at := feature.Location{Species: r.DB.Owner, Kind: r.DB.Kind, Type: strings.ToUpper(kind[:1]) + kind[1:]}
	ids, err := search(ctx, c, r, kind)
	if err != nil {
		return nil, at, err
	}
	found, _, err := finder.Find(ctx, ids, feature.NewFilter(at.Species, at.Kind, at.Type, true))
	ids = slices.DeleteFunc(ids, func(id string) bool {
		return found[id] == nil || !r.Assembly.Reference(position(found[id]).On)
	})
	// A gene that bears the symbol comes before genes that have it as a synonym.
	rank := func(id string) int {
		if g := found[id].Gene; g != nil && strings.EqualFold(g.Name, c.Path["symbol"]) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(ids, func(a, b string) int { return rank(a) - rank(b) })
	return ids, at, err
}

func search(ctx context.Context, c ensembl.Call, r *feature.Reader, kind string) (ids []string, err error) {
	s, symbol := xref.Searcher{DB: r.DB, Assembly: r.Assembly}, c.Path["symbol"]
	var external *string
	if name := c.Query.Get("external_db"); name != "" {
		external = &name
	}
	hits, err := s.Search(ctx, symbol, external, kind)
	if err == nil && len(hits) == 0 && kind == "gene" {
		hits, err = s.Labelled(ctx, symbol)
	}
	if len(hits) > MaxMatches {
		return nil, ensembl.BadRequest("The symbol '%s' has more than %d matches. Use a stable ID", symbol, MaxMatches)
	}
	for _, h := range hits {
		ids = append(ids, h.StableID)
	}
	return ids, err
}

func position(o *feature.Object) assembly.Slice {
	switch {
	case o.Gene != nil:
		return o.Gene.At
	case o.Protein != nil:
		return o.Protein.Transcript.At
	}
	return o.Transcript.At
}
