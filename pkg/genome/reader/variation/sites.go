package variation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
)

// Site is a location of a short or structural variant. Unlike [Variant], it has the keys to the variant's other tables.
type Site struct {
	assembly.Located
	ID, VariantID int64 // of the feature and of its variant
	Name, Source  string
	Class         string // Sequence Ontology term; only for a structural variant

	// The remaining fields are only for a short variant.
	Reference    string
	Alternatives []string
	Consequences []string
	Clinical     string // comma-separated
	MinorAllele  *string
	Frequency    *float64
}

// SiteKind selects short or structural variants. Its value is the name of their table.
type SiteKind string

// The kinds of sites.
const (
	ShortSites      SiteKind = "variation"
	StructuralSites SiteKind = "structural_variation"
)

var structuralSites = scan.Query{
	Key:  "structural_variation_feature_id",
	More: "AND x.somatic = 0 AND x.is_evidence = 0 AND f.structural_variation_id IS NULL",
	Select: `SELECT x.structural_variation_feature_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
		x.structural_variation_id, COALESCE(x.variation_name, ''), s.name, COALESCE(a.value, '')
		FROM {structural_variation_feature} x JOIN {source} s ON s.source_id = x.source_id
		LEFT JOIN {attrib} a ON a.attrib_id = x.class_attrib_id
		LEFT JOIN {failed_structural_variation} f ON f.structural_variation_id = x.structural_variation_id WHERE `,
}

// sitesPerBatch limits a batch of short variants in EachSites.
const sitesPerBatch = 512

// EachSites calls use with batches of the germline variants on a slice that passed Ensembl's checks. It omits probes.
// No query is open during a call.
func (r *Reader) EachSites(ctx context.Context, s assembly.Slice, kind SiteKind, use func([]*Site) error) error {
	if r.fromFile() {
		return r.file().eachSites(ctx, s, kind, use)
	}

	if kind == ShortSites {
		return r.eachShortSites(ctx, s, use)
	}
	return r.eachStructuralSites(ctx, s, use)
}

// inBatches passes to use the sites that search adds, at most size at once.
func inBatches(size int, use func([]*Site) error, search func(add func(*Site) error) error) error {
	var batch []*Site

	err := search(func(site *Site) error {
		batch = append(batch, site)
		if len(batch) < size {
			return nil
		}

		full := batch
		batch = nil
		return use(full)
	})

	if err != nil || len(batch) == 0 {
		return err
	}
	return use(batch)
}

func (r *Reader) eachShortSites(ctx context.Context, s assembly.Slice, use func([]*Site) error) error {
	return inBatches(sitesPerBatch, use, func(add func(*Site) error) error {
		return r.eachFeature(ctx, s, false, func(f *locatedFeature) error {
			if !f.Displayed {
				return nil
			}
			return add(shortSite(f))
		})
	})
}

func shortSite(f *locatedFeature) *Site {
	alleles := strings.Split(withoutEmptyAlleles(f.Alleles), "/")

	return &Site{Located: f.at, ID: f.ID, VariantID: f.VariantID, Name: f.Name, Source: f.source,
		Reference: alleles[0], Alternatives: alleles[1:], Consequences: sqltext.Split(f.Consequences), Clinical: f.Clinical,
		MinorAllele: optional(f.MinorAllele.String, f.MinorAllele.Valid),
		Frequency:   optional(f.MinorFrequency.Float64, f.MinorFrequency.Valid)}
}

func (r *Reader) eachStructuralSites(ctx context.Context, s assembly.Slice, use func([]*Site) error) error {
	places, err := r.Assembly.Places(ctx, s, r.DB, "structural_variation_feature")
	if err != nil {
		return err
	}

	for _, p := range places {
		read := func(scanRow func(...any) error) (v *Site, at scan.Position, keep bool, err error) {
			v = &Site{Alternatives: []string{}}
			err = scanRow(&at.Key, &at.Start, &at.End, &v.Strand, &v.VariantID, &v.Name, &v.Source, &v.Class)

			v.Located, keep = p.Carry(at.Start, at.End, v.Strand)
			v.ID, v.Start = at.Key, correctedStart(v.Start, v.End)
			return v, at, keep && v.Class != "probe", err
		}
		if err := scan.Rows(ctx, r.DB, p, structuralSites, read, use); err != nil {
			return err
		}
	}
	return nil
}

// Displayed returns the locations of a variant that Ensembl displays. Most variants that failed its checks have none.
func (r *Reader) Displayed(ctx context.Context, k *Known) ([]Mapping, error) {
	if r.fromFile() && len(k.Failed) == 0 {
		return slices.Clone(k.Mappings), nil
	}

	variants, err := r.variantsWithIDs(ctx, []int64{k.ID})
	if err != nil {
		return nil, err
	}
	features, err := r.featuresOf(ctx, []int64{k.ID})
	if err != nil {
		return nil, err
	}

	shown := map[int64]bool{}
	for _, f := range features {
		shown[f.ID] = f.Displayed && len(variants) > 0 && variants[0].Displayed
	}
	return slices.DeleteFunc(slices.Clone(k.Mappings), func(m Mapping) bool { return !shown[m.ID] }), nil
}
