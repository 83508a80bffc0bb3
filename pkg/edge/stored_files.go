package edge

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/region"
)

// FileList is what a node could serve of its mirrored sites during an outage.
type FileList struct {
	Files []StoredFile `json:"files"` // sorted by path
	// TooLarge lists the selected files of [Edge.OversizedFiles].
	TooLarge []OversizedFile `json:"too_large"`
}

// StoredFile is a file or a folder's listing, of which a node has all or some bytes.
type StoredFile struct {
	Dataset region.DatasetName `json:"dataset"`
	// Path is escaped as in a URL. It begins with the dataset's prefix.
	Path   string `json:"path"`
	Size   int64  `json:"size"`
	Stored int64  `json:"stored"` // bytes
	Whole  bool   `json:"whole"`
	// Validated is when the site or another node last sent or confirmed the file.
	Validated time.Time `json:"validated"`
}

// OversizedFile is a file that a node's store is too small for.
type OversizedFile struct {
	Dataset region.DatasetName `json:"dataset"`
	Path    string             `json:"path"` // as in [StoredFile]
	Size    int64              `json:"size"`
	Needs   int64              `json:"needs"` // a size of the store that would keep it
}

var errNoFileStore = errors.New("this node has no store for files, so it keeps none; " +
	"set cache.disk, or run edge check --live to see why it cannot use that folder")

// StoredFiles lists the files whose paths begin with prefix. It leaves out those that a hard purge has removed.
//
// The prefix is a path, or a URL of the mirror or of a site. It may select its dataset as a request does. If neither
// it nor dataset names one, all sites are listed.
func (e *Edge) StoredFiles(ctx context.Context, dataset region.DatasetName, prefix string) (FileList, error) {
	selected, err := e.selectFiles(dataset, prefix)
	if err != nil {
		return FileList{}, err
	}

	cache := e.files.cache()
	if cache.Disk == nil {
		return FileList{}, errNoFileStore
	}

	// A request would wait for the purges that this node has missed.
	e.deps.Purges.Wait(ctx)

	files, err := cache.StoredFiles(ctx, selected.requestFor)
	if err != nil {
		return FileList{}, fmt.Errorf("cannot read the store for files: %w", err)
	}

	list := FileList{Files: make([]StoredFile, len(files))}
	for i, f := range files {
		ds, target := selected.find(f.Key)
		list.Files[i] = StoredFile{Dataset: ds.name, Path: ds.prefix + target, Size: f.Length, Stored: f.Stored,
			Whole: f.Stored == f.Length, Validated: f.Validated.UTC().Truncate(time.Second)}
	}
	slices.SortFunc(list.Files, func(a, b StoredFile) int { return strings.Compare(a.Path, b.Path) })

	// The site may have replaced such a file with a smaller one.
	isWhole := func(f OversizedFile) bool { return list.hasWhole(f.Path) }
	list.TooLarge = slices.DeleteFunc(e.oversizedIn(selected), isWhole)
	return list, nil
}

func (l FileList) hasWhole(path string) bool {
	i, found := slices.BinarySearchFunc(l.Files, path, func(f StoredFile, path string) int {
		return strings.Compare(f.Path, path)
	})
	return found && l.Files[i].Whole
}

// OversizedFiles returns up to 100 files that were too large to keep since the node started. The one that needs the
// largest store comes first.
func (e *Edge) OversizedFiles() []OversizedFile {
	all := everyFileOf(e.datasets.all())

	// A node without sites must not open their store.
	if len(all) == 0 || e.files.cache().Disk == nil {
		return nil
	}
	return e.oversizedIn(all)
}

func (e *Edge) oversizedIn(selected fileSelection) []OversizedFile {
	files := []OversizedFile{}

	for _, o := range e.files.cache().Disk.Oversized() {
		ds, target := selected.find(o.Key)
		if ds != nil {
			files = append(files, OversizedFile{Dataset: ds.name, Path: ds.prefix + target, Size: o.Length, Needs: o.Needs})
		}
	}
	return files
}

// find returns the dataset and the target of a stored key, or nil unless the key is that of a selected file.
func (s fileSelection) find(stored string) (*dataset, string) {
	namespace, key := httpcache.SplitKey(stored)

	// The further lines of a key belong to other kinds of record.
	target, isFile := strings.CutPrefix(key, fileKeyPrefix)
	if !isFile || strings.Contains(target, "\n") {
		return nil, ""
	}

	for _, below := range s {
		if below.dataset.namespace == namespace && strings.HasPrefix(target, below.prefix) {
			return below.dataset, target
		}
	}
	return nil, ""
}

// requestFor returns the request of a client for the file with a stored key, or nil if that is not selected.
func (s fileSelection) requestFor(stored string) *httpcache.Request {
	ds, target := s.find(stored)
	if ds == nil {
		return nil
	}

	p := plan{Dataset: ds.namespace, Method: http.MethodGet, Target: target}
	p.Origins = ds.origins.Load()
	p.keyByPath(ds.cache)
	return &p.Request
}
