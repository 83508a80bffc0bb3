package region

import (
	"fmt"
	"io/fs"
	"path/filepath"

	"mirrornet/pkg/util/writefile"
)

// Add writes a region file into dir atomically and returns the resulting Map. If the region already has a file,
// the error is fs.ErrExist. If the folder would be invalid, the error is of type [Problems] and nothing is
// written.
func Add(dir string, name Name, data []byte) (*Map, error) {
	if !name.Valid() {
		return nil, fmt.Errorf("%q cannot name a region; write a-z, 0-9 and - (a letter first, at most 32, not "+
			"network), as asia", name)
	}
	path := filepath.Join(dir, string(name)+".yaml")
	files := read(dir)
	for _, f := range files {
		if taken, extension := f.name(); taken == name && isYAML(extension) {
			return nil, fmt.Errorf("%s: %w", f.path, fs.ErrExist)
		}
	}
	m, err := parse(dir, append(files, file{path: path, data: data}))
	if err != nil {
		return nil, err
	}
	if err := writefile.Create(path, data, 0o644); err != nil { // atomic, so a watcher never reads a partial file
		return nil, err
	}
	return m, nil
}
