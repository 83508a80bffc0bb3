package output

import (
	"fmt"
	"net/url"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/protocol/apispec"
)

// This file tells how a file was made, so that a lab can trace a report to it.

var releaseOfRules = map[effect.Rules]string{effect.Rules115: "VEP 115", effect.Rules116: "VEP 116"}

// describeSource names the program, the data and the rules, in the form of VEP's header line.
func describeSource(c ensembl.Call, data *source.Data) string {
	text := `"mirrornet"`
	add := func(key, value string) {
		if value != "" {
			text += fmt.Sprintf(" %s=%q", key, value)
		}
	}

	core := data.Species.Core()
	add("species", data.Species.Name)
	add("assembly", data.Version)
	if data.Lift != nil {
		add("lifted_from", data.Lift.Name)
	}
	add("release", core.ReleaseName())

	if data.Cache != nil {
		add("cache", data.Cache.Info().Release)
	}
	if c.Genome.Data() == apispec.SampleData && !core.FromAnnotation() {
		add("data", "sample genome with invented sequences")
	}
	if data.Cache == nil { // a cache has its own genes
		add("gencode", core.MetaFirst("gencode.version"))
		add("genebuild", core.MetaFirst("genebuild.last_geneset_update"))
	}

	add("known_variants", data.Editions)
	add("version", c.ProgramVersion)
	add("rules", releaseOfRules[data.Rules])
	return text
}

// parametersOf returns the options of a request as a query. A name that the endpoint does not declare is left out,
// because it may hold a key of a proxy.
func parametersOf(c ensembl.Call) string {
	query := url.Values{}
	for _, p := range c.Endpoint.Params {
		if value := batch.Option(c, p.Name); p.In == apispec.InQuery && value != "" {
			query.Set(p.Name, value)
		}
	}
	return query.Encode()
}
