package scores

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/test/kit/tabixtest"
)

const vcfTitles = "#CHROM POS ID REF ALT QUAL FILTER INFO\n"

// tracks holds files for --custom and --plugin. A space stands for a tab, and ~ for a space.
var tracks = map[string]string{
	"small.vcf": "##INFO=<ID=RARE,Number=1>\n##INFO=<ID=AF,Number=A>\n##INFO=<Number=R,ID=AD>\n" + vcfTitles +
		"chr7 100 rs1;rs9 A C,G . PASS AF=0.1,0.2;AD=7,8,9;DB;LIST=a,b,c,d;XAF=5\n" +
		"chr7 110 . CTT C . A;B AF=0.3\n" +
		"chr7 120 COSV1 A T . . AF=1\nchr7 120 COSV1 A T . . AF=2;DB\n",
	"clinvar.vcf": "##INFO=<ID=SIG,Number=.>\n##INFO=<ID=CI,Number=2>\n" + vcfTitles +
		"7 100 1 A C . . SIG=Pathogenic,_low_penetrance\n7 110 2 A C,G . . SIG=a,b;CI=1,2;NEW=x,y,z\n",
	"sv.vcf": vcfTitles + "7 100 del N <DEL> . . END=200\n7 100 dup N <DUP> . . END=400\n" +
		"7 150 ins N <INS> . . SVLEN=900\n",
	"eve.vcf":     vcfTitles + "7 100 . A C . . EVE=0.3;Class60=Benign;Class75=Uncertain;popEVE=-2\n",
	"parts.bed":   "chr7 90 100 a\nchr7 99 100 b\nchr7 100 110\n",
	"marks.gff":   "7 s enhancer 90 100 . . . ID=e1;Note=x~y\n7 s promoter_window 95 105 . . . ID=p1;gene_id=G\n",
	"marks.gtf":   `7 s gene 90 100 . . . gene_id~"G";~tag~"a;b";~tag~"c";` + "\n",
	"hg19.bed":    "7 99 100 old\n",
	"by_chr7.bed": "7 99 100 seven\n",
	"by_chr8.bed": "8 99 100 eight\n",

	"by_chrALL.bed": "7 99 100 stray\n",
}

// commandLine writes the tracks and the tables of scores to the working folder. The list collects the warnings.
func commandLine(t *testing.T) (CommandLine, *[]string) {
	t.Chdir(filepath.Dir(folder(t, "")))

	columns := map[string]tabix.Columns{
		".vcf": {Sequence: 1, Start: 2, VCF: true}, ".bed": {Sequence: 1, Start: 2, End: 3, FromZero: true},
		".gff": {Sequence: 1, Start: 4, End: 5}, ".gtf": {Sequence: 1, Start: 4, End: 5},
	}
	for name, text := range tracks {
		text = strings.NewReplacer(" ", "\t", "~", " ").Replace(text)
		if err := tabix.Write(name, []byte(text), columns[filepath.Ext(name)]); err != nil {
			t.Fatal(err)
		}
	}

	var warnings []string
	return CommandLine{Species: "homo_sapiens", Assembly: "GRCh38", HasGenesOf: func(string) bool { return false },
		Warn: func(format string, args ...any) { warnings = append(warnings, fmt.Sprintf(format, args...)) }}, &warnings
}

func smallAt(start int, ref, alt string) effect.Variant {
	return effect.Variant{Start: start, End: start + len(ref) - 1, Ref: ref, Alt: alt}
}

