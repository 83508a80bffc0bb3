package genestore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"sort"
	"unsafe"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
)

// The tables of stored models.
const (
	IndexTable = "gene_model_index" // its id is a seq_region_id
	GeneTable  = "gene_model"
)

// Version is the version of the stored records. Raise it if their layout changes, or if the same tables yield other
// models.
const Version = 1

// Index lists the genes that overlap an interval, sorted by start. A gene's position in the list is its number. An
// Index is immutable.
type Index struct {
	At assembly.Slice

	extents  []extent
	rows     []*geneRow // parallel to extents; nil for stored models
	firstRow int64      // the ID in GeneTable of gene number 0
	lastRow  int64      // the last ID in GeneTable, or 0 if it is unknown
}

// extent is the interval of a gene.
type extent struct {
	start, end uint32
	reach      uint32 // the highest end of this and all earlier genes
}

// add appends a gene. It must not start before the previous one.
func (ix *Index) add(r effect.Range) {
	clamp := func(position int) uint32 { return uint32(min(max(int64(position), 0), math.MaxUint32)) }

	e := extent{start: clamp(r.Start), end: clamp(r.End), reach: clamp(r.End)}
	if len(ix.extents) > 0 {
		e.reach = max(e.reach, ix.extents[len(ix.extents)-1].reach)
	}
	ix.extents = append(ix.extents, e)
}

// Len returns the number of genes.
func (ix *Index) Len() int { return len(ix.extents) }

// Size estimates the index's memory in bytes.
func (ix *Index) Size() int64 {
	const row = int(unsafe.Sizeof(geneRow{})) + 64
	return int64(int(unsafe.Sizeof(*ix)) + cap(ix.extents)*int(unsafe.Sizeof(extent{})) + len(ix.rows)*row)
}

// Stored reports whether the genes have stored models.
func (ix *Index) Stored() bool { return ix.rows == nil }

// Reach returns the numbers of the genes that can be read, from first to before end. They may go beyond the index's own
// genes to those of the neighbouring sequences, so that a reader can read ahead on short ones.
func (ix *Index) Reach() (first, end int) {
	if ix.lastRow == 0 {
		return 0, ix.Len()
	}
	return int(1 - ix.firstRow), int(ix.lastRow - ix.firstRow + 1)
}

// ID identifies a gene among those of its sequence, in all indexes that list it. The ID of a stored gene is unique in
// its database.
func (ix *Index) ID(number int) int64 {
	if !ix.Stored() {
		return ix.rows[number].key
	}
	return ix.firstRow + int64(number)
}

// AppendOverlapping appends the numbers of the genes that overlap an interval, in ascending order.
func (ix *Index) AppendOverlapping(numbers []int, start, end int64) []int {
	first := sort.Search(len(ix.extents), func(i int) bool { return int64(ix.extents[i].reach) >= start })
	for i := first; i < len(ix.extents) && int64(ix.extents[i].start) <= end; i++ {
		if int64(ix.extents[i].end) >= start {
			numbers = append(numbers, i)
		}
	}
	return numbers
}

// Genes reads the genes with the given ascending numbers. The result is parallel to numbers.
func (r *Reader) Genes(ctx context.Context, ix *Index, numbers []int, details Details) ([]*Gene, error) {
	if ix.Stored() {
		return r.storedGenes(ctx, ix, numbers, details)
	}

	rows := make([]*geneRow, len(numbers))
	for i, number := range numbers {
		rows[i] = ix.rows[number]
	}
	return r.queryGenes(ctx, rows, details)
}

// StoredIndex returns the index of a whole sequence. It returns nil if the sequence has no models of this [Version].
func (r *Reader) StoredIndex(ctx context.Context, on *assembly.Sequence) (*Index, error) {
	if !r.DB.HasTable(IndexTable) {
		return nil, nil
	}

	var record []byte
	err := r.DB.QueryRow(ctx, `SELECT record FROM {gene_model_index} WHERE id = ?`, on.ID).Scan(&record)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	ix, err := r.parseIndex(on.ID, record)
	if ix != nil {
		ix.At = wholeOf(on)
	}
	return ix, err
}

// parseIndex returns the index in a row of IndexTable, without its interval. It returns nil for another [Version].
func (r *Reader) parseIndex(id int64, record []byte) (*Index, error) {
	if len(record) > 0 && record[0] != Version {
		return nil, nil
	}

	body, err := unseal(id, record)
	if err != nil {
		return nil, r.damaged(IndexTable, id, err)
	}
	ix, err := decodeIndex(body)
	if err != nil {
		return nil, r.damaged(IndexTable, id, err)
	}
	return ix, nil
}

func wholeOf(on *assembly.Sequence) assembly.Slice {
	return assembly.Slice{On: on, Start: 1, End: on.Length, Strand: 1}
}

// storedGenes decodes genes. It runs one query for each run of consecutive numbers.
func (r *Reader) storedGenes(ctx context.Context, ix *Index, numbers []int, details Details) ([]*Gene, error) {
	genes := make([]*Gene, 0, len(numbers))
	var d geneDecoder

	for len(genes) < len(numbers) {
		from, to := len(genes), len(genes)+1
		for to < len(numbers) && numbers[to] == numbers[to-1]+1 {
			to++
		}

		err := r.DB.Each(ctx, `SELECT record FROM {gene_model} WHERE id BETWEEN ? AND ? ORDER BY id`,
			[]any{ix.ID(numbers[from]), ix.ID(numbers[to-1])}, func(scan func(...any) error) error {
				var record sql.RawBytes
				if err := scan(&record); err != nil {
					return err
				}
				if len(genes) == to {
					return r.damaged(GeneTable, ix.ID(numbers[to-1]), errors.New("it occurs twice"))
				}

				id := ix.ID(numbers[len(genes)])
				g, err := d.decodeSealed(id, record, details)
				if err != nil {
					return r.damaged(GeneTable, id, err)
				}
				genes = append(genes, g)
				return nil
			})
		if err != nil {
			return nil, err
		}
		if len(genes) < to {
			return nil, r.damaged(GeneTable, ix.ID(numbers[len(genes)]), errors.New("it is missing"))
		}
	}
	return genes, nil
}

func (r *Reader) damaged(table string, id int64, cause error) error {
	return fmt.Errorf("%s: row %d of %s is damaged (%w): load the database again", r.DB.Name, id, table, cause)
}

// encodeIndex writes the version, the ID of the first gene and the number of genes. For each gene, it then writes the
// distance from the previous start, and the distance from its start to its end.
func encodeIndex(ix *Index) []byte {
	e := encoder{data: []byte{Version}}
	e.signed(ix.firstRow)
	e.count(len(ix.extents))

	previous := uint32(0)
	for _, x := range ix.extents {
		e.signed(int64(x.start) - int64(previous))
		e.signed(int64(x.end) - int64(x.start))
		previous = x.start
	}
	return e.data
}

func decodeIndex(body []byte) (*Index, error) {
	d := decoder{data: body}
	d.bytes(1) // the version

	ix := &Index{firstRow: d.signed()}
	n := d.count(2)
	ix.extents = make([]extent, 0, n)

	start := 0
	for range n {
		start += d.number()
		ix.add(effect.Range{Start: start, End: start + d.number()})
	}
	return ix, d.finish()
}
