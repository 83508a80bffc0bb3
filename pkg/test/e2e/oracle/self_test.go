package oracle

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// smallGenome has the transcript plus, and the same one as minus on a reversed chromosome. Its protein is MKYUQL.
//
//	cc ATG AAA TAC T gtaagtttttcag GA CAA CTT TAA tagcc
func smallGenome(t *testing.T) *genome {
	const bases = "GGGGGGGGGG" + "CCATGAAATACT" + "GTAAGTTTTTCAG" + "GACAACTTTAATAGCC" + "GGGGGGGGGG"
	features := []struct {
		kind        string
		first, last int
	}{
		{"exon", 11, 22}, {"exon", 36, 51}, {"CDS", 13, 22}, {"CDS", 36, 43}, {"stop_codon", 44, 46},
		{"Selenocysteine", 22, 22},
	}

	const format = "%s\t.\t%s\t%d\t%d\t.\t%s\t0\ttranscript_id %q;\n"
	gtf := ""
	for _, f := range features {
		gtf += fmt.Sprintf(format, "1", f.kind, f.first, f.last, "+", "plus")
		gtf += fmt.Sprintf(format, "2", f.kind, len(bases)+1-f.last, len(bases)+1-f.first, "-", "minus")
	}
	return readGTF(t, ">1\n"+bases+"\n>2\n"+reverseComplement(bases)+"\n", gtf)
}

// Each text lists the true terms of all readings.
func TestTerms(t *testing.T) {
	g := smallGenome(t)

	for change, want := range map[string]string{
		"c.4A>T":               "stop_gained",
		"c.5A>G":               "missense_variant",
		"c.6A>G":               "synonymous_variant",
		"c.11G>A":              "stop_gained", // the selenocysteine, in two exons
		"c.12A>G":              "missense_variant",
		"c.4_6del":             "inframe_deletion",
		"c.4_6dup":             "inframe_insertion",
		"c.6_7insTGA":          "stop_gained",
		"c.8_9insAGG":          "stop_gained",
		"c.4del":               "frameshift_variant",
		"c.10_10+1insA":        "frameshift_variant",
		"c.10+5del":            "",
		"c.9_10+1delinsATA":    "stop_gained",
		"c.10_10+3delinsCGTC":  "missense_variant",
		"c.10_10+1delinsA":     "frameshift_variant or missense_variant",
		"c.-1_1insA":           "",
		"c.2T>C":               "start_lost",
		"c.2del":               "start_lost",
		"c.2_3insG":            "frameshift_variant&start_retained_variant",
		"c.-1_4delinsGATGC":    "missense_variant",
		"c.-1_6delinsGATGTAA":  "stop_gained",
		"c.18_19insTAAC":       "stop_retained_variant",
		"c.18_19insGGGTAA":     "inframe_insertion",
		"c.18_19insG":          "frameshift_variant&stop_lost",
		"c.16_18del":           "inframe_deletion",
		"c.16_*1delinsTAGCCCC": "stop_gained&stop_lost",
		"c.20A>G":              "stop_retained_variant",
		"c.21_*1delinsCG":      "stop_lost",
		"c.20del":              "stop_lost",
	} {
		for _, tr := range g.transcripts {
			e, _, err := g.readName(tr.id + ":" + change)
			must(t, err)

			var all []string
			for _, r := range tr.readingsOf(e.forward()) {
				all = append(all, strings.Join(r.judge(e.span, 116).terms, "&"))
			}
			slices.Sort(all)

			if got := strings.Join(slices.Compact(all), " or "); got != want {
				t.Errorf("%s:%s: %s; want %s", tr.id, change, got, want)
			}
		}
	}
}

// The ribosome skips the C of the first gene, and reads that of the second twice.
func TestRibosomalFrameshifts(t *testing.T) {
	const fasta = ">1\nGGGGGATGAAACGGGTTTTAAGGGGG\n>2\nGGGGGATGAACGGTTTTAAGGGGG\n"
	g := readGFF3(t, fasta, strings.ReplaceAll(`1 . CDS 6 11 . + 0 ID=skips
1 . CDS 13 21 . + 0 ID=skips
2 . CDS 6 11 . + 0 ID=repeats
2 . CDS 11 19 . + 0 ID=repeats
`, " ", "\t"))

	for _, test := range []struct {
		id   string
		at   span
		alt  string
		want protein
	}{
		{"skips", span{11, 12}, "T", "MKGF*"},
		{"skips", span{10, 13}, "TTA", "MNRF*"},
		{"repeats", span{10, 11}, "A", "MKRF*"},
		{"repeats", span{10, 11}, "T", "MNWF*"},
		{"repeats", span{10, 10}, "AGG", "MKGRF*"},
	} {
		tr := g.byID[test.id]
		r := tr.readingsOf(edit{tr.on, test.at, test.alt})[0]
		if r.protein != test.want || r.siteLost {
			t.Errorf("%v: %s, lost site %t", test, r.protein, r.siteLost)
		}
	}
}

