package ga4gh

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/track"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

const (
	featuresPerPage = 200
	firstWindow     = 1 << 20 // bases; a search by interval widens its window until the page is full
)

var versionedTranscript = regexp.MustCompile(`ENST\d+\.\d+`)

type gaFeaturePage struct {
	Features []*gaFeature `json:"features"`
	Next     *int64       `json:"nextPageToken"`
}

// gaNoFeature is the response for an ID of an unsupported type.
type gaNoFeature struct{}

// byVersionedID loads one feature. As on the Perl server, the ID must have a version.
func byVersionedID[T any](
	ctx context.Context, load func(context.Context, []string) (map[string]T, error), kind, id string,
) (T, error) {
	found, err := load(ctx, []string{id})
	f, ok := found[id]
	if err == nil && (!ok || !strings.Contains(id, ".")) {
		err = ensembl.BadRequest(" Cannot find %s feature for id %s", kind, id)
	}
	return f, err
}

func getFeature(ctx context.Context, r *request) (any, error) {
	core, err := r.core(ctx)
	if err != nil {
		return nil, err
	}
	switch {
	case versionedTranscript.MatchString(r.id):
		return oneFeature(ctx, r, core, "transcript", core.TranscriptsByID, newTranscript)
	case strings.Contains(r.id, "ENSG"):
		return oneFeature(ctx, r, core, "gene", core.GenesByID, newGene)
	case strings.Contains(r.id, "ENSP"): // the Perl server's error calls a protein a gene
		return oneFeature(ctx, r, core, "gene", core.ProteinsByID, newProtein)
	case strings.Contains(r.id, "ENSE"):
		return oneFeature(ctx, r, core, "exon", core.ExonsByID, newExon)
	}
	return gaNoFeature{}, nil
}

func oneFeature[T any](
	ctx context.Context, r *request, core *feature.Reader, kind string,
	load func(context.Context, []string) (map[string]T, error), convert func(T) *gaFeature,
) (any, error) {
	found, err := byVersionedID(ctx, load, kind, r.id)
	if err != nil {
		return nil, err
	}
	f := convert(found)
	return f, completeFeatures(ctx, r.Genome, core, []*gaFeature{f})
}

// featureSearch finds the candidates for one page of features.
type featureSearch struct {
	core  *feature.Reader
	types []string
	pager *pager
}

func (s *featureSearch) wants(kind string) bool {
	return len(s.types) == 0 || slices.Contains(s.types, kind)
}

func searchFeatures(ctx context.Context, r *request) (any, error) {
	body := &r.body
	// Ensembl's documentation spells the field featuresetId.
	parent, set := body.Text("parentId"), cmp.Or(body.Text("featureSetId"), body.Text("featuresetId"))
	if parent == "" && set == "" {
		body.Fail(` Cannot find "parentId" or "featureSetId" key in your request`)
	}

	body.Require("referenceName", "start", "end")
	name := body.Text("referenceName")
	start, end := body.Int("start", 0), body.Int("end", 0)
	if end < start {
		body.Fail(" End must be greater than start")
	}

	core, err := r.core(ctx)
	s := featureSearch{core, body.List("featureTypes"), newPager(body, featuresPerPage)}
	if err := cmp.Or(body.Err, err); err != nil {
		return nil, err
	}
	if s.pager.room > maxPageSize {
		s.pager.room = featuresPerPage
	}

	var found []*gaFeature
	switch {
	case set != "" && !namesRelease(core.DB, set), s.pager.done():
	case parent == "":
		found, err = s.inInterval(ctx, name, start, end)
	case strings.Contains(parent, "ENST"):
		found, err = s.ofTranscript(ctx, parent)
	case strings.Contains(parent, "ENSG"):
		found, err = s.ofGene(ctx, parent)
	default:
		return "", nil // the Perl server's response for other parents
	}
	if err != nil {
		return nil, err
	}

	found = featurePage(s.pager, found)
	return gaFeaturePage{found, s.pager.next}, completeFeatures(ctx, r.Genome, core, found)
}

func featurePage(p *pager, all []*gaFeature) []*gaFeature {
	slices.SortStableFunc(all, func(a, b *gaFeature) int { return cmp.Compare(a.Start, b.Start) })
	page := []*gaFeature{}
	for _, f := range all {
		if p.take(f.Start) {
			page = append(page, f)
		}
	}
	return page
}

