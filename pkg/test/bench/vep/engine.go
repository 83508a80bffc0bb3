//go:build linux

package main

import (
	"bufio"
	"context"
	"errors"
	"io"
	"os"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
)

// batch is the number of variants per request.
const batch = 1000

// engine annotates a VCF file in process, without HTTP.
func engine(ctx context.Context, db, variants string, to io.Writer) error {
	out := bufio.NewWriterSize(to, 128<<10)
	reg, err := genomedb.Open(ctx, genomedb.Config{SQLite: db})
	if err != nil {
		return err
	}
	defer reg.Close()

	handler, err := lineHandler(ctx, reg)
	if err != nil {
		return err
	}

	// The handler gets the server's calls in the server's order, so the figure includes the verdict on the assembly.
	if _, err := handler.Header(ctx, nil, ensembl.Line{}); err != nil {
		return err
	}

	f, err := os.Open(variants)
	if err != nil {
		return err
	}
	defer f.Close()

	lines := bufio.NewScanner(f)
	pending := make([]ensembl.Line, 0, batch)
	for number, more := 1, true; more; number++ {
		more = lines.Scan()
		if more && lines.Bytes()[0] != '#' {
			pending = append(pending, ensembl.Line{Text: lines.Text(), Number: number})
		}
		if (len(pending) < batch && more) || len(pending) == 0 {
			continue
		}

		if err := handler.Inspect(ctx, pending); err != nil {
			return err
		}
		group, err := handler.Prepare(ctx, pending)
		if err != nil {
			return err
		}

		for i := range pending {
			if out.Available() < out.Size()/2 { // leave space to encode in place, as the origin does
				if err := out.Flush(); err != nil {
					return err
				}
			}

			b, err := group.Append(ctx, out.AvailableBuffer(), i, false)
			if err != nil {
				return err
			}
			if _, err := out.Write(b); err != nil {
				return err
			}
		}
		pending = pending[:0]
	}
	return errors.Join(lines.Err(), out.Flush())
}

// lineHandler returns the NDJSON handler of POST /vep/{species}/region.
func lineHandler(ctx context.Context, reg *genomedb.Registry) (ensembl.Lines, error) {
	for _, e := range vep.Module().Endpoints {
		if e.Spec.ID != "vep_region_post" {
			continue
		}
		return e.Lines(ctx, ensembl.Call{Genome: reg, Endpoint: &e.Spec,
			Path: map[string]string{"species": "human"}, Query: apispec.ParseQuery("hgvs=1")})
	}
	return ensembl.Lines{}, errors.New("no such endpoint: vep_region_post")
}
