//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

// firstRequest is a request to an empty cache, with its goals. Zero stands for no goal.
type firstRequest struct {
	name string
	request

	elapsed, bytes float64 // the greatest ratios to the baseline
	memory         float64 // the most resident MiB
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
		// The mart's first load includes the genes' cross-references, which double the download for names alone.
		{name: "names of genes", request: names, bytes: 2.2, memory: 400},
		{name: "a gene's lookup", request: s.lookup(), bytes: 1, memory: 400},
		{name: "HGNC symbols and Entrez IDs", request: ids, elapsed: 0.8, bytes: 1, memory: 400},
		{name: "a first `/vep` request", request: vep, bytes: 1},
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
		head: []string{"Request", "Elapsed", "Download", "CPU", "Disk", "Peak memory", "Without mapped files"},
		note: "`origin run --download` from an empty cache, on all cores. CPU and memory include its child processes."}
	if b.siteRate > 0 {
		t.note += fmt.Sprintf(" The site sends %g MB/s.", b.siteRate)
	}
	t.printAsItGrows(b.out)

	for _, r := range firstRequests(s) {
		if !b.selects(r.name) {
			continue
		}

		if err := b.measureFirst(ctx, s, r, t); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
	}
	return nil
}

func (b *bench) measureFirst(ctx context.Context, s downloadSite, r firstRequest, t *table) error {
	own, err := b.download(ctx, s, b.origin, r.request)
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

	base, err := b.download(ctx, s, b.baselineOrigin(), r.request)
	if err != nil {
		return err
	}

	t.add(base.cells(r.name + ", baseline")...)
	b.wantAtMost(r.name+", bytes", ratio(own.Bytes, base.Bytes), r.bytes, "×")
	if r.elapsed > 0 {
		b.wantAtMost(r.name+", elapsed", ratio(own.Wall, base.Wall), r.elapsed, "×")
	}
	return sameBodies([]request{r.request}, []answer{{body: own.answer}}, []answer{{body: base.answer}})
}

func (d *download) cells(name string) []string {
	return []string{name, duration(d.Wall), fileSize(float64(d.Bytes)), duration(d.CPU), fileSize(float64(d.Disk)),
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
