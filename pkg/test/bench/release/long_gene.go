//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/bench/release/dataset"
)

// geneTable holds the fields of /variation/:species/gene/:gene that the row reads.
type geneTable struct {
	Sequence string `json:"seq_region_name"`
	Intronic int    `json:"intronic_count"`
	Variants []struct {
		Start, End int
		Ref, Alt   string
	}
}

// longGene compares the table of a long gene's variants with annotating its rows. The generated release has no such
// gene, so it gets a genome of its own.
func (b *bench) longGene(ctx context.Context) error {
	const files = "long-gene-files"
	length := max(int(2_000_000*min(10*b.scale, 1)), 60_000)

	gene, err := keep(b, files, stamp[dataset.LongGene]{Recipe: b.recipe()}, func(dir string) (dataset.LongGene, error) {
		return dataset.WriteLongGene(dir, b.from, length)
	})
	if err != nil {
		return err
	}
	folder, err := b.load(ctx, "long-gene", loaded{}, "--from", filepath.Join(b.dir, files, dataset.Dumps))
	if err != nil {
		return err
	}

	var requests, annotations []time.Duration
	var last answer
	var rows geneTable
	vcf := filepath.Join(b.dir, files, "table.vcf")

	for range b.starts {
		_, err := b.withServer(ctx, "long gene", serving(folder.dir), func(s *server) (err error) {
			last, err = s.measure(ctx, request{path: "/variation/human/gene/" + gene.ID, want: []string{`"hgvsp":"p.`}})
			if err != nil {
				return err
			}
			if err := json.Unmarshal(last.body, &rows); err != nil {
				return err
			}
			return rows.writeVCF(ctx, s, vcf)
		})
		if err != nil {
			return err
		}

		args := []string{b.origin, "annotate", "--db", folder.dir, "--species", "human", "--hgvs", vcf}
		u, summary, err := b.run(ctx, command{label: "annotate long gene", cores: []int{b.core}, args: args})
		if err != nil {
			return err
		}
		if !strings.Contains(summary, fmt.Sprintf(" %d lines", len(rows.Variants))) {
			return fmt.Errorf("%w: the table has %d rows, and origin annotate says: %s", errWrongAnswer, len(rows.Variants),
				summary)
		}
		requests, annotations = append(requests, last.CPU), append(annotations, u.CPU)
	}

	t := table{title: "A long gene's variants", head: []string{"Work", "CPU"},
		note: fmt.Sprintf("The gene has %s bases, %d exons and %d transcripts. Its table has %s rows in %.1f MB, and "+
			"counts %s more variants. Medians of new processes.", count(gene.Bases), gene.Exons, gene.Transcripts,
			count(len(rows.Variants)), float64(len(last.body))/1e6, count(rows.Intronic))}
	t.add("`/variation/human/gene/"+gene.Symbol+"`", duration(harness.Median(requests)))
	t.add("`origin annotate --hgvs` of its rows", duration(harness.Median(annotations)))
	fmt.Fprint(b.out, &t)

	b.wantAtMost("a long gene's table, against annotating its rows",
		ratio(harness.Median(requests), harness.Median(annotations)), 2, "×")
	return nil
}

// writeVCF writes the rows to a file. The server supplies the base before each insertion and deletion.
func (t *geneTable) writeVCF(ctx context.Context, s *server, file string) error {
	text, err := s.ask(ctx, request{path: "/sequence/region/human/" + t.Sequence})
	if err != nil {
		return err
	}
	var sequence struct{ Seq string }
	if err := json.Unmarshal(text, &sequence); err != nil {
		return err
	}

	vcf := []byte("##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n")
	for _, v := range t.Variants {
		if v.Ref == "-" || v.Alt == "-" {
			v.Start--
			anchor := sequence.Seq[v.Start-1 : v.Start]
			v.Ref, v.Alt = anchor+strings.Trim(v.Ref, "-"), anchor+strings.Trim(v.Alt, "-")
		}
		vcf = fmt.Appendf(vcf, "%s\t%d\t.\t%s\t%s\t.\t.\t.\n", t.Sequence, v.Start, v.Ref, v.Alt)
	}
	return os.WriteFile(file, vcf, 0o644)
}