func TestProteinNames(t *testing.T) {
	g := smallGenome(t)
	tr := g.byID["plus"]

	for change, names := range map[string]struct{ right, wrong string }{
		"c.5A>G":            {"Lys2Arg", "Lys2Gly Lys2= Tyr2Arg Lys2delinsArg Lys2_Tyr3delinsArgTyr Lys2? ?"},
		"c.6A>G":            {"Lys2= =", "Lys2Lys LysTyr2= Met1?"},
		"c.2T>C":            {"Met1? ?", "Met1Thr Met1_?2"},
		"c.4_6del":          {"Lys2del", "Tyr3del Lys2_Lys2del Met1_Lys2delinsMet"},
		"c.4_6dup":          {"Lys2dup", "Lys2_Tyr3insLys Met1_Lys2insLys"},
		"c.6_7insTGA":       {"Tyr3Ter", "Lys2_Tyr3insTer Tyr3delinsTer Tyr3TerfsTer1"},
		"c.6_7insGGGTGA":    {"Lys2_Tyr3insGlyTer", "Lys2_Tyr3insGly Lys2_Tyr3insGlyTerTyr Lys2_Sec4insGlyTer"},
		"c.13del":           {"Gln5AsnfsTer?", "Gln5AsnfsTer4 Sec4SecfsTer? Gln5AsnextTer?"},
		"c.15_16insGGGTAAC": {"Leu6GlyfsTer2", "Leu6GlyfsTer1 Leu6GlyfsTer3 Leu6GlyfsTer?"},
		"c.19T>C":           {"Ter7GlnextTer1", "Ter7Gln Ter7GlnextTer2 Ter7GlnextTer? Ter7GlnfsTer2 Ter7Ter Ter7del"},
	} {
		e, _, err := g.readName("plus:" + change)
		must(t, err)
		r := tr.readingsOf(e)[0]

		for name := range strings.FieldsSeq(names.right + " " + names.wrong) {
			named, err := tr.readProteinName(name)
			holds := err == nil && named.holdsFor(r)
			if holds != slices.Contains(strings.Fields(names.right), name) {
				t.Errorf("%s gives %s; p.%s holds: %t, %v", change, r.protein, name, holds, err)
			}
		}
	}
}

func TestNames(t *testing.T) {
	g := smallGenome(t)

	for name, want := range map[string]string{
		"1:g.16A>T":           "1:15:A:T",
		"plus:c.-2_1del":      "1:10:CCA:",
		"plus:c.10+2_11-1inv": "1:23:TAAGTTTTTCAG:CTGAAAAACTTA",
		"plus:c.*1_*2dup":     "1:48::TA",
		"minus:c.1_2insCC":    "2:48::GG",
		"minus:c.21delinsCT":  "2:15:T:AG",
	} {
		e, n, err := g.readName(name)
		if err != nil || e.String() != want || n.name(e) != name {
			t.Errorf("%s is %v, %v; want %s", name, e, err, want)
		}
	}

	for change := range strings.FieldsSeq(`c.4C>T c.0del c.22del c.9+1del c.10+14del c.10-1del c.5_4insA c.4_6insA
		c.4insA c.4delC c.*-1del n.4del g.4del c.4delins`) {
		if e, _, err := g.readName("plus:" + change); err == nil {
			t.Errorf("%s is read as %v", change, e)
		}
	}
}

func TestNormalForm(t *testing.T) {
	on := smallGenome(t).chromosomes["1"]

	a, b := edit{on, span{15, 16}, ""}, edit{on, span{16, 19}, "AT"}
	if !sameResult(a, b.flipped()) || b.flipped().normal() != a || len(a.slide()) != 3 {
		t.Errorf("%v and %v differ", a, b)
	}
	if other := (edit{on, span{18, 19}, ""}); sameResult(a, other) || other.normal() == a {
		t.Errorf("%v and %v are the same", a, other)
	}
}

// The published proteins are of an older release, which annotates six genes differently.
func TestTranslationOfYeast(t *testing.T) {
	set := readYeast(t)
	published := readFASTA(unpack(t, filepath.Join(filepath.Dir(set.annotation), "pep.fa.gz")))

	equal := 0
	for _, tr := range set.genome.transcripts {
		if tr.coding() && tr.protein.residues() == published[tr.gene] {
			equal++
		}
	}
	if equal != 6593 {
		t.Errorf("%d proteins equal the published ones; want 6593", equal)
	}
}

// Another program has translated these records. "same" means an unchanged protein.
func TestTermsAtBordersOfChr22(t *testing.T) {
	g := readHuman(t).genome
	lines := strings.Split(strings.TrimSpace(unpack(t, genomeFile(t, "chr22-borders/variants.tsv.gz"))), "\n")

	for _, line := range lines[1:] {
		var name, ref, alt, id, want string
		var position int
		_, err := fmt.Sscanf(line, "%s %d . %s %s %s %s", &name, &position, &ref, &alt, &id, &want)
		must(t, err)

		tr := g.byID[id]
		e := edit{g.chromosomes[name], span{position - 1, position - 1 + len(ref)}, alt}.along(tr.on)
		r := tr.readingsOf(e.trimmed())[0]
		terms := r.judge(e.span, 116).terms

		isSame := r.protein == tr.protein && !hasAny(terms, changingTerms...)
		if !slices.Contains(terms, want) && (want != "same" || !isSame) {
			t.Errorf("%s: %v", line, terms)
		}
	}
}
