// Package ga4gh serves the endpoints below /ga4gh, except for the beacon. They present human data in the schemas of the
// Global Alliance for Genomics and Health (GA4GH). Positions are 0-based and half-open.
//
// Datasets, variant sets, call sets and variants come from VCF collections. References come from a file of reference
// sets. Features and variant annotations come from the databases.
package ga4gh

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
	"mirrornet/pkg/origin/ensembl/vep"
)

const (
	human = "homo_sapiens"
	// databaseID names the dataset of the databases. It is also an alias of their feature set and annotation set.
	databaseID = "Ensembl"
)

// module holds what the handlers share.
type module struct {
	predictor vep.Predictor
}

// request is one call of an endpoint.
type request struct {
	ensembl.Call
	*module
	id   string // from the path
	body ga4ghfields.Reader
}

func humanDatabase(c ensembl.Call, kind string) (*genomedb.Database, error) {
	if db, ok := c.Genome.Owned(human, kind); ok {
		return db, nil
	}
	if kind == "variation" {
		return nil, c.Genome.RefuseWithoutVariants(human)
	}
	return nil, c.Genome.RefuseSpeciesWithout(human, kind)
}

func (r *request) core(ctx context.Context) (*feature.Reader, error) {
	db, err := humanDatabase(r.Call, "core")
	if err != nil {
		return nil, err
	}
	a, err := assembly.Of(ctx, db)
	return &feature.Reader{DB: db, Assembly: a}, err
}

func (r *request) databases(ctx context.Context) (*feature.Reader, *variation.Reader, error) {
	core, err := r.core(ctx)
	if err != nil {
		return nil, nil, err
	}
	db, err := humanDatabase(r.Call, "variation")
	return core, &variation.Reader{DB: db, Assembly: core.Assembly}, err
}

// notFound returns the Perl server's error for the ID in the path.
func (r *request) notFound(kind string) error {
	return ensembl.NotFound(" %s %s not found", kind, r.id)
}

// clippedInterval returns a 1-based, closed interval that is clipped to its sequence. Its Start may exceed its End.
func clippedInterval(ctx context.Context, a *assembly.Assembly, name string, start, end int64) (assembly.Slice, error) {
	on, err := a.Find(ctx, name, nil)
	if err != nil {
		return assembly.Slice{}, err
	}
	if on == nil {
		return assembly.Slice{}, ensembl.BadRequest(
			"The assembly has no reference named %q. Use a name from /info/assembly/%s", name, human)
	}
	return assembly.Slice{On: on, Start: max(start, 1), End: min(end, on.Length), Strand: 1}, nil
}

func versioned(stableID string, version *int64) string {
	if version == nil || *version == 0 {
		return stableID
	}
	return stableID + "." + strconv.FormatInt(*version, 10)
}

type gaOntologyTerm struct {
	ID            *string `json:"id"`
	Term          string  `json:"term"`
	SourceName    *string `json:"sourceName"`
	SourceVersion *string `json:"sourceVersion"`
}
