package vep

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/vep/internal/varfile"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/genomedb/variation"
	"mirrornet/pkg/hgvs"
)

func TestClassOfAlleles(t *testing.T) {
	for alleles, want := range map[string]string{
		"A/C": "SNV", "A/Z/G": "SNV", "AC/GT": "substitution", "AC/GT/T": "indel", "-/A/CC": "insertion",
		"AC/-": "deletion", "AC/LARGEDELETION": "deletion", "A/-/C": "sequence_alteration", "-/A/*": "sequence_alteration",
		"(CA)12/(CA)14": "tandem_repeat", "(LARGE)/-": "sequence_alteration", "ALU_INS": "insertion",
		"LARGEDELETION": "deletion", "COSMIC_MUTATION": "sequence_alteration",
	} {
		if got := classOf(alleles); got != want {
			t.Errorf("%s is %s, want %s", alleles, got, want)
		}
	}
}

func TestLengthsOfStructuralAlleles(t *testing.T) {
	for columns, want := range map[string]string{
		"A <INS> SVLEN=50;END=150":               "1 insertion 101-100",
		"A <INS> SVLEN=50;END=149":               "1 insertion 101-100",
		"A <INS> SVLEN=50;END=148":               "1 insertion 101-148",
		"A <INS> SVLEN=1;END=101":                "1 insertion 101-101",
		"A <DEL> SVLEN=-1":                       "1 deletion 101-101",
		"A <DEL> SVLEN=-1;END=150":               "1 deletion 101-150",
		"A <DEL> SVLEN=-2;END=150":               "1 deletion 101-102",
		"A <DEL>,<DUP> SVLEN=20":                 "1 deletion 101-120, 2 duplication 101-120",
		"ACGT <DEL> END=-5":                      "1 deletion 101-103",
		"ACGT <DUP> .":                           "1 duplication 101-103",
		"A <DUP> .":                              "1 duplication 101-101",
		"A <RPL> END=140":                        "1 deletion 101-140 to -1",
		"A <DEL>,C,A,C,G END=140":                "1 deletion 101-140, 2 C 100-100, 5 G 100-100",
		"A <TRA> CHR2=2;POS2=900":                "0 A. 101-101, 1 N[2:900[ 101-101",
		"A <TRA> CHR2=2;END=100":                 "1 chromosome_breakpoint 101-101",
		"A <TRA> CHR2=.;END=900":                 "1 chromosome_breakpoint 101-101",
		"A <TRA> END=900":                        "1 chromosome_breakpoint 101-101",
		"A <TRA> CHR2=2":                         "1 chromosome_breakpoint 101-101",
		"A [2:900[A .":                           "0 .A 101-101, 1 [2:900[A 101-101",
		"A <STR4> RU=CAG":                        "1 tandem_repeat 101-101",
		"A <STR4> RU=CAG;SVLEN=31":               "1 tandem_repeat_contraction 101-131 to 13",
		"A <STR12> RU=CAG;END=130":               "1 tandem_repeat_expansion 101-130 to 36",
		"A <STR0> RU=CAG;END=130;REF=11":         "1 tandem_repeat_contraction 101-130",
		"A <CNV:TR> SVLEN=30;RUL=4;RUC=10":       "1 tandem_repeat_expansion 101-130 to 40",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=2.5":    "1 tandem_repeat_contraction 101-130 to 8",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=0":      "1 tandem_repeat_contraction 101-130",
		"A <CNV:TR> SVLEN=30;RUS=CAG;RUC=-1":     "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RUC=10":             "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RN=2;RB=.,9":        "1 tandem_repeat 101-130",
		"A <CNV:TR> SVLEN=30;RN=.;RUS=CA;RUC=10": "1 tandem_repeat 101-130",
	} {
		if got := structuralReading(columns); got != want {
			t.Errorf("%s is %s, want %s", columns, got, want)
		}
	}
}

func TestSpellingsOfAProteinChange(t *testing.T) {
	for _, c := range []struct {
		stated, predicted string
		want              bool
	}{
		{"Ala2Thr", "Ala3Thr", false},
		{"Ala2Thr", "Xaa2Gly", true},
		{"Ala2?", "Ala2Thr", true},
		{"Met1Val", "Met1?", true},
		{"Ala2_Trp3insTer", "Trp3Gly", false},
		{"Trp3delinsTer", "Trp3Gly", false},
		{"Ter25Gln", "Ter25GlnextTer6", true},
		{"Ter25Tyr", "Ter25GlnextTer6", false},
		{"Ter25=", "Ter25GlnextTer6", false},
		{"Ter25Ter", "Ter25=", true},
		{"Trp3fs", "Trp3Ter", true},
		{"Trp3Glyfs", "Trp3Ter", false},
		{"Trp3TerfsTer1", "Trp3Ter", true},
		{"Trp3fs", "Trp3GlyfsTer9", true},
		{"Trp3Alafs", "Trp3GlyfsTer9", false},
		{"Trp3_Gln4del", "Trp3_Glu5del", false},
		{"Trp3delinsGlyAla", "Trp3delinsGly", true},
	} {
		stated, err := hgvs.Parse("P:p." + c.stated)
		predicted, other := hgvs.Parse("P:p." + c.predicted)
		if got := sameProteinChange(stated, predicted); got != c.want || err != nil || other != nil {
			t.Errorf("%+v: %v, %v, %v", c, got, err, other)
		}
	}
}