func TestCustomRecords(t *testing.T) {
	line, warnings := commandLine(t)
	snv := smallAt(100, "A", "G")
	deletion := effect.Variant{Start: 101, End: 200, Kind: effect.Deletion}

	for _, c := range []struct {
		argument string
		variant  effect.Variant
		want     string
	}{
		{"small.vcf,S,vcf,exact,0,AF,AD,DB,LIST,RARE", snv, "rs1 AF=0.2 AD=9 DB=1 LIST=a,b,c,d FILTER=PASS"},
		{"file=small.vcf,format=VCF,fields=AF%AD%PC", snv, "rs1 AF=0.1,0.2 AD=8,9 PC=100.000 FILTER=PASS"},
		{"small.vcf,S,vcf,exact", smallAt(100, "A", "T"), ""},
		{"small.vcf,S,vcf,exact,1", snv, "chr7:100-100"},
		{"small.vcf,S,vcf,exact,0,FILTER", smallAt(111, "TT", ""), "chr7:111-112 FILTER=A;B"},
		{"small.vcf,S,vcf", smallAt(110, "C", "A"), "chr7:111-112"},
		{"small.vcf,S,vcf", smallAt(110, "", "A"), ""},
		{"small.vcf,S,vcf,exact,0,AF,DB", smallAt(120, "A", "T"), "COSV1 AF=1 FILTER=. DB=1"},
		{"clinvar.vcf,C,vcf,exact,0,SIG", smallAt(100, "A", "C"), "1 SIG=Pathogenic,_low_penetrance FILTER=."},
		{"clinvar.vcf,C,vcf,exact,0,SIG,CI,NEW", smallAt(110, "A", "G"), "2 SIG=a,b CI=1,2 NEW=x,y,z FILTER=."},

		{"sv.vcf,S,vcf", deletion, "del / dup / ins"},
		{"sv.vcf,S,vcf,exact", deletion, "del"},
		{"sv.vcf,S,vcf,within", deletion, "del / ins"},
		{"sv.vcf,S,vcf,surrounding", deletion, "del / dup"},
		{"sv.vcf,S,vcf", snv, ""},
		{"file=sv.vcf,format=vcf,same_type=1", deletion, "del"},
		{"file=sv.vcf,format=vcf,overlap_cutoff=80", deletion, "del / dup"},
		{"file=sv.vcf,format=vcf,overlap_cutoff=80,reciprocal=1", deletion, "del"},
		{"file=sv.vcf,format=vcf,distance=50", deletion, "del / ins"},
		{"file=sv.vcf,format=vcf,num_records=1", deletion, "del / ..."},

		{"parts.bed,,bed", snv, "a / b"},
		{"parts.bed,,bed,exact", snv, "b"},
		{"parts.bed,,bed", smallAt(101, "", "T"), "a / b / 7:101-110"},
		{"by_chr###CHR###.bed,B,bed", snv, "seven"},
		{"marks.gff,M,gff,overlap,0,Note", snv, "e1 Note=x y / p1"},
		{"file=marks.gff,format=gff,gff_type=gencode_promoter", snv,
			"7:95-105 type=promoter_window feature_id=p1 associated_gene=G"},
		{"marks.gtf,M,gtf,overlap,0,tag", snv, "G tag=a;b,c"},
	} {
		s := line.Custom(t.Context(), c.argument)
		if s == nil || len(*warnings) > 0 {
			t.Fatalf("--custom %s warns %q, want no warning", c.argument, *warnings)
		}

		rows, err := s.Find(t.Context(), "7", c.variant)
		Close([]*Source{s})

		var records []string
		for _, row := range rows {
			record := row.Annotation().Name
			for _, field := range row.Annotation().Fields {
				record += " " + field.Name + "=" + field.Text
			}
			records = append(records, record)
		}
		if got := strings.Join(records, " / "); got != c.want || err != nil {
			t.Errorf("--custom %s at %v gives %q, %v; want %q", c.argument, c.variant.Range, got, err, c.want)
		}
	}
}

func TestCustomWarnsOfWhatItLeavesOut(t *testing.T) {
	line, warnings := commandLine(t)

	for _, c := range []struct {
		argument, want string
		isRead         bool
	}{
		{"absent.vcf,A,vcf", "absent.vcf", false},
		{"scores.yaml,A,vcf", "scores.yaml", false},
		{"a.bw,A,bigwig", "bigWig is not read", false},
		{"small.vcf,A", "Write vcf, bed, gff or gtf", false},
		{"small.vcf,A,bed", "is not of the format bed", false},
		{"parts.bed,A,vcf", "is not of the format vcf", false},
		{"small.vcf,A,vcf,near", `the type is "near"`, false},
		{"format=vcf", "no file is named", false},
		{"https://me:secret@example.invalid/a.vcf.gz,A,vcf", "not read from a URL", false},
		{"small.vcf,A,vcf,exact,0,AF,af,XX", "no field af or XX", true},
		{"parts.bed,A,bed,exact,0,score", "no field score", true},
		{"file=small.vcf,format=vcf,fields=AF,AD", "AD is ignored", true},
		{"file=small.vcf,format=vcf,summary_stats=max", "summary_stats=max is ignored", true},
		{"file=small.vcf,format=vcf,distance=far", "write a number", true},
		{"small.vcf,A,vcf,exact,AF", "coords=AF is ignored", true},
		{"hg19.bed,A,bed", "seems to be for GRCh37", true},
	} {
		*warnings = nil
		s := line.Custom(t.Context(), c.argument)
		if s != nil {
			Close([]*Source{s})
		}

		told := strings.Join(*warnings, "\n")
		if !strings.Contains(told, c.want) || strings.Contains(told, "secret") || (s != nil) != c.isRead {
			t.Errorf("--custom %s warns %q and is read: %v; want %q and %v", c.argument, told, s != nil, c.want, c.isRead)
		}
	}
}

