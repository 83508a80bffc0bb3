package ga4gh

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// releaseID returns the ID of the databases' feature set, variant set and annotation set, like Ensembl.115.GRCh38.
func releaseID(core *genomedb.Database) string {
	return databaseID + "." + core.ReleaseName() + "." + core.MetaFirst("assembly.default")
}

func namesRelease(core *genomedb.Database, id string) bool {
	return id == databaseID || id == releaseID(core)
}

// info holds the free-form attributes of a GA4GH record.
type info map[string][]any

// addMeta adds the last value of each key that a database's meta table has.
func (to info) addMeta(db *genomedb.Database, keys ...string) {
	for _, key := range keys {
		if values := db.Meta(key); len(values) > 0 {
			to[key] = []any{values[len(values)-1]}
		}
	}
}

func geneBuildInfo(core *genomedb.Database) info {
	out := info{}
	out.addMeta(core, "assembly.name", "assembly.accession", "assembly.long_name", "gencode.version",
		"genebuild.last_geneset_update", "genebuild.havana_datafreeze_date")
	return out
}

type gaFeatureSet struct {
	ID             string `json:"id"`
	Name           string `json:"name"`
	DatasetID      string `json:"datasetId"`
	ReferenceSetID string `json:"referenceSetId"`
	SourceURI      string `json:"sourceURI"`
	Info           info   `json:"info"`
}

type gaFeatureSetPage struct {
	Sets []gaFeatureSet `json:"featureSets"`
	Next *string        `json:"nextPageToken"`
}

// featureSet returns the only feature set. id is the ID of the set or of its dataset.
func featureSet(c ensembl.Call, id string) (gaFeatureSet, error) {
	core, err := humanDatabase(c, "core")
	if err != nil {
		return gaFeatureSet{}, err
	}
	if !strings.Contains(id, databaseID) {
		return gaFeatureSet{}, ensembl.BadRequest("There is no feature set for the ID %q. Use the ID %s", id, databaseID)
	}
	return gaFeatureSet{ID: releaseID(core), Name: "Ensembl_genebuild_" + core.MetaFirst("genebuild.id"),
		DatasetID: databaseID, ReferenceSetID: core.MetaFirst("assembly.name"), Info: geneBuildInfo(core)}, nil
}

func getFeatureSet(_ context.Context, r *request) (any, error) { return featureSet(r.Call, r.id) }

// parentSet returns the required field of a search for feature sets or annotation sets.
func parentSet(r *request, field string) (string, error) {
	if !r.body.Has(field) {
		r.body.Fail(" Cannot find a %q key in your request", field)
	}
	id := r.body.Text(field)
	return id, r.body.Err
}

func searchFeatureSets(_ context.Context, r *request) (any, error) {
	id, err := parentSet(r, "datasetId")
	if err != nil {
		return nil, err
	}
	set, err := featureSet(r.Call, id)
	return gaFeatureSetPage{Sets: []gaFeatureSet{set}}, err
}

type gaAnnotationSet struct {
	ID           string     `json:"id"`
	Name         string     `json:"name"`
	VariantSetID string     `json:"variantSetId"`
	Analysis     gaAnalysis `json:"analysis"`
}

type gaAnalysis struct {
	ID          string   `json:"id"`
	Name        string   `json:"name"`
	Description *string  `json:"description"`
	Type        string   `json:"type"`
	Software    []string `json:"software"`
	Created     *string  `json:"createDateTime"`
	Updated     *string  `json:"updated"`
	Info        info     `json:"info"`
}

type gaAnnotationSets struct {
	Sets []gaAnnotationSet `json:"variantAnnotationSets"`
}

type gaAnnotationSetPage struct {
	gaAnnotationSets
	Next *string `json:"nextPageToken"`
}

// annotationSets returns the only annotation set if id names it, and otherwise an empty list.
func annotationSets(ctx context.Context, r *request, id string) ([]gaAnnotationSet, error) {
	core, variants, err := r.databases(ctx)
	if err != nil || !namesRelease(core.DB, id) {
		return []gaAnnotationSet{}, err
	}
	versions := geneBuildInfo(core.DB)
	versions.addMeta(core.DB, "genebuild.id")
	versions.addMeta(variants.DB, "polyphen_version", "sift_version", "sift_protein_db", "1000genomes_version")
	for _, source := range []string{"dbSNP", "ClinVar"} {
		version, err := variants.SourceVersion(ctx, source)
		if err != nil {
			return nil, err
		}
		if version != nil {
			versions[source+"_version"] = []any{version}
		}
	}
	id = releaseID(core.DB)
	return []gaAnnotationSet{{id, id, id, gaAnalysis{ID: variants.DB.MetaFirst("schema_version"), Name: databaseID,
		Type: "variant annotation", Software: []string{"VEP"},
		Created: optional.NonZero(variants.DB.MetaFirst("tv.timestamp")), Info: versions}}}, nil
}

func getAnnotationSet(ctx context.Context, r *request) (any, error) {
	list, err := annotationSets(ctx, r, r.id)
	if len(list) == 0 {
		return gaAnnotationSets{list}, err // the Perl server returns this instead of a 404
	}
	return list[0], err
}

func searchAnnotationSets(ctx context.Context, r *request) (any, error) {
	id, err := parentSet(r, "variantSetId")
	if err != nil {
		return nil, err
	}
	list, err := annotationSets(ctx, r, id)
	return gaAnnotationSetPage{gaAnnotationSets{list}, nil}, err
}
