package database

import (
	"context"
	"database/sql"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variantstore"
	"mirrornet/pkg/util/lists"
)

// groupByID returns the variants that wanted selects, by primary key.
func groupByID(all []variant, wanted func(*variant) bool) (byID map[int64][]*annotation.Known, ids []int64) {
	for i := range all {
		v := &all[i]
		if !wanted(v) {
			continue
		}

		if byID == nil {
			byID = map[int64][]*annotation.Known{}
		}
		byID[v.id] = append(byID[v.id], &v.Known)
		ids = append(ids, v.id)
	}

	return byID, lists.SortedSet(ids)
}

// addEvidence queries further tables for the few variants whose flags point to them.
func (s *shared) addEvidence(ctx context.Context, l *lookups, on *assembly.Sequence, all []variant) error {
	if err := s.publications(ctx, all); err != nil {
		return err
	}
	if err := s.frequencies(ctx, l, all); err != nil {
		return err
	}
	return s.clinical(ctx, l, on, all)
}

// publications adds the PubMed IDs of citing publications.
func (s *shared) publications(ctx context.Context, all []variant) error {
	byID, ids := groupByID(all, func(v *variant) bool { return v.cited })
	if len(ids) == 0 || !s.known.HasTable("variation_citation") {
		return nil
	}
	return genomedb.EachOf(ctx, s.known,
		`SELECT c.variation_id, p.pmid FROM {variation_citation} c JOIN {publication} p ON p.publication_id = c.publication_id
		WHERE p.pmid IS NOT NULL AND c.variation_id IN (%s) ORDER BY c.variation_id, p.pmid`, nil, ids,
		func(scan func(...any) error) error {
			var id, number int64
			err := scan(&id, &number)
			for _, k := range byID[id] {
				k.PubMed = append(k.PubMed, strconv.FormatInt(number, 10))
			}
			return err
		})
}

