package genomes

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var listedRows = flag.Int("rows", 3, "list this many rows of each verdict but equal")

// prediction is a result of /vep.
type prediction struct {
	Input        string
	Sequence     string `json:"seq_region_name"`
	Alleles      string `json:"allele_string"`
	Start, End   int
	Warnings     []string
	WarningCodes []string      `json:"warning_codes"`
	Transcripts  []consequence `json:"transcript_consequences"`
	Intergenic   []consequence `json:"intergenic_consequences"`
}

type consequence struct {
	Transcript   string   `json:"transcript_id"`
	Allele       string   `json:"variant_allele"`
	Terms        []string `json:"consequence_terms"`
	Gene         string   `json:"gene_id"`
	Symbol       string   `json:"gene_symbol"`
	HGNC         string   `json:"hgnc_id"`
	AminoAcids   string   `json:"amino_acids"`
	Offset       int      `json:"hgvs_offset"`
	CDNAStart    int      `json:"cdna_start"`
	CDNAEnd      int      `json:"cdna_end"`
	CDSStart     int      `json:"cds_start"`
	CDSEnd       int      `json:"cds_end"`
	ProteinStart int      `json:"protein_start"`
	ProteinEnd   int      `json:"protein_end"`

	Impact, Biotype, Exon, Intron, Codons, HGVSc, HGVSp string

	Strand   int
	Distance *int
	Flags    []string
}

// rowKey identifies a row of VEP's output. An intergenic row has no transcript.
type rowKey struct {
	variant    string // as a line of VCF
	allele     string
	transcript string
}

// row holds the values of VEP's columns by name. It is nil for a missing row.
type row map[string]string

func (c consequence) row() row {
	number := func(n int) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(n)
	}
	interval := func(start, end int) string {
		if start == end {
			return number(start)
		}
		return number(start) + "-" + number(end)
	}

	r := row{
		"Consequence": strings.Join(c.Terms, "&"), "IMPACT": c.Impact, "FLAGS": strings.Join(c.Flags, "&"),
		"Gene": c.Gene, "SYMBOL": c.Symbol, "HGNC_ID": c.HGNC,
		"BIOTYPE": c.Biotype, "STRAND": number(c.Strand), "EXON": c.Exon, "INTRON": c.Intron,
		"HGVSc": c.HGVSc, "HGVSp": c.HGVSp, "HGVS_OFFSET": number(c.Offset),
		"Amino_acids": c.AminoAcids, "Codons": c.Codons, "DISTANCE": "",
		"cDNA_position":    interval(c.CDNAStart, c.CDNAEnd),
		"CDS_position":     interval(c.CDSStart, c.CDSEnd),
		"Protein_position": interval(c.ProteinStart, c.ProteinEnd),
	}
	if c.Distance != nil {
		r["DISTANCE"] = strconv.Itoa(*c.Distance)
	}
	return r
}

// allColumns lists the columns of CSQ that describe a consequence. The others identify the row, or say where VEP
// found the transcript and its symbol.
var allColumns = []string{"Consequence", "IMPACT", "SYMBOL", "Gene", "BIOTYPE", "EXON", "INTRON", "HGVSc", "HGVSp",
	"cDNA_position", "CDS_position", "Protein_position", "Amino_acids", "Codons", "DISTANCE", "STRAND", "FLAGS",
	"HGNC_ID", "HGVS_OFFSET"}

// recorded reads the variants and rows of a VCF file that VEP has annotated.
func recorded(text string) (variants []string, rows map[rowKey]row) {
	var columns []string
	rows = map[rowKey]row{}
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "##INFO=<ID=CSQ") {
			_, format, _ := strings.Cut(line, "Format: ")
			columns = strings.Split(strings.TrimRight(format, "\">\n"), "|")
		}
		if line[0] == '#' {
			continue
		}

		fields := strings.Fields(line)
		variant := strings.Join(fields[:5], " ") + " . . ."
		variants = append(variants, variant)

		for entry := range strings.SplitSeq(strings.TrimPrefix(fields[7], "CSQ="), ",") {
			r := parseRow(columns, entry)
			rows[rowKey{variant, r["Allele"], r["Feature"]}] = r
		}
	}
	return variants, rows
}

// parseRow reads one entry of the field CSQ. It writes unknown positions as VEP's JSON has them.
func parseRow(columns []string, entry string) row {
	r := row{}
	for i, value := range strings.Split(entry, "|") {
		if strings.HasSuffix(columns[i], "_position") {
			value = strings.TrimPrefix(strings.TrimSuffix(value, "-?"), "?")
		}
		if value != "" {
			r[columns[i]] = strings.ReplaceAll(value, "%3D", "=")
		}
	}
	return r
}

