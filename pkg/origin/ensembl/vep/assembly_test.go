package vep_test

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/madevariants"
	"mirrornet/pkg/test/kit/race"
)

func isDoubted(row map[string]string) bool {
	return strings.Contains(row["WARNING_CODES"], "other_assembly")
}

// G is the reference allele at position 14, so only a title can raise a doubt.
func TestTitleNamesTheAssembly(t *testing.T) {
	const row, twoPositions = "\n7,14,G,C", "chr,pos_hg19,pos_hg38,ref,alt\n7,114,14,G,C"
	genome := smallChained.load(t)

	for _, c := range []struct{ text, query, named string }{
		{text: "Chr,Pos (hg19),Ref,Alt" + row, named: "GRCh37"},
		{text: "hg19_chr,hg19_pos,ref,alt" + row, named: "GRCh37"},
		{text: "chr_b37,pos,ref,alt" + row, named: "GRCh37"},
		{text: "Chr,Start GRCh37.p13,Ref,Alt" + row, named: "GRCh37"},
		{text: "Chr,PosHg18,Ref,Alt" + row, named: "NCBI36"},
		{text: "Chr,Position (mm10),Ref,Alt" + row, named: "GRCm38"},
		{text: "Chr,Position (build 37),Ref,Alt" + row, named: "GRCh37"},
		{text: "Chr,Coordinate (hg19),Ref,Alt" + strings.Repeat(row, 7), named: "GRCh37"},
		{text: "Chr,Pos (hg19),From,To,Gene" + row + ",ABC11", named: "GRCh37"},
		{text: "n,CHR,POS_b37,REF,ALT\n1,7,14,G,C", named: "GRCh37"},
		{text: "Locus (hg19),Ref,Alt\n7:14,G,C", named: "GRCh37"},
		{text: "chr,bp_hg19,A1,A2\n7,14,C,G", named: "GRCh37"},
		{text: "Patient,Variant (hg19)\nAnn,7:14:G:C", named: "GRCh37"},
		{text: "HGVSg GRCh37\n7:g.14G>C\n7:g.14del\n7:g.14T>C", named: "GRCh37"},
		{text: "c,Site hg19,r,a" + row, query: "input_columns=chr=1,pos=2,ref=3,alt=4", named: "GRCh37"},
		{text: twoPositions, query: "input_columns=chr=1,pos=2,ref=4,alt=5", named: "GRCh37"},

		{text: twoPositions, query: "input_columns=chr=1,pos=3,ref=4,alt=5"},
		{text: "Chr,Coordinate (hg19),Ref,Alt" + strings.Repeat(row, 11)},
		{text: "chr_hg19,pos_hg38,ref,alt" + row},
		{text: "Chr,Pos (GRCh38),Ref,Alt" + row},
		{text: "Chr,Pos (hg19 > hg38),Ref,Alt" + row},
		{text: "chr,pos,pos_b37,ref,alt\n7,14,114,G,C"},
		{text: "chr,pos,ref,alt,AF_hg19\n7,14,G,C,0.1"},
		{text: "rsid,chr,pos_b37,ref,alt\nrs1,7,114,G,C"},
		{text: "Patient,Variant (hg19)\nAnn,rs1\nBob,t11:c.4G>C\nCy,MT:m.1G>A"},
		{text: "Chr,Pos (hg19),Ref,Alt" + row, query: "input_assembly=GRCh38"},
		{text: "Chr,Pos (hg38),Ref,Alt\n7,114,G,C", query: fromGRCh37},
	} {
		for _, got := range streamRows(t, genome, c.query, c.text) {
			isRight := !isDoubted(got) && got["ERROR"] == ""
			if c.named != "" {
				isRight = isDoubted(got) && got["Consequence"] == "" && strings.Contains(got["ERROR"], "names "+c.named)
			}
			if !isRight {
				t.Errorf("%q with %q: got %q and %q, want a doubt about %q", c.text, c.query, got["WARNINGS"], got["ERROR"], c.named)
			}
		}
	}
}

func randomGenome(r *rand.Rand) chainedGenome {
	bases := make([]byte, 2000)
	for i := range bases {
		bases[i] = "ACGT"[r.IntN(4)]
	}
	return chainedGenome{bases: string(bases[:13]) + "G" + string(bases[14:]), genes: codingGene(11, 28, "+"),
		chain: "chain 1 7 2000 + 0 2000 7 2000 + 0 2000 1\n2000\n"}
}

