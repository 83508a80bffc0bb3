package vcfscan

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"

	"mirrornet/pkg/genome/load/generate"
)

// placeSchema defines the tables that tell a new version of a file from another file of a like name. Each has a row for
// each file, and exists only if one is a copy. Data may be published, so they have digests in place of paths.
const placeSchema = `CREATE TABLE vcf_place_1 (digest text NOT NULL);
CREATE TABLE vcf_series_1 (digest text NOT NULL);`

// whereabouts tell where a file was when it was loaded. A field is empty if that load did not record it.
type whereabouts struct {
	place  string // a digest of its real folder
	series string // a digest of its path without dates and versions
}

// whereaboutsOf returns those of a path. If its folder is gone, the path counts as it is written.
func whereaboutsOf(path string) (whereabouts, error) {
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return whereabouts{}, err
	}

	real, err := filepath.EvalSymlinks(dir)
	if err == nil {
		dir = real
	}

	digest := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	return whereabouts{place: digest(dir), series: digest(withoutVersions(filepath.Join(dir, filepath.Base(path))))}, nil
}

func (idx *Index) digestTable(digestOf func(File) string) generate.Table {
	t := table("digest", func(rows *generate.Rows) error {
		for _, f := range idx.Files {
			rows.Add(generate.Text(digestOf(f)))
		}
		return nil
	})

	t.Local = true
	return t
}

// readWhereabouts sets those of the files, as far as they are known.
func (l Loaded) readWhereabouts(ctx context.Context, files []*loadedFile) error {
	places, err := l.readDigests(ctx, "vcf_place_1", `SELECT digest FROM {vcf_place_1} ORDER BY rowid`)
	if err != nil {
		return err
	}
	series, err := l.readDigests(ctx, "vcf_series_1", `SELECT digest FROM {vcf_series_1} ORDER BY rowid`)
	if err != nil {
		return err
	}

	for i, f := range files {
		f.whereabouts = whereabouts{place: places[i], series: series[i]}
		if f.inPlace == nil {
			continue
		}

		// The file may have moved with the data folder, so the path at which it is found counts.
		path := f.inPlace.Expected(f.Name())
		if f.inPlace.Check(ctx) == nil {
			path = f.inPlace.Path()
		}

		f.whereabouts, err = whereaboutsOf(path)
		if err != nil {
			return err
		}
	}
	return nil
}

// readDigests returns the rows of a table by the index of their files. It returns none if the table is missing.
func (l Loaded) readDigests(ctx context.Context, table, query string) (map[int]string, error) {
	digests := map[int]string{}
	if !l.DB.HasTable(table) {
		return digests, nil
	}

	err := l.DB.Each(ctx, query, nil, func(scan func(...any) error) error {
		var digest string
		err := scan(&digest)
		digests[len(digests)] = digest
		return err
	})
	return digests, err
}
