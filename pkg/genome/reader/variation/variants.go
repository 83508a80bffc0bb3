package variation

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
	"mirrornet/pkg/util/lists"
)

// Variant is a variant at one location.
type Variant struct {
	ID int64
	assembly.Located
	Name, Source string
	Alleles      string // slash-separated, reference allele first
	Consequence  string // the most severe
	Clinical     []string
	// Frequency is the minor allele frequency, or nil if unknown.
	Frequency *float64
}

// Filter narrows a search for variants.
type Filter struct {
	Somatic bool // selects somatic instead of germline variants
	Terms   Terms
	Set     *Set // nil: any
}

// Variants collects the results of EachVariant.
func (r *Reader) Variants(ctx context.Context, s assembly.Slice, f Filter) (list []*Variant, err error) {
	err = r.EachVariant(ctx, s, f, func(v *Variant) error {
		list = append(list, v)
		return nil
	})
	return list, err
}

// EachVariant calls each for every variant on a slice. No query is open during a call. Variants that failed
// Ensembl's checks are omitted unless the filter names their set. As on the reference server, strands are
// relative to the sequence, not to the slice.
func (r *Reader) EachVariant(ctx context.Context, s assembly.Slice, f Filter, each func(*Variant) error) error {
	if r.fromFile() {
		return r.file().eachVariant(ctx, s, f, each)
	}

	// The reference server includes failed variants if the set's name contains "fail" and no terms are given.
	withFailed := f.Set != nil && f.Terms == nil && strings.Contains(f.Set.Name, "fail")
	severest := map[string]string{} // many variants have the same consequences

	return r.eachFeature(ctx, s, f.Somatic, func(found *locatedFeature) error {
		shown := found.Displayed || withFailed
		inSet := f.Set == nil || listed(found.Sets, f.Set.ID)
		if !shown || !inSet || !f.Terms.has(found.Consequences) {
			return nil
		}

		consequence, known := severest[found.Consequences]
		if !known {
			consequence = MostSevere(found.Consequences)
			severest[found.Consequences] = consequence
		}

		v := &Variant{ID: found.ID, Located: found.at, Name: found.Name, Source: found.source,
			Alleles: withoutEmptyAlleles(found.Alleles), Consequence: consequence, Clinical: sqltext.Split(found.Clinical),
			Frequency: optional(found.MinorFrequency.Float64, found.MinorFrequency.Valid)}
		if !s.Forward() {
			v.Strand = -v.Strand
		}
		return each(v)
	})
}

// listed reports whether a comma-separated list contains id.
func listed(list string, id int64) bool {
	want := strconv.FormatInt(id, 10)
	for n := range strings.SplitSeq(list, ",") {
		if n == want {
			return true
		}
	}
	return false
}

// number parses a single-precision column from its decimal text, because drivers convert such columns
// differently.
func number(s *string) *float64 {
	if s == nil {
		return nil
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(*s), 64)
	if err != nil {
		return nil
	}
	return &x
}

// AlleleList returns the alleles as a slice.
func (v *Variant) AlleleList() []string {
	if v.Alleles == "" {
		return nil
	}
	return strings.Split(strings.TrimRight(v.Alleles, "/"), "/")
}

// Structural is a structural variant at one location.
type Structural struct {
	assembly.Located
	Name string
}

// Structural collects the results of EachStructural.
func (r *Reader) Structural(ctx context.Context, s assembly.Slice, somatic bool) (list []*Structural, err error) {
	err = r.EachStructural(ctx, s, somatic, func(v *Structural) error {
		list = append(list, v)
		return nil
	})
	return list, err
}

// EachStructural calls each for every structural variant on a slice. No query is open during a call. Supporting
// evidence and variants that failed Ensembl's checks are omitted. Probes are included only if somatic is true.
func (r *Reader) EachStructural(ctx context.Context, s assembly.Slice, somatic bool,
	each func(*Structural) error) error {
	if r.fromFile() && !somatic {
		return r.file().eachStructural(ctx, s, each)
	}

	places, err := r.Assembly.Places(ctx, s, r.DB, "structural_variation_feature")
	if err != nil {
		return err
	}
	probe, is := int64(0), 1
	if !somatic {
		is = 0
		if probe, err = r.attribute(ctx, "SO_term", "probe"); err != nil {
			return err
		}
	}
	q := scan.Query{Select: `SELECT x.structural_variation_feature_id, x.seq_region_start, x.seq_region_end,
		x.seq_region_strand,
		COALESCE(x.variation_name, ''), x.class_attrib_id
		FROM {structural_variation_feature} x JOIN {source} s ON s.source_id = x.source_id
		LEFT JOIN {failed_structural_variation} f ON f.structural_variation_id = x.structural_variation_id WHERE `,
		Key:  "structural_variation_feature_id",
		More: "AND x.somatic = ? AND x.is_evidence = 0 AND f.structural_variation_id IS NULL", Args: []any{is}}
	for _, p := range places {
		err := scan.Rows(ctx, r.DB, p, q, func(scanRow func(...any) error) (v *Structural, at scan.Position, keep bool,
			err error) {
			v = &Structural{}
			var class int64
			var strand int
			if err := scanRow(&at.Key, &at.Start, &at.End, &strand, &v.Name, &class); err != nil {
				return nil, at, false, err
			}
			v.Located, keep = p.Carry(at.Start, at.End, strand)
			return v, at, keep && (probe == 0 || class != probe), nil
		}, func(batch []*Structural) error { return lists.Each(batch, each) })
		if err != nil {
			return err
		}
	}
	return nil
}
