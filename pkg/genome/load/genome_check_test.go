package load_test

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

// soundGene has the lines 1 to 4, and is the first protein of checkedFASTA.
const soundGene = `1|s|gene|1|9|.|+|.|ID=g
1|s|mRNA|1|9|.|+|.|ID=t;Parent=g
1|s|exon|1|9|.|+|.|Parent=t
1|s|CDS|1|9|.|+|0|Parent=t
`

// checkedFASTA has short proteins at 1, 101 and 201, and longer ones at 301 and 401. Sequence 2 is the same.
var checkedFASTA = func() string {
	padded := func(bases string) string { return bases + strings.Repeat("C", 100-len(bases)) }
	bases := strings.Repeat(padded("ATGAAATAA"), 3) + strings.Repeat(padded("ATG"+strings.Repeat("GCT", 24)+"TAA"), 2)

	return ">1\n" + bases + "\n>2\n" + bases + "\n"
}()

// numbered repeats rows, with a number for each #.
func numbered(n int, rows string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString(strings.ReplaceAll(rows, "#", fmt.Sprint(i)))
	}
	return text.String()
}

func TestGenomeWarnings(t *testing.T) {
	skipWithDetector(t)

	const ids = `gene_id "g"; transcript_id "t";`

	// Each warning is its code, count and first line.
	for name, c := range map[string]struct{ rows, want string }{
		"sound":               {soundGene, ""},
		"no gene rows":        {"1|s|CDS|1|9|.|+|0|ID=a\n1|s|CDS|101|109|.|+|0|ID=b\n", ""},
		"CDS without a gene":  {soundGene + "1|s|CDS|101|109|.|+|0|ID=b\n", ""},
		"isoforms of one CDS": {soundGene + "1|s|mRNA|1|9|.|+|.|ID=u;Parent=g\n1|s|CDS|1|9|.|+|0|Parent=u\n", ""},
		"other features":      {soundGene + numbered(9, "1|s|SNP|5|5|.|+|.|ID=v#\n"), ""},
		"one name on two sequences": {
			"1|s|CDS|1|9|.|+|0|" + ids + "\n2|s|CDS|1|9|.|+|0|" + ids + "\n", ""},

		"twin without a parent": {soundGene + "1|s|CDS|1|9|.|+|0|ID=b;locus_tag=other\n", "invented_features 1 5"},
		"twin under a row of an unknown type": {
			soundGene + "1|s|translation|1|9|.|+|.|ID=p;Parent=t\n1|s|CDS|1|9|.|+|0|Parent=p\n", "invented_features 1 5"},
		"misspelt parent": {soundGene + "1|s|exon|101|109|.|+|.|Parent=T\n", "invented_features 1 5"},
		"missing gene":    {soundGene + "1|s|tRNA|101|109|.|+|.|ID=u;Parent=h\n", "invented_features 1 5"},
		"exons under another ID": {"1|s|transcript|1|9|.|+|.|" + `gene_id "g"; transcript_id "t.1";` +
			"\n1|s|exon|1|9|.|+|.|" + ids + "\n", "invented_features 1 2"},
		"fragments": {numbered(11, "1|s|CDS|11|19|.|+|0|ID=p#\n"), "invented_features 11 1"},

		"copies with their stops": {"1|s|CDS|1|9|.|+|0|Parent=t\n1|s|CDS|101|109|.|+|0|Parent=t\n",
			"joined_copies 1 1, inner_stops 1 1"},
		"copies without their stops": {"1|s|CDS|301|375|.|+|0|Parent=t\n1|s|CDS|401|475|.|+|0|Parent=t\n",
			"joined_copies 1 1"},
		"exon far from its transcript": {soundGene + "1|s|exon|201|209|.|+|.|Parent=t\n", "joined_copies 1 2"},
		"transcript far from its gene": {soundGene + "1|s|tRNA|201|209|.|+|.|ID=u;Parent=g\n", "joined_copies 1 5"},
		"skipped exon": {"1|s|exon|1|3|.|+|.|Parent=t\n1|s|exon|51|60|.|+|.|Parent=t\n1|s|exon|104|109|.|+|.|Parent=t\n" +
			"1|s|CDS|1|3|.|+|0|Parent=t\n1|s|CDS|104|109|.|+|0|Parent=t\n", "changed_exons 1 1"},

		"unknown types": {soundGene + numbered(5, "1|s|ORF|101|109|.|+|.|ID=o#\n"), "dropped_rows 5 5"},
		"evidence":      {soundGene + numbered(40, "1|s|match|101|109|.|+|.|ID=o#\n"), "dropped_rows 40 5"},
		"joined files":  {soundGene + "##FASTA\n>1\nACGT\n" + soundGene, "dropped_rows 4 8"},
		"no CDS":        {soundGene + "1|s|mRNA|101|109|.|+|.|ID=u\n", "missing_proteins 1 5"},
	} {
		t.Run(name, func(t *testing.T) {
			files := genomeTexts{annotation: c.rows, fasta: checkedFASTA}
			report, err := load.Genome(t.Context(), files.write(t, load.GenomeConfig{}))
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, w := range report.Warnings {
				got = append(got, fmt.Sprint(w.Code, " ", w.Count, " ", w.FirstLine))
			}
			if strings.Join(got, ", ") != c.want {
				t.Errorf("got %+v, want %s", report.Warnings, c.want)
			}
		})
	}
}

