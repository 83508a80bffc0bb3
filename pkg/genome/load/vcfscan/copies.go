package vcfscan

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"

	"mirrornet/pkg/genome/load/generate"
)

// placeSchema defines the table that tells a new version of a copied file from another file of its name. It has a row
// for each file, and exists only if one is a copy. Data may be published, so it has digests in place of paths.
const placeSchema = `CREATE TABLE vcf_place_1 (digest text NOT NULL);`

// placeOf returns a digest of the real folder of a file.
func placeOf(path string) (string, error) {
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return "", err
	}

	dir, err = filepath.EvalSymlinks(dir)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(dir))), err
}

func (idx *Index) placeTable() generate.Table {
	t := table("digest", func(rows *generate.Rows) error {
		for _, f := range idx.Files {
			rows.Add(generate.Text(f.place))
		}
		return nil
	})

	t.Local = true
	return t
}

// readPlaces sets the places of the files, if their load recorded them.
func (l Loaded) readPlaces(ctx context.Context, files []*loadedFile) error {
	if !l.DB.HasTable("vcf_place_1") {
		return nil
	}

	const query = `SELECT digest FROM {vcf_place_1} ORDER BY rowid LIMIT ?`

	return l.DB.Each(ctx, query, []any{len(files)}, func(scan func(...any) error) error {
		f := files[0]
		files = files[1:]
		return scan(&f.place)
	})
}
