package load

import (
	"database/sql"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/reader/variantstore"
)

// columnFinder finds the positions of a table's columns.
type columnFinder struct {
	table   *mysqldump.Table
	missing bool // a column was not found, or has another type
}

func (c *columnFinder) find(name string, accepted ...mysqldump.Affinity) int {
	position := slices.IndexFunc(c.table.Columns, func(column mysqldump.Column) bool {
		return strings.EqualFold(column.Name, name) && slices.Contains(accepted, column.Affinity())
	})
	if position < 0 {
		c.missing = true
	}
	return position
}

func (c *columnFinder) primaryKey(name string) int {
	if !strings.EqualFold(rowidColumn(c.table), name) {
		c.missing = true
	}
	return c.find(name, mysqldump.Integer)
}

// detailColumns holds the positions of the columns of [variantstore.Details].
type detailColumns struct{ name, source, class, somatic, display, minorAllele, frequency, clinical, evidence int }

func findDetails(c *columnFinder, nameColumn string) detailColumns {
	return detailColumns{
		name:        c.find(nameColumn, mysqldump.Text),
		source:      c.find("source_id", mysqldump.Integer),
		class:       c.find("class_attrib_id", mysqldump.Integer),
		somatic:     c.find("somatic", mysqldump.Integer),
		display:     c.find("display", mysqldump.Integer),
		minorAllele: c.find("minor_allele", mysqldump.Text),
		frequency:   c.find("minor_allele_freq", mysqldump.Real),
		clinical:    c.find("clinical_significance", mysqldump.Text),
		evidence:    c.find("evidence_attribs", mysqldump.Text),
	}
}

func (c *detailColumns) read(row []mysqldump.Value) variantstore.Details {
	return variantstore.Details{
		Name:           string(row[c.name].Data),
		Source:         row[c.source].Int,
		Class:          row[c.class].Int,
		Somatic:        row[c.somatic].Int != 0,
		Displayed:      row[c.display].Int == 1,
		MinorAllele:    nullableText(row[c.minorAllele]),
		MinorFrequency: nullableFloat(row[c.frequency]),
		Clinical:       string(row[c.clinical].Data),
		Evidence:       string(row[c.evidence].Data),
	}
}

// featureColumns holds the positions of the columns of [variantstore.Feature].
type featureColumns struct {
	variant, sequence, start, end, strand, alleles, ancestral, consequences, sets int

	details detailColumns
}

func findFeatureColumns(c *columnFinder) featureColumns {
	return featureColumns{
		variant:      c.find("variation_id", mysqldump.Integer),
		sequence:     c.find("seq_region_id", mysqldump.Integer),
		start:        c.find("seq_region_start", mysqldump.Integer),
		end:          c.find("seq_region_end", mysqldump.Integer),
		strand:       c.find("seq_region_strand", mysqldump.Integer),
		alleles:      c.find("allele_string", mysqldump.Text),
		ancestral:    c.find("ancestral_allele", mysqldump.Text),
		consequences: c.find("consequence_types", mysqldump.Text),
		sets:         c.find("variation_set_id", mysqldump.Text),
		details:      findDetails(c, "variation_name"),
	}
}

func (c *featureColumns) read(id int64, row []mysqldump.Value) variantstore.Feature {
	return variantstore.Feature{
		ID:           id,
		VariantID:    row[c.variant].Int,
		Sequence:     row[c.sequence].Int,
		Start:        row[c.start].Int,
		End:          row[c.end].Int,
		Strand:       int(row[c.strand].Int),
		Alleles:      string(row[c.alleles].Data),
		Ancestral:    nullableText(row[c.ancestral]),
		Consequences: string(row[c.consequences].Data),
		Sets:         string(row[c.sets].Data),
		Details:      c.details.read(row),
	}
}

func nullableText(v mysqldump.Value) sql.NullString {
	return sql.NullString{String: string(v.Data), Valid: v.Kind != mysqldump.IsNull}
}

func nullableInt(v mysqldump.Value) sql.NullInt64 {
	return sql.NullInt64{Int64: v.Int, Valid: v.Kind != mysqldump.IsNull}
}

func nullableFloat(v mysqldump.Value) sql.NullFloat64 {
	if v.Kind == mysqldump.IsInt {
		return sql.NullFloat64{Float64: float64(v.Int), Valid: true}
	}
	return sql.NullFloat64{Float64: v.Float, Valid: v.Kind != mysqldump.IsNull}
}
