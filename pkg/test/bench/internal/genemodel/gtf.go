package genemodel

import (
	"fmt"
	"io"
	"regexp"
	"strings"
)

var gtfAttribute = regexp.MustCompile(`(\w+) "([^"]*)"`)

// WriteAsGFF3 converts Ensembl's GTF to the layout of its GFF3, which is the only one that bcftools reads.
func WriteAsGFF3(out io.Writer, gtf string) {
	fmt.Fprintln(out, "##gff-version 3")

	for line := range strings.Lines(gtf) {
		columns := strings.Split(line, "\t")
		if len(columns) != 9 {
			continue
		}

		has := map[string]string{}
		for _, m := range gtfAttribute.FindAllStringSubmatch(columns[8], -1) {
			has[m[1]] = m[2]
		}

		attributes := "Parent=transcript:" + has["transcript_id"]
		switch columns[2] {
		case "gene":
			attributes = fmt.Sprintf("ID=gene:%s;Name=%s;biotype=%s", has["gene_id"], has["gene_name"], has["gene_biotype"])
		case "transcript":
			attributes = fmt.Sprintf("ID=transcript:%s;Parent=gene:%s;biotype=%s", has["transcript_id"], has["gene_id"],
				has["transcript_biotype"])
		case "stop_codon": // in GFF3, it is a part of the CDS
			columns[2] = "CDS"
		case "five_prime_utr", "three_prime_utr":
			columns[2] = strings.Replace(columns[2], "utr", "UTR", 1)
		case "exon", "CDS":
		default:
			continue
		}
		fmt.Fprintf(out, "%s\t%s\n", strings.Join(columns[:8], "\t"), attributes)
	}
}
