//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/test/bench/release/dataset"
)

// checkedVariants is the length of the sample whose consequences are read.
const checkedVariants = 20_000

// checkAnnotations compares the origin with bcftools on the first variants. It returns the number of consequences that
// it compared for each annotation.
func (b *bench) checkAnnotations(ctx context.Context, g generated, all ...annotation) (compared int, err error) {
	sample, variants := filepath.Join(b.dir, "sample.vcf"), min(checkedVariants, g.PersonVariants)
	if err := copyFirstVariants(g.path(dataset.PersonVCF), sample, variants); err != nil {
		return 0, err
	}
	defer os.Remove(sample)

	var theirs strings.Builder
	if _, err := b.bcftools(ctx, g, sample, &theirs); err != nil {
		return 0, err
	}

	for _, a := range all {
		var ours strings.Builder
		if _, err := b.annotate(ctx, a, sample, variants, &ours); err != nil {
			return 0, err
		}

		compared, err = a.compare(records(ours.String()), records(theirs.String()))
		if err != nil {
			return 0, fmt.Errorf("%s: %w: %w", a.name, errWrongAnswer, err)
		}
	}
	return compared, nil
}

func copyFirstVariants(from, to string, variants int) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()

	var text []byte
	lines := bufio.NewScanner(in)
	for variants > 0 && lines.Scan() {
		text = append(append(text, lines.Bytes()...), '\n')
		if !strings.HasPrefix(lines.Text(), "#") {
			variants--
		}
	}
	return errors.Join(lines.Err(), os.WriteFile(to, text, 0o644))
}

// record is a line of a VCF file without samples.
type record struct {
	variant string // the columns before INFO
	info    map[string]string
}

func (r record) isSNV() bool {
	columns := strings.Split(r.variant, "\t")
	return len(columns[3]) == 1 && len(columns[4]) == 1
}

func records(vcf string) (list []record) {
	for line := range strings.Lines(vcf) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		lastColumn := strings.LastIndexByte(line, '\t') + 1
		r := record{line[:lastColumn], map[string]string{}}
		for pair := range strings.SplitSeq(strings.TrimSpace(line[lastColumn:]), ";") {
			key, value, _ := strings.Cut(pair, "=")
			r.info[key] = value
		}
		list = append(list, r)
	}
	return list
}

// codingTerms maps the terms of bcftools to those of VEP. For SNVs, all annotators agree on these.
var codingTerms = map[string]string{
	"missense": "missense_variant", "synonymous": "synonymous_variant", "stop_gained": "stop_gained",
}

// compare checks the origin's records against those of bcftools, and counts the consequences that it compared.
func (a annotation) compare(ours, theirs []record) (compared int, err error) {
	if len(ours) != len(theirs) {
		return 0, fmt.Errorf("%d lines, and bcftools has %d", len(ours), len(theirs))
	}

	for i, own := range ours {
		csq, number := own.info["CSQ"], own.info["RS"]
		if own.variant != theirs[i].variant || csq == "" {
			return 0, fmt.Errorf("line %d is %q with CSQ=%.100s, and bcftools has %q",
				i+1, own.variant, csq, theirs[i].variant)
		}

		lacksName := number != "" && !strings.Contains(csq, "rs"+number)
		if a.stage >= withVariants && lacksName {
			return 0, fmt.Errorf("%q lacks the name rs%s", own.variant, number)
		}

		for consequence := range strings.SplitSeq(theirs[i].info["BCSQ"], ",") {
			fields := strings.Split(consequence, "|") // terms, gene, transcript …
			term := codingTerms[fields[0]]
			if term == "" || !own.isSNV() {
				continue
			}

			if !a.hasConsequence(csq, fields[2], term) {
				return 0, fmt.Errorf("%q lacks %s in %s, or its HGVS name", own.variant, term, fields[2])
			}
			compared++
		}
	}

	if compared == 0 {
		return 0, errors.New("bcftools found no coding consequence")
	}
	return compared, nil
}

func (a annotation) hasConsequence(csq, transcript, term string) bool {
	const termsField, featureField = 1, 6 // as in vep --vcf

	for entry := range strings.SplitSeq(csq, ",") {
		fields := strings.Split(entry, "|")
		if len(fields) > featureField && fields[featureField] == transcript {
			isNamed := strings.Contains(entry, transcript+".1:c.")
			return slices.Contains(strings.Split(fields[termsField], "&"), term) && isNamed == a.hgvs
		}
	}
	return false
}
