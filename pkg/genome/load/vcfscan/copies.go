package vcfscan

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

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
	dir, err := realFolderOf(path)
	return whereaboutsIn(dir, filepath.Base(path)), err
}

func whereaboutsIn(realFolder, name string) whereabouts {
	digest := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	return whereabouts{place: digest(realFolder), series: digest(withoutVersions(filepath.Join(realFolder, name)))}
}

func realFolderOf(path string) (string, error) {
	dir, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return "", err
	}

	real, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return dir, nil
	}
	return real, nil
}

// recoverSeries completes the whereabouts of the files that may be versions of a path. Not every version of the loader
// has recorded the series, but the digest of a file's folder proves which one it was, as long as that exists.
func recoverSeries(files []*loadedFile, path string) error {
	if !slices.ContainsFunc(files, func(f *loadedFile) bool { return f.mayBeVersionOf(path) }) {
		return nil
	}

	own, err := realFolderOf(path)
	if err != nil {
		return err
	}

	for _, dir := range append(foldersLike(own), own) {
		for _, f := range files {
			where := whereaboutsIn(dir, f.Name())
			if f.place == where.place {
				f.whereabouts = where
			}
		}
	}
	return nil
}

// foldersLike returns the folders whose paths differ from dir only by dates and versions, and those that lead to them.
func foldersLike(dir string) (folders []string) {
	top := dir
	for withoutVersions(top) != top {
		top = filepath.Dir(top)
	}
	wanted := withoutVersions(dir) + "/"

	// A folder that cannot be read leaves its files unknown.
	_ = filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		if !strings.HasPrefix(wanted, strings.TrimSuffix(withoutVersions(path), "/")+"/") {
			return fs.SkipDir
		}

		folders = append(folders, path)
		return nil
	})
	return folders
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
