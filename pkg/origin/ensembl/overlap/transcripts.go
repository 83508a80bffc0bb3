package overlap

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/reader/track"
	"mirrornet/pkg/util/boolean"
)

// transcript is the [Feature] for a transcript.
type transcript struct {
	place Place
	*track.Transcript
	term string
	// These fields are used only for BED.
	exons  []track.On[*track.Exon]
	coding []track.Part
}

// onSlice returns the transcripts that match the query. The track is nil if the species lacks the database.
func onSlice(ctx context.Context, q *query) (*track.Track, []track.On[*track.Transcript], error) {
	t, err := q.track(ctx)
	if err != nil || t == nil {
		return nil, nil, err
	}
	f := q.filter()
	if len(f.Biotypes) == 1 && (f.Biotypes[0] == "" || f.Biotypes[0] == "0") {
		f.Biotypes = nil
	}
	found, err := t.Transcripts(ctx, f)
	return t, found, err
}

func transcripts(ctx context.Context, q *query) ([]Feature, error) {
	t, found, err := onSlice(ctx, q)
	if err != nil {
		return nil, err
	}
	var structures map[int64]*track.Structure
	if q.BED() && len(found) > 0 {
		if structures, err = t.Structures(ctx, found); err != nil {
			return nil, err
		}
	}
	out, all := make([]Feature, len(found)), make([]transcript, len(found))
	for i, x := range found {
		all[i] = transcript{place: q.at(x.Located), Transcript: x.Feature,
			term: t.Words.Term("transcript", x.Feature.Biotype)}
		if s := structures[x.Feature.ID]; s != nil {
			all[i].exons, all[i].coding = t.Exons(x, s), t.Coding(x, s)
		}
		out[i] = &all[i]
	}
	return out, nil
}

func (t *transcript) Place() *Place { return &t.place }

func (t *transcript) Label() string { return t.StableID }

func (t *transcript) Term() Term {
	term := cmp.Or(t.term, "transcript")
	return Term{Name: term, Source: t.Analysis.GFF, Prefix: "transcript:", Parent: "gene:"}
}

func (t *transcript) Fields(f *Fields) {
	f.Text("id", t.StableID)
	if t.Version != 0 {
		f.Int("version", t.Version)
	}
	t.place.fields(f)

	f.Nullable("description", t.Description)
	f.Optional("Name", t.Name)
	f.Text("biotype", t.Biotype)
	f.Optional("logic_name", t.Analysis.Logic)
	f.Text("Parent", t.Gene.StableID)
	f.Text("source", t.Source)
	f.Text("transcript_id", t.StableID)

	if h := t.Havana; h != nil {
		f.Text("havana_transcript", h.Label)
		f.Nullable("havana_version", h.Version)
	}
	f.Optional("ccdsid", t.CCDS)
	f.Optional("transcript_support_level", t.Support)
	if len(t.Tags) > 0 {
		f.List("tag", t.Tags)
	}
	f.Optional("projection_parent_transcript", t.Transcript.Parent)

	if f.JSON() {
		f.Int("is_canonical", boolean.Int64(t.Canonical))
	}
}

// appendColumns appends the BED columns for exons and the CDS, and UCSC's extra columns.
func (t *transcript) appendColumns(b []byte) []byte {
	first, unrolled := t.place.Start-1, t.place.unrolled
	from, to := first, first
	fiveEnd, threeEnd := "none", "none"
	if len(t.coding) > 0 {
		from, to = unrolled(t.coding[0].Start)-1, unrolled(t.coding[0].End)
		for _, c := range t.coding {
			from, to = min(from, unrolled(c.Start)-1), max(to, unrolled(c.End))
		}
		fiveEnd, threeEnd = "cmpl", "cmpl"
		if t.LacksCDSStart {
			fiveEnd = "incmpl"
		}
		if t.LacksCDSEnd {
			threeEnd = "incmpl"
		}
		if t.place.Strand == -1 {
			fiveEnd, threeEnd = threeEnd, fiveEnd
		}
	}

	exons := slices.Clone(t.exons)
	for i, e := range exons {
		exons[i].Start, exons[i].End = unrolled(e.Start), unrolled(e.End)
	}
	slices.SortStableFunc(exons, func(x, y track.On[*track.Exon]) int { return cmp.Compare(x.Start, y.Start) })
	var lengths, starts, frames []byte
	for _, e := range exons {
		lengths = append(strconv.AppendInt(lengths, e.End-e.Start+1, 10), ',')
		starts = append(strconv.AppendInt(starts, e.Start-1-first, 10), ',')
		phase := e.Feature.Phase
		isCoding := len(t.coding) > 0 && e.Start <= to && e.End > from
		if phase == -1 && isCoding {
			phase = 0
		}
		frames = append(strconv.AppendInt(frames, phase, 10), ',')
	}
	number := func(n int64) { b = strconv.AppendInt(append(b, '\t'), n, 10) }
	text := func(s string) { b = appendColumn(append(b, '\t'), s) }
	number(from)
	number(to)
	text("0,0,0")
	number(int64(len(exons)))
	text(string(lengths))
	text(string(starts))
	text(cmp.Or(t.Name, "none"))
	text(fiveEnd)
	text(threeEnd)
	text(string(frames))
	text(t.Biotype)
	text(t.Gene.StableID)
	text(cmp.Or(t.Gene.Name, "none"))
	text(t.Gene.Biotype)
	return b
}

// mane is the [Feature] for a MANE transcript and its RefSeq match.
type mane struct {
	place Place
	*track.Transcript
}

func manes(ctx context.Context, q *query) ([]Feature, error) {
	t, err := q.trackOf(ctx, q.Core.DB)
	if err != nil {
		return nil, err
	}
	found, err := t.Transcripts(ctx, track.Filter{})
	if err != nil {
		return nil, err
	}
	var out []Feature
	for _, x := range found {
		if x.Feature.MANE != "" {
			out = append(out, &mane{q.at(x.Located), x.Feature})
		}
	}
	if out == nil {
		return nil, errNoList
	}
	return out, nil
}

func (m *mane) Place() *Place { return &m.place }

func (m *mane) Label() string { return m.StableID }

func (m *mane) Term() Term { return Term{Name: "transcript"} }

func (m *mane) Fields(f *Fields) {
	f.Text("id", m.StableID)
	if m.Version != 0 {
		f.Int("version", m.Version)
	}
	m.place.fields(f)
	f.Text("refseq_match", m.RefSeq)
	f.Text("type", m.MANE)
	f.Text("Parent", m.Gene.StableID)
}
