package load

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
)

// Estimate returns the disk space that [Run] needs. It reads the schemas and the start of large local files. It fetches
// no table, and does not touch c.DB.
func Estimate(ctx context.Context, c Config) (Disk, error) {
	disk, err := estimate(ctx, c)
	if err != nil {
		return Disk{}, fmt.Errorf("load: %w", err)
	}
	return disk, nil
}

func estimate(ctx context.Context, c Config) (Disk, error) {
	want, err := newSelection(c)
	if err != nil {
		return Disk{}, err
	}
	if err := checkTarget(c.DB); err != nil {
		return Disk{}, err
	}

	l := newLoader(c)
	sources, err := l.sources(ctx, c.From, want)
	if err != nil {
		return Disk{}, err
	}

	l.work, err = os.MkdirTemp("", "origin-schemas-")
	if err != nil {
		return Disk{}, err
	}
	defer os.RemoveAll(l.work)

	if err := l.plan(ctx, sources); err != nil {
		return Disk{}, err
	}
	if err := l.checkAddedFiles(ctx, c, true); err != nil {
		return Disk{}, err
	}
	l.reportPlan(c)

	if err := l.checkListedSizes(ctx); err != nil {
		return Disk{}, err
	}
	return l.estimate(c), nil
}

// checkDisk passes the estimate for the planned tables to c.CheckDisk.
func (l *loader) checkDisk(c Config) error {
	if c.CheckDisk == nil {
		return nil
	}
	return c.CheckDisk(l.estimate(c))
}

// estimate follows the planned tables in the order of the load.
func (l *loader) estimate(c Config) (disk Disk) {
	var first, later []plannedDump
	for _, d := range l.planned {
		if l.compact && d.entry.Kind != "core" {
			later = append(later, d)
		} else {
			first = append(first, d)
		}
	}

	var names, newGenes []string
	for _, s := range append(first, later...) {
		l.estimateDatabase(&disk, s)
		names = append(names, s.entry.Name)

		if s.entry.Kind == "core" {
			newGenes = append(newGenes, s.entry.Owner)
		}
	}

	if !c.Replace {
		disk.add(0, float64(keptVariantBytes(c.DB, newGenes...)))
	}

	if len(l.homologySources) > 0 {
		l.estimateHomologies(&disk, c)
		names = append(names, homologyschema.Name)
	}

	disk.addTarget(c.DB, c.Replace, names)
	return disk
}

func (l *loader) estimateDatabase(disk *Disk, planned plannedDump) {
	isFetched := func(t plannedTable) bool {
		isKept := t.file.isKept && l.hasKept(planned.entry.Name, t.file)
		return t.file.from != nil && !isKept && !planned.earlier.has(t.Name)
	}

	var downloads []file // those that are not loaded yet
	for _, t := range planned.tables {
		if isFetched(t) {
			downloads = append(downloads, t.file)
		}
	}

	var models float64
	for _, t := range planned.tables {
		size := l.tableSize(planned.entry.Name, t)
		if t.file.size < 0 {
			disk.UnknownFiles++
		}
		if isTranscriptVariation(t.Name) {
			disk.TranscriptVariation += wholeBytes(size.stored)
		}
		if l.compact && planned.entry.Kind == "core" && !planned.isIncomplete {
			models += size.rows * modelBytesPerRow[strings.ToLower(t.Name)]
		}

		if isFetched(t) {
			size.temporary += bytesAtOnce(downloads)
			disk.Download += wholeBytes(float64(max(t.file.size, 0)))
			downloads = downloads[1:]
		}
		disk.add(size.stored, size.temporary)
	}

	disk.add(models+databaseBytes, models) // they are copied from a scratch file
}

// databaseBytes is the size of a database's schema, statistics and entry in the table of databases.
const databaseBytes = 64 << 10

// modelBytesPerRow tells how much a row of a core table adds to the prepared gene models.
var modelBytesPerRow = map[string]float64{"gene": 330, "transcript": 150, "exon_transcript": 4}

// blockSizes gives the space for a row of the tables that a folder stores in compressed blocks. It allows
// for the wide IDs of a whole release.
var blockSizes = map[string]tableSize{
	"variation":         {stored: 21, temporary: 50},
	"variation_feature": {stored: 29, temporary: 80},
}

// tableSize is the space that a table takes with its indexes.
type tableSize struct{ rows, stored, temporary float64 }

// The bytes that SQLite's format adds to the values.
const (
	rowOverhead   = 8  // the cell's pointer and length, the rowid and the header's length
	entryOverhead = 8  // the same for an entry of an index
	sortOverhead  = 10 // what a sorter's file adds to a row or an entry
	pageSlack     = 1.02
)

