//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
)

// firstRequest is a request to an empty cache, with its goals.
type firstRequest struct {
	name string
	request

	bytes, cpu, disk float64 // the greatest ratios to the baseline
	memory           float64 // the most resident MiB, or 0 for no goal
}

func firstRequests(s downloadSite) []firstRequest {
	names := martQuery(true, nil, "ensembl_gene_id", "external_gene_name")
	ids := martQuery(true, nil, "ensembl_gene_id", "hgnc_symbol", "entrezgene_id")
	names.want = []string{s.Genes[0] + "\tGEN"}
	ids.want = names.want

	v := s.Variant
	vep := request{path: fmt.Sprintf("/vep/human/region/%s:%d-%[2]d/%s", v.Chromosome, v.At, v.Alt),
		want: []string{`"codons"`}}

	return []firstRequest{
		{"names of genes", names, 0.07, 0.12, 0.2, 400},
		{"a gene's lookup", s.lookup(), 0.07, 0.12, 0.2, 400},
		{"HGNC symbols and Entrez IDs", ids, 0.13, 0.15, 0.25, 400},
		{"a first `/vep` request", vep, 1, 1, 1, 0},
	}
}

// selects reports whether -requests matches a name.
func (b *bench) selects(name string) bool { return regexp.MustCompile(b.requests).MatchString(name) }

func (b *bench) firstAnswer(ctx context.Context) error {
	s, err := b.site(ctx)
	if err != nil {
		return err
	}
	fmt.Fprint(b.out, s.largeTables())

	t := &table{title: "The first answer",
		head: []string{"Request", "Download", "CPU", "Disk", "Peak memory", "Without mapped files"},
		note: "`origin run --download` from an empty cache, on all cores. CPU and memory include its child processes."}
	defer fmt.Fprint(b.out, t) // a failure must not lose the minutes before it

	for _, r := range firstRequests(s) {
		if !b.selects(r.name) {
			continue
		}

		fmt.Fprintln(b.progress, r.name)
		if err := b.measureFirst(ctx, s, r, t); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	return nil
}

func (b *bench) measureFirst(ctx context.Context, s downloadSite, r firstRequest, t *table) error {
	cache, err := os.MkdirTemp(b.dir, "cache")
	if err != nil {
		return err
	}

	own, err := b.download(ctx, s, b.origin, cache, r.request)
	os.RemoveAll(cache)
	if err != nil {
		return err
	}

	t.add(own.cells(r.name)...)
	if r.memory > 0 {
		b.wantAtMost(r.name+", memory", float64(own.Resident)/(1<<20), r.memory, "MiB")
	}
	if b.baseline == "" {
		return nil
	}

	base, err := b.baselineDownload(ctx, s, r.request)
	if err != nil {
		return err
	}

	t.add(base.cells(r.name + ", baseline")...)
	b.wantAtMost(r.name+", bytes", ratio(own.Bytes, base.Bytes), r.bytes, "×")
	b.wantAtMost(r.name+", CPU", ratio(own.CPU, base.CPU), r.cpu, "×")
	b.wantAtMost(r.name+", disk", ratio(own.Disk, base.Disk), r.disk, "×")
	return sameBodies([]request{r.request}, []answer{{body: own.answer}}, []answer{{body: base.answer}})
}

func (d *download) cells(name string) []string {
	return []string{name, fileSize(float64(d.Bytes)), duration(d.CPU), fileSize(float64(d.Disk)),
		mebibytes(d.Resident), mebibytes(d.Anonymous)}
}

// largeTables lists the DNA, and the tables with at least a row for each gene.
func (s downloadSite) largeTables() *table {
	t := &table{title: "The generated human core", head: []string{"Table", "Rows", "Compressed"}}

	for _, name := range slices.Sorted(maps.Keys(s.Rows)) {
		if name == "dna" || s.Rows[name] >= s.Rows["gene"] {
			t.add("`"+name+"`", count(s.Rows[name]), fileSize(diskSpace(s.dir, s.Dump, name+".txt.gz")))
		}
	}
	return t
}