func (s *featureSearch) inInterval(ctx context.Context, name string, start, end int64) ([]*gaFeature, error) {
	whole, err := clippedInterval(ctx, s.core.Assembly, name, max(start, s.pager.token)+1, end)
	if err != nil || whole.Start > whole.End {
		return nil, err
	}
	for window, length := whole, int64(firstWindow); ; length *= 4 {
		window.End = min(whole.End, whole.Start+length)
		t, err := track.Open(ctx, s.core.DB, s.core.Assembly, window)
		if err != nil {
			return nil, err
		}
		found, err := s.onTrack(ctx, t)
		trial := *s.pager
		featurePage(&trial, found)
		if err != nil || trial.done() || window == whole {
			return found, err
		}
	}
}

// onTrack finds the features of a window. As on the Perl server, a search without types gets transcripts and genes.
func (s *featureSearch) onTrack(ctx context.Context, t *track.Track) (found []*gaFeature, err error) {
	at := func(l assembly.Located) assembly.Slice {
		return assembly.Slice{On: t.Slice.On, Start: l.Start, End: l.End, Strand: l.Strand}
	}

	isPart := func(kind string) bool { return kind == "exon" || kind == "cds" || kind == "protein" }
	if slices.ContainsFunc(s.types, isPart) {
		if found, err = s.partsOnTrack(ctx, t); err != nil {
			return nil, err
		}
	}

	if s.wants("transcript") {
		transcripts, err := t.Transcripts(ctx, track.Filter{})
		if err != nil {
			return nil, err
		}
		for _, x := range transcripts {
			f := x.Feature
			found = append(found, newTranscript(&feature.Transcript{ID: f.ID, StableID: f.StableID,
				Version: optional.NonZero(f.Version), At: at(x.Located), Name: f.Name,
				Biotype: f.Biotype, Source: f.Source}))
		}
	}

	if !s.wants("gene") {
		return found, nil
	}
	genes, err := t.Genes(ctx, track.Filter{})
	for _, x := range genes {
		g := x.Feature
		found = append(found, newGene(&feature.Gene{ID: g.ID, StableID: g.StableID, Version: optional.NonZero(g.Version),
			At: at(x.Located), Name: g.Name, Biotype: g.Biotype, Source: g.Source}))
	}
	return found, err
}

// partsOnTrack finds the exons, coding regions and proteins of a window.
func (s *featureSearch) partsOnTrack(ctx context.Context, t *track.Track) (found []*gaFeature, _ error) {
	placed, err := t.Transcripts(ctx, track.Filter{})
	if err != nil {
		return nil, err
	}

	var ids []string
	for _, x := range placed {
		ids = append(ids, x.Feature.StableID)
	}
	transcripts, err := s.core.TranscriptsByID(ctx, ids)
	if err != nil {
		return nil, err
	}

	isListed := map[string]bool{} // transcripts share exons
	for _, x := range placed {
		stored := transcripts[x.Feature.StableID]
		if stored == nil {
			continue
		}

		offset := x.Start - stored.At.Start // a transcript of a PAR is stored only on X
		for _, f := range s.partsOf(stored) {
			f.Start, f.End = f.Start+offset, f.End+offset
			if f.End < t.Slice.Start || f.Start >= t.Slice.End || isListed[f.ID] {
				continue
			}

			f.ReferenceName, isListed[f.ID] = &t.Slice.On.Name, true
			found = append(found, f)
		}
	}
	return found, nil
}

func (s *featureSearch) ofGene(ctx context.Context, id string) (found []*gaFeature, err error) {
	if !s.wants("transcript") {
		return nil, nil
	}
	g, err := byVersionedID(ctx, s.core.GenesByID, "gene", id)
	if err != nil {
		return nil, err
	}
	transcripts, err := s.core.TranscriptsOf(ctx, []*feature.Gene{g})
	if err != nil {
		return nil, err
	}
	for _, t := range transcripts[g.ID] {
		found = append(found, newTranscript(t))
	}
	return found, nil
}

func (s *featureSearch) ofTranscript(ctx context.Context, id string) ([]*gaFeature, error) {
	t, err := byVersionedID(ctx, s.core.TranscriptsByID, "transcript", id)
	if err != nil {
		return nil, err
	}
	return s.partsOf(t), nil
}

func (s *featureSearch) partsOf(t *feature.Transcript) (found []*gaFeature) {
	if s.wants("exon") {
		for _, x := range t.Exons {
			found = append(found, newExon(x))
		}
	}
	if t.Translation != nil && s.wants("protein") {
		found = append(found, newProtein(feature.Protein{Translation: t.Translation, Transcript: t}))
	}
	if t.Translation != nil && s.wants("cds") {
		found = append(found, codingRegions(t)...)
	}
	return found
}