func TestPluginArguments(t *testing.T) {
	line, warnings := commandLine(t)
	line.Table = true
	tabixtest.Write(t, "revel38", tables["revel.gz"], 1, 3, 3)

	target := Target{Transcript: "ENST2", Genes: []string{"ABC"}, AminoAcids: "K/R"}
	missense, _ := effect.TermNamed("missense_variant")
	target.Terms = effect.SetOf(missense)

	const alphaMissense = "AlphaMissense,file=AlphaMissense_hg38.tsv.gz"
	for _, c := range []struct{ argument, want, warning string }{
		{"CADD,cadd.tsv.gz,indels.tsv.gz,1", "cadd_phred=12.30 cadd_raw=0.5", ""},
		{"CADD,snv=cadd.tsv.gz,indels=absent.gz", "cadd_phred=12.30 cadd_raw=0.5", "absent.gz"},
		{alphaMissense, "am_class=likely_benign am_pathogenicity=0.1234", ""},
		{alphaMissense + ",cols=uniprot_id:am_class", "am_class=likely_benign am_uniprot_id=P1", ""},
		{alphaMissense + ",transcript_match=1", "", ""},
		{alphaMissense + ",cols=colour", "", "has no column colour"},
		{"REVEL,revel.gz", "", "it is for GRCh37"},
		{"REVEL,revel38", "", ""},
		{"REVEL,revel38,1", "revel=0.3", ""},
		{"REVEL,file=revel38,no_match=1", "revel=0.3", ""},
		{"SpliceAI,snv=splice.vcf.gz,cutoff=0.9", "SpliceAI_cutoff=PASS SpliceAI_pred=ABC|0.91|0.00|0|0|1|2|3|-4", ""},
		{"SpliceAI,snv=splice.vcf.gz,cutoff=0.95", "SpliceAI_cutoff=FAIL SpliceAI_pred=ABC|0.91|0.00|0|0|1|2|3|-4", ""},
		{"dbNSFP,dbnsfp.gz,REVEL_score,LRT_pred", "lrt_pred=D revel_score=0.1,.", ""},
		{"dbNSFP,transcript_match=1,dbnsfp.gz,REVEL_score,LRT_pred", "lrt_pred=D", ""},
		{"dbNSFP,dbnsfp.gz,consequence=stop_lost&start_lost,LRT_pred", "", ""},
		{"dbNSFP,dbnsfp.gz,XX", "xx=invalid_field", "has no column XX"},
		{"dbNSFP,dbnsfp.gz", "", "no column is named"},
		{"ClinPred,file=clinpred.gz,colour=red", "clinpred=0.75", "colour=red is ignored"},
		{"EVE,file=eve.vcf,class_number=60", "eve_class=Benign eve_score=0.3", ""},
		{"EVE,popeve_file=eve.vcf", "popeve_eve=0.3 popeve_score=-2", ""},
		{"Conservation,gerp.bw", "", "bigWig is not read"},
		{"REVEL", "", "Write REVEL,file=FILE"},
		{"LoF,loftee_path:a", "", "it is not run"},
	} {
		*warnings = nil
		sources, param := line.Plugin(c.argument)

		var values []string
		for _, s := range sources {
			rows, err := s.Find(t.Context(), "7", smallAt(100, "A", "C"))
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range s.Values(rows, target, param) {
				values = append(values, v.Name+"="+v.Text)
			}
		}
		Close(sources)

		got, told := strings.Join(values, " "), strings.Join(*warnings, "\n")
		if got != c.want || !strings.Contains(told, c.warning) || (told == "") != (c.warning == "") {
			t.Errorf("--plugin %s gives %q and warns %q; want %q and %q", c.argument, got, told, c.want, c.warning)
		}
	}
}

func FuzzVEPArguments(f *testing.F) {
	f.Add("a.vcf.gz,A,vcf,exact,0,AF,AD")
	f.Add("file=a.bed.gz,format=bed,num_records=all,distance=5")
	f.Add("EVE,file=a.vcf.gz,class_number=60")
	f.Add("SpliceAI,snv=a,cutoff=0.5,split_output=1")

	f.Fuzz(func(t *testing.T, argument string) {
		if k, _ := parseTrack(argument); k.file != "" && k.name == "" {
			t.Errorf("--custom %q has a file, and no name", argument)
		}

		p := parsePlugin(argument)
		_, isKnown := pluginFiles[p.name]
		s := CommandLine{}.pluginSettings(&p, func(string, ...any) {})
		if isKnown && len(s.values) == 0 && !s.any {
			t.Errorf("--plugin %q has no values", argument)
		}
	})
}
