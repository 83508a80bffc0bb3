//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

// usualSiteRate is the speed of the link, in MB/s, for which the goal of a request with DNA holds.
const usualSiteRate = 5

// firstRequest is a request to an empty cache.
type firstRequest struct {
	name string
	request

	needsDNA bool // the download is then most of the wait, so the goal compares with it, and not with the baseline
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
		{name: "names of genes", request: names},
		{name: "a gene's lookup", request: s.lookup()},
		{name: "HGNC symbols and Entrez IDs", request: ids},
		{name: "a first `/vep` request", request: vep, needsDNA: true},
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
	if r.needsDNA && b.siteRate == usualSiteRate {
		transferSeconds := float64(own.Bytes) / (usualSiteRate * 1e6)
		name := fmt.Sprintf("%s, against its bytes at %d MB/s", r.name, usualSiteRate)
		b.wantAtMost(name, own.Wall.Seconds()/transferSeconds, 1.25, "×")
	}
	if b.baseline == "" {
		return nil
	}

	base, err := b.download(ctx, s, b.baselineOrigin(), r.request)
	if err != nil {
		return err
	}

	t.add(base.cells(r.name + ", baseline")...)
	if !r.needsDNA {
		b.wantAtMost(r.name+", against the baseline", ratio(own.Wall, base.Wall), 1.15, "×")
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
