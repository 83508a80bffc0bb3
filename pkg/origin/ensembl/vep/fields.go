package vep

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
)

// dataOfField has the data of the options that only add a field. Without it, the rest of a result is still right.
var dataOfField = map[string]ensembl.Data{
	"mane": datakind.MANE, "appris": datakind.APPRIS, "tsl": datakind.SupportLevels,
	"ccds": datakind.CCDS, "uniprot": datakind.UniProt, "xref_refseq": datakind.RefSeq,
	"domains": datakind.Domains, "mirna": datakind.RNAStructures,

	"var_synonyms": datakind.Variation, "id": datakind.Variation, "mane_select": datakind.MANE, // the recoder's
}

// askedFields returns the keys of dataOfField that a call turns on, or lists in the recoder's parameter fields.
func askedFields(c ensembl.Call) (names []string) {
	for _, p := range c.Endpoint.Params {
		switch {
		case p.Name == "fields" && batch.Flag(c, p.Name):
			isOther := func(name string) bool { return name != "id" && name != "mane_select" }
			names = append(names, slices.DeleteFunc(notations(c), isOther)...)
		case p.In == apispec.InQuery && dataOfField[p.Name] != "" && batch.Flag(c, p.Name):
			names = append(names, p.Name)
		}
	}
	return names
}

// warnOfEmptyFields names the options whose data is not loaded.
func (req *request) warnOfEmptyFields(ctx context.Context, c ensembl.Call) error {
	for _, name := range askedFields(c) {
		why, err := WhyEmpty(ctx, c.Genome, req.data.Species, name)
		if err != nil {
			return err
		}

		if why != "" {
			req.warn(variant.OptionIgnored, "%s was ignored: %s", name, why)
		}
	}
	return nil
}

// WhyEmpty tells why the databases of a species cannot fill the fields of an option, such as mane, or returns "".
func WhyEmpty(ctx context.Context, genome *genomedb.Registry, s *genomedb.Species, option string) (string, error) {
	data, addsField := dataOfField[option]
	if !addsField {
		return "", nil
	}

	lacks, err := datakind.Lacks(ctx, genome, s, data)
	if !lacks {
		return "", err
	}
	return "no " + datakind.Title(data) + " of " + s.Name + " are loaded", nil
}
