package vep

import (
	"context"
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/internal/datakind"
)

// fieldOption is an option that only adds a field. Without its data, the rest of a result is still right.
type fieldOption struct {
	name string
	data ensembl.Data
}

// transcriptFields lists the options that ask for more of a transcript than its model. A VEP cache has all of that.
var transcriptFields = []fieldOption{
	{"mane", datakind.MANE}, {"appris", datakind.APPRIS}, {"tsl", datakind.SupportLevels},
	{"ccds", datakind.CCDS}, {"uniprot", datakind.UniProt}, {"xref_refseq", datakind.RefSeq},
	{"domains", datakind.Domains}, {"mirna", datakind.RNAStructures},
}

// askedFields returns the transcriptFields that a call to /vep turns on.
func askedFields(c ensembl.Call) []fieldOption {
	return slices.DeleteFunc(slices.Clone(transcriptFields), func(o fieldOption) bool { return !batch.Flag(c, o.name) })
}

// askedNotations is askedFields for the recoder.
func askedNotations(c ensembl.Call) (list []fieldOption) {
	if slices.Contains(notations(c), "mane_select") {
		list = append(list, fieldOption{"fields=mane_select", datakind.MANE})
	}
	if batch.Flag(c, "fields") && slices.Contains(notations(c), "id") {
		list = append(list, fieldOption{"fields=id", datakind.Variation})
	}
	if batch.Flag(c, "var_synonyms") {
		list = append(list, fieldOption{"var_synonyms", datakind.Variation})
	}
	return list
}

// warnOfEmptyFields names the options whose data is not loaded.
func (req *request) warnOfEmptyFields(ctx context.Context, asked []fieldOption) error {
	for _, option := range asked {
		lacks, err := datakind.Lacks(ctx, req.data.Registry, req.data.Species, option.data)
		if err != nil {
			return err
		}

		if lacks {
			req.warn(variant.OptionIgnored, "%s was ignored: this server has no %s of %s", option.name,
				datakind.Title(option.data), req.data.Species.Name)
		}
	}
	return nil
}