// Each criterion prefers the first of two transcripts, and either to a regulatory feature.
func TestEachCriterionOfPick(t *testing.T) {
	type transcript = annotation.Transcript
	model := func(m effect.Transcript) transcript { return transcript{Prepared: &effect.Prepared{Transcript: &m}} }
	marked := func(code, value string) transcript {
		return transcript{Attributes: []annotation.Attribute{{Code: code, Value: value}}}
	}
	exons := func(all ...effect.Range) transcript { return model(effect.Transcript{Exons: all}) }

	for _, c := range []struct {
		criterion     string
		better, worse transcript
	}{
		{"mane_select", marked("MANE_Select", "NM_1"), marked("MANE_Plus_Clinical", "NM_1")},
		{"mane_plus_clinical", marked("MANE_Plus_Clinical", "NM_1"), marked("MANE_Select", "NM_1")},
		{"canonical", transcript{Canonical: true}, transcript{}},
		{"appris", marked("appris", "principal5"), marked("appris", "alternative1")},
		{"tsl", marked("TSL", "tsl9"), marked("TSL", "tsl10 (assigned to previous version 1)")},
		{"tsl", marked("TSL", "tsl5"), marked("TSL", "tsl0")},
		{"biotype", model(effect.Transcript{Biotype: "protein_coding"}), model(effect.Transcript{Biotype: "lncRNA"})},
		{"ccds", transcript{CCDS: "CCDS1"}, transcript{}},
		{"length", model(effect.Transcript{CodingStart: 50, CodingEnd: 58, StartPhase: 1}), exons(rangeOf(1, 9))},
		{"length", exons(rangeOf(1, 5), rangeOf(11, 15)), model(effect.Transcript{CodingStart: 50, CodingEnd: 58})},
		{"ensembl", transcript{Collection: "Ensembl"}, transcript{Collection: "RefSeq"}},
		{"refseq", transcript{Collection: "RefSeq"}, transcript{Collection: "Ensembl"}},
	} {
		order, err := readOrder(c.criterion)
		all := []*consequence{{regulatory: &annotation.Regulatory{}}, {transcript: &c.worse}, {transcript: &c.better}}
		if err != nil || best(all, order) != all[2] {
			t.Errorf("%s does not prefer %+v: %v", c.criterion, c.better, err)
		}
	}
}

func TestLongestContigs(t *testing.T) {
	for lengths, want := range map[string]string{
		"1": "1", "12": "12", "132": "32", "1324": "43", "41325": "54", "41323": "43", "1234567": "76", "9123418": "98",
	} {
		var all []varfile.Contig
		for _, digit := range lengths {
			all = append(all, varfile.Contig{Name: string(digit), Length: int64(digit)})
		}

		got := ""
		for _, c := range longest(slices.Values(all), 2) {
			got += c.Name
		}
		if got != want {
			t.Errorf("of %s, the two longest are %s, want %s", lengths, got, want)
		}
	}
}

