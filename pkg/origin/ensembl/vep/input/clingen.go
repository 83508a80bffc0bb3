package input

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// addClinGenID adds the variants that have an ID of the ClinGen Allele Registry.
func (r *Reader) addClinGenID(ctx context.Context, number string, found IDLookup) error {
	before := len(r.All)
	for _, k := range found.registered[strings.ToUpper(number)] {
		for _, p := range k.Mappings {
			if err := r.addRegistered(ctx, number, k, p); err != nil {
				return err
			}
		}
	}

	if len(r.All) == before {
		r.skipID(ctx, number, "No variants found for CAid '"+number+"'")
	}
	return nil
}

// addRegistered adds the allele at mapping p whose HGVS name matches the registry's.
func (r *Reader) addRegistered(ctx context.Context, number string, k variation.Registered, p variation.Mapping) error {
	title, err := r.Data.Title(ctx, p.On)
	if err != nil {
		return err
	}
	genome := source.NewWindow(ctx, r.Data.Source, p.On.Name)
	stored := placed(number, k.Class, p)
	stored.SetAlleles(stored.Alleles, false)
	ref, _, _ := strings.Cut(stored.Alleles, "/")
	for _, a := range stored.Each {
		if stored.OnGenome(a, title, genome) != k.HGVS {
			continue
		}
		v := placed(number, k.Class, p)
		v.Alleles, v.Synonyms = ref+"/"+a.Text, k.Synonyms
		v.SetAlleles(v.Alleles, r.Options.Minimal)
		r.Add(v)
		break
	}
	return genome.Err
}
