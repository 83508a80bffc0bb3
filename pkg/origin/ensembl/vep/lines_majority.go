package vep

import (
	"context"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// followMajority gives the lines of a stream one reading of NAME:POSITION:REF:ALT. It must precede the readers of those
// lines.
func (req *request) followMajority(l *ensembl.Lines, list string) {
	majority := input.NewMajority(req.newReader(new(source.Window)), list, req.local.Remark)
	req.input.Majority = majority

	// The genome's bases tell nothing about positions on another assembly.
	if req.data.Lift == nil {
		l.Survey, l.Inspect = majority.Survey, majority.Recount
	}

	header := l.Header
	l.Header = func(ctx context.Context, comments []string, first ensembl.Line) ([]byte, error) {
		majority.ReadHeader(comments)
		if header == nil {
			return nil, nil
		}
		return header(ctx, comments, first)
	}
}
