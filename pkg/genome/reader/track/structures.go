package track

import (
	"context"
	"maps"
	"slices"
	"unsafe"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/exonlist"
)

// Structure holds a transcript's exons in reading order, and its canonical translation.
type Structure struct {
	Exons       []*Exon
	Translation *Translation // nil if non-coding

	transcript int64
	start, end int64
}

// Exon is a row of the exon table.
type Exon struct {
	ID              int64
	StableID        string
	Version         int64 // 0 if unversioned
	Phase, EndPhase int64
	Constitutive    int64

	sequence   int64
	start, end int64
	strand     int
}

// Translation locates the coding sequence on a transcript's exons.
type Translation struct {
	StableID string
	Version  *int64
	place    cdna.Translation[int64] // on the exons, by their IDs
}

func (s *Structure) span() (start, end int64) { return s.start, s.end }

// size counts an exon in each transcript that has it.
func (s *Structure) size() int64 {
	size := int64(unsafe.Sizeof(*s) + unsafe.Sizeof(Translation{}))
	for _, x := range s.Exons {
		size += int64(unsafe.Sizeof(x)+unsafe.Sizeof(*x)) + textSize(x.StableID)
	}
	return size
}

// Structures finds the structures of transcripts of this track, by transcript.
func (t *Track) Structures(ctx context.Context, of []On[*Transcript]) (map[int64]*Structure, error) {
	out := make(map[int64]*Structure, len(of))
	var done []*assembly.Place
	for _, x := range of {
		if slices.Contains(done, x.place) {
			continue
		}
		done = append(done, x.place)
		rows, err := rowsOn(ctx, t.DB, x.place, t.loadStructures)
		if err != nil {
			return nil, err
		}
		for _, s := range rows {
			out[s.transcript] = s
		}
	}
	return out, nil
}

func (t *Track) loadStructures(ctx context.Context, c condition) ([]*Structure, error) {
	var out []*Structure
	byID := map[int64]*Structure{}
	err := t.DB.Each(ctx, `SELECT x.transcript_id, x.seq_region_start, x.seq_region_end FROM {transcript} x WHERE`+c.text,
		c.args, func(scan func(...any) error) error {
			s := &Structure{}
			err := scan(&s.transcript, &s.start, &s.end)
			out, byID[s.transcript] = append(out, s), s
			return err
		})
	if err != nil {
		return nil, err
	}

	ids := slices.Sorted(maps.Keys(byID))
	err = exonlist.Each(ctx, t.DB, ids, exonColumns, readExon, func(transcript int64, exons []*Exon) {
		byID[transcript].Exons = exons
	})
	if err != nil {
		return nil, err
	}

	out = slices.DeleteFunc(out, func(s *Structure) bool { return len(s.Exons) == 0 })
	return out, t.addTranslations(ctx, ids, byID)
}

const exonColumns = `exon_id, stable_id, COALESCE(version, 0), seq_region_id, seq_region_start, seq_region_end,
	seq_region_strand, phase, end_phase, is_constitutive`

func readExon(scan func(...any) error) (int64, *Exon, error) {
	e := &Exon{}
	var stable *string
	err := scan(&e.ID, &stable, &e.Version, &e.sequence, &e.start, &e.end, &e.strand, &e.Phase, &e.EndPhase,
		&e.Constitutive)

	e.StableID = sqltext.OrEmpty(stable)
	return e.ID, e, err
}

// addTranslations gives the structures of transcripts their canonical translations.
func (t *Track) addTranslations(ctx context.Context, transcripts []int64, byID map[int64]*Structure) error {
	return genomedb.EachOf(ctx, t.DB,
		`SELECT l.transcript_id, l.stable_id, l.version, l.seq_start, l.seq_end, l.start_exon_id, l.end_exon_id
		FROM {transcript} x JOIN {translation} l ON l.translation_id = x.canonical_translation_id
		WHERE x.transcript_id IN (%s)`, nil, transcripts,
		func(scan func(...any) error) error {
			var id int64
			var stable *string
			l := &Translation{}
			at := &l.place
			if err := scan(&id, &stable, &l.Version, &at.Start, &at.End, &at.First, &at.Last); err != nil {
				return err
			}
			l.StableID = sqltext.OrEmpty(stable)
			if s := byID[id]; s != nil {
				s.Translation = l
			}
			return nil
		})
}

// Exons are the exons of a transcript that lie on the slice's sequence.
func (t *Track) Exons(x On[*Transcript], s *Structure) []On[*Exon] {
	if s == nil {
		return nil
	}
	sequence, _, _, _, _ := x.place.Range()
	out := make([]On[*Exon], 0, len(s.Exons))
	for _, e := range s.Exons {
		if e.sequence != sequence {
			continue
		}
		if at, ok := x.place.CarryPart(e.start, e.end, e.strand); ok {
			out = append(out, On[*Exon]{e, at, x.place})
		}
	}
	return out
}

// Part is the coding part of an exon.
type Part struct {
	assembly.Located
	Phase int64 // of the exon: -1 where it begins untranslated
}

// Coding are the coding parts of a transcript's exons.
func (t *Track) Coding(x On[*Transcript], s *Structure) []Part {
	if s == nil || s.Translation == nil {
		return nil
	}

	sliceOf := func(e On[*Exon]) assembly.Slice {
		if !t.Slice.Forward() {
			e.Strand = -e.Strand
		}
		return assembly.Slice{On: t.Slice.On, Start: e.Start, End: e.End, Strand: e.Strand}
	}
	exons := t.Exons(x, s)
	cds := cdna.Locate(s.Translation.place, exons,
		func(e *On[*Exon]) (int64, int64) { return e.Feature.ID, sliceOf(*e).Length() })

	var out []Part
	for i, e := range exons {
		exon := sliceOf(e)
		if from, to, ok := cds.Part(i, exon.Length()); ok {
			coding, _ := exon.Expand(float64(1-from), float64(to-exon.Length()))
			out = append(out, Part{assembly.Located{Start: coding.Start, End: coding.End, Strand: e.Strand}, e.Feature.Phase})
		}
	}
	return out
}
