package annotate

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// findAccession sets the RefSeq accession by which VRS names the variant's chromosome, or warns that there is none.
func (an *Annotator) findAccession(ctx context.Context, v *variant.Variant) error {
	an.accession = ""
	title, err := an.Data.Accession(ctx, v.On)

	switch {
	case err != nil:
		return err
	case v.Structural:
		v.Warn(variant.OptionIgnored, "ga4gh_vrs was ignored: a VRS allele needs the bases that a structural variant lacks")
	case !strings.HasPrefix(title, "NC"):
		v.Warn(variant.OptionIgnored,
			"ga4gh_vrs was ignored: VRS needs the RefSeq accession (NC_…) of a chromosome, and this "+
				"server has none for the sequence %s", v.On.Name)
	default:
		an.accession = title
	}
	return nil
}

// vrsOf returns an allele of the current variant in VRS, or nil if VRS cannot describe it.
func (an *Annotator) vrsOf(a *variant.Allele) *result.VRSAllele {
	if an.accession == "" || a.Kind != effect.Small || a.Start < 1 || strings.Trim(a.Ref+a.Alt, "ACGTN") != "" {
		return nil
	}

	x := result.VRSOf(spdi.Name{Sequence: an.accession, Position: a.Start - 1, Length: len(a.Ref), Inserted: a.Alt})
	x.Location.Interval.Start = a.Start - 1
	return &x
}