func TestLengthsThatProveAnotherAssembly(t *testing.T) {
	const in37, in38 = 249250621, 248956422
	for _, c := range []struct {
		assembly string
		lengths  [][2]int64 // in the header and in the genome
		equal    int
		want     bool
	}{
		{"mine", [][2]int64{{in37, in38}}, 5, true},
		{"mine", [][2]int64{{in37, 900}}, 0, false},
		{"GRCh38", [][2]int64{{in37, 900}}, 5, true},
		{"GRCh38", [][2]int64{{in38, 900}}, 0, false},
		{"mine", [][2]int64{{902, 900}, {799, 800}}, 0, true},
		{"mine", [][2]int64{{799, 800}, {902, 900}}, 0, true},
		{"mine", [][2]int64{{902, 900}, {799, 800}}, 1, false},
		{"mine", [][2]int64{{901, 900}, {799, 800}}, 0, false},
		{"mine", [][2]int64{{902, 900}, {805, 800}}, 0, false},
	} {
		var differing []statedLength
		for _, pair := range c.lengths {
			differing = append(differing, statedLength{varfile.Contig{Length: pair[0]}, &assembly.Sequence{Length: pair[1]}})
		}

		s := &stream{request: &request{speciesData: speciesData{version: c.assembly}}}
		if got := s.lengthsProveOther(differing, c.equal); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestVerdictOfReferenceAlleles(t *testing.T) {
	for counts, want := range map[tally][2]bool{ // another assembly, and this one
		{2, 2, 2}: {false, false}, {3, 3, 1}: {true, false}, {4, 4, 1}: {false, true}, {5, 3, 3}: {true, false},
		{6, 3, 3}: {false, false}, {6, 2, 2}: {false, false}, {7, 2, 2}: {false, true},
	} {
		if got := [2]bool{counts.otherAssembly(), counts.fits()}; got != want {
			t.Errorf("%+v: %v, want %v", counts, got, want)
		}
	}
}

func TestStrictErrorNamesTheOtherAssembly(t *testing.T) {
	list := warnings{{refMismatch, "First"}, {innerStop, "Second"}, {otherAssembly, "Third"}}
	for want, list := range map[string]warnings{": First. Third": list, ": First": list[:2], ": Third": list[2:]} {
		if got := strictError("x", list).Error(); !strings.HasSuffix(got, want) {
			t.Errorf("%s, want the end %q", got, want)
		}
	}
}

func TestMovedVariantTakesItsAllelesAlong(t *testing.T) {
	v := newReader(&request{}).readVCF(strings.Fields("7 100 . A A[2:900[,C"))
	v.move(1000)

	got := fmt.Sprint(v.Range, v.stated.start)
	for _, a := range v.each {
		got += fmt.Sprint(" ", a.Range, a.Break)
	}
	if want := "{1100 1101} 1100 {1101 1101} {1101 1101} {1101 1101} {900 900} {1100 1100} {0 0}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestLongListsOfNamesHaveNoDuplicates(t *testing.T) {
	r := &recoder{fields: []string{"id"}, listed: map[listedName]bool{}}
	var got, other, want []string
	for i := range 200 {
		r.add("id", &got, fmt.Sprint(i%100))
		r.add("id", &other, fmt.Sprint(i%100))
		if i < 100 {
			want = append(want, fmt.Sprint(i))
		}
	}
	if !slices.Equal(got, want) || !slices.Equal(other, want) {
		t.Errorf("got %q and %q", got, other)
	}
}

func TestSynonymsBySource(t *testing.T) {
	got := bySource([]variation.Synonym{{Source: "OMIM", Name: "1"}, {Source: "ClinVar", Name: "B"},
		{Source: "ClinVar", Name: "A"}, {Source: "ClinVar", Name: "B"}})
	if want := []string{"ClinVar: A,B", "OMIM: 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesOfSequences(t *testing.T) {
	for name, want := range map[string][3]string{ // the stem, the version and the stored name
		"NM_1.20": {"NM_1", "20", "NM_1.20"}, "NT_1.2": {"NT_1", "2", "NT_1"}, "LRG_1.1": {"LRG_1", "1", "LRG_1"},
		"a.1": {"a", "1", "a.1"}, "a.": {"a.", "", "a."}, ".1": {".1", "", ".1"}, "F1.2a": {"F1.2a", "", "F1.2a"},
	} {
		stem, version := cutVersion(name)
		if got := [3]string{stem, version, storedName(name)}; got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestValuesOfScores(t *testing.T) {
	value := func(name string, kind scores.Type, text string) scores.Value {
		return scores.Value{Output: scores.Output{Name: name, Type: kind}, Text: text}
	}
	first := []scores.Value{value("id", scores.Text, "007"), value("n", scores.Number, "007"),
		value("huge", scores.Scalar, "1e999")}
	if got, want := string(appendObject(first, nil)), `{"id":"007","n":7,"huge":"1e999"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	records := [][]scores.Value{first[1:], first}
	if got := joined(records, "id") + "|" + joined(records, "other"); got != "NA&007|" {
		t.Errorf("got %s, want NA&007 and nothing", got)
	}
}

func TestEndOfAnIncompleteFile(t *testing.T) {
	const last = "ERROR\t99999999999999999999\tThis file is incomplete: why\n"
	if got := string((&file{tsv: true}).AppendAbort([]byte("row\n"), "why")); got != "row\n"+last {
		t.Errorf("TSV ends with %q", got)
	}

	record, end, _ := strings.Cut(string((&file{}).AppendAbort(nil, "why")), "\n")
	if !strings.HasPrefix(record, ".\t0\t.\tN\t") || !strings.Contains(record, ";CSQ=incomplete;") || end != last {
		t.Errorf("VCF ends with %q and %q", record, end)
	}
}

func TestLaterCommentsStayOnlyInVCF(t *testing.T) {
	line := ensembl.Line{Text: "# cut", Whole: "# cut short"}
	columns := []string{"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO"}
	declared, other := varfile.ReadHeader(columns, "", ""), varfile.ReadHeader([]string{"#a\tb\tc\td\te"}, "rs1", "")
	for f, want := range map[*file]string{
		{Layout: declared.Layout}: "# cut short\n", {Layout: other.Layout}: "", nil: "",
	} {
		if got := string(f.appendComment(nil, line)); got != want {
			t.Errorf("%+v: %q, want %q", f, got, want)
		}
	}
}

func TestModelsThatNeedAWarning(t *testing.T) {
	for _, c := range []struct {
		model  effect.Transcript
		source string
		want   string
	}{
		{effect.Transcript{Biotype: "protein_coding", CodingStart: 1, Protein: "MA*K"}, "", "inner_stop"},
		{effect.Transcript{Biotype: "protein_coding_LoF", CodingStart: 1, Protein: "MA*K"}, "", ""},
		{effect.Transcript{Biotype: "nonsense_mediated_decay"}, "", "cds_missing"},
		{effect.Transcript{Biotype: "non_stop_decay"}, "", "cds_missing"},
		{effect.Transcript{ID: "NM_1", StartNotFound: true}, "BestRefSeq", "refseq_mismatch"},
		{effect.Transcript{ID: "NM_1"}, "BestRefSeq", ""},
		{effect.Transcript{ID: "XM_1", StartNotFound: true}, "Gnomon", ""},
	} {
		var list warnings
		transcript := &annotation.Transcript{Prepared: &effect.Prepared{Transcript: &c.model}, Source: c.source}
		list.addModelWarnings(transcript, modelUse{numbers: true, coding: true, protein: true})
		if _, codes := list.columns(); strings.Join(codes, " ") != c.want {
			t.Errorf("%+v: %q", c, codes)
		}
	}
}

func TestMostSevereConsequenceInAGene(t *testing.T) {
	source := newMadeUp(t)
	q := &request{options: options{upstream: distance, downstream: distance}}
	g := &GenePredictor{annotator: annotator{request: q, genome: &window{}}}
	g.annotator.genome.reset(t.Context(), source, "7")
	for _, i := range []int{2, 1, 0} {
		g.transcripts = append(g.transcripts, source.transcripts[i].Transcript)
	}

	for _, c := range []struct {
		place          int
		preferred, alt string
		want           GenePrediction
	}{
		{201, "ENST02", "T", GenePrediction{"missense_variant", "ENST01", "c.31C>T", "p.His11Tyr"}},
		{114, "ENST03", "A", GenePrediction{"missense_variant", "ENST02", "c.4G>A", "p.Ala2Thr"}},
		{114, "ENST01", "A", GenePrediction{"missense_variant", "ENST01", "c.4G>A", "p.Ala2Thr"}},
		{9114, "ENST01", "A", GenePrediction{}},
	} {
		v := effect.Variant{Range: rangeOf(c.place, c.place), Ref: kilobase[c.place%1000-1:][:1], Alt: c.alt}
		if got, err := g.Predict(v, c.preferred); got != c.want || err != nil {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}

// The limit of structural variants may be lower than that of small ones, which a request can only raise.
func TestLimitOfTheSize(t *testing.T) {
	for _, c := range []struct {
		limit, length        int
		structural, tooLarge bool
	}{
		{100, 101, true, false}, {100, 102, true, true}, {100, defaultMaxSize + 1, false, false},
		{100, defaultMaxSize + 2, false, true}, {2 * defaultMaxSize, defaultMaxSize + 2, false, false},
	} {
		q := &request{speciesData: speciesData{maxSize: c.limit}}
		if got := q.whyTooLarge(&variant{Range: rangeOf(1, c.length), structural: c.structural}); (got != "") != c.tooLarge {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestEachCodeOfALineIsToldOnce(t *testing.T) {
	var told []string
	s := &stream{request: &request{warnings: warnings{{optionIgnored, "a"}, {optionIgnored, "b"}}}}
	s.notify = func(n ensembl.Notice) { told = append(told, fmt.Sprint(n.Line, " ", n.Code, " ", n.Message)) }

	s.notifyOfWarnings(1, []*variant{{}})
	s.notifyOfWarnings(2, []*variant{{warnings: warnings{{innerStop, "c"}}}, {warnings: warnings{{innerStop, "d"}}}})
	if want := []string{"1 option_ignored a", "2 inner_stop c", "2 option_ignored a"}; !slices.Equal(told, want) {
		t.Errorf("got %q, want %q", told, want)
	}
}

func TestRecordOfAVariantWithoutPublicAlleles(t *testing.T) {
	v := &variant{on: &assembly.Sequence{Name: "7"}, Range: rangeOf(114, 115), name: "COSV1", alleles: "COSMIC_MUTATION"}
	got := v.site(&window{ctx: t.Context(), source: &madeUp{}, sequence: "7"})
	if want := "{7 114 COSV1 G [] 0}"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
