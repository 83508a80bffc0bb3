package ga4gh

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/util/lists"
)

// sitesPerQuery limits how many variants' effects are read beyond the end of a page.
const sitesPerQuery = 64

var errPageDone = errors.New("the page is complete")

type gaAnnotation struct {
	VariantID string               `json:"variantId"`
	SetID     string               `json:"variantAnnotationSetId"`
	Created   *string              `json:"createDateTime"`
	Effects   []gaTranscriptEffect `json:"transcriptEffects"`
	Info      map[string]any       `json:"info"`
}

type gaAnnotationPage struct {
	Annotations []gaAnnotation `json:"variantAnnotations"`
	Next        *int64         `json:"nextPageToken"`
}

// annotationSearch collects one page of annotations.
type annotationSearch struct {
	core     *feature.Reader
	variants *variation.Reader
	terms    []string // the requested effects
	polyPhen bool     // the Perl server reports PolyPhen only if the database has its matrices
	first    int64    // the interval's first base, from 1
	pager    *pager
	found    []gaAnnotation

	sitesRead int
}

func searchAnnotations(ctx context.Context, r *request) (any, error) {
	core, variants, err := r.databases(ctx)
	if err != nil {
		return nil, err
	}

	body := &r.body
	name, md5 := body.Text("referenceName"), body.Text("referenceId")
	start, end := body.Int("start", -1), body.Int("end", -1)
	switch {
	case name == "" && md5 == "":
		body.Fail(` Cannot find "referenceName", "referenceId" key in your request`)
	case start < 0 || end < 0:
		body.Fail(` Cannot find "start" or "end" your request`)
	case start >= end:
		body.Fail(reversedInterval)
	}

	body.Require("variantAnnotationSetId")
	if id := body.Text("variantAnnotationSetId"); !namesRelease(core.DB, id) {
		body.Fail(`"variantAnnotationSetId" %q is unknown. Write %s or %s`, id, databaseID, releaseID(core.DB))
	}

	s := annotationSearch{core: core, variants: variants, pager: newPager(body, 50), found: []gaAnnotation{},
		terms: slices.Compact(slices.Sorted(slices.Values(body.List("effects"))))}
	if err = body.Err; err == nil && md5 != "" {
		if err = needReferences(r.Call); err == nil {
			name, err = servedName(r.ReferenceSets, core.DB, md5)
		}
	}

	if err == nil {
		err = s.run(ctx, name, start, end)
	}
	return gaAnnotationPage{s.found, s.pager.next}, err
}

func (s *annotationSearch) run(ctx context.Context, name string, start, end int64) error {
	s.pager.room = min(s.pager.room, maxPageSize)
	s.first = start + 1

	// An insertion at the start or at the token ends one base before it.
	at, err := clippedInterval(ctx, s.core.Assembly, name, max(start, s.pager.token-1), end)
	if err != nil || at.Start > at.End || s.pager.done() {
		return err
	}
	if s.polyPhen, err = s.variants.HasPredictions(ctx); err != nil {
		return err
	}

	err = s.variants.EachSites(ctx, at, variation.ShortSites, func(batch []*variation.Site) error {
		return s.addBatch(ctx, slices.DeleteFunc(slices.Clone(batch), s.skips))
	})
	if errors.Is(err, errPageDone) {
		return nil
	}
	return err
}

// addBatch first reads the effects of as many variants as fill the page. If some have none, the chunks grow.
func (s *annotationSearch) addBatch(ctx context.Context, sites []*variation.Site) error {
	for len(sites) > 0 {
		wanted := max(int(s.pager.room)+1, s.sitesRead, 1)
		count := min(wanted, sitesPerQuery, len(sites))

		if err := s.add(ctx, sites[:count]); err != nil {
			return err
		}
		s.sitesRead += count
		sites = sites[count:]
	}
	return nil
}

// skips reports whether a variant lies before the interval, lacks one of the requested effects, or is not from dbSNP or
// COSMIC.
func (s *annotationSearch) skips(v *variation.Site) bool {
	if max(v.Start, v.End) < s.first {
		return true
	}
	return (!strings.Contains(v.Name, "rs") && !strings.Contains(v.Name, "COS")) ||
		slices.ContainsFunc(s.terms, func(term string) bool { return !slices.Contains(v.Consequences, term) })
}

// add annotates variants until the page is complete.
func (s *annotationSearch) add(ctx context.Context, sites []*variation.Site) error {
	var ids []int64
	for _, v := range sites {
		ids = append(ids, v.ID)
	}
	effects, err := s.variants.AlleleEffects(ctx, ids)
	if err != nil {
		return err
	}

	var transcripts []string
	for _, list := range effects {
		for _, e := range list {
			transcripts = append(transcripts, e.Transcript)
		}
	}
	versions, err := s.core.TranscriptVersions(ctx, lists.SortedSet(transcripts))
	if err != nil {
		return err
	}

	for _, v := range sites {
		if !s.pager.admits(v.Start) {
			continue
		}
		if list := s.transcriptEffects(effects[v.ID], versions); len(list) > 0 {
			s.found = append(s.found, s.annotation(v, list))
			s.pager.room--
		}
	}

	if s.pager.done() {
		return errPageDone
	}
	return nil
}

func (s *annotationSearch) annotation(v *variation.Site, effects []gaTranscriptEffect) gaAnnotation {
	a := gaAnnotation{VariantID: s.core.DB.ReleaseName() + ":" + v.Name, SetID: releaseID(s.core.DB),
		Created: optional.NonZero(s.variants.DB.MetaFirst("tv.timestamp")), Effects: effects, Info: map[string]any{}}
	if v.MinorAllele != nil {
		a.Info["1KG_minor_allele"], a.Info["1KG_minor_allele_frequency"] = v.MinorAllele, v.Frequency
	}
	if v.Clinical != "" {
		a.Info["ClinVar_classification"] = v.Clinical
	}
	return a
}
