package oracle

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// mirrorOf serves the reverse complement of a genome with a GTF file. Its transcripts keep their IDs.
func mirrorOf(t *testing.T, set dataSet, release int) server {
	t.Helper()

	var fasta, gtf strings.Builder
	for _, name := range slices.Sorted(maps.Keys(set.genome.chromosomes)) {
		fasta.WriteString(">" + name + "\n")
		for bases := set.genome.chromosomes[name].opposite.bases; bases != ""; {
			n := min(len(bases), 1<<12)
			fasta.WriteString(bases[:n] + "\n")
			bases = bases[n:]
		}
	}

	for line := range strings.Lines(set.gtf) {
		columns := strings.Split(line, "\t")
		if len(columns) < 9 {
			gtf.WriteString(line) // the header names the species, which implies the genetic codes
			continue
		}

		on, f := set.genome.readFeature(t, line)
		place := edit{on: on, span: f.span}.forward().flipped()
		columns[3], columns[4], columns[6] = strconv.Itoa(place.start+1), strconv.Itoa(place.end), "-"
		if on.reverse {
			columns[6] = "+"
		}
		gtf.WriteString(strings.Join(columns, "\t"))
	}

	folder := t.TempDir()
	set.annotation = writeFile(t, filepath.Join(folder, "mirror.gtf"), gtf.String())
	set.fasta = writeFile(t, filepath.Join(folder, "mirror.fa"), fasta.String())
	return serve(t, set, &catalogue{}, release)
}

// checkMirror requires that the mirrored genome gives each allele the impacts of its rows. It gets the allele as a
// caller writes it, so at the other end of its repeat.
func (c *checker) checkMirror(spellings []*spelling, rows map[*allele][]consequence) {
	if c.mirror.release != c.release {
		return
	}

	var sent []*spelling
	var lines []string
	for _, s := range slices.Backward(spellings) {
		if len(sent) == 0 || sent[len(sent)-1].allele != s.allele {
			sent = append(sent, s)
			lines = append(lines, alone(s.placements[len(s.placements)-1].flipped()).vcf("."))
		}
	}

	for i, p := range stream[prediction](c.t, c.mirror.database, regionTarget, lines) {
		s := sent[i].leftAligned()
		if c.accepted(s, p.Error, p.WarningCodes) {
			c.compareImpacts("the mirrored genome", s, p.Transcripts, rows[s.allele])
		}
	}
}

// compareImpacts requires one impact on each transcript that both results list.
func (c *checker) compareImpacts(law string, s *spelling, rows, standard []consequence) {
	for _, want := range standard {
		got, listed := rowOn(rows, want.Transcript)
		if !listed {
			continue
		}

		c.checks["impact in "+law]++
		if got.Impact != want.Impact {
			c.fail(fmt.Sprintf("one impact: %s has %s for %s", law, got.Impact, want.Impact), s,
				"%s %s %v, but first %v", want.Transcript, want.HGVSc, got.Terms, want.Terms)
		}
	}
}

// nameForms lists the terms of which each form of a protein name needs one. The first form that matches counts.
var nameForms = []struct {
	pattern *regexp.Regexp
	needs   []string
}{
	{regexp.MustCompile(`\d\?$`), []string{startLost}},
	{regexp.MustCompile(`extTer`), []string{stopLost, inframeInsertion, proteinAltering}}, // new codons may bring a stop
	{regexp.MustCompile(`fsTer`), []string{frameshift, stopLost, stopGained}},
	{regexp.MustCompile(`=$`), lowTerms},
	{regexp.MustCompile(`\dTer$`), []string{stopGained, frameshift, inframeDeletion}},
	{regexp.MustCompile(`Ter`), changingTerms},
	{regexp.MustCompile(`\ddel$`), []string{inframeDeletion, proteinAltering, stopLost}},
	{regexp.MustCompile(`\d(dup$|ins)`), []string{inframeInsertion, proteinAltering}},
	{regexp.MustCompile(``), moderateTerms},
}

// checkAgreement requires that the protein name of a row says what its terms say.
func (c *checker) checkAgreement(s *spelling, tr *transcript, row consequence) {
	_, description, isNamed := strings.Cut(row.HGVSp, ":p.")
	if !isNamed {
		return
	}
	c.checks["name beside its terms"]++

	var needs []string
	for _, form := range nameForms {
		if form.pattern.MatchString(description) {
			needs = form.needs
			break
		}
	}

	hidesLostStart := slices.Contains(row.Terms, startLost) && !slices.Contains(needs, startLost)
	hidesChange := strings.HasSuffix(description, "=") && hasAny(row.Terms, changingTerms...)

	agrees := hasAny(row.Terms, needs...) && !hidesLostStart && !hidesChange
	if agrees {
		return
	}

	switch {
	case strings.HasSuffix(description, "delextTer?") && hasAny(row.Terms, frameshift) && !hidesLostStart:
		c.exempt(shiftAtStop, s, tr, row)
	case strings.HasSuffix(description, "Ter") && hasAny(row.Terms, stopLost) && s.growth() != 0 && !hidesLostStart:
		c.exempt(replacedStop, s, tr, row)
	default:
		c.fail(fmt.Sprintf("name and terms: %s beside %v", shapeOf(description), row.Terms), s, "%s %s", row.HGVSc,
			row.HGVSp)
	}
}