func (l *loader) tableSize(database string, t plannedTable) tableSize {
	if l.distinctColumn(t.Table) >= 0 {
		return tableSize{stored: float64(1+len(t.Keys)) * pageSize}
	}

	shape, text := shapeOf(t)
	if isDNA(t.Table) {
		stored := text * bytesPerBase(l.compact)
		return tableSize{stored: stored + pageSize, temporary: stored}
	}

	rows := text / shape.text
	if t.geneFilter != nil {
		const shareOfGenes = 0.1
		rows *= shareOfGenes
	}

	perRow, inBlocks := blockSizes[strings.ToLower(t.Name)]
	if l.compact && inBlocks {
		return tableSize{rows, rows*perRow.stored + 4*pageSize, rows * perRow.temporary}
	}

	row := float64(rowOverhead)
	for i, column := range t.Columns {
		if column.Name != rowidColumn(t.Table) {
			row += shape.stored[i]
		}
	}

	// Each sorter's file is deleted when its tree is written. Any dump may need one for its rows.
	all, largest := row, row
	indexes := indexesOf(database, t.Table)
	for _, idx := range indexes {
		entry := float64(entryOverhead)
		for _, part := range idx.parts {
			entry += shape.stored[part.Column]
		}
		all, largest = all+entry, max(largest, entry)
	}

	trees := float64(1 + len(indexes))
	return tableSize{rows, rows*all*pageSlack + trees*pageSize, rows * (largest + trees*sortOverhead)}
}

// rowShape describes the average row of a table.
type rowShape struct {
	text   float64   // bytes in the dump
	stored []float64 // bytes in a record, by column
}

// addValue counts a value of a column, given its length in the dump.
func (s *rowShape) addValue(i int, column *mysqldump.Column, length float64) {
	s.text += length + 1

	switch column.Affinity() {
	case mysqldump.Integer:
		const bytesPerDigit = 0.42
		s.stored[i] += 1 + math.Floor(length*bytesPerDigit+0.6)
	case mysqldump.Real:
		s.stored[i] += 1 + min(3*length, 8) // a whole number is short
	default:
		s.stored[i] += 1 + length
	}
}

func (s *rowShape) addNull(i int) {
	s.text += float64(len(`\N`) + 1)
	s.stored[i]++
}

// tableExpansion is the usual number of bytes of text in a byte of a gzipped table.
const tableExpansion = 5

// otherExpansions lists the large tables that differ from tableExpansion.
var otherExpansions = map[string]float64{"dna": dnaExpansion, "allele": 7, "homology": 9, "transcript_variation": 10}

// smallestSampled is the size of the smallest file whose sample is worth its time.
const smallestSampled = 64 << 10

// shapeOf returns a table's average row, and the length of its text. It measures a large local file. Of any other it
// knows only the size and the columns.
func shapeOf(t plannedTable) (shape rowShape, text float64) {
	size := float64(max(t.file.size, 0))

	if t.file.from == nil && size >= smallestSampled {
		start, ok := readSample(t.file.path)
		if ok {
			return sampledShape(t.Table, start), size * start.expansion
		}
	}

	if isCompressedName(t.file.name) {
		size *= cmp.Or(otherExpansions[strings.ToLower(t.Name)], tableExpansion)
	}
	return usualShape(t.Table), size
}

// sampledShape averages the rows of a sample.
func sampledShape(t *mysqldump.Table, start sample) rowShape {
	shape := rowShape{stored: make([]float64, len(t.Columns))}
	rows := mysqldump.NewRows(t.Name, bytes.NewReader(start.wholeLines()))

	var count float64
	for ; rows.Next(); count++ {
		fields := rows.Fields()
		for i, field := range fields[:min(len(fields), len(t.Columns))] {
			if field.Null {
				shape.addNull(i)
			} else {
				shape.addValue(i, &t.Columns[i], float64(len(field.Data)))
			}
		}
	}
	if count == 0 {
		return usualShape(t)
	}

	shape.text = float64(rows.Bytes()) / count
	for i := range shape.stored {
		shape.stored[i] /= count
	}
	return shape
}

// usualShape guesses the average row from the types of the columns.
func usualShape(t *mysqldump.Table) rowShape {
	shape := rowShape{stored: make([]float64, len(t.Columns))}

	for i := range t.Columns {
		column := &t.Columns[i]
		if column.NotNull || isIndexed(t, column) {
			shape.addValue(i, column, usualLength(column))
		} else {
			shape.addValue(i, column, usualLength(column)/2+1) // half of the values are NULL
		}
	}
	return shape
}

func isIndexed(t *mysqldump.Table, column *mysqldump.Column) bool {
	return slices.ContainsFunc(t.Keys, func(key mysqldump.Key) bool {
		return slices.ContainsFunc(key.Parts, func(part mysqldump.KeyPart) bool { return part.Column == column.Name })
	})
}

// usualLength returns the length of a column's values in Ensembl's dumps.
func usualLength(column *mysqldump.Column) float64 {
	if len(column.Values) > 0 {
		return float64(len(strings.Join(column.Values, ""))) / float64(len(column.Values))
	}

	switch column.Type {
	case "bit", "bool", "boolean", "tinyint":
		return 1
	case "smallint":
		return 2
	case "datetime", "timestamp":
		return float64(len("2006-01-02 15:04:05"))
	case "varchar", "char":
		return 12
	case "text", "tinytext":
		return 24
	case "mediumtext", "longtext", "blob", "mediumblob", "longblob":
		return 200
	}
	return 6
}
