package track

import (
	"context"

	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
	"mirrornet/pkg/util/lists"
)

// Repeat is a repeat feature.
type Repeat struct {
	Name     string // of its consensus
	Analysis Analysis
}

// EachRepeat calls each for every repeat, in position order. No query is open during a call.
func (t *Track) EachRepeat(ctx context.Context, each func(On[Repeat]) error) error {
	if !t.DB.HasTable("repeat_feature") {
		return nil
	}
	q := scan.Query{Select: `SELECT x.seq_region_start, x.seq_region_end, x.seq_region_strand,
		x.repeat_feature_id, c.repeat_name, x.analysis_id
		FROM {repeat_feature} x JOIN {repeat_consensus} c ON c.repeat_consensus_id = x.repeat_consensus_id WHERE`,
		Key: "repeat_feature_id", ByStart: true}
	return eachInOrder(ctx, t, "repeat_feature", q, func(scanRow func(...any) error) (r Repeat,
		at assembly.Located, id int64, err error) {
		var analysis int64
		err = scanRow(&at.Start, &at.End, &at.Strand, &id, &r.Name, &analysis)
		r.Analysis = t.Words.Analysis(analysis)
		return r, at, id, err
	}, each)
}

// Simple is a feature with only a label and a score.
type Simple struct {
	Label    string
	Score    float64
	Analysis Analysis
}

// EachSimple calls each for every simple feature, in position order. No query is open during a call. An unknown
// logic name matches nothing.
func (t *Track) EachSimple(ctx context.Context, logic string, each func(On[Simple]) error) error {
	q := scan.Query{Select: `SELECT x.seq_region_start, x.seq_region_end, x.seq_region_strand,
		x.simple_feature_id, x.display_label,
		COALESCE(x.score, 0), x.analysis_id FROM {simple_feature} x WHERE`, Key: "simple_feature_id", ByStart: true}
	if logic != "" {
		id, ok := t.Words.AnalysisID(logic)
		if !ok {
			return nil
		}
		q.More, q.Args = " AND x.analysis_id = ?", []any{id}
	}
	if !t.DB.HasTable("simple_feature") {
		return nil
	}
	return eachInOrder(ctx, t, "simple_feature", q, func(scanRow func(...any) error) (f Simple,
		at assembly.Located, id int64, err error) {
		var label *string
		var analysis int64
		err = scanRow(&at.Start, &at.End, &at.Strand, &id, &label, &f.Score, &analysis)
		f.Label, f.Analysis = sqltext.OrEmpty(label), t.Words.Analysis(analysis)
		return f, at, id, err
	}, each)
}

// Band is a band of a chromosome.
type Band struct {
	Name  string
	Stain *string
}

// Bands returns the bands, sorted by name. If the slice is not on a chromosome, ok is false.
func (t *Track) Bands(ctx context.Context) (bands []On[Band], ok bool, err error) {
	if ok, err = t.Assembly.Karyotype(ctx, t.Slice.On); !ok || err != nil || !t.DB.HasTable("karyotype") {
		return nil, ok, err
	}
	bands, err = each(ctx, t, "karyotype",
		"SELECT x.seq_region_start, x.seq_region_end, x.band, x.stain FROM {karyotype} x WHERE",
		" ORDER BY x.band, x.karyotype_id", nil,
		func(scan func(...any) error) (b Band, at assembly.Located, err error) {
			var name *string
			err = scan(&at.Start, &at.End, &name, &b.Stain)
			b.Name = sqltext.OrEmpty(name)
			return b, at, err
		})
	return bands, true, err
}

// eachInOrder calls each for the rows of a table, in position order.
func eachInOrder[T any](ctx context.Context, t *Track, table string, q scan.Query,
	read func(scanRow func(...any) error) (row T, at assembly.Located, id int64, err error),
	each func(On[T]) error) error {
	places, err := t.Assembly.Places(ctx, t.Slice, t.DB, table)
	if err != nil {
		return err
	}

	for _, p := range places {
		err := scan.Rows(ctx, t.DB, p, q, func(scanRow func(...any) error) (on On[T], at scan.Position, keep bool,
			err error) {
			row, l, id, err := read(scanRow)
			at = scan.Position{Start: l.Start, End: l.End, Key: id}
			if err != nil {
				return on, at, false, err
			}
			l, keep = p.Carry(l.Start, l.End, l.Strand)
			return On[T]{row, l, p}, at, keep, nil
		}, func(batch []On[T]) error {
			return lists.Each(batch, each)
		})
		if err != nil {
			return err
		}
	}

	return nil
}
