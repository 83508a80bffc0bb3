package variation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/scan"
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

var siteQueries = map[SiteKind]scan.Query{
	ShortSites: {Key: "variation_feature_id", More: "AND x.somatic = 0 AND x.display = 1",
		Select: `SELECT x.variation_feature_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand, x.variation_id,
		COALESCE(x.variation_name, ''), s.name, '', COALESCE(x.allele_string, ''), COALESCE(x.consequence_types, ''),
		COALESCE(x.clinical_significance, ''), x.minor_allele, x.minor_allele_freq
		FROM {variation_feature} x JOIN {source} s ON s.source_id = x.source_id WHERE `},
	StructuralSites: {Key: "structural_variation_feature_id",
		More: "AND x.somatic = 0 AND x.is_evidence = 0 AND f.structural_variation_id IS NULL",
		Select: `SELECT x.structural_variation_feature_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
		x.structural_variation_id, COALESCE(x.variation_name, ''), s.name, COALESCE(a.value, ''), '', '', '', NULL, NULL
		FROM {structural_variation_feature} x JOIN {source} s ON s.source_id = x.source_id
		LEFT JOIN {attrib} a ON a.attrib_id = x.class_attrib_id
		LEFT JOIN {failed_structural_variation} f ON f.structural_variation_id = x.structural_variation_id WHERE `},
}

// EachSites calls use with batches of the germline variants on a slice that passed Ensembl's checks. It omits probes.
// No query is open during a call.
func (r *Reader) EachSites(ctx context.Context, s assembly.Slice, kind SiteKind, use func([]*Site) error) error {
	if r.fromFile() {
		return r.file().eachSites(ctx, s, kind, use)
	}

	places, err := r.Assembly.Places(ctx, s, r.DB, string(kind)+"_feature")
	if err != nil {
		return err
	}
	for _, p := range places {
		read := func(scanRow func(...any) error) (v *Site, at scan.Position, keep bool, err error) {
			v = &Site{}
			var alleles, consequences string
			var frequency *string
			err = scanRow(&at.Key, &at.Start, &at.End, &v.Strand, &v.VariantID, &v.Name, &v.Source, &v.Class, &alleles,
				&consequences, &v.Clinical, &v.MinorAllele, &frequency)
			v.Located, keep = p.Carry(at.Start, at.End, v.Strand)
			v.ID, v.Start, v.Consequences, v.Frequency = at.Key, tidyStart(v.Start, v.End), split(consequences),
				number(frequency)
			list := strings.Split(tidyAlleles(alleles), "/")
			v.Reference, v.Alternatives = list[0], list[1:]
			return v, at, keep && v.Class != "probe", err
		}
		if err := scan.Rows(ctx, r.DB, p, siteQueries[kind], read, use); err != nil {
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

	shown := map[int64]bool{}
	err := r.DB.Each(ctx, `SELECT f.variation_feature_id FROM {variation} v
		JOIN {variation_feature} f ON f.variation_id = v.variation_id
		WHERE v.variation_id = ? AND v.display = 1 AND f.display = 1`, []any{k.ID}, func(scan func(...any) error) error {
		var id int64
		err := scan(&id)
		shown[id] = true
		return err
	})
	return slices.DeleteFunc(slices.Clone(k.Mappings), func(m Mapping) bool { return !shown[m.ID] }), err
}
