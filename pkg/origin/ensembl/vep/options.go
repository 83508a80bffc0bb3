package vep

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// options holds the parameters of a request, by the stage that follows them.
type options struct {
	collection annotation.Collection
	filter     source.Filter
	input      input.Options
	annotate   annotate.Options
	output     output.Options
	local      FileOptions
	omitsKnown bool
}

func readOptions(c ensembl.Call) (o options, err error) {
	on := func(name string) bool { return batch.Flag(c, name) }
	o.local, _ = c.Local.(FileOptions)
	o.filter = source.Filter{Basic: on("gencode_basic"), Primary: on("gencode_primary")}
	o.input = input.Options{Strict: on("strict"), Minimal: on("minimal"), AmbiguousHGVS: on("ambiguous_hgvs"),
		EitherOrder: on(input.EitherOrderParam)}

	a := &o.annotate
	*a = annotate.Options{
		Failed: on("failed"), Minimal: o.input.Minimal, HGVS: on("hgvs"),
		Shift: on("shift_3prime"), ShiftGenomic: on("shift_genomic"),
		Class: on("variant_class"), VCF: on("vcf_string"), Ambiguity: on("ambiguity"),
		CodingOnly: o.local.CodingOnly, NoIntergenic: o.local.NoIntergenic, CommonLines: o.local.CommonLines,
		RefAllele: o.local.RefAllele, OneRow: o.local.Appended,
	}
	o.output = output.Options{
		Minimal: a.Minimal, Shift: a.Shift, ShiftGenomic: a.ShiftGenomic, HGVS: a.HGVS, Class: a.Class,
		Ambiguity: a.Ambiguity, Strict: o.input.Strict,
		Versions: on("transcript_version"), Numbers: on("numbers"), Protein: on("protein"), Domains: on("domains"),
		CCDS: on("ccds"), RefSeq: on("xref_refseq"), Canonical: on("canonical") || a.OneRow, UniProt: on("uniprot"),
		TSL: on("tsl"), APPRIS: on("appris"), MANE: on("mane"), MiRNA: on("mirna"),
		Table: o.local.Table, Fields: o.local.Fields, TotalLength: o.local.TotalLength, NoEscape: o.local.NoEscape,
		GenePhenotype: o.local.GenePhenotype, HGVSg: o.local.HGVSg, EmptyField: o.local.EmptyField,
		RefAllele: o.local.RefAllele, MostSevere: o.local.MostSevere, Summary: o.local.Summary, Command: o.local.Command,
		Filtered: a.CodingOnly || a.NoIntergenic, OneRow: a.OneRow,
	}

	o.omitsKnown = !batch.DefaultFlag(c, knownParam.Name)
	if o.omitsKnown && o.local.FilterCommon {
		return o, ensembl.BadRequest("--filter_common needs known variants; remove --known-variants=false")
	}

	for _, pair := range [][2]string{{"refseq", "gencode_basic"}, {"refseq", "merged"},
		{"gencode_primary", "gencode_basic"}, {"gencode_primary", "refseq"}} {
		if on(pair[0]) && on(pair[1]) {
			return o, ensembl.BadRequest("ERROR: Can't use --%s and --%s together\n", pair[0], pair[1])
		}
	}
	switch {
	case on("refseq"):
		o.collection = annotation.RefSeq
	case on("merged"):
		o.collection = annotation.Merged
	}
	if id := batch.Option(c, "transcript_id"); id != "" && len(id) < 25 &&
		strings.Trim(strings.ToUpper(id), "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.") == "" {
		o.filter.Transcript = id
	}
	if o.filter.Upstream, o.filter.Downstream, err = readDistance(batch.Option(c, "distance")); err != nil {
		return o, err
	}
	for i, name := range annotate.Choices {
		if on(name) {
			a.Choice = annotate.Choice(i + 1)
			o.output.FlagsPick = a.Choice >= annotate.MarkOne
			break
		}
	}
	a.Order, err = annotate.ReadOrder(batch.Option(c, "pick_order"))
	return o, err
}

// maxDistance is the largest accepted distance parameter.
const maxDistance = 5_000_000

// readDistance parses "N" or "UPSTREAM,DOWNSTREAM".
func readDistance(text string) (up, down int, err error) {
	if text == "" {
		return source.DefaultDistance, source.DefaultDistance, nil
	}
	first, second, _ := strings.Cut(text, ",")
	numbers := [2]int{}
	for i, part := range []string{first, second} {
		part = strings.TrimSpace(part)
		if part == "" && i == 1 {
			continue
		}
		if numbers[i], err = strconv.Atoi(part); err != nil || numbers[i] < 0 || numbers[i] > maxDistance {
			return 0, 0, ensembl.BadRequest("distance is '%s': give a number of bases from 0 to %d, or two as "+
				"upstream,downstream", text, maxDistance)
		}
	}
	if numbers[1] == 0 {
		numbers[1] = numbers[0]
	}
	return numbers[0], numbers[1], nil
}
