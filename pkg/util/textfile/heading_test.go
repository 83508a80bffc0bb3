package textfile

import (
	"strings"
	"testing"
)

func TestHeadingLines(t *testing.T) {
	lists := map[string]int{
		"TP53|Gene": 0, "IDS": 0, "Ids": 0, "Snp": 0, "TP53 variants": 0, "BRAF report": 0, "my favourites|TP53": 0,
		"\ufeff'Gene stable ID'": 1, "probe_id": 1, "probe.symbols": 1, "probe_name": 1, "Table S1|TP53": 1,
		"my genes|first list|TP53": 2, "my genes|of today|first list": 1, "of today|Gene": 2,
		"a b|a b|a b|a b|Gene": 5, "a b|a b|a b|a b|a b|Gene": 0,
	}

	for noun := range strings.FieldsSeq("gene transcript protein exon feature variant marker locus orf snp rsid id " +
		"identifier accession symbol name alias synonym url input query ensembl ensg entrez hgnc hugo ncbi refseq " +
		"uniprot baseMean logFC") {
		lists[noun] = 1
	}

	for qualifier := range strings.FieldsSeq("stable version external approved official standard systematic " +
		"formerly primary MGI KB mRNA peptide Swiss Prot row") {
		lists[qualifier], lists[qualifier+"_gene"] = 0, 1
	}

	for word := range strings.FieldsSeq("genes transcripts proteins variants list table result results export " +
		"exported report id name symbol") {
		lists["my "+word] = 1
	}

	for list, want := range lists {
		if got := HeadingLines(strings.Split(list, "|")); got != want {
			t.Errorf("%q: got %d, want %d", list, got, want)
		}
	}
}

func TestMissingValueInEveryLanguage(t *testing.T) {
	for value := range strings.FieldsSeq("#N/A #N/B #N/D #N/V #NA #NV #I/T #Н/Д #Δ/Υ #YOK #PUUTTUU #HIÁNYZIK " +
		"#NENÍ_K_DISPOZICI #NEDOSTUPNÝ #GETTING_DATA #REF! #VALUE! #NAME?") {
		if got := ErrorValue(value + " V600E"); got != value {
			t.Errorf("%s: got %q", value, got)
		}
	}
}

func TestEveryHardSpaceAndTypographicQuote(t *testing.T) {
	for _, space := range "\u00a0\u2007\u202f\u3000" {
		if got, found := PlainSpaces([]byte("é" + string(space) + "b")); string(got) != "é b" || !found {
			t.Errorf("%U: got %q, %v", space, got, found)
		}
	}

	if got, found := PlainSpaces([]byte("é b")); string(got) != "é b" || found {
		t.Errorf("a plain space: got %q, %v", got, found)
	}

	for _, quoted := range []string{"“a”", "„a‟", "«a»", "‘a’", "‚a‛"} {
		if got := Value(quoted); got != "a" {
			t.Errorf("%s gives %q", quoted, got)
		}
	}
}
