package genomes

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// prediction is a result of /vep.
type prediction struct {
	Input       string
	Sequence    string `json:"seq_region_name"`
	Alleles     string `json:"allele_string"`
	Start, End  int
	Warnings    []string
	Transcripts []consequence `json:"transcript_consequences"`
	Intergenic  []consequence `json:"intergenic_consequences"`
}

type consequence struct {
	Transcript   string   `json:"transcript_id"`
	Allele       string   `json:"variant_allele"`
	Terms        []string `json:"consequence_terms"`
	HGVSc, HGVSp string
}

// rowKey identifies a row of VEP's output. An intergenic row has no transcript.
type rowKey struct {
	variant    string // as a line of VCF
	allele     string
	transcript string
}

// row holds the compared fields. The zero value stands for a missing row.
type row struct{ terms, hgvsc, hgvsp string }

var idVersion = regexp.MustCompile(`\.[0-9]+:`)

func (c consequence) row() row {
	return row{
		terms: strings.Join(slices.Sorted(slices.Values(c.Terms)), "&"),
		hgvsc: idVersion.ReplaceAllString(c.HGVSc, ":"),
		hgvsp: idVersion.ReplaceAllString(c.HGVSp, ":"),
	}
}

// recorded reads the variants and rows of a VCF file that VEP has annotated.
func recorded(t *testing.T, name string) (variants []string, rows map[rowKey]row) {
	t.Helper()

	var columns []string
	rows = map[rowKey]row{}
	for line := range strings.Lines(readReal(t, name)) {
		if strings.HasPrefix(line, "##INFO=<ID=CSQ") {
			_, format, _ := strings.Cut(line, "Format: ")
			columns = strings.Split(format, "|")
		}
		if line[0] == '#' {
			continue
		}

		fields := strings.Fields(line)
		variant := strings.Join(fields[:5], " ") + " . . ."
		variants = append(variants, variant)

		for entry := range strings.SplitSeq(strings.TrimPrefix(fields[7], "CSQ="), ",") {
			c := parseConsequence(columns, entry)
			rows[rowKey{variant, c.Allele, c.Transcript}] = c.row()
		}
	}
	return variants, rows
}

// parseConsequence reads one entry of the field CSQ.
func parseConsequence(columns []string, entry string) consequence {
	var c consequence
	for i, value := range strings.Split(entry, "|") {
		switch columns[i] {
		case "Feature":
			c.Transcript = value
		case "Allele":
			c.Allele = value
		case "Consequence":
			c.Terms = strings.Split(value, "&")
		case "HGVSc":
			c.HGVSc = value
		case "HGVSp":
			c.HGVSp = strings.ReplaceAll(value, "%3D", "=")
		}
	}
	return c
}

// comparison is a row as the origin gives it and as VEP gave it.
type comparison struct {
	rowKey
	got, want row
}

// compareWithVEP annotates the variants of a recorded file. It returns the rows that either side has.
func compareWithVEP(t *testing.T, s server, name, options string) (all []comparison) {
	t.Helper()

	variants, want := recorded(t, name)
	target := "/vep/" + species + "/region?hgvs=1&" + options

	got := map[rowKey]row{}
	for batch := range slices.Chunk(variants, 200) {
		for _, p := range post[[]prediction](t, s, target, "variants", batch) {
			for _, c := range slices.Concat(p.Transcripts, p.Intergenic) {
				got[rowKey{p.Input, c.Allele, c.Transcript}] = c.row()
			}
		}
	}

	for key := range want {
		all = append(all, comparison{key, got[key], want[key]})
		delete(got, key)
	}
	for key := range got {
		all = append(all, comparison{key, got[key], row{}})
	}
	return all
}

// difference is a known kind of disagreement with VEP.
type difference struct {
	name    string
	matches func(comparison) bool
}

// checkAgreement requires that every row agrees with VEP or shows a known difference.
func checkAgreement(t *testing.T, all []comparison, known ...difference) {
	t.Helper()

	agreed, counts := 0, make([]int, len(known))
	for _, c := range all {
		if c.got == c.want {
			agreed++
			continue
		}

		kind := slices.IndexFunc(known, func(d difference) bool { return d.matches(c) })
		if kind < 0 {
			t.Errorf("%v: got %v, want %v", c.rowKey, c.got, c.want)
			continue
		}
		counts[kind]++
	}

	t.Logf("%d of %d rows agree with VEP", agreed, len(all))
	for i, d := range known {
		t.Logf("%d differ: %s", counts[i], d.name)
	}
	if agreed == 0 {
		t.Error("no row agrees")
	}
}
