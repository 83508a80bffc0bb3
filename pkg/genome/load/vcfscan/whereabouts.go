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
	"mirrornet/pkg/genome/load/urlfile"
)

// placeSchema defines the tables that tell a new version of a file from another file of a like name. Each has a row for
// each file, and exists only if one is a copy. Data may be published, so they have digests in place of paths.
const placeSchema = `CREATE TABLE vcf_place_1 (digest text NOT NULL);
CREATE TABLE vcf_series_1 (digest text NOT NULL);`

// nearbySchema has the same digests for the paths relative to the data folder. It exists only if the folder owns a
// file.
const nearbySchema = `CREATE TABLE vcf_nearby_place_1 (digest text NOT NULL);
CREATE TABLE vcf_nearby_series_1 (digest text NOT NULL);`

// whereabouts tell where a file was when it was loaded.
type whereabouts struct {
	place  location // its real folder
	series location // its path without dates and versions
}

// location holds digests of a path. A field is empty if the load did not record it.
type location struct {
	absolute string
	nearby   string // relative to the data folder, because users move that together with their bgzip files
}

func (l location) isKnown() bool { return l.absolute != "" }

func (l location) is(other location) bool {
	return (l.isKnown() && l.absolute == other.absolute) || (l.nearby != "" && l.nearby == other.nearby)
}

func digestOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// whereaboutsOf returns those of a new file.
func (c Config) whereaboutsOf(path string) (whereabouts, error) {
	if source, isDownload := c.Downloads[path]; isDownload {
		return whereaboutsOfURL(source), nil
	}
	return whereaboutsOfPath(path, c.Folder)
}

// whereaboutsOfURL leaves out the query, because a digest would let others check their guesses of a secret.
func whereaboutsOfURL(s urlfile.Source) whereabouts {
	place := "//" + s.Host + filepath.Dir(s.Path)
	if s.HasQuery {
		place += "?"
	}

	series := "//" + s.Host + withoutVersions(s.Path)
	return whereabouts{place: location{absolute: digestOf(place)}, series: location{absolute: digestOf(series)}}
}

// whereaboutsOfPath takes a path as it is written if its folder is gone. dataFolder is empty for a single genome file.
func whereaboutsOfPath(path, dataFolder string) (whereabouts, error) {
	name := filepath.Base(path)
	dir, err := realFolderOf(path)
	where := whereaboutsIn(dir, name)
	if err != nil || dataFolder == "" {
		return where, err
	}

	data, err := realFolderOf(filepath.Join(dataFolder, name))
	if err != nil {
		return where, err
	}
	relative, err := filepath.Rel(data, dir)

	nearby := whereaboutsIn(relative, name)
	where.place.nearby, where.series.nearby = nearby.place.absolute, nearby.series.absolute
	return where, err
}

func whereaboutsIn(dir, name string) whereabouts {
	series := withoutVersions(filepath.Join(dir, name))
	return whereabouts{place: location{absolute: digestOf(dir)}, series: location{absolute: digestOf(series)}}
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
			if f.place.is(where.place) {
				f.series.absolute = where.series.absolute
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

// digestTables has the field that each table of digests stores.
var digestTables = map[string]func(*whereabouts) *string{
	"vcf_place_1":         func(w *whereabouts) *string { return &w.place.absolute },
	"vcf_series_1":        func(w *whereabouts) *string { return &w.series.absolute },
	"vcf_nearby_place_1":  func(w *whereabouts) *string { return &w.place.nearby },
	"vcf_nearby_series_1": func(w *whereabouts) *string { return &w.series.nearby },
}

func (idx *Index) digestTable(field func(*whereabouts) *string) generate.Table {
	t := table("digest", func(rows *generate.Rows) error {
		for _, f := range idx.Files {
			// A file in the database is known by its absolute path alone, whatever else is loaded.
			if f.Copied != "" {
				f.place.nearby, f.series.nearby = "", ""
			}
			rows.Add(generate.Text(*field(&f.whereabouts)))
		}
		return nil
	})

	t.Local = true
	return t
}

// readWhereabouts sets those of the files, as far as they are known.
func (l Loaded) readWhereabouts(ctx context.Context, files []*loadedFile) error {
	for table, field := range digestTables {
		digests, err := l.readDigests(ctx, table)
		if err != nil {
			return err
		}
		for i, f := range files {
			*field(&f.whereabouts) = digests[i]
		}
	}

	for _, f := range files {
		if f.inPlace == nil || f.IsOwned {
			continue
		}

		// The file may have moved with the data folder, so the path at which it is found counts. A replica's copy has
		// another name, and becomes its own if the replica is promoted.
		path := f.inPlace.Expected(f.Name())
		if f.inPlace.Check(ctx) == nil {
			f.IsOwned = filepath.Base(f.inPlace.Path()) != f.Name()
			if !f.IsOwned {
				path = f.inPlace.Path()
			}
		}

		var err error
		f.whereabouts, err = whereaboutsOfPath(path, l.Folder)
		if err != nil {
			return err
		}
	}
	return nil
}

// readDigests returns the rows of a table by the index of their files. It returns none if the table is missing.
func (l Loaded) readDigests(ctx context.Context, table string) (map[int]string, error) {
	digests := map[int]string{}
	if !l.DB.HasTable(table) {
		return digests, nil
	}

	query := `SELECT digest FROM {` + table + `} ORDER BY rowid`
	err := l.DB.Each(ctx, query, nil, func(scan func(...any) error) error {
		var digest string
		err := scan(&digest)
		digests[len(digests)] = digest
		return err
	})
	return digests, err
}