func TestEachFormCountsTowardsAnotherAssembly(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	made := randomGenome(r)
	genome := made.load(t)

	// list returns variants whose reference alleles are those some bases further on.
	list := func(format string, offset int, isSwapped bool) (text string) {
		for position := 100; position < 1500; position += 7 {
			ref := made.bases[position-1+offset]
			alt := "ACGT"[(strings.IndexByte("ACGT", ref)+1+r.IntN(3))%4]
			if isSwapped {
				ref, alt = alt, ref
			}
			text += fmt.Sprintf(format+"\n", position, ref, alt)
		}
		return text
	}
	countDoubted := func(text string) (doubted, all int) {
		rows := streamRows(t, genome, "", text)
		all = len(rows)
		return all - len(slices.DeleteFunc(rows, isDoubted)), all
	}

	for _, format := range []string{"7-%d-%c-%c", "7:%d:%c:%c", "chr7:%d:%c:%c", "7:g.%d%c>%c", "chr7:g.%ddel%cins%c",
		"7:%d %c>%c", "7 %d %[1]d %c/%c +"} {
		if doubted, all := countDoubted(list(format, 300, false)); doubted < all-15 {
			t.Errorf("%s of another assembly: only %d of %d lines are warned", format, doubted, all)
		}
		if doubted, _ := countDoubted(list(format, 0, false)); doubted > 0 {
			t.Errorf("%s of this assembly: %d lines are warned", format, doubted)
		}
		if doubted, _ := countDoubted(list(format, 0, true)); doubted > 0 {
			t.Errorf("%s with swapped alleles: %d lines are warned", format, doubted)
		}
	}

	// These fail on any assembly.
	wrongNames := strings.Repeat("t11:c.4A>C\nt11:n.4A>C\nMT:m.1T>A\nrs2\n", 5)
	if doubted, _ := countDoubted(wrongNames + "7-14-G-C"); doubted > 0 {
		t.Errorf("faulty IDs and names on transcripts give %d warnings", doubted)
	}

	// No result follows the third error, so that error itself must tell.
	if doubted, _ := countDoubted("7:g.14G>C\n" + strings.Repeat("7:g.14A>T\n", 3)); doubted == 0 {
		t.Error("three wrong names give no warning")
	}
}

func TestRefusedNamesCountInABatch(t *testing.T) {
	genome := smallChained.load(t)

	for names, want := range map[string]bool{
		`"7:g.14G>C", "7:g.14A>T", "7:14:A:T", "7:g.12A>C"`:    true,
		`"7:14:G:C", "7:g.14A>T", "7:14:A:T", "7:g.12A>C"`:     true,
		`"7:g.14G>C", "t11:c.4A>T", "t11:c.4A>C", "7:g.14G>A"`: false,
		`"7:g.14G>C", "7:g.44A>T", "7:44:G:T", "7:g.44G>C"`:    false, // the genome has N
	} {
		handler, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: genome})
		if err != nil {
			t.Fatal(err)
		}

		request := httptest.NewRequest("POST", "/vep/homo_sapiens/region", strings.NewReader(`{"variants": [`+names+`]}`))
		request.Header.Set("Content-Type", apispec.JSON)
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)

		got := strings.Contains(response.Body.String(), "other_assembly")
		if got != want || response.Code != 200 {
			t.Errorf("%s: status %d, warned %t, want %t", names, response.Code, got, want)
		}
	}
}

func TestSavedCellsStayUnderTheirTitles(t *testing.T) {
	race.SkipCostly(t)
	genome := smallChained.load(t)
	config := origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: genome}
	local := vep.FileOptions{Appended: true, Raw: true, Remark: func(string) {}, OfferColumns: func(string) {}}

	for _, table := range madevariants.Tables(150, "7", 14, "G", "C") {
		for _, query := range []string{"", "input_columns=" + table.Choice} {
			var out strings.Builder
			batch := origin.Batch{Target: "/vep/homo_sapiens/region?" + query, Format: apispec.TSV, Local: local}

			err := batch.Run(t.Context(), config, strings.NewReader(table.Text), &out)
			if err == nil {
				err = table.Check(out.String())
			}
			if err != nil {
				t.Errorf("%q with %q: %v", table.Text, query, err)
			}
		}

		// A stream does not read ahead as the command does.
		for i, row := range streamRows(t, genome, "", table.Text) {
			if isDoubted(row) || (i < table.Rows && row["POS"] != "14") {
				t.Errorf("%q as a stream: row %d has %q and %q", table.Text, i+1, row["WARNINGS"], row["ERROR"])
			}
		}
	}
}
