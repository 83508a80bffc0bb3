//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// convertedIDs is the most that biomaRt sends in one query.
const convertedIDs = 5000

// martQuery returns a POST as current biomaRt sends it. Its filter is left out if ids is empty.
func martQuery(uniqueRows bool, ids []string, attributes ...string) request {
	unique := 0
	if uniqueRows {
		unique = 1
	}

	var xml strings.Builder
	fmt.Fprintf(&xml, `<Query formatter="TSV" header="1" uniqueRows="%d"><Dataset name="hsapiens_gene_ensembl">`, unique)
	if len(ids) > 0 {
		fmt.Fprintf(&xml, `<Filter name="ensembl_gene_id" value="%s"/>`, strings.Join(ids, ","))
	}
	for _, name := range attributes {
		fmt.Fprintf(&xml, `<Attribute name="%s"/>`, name)
	}
	xml.WriteString("</Dataset></Query>")

	return request{path: "/biomart/martservice", body: "query=" + url.QueryEscape(xml.String()), form: true}
}

// dataLines returns the sorted lines of a table, without its header.
func (e export) dataLines() []string {
	_, rows, _ := strings.Cut(string(e.text), "\n")
	return slices.Sorted(strings.Lines(rows))
}

func sameRows(name string, mart export, want []string) error {
	got := mart.dataLines()
	if len(want) == 0 || !slices.Equal(got, want) {
		return fmt.Errorf("%w: %s: the mart's %d rows differ from the %d of /table; it sent %.300q",
			errWrongAnswer, name, len(got), len(want), mart.text)
	}
	return nil
}

func (b *bench) mart(ctx context.Context) error {
	_, l, err := b.release(ctx, withGenes)
	if err != nil {
		return err
	}

	t := &table{title: "BioMart", head: []string{"Query", "Rows", "Size", "CPU", "Peak memory"},
		note: "Uncompressed TSV, with the median CPU time. Each table comes from a new process. " +
			"A process converts two lists of different IDs."}

	parts := []func(context.Context, string, *table) error{b.martIDs, b.martTranscripts, b.martUniqueRows}
	for _, measure := range parts {
		if err := measure(ctx, l.dir, t); err != nil {
			return err
		}
	}

	fmt.Fprint(b.out, t)
	return nil
}

// martIDs converts the IDs of genes that are scattered over the genome. A process's first query also learns what the
// species' data holds, so it has its own row.
func (b *bench) martIDs(ctx context.Context, dir string, t *table) error {
	all, err := b.exportFromOrigin(ctx, dir, request{path: "/table/human/genes?columns=gene_id"})
	if err != nil {
		return err
	}

	ids := all.dataLines()
	n := min(convertedIDs, len(ids)/2)

	var toTable, toMart [2]request
	for round := range toTable {
		var list []string
		for i := range n {
			list = append(list, strings.TrimSpace(ids[i*len(ids)/n+round]))
		}

		body, _ := json.Marshal(map[string][]string{"ids": list})
		toTable[round] = request{path: "/table/human/genes?raw=1&columns=gene_id,gene_name,hgnc_id,entrez_id",
			body: string(body)}
		toMart[round] = martQuery(true, list, "ensembl_gene_id", "external_gene_name", "hgnc_id", "entrezgene_id")
	}

	table, err := b.medianOfTwo(ctx, dir, toTable)
	if err != nil {
		return err
	}
	mart, err := b.medianOfTwo(ctx, dir, toMart)
	if err != nil {
		return err
	}

	for round, order := range []string{"first list", "second list"} {
		name := count(n) + " gene IDs, " + order

		var want []string
		for _, line := range table[round].dataLines() {
			const inputAndMatch = 2
			cells := strings.SplitN(line, "\t", inputAndMatch+1)
			want = append(want, cells[len(cells)-1])
		}
		if err := sameRows(name, mart[round], want); err != nil {
			return err
		}

		t.add(table[round].cells(name + ", `/table`")...)
		t.add(mart[round].cells(name + ", mart")...)
		b.wantAtMost("IDs through the mart, against `/table`, "+order, ratio(mart[round].cpu, table[round].cpu), 2, "×")
	}
	return nil
}