// frequencies adds allele frequencies for the populations that VEP caches include.
func (s *shared) frequencies(ctx context.Context, l *lookups, all []variant) error {
	if l.store.Frequencies == nil {
		return s.selectFrequencies(ctx, l, all)
	}

	for i := range all {
		v := &all[i]
		if !v.hasFrequency {
			continue
		}

		err := l.store.Frequencies.OfVariant(ctx, v.id, func(found variantstore.Frequency) error {
			return s.addFrequency(ctx, l, &v.Known, found)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// selectFrequencies is frequencies with SQL.
func (s *shared) selectFrequencies(ctx context.Context, l *lookups, all []variant) error {
	byID, ids := groupByID(all, func(v *variant) bool { return v.hasFrequency })
	if len(ids) == 0 || !s.known.HasTable("allele") {
		return nil
	}

	type row struct {
		variant int64
		variantstore.Frequency
	}
	var rows []row // no query is open while alleles are looked up
	err := genomedb.EachOf(ctx, s.known, `SELECT variation_id, population_id, allele_code_id, frequency FROM {allele}
		WHERE frequency IS NOT NULL AND population_id IS NOT NULL AND variation_id IN (%s)
		ORDER BY variation_id, population_id, allele_id`, nil, ids, func(scan func(...any) error) error {
		var r row
		err := scan(&r.variant, &r.Population, &r.AlleleCode, &r.Value)
		rows = append(rows, r)
		return err
	})
	if err != nil {
		return err
	}

	for _, r := range rows {
		for _, k := range byID[r.variant] {
			if err := s.addFrequency(ctx, l, k, r.Frequency); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *shared) addFrequency(ctx context.Context, l *lookups, k *annotation.Known, row variantstore.Frequency) error {
	population := l.populations[row.Population]
	if population == "" {
		return nil
	}

	allele, err := s.alleleOf(ctx, alleleCode(row.AlleleCode))
	if allele.Valid {
		k.Frequencies = append(k.Frequencies,
			annotation.Frequency{Population: population, Allele: allele.String, Frequency: row.Value})
	}
	return err
}

// alleleCode is an allele_code_id, and the cache key of alleleOf.
type alleleCode int64

// alleleOf returns the allele that has a code. An unknown code gives NULL.
func (s *shared) alleleOf(ctx context.Context, code alleleCode) (sql.NullString, error) {
	const query = "SELECT allele FROM {allele_code} WHERE allele_code_id = ?"

	return genomedb.Cached(ctx, s.known, code, func(ctx context.Context) (allele sql.NullString, size int64, err error) {
		err = s.known.Each(ctx, query, []any{int64(code)}, func(scan func(...any) error) error { return scan(&allele) })
		return allele, int64(len(allele.String)), err
	})
}

// assertion is a ClinVar assertion about a variant and a phenotype.
type assertion struct {
	effect.Range
	name, phenotype  string // the variant's name
	somatic          bool
	risk, clinical   string
	tiers, oncogenic string
}

// clinical adds ClinVar's per-allele and somatic classifications. It looks for them where a variant has a phenotype or
// a clinical significance.
func (s *shared) clinical(ctx context.Context, l *lookups, on *assembly.Sequence, all []variant) error {
	var flagged []effect.Range
	for i := range all {
		if all[i].Phenotype || all[i].ClinicalSignificance != nil {
			flagged = append(flagged, all[i].Range)
		}
	}
	if l.clinVar == 0 || len(flagged) == 0 {
		return nil
	}

	claimsAt := map[effect.Range][]*assertion{}
	var starts []int64
	for _, at := range flagged {
		claimsAt[at] = nil
		starts = append(starts, int64(at.Start))
	}
	slices.Sort(starts)

	claims, err := s.loadAssertions(ctx, l, on, slices.Compact(starts))
	if err != nil {
		return err
	}
	for _, c := range claims {
		earlier, isFlagged := claimsAt[c.Range]
		if isFlagged {
			claimsAt[c.Range] = append(earlier, c)
		}
	}

	for i := range all {
		classify(&all[i].Known, claimsAt[all[i].Range])
	}
	return nil
}

// classify sets the classifications of k from the claims about its interval.
func classify(k *annotation.Known, claims []*assertion) {
	var alleles, impact []string
	for _, c := range claims {
		if !c.somatic && c.name == k.Name && c.clinical != "" {
			alleles = append(alleles, c.risk+":"+strings.ReplaceAll(c.clinical, " ", "_"))
		}
		if c.somatic && c.tiers != "" {
			impact = append(impact, c.phenotype+"("+strings.ReplaceAll(c.tiers, ",", ";")+")")
		}
		if c.somatic && c.oncogenic != "" {
			impact = append(impact, c.phenotype+"(oncogenicity:"+c.oncogenic+")")
		}
	}

	k.ClinicalByAllele = strings.Join(lists.SortedSet(alleles), ";")
	k.ClinicalImpact = strings.Join(impact, ";")
}

// loadAssertions loads the ClinVar assertions that begin at one of the sorted starts. They are sorted by position.
func (s *shared) loadAssertions(ctx context.Context, l *lookups, on *assembly.Sequence,
	starts []int64) (list []*assertion, err error) {
	somatic := "0"
	if l.somatic {
		somatic = "CASE WHEN x.DNA_type = 'Somatic' THEN 1 ELSE 0 END"
	}

	last := int64(0)
	err = genomedb.EachOf(ctx, s.known, `SELECT x.phenotype_feature_id, x.object_id, x.seq_region_start,
		x.seq_region_end, `+somatic+`,
		COALESCE(p.description, ''), a.attrib_type_id, a.value FROM {phenotype_feature} x
		JOIN {phenotype} p ON p.phenotype_id = x.phenotype_id
		JOIN {phenotype_feature_attrib} a ON a.phenotype_feature_id = x.phenotype_feature_id
		WHERE x.source_id = ? AND x.is_significant = 1 AND a.attrib_type_id IN (?, ?, ?, ?)
		AND x.seq_region_id = ? AND x.seq_region_start IN (%s)
		ORDER BY x.seq_region_start, x.seq_region_end, x.phenotype_feature_id`,
		[]any{l.clinVar, l.risk, l.clinical, l.tier, l.oncogenic, on.ID}, starts,
		func(scan func(...any) error) error {
			var id, kind int64
			var value string
			c := &assertion{}
			if err := scan(&id, &c.name, &c.Start, &c.End, &c.somatic, &c.phenotype, &kind, &value); err != nil {
				return err
			}

			if id == last {
				c = list[len(list)-1]
			} else {
				last, list = id, append(list, c)
			}

			switch kind {
			case l.risk:
				c.risk = value
			case l.clinical:
				c.clinical = value
			case l.tier:
				c.tiers = value
			case l.oncogenic:
				c.oncogenic = value
			}
			return nil
		})

	return list, err
}
