package alignment

import (
	"cmp"
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/alignment"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/protocol/apispec"
)

// handle checks the parameters in the Perl server's order, so that a request with several faults gets the same error.
func handle(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	q := &alignment.Query{Registry: c.Genome, Mask: value(c, "mask")}
	if q.Species, err = resolve(c, c.Path["species"]); err != nil {
		return a, err
	}
	if q.Slice, err = sliceOf(ctx, c, q.Species); err != nil {
		return a, err
	}

	if value(c, "species_set") != "" && value(c, "species_set_group") != "" {
		return a, ensembl.BadRequest("Please define species_set OR species_set_group")
	}
	if q.Mask != "" && q.Mask != "soft" && q.Mask != "hard" {
		return a, ensembl.BadRequest("'%s' is not an allowed value for masking", q.Mask)
	}

	if q.DB, err = compara.Choose(ctx, c.Genome, c.Path["species"], c.Value("compara")); err != nil {
		return a, err
	}
	if q.Set, err = chooseSet(ctx, c, q.DB); err != nil {
		return a, err
	}

	for _, name := range c.Query.All("display_species_set") {
		if name == "" {
			continue
		}
		species, err := resolve(c, name)
		if err != nil {
			return a, err
		}
		q.Display = append(q.Display, species.Name)
	}

	r := &response{Query: q, aligned: member.Enabled(c, "aligned"), compact: member.Enabled(c, "compact"),
		lengths: value(c, "no_branch_lengths") == "" || q.Set.Pairwise()}
	a = ensembl.Answer{Stream: &ensembl.Stream{Length: -1, Write: r.writePhyloXML},
		Tags: []string{"species:" + q.Species.Name}}
	if c.Format == apispec.JSONP {
		r.callback = c.Callback
	}
	if c.Format == apispec.JSON || c.Format == apispec.JSONP {
		a.Stream.Write = r.writeJSON
	}
	return a, nil
}

// value returns a query parameter, or "" if it is "0". Perl treats both as false.
func value(c ensembl.Call, name string) string {
	if v := c.Value(name); v != "0" {
		return v
	}
	return ""
}

func resolve(c ensembl.Call, name string) (*genomedb.Species, error) {
	if species, ok := c.Genome.Resolve(name); ok {
		return species, nil
	}
	return nil, ensembl.BadRequest("Can not find internal name for species '%s'", name)
}

func sliceOf(ctx context.Context, c ensembl.Call, species *genomedb.Species) (s assembly.Slice, err error) {
	core, _ := species.Database("core")
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return s, err
	}
	limit := c.Limits.WithDefaults().Alignment
	if s, err = a.Slice(ctx, c.Path["region"], assembly.System{}); err == nil && s.Length() > limit {
		err = ensembl.BadRequest("%d is greater than the maximum allowed length of %d. Request smaller regions of sequence",
			s.Length(), limit)
	}
	return s, err
}

func chooseSet(ctx context.Context, c ensembl.Call, db *compara.DB) (*alignment.Set, error) {
	const missing = "No method_link_specices_set found for method %s and %s %s" // the Perl server's spelling
	name := cmp.Or(value(c, "method"), "EPO")
	method, err := alignment.FindMethod(ctx, db, name)
	if err != nil {
		return nil, err
	}
	if value(c, "species_set") == "" {
		group := strings.Replace(cmp.Or(value(c, "species_set_group"), "mammals"), "collection-", "", 1)
		if set := method.SetNamed(group); set != nil {
			return set, nil
		}
		return nil, ensembl.BadRequest(missing, name, "species_set_group", group+" ")
	}
	aliases := c.Query.All("species_set")
	genomes := make([]int64, len(aliases))
	for i, alias := range aliases {
		species, ok := c.Genome.Resolve(alias)
		if !ok {
			return nil, ensembl.BadRequest("Database alias %s is not known", alias)
		}
		if g := db.GenomeNamed(species.Name); g != nil {
			genomes[i] = g.ID
		}
	}
	if set := method.SetOf(genomes); set != nil {
		return set, nil
	}
	return nil, ensembl.BadRequest(missing, name, "species_set", strings.Join(aliases, ","))
}
