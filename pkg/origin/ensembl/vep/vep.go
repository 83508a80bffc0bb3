// Package vep serves /vep/:species/region, id and hgvs, which predict variant consequences like Ensembl's Variant
// Effect Predictor (VEP). It also serves /variant_recoder/:species, which translates between variant notations.
//
// A handler (handlers.go, lines.go) makes a request, which holds the options and the data sources. A worker then passes
// the input through three stages:
//
//   - input makes variants of text;
//   - annotate predicts their consequences;
//   - output encodes those.
//
// No stage imports another. They share the packages variant, result and source, and each has its own options.
// The recoder uses only the reader. Other modules call a [Predictor]. docs/vep.md describes the data sources and the
// order of results.
//
// # Where Ensembl's VEP is not followed
//
// docs/ensembl-differences.md lists the cases, and package vepfault those of coding terms. The other reasons are:
//
//   - VEP lets <INS> cover SVLEN bases of the reference (ensembl-vep issues 1432 and 1842).
//   - It gives a line one type, so <CN0>,<CN2> ablates nothing. It adds a second mate at CHR2 and END.
//   - It rates a single breakend and an inverted exon MODIFIER (ensembl-variation 984, ensembl-vep 1516).
//   - It calls an exon of a coding transcript without a CDS intergenic (ensembl-vep 1164).
//   - It stops shifting after 1,000 bases, and so calls a long duplication an insertion (ensembl-vep 1984).
//   - It drops the brackets of an HGVS name, and so counts APP(NM_201414.2) on another transcript.
//   - It compares only the trimmed forms of an allele with known variants, and its plugins search two bases around a
//     position. Both miss an indel that is aligned otherwise.
//   - With --gtf and --fasta, it reads the UTRs of the reverse strand at mirrored positions.
package vep

import (
	"slices"

	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/protocol/apispec"
)

const group = "VEP"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

// fresh allows long caching and stale responses. Responses change only with a release, which invalidates them by tag.
var fresh = apispec.Freshness{MaxAge: 86_400, StaleWhileRevalidate: 86_400, StaleIfError: 7 * 86_400, Negative: 300}

var (
	strictParam  = spec.Flag("strict", "Refuse a variant that would get a warning or be left out")
	columnsParam = spec.Query(input.ColumnsParam, "Which columns of your table hold the variants, by title or number, "+
		"as in chr=Chrom,pos=2,ref=From,alt=To or variant=Marker. Write a1 and a2 if either allele may be the reference",
		"variant=1")
	assemblyParam = spec.Query(input.AssemblyParam, "The assembly of your file's positions, such as GRCh37. The "+
		"variants of a stream are lifted from it. Name the loaded assembly to annotate what fits, although the input "+
		"seems to be of another", "GRCh37")
	eitherOrderParam = spec.Flag(input.EitherOrderParam, "Either allele may be the reference allele, as in a GWAS list. "+
		"The one that the genome has becomes it")
	knownParam = apispec.Param{Name: "known_variants", In: apispec.InQuery, Type: apispec.Boolean, Default: "1",
		Description: "Report known variants. 0 leaves out colocated_variants"}

	params = []apispec.Param{
		spec.Flag("Blosum62", "Include the BLOSUM62 score of an amino acid substitution"),
		spec.Flag("NMD", "Flag truncating variants that are likely to escape nonsense-mediated mRNA decay"),
		spec.Flag("ambiguity", "Include the IUPAC ambiguity code of the alleles"),
		spec.Flag("ambiguous_hgvs", "Return every variant that an ambiguous HGVS notation can describe"),
		spec.Flag("appris", "Include the APPRIS isoform annotation"),
		spec.Flag("canonical", "Flag the canonical transcript of each gene"),
		spec.Flag("ccds", "Include CCDS transcript IDs"),
		spec.Query("distance", "Maximum distance to a transcript in bases: one number, or upstream,downstream", "5000",
			"5000,1000"),
		spec.Flag("domains", "Include overlapping protein domains"),
		eitherOrderParam,
		spec.Flag("failed", "Include known variants that failed Ensembl's quality control"),
		spec.Flag("flag_pick", "Return all consequences and flag the one that pick selects"),
		spec.Flag("flag_pick_allele", "Return all consequences and flag those that pick_allele selects"),
		spec.Flag("flag_pick_allele_gene", "Return all consequences and flag those that pick_allele_gene selects"),
		spec.Flag("ga4gh_vrs", "Include GA4GH Variation Representation Specification (VRS) notation"),
		spec.Flag("gencode_basic", "Use only GENCODE Basic transcripts"),
		spec.Flag("gencode_primary", "Use only GENCODE Primary transcripts"),
		spec.Flag("hgvs", "Include HGVS notation for transcripts and proteins"),
		knownParam,
		spec.Flag("mane", "Include MANE Select and MANE Plus Clinical annotations"),
		spec.Flag("merged", "Use both Ensembl and RefSeq transcripts"),
		spec.Flag("minimal", "Trim each allele to its minimal representation"),
		spec.Flag("mirna", "Report whether the variant is in the stem or loop of a miRNA"),
		spec.Flag("numbers", "Include exon and intron numbers"),
		spec.Flag("per_gene", "Return one consequence per gene"),
		spec.Flag("pick", "Return one consequence per variant"),
		spec.Flag("pick_allele", "Return one consequence per allele"),
		spec.Flag("pick_allele_gene", "Return one consequence per allele and gene"),
		spec.Query("pick_order", "Comma-separated criteria for picking consequences, most important first",
			"mane_select,canonical,rank"),
		spec.Flag("protein", "Include protein IDs"),
		spec.Flag("refseq", "Use RefSeq transcripts instead of Ensembl transcripts"),
		spec.Flag("shift_3prime", "Shift insertions and deletions to their most 3' position before predicting"),
		spec.Flag("shift_genomic", "Include the genomic location after shifting"),
		strictParam,
		spec.Query("transcript_id", "Report only the transcript with this ID (without version)"),
		spec.Flag("transcript_version", "Append versions to transcript IDs"),
		spec.Flag("tsl", "Include the transcript support level"),
		spec.Flag("uniprot", "Include UniProt accessions"),
		spec.Flag("variant_class", "Include the Sequence Ontology variant class"),
		spec.Flag("vcf_string", "Include the position and alleles in VCF form"),
		spec.Flag("xref_refseq", "Include matching RefSeq transcript IDs"),
	}
	pathSpecies = spec.Path("species", "Species name or alias", "homo_sapiens", "human")
	pathRest    = apispec.Param{Name: "rest", In: apispec.InPath, Type: apispec.String, Description: "Ignored"}
)

