package input

import (
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

// tableCase is a text with its variants, or with words of its refusal. A ! stands for a row that fails.
type tableCase struct{ Name, Text, Choice, Want, Refused string }

func tableCases(t testing.TB) (cases []tableCase) {
	text, err := os.ReadFile("testdata/tables.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &cases); err != nil {
		t.Fatal(err)
	}
	return cases
}

func variantsOfTable(text string) ([]string, error) { return chosenVariants(text, "") }

func chosenVariants(text, choice string) ([]string, error) {
	options := TableOptions{Assembly: "GRCh38"}
	if err := options.Choose(choice); err != nil {
		return nil, err
	}
	return variantsWith(options, text)
}

func sourceOf(lines []string) ensembl.NextLine {
	number := 0
	return func() (ensembl.Line, error) {
		if number == len(lines) {
			return ensembl.Line{}, io.EOF
		}
		number++
		return ensembl.Line{Text: lines[number-1], Number: number}, nil
	}
}

func variantsWith(options TableOptions, text string) (variants []string, err error) {
	next := options.ReadTables(sourceOf(strings.Split(text, "\n")))

	for {
		line, err := next()
		switch {
		case err == io.EOF:
			return variants, nil
		case err != nil:
			return nil, err
		case line.Fault != "":
			variants = append(variants, "!")
		case isMarked(line.Text) && strings.Contains(line.Text, "\n"):
			variants = append(variants, "a comment of several lines")
		case !isBlank(line.Text) && (line.Text[0] != '#' || isColumnLine(line.Text)):
			variants = append(variants, strings.ReplaceAll(line.Text, "\t", " "))
		}
	}
}

const byTitles, byNumbers = "chr=c,pos=p,ref=r,alt=v", "chr=2,pos=3,ref=4,alt=5"

var choiceCases = []tableCase{
	{Name: "below a caption", Text: "Cases,,,\nV,R,P,C\nC,T,100,7", Choice: byTitles, Want: "7 100 T C"},
	{Name: "in a comment", Text: "# x\n#c\tp\tr\tv\n7\t100\tT\tC", Choice: byTitles, Want: "7 100 T C"},
	{Name: "row names by title", Text: "c p r v\n1 7 NA T C\n2 7 100 T C", Choice: byTitles, Want: "!|7 100 T C"},
	{Name: "row names count", Text: "c p r v\n1 7 100 T C", Choice: byNumbers, Want: "7 100 T C"},
	{Name: "faulty first row", Text: "a,7,NA,T,C\nb,7,100,T,C", Choice: byNumbers, Want: "!|7 100 T C"},
	{Name: "second table", Text: "c,p,r,v\n7,100,T,C\nc,p,v,r\n7,100,C,T", Choice: byTitles, Want: "7 100 T C|7 100 T C"},
	{Name: "against the titles", Text: "#CHROM\tPOS\tID\tREF\tALT\n7\t100\t.\tC\tT",
		Choice: "chr=CHROM,pos=2,ref=ALT,alt=REF", Want: "7 100 T C"},
	{Name: "only chosen cells", Text: "g,tx,c,p\nARSA,NM_1.2,c.4G>A,p.V2I", Choice: "gene=g,variant=c",
		Want: "ARSA c.4G>A"},
	{Name: "vector", Text: "x\n1 rs1", Choice: "variant=x", Want: "rs1"},
	{Name: "two names", Text: "a,b\nrs1,NA\nNA,rs2", Choice: "variant=a,variant=b", Want: "rs1|rs2"},
	{Name: "no bases", Text: "7:100 t c\n7:100 I D", Choice: "pos=1,a1=2,a2=3", Want: "7 100 T C|!"},

	{Name: "unknown title", Text: "c,p,r,x\n7,100,T,C", Choice: byTitles, Refused: "ref=r,alt=?"},
	{Name: "repeated title", Text: "c,p,r,v,v\n7,100,T,C,G", Choice: byTitles, Refused: "5 (v: G)"},
	{Name: "beyond the row", Text: "a,7,100,T", Choice: byNumbers, Refused: "ref=4,alt=?"},
	{Name: "one column twice", Text: "7,100,T", Choice: "chr=1,pos=2,ref=3,alt=3", Refused: "ref=?"},
	{Name: "one role twice", Choice: byTitles + ",pos=2", Refused: `"pos"`},
	{Name: "two forms", Choice: byTitles + ",variant=2", Refused: "no variant"},
	{Name: "title for a shell", Text: "chr,pos',ref,x,y\n7,100,T,C,1", Refused: "chr=chr,pos=2,ref=ref,alt=?"},

	{Name: "title of two words", Text: "\"\",\"Variant ID\"\n\"1\",\"rs1\"", Want: "rs1"},
	{Name: "empty last string", Text: `"n" "chr" "pos" "ref" "alt" "note"` + "\n" + `"a" 1 7 100 "T" "C" ""`,
		Want: "7 100 T C"},
	{Name: "later accession", Text: "gene,tx,hgvsc\nA,NA,c.1del\nA,NM_1.2,c.1del", Want: "A c.1del|NM_1.2 c.1del"},
	{Name: "change beside no ID", Text: "gene,change,rsid\nA,V2I,NA\nA,V3I,rs1", Want: "A V2I|rs1"},
	{Name: "pair of alleles", Text: "chr,pos,alleles\n7,100,T/C\n7,100,T>C\n7 100 T/C",
		Want: "7 100 T C|7 100 T C|7 100 T/C"},
	{Name: "alt2 is no title", Text: "chr,pos,ref,alt,alt2\n7,100,T,,C", Want: "!"},
}

func TestTitledTables(t *testing.T) {
	const record = "7\t100\tv1\tT\tC\t9\tPASS\tDP=3\tGT\t0/1"

	for _, c := range append(append(tableCases(t), choiceCases...),
		tableCase{Name: "ID", Text: "id,chr,pos,ref,alt\nv1,7,100,T,C", Want: "7 100 v1 T C"},
		tableCase{Name: "ID like an end", Text: "id,chr,pos,ref,alt\n102,7,100,T,C", Want: "7 100 102 T C . . ."},
		tableCase{Name: "ID and end", Text: "chr,start,end,ref,alt,id\n7,100,100,-,C,v1", Want: "7 101 100 -/C + v1"},
		tableCase{Name: "QUAL and FILTER", Text: "CHROM POS ID REF ALT QUAL FILTER\n7 100 . T C 9 q10",
			Want: "7 100 . T C 9 q10 ."},
		tableCase{Name: "remark above VCF", Text: "# format: chr pos ref alt\n7 100 . T C", Want: "7 100 . T C"},
		tableCase{Name: "all rows begin with #", Text: "case,chr,pos,ref,alt\n#a,7,100,T,C\n# x\n#b,,,,none\n# 4,7,101,T,C",
			Want: "7 100 T C|!|7 101 T C"},
		tableCase{Name: "first chosen row begins with #", Text: "n,c,p,r,v\n#a,7,100,T,C\nb,7,101,T,C", Choice: byTitles,
			Want: "7 100 T C|7 101 T C"},
		tableCase{Name: "short rows with #", Text: "case,chr,pos,ref,alt,note\n#1,7,100,T,C\n# x,y\n#2,7,101,T,C",
			Want: "7 100 T C|7 101 T C"},
		tableCase{Name: "short chosen rows with #", Text: "n,c,p,r,v,note\n#1,7,100,T,C\nb,7,101,T,C,x\n#3,7,102,T,C",
			Choice: byTitles, Want: "7 100 T C|7 101 T C|7 102 T C"},
		tableCase{Name: "short row with # and a name", Text: "case,variant,note\na,rs1,x\n#2,rs2", Want: "rs1|rs2"},
		tableCase{Name: "short row with # and a line break", Want: "7 100 T C|7 101 T C",
			Text: "case,note,chr,pos,ref,alt,more\na,b,7,100,T,C,c\n#2,\"a\nb\",7,101,T,C"},
		tableCase{Name: "wide row with #", Text: "case,chr,pos,ref,alt\na,7,100,T,C\n#2,7,101,T,C,x,y", Want: "7 100 T C|!"},
		tableCase{Name: "sentence with an ID", Text: "case variant note\na rs1 x\n# rs2", Want: "rs1"},
		tableCase{Name: "commented out", Text: "chr,pos,ref,alt\n#7,99,T,C\n7,100,T,C\n\"#7\",98,T,C", Want: "7 100 T C"},
		tableCase{Name: "phrase without titles", Text: "not a variant\nrs1", Want: "not a variant|rs1"},
		tableCase{Name: "inserted column",
			Text: "#CHROM POS ID REF ALT Who QUAL FILTER INFO FORMAT S\n7 100 . T C Ann 9 q . GT 0/1",
			Want: "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT S|7 100 . T C 9 q . GT 0/1"},
		tableCase{Name: "deleted columns", Text: "#CHROM POS ID REF ALT FORMAT S T\n7 100 . T C GT 0/1 NA",
			Want: "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT S T|7 100 . T C . . . GT 0/1 ."},
		tableCase{Name: "exchanged columns", Text: "CHROM,POS,ID,REF,ALT,FILTER,QUAL,INFO\n7,100,.,T,C,q,9,.",
			Want: "7 100 . T C 9 q ."},
		tableCase{Name: "end after ALT", Text: "#CHROM POS ID REF ALT END\n7 100 . T C 100\n7 100 . T <DEL> 900",
			Want: "#CHROM POS ID REF ALT|7 100 . T C . . .|7 100 . T <DEL> . . END=900"},
		tableCase{Name: "cohort as CSV",
			Text: "#CHROM,POS,ID,REF,ALT,FORMAT" + strings.Repeat(",S", 1200) + "\n7,100,.,T,C,GT" + strings.Repeat(",1", 1200),
			Want: "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT" + strings.Repeat(" S", 1200) +
				"|7 100 . T C . . . GT" + strings.Repeat(" 1", 1200)},
		tableCase{Name: "VCF without #", Text: "CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\tAnn\n" + record,
			Want: "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT Ann|" + strings.ReplaceAll(record, "\t", " ")},
	) {
		got, err := chosenVariants(c.Text, c.Choice)
		isRefused := err != nil && strings.Contains(err.Error(), c.Refused)
		if strings.Join(got, "|") != c.Want || isRefused != (c.Refused != "") {
			t.Errorf("%s: got %q, %v; want %q", c.Name, got, err, c.Want+c.Refused)
		}
	}
}

func TestColumnsFilledLateAreReadAndNamed(t *testing.T) {
	var remarks string
	options := TableOptions{Remark: func(s string) { remarks += s }, Offer: func(string) {}}
	text := "tx,gene,change,hgvsp\n" + strings.Repeat(",A,,p.V2I\n", 1100) + "NM_1.2,A,c.4G>A,p.V2I"

	got, err := variantsWith(options, text)
	if err != nil {
		t.Fatal(err)
	}

	const choice = "'gene=gene,transcript=tx,variant=hgvsp,variant=change'"
	if last := got[len(got)-1]; last != "NM_1.2 c.4G>A p.V2I" || !strings.Contains(remarks, choice) {
		t.Errorf("the last row is %q, with the remarks %q", last, remarks)
	}
}

func TestWhatTheCommandIsTold(t *testing.T) {
	for text, want := range map[string]string{
		"#CHROM POS ID REF ALT QUALITY FILTER Note FORMAT S\n7 100 . T C 9 q seen GT 0/1": "left out: QUALITY, Note.",
		"#CHROM POS ID REF ALT QUALITY FILTER More FORMAT S\n7 100 . T C 9 q DP=3 GT 0/1": "left out: QUALITY.",
		"SNP,CHR,BP,A1,A2,P\nrs1,7,100,T,C,0.1":                                           "'chr=CHR,pos=BP,a1=A1,a2=A2'",
		"SNP,A1,A2,P\nrs1,T,C,0.1":                                                        "'variant=?'",
	} {
		var told string
		tell := func(s string) { told += s }

		_, err := variantsWith(TableOptions{Remark: tell, Offer: tell}, text)
		if err != nil || !strings.Contains(told, want) {
			t.Errorf("%q: got %q, %v; want %s", text, told, err, want)
		}
	}
}

func FuzzReadTables(f *testing.F) {
	for _, c := range append(tableCases(f), choiceCases...) {
		f.Add(c.Text, c.Choice)
	}

	f.Fuzz(func(t *testing.T, text, choice string) {
		got, _ := variantsOfTable(text)
		chosen, _ := chosenVariants(text, choice)
		if max(len(got), len(chosen)) > 1+strings.Count(text, "\n")+strings.Count(text, "\r") {
			t.Errorf("%q has more variants than lines: %q", text, got)
		}
	})
}
