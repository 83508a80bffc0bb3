package track

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Transcript is a row of the transcript table.
type Transcript struct {
	ID          int64
	StableID    string
	Version     int64 // 0 if unversioned
	Biotype     string
	Source      string
	Analysis    Analysis
	Description *string
	Name        string
	Canonical   bool // of its gene
	Gene        Owner
	Havana      *Curated
	CCDS        string
	Parent      string // the transcript that this one was projected from
	// Support is the support level (TSL).
	Support string
	// Tags holds flags such as gencode_basic and Ensembl_canonical.
	Tags []string
	// MANE is the code of the MANE attribute. RefSeq is the matching RefSeq transcript.
	MANE, RefSeq string
	// These are set if an end of the coding part was not found.
	LacksCDSStart, LacksCDSEnd bool
	// Spliced is true for a trans-spliced transcript.
	Spliced bool

	start, end int64
	strand     int
	analysis   int64
}

// Owner is a transcript's gene.
type Owner struct{ StableID, Name, Biotype string }

func (t *Transcript) span() (start, end int64) { return t.start, t.end }

func (t *Transcript) size() int64 {
	return int64(unsafe.Sizeof(*t)) + t.Havana.size() + 2*textSize(t.Tags...) +
		textSize(t.StableID, t.Biotype, t.Source, sqltext.OrEmpty(t.Description), t.Name, t.CCDS, t.Parent, t.Support,
			t.RefSeq) +
		textSize(t.Gene.StableID, t.Gene.Name, t.Gene.Biotype)
}

// Transcripts returns the current transcripts on the slice, sorted by database ID.
func (t *Track) Transcripts(ctx context.Context, f Filter) ([]On[*Transcript], error) {
	biotypes := f.Biotypes
	f.Biotypes = nil // compared strictly here
	passes, ok := f.predicate(t.Words)
	if !ok || !t.DB.HasTable("transcript") {
		return nil, nil
	}
	return binned(ctx, t, "transcript", func(x *Transcript) int64 { return x.ID },
		func(x *Transcript) int { return x.strand },
		t.loadTranscripts, func(x *Transcript) bool {
			return passes(x.analysis, x.Source, "") && (biotypes == nil || slices.Contains(biotypes, x.Biotype))
		})
}

func (t *Track) loadTranscripts(ctx context.Context, c condition) ([]*Transcript, error) {
	var out []*Transcript
	byID := map[int64]*Transcript{}
	source := "'ensembl'"
	if t.DB.HasColumn("transcript", "source") {
		source = "x.source"
	}

	err := t.DB.Each(ctx, `SELECT x.transcript_id, x.stable_id, COALESCE(x.version, 0), x.seq_region_start,
		x.seq_region_end, x.seq_region_strand,
		x.biotype, `+source+`, x.analysis_id, x.description, d.display_label,
		g.stable_id, g.biotype, e.display_label, CASE WHEN g.canonical_transcript_id = x.transcript_id THEN 1 ELSE 0 END
		FROM {transcript} x LEFT JOIN {xref} d ON d.xref_id = x.display_xref_id
		LEFT JOIN {gene} g ON g.gene_id = x.gene_id LEFT JOIN {xref} e ON e.xref_id = g.display_xref_id
		WHERE`+c.text+"AND x.is_current = 1", c.args,
		func(scan func(...any) error) error {
			x := &Transcript{}
			var stable, label, gene, biotype, name *string
			if err := scan(&x.ID, &stable, &x.Version, &x.start, &x.end, &x.strand, &x.Biotype, &x.Source, &x.analysis,
				&x.Description, &label, &gene, &biotype, &name, &x.Canonical); err != nil {
				return err
			}

			x.StableID = sqltext.OrEmpty(stable)
			x.Name = sqltext.OrEmpty(label)
			x.Analysis = t.Words.Analysis(x.analysis)
			x.Gene = Owner{sqltext.OrEmpty(gene), sqltext.OrEmpty(name), sqltext.OrEmpty(biotype)}
			x.Source = cmp.Or(x.Source, "ensembl")
			out = append(out, x)
			byID[x.ID] = x
			return nil
		})

	if err != nil || len(out) == 0 {
		return nil, err
	}
	if err := t.describe(ctx, c, byID); err != nil {
		return nil, err
	}

	return out, t.xrefs(ctx, "transcript", c, []string{"Vega_transcript", "CCDS"}, func(id int64, name string, r Curated) {
		x := byID[id]
		if x == nil {
			return
		}

		switch {
		case same(name, "CCDS"):
			x.CCDS = cmp.Or(x.CCDS, r.Label)
		case x.Havana == nil && strings.Contains(r.Label, "OTT"):
			x.Havana = &r
		}
	})
}

// describe fills in the fields that come from transcript attributes.
func (t *Track) describe(ctx context.Context, c condition, byID map[int64]*Transcript) error {
	codes := append([]string{"gencode_basic", "gencode_primary", "TSL", "proj_parent_t", "cds_start_NF", "cds_end_NF",
		"trans_spliced"}, t.Words.mane...)
	basic := map[int64]bool{}
	primary := map[int64]bool{}

	err := t.attributes(ctx, "transcript", c, codes, func(id int64, code, value string) {
		x := byID[id]
		if x == nil {
			return
		}
		switch {
		case strings.Contains(code, "MANE"):
			if x.MANE == "" {
				x.MANE, x.RefSeq = code, value
			}
		case code == "gencode_basic":
			basic[id] = true
		case code == "gencode_primary":
			primary[id] = true
		case code == "TSL":
			if x.Support == "" {
				x.Support = strings.Replace(value, "tsl", "", 1)
			}
		case code == "proj_parent_t":
			x.Parent = cmp.Or(x.Parent, value)
		case code == "trans_spliced":
			x.Spliced = true
		case code == "cds_start_NF":
			x.LacksCDSStart = true
		case code == "cds_end_NF":
			x.LacksCDSEnd = true
		}
	})

	for id, x := range byID {
		if basic[id] {
			x.Tags = append(x.Tags, "gencode_basic")
		}
		if x.Canonical {
			x.Tags = append(x.Tags, "Ensembl_canonical")
		}
		if primary[id] {
			x.Tags = append(x.Tags, "gencode_primary")
		}
		if x.MANE != "" {
			x.Tags = append(x.Tags, x.MANE)
		}
	}
	return err
}
