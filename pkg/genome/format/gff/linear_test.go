//go:build unix

package gff

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"
)

// repeat writes a pattern n times. # is its number, and < and > are the ends of nine bases at a place of its own.
func repeat(n int, pattern string) string {
	format := strings.NewReplacer("#", "%[1]d", "<", "%[2]d", ">", "%[3]d", "^", "%[4]d").Replace(pattern)

	var text strings.Builder
	for i := 1; i <= n; i++ {
		fmt.Fprintf(&text, format, i, 20*i+1, 20*i+9, 20*i+3)
	}

	return text.String()
}

func TestManyProteinsDoNotRepeatTheirParent(t *testing.T) {
	rows := "1 . exon 1 9000 . + . Parent=t\n" + repeat(maxShared+1, "1 . CDS < > . + 0 Parent=t;protein_id=p#\n")
	transcripts := mustRead(t, withTabs(rows)).Genes[0].Transcripts

	if len(transcripts) != maxShared+1 || transcripts[0].Len() != 9 {
		t.Errorf("got %d transcripts, and the first has %d bases", len(transcripts), transcripts[0].Len())
	}
}

func TestLongListsTakeLinearTime(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: the CPU time of 32,000 repeats of each pattern")
	}

	const gene, mRNA = "1 . gene 1 9000000 . + . ID=g", "1 . mRNA 1 9000000 . + . ID=t"
	const exon, names = "1 . exon < > . + . Parent=t\n", ` gene_id "g"; transcript_id "t";` + "\n"

	// Each input is a start, and a pattern that is repeated. ^ is the third base.
	inputs := map[string][2]string{
		"old locus tags":   {gene + ";old_locus_tag=", "a#,"},
		"aliases":          {gene + ";Alias=", "a#,"},
		"references":       {mRNA + ";Dbxref=", "a:#,"},
		"tags":             {mRNA, ";tag=a#"},
		"parents":          {"1 . CDS 1 9 . + 0 Parent=", "t#,"},
		"stop rows":        {mRNA + "\n1 . CDS 21 23 . + 0 Parent=t\n", exon + "1 . stop_codon < ^ . + 0 Parent=t\n"},
		"selenocysteines":  {mRNA + "\n", "1 . CDS < > . + 0 Parent=t\n1 . selenocysteine < ^ . + . Parent=t\n"},
		"proteins":         {mRNA + "\n", "1 . CDS < > . + 0 Parent=t;protein_id=p#\n1 . stop_codon < ^ . + 0 Parent=t\n"},
		"proteins, exons":  {mRNA + "\n", exon + "1 . CDS < > . + 0 Parent=t;protein_id=p#\n"},
		"copies":           {"", "1 . CDS < > . + 0" + names + "1 . start_codon < ^ . + 0" + names},
		"one ID":           {"", "1 . mRNA < > . + . ID=t\n" + exon},
		"both strands":     {"", exon + "1 . exon < ^ . - . Parent=t\n"},
		"exons of a locus": {gene + "\n" + mRNA + ";Parent=g\n", "1 . exon < > . + . ID=e#\n"},
		"alignments": {
			mRNA + ";transcript_id=NR_000001.1\n", exon + "1 . cDNA_match < > . + . ID=a#;Target=NR_000001.1 < > +\n",
		},
	}

	// CPU time does not grow when the cores are busy.
	cost := func(input [2]string, n int) time.Duration {
		text := withTabs(input[0] + repeat(n, input[1]) + "\n")

		var before, after syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &before)
		_, _ = Read(t.Context(), strings.NewReader(text), "genes.gff") // a quick refusal is as good
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &after)

		return time.Duration(after.Utime.Nano() - before.Utime.Nano())
	}

	// Quadratic work would take a thousand times as long.
	for title, input := range inputs {
		small, large := cost(input, 1000), cost(input, 32000)
		t.Logf("%s: %v, %v", title, small, large)

		if large > 200*max(small, 2*time.Millisecond) {
			t.Errorf("%s: 1,000 take %v, and 32,000 take %v", title, small, large)
		}
	}
}
