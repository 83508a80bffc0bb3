//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// worstTerms maps each transcript to the most severe term that a program reports for a variant.
type worstTerms map[string]effect.Term

// common normalizes the programs' terms. It also merges the detailed splice terms that only Ensembl reports.
var common = map[string]string{
	"synonymous": "synonymous_variant", "missense": "missense_variant", "frameshift": "frameshift_variant",
	"intron":      "intron_variant",
	"5_prime_utr": "5_prime_UTR_variant", "3_prime_utr": "3_prime_UTR_variant",
	"non_coding":    "non_coding_transcript_exon_variant",
	"splice_region": "splice_region_variant", "splice_acceptor": "splice_acceptor_variant",
	"splice_donor":  "splice_donor_variant",
	"stop_retained": "stop_retained_variant", "start_retained": "start_retained_variant",
	"initiator_codon_variant": "start_retained_variant",
	"inframe_altering":        "protein_altering_variant", "coding_sequence": "coding_sequence_variant",
	"conservative_inframe_deletion": "inframe_deletion", "disruptive_inframe_deletion": "inframe_deletion",
	"conservative_inframe_insertion": "inframe_insertion", "disruptive_inframe_insertion": "inframe_insertion",
	"5_prime_UTR_premature_start_codon_gain_variant": "5_prime_UTR_variant",
	"splice_donor_5th_base_variant":                  "splice_region_variant",
	"splice_donor_region_variant":                    "splice_region_variant",
	"splice_polypyrimidine_tract_variant":            "intron_variant",
}

// add records the most severe of the terms.
func (w worstTerms) add(transcript string, terms []string) {
	worst, ok := w[transcript]
	for _, name := range terms {
		name = strings.TrimPrefix(name, "*")
		if t, known := effect.TermNamed(cmp.Or(common[name], name)); known && (!ok || t < worst) {
			worst, ok = t, true
		}
	}
	if ok && transcript != "" {
		w[transcript] = worst
	}
}

func readJSON(line []byte) (worstTerms, error) {
	var a struct {
		Transcripts []struct {
			ID    string   `json:"transcript_id"`
			Terms []string `json:"consequence_terms"`
		} `json:"transcript_consequences"`
	}
	err := json.Unmarshal(line, &a)
	s := worstTerms{}
	for _, t := range a.Transcripts {
		s.add(t.ID, t.Terms)
	}
	return s, err
}

// readVCF parses a program's INFO field. terms and transcript are indexes into each |-separated annotation.
func readVCF(line []byte, field string, terms, transcript int) (genemodel.Change, worstTerms) {
	s := worstTerms{}
	f := strings.Split(strings.TrimSuffix(string(line), "\n"), "\t")
	at, _ := strconv.Atoi(f[1])
	for info := range strings.SplitSeq(f[len(f)-1], ";") {
		list, ok := strings.CutPrefix(info, field+"=")
		for element := range strings.SplitSeq(list, ",") {
			if parts := strings.Split(element, "|"); ok && len(parts) > transcript {
				s.add(strings.TrimPrefix(parts[transcript], "transcript:"), strings.Split(parts[terms], "&"))
			}
		}
	}
	return genemodel.Change{At: at, Ref: f[3], Alt: f[4]}, s
}

// compare prints the terms on which the other programs disagree with the engine.
func (r *rig) compare(ctx context.Context) error {
	all, err := r.programs(ctx)
	if err != nil {
		return err
	}

	ours := map[genemodel.Change]worstTerms{}
	for _, p := range all {
		if p.name == overHTTP {
			continue
		}

		if _, err := p.run(ctx, r.file("all.vcf"), r.file("terms")); err != nil {
			return err
		}
		text, err := os.ReadFile(r.file("terms"))
		if err != nil {
			return err
		}

		theirs, n := map[genemodel.Change]worstTerms{}, 0
		for line := range bytes.Lines(text) {
			isLog := p.name != inProcess && bytes.Count(line, []byte{'\t'}) < 7 // SnpEff also prints log lines
			if line[0] == '#' || isLog {
				continue
			}

			switch p.name {
			case inProcess:
				s, err := readJSON(line)
				if err != nil {
					return err
				}
				ours[r.changes[n]] = s
				n++
			case bcftools:
				c, s := readVCF(line, "BCSQ", 0, 2)
				theirs[c] = s
			default:
				c, s := readVCF(line, "ANN", 1, 6)
				theirs[c] = s
			}
		}

		if p.name != inProcess {
			r.disagreements(p.name, ours, theirs)
		}
	}
	return nil
}

func (r *rig) disagreements(name string, ours, theirs map[genemodel.Change]worstTerms) {
	type pair struct{ ours, theirs effect.Term }
	counts, examples := map[pair]int{}, map[pair]string{}
	equal, sum := 0, 0

	for _, c := range r.changes {
		for transcript, t := range theirs[c] {
			own, ok := ours[c][transcript]
			if !ok {
				continue
			}

			sum++
			if own == t {
				equal++
				continue
			}

			p := pair{own, t}
			counts[p]++
			if counts[p] == 1 {
				examples[p] = fmt.Sprintf("%d %s>%s in %s", c.At, c.Ref, c.Alt, transcript)
			}
		}
	}

	fmt.Fprintf(r.out, "\n%s: the same most severe term for %d of %d variants and transcripts (%.2f %%)\n\n| engine "+
		"| %s | how often | such as |\n|---|---|---:|---|\n",
		name, equal, sum, 100*float64(equal)/float64(max(sum, 1)), name)

	var pairs []pair
	for p := range counts {
		pairs = append(pairs, p)
	}
	slices.SortFunc(pairs, func(a, b pair) int {
		return cmp.Or(counts[b]-counts[a], int(a.ours)-int(b.ours), int(a.theirs)-int(b.theirs))
	})

	for _, p := range pairs {
		fmt.Fprintf(r.out, "| %s | %s | %d | %s |\n", p.ours, p.theirs, counts[p], examples[p])
	}
}
