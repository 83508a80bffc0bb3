package lookup

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/unloaded"
)

// findSymbols finds genes by symbol. The results keep the client's spelling of the species.
func findSymbols(ctx context.Context, c ensembl.Call, labels []string) (map[string]*feature.Object, error) {
	r, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return nil, err
	}
	genes, err := r.GenesByLabel(ctx, labels)
	if err != nil {
		return nil, err
	}
	out := make(map[string]*feature.Object, len(genes))
	for label, g := range genes {
		out[label] = &feature.Object{Species: c.Path["species"], Kind: "core", Type: "Gene",
			Reader: r, Gene: g}
	}

	for _, label := range labels {
		if out[label] == nil {
			genomedb.TraceOf(ctx).Miss(label)
		}
	}
	return out, nil
}

func symbolOptions(c ensembl.Call) options {
	o := read(c)
	o.phenotypes = false
	return o
}

func serveGetSymbol(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	_, hasSpecies := c.Path["species"]
	symbol, hasSymbol := c.Path["symbol"]
	switch {
	case !hasSpecies:
		return ensembl.Answer{}, ensembl.BadRequest("Species must be provided as part of the URL.")
	case !hasSymbol:
		return ensembl.Answer{}, ensembl.BadRequest("Symbol must be provided as part of the URL.")
	}
	found, err := findSymbols(ctx, c, []string{symbol})
	if err != nil {
		return ensembl.Answer{}, err
	}
	if found[symbol] == nil {
		return ensembl.Answer{}, unknownSymbol(ctx, c, symbol)
	}
	entries, failed, err := describe(ctx, c.Genome, []string{symbol}, found, symbolOptions(c))
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[symbol]; e != nil {
		return ensembl.Answer{}, e
	}
	e := entries[symbol]
	e.ID = found[symbol].Gene.StableID
	return ensembl.Answer{Value: e, Tags: append(feature.Tags(found), "id:"+e.ID)}, nil
}

// unknownSymbol returns the error for a symbol that no gene of the call's species has.
func unknownSymbol(ctx context.Context, c ensembl.Call, symbol string) error {
	r, err := c.Finder().Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return err
	}

	lack, err := unloaded.Symbol(ctx, r.DB, symbol)
	switch {
	case err != nil:
		return err
	case lack != nil:
		return lack
	}
	return ensembl.BadRequest("No valid lookup found for symbol %s", symbol)
}

func servePostSymbol(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	if c.Path["species"] == "" {
		return ensembl.Answer{}, ensembl.BadRequest("Species must be provided as part of the URL.")
	}
	labels, ok, err := list(c, "symbols")
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("POST body must contain 'symbols' key with array of values")
	}
	found, err := findSymbols(ctx, c, labels)
	if err != nil {
		return ensembl.Answer{}, err
	}
	named := func(label string, e *entry) { e.ID = found[label].Gene.StableID }
	return batchAnswer(series(c.Genome, labels, found, symbolOptions(c), false, named), found, true), nil
}
