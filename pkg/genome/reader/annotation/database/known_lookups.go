package database

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/variantstore"
)

// lookups holds values from the variation database's small lookup tables.
type lookups struct {
	store *variantstore.Store

	failed                          string // SQL expression: the variant failed quality control
	phenotype, cited                string // evidence attribute IDs
	frequent                        []string
	clinVar                         int64            // source ID, or 0
	populations                     map[int64]string // names as in VEP caches
	somatic                         bool             // phenotype_feature has the DNA_type column
	risk, clinical, tier, oncogenic int64            // phenotype attribute type IDs
}

func readLookups(ctx context.Context, db *genomedb.Database) (*lookups, error) {
	store, err := variantstore.Of(ctx, db)
	if err != nil {
		return nil, err
	}

	l := &lookups{store: store, failed: "0", phenotype: "-", cited: "-", populations: map[int64]string{},
		somatic: db.HasColumn("phenotype_feature", "DNA_type")}
	if db.HasTable("failed_variation") {
		l.failed = "EXISTS (SELECT 1 FROM {failed_variation} y WHERE y.variation_id = x.variation_id)"
	}
	for _, read := range []struct {
		table, text string
		row         func(id int64, name string)
	}{
		{"attrib", "SELECT attrib_id, value FROM {attrib} WHERE value IN ('Phenotype_or_Disease', 'Cited', " +
			"'Frequency', '1000Genomes', 'gnomAD')", func(id int64, name string) {
			switch number := strconv.FormatInt(id, 10); name {
			case "Phenotype_or_Disease":
				l.phenotype = number
			case "Cited":
				l.cited = number
			default:
				l.frequent = append(l.frequent, number)
			}
		}},
		{"attrib_type", "SELECT attrib_type_id, code FROM {attrib_type} WHERE code IN ('risk_allele', " +
			"'clinvar_clin_sig', 'somatic_clin_sig', 'oncogenic_clin_sig')", func(id int64, name string) {
			*map[string]*int64{"risk_allele": &l.risk, "clinvar_clin_sig": &l.clinical, "somatic_clin_sig": &l.tier,
				"oncogenic_clin_sig": &l.oncogenic}[name] = id
		}},
		{"source", "SELECT source_id, name FROM {source} WHERE name = 'ClinVar'", func(id int64, _ string) {
			l.clinVar = id
		}},
		{"population", "SELECT population_id, COALESCE(name, '') FROM {population} WHERE name LIKE " +
			"'1000GENOMES:phase_3:%' OR name LIKE 'gnomAD%'", func(id int64, name string) {
			name = column(name)
			if name != "" {
				l.populations[id] = name
			}
		}},
	} {
		if !db.HasTable(read.table) {
			continue
		}
		err := db.Each(ctx, read.text, nil, func(scan func(...any) error) error {
			var id int64
			var name string
			err := scan(&id, &name)
			read.row(id, name)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return l, nil
}

// column returns a population's name in VEP caches, or "" if they omit it. For example, 1000GENOMES:phase_3:AFR is AFR,
// 1000GENOMES:phase_3:ALL is AF, and gnomADe:afr is gnomADe_AFR.
func column(population string) string {
	project, name, _ := strings.Cut(strings.TrimPrefix(population, "1000GENOMES:"), ":")
	name = strings.ToUpper(name)
	switch {
	case project != "phase_3" && name == "ALL":
		return project
	case project != "phase_3":
		return project + "_" + name
	case name == "ALL":
		return "AF"
	case slices.Contains([]string{"AFR", "AMR", "EAS", "EUR", "SAS"}, name):
		return name
	}
	return ""
}
