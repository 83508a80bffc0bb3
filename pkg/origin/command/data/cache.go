package data

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/origin/display"
)

// cacheListing is the result of origin data list without --db.
type cacheListing struct {
	Cache   string         `json:"cache"`
	Bytes   int64          `json:"bytes"`
	Folders []cachedFolder `json:"folders"`
}

type cachedFolder struct {
	Path       string            `json:"path"`
	Bytes      int64             `json:"bytes"` // with those of unfinished loads
	Databases  []string          `json:"databases"`
	Unfinished []string          `json:"unfinished_loads"`
	Incomplete []load.Incomplete `json:"incomplete,omitempty"`
	Error      string            `json:"error,omitempty"`
}

func listCache(ctx context.Context, w io.Writer, output string) error {
	dir, err := autoload.CacheDir()
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	list := cacheListing{Cache: dir, Folders: []cachedFolder{}}
	for _, entry := range entries {
		f, isData := describeCached(filepath.Join(dir, entry.Name()))
		if isData {
			f.Incomplete = load.IncompleteIn(ctx, f.Path)
			list.Folders = append(list.Folders, f)
			list.Bytes += f.Bytes
		}
	}
	return display.Result(w, output, list, list.text())
}

func describeCached(dir string) (f cachedFolder, isData bool) {
	if !folder.Is(dir) {
		return f, false
	}
	f = cachedFolder{Path: dir + "/", Databases: []string{}, Unfinished: append([]string{}, load.Unfinished(dir)...)}

	snapshot, err := folder.Open(dir)
	switch {
	case err == nil:
		defer snapshot.Close()
		for _, d := range snapshot.Manifest.Databases {
			f.Databases = append(f.Databases, d.Name)
		}
	case !errors.Is(err, folder.ErrNoManifest):
		f.Error = err.Error()
	case len(f.Unfinished) == 0:
		return f, false
	}

	filepath.Walk(f.Path, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() { // a running load deletes files
			f.Bytes += info.Size()
		}
		return nil
	})
	return f, true
}

func (l cacheListing) text() string {
	if len(l.Folders) == 0 {
		return fmt.Sprintf("the cache %s has no data; to list another folder, give --db DIR\n", l.Cache)
	}

	var text strings.Builder
	t := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "FOLDER\tSIZE\tDATABASES")

	for _, f := range l.Folders {
		names := f.Databases
		for _, name := range f.Unfinished {
			names = append(names, name+" (unfinished)")
		}
		fmt.Fprintf(t, "%s\t%s\t%s\n", f.Path, display.Bytes(f.Bytes), cmp.Or(f.Error, strings.Join(names, ", "), "-"))
	}

	fmt.Fprintf(t, "%s in all\n", display.Bytes(l.Bytes))
	for _, f := range l.Folders {
		for _, core := range f.Incomplete {
			fmt.Fprintln(t, core)
		}
	}
	t.Flush()
	return text.String()
}
