package source

// This file tells which known variants the results of a request come from.

import (
	"context"

	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/protocol/apispec"
)

// HasKnown reports whether the source has any known variants.
func (d *Data) HasKnown() bool {
	if d.Cache != nil {
		return d.Cache.Info().Variants
	}

	_, isLoaded := d.Species.Database("variation")
	return isLoaded
}

// LooksUpKnown reports whether the results are compared with any known variants.
func (d *Data) LooksUpKnown() bool { return d.HasKnown() && d.Known != KnownOmitted }

// ReadEditions names the known variants with which the results are compared, such as "ClinVar 2027-01-03".
func (d *Data) ReadEditions(ctx context.Context) (string, error) {
	if !d.LooksUpKnown() {
		return "none", nil
	}
	variation, _ := d.Species.Database("variation")

	switch {
	case d.Cache != nil:
		return "VEP cache " + d.Cache.Info().Release, nil
	case vcfstore.Holds(variation):
		return vcfstore.Editions(ctx, d.Species.Core(), variation)
	case d.Registry.Data() == apispec.SampleData:
		return "sample", nil
	}
	return "Ensembl " + variation.ReleaseName(), nil
}
