// Package fingerprint identifies the content of each database in a genome file.
//
// # Decisions
//
// A fingerprint covers table definitions and rows, but not their places in the file. Two loads of one dump therefore
// agree, whatever else the files contain.
//
// The loader records the fingerprints in the file, so opening a large file reads no rows. The record names SQLite's
// change counter. A write by any other program invalidates it.
package fingerprint

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"strconv"
)

const recordTable = "mirrornet.fingerprints"

// DropSQL removes the record. It must run before [File.Record].
const DropSQL = `DROP TABLE IF EXISTS "` + recordTable + `"`

// Conn is a *sql.DB or *sql.Conn.
type Conn interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
	BeginTx(ctx context.Context, opts *sql.TxOptions) (*sql.Tx, error)
}

// File gives access to one SQLite file, through SQL and as bytes.
type File struct {
	Conn  Conn
	Bytes io.ReaderAt
	Size  int64
}

// Of returns the fingerprint of a list of strings.
func Of(parts ...string) string {
	text := make([]byte, 0, 256)
	for _, part := range parts {
		text = strconv.AppendInt(text, int64(len(part)), 10)
		text = append(text, ':')
		text = append(text, part...)
	}

	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:length])
}

// length is the number of bytes that a fingerprint keeps of its hash.
const length = 8

func format(sum hash.Hash) string { return hex.EncodeToString(sum.Sum(nil)[:length]) }

// version returns the change counter and the schema cookie that the file will have after some more transactions
// that each change the schema once.
func (f File) version(transactions uint32) (string, error) {
	var header [44]byte
	_, err := f.Bytes.ReadAt(header[:], 0)
	return fmt.Sprint(binary.BigEndian.Uint32(header[24:])+transactions,
		binary.BigEndian.Uint32(header[40:])+transactions), err
}

// Recorded returns the recorded fingerprints by database name. The map is empty if the file has no valid record.
func (f File) Recorded(ctx context.Context) (map[string]string, error) {
	recorded, tables := map[string]string{}, 0
	err := f.Conn.QueryRowContext(ctx, `SELECT count(*) FROM sqlite_schema WHERE name = ?`, recordTable).Scan(&tables)
	if err != nil || tables == 0 {
		return recorded, err
	}
	version, err := f.version(0)
	if err != nil {
		return nil, err
	}
	rows, err := f.Conn.QueryContext(ctx, `SELECT name, fingerprint FROM "`+recordTable+`" WHERE version = ?`, version)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var name, value string
		if err := rows.Scan(&name, &value); err != nil {
			return nil, err
		}
		recorded[name] = value
	}
	return recorded, rows.Err()
}

// Record stores the fingerprints of the named databases. It computes those that known lacks. It must be the last write
// to the file and the only one of its connection, because SQLite counts one change for each exclusive lock.
func (f File) Record(ctx context.Context, names []string, known map[string]string) (err error) {
	values := make([]string, len(names))
	for i, name := range names {
		values[i] = known[name]
		if values[i] == "" {
			if values[i], err = f.Compute(ctx, name); err != nil {
				return err
			}
		}
	}

	version, err := f.version(1)
	if err != nil {
		return err
	}

	tx, err := f.Conn.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, `CREATE TABLE "`+recordTable+
		`" (name TEXT NOT NULL, fingerprint TEXT NOT NULL, version TEXT NOT NULL)`); err != nil {
		return err
	}

	for i, name := range names {
		if _, err := tx.ExecContext(ctx, `INSERT INTO "`+recordTable+`" VALUES (?,?,?)`,
			name, values[i], version); err != nil {
			return err
		}
	}

	return tx.Commit()
}

// Compute reads all rows of a database and returns its fingerprint.
func (f File) Compute(ctx context.Context, database string) (string, error) {
	w, err := newWalker(f.Bytes, f.Size)
	if err != nil {
		return "", err
	}

	// The path of a VCF file is not content: servers with the same data keep it in different folders.
	rows, err := f.Conn.QueryContext(ctx, `SELECT name, sql, rootpage FROM sqlite_schema
		WHERE type = 'table' AND instr(name, ?) = 1 AND name NOT IN (?, ?, ?) ORDER BY name`,
		database+".", database+".vcf_path", database+".vcf_place_1", database+".vcf_series_1")
	if err != nil {
		return "", err
	}
	defer rows.Close()
	for rows.Next() {
		var name, definition string
		var root uint32
		if err := rows.Scan(&name, &definition, &root); err != nil {
			return "", err
		}
		fmt.Fprintf(w.sum, "\x00%q", definition) // no row starts with 0
		if err := w.walk(ctx, root, 0); err != nil {
			return "", fmt.Errorf("fingerprint of table %s: %w", name, err)
		}
	}
	return format(w.sum), rows.Err()
}

// Sample returns a fingerprint of the file's size, its change counter and 256 evenly spaced blocks. Copies of a file
// agree. It can miss a small difference between two files with the same size and number of transactions.
func (f File) Sample() (string, error) {
	const blocks, blockSize = 256, 16 << 10
	sum := sha256.New()
	fmt.Fprintln(sum, f.Size)
	for i := range int64(blocks) {
		if _, err := io.Copy(sum, io.NewSectionReader(f.Bytes, f.Size/blocks*i, blockSize)); err != nil {
			return "", err
		}
	}
	return format(sum), nil
}