func TestGenomeLeavesOutFaultyTranscripts(t *testing.T) {
	const own = "1|s|mRNA|101|150|.|+|.|ID=bad;Parent=h\n"

	for cause, rows := range map[string]string{
		"overlap":           own + "1|s|CDS|101|130|.|+|0|Parent=bad\n1|s|CDS|110|150|.|+|0|Parent=bad\n",
		"different strands": own + "1|s|exon|101|150|.|+|.|Parent=bad\n1|s|CDS|101|109|.|-|0|Parent=bad\n",
		"outside the exons": own + "1|s|exon|101|150|.|+|.|Parent=bad\n1|s|CDS|201|209|.|+|0|Parent=bad\n",
		"transl_except":     own + "1|s|CDS|101|109|.|+|0|Parent=bad;transl_except=x\n",
		"no strand":         "1|s|CDS|101|109|.|.|0|Parent=bad\n",
		"parent in line 6":  own + "1|s|exon|101|120|.|+|.|Parent=bad\n2|s|exon|131|150|.|+|.|Parent=bad\n",
		"parent in line 5":  "2|s|mRNA|101|150|.|+|.|ID=bad;Parent=h\n",
	} {
		t.Run(cause, func(t *testing.T) {
			gene := "1|s|gene|101|150|.|+|.|ID=h\n"
			if cause == "no strand" {
				gene = ""
			}

			files := genomeTexts{annotation: soundGene + gene + rows, fasta: checkedFASTA}
			report, err := load.Genome(t.Context(), files.write(t, load.GenomeConfig{}))
			if err != nil {
				t.Fatal(err)
			}

			named := len(report.Omitted) == 1 && report.Omitted[0].ID == "bad" &&
				strings.Contains(report.Omitted[0].Cause, cause)
			if !named || report.Genes != 1 || report.Transcripts != 1 || len(report.Warnings) != 1 {
				t.Errorf("got %+v", report)
			}
		})
	}
}

func TestGenomeRefusesManyFaultyTranscripts(t *testing.T) {
	for _, c := range []struct {
		faulty, sound  int
		allow, refused bool
	}{{10, 1, false, false}, {11, 1089, false, false}, {11, 1088, false, true}, {11, 1, true, false}} {
		rows := numbered(c.sound, "1|s|CDS|1|9|.|+|0|ID=p#\n") + numbered(c.faulty, "1|s|CDS|101|109|.|.|0|ID=q#\n")
		config := genomeTexts{annotation: rows, fasta: checkedFASTA}.write(t, load.GenomeConfig{})
		config.AllowFaultyTranscripts = c.allow

		report, err := load.Genome(t.Context(), config)
		refused := strings.Contains(fmt.Sprint(err), "--allow-faulty-transcripts")
		if refused != c.refused || (!refused && len(report.Omitted) != c.faulty) {
			t.Errorf("%+v: %d are left out, and the error is %v", c, len(report.Omitted), err)
		}
	}
}