var idVersion = regexp.MustCompile(`\.[0-9]+:`)

// equalValues compares two values of a column. It ignores the order of terms, and the version in an HGVS name, which
// VEP does not always read from a GTF.
func equalValues(column, got, want string) bool {
	switch {
	case got == want:
		return true
	case column == "Consequence":
		sorted := func(terms string) []string { return slices.Sorted(strings.SplitSeq(terms, "&")) }
		return slices.Equal(sorted(got), sorted(want))
	case column == "HGVSc", column == "HGVSp":
		return idVersion.ReplaceAllString(got, ":") == idVersion.ReplaceAllString(want, ":")
	}
	return false
}

// comparison is a row as the origin gives it and as VEP gave it.
type comparison struct {
	rowKey
	got, want row
	columns   []string // the compared columns
}

// differing returns the columns that differ.
func (c comparison) differing() (columns []string) {
	for _, column := range c.columns {
		if !equalValues(column, c.got[column], c.want[column]) {
			columns = append(columns, column)
		}
	}
	return columns
}

// differsOnlyIn reports whether both sides have the row and agree in all other columns.
func (c comparison) differsOnlyIn(columns ...string) bool {
	other := func(column string) bool { return !slices.Contains(columns, column) }
	return c.got != nil && c.want != nil && !slices.ContainsFunc(c.differing(), other)
}

func (c comparison) String() string {
	text := fmt.Sprintf("%s %s", strings.TrimSuffix(c.variant, " . . ."), c.transcript)
	switch {
	case c.got == nil:
		return text + ": the row is missing"
	case c.want == nil:
		return text + ": VEP has no such row"
	}

	for _, column := range c.differing() {
		text += fmt.Sprintf("; %s %q, VEP %q", column, c.got[column], c.want[column])
	}
	return text
}

// compareWithVEP annotates the variants of a recorded VCF. It returns the rows that either side has.
func compareWithVEP(t *testing.T, s server, vcf, options string, columns ...string) (all []comparison) {
	t.Helper()

	variants, want := recorded(vcf)
	target := "/vep/" + species + "/region?hgvs=1&" + options

	for batch := range slices.Chunk(variants, 200) {
		for _, p := range post[[]prediction](t, s, target, "variants", batch) {
			for _, c := range slices.Concat(p.Transcripts, p.Intergenic) {
				key := rowKey{p.Input, c.Allele, c.Transcript}
				all = append(all, comparison{key, c.row(), want[key], columns})
			}
		}
	}

	for _, c := range all {
		delete(want, c.rowKey)
	}
	for key, missing := range want {
		all = append(all, comparison{key, nil, missing, columns})
	}
	return all
}

// correction is a deliberate difference from VEP. Each has a line in [vepfault.Documented].
type correction struct {
	name    string
	matches func(comparison) bool
}

// The verdicts on a row that matches no correction.
const equal, unexplained = "equal", "unexplained"

// checkAgreement sorts the rows by verdict: equal, the name of the first matching correction, or unexplained. It
// requires the given count for each verdict, unless want is nil. At most one row in a thousand may be unexplained.
func checkAgreement(t *testing.T, all []comparison, want map[string]int, corrections ...correction) {
	t.Helper()

	byVerdict := map[string][]comparison{}
	for _, c := range all {
		verdict := verdictOn(c, corrections)
		byVerdict[verdict] = append(byVerdict[verdict], c)
	}

	verdicts := []string{equal, unexplained}
	for _, c := range corrections {
		verdicts = append(verdicts, c.name)
	}
	for _, verdict := range verdicts {
		rows := byVerdict[verdict]
		t.Logf("%d of %d rows: %s", len(rows), len(all), verdict)
		for i := 0; verdict != equal && i < min(len(rows), *listedRows); i++ {
			t.Logf("\t%s", rows[i])
		}

		if want != nil && len(rows) != want[verdict] {
			t.Errorf("%s: %d rows, want %d", verdict, len(rows), want[verdict])
		}
	}

	if len(byVerdict[equal]) == 0 || 1000*len(byVerdict[unexplained]) > len(all) {
		t.Errorf("%d of %d rows differ from VEP's without a listed reason", len(byVerdict[unexplained]), len(all))
	}
}

func verdictOn(c comparison, corrections []correction) string {
	if c.differsOnlyIn() {
		return equal
	}

	for _, known := range corrections {
		if known.matches(c) {
			return known.name
		}
	}
	return unexplained
}
