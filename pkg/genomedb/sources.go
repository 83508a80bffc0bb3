package genomedb

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"mirrornet/pkg/genomedb/internal/loadlog"
)

// SourceKey is the meta key that lists the files of a database built from annotation files. Each value is a
// [SourceFile] in JSON.
const SourceKey = "mirrornet.source"

// SourceFile is a file from which a database was loaded.
type SourceFile struct {
	Role   string `json:"role"` // annotation, fasta, proteins, xrefs, variants, or table for a file of a dump
	Name   string `json:"name"`
	URL    string `json:"url,omitempty"` // if the loader downloaded it
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // of the bytes before decompression, in hexadecimal
}

// Sources returns the files from which the database was loaded. The list is empty if no loader recorded them.
func (d *Database) Sources() ([]SourceFile, error) {
	list := d.dumpFiles
	if list == "" || len(d.Meta(SourceKey)) > 0 {
		list = "[" + strings.Join(d.Meta(SourceKey), ",") + "]"
	}

	var files []SourceFile
	if err := json.Unmarshal([]byte(list), &files); err != nil {
		return nil, fmt.Errorf("genomedb: %s: the list of source files is damaged, load it again: %w", d.Name, err)
	}
	return files, nil
}

// readLoads gives each database its position and its dump's files.
func (f *file) readLoads(ctx context.Context, list []*Database) error {
	byName := map[string]*Database{}
	for _, d := range list {
		byName[d.Name] = d
	}

	rows, err := f.db.QueryContext(ctx, loadlog.SelectSQL)
	if err != nil {
		return err
	}
	defer rows.Close()

	for rows.Next() {
		var position int
		var name, sources string
		if err := rows.Scan(&position, &name, &sources); err != nil {
			return err
		}
		if d := byName[name]; d != nil {
			d.position, d.dumpFiles = position, sources
		}
	}
	return rows.Err()
}