// medianOfTwo sends two requests to each new process, and returns what [medianExport] would for each.
func (b *bench) medianOfTwo(ctx context.Context, dir string, requests [2]request) (medians [2]export, err error) {
	var runs [2][]export

	for range b.starts {
		var answers []answer
		u, err := b.withServer(ctx, requests[0].path, serving(dir), func(s *server) (err error) {
			answers, err = s.measureAll(ctx, requests[:])
			return err
		})
		if err != nil {
			return medians, err
		}

		for i, a := range answers {
			runs[i] = append(runs[i], export{a.CPU, u.Peak, a.body})
		}
	}
	return [2]export{medianOf(runs[0]), medianOf(runs[1])}, nil
}

func (b *bench) martTranscripts(ctx context.Context, dir string, t *table) error {
	const columns = "transcript_id,transcript_name,transcript_biotype,gene_id,gene_name,chromosome,start,end,strand," +
		"protein_id,mane_match"
	attributes := []string{"ensembl_transcript_id", "external_transcript_name", "transcript_biotype", "ensembl_gene_id",
		"external_gene_name", "chromosome_name", "transcript_start", "transcript_end", "strand", "ensembl_peptide_id",
		"transcript_mane_select"}

	var table, mart, unique export
	for _, m := range []struct {
		name    string
		request request
		result  *export
	}{
		{"transcripts, `/table`", request{path: "/table/human/transcripts?raw=1&columns=" + columns}, &table},
		{"transcripts, mart", martQuery(false, nil, attributes...), &mart},
		{"transcripts, mart with `uniqueRows`", martQuery(true, nil, attributes...), &unique},
	} {
		var err error
		*m.result, err = medianExport(b.starts, func() (export, error) { return b.exportFromOrigin(ctx, dir, m.request) })
		if err == nil {
			err = sameRows(m.name, *m.result, table.dataLines())
		}
		if err != nil {
			return err
		}
		t.add(m.result.cells(m.name)...)
	}

	b.wantAtMost("transcripts through the mart, against `/table`", ratio(max(mart.cpu, unique.cpu), table.cpu), 2, "×")
	b.wantAtMost("memory for them, against `/table`", ratio(max(mart.peak, unique.peak), table.peak), 1.5, "×")
	return nil
}

// martUniqueRows asks for millions of rows that name no gene. They repeat those of any earlier gene, and the distinct
// ones are too many for the memory.
func (b *bench) martUniqueRows(ctx context.Context, dir string, t *table) error {
	const columns = "chromosome,strand,transcript_length,exon_rank,phase,end_phase"
	table, err := b.exportFromOrigin(ctx, dir, request{path: "/table/human/exons?raw=1&columns=" + columns})
	if err != nil {
		return err
	}

	memory := fmt.Sprint(smallMemory>>20, "MiB")
	query := martQuery(true, nil, "chromosome_name", "strand", "transcript_length", "rank", "phase", "end_phase")

	var a answer
	u, err := b.withServer(ctx, "uniqueRows", serving(dir, "--memory", memory), func(s *server) (err error) {
		a, err = s.measure(ctx, query)
		return err
	})
	if err != nil {
		return err
	}

	mart := export{a.CPU, u.Peak, a.body}
	if err := sameRows("uniqueRows", mart, slices.Compact(table.dataLines())); err != nil {
		return err
	}

	t.add(table.cells("exons without IDs, `/table`")...)
	t.add(mart.cells("exons without IDs, mart with `uniqueRows` and `--memory " + memory + "`")...)
	b.wantAtMost("memory with `uniqueRows` and `--memory "+memory+"`", float64(u.Peak)/(1<<20), smallMemory>>20, "MiB")
	return nil
}
