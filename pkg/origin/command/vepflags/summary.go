package vepflags

import (
	"path/filepath"
	"regexp"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/util/cli"
)

const (
	// notWithSummary lists the flags that VEP refuses beside --most_severe and --summary.
	notWithSummary = `everything biotype no_intergenic protein symbol sift polyphen coding_only ccds mane_select mane
		canonical xref_refseq numbers domains tsl appris uniprot pick flag_pick pick_allele flag_pick_allele`
	// notInSummary lists the other flags whose fields describe an allele or a feature.
	notInSummary = "hgvs hgvsg show_ref_allele gene_phenotype mirna ga4gh_vrs Blosum62 NMD plugin scores"
	// notInSummaryTable lists the flags whose fields only JSON has for a whole variant.
	notInSummaryTable = "custom check_existing af af_1kg af_gnomad af_gnomade af_gnomadg max_af pubmed"
)

// otherThanVCF matches the name of an output that selects TSV or JSON.
var otherThanVCF = regexp.MustCompile(`(?i)\.(tsv|ndjson|jsonl)(\.b?gz)?$`)

// summaryFlag returns the given flag that asks for one result for each variant, or "".
func (l *Line) summaryFlag() string {
	switch {
	case l.has("most_severe"):
		return "--most_severe"
	case l.has("summary"):
		return "--summary"
	}
	return ""
}

// checkSummary refuses the flags that exclude a summary, and warns of those whose fields it lacks.
func (l *Line) checkSummary(f Files) error {
	flag := l.summaryFlag()
	if flag == "" {
		return nil
	}

	excluded := l.among(notWithSummary)
	if strings.HasPrefix(f.Format, "vcf") {
		excluded = append(excluded, "--vcf")
	}
	if l.has("most_severe") && l.has("summary") {
		excluded = append(excluded, "--summary")
	}
	if excluded != nil {
		return cli.Usagef("%s and %s exclude each other, as in VEP; remove one. --pick --pick_order rank gives the worst "+
			"consequence with all its fields", flag, excluded[0])
	}

	name := strings.ToLower(filepath.Base(f.Output))
	if f.Options.Table == vep.ExtraTable && strings.Contains(name, ".vcf") {
		l.note(differs, "%s: VCF cannot hold it, so %s is VEP's default table", flag, f.Output)
	}

	missing := l.among(notInSummary)
	isJSON := strings.HasPrefix(f.Format, "ndjson") || (f.Format == "" && strings.Contains(name, "json"))
	if !isJSON {
		missing = append(missing, l.among(notInSummaryTable)...)
	}
	if missing != nil {
		l.warn("%s: %s writes no such field", strings.Join(missing, ", "), flag)
	}
	return nil
}

// among returns the flags of a list that are turned on, each after two dashes.
func (l *Line) among(names string) (given []string) {
	for name := range strings.FieldsSeq(names) {
		f := l.set.Lookup(name)
		if f != nil && l.isSet(f) && f.Value.String() != "false" {
			given = append(given, "--"+name)
		}
	}
	return given
}
