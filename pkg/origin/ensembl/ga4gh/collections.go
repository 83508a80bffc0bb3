package ga4gh

import (
	"cmp"
	"context"
	"crypto/md5"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// published returns the collections that are variant sets, in numeric order of ID. A collection without a source name
// belongs to no dataset, and these endpoints omit it.
func published(c ensembl.Call) vcf.Collections {
	list := slices.DeleteFunc(slices.Clone(c.VariantFiles), func(c *vcf.Collection) bool { return c.SourceName == "" })
	slices.SortFunc(list, func(a, b *vcf.Collection) int {
		return cmp.Or(cmp.Compare(len(a.ID), len(b.ID)), cmp.Compare(a.ID, b.ID))
	})
	return list
}

type gaDataset struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	Description string `json:"description"`
}

type gaDatasetPage struct {
	Datasets []gaDataset `json:"datasets"`
	Next     *string     `json:"nextPageToken"`
}

func datasetID(c *vcf.Collection) string { return fmt.Sprintf("%x", md5.Sum([]byte(c.SourceName))) }

func datasets(c ensembl.Call) []gaDataset {
	list := []gaDataset{{databaseID, databaseID, "Ensembl annotation"}}
	for _, c := range published(c) {
		list = append(list, gaDataset{datasetID(c), c.SourceName, c.SourceName + " genotypes"})
	}
	slices.SortFunc(list, func(a, b gaDataset) int { return cmp.Compare(a.ID, b.ID) })
	return slices.Compact(list)
}

func searchDatasets(_ context.Context, r *request) (any, error) {
	list, next := pageByID(&r.body, 100, datasets(r.Call), func(d gaDataset) string { return d.ID })
	if len(list) == 0 {
		r.body.Fail(`The page has no datasets. Set "pageSize" to at least 1 and "pageToken" to a nextPageToken or null`)
	}
	return gaDatasetPage{list, next}, r.body.Err
}

func getDataset(_ context.Context, r *request) (any, error) {
	for _, d := range datasets(r.Call) {
		if d.ID == r.id {
			return d, nil
		}
	}
	return nil, r.notFound("dataset")
}

type gaVariantSet struct {
	ID             string           `json:"id"`
	Name           string           `json:"name"`
	DatasetID      string           `json:"datasetId"`
	ReferenceSetID string           `json:"referenceSetId"`
	Metadata       []map[string]any `json:"metadata"` // the INFO and FORMAT lines of the VCF header
}

type gaVariantSetPage struct {
	Sets []gaVariantSet `json:"variantSets"`
	Next *string        `json:"nextPageToken"`
}

func newVariantSet(c *vcf.Collection) gaVariantSet {
	set := gaVariantSet{c.ID, c.SourceName + ":" + c.Assembly, datasetID(c), c.Assembly, []map[string]any{}}
	for _, key := range []string{"INFO", "FORMAT"} {
		for _, line := range c.Meta {
			if line.Key != key {
				continue
			}
			entry := map[string]any{"key": key, "info": struct{}{}}
			for name, value := range line.Fields {
				entry[strings.ToLower(name)] = value
			}
			set.Metadata = append(set.Metadata, entry)
		}
	}
	return set
}

func searchVariantSets(_ context.Context, r *request) (any, error) {
	r.body.Require("datasetId")
	dataset := r.body.Text("datasetId")
	all := slices.DeleteFunc(published(r.Call), func(c *vcf.Collection) bool { return !matches(dataset, datasetID(c)) })
	list, next := pageByID(&r.body, 10, all, func(c *vcf.Collection) string { return c.ID })
	page := gaVariantSetPage{[]gaVariantSet{}, next}
	for _, c := range list {
		page.Sets = append(page.Sets, newVariantSet(c))
	}
	return page, r.body.Err
}

func getVariantSet(_ context.Context, r *request) (any, error) {
	if c := published(r.Call).ByID(r.id); c != nil {
		return newVariantSet(c), nil
	}
	if core, ok := r.Genome.Owned(human, "core"); ok && r.id == releaseID(core) {
		return gaVariantSet{r.id, r.id, databaseID, core.MetaFirst("assembly.default"), []map[string]any{}}, nil
	}
	return nil, r.notFound("variantSet")
}

type gaCallSet struct {
	ID            string              `json:"id"`
	Name          string              `json:"name"`
	SampleID      string              `json:"sampleId"`
	VariantSetIDs []string            `json:"variantSetIds"`
	Created       *int64              `json:"created"`
	Updated       *int64              `json:"updated"`
	Info          map[string][]string `json:"info"`
}

type gaCallSetPage struct {
	Sets []gaCallSet `json:"callSets"`
	Next *int64      `json:"nextPageToken"`
}

func newCallSet(c *vcf.Collection, sample string) gaCallSet {
	return gaCallSet{c.ID + ":" + sample, sample, sample, []string{c.ID},
		optional.NonZero(c.Created), optional.NonZero(c.Updated),
		map[string][]string{"assembly_version": {c.Assembly}, "variantSetName": {c.SourceName}}}
}

func searchCallSets(_ context.Context, r *request) (any, error) {
	r.body.Require("variantSetId")
	id := r.body.Text("variantSetId")
	name := r.body.Text("name")
	p := newPager(&r.body, 10)

	c := published(r.Call).ByID(id)
	if c == nil {
		return nil, cmp.Or[error](r.body.Err, ensembl.NotFound(" VariantSet %s not found ", id))
	}

	list := []gaCallSet{}
	for i, sample := range c.Samples {
		if p.admits(int64(i)) && strings.Contains(sample, name) {
			list = append(list, newCallSet(c, sample))
			p.room--
		}
	}
	return gaCallSetPage{list, p.next}, r.body.Err
}

func getCallSet(_ context.Context, r *request) (any, error) {
	for _, c := range published(r.Call) {
		if sample, ok := strings.CutPrefix(r.id, c.ID+":"); ok && slices.Contains(c.Samples, sample) {
			return newCallSet(c, sample), nil
		}
	}
	return nil, r.notFound("callSet")
}