// Module returns the endpoints. Use [WithScores] to also declare the parameters of score sources.
func Module(sources ...*scores.Source) ensembl.Module {
	m := &module{scores: sources}
	return ensembl.NewModule("vep", append([]ensembl.Endpoint{
		{Spec: getRegion, Handle: m.getRegion, Uses: m.uses, Answer: []result.Result{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/vep/human/region/6:1102327-1102327:1/C",
				"/vep/human/region/6:1102327-1102427:1/DUP")},
		{Spec: postRegions, Handle: m.post("variants"), Uses: m.uses,
			Lines: m.lines("variants"), Answer: []result.Result{},
			Elsewhere: ensembl.Batch("/vep/homo_sapiens/region",
				`{"variants": ["6 1102327 . G C . . .", "6 1102406 . G A . . ."]}`)},
		{Spec: getID, Handle: m.getID, Uses: m.idUses, Answer: []result.Result{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/vep/human/id/rs2299222", "/vep/human/id/COSM946275")},
		{Spec: postIDs, Handle: m.post("ids"), Uses: m.idUses,
			Lines: m.lines("ids"), Answer: []result.Result{},
			MaxElements: maxElements,
			Elsewhere: slices.Concat(ensembl.Batch("/vep/homo_sapiens/id", `{"ids": ["rs2299222", "COSM946275"]}`),
				ensembl.Batch("/vep/homo_sapiens/id?hgvs=1", `{"ids": ["rs142276873"]}`))},
		{Spec: getHGVS, Handle: m.getHGVS, Uses: m.uses, Answer: []result.Result{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/vep/human/hgvs/ENST00000314040:c.311G%3ET",
				"/vep/human/hgvs/6:g.1102327del")},
		{Spec: postHGVS, Handle: m.post("hgvs_notations"), Uses: m.uses,
			Lines: m.lines("hgvs_notations"), Answer: []result.Result{},
			Elsewhere: ensembl.Batch("/vep/homo_sapiens/hgvs",
				`{"hgvs_notations": ["ENST00000314040:c.311G>T", "6:g.1102327del"]}`)},
	}, m.recoderEndpoints()...))
}

func get(kind, path, summary string, own []apispec.Param, examples ...string) apispec.Endpoint {
	e := apispec.Endpoint{
		ID: "vep_" + kind + "_get", Group: group, Method: "GET", Path: "/vep/{species}/" + path, Summary: summary,
		Params:  append(append([]apispec.Param{pathSpecies, pathRest}, own...), params...),
		Formats: formats, Freshness: fresh, Tags: []string{"vep", "species:{species}"},
		Examples: ensembl.Examples(apispec.JSON, examples...),
	}
	return e
}

func post(kind, list, summary, description, example string) apispec.Endpoint {
	return apispec.Endpoint{
		ID: "vep_" + kind + "_post", Group: group, Method: "POST", Path: "/vep/{species}/" + kind, Summary: summary,
		Aliases: []string{"/vep/{species}/" + kind + "/{rest...}"},
		Params:  append([]apispec.Param{pathSpecies, pathRest, columnsParam, assemblyParam}, params...),
		Body: &apispec.Body{ListOf: list, MaxItems: 200, Safe: true, Fields: []apispec.Param{
			{Name: list, Type: apispec.String, Required: true, Repeated: true, Description: description}}},
		Description: "With Accept: " + apispec.NDJSON +
			", send any number of variants, one per line. The response has one JSON line for each. With " + apispec.VCF +
			", it is VCF with the INFO field CSQ. With " + apispec.TSV + ", it has one row for each consequence.",
		Formats: append(slices.Clone(formats), apispec.NDJSON, apispec.VCF, apispec.TSV), Freshness: fresh,
		Tags:     []string{"vep", "species:{species}"},
		Examples: ensembl.Batch("/vep/homo_sapiens/"+kind, example),
	}
}

var (
	getRegion = func() apispec.Endpoint {
		e := get("region", "region/{region}/{allele}", "Predict variant consequences for a region and allele",
			[]apispec.Param{spec.Path("region", "Region and strand. For an insertion, start is end + 1", "7:43811-43810:1"),
				spec.Path("allele", "Alternative bases, - for a deletion, or DEL, DUP, INS or TDUP", "C", "DUP")},
			"/vep/human/region/7:43811-43810:1/C", "/vep/human/region/7:42000-43000:1/DUP")
		e.Aliases = []string{"/vep/{species}/region", "/vep/{species}/region/{region}",
			"/vep/{species}/region/{region}/{allele}/{rest...}"}
		return e
	}()
	getID = func() apispec.Endpoint {
		e := get("id", "id/{id}", "Predict variant consequences for a variant ID",
			[]apispec.Param{spec.Path("id", "Variant ID or synonym", "rs56116432", "COSM476")},
			"/vep/human/id/rs56116432", "/vep/human/id/COSM476")
		e.Aliases = []string{"/vep/{species}/id", "/vep/{species}/id/{id}/{rest...}"}
		return e
	}()
	getHGVS = func() apispec.Endpoint {
		e := get("hgvs", "hgvs/{hgvs_notation}", "Predict variant consequences for an HGVS notation",
			[]apispec.Param{spec.Path("hgvs_notation", "HGVS notation on a chromosome, transcript, protein or gene",
				"9:g.22125504G>C", "ENST00000288602:c.1799del")},
			"/vep/human/hgvs/ENST00000288602:c.1799del", "/vep/human/hgvs/7:g.43810del")
		e.Aliases = []string{"/vep/{species}/hgvs", "/vep/{species}/hgvs/{hgvs_notation}/{rest...}"}
		return e
	}()
	postRegions = post("region", "variants", "Predict variant consequences for multiple VCF lines or regions",
		"VCF lines, 7-43810-C-A, 'chromosome start end alleles strand', region/allele, IDs, HGVS or SPDI, in any mixture",
		`{"variants": ["7 43810 . C A . . .", "7 43815 . TT T . . ."]}`)
	postHGVS = post("hgvs", "hgvs_notations", "Predict variant consequences for multiple HGVS notations", "HGVS notations",
		`{"hgvs_notations": ["ENST00000288602:c.1799del", "7:g.43810del"]}`)
	postIDs = func() apispec.Endpoint {
		e := post("id", "ids", "Predict variant consequences for multiple variant IDs", "Variant IDs",
			`{"ids": ["rs56116432", "COSM476"]}`)
		e.Body.Elements = &apispec.Elements{Get: getID.ID, Param: "id", Join: apispec.JoinList, AnyOption: true}
		// Each of these sample variants is named after its consequence.
		e.Examples = append(e.Examples, ensembl.Batch("/vep/homo_sapiens/id?hgvs=1",
			`{"ids": ["sample_stop_gained", "sample_frameshift_variant", "sample_stop_lost", "sample_start_lost", `+
				`"sample_inframe_insertion", "sample_inframe_deletion", "sample_missense_variant", `+
				`"sample_protein_altering_variant", "sample_incomplete_terminal_codon_variant", `+
				`"sample_stop_retained_variant", "sample_synonymous_variant", `+
				`"sample_coding_sequence_variant"]}`)...)
		return e
	}()
)

// module holds the caches and score sources that all handlers share.
type module struct {
	databases database.Cache
	scores    []*scores.Source
}
