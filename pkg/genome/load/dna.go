package load

import (
	"fmt"
	"slices"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/format/packeddna"
	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
)

// isDNA reports whether t is the dna table, whose sequences are stored in pieces.
func isDNA(t *mysqldump.Table) bool {
	return t.Name == "dna" && rowidColumn(t) == "seq_region_id" &&
		slices.EqualFunc(t.Columns, []string{"seq_region_id", "sequence"},
			func(c mysqldump.Column, name string) bool { return c.Name == name }) &&
		t.Columns[1].Affinity() == mysqldump.Text
}

// dnaEncoder encodes the pieces of the dna table: packed in a data folder, and as text in a single file.
type dnaEncoder struct {
	packed bool
	packer packeddna.Packer
	blob   []byte
}

// create returns the table's definition.
func (e *dnaEncoder) create(database string) string {
	columns := `"seq_region_id" INTEGER, "sequence" TEXT`
	if e.packed {
		columns = quote(packeddna.Column) + " BLOB"
	}
	return fmt.Sprintf(`CREATE TABLE %s (%s INTEGER PRIMARY KEY, %s)`, genomedb.Physical(database, "dna"),
		quote(genomedb.DNAPlace), columns)
}

// appendRecord appends the row of the piece at a place.
func (e *dnaEncoder) appendRecord(to []byte, place int64, bases []byte) []byte {
	if e.packed {
		e.blob = e.packer.Append(e.blob[:0], place, bases)
		return sqlitefile.AppendRecord(to, []mysqldump.Value{{}, {Kind: mysqldump.IsBlob, Data: e.blob}})
	}

	owner := mysqldump.Value{Kind: mysqldump.IsInt, Int: genomedb.DNAOwner(place)}
	return sqlitefile.AppendRecord(to, []mysqldump.Value{{}, owner, {Kind: mysqldump.IsText, Data: bases}})
}

// decode fills bases, which has the length of the piece, from a result of appendRecord.
func (e *dnaEncoder) decode(bases []byte, place int64, record []byte) error {
	if !e.packed {
		copy(bases, record[len(record)-len(bases):])
		return nil
	}

	headerSize := record[0]
	piece, err := packeddna.Parse(place, record[headerSize:])
	if err != nil {
		return err
	}
	piece.Copy(bases, 0)
	return nil
}

// dnaPart returns a row of the dna table that holds the bases from an offset on, so that a chromosome need not be in
// memory. The offset is a third value. It is a multiple of a piece's length, and a sequence's parts come in order.
func dnaPart(id, offset int64, bases []byte) []mysqldump.Value {
	return []mysqldump.Value{{Kind: mysqldump.IsInt, Int: id}, {Kind: mysqldump.IsText, Data: bases},
		{Kind: mysqldump.IsInt, Int: offset}}
}

// addDNA adds a sequence or a result of dnaPart, piece by piece.
func (b *builder) addDNA(values []mysqldump.Value) error {
	id, sequence := values[0].Int, values[1].Data
	if values[0].Kind != mysqldump.IsInt || id < 0 || id > genomedb.MaxDNAOwns {
		return fmt.Errorf("table dna: seq_region_id %v is out of range", values[0].Any())
	}

	var offset int64
	if len(values) > 2 {
		offset = values[2].Int
	}

	outOfOrder := offset == 0 && id <= b.last && b.state.Rows > 0
	if outOfOrder && b.sorter == nil {
		return errUnsorted
	}
	for at := 0; at == 0 || at < len(sequence); at += genomedb.DNAPiece {
		piece := sequence[at:min(at+genomedb.DNAPiece, len(sequence))]
		rowid := genomedb.DNAPlaceOf(id, offset+int64(at))
		b.record = b.dna.appendRecord(b.record[:0], rowid, piece)
		var err error
		if b.sorter != nil {
			b.key = sqlitefile.AppendRowid(b.key[:0], rowid)
			err = b.sorter.Add(b.key, b.record)
		} else {
			err = b.tree.Add(rowid, b.record)
		}
		if err != nil {
			return err
		}
	}

	b.last = id
	if offset == 0 {
		b.state.Rows++
	}
	return nil
}
