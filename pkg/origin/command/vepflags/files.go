package vepflags

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/util/cli"
)

// Files holds what a command line says about its input and its output.
type Files struct {
	Input  string // "" if none is named; "-" is standard input
	Data   string // if set, the variants themselves
	Output string // "-" is standard output
	Format string // of the output, as the command's own --format takes it

	Compress bool
	Options  vep.FileOptions
}

// outputFormats maps VEP's formats to the command's own.
var outputFormats = map[string]struct {
	format string
	table  vep.Table
}{"vcf": {format: "vcf"}, "json": {format: "ndjson"}, "tab": {"tsv", vep.TabTable}, "vep": {"tsv", vep.ExtraTable}}

// Files adds VEP's flags to f, which holds the command's own. tellsFormat reports whether the name of an output selects
// a format.
func (l *Line) Files(f Files, tellsFormat func(output string) bool) (_ Files, err error) {
	if !l.Pasted() {
		return f, nil
	}

	if err := l.readNames(&f); err != nil {
		return f, err
	}

	f.Compress = l.has("compress_output")
	if program := l.value("compress_output"); f.Compress && program != "bgzip" && program != "gzip" {
		return f, cli.Usagef("--compress_output %s is not known; write bgzip or gzip", program)
	}

	f.Options = vep.FileOptions{TotalLength: l.has("total_length"), NoEscape: l.has("no_escape"),
		GenePhenotype: l.has("gene_phenotype"), CodingOnly: l.has("coding_only"), NoIntergenic: l.has("no_intergenic"),
		FilterCommon: l.has("filter_common"), HGVSg: l.has("hgvsg"), InfoKey: l.value("vcf_info_field"),
		RefAllele: l.has("show_ref_allele"), MostSevere: l.has("most_severe"), Summary: l.has("summary")}

	key := f.Options.InfoKey
	if l.has("vcf_info_field") && (!infoKey.MatchString(key) || strings.HasPrefix(key, "VEP_")) {
		return f, cli.Usagef("--vcf_info_field %q cannot name the consequences; write a key such as CSQ or ANN", key)
	}

	if f.Options.Fields, err = l.fields(); err != nil {
		return f, err
	}

	isNamed := tellsFormat(f.Output)
	if l.summaryFlag() != "" { // VCF cannot hold it, so a name or a --format that means VCF is read as VEP reads it
		isNamed = otherThanVCF.MatchString(f.Output)
		if f.Format == "vcf" {
			f.Format = ""
		}
	}
	if err := l.readFormat(&f, isNamed); err != nil {
		return f, err
	}
	return f, l.checkSummary(f)
}

// readNames sets the input and the output.
func (l *Line) readNames(f *Files) error {
	inputs := slices.Concat(l.byName["input_file"].values, l.byName["input_data"].values)
	if f.Input != "" {
		inputs = append(inputs, f.Input)
	}
	if len(inputs) > 1 {
		return cli.Usagef("there are %d inputs, %s; give only one", len(inputs), strings.Join(inputs, " and "))
	}

	f.Input, f.Data = cmp.Or(l.value("input_file"), f.Input), l.value("input_data")
	if strings.EqualFold(l.value("input_file"), "STDIN") {
		f.Input = "-"
	}

	if l.has("output_file") && l.set.Changed("output") {
		return cli.Usagef("--output_file and -o both name the output; give only one")
	}
	if !l.has("output_file") && !l.set.Changed("output") {
		l.note(differs, "without -o, the results go to standard output. VEP writes them to variant_effect_output.txt")
	}
	f.Output = cmp.Or(l.value("output_file"), f.Output)
	if strings.EqualFold(f.Output, "STDOUT") {
		f.Output = "-"
	}
	return nil
}

// readFormat sets the format of the output. isNamed means that the name of the output selects one.
func (l *Line) readFormat(f *Files, isNamed bool) error {
	chosen := slices.DeleteFunc([]string{"vcf", "tab", "json"}, func(name string) bool { return !l.has(name) })
	if name := l.value("output_format"); name != "" && !slices.Contains(chosen, name) {
		chosen = append(chosen, name)
	}
	if len(chosen) > 1 {
		return cli.Usagef("the output cannot be %s at once; give only one format", strings.Join(chosen, " and "))
	}

	// Unless VEP's flags choose the format of the output, --format does so if it can.
	namesInput := slices.Contains(inputFormats, f.Format)
	switch {
	case len(chosen) == 1 && f.Format != "" && !namesInput:
		return cli.Usagef("beside --%s, --format names the input; write one of %s, or remove it", chosen[0],
			strings.Join(inputFormats, ", "))
	case len(chosen) == 0 && f.Format == "vcf":
		l.note(differs, "--format vcf: without --vcf, --tab or --json it names the output, so that is VCF. For "+
			"VEP's default table, add --output_format vep")
	case namesInput:
		f.Format = ""
	}

	if len(chosen) == 0 && f.Format == "" && !isNamed {
		chosen = []string{"vep"}
	}
	if len(chosen) == 0 && f.Format == "" {
		outcome := "the name " + f.Output + " chooses the format"
		if f.Output == "-" || strings.HasPrefix(f.Output, "/dev/") {
			outcome = "the output is VCF"
		}
		l.note(differs, "without --vcf, --tab or --json, %s. For VEP's default table, add --output_format vep", outcome)
	}
	if len(chosen) == 0 {
		return nil
	}

	output, isKnown := outputFormats[chosen[0]]
	if !isKnown {
		return cli.Usagef("--output_format %s is not known; write vcf, tab, json or vep", chosen[0])
	}
	f.Format, f.Options.Table = output.format, output.table
	f.Options.KeepInput = chosen[0] == "json"

	if output.table == vep.TabTable && f.Options.Fields == nil && l.summaryFlag() == "" {
		l.note(idle, "--tab: there are more columns than in VEP's table. Read them by name, or choose them with --fields")
	}
	return nil
}

// NoteJSON names the flags that JSON does not follow.
func (l *Line) NoteJSON() {
	for _, name := range []string{"fields", "total_length"} {
		if l.has(name) {
			l.note(differs, "--%s: it has no effect on JSON", name)
		}
	}

	for _, name := range []string{"gene_phenotype", "hgvsg"} {
		switch f := l.byName[name]; {
		case l.given(f):
			l.warn("--%s: JSON has no such field. Write --vcf or --tab", name)
		case f.implied:
			l.note(differs, "--everything (--%s): JSON has no such field", name)
		}
	}
}

// infoKey matches a key of INFO.
var infoKey = regexp.MustCompile(`^[A-Za-z_][\w.]*$`)

// fieldName matches a name that cannot break a header.
var fieldName = regexp.MustCompile(`^[\w.+()-]+$`)

// fields returns the names in --fields, or nil.
func (l *Line) fields() (names []string, err error) {
	if !l.has("fields") {
		return nil, nil
	}

	for name := range strings.SplitSeq(l.value("fields"), ",") {
		name = strings.TrimSpace(name)
		if !fieldName.MatchString(name) {
			return nil, cli.Usagef("--fields has %q, which is no name; write a list such as Allele,Consequence,SYMBOL", name)
		}
		names = append(names, name)
	}
	return names, nil
}
