// Package alignment serves /alignment/region: the whole-genome alignments that cover an interval.
package alignment

import (
	"slices"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// Module returns the module's endpoint.
func Module() ensembl.Module {
	examples := func(multiple, pairwise string) []apispec.Example {
		const path = "/alignment/region/"
		return append(ensembl.Examples(apispec.JSON, path+multiple, path+pairwise),
			ensembl.Examples(apispec.PhyloXML, path+multiple)...)
	}
	const (
		finch   = "taeniopygia_guttata/2:106040050-106040100?"
		toMouse = "method=LASTZ_NET;species_set=human;species_set=mouse"
		braf    = "human/7:140753280-140753400?"
	)
	e := ensembl.Endpoint{
		Spec: apispec.Endpoint{
			ID: "genomic_alignment_region", Group: member.Group, Method: "GET",
			Path: "/alignment/region/{species}/{region}", Aliases: []string{"/alignment/block/region/{species}/{region}"},
			Summary:     "Get the genome alignments of a region",
			Description: "Returns alignment blocks, cut to the region. Each block has aligned sequences and their tree.",
			Params:      params(),
			Formats:     []string{apispec.JSON, apispec.PhyloXML, apispec.JSONP, apispec.HTML},
			Freshness:   spec.PerRelease, Tags: []string{"alignment", "species:{species}"},
			Examples: examples("human/7:11001-11120", "human/7:11001-11120?"+toMouse),
		},
		Elsewhere: slices.Concat(
			examples(braf+"display_species_set=human;display_species_set=mouse", braf+toMouse),
			examples(finch+"species_set_group=birds",
				finch+"method=LASTZ_NET;species_set=taeniopygia_guttata;species_set=gallus_gallus")),
		Handle: handle, Answer: []alignmentBlock{}, Uses: member.Requiring(compara.Alignments),
	}
	return ensembl.NewModule("alignment", []ensembl.Endpoint{e})
}

func params() []apispec.Param {
	return []apispec.Param{
		member.Species,
		spec.Path("region", "Region; the default limit is 10 Mb", "7:11001-11120", "7:11001..11120:-1"),
		{Name: "method", In: apispec.InQuery, Type: apispec.String, Default: "EPO",
			Description: "Alignment method, as listed by /info/compara/methods",
			Examples:    []string{"EPO", "EPO_EXTENDED", "PECAN", "LASTZ_NET", "CACTUS_DB"}},
		spec.Query("species_set_group", "Name of a multiple alignment, as listed by /info/compara/species_sets. "+
			"Without species_set, the default is mammals", "mammals", "sauropsids"),
		{Name: "species_set", In: apispec.InQuery, Type: apispec.String, Repeated: true,
			Description: "Every species of the alignment. Use it instead of species_set_group for a pairwise alignment",
			Examples:    []string{"human", "mouse"}},
		{Name: "display_species_set", In: apispec.InQuery, Type: apispec.String, Repeated: true,
			Description: "Return only these species", Examples: []string{"human", "mouse"}},
		member.Flag("aligned", "1", "Include gaps in the sequences"),
		member.Flag("compact", "1", "Join the fragments of each low-coverage genome in an EPO_EXTENDED alignment"),
		{Name: "mask", In: apispec.InQuery, Type: apispec.Enum, Allowed: []string{"hard", "soft"}, Lenient: true,
			Description: "Mask repeats with N (hard) or lower case (soft)"},
		member.Flag("no_branch_lengths", "0", "Omit branch lengths from the trees of a multiple alignment"),
		member.Compara,
	}
}
