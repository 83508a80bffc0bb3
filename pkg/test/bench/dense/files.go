//go:build linux

package main

// This file makes up the dense files. Their numbers are random, so that they compress no better than real ones.

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/test/bench/internal/excerpt"
)

// denseFile is a kind of file to annotate with.
type denseFile struct {
	name, path string
	write      func(r *rig, w *bufio.Writer, random *rand.Rand)
	tabix      string         // its flags
	peer       string         // the flags of bcftools annotate
	value      *regexp.Regexp // finds a value from the file in an output
}

func (f denseFile) isVCF() bool { return strings.HasSuffix(f.path, ".vcf.gz") }

var rsID = regexp.MustCompile(`rs\d`)

var denseFiles = []denseFile{
	{"dbSNP", "dbsnp.vcf.gz", (*rig).writeDbSNP, "-p vcf", "-c ID", rsID},
	{"gnomAD", "gnomad.genomes.vcf.gz", (*rig).writeGnomAD, "-p vcf", "-c ID,INFO/AF", rsID},
	{"CADD", "cadd.tsv.gz", (*rig).writeCADD, "-s 1 -b 2 -e 2", "-h cadd.header -c CHROM,POS,REF,ALT,RAW,PHRED",
		regexp.MustCompile(`\d\.\d{4}`)},
}

const caddHeader = `##INFO=<ID=RAW,Number=1,Type=Float,Description="CADD">
##INFO=<ID=PHRED,Number=1,Type=Float,Description="CADD">
`

// eachKnown calls each for the sample's known variants, and for a random one at about every nth base.
func (r *rig) eachKnown(random *rand.Rand, nth int, each func(excerpt.Variant)) {
	bases := r.stretch.Bases
	ofSample := map[int]excerpt.Variant{}
	for _, v := range r.stretch.Variants {
		ofSample[v.Position] = v
	}

	for c := 1; c <= r.size; c++ {
		for at := 1; at < len(bases)-50; at++ {
			v, ok := ofSample[at]
			isDrawn := random.IntN(nth) == 0 && bases[at-1] != 'N'

			switch {
			case ok && v.IsKnown():
				v.Chromosome = c
				each(v)
			case isDrawn:
				ref, alt := drawAlleles(random, bases[at-1:])
				each(excerpt.Variant{Chromosome: c, Position: at, Ref: ref, Alt: alt})
			}
		}
	}
}

// drawAlleles returns a change at the start of bases: mostly a substitution, and now and then two, or an indel.
func drawAlleles(random *rand.Rand, bases []byte) (ref, alt string) {
	ref = string(bases[:1])
	others := strings.Replace("ACGT", ref, "", 1)
	i := random.IntN(3)

	switch n := random.IntN(100); {
	case n < 5:
		return string(bases[:2+random.IntN(1+random.IntN(40))]), ref
	case n < 9:
		return ref, ref + others[i:]
	case n < 20:
		return ref, others[i:i+1] + "," + others[(i+1)%3:][:1]
	}
	return ref, others[i : i+1]
}

var studies = []string{"1000Genomes", "GnomAD", "KOREAN", "TOMMO", "TOPMED", "dbGaP_PopFreq"}

func (r *rig) writeDbSNP(w *bufio.Writer, random *rand.Rand) {
	r.stretch.WriteHeader(w, r.size, "RS 1 Integer", "dbSNPBuildID 1 Integer", "SSR 1 Integer", "VC 1 String", "GNO 0 Flag",
		"FREQ . String")

	r.eachKnown(random, 3, func(v excerpt.Variant) {
		id, class := v.RSID(), "SNV"
		if len(v.Ref) > 1 || (len(v.Alt) > 1 && v.Alt[1] != ',') {
			class = "INDEL"
		}
		fmt.Fprintf(w, "%sRS=%s;dbSNPBuildID=%d;SSR=0;VC=%s;GNO", v.VCFColumns(id), id[2:], 130+random.IntN(27), class)

		separator := ";FREQ="
		for _, study := range studies {
			if random.IntN(5) >= 2 {
				continue
			}
			frequency := float64(1+random.IntN(1+random.IntN(40))) / 140_000
			fmt.Fprintf(w, "%s%s:%.4g,%.4g%s", separator, study, 1-frequency, frequency,
				strings.Repeat(",.", strings.Count(v.Alt, ",")))
			separator = "|"
		}
		w.WriteByte('\n')
	})
}

func (r *rig) writeGnomAD(w *bufio.Writer, random *rand.Rand) {
	var groups, fields []string
	for group := range strings.SplitSeq(",_afr,_ami,_amr,_asj,_eas,_fin,_mid,_nfe,_remaining,_sas,_raw", ",") {
		groups = append(groups, group, group+"_XX", group+"_XY")
	}
	for _, g := range groups {
		fields = append(fields, "AC"+g+" A Integer", "AN"+g+" 1 Integer", "AF"+g+" A Float", "nhomalt"+g+" A Integer")
	}
	measures := strings.Fields("FS MQ QD SOR AS_VQSLOD inbreeding_coeff")
	for _, measure := range measures {
		fields = append(fields, measure+" 1 Float")
	}
	r.stretch.WriteHeader(w, r.size, fields...)

	r.eachKnown(random, 16, func(v excerpt.Variant) {
		for alt := range strings.SplitSeq(v.Alt, ",") { // gnomAD has a record for each allele
			v.Alt = alt
			w.WriteString(v.VCFColumns(v.RSID()))

			for i, g := range groups {
				count, number := 0, 152_000/(1+i)-2*random.IntN(30)
				if i == 0 || random.IntN(5) == 0 {
					count = 1 + random.IntN(1+random.IntN(20))
				}
				frequency := strconv.FormatFloat(float64(count)/float64(number), 'e', 5, 64)
				fmt.Fprintf(w, "AC%s=%d;AN%s=%d;AF%s=%s;nhomalt%s=0;", g, count, g, number, g, frequency, g)
			}

			var values []string
			for _, measure := range measures {
				values = append(values, fmt.Sprintf("%s=%.5e", measure, 60*random.Float64()))
			}
			fmt.Fprintln(w, strings.Join(values, ";"))
		}
	})
}

func (r *rig) writeCADD(w *bufio.Writer, random *rand.Rand) {
	fmt.Fprint(w, "## CADD GRCh38-v1.7\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n")

	for c := 1; c <= r.size; c++ {
		for i, ref := range r.stretch.Bases {
			start := fmt.Sprintf("%d\t%d\t%c\t", c, i+1, ref)

			for _, alt := range []byte("ACGT") {
				if alt == ref || ref == 'N' {
					continue
				}
				raw := random.ExpFloat64() / 2
				line := append(append(w.AvailableBuffer(), start...), alt, '\t')
				line = append(strconv.AppendFloat(line, raw-0.3, 'f', 6, 64), '\t')
				w.Write(append(strconv.AppendFloat(line, 7*raw, 'f', 3, 64), '\n'))
			}
		}
	}
}
