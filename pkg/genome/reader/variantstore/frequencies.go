package variantstore

import (
	"context"
	"database/sql"
)

// FrequencyTable stands beside allele. It holds the rows that have a population and a frequency.
const FrequencyTable = "allele_frequency_blocks"

// Frequency is the frequency of an allele in a population.
type Frequency struct {
	Population int64 // population_id
	AlleleCode int64 // allele_code_id
	Value      float64
}

// The numbers of a frequency.
const (
	alleleVariantID = iota
	allelePopulation
	alleleCode
	alleleDigits
	alleleDecimals
	alleleNumbers
)

var (
	frequencyLayout = layout{numbers: alleleNumbers, blockRows: 512}
	// sortingLayout is frequencyLayout with allele_id after the population. That ID decides the order and is not stored.
	sortingLayout = layout{numbers: alleleNumbers + 1, sortedBy: 3}
)

// Frequencies reads the allele frequencies of one database. It is safe for concurrent use.
type Frequencies struct{ byVariant tree }

// OfVariant calls each for the frequencies of a variant. They are sorted by population and allele_id.
func (store *Frequencies) OfVariant(ctx context.Context, variantID int64, each func(Frequency) error) error {
	return store.byVariant.search(ctx, variantID, variantID, func(leaf *block, row int) error {
		n := leaf.numbers
		value := unpackFloat(n[alleleDigits].at(row), n[alleleDecimals].at(row))

		return each(Frequency{Population: n[allelePopulation].at(row), AlleleCode: n[alleleCode].at(row),
			Value: value.Float64})
	})
}

// FrequencyWriter writes [FrequencyTable] from frequencies in any order.
type FrequencyWriter struct{ rows *sortedRows }

// NewFrequencyWriter returns an empty FrequencyWriter. The caller closes it.
func NewFrequencyWriter(newSorter NewSorter) *FrequencyWriter {
	return &FrequencyWriter{newSortedRows(sortingLayout, newSorter())}
}

// Add adds a row of allele.
func (w *FrequencyWriter) Add(alleleID, variantID int64, f Frequency) error {
	digits, decimals := packFloat(sql.NullFloat64{Float64: f.Value, Valid: true})
	return w.rows.add(row{numbers: []int64{variantID, f.Population, alleleID, f.AlleleCode, digits, decimals}})
}

// Finish writes the table.
func (w *FrequencyWriter) Finish(ctx context.Context, output Output) error {
	return w.rows.writeTable(ctx, output, frequencyLayout, func(tree *treeWriter, r row) error {
		copy(r.numbers[alleleCode:], r.numbers[alleleCode+1:]) // overwrites allele_id
		return tree.add(r)
	})
}

// Close frees the sorter.
func (w *FrequencyWriter) Close() error { return w.rows.sorter.Close() }
