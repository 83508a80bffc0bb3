package revision

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/textfile"
)

const (
	extension   = ".yaml"
	networkFile = "network" + extension
)

// Files holds the texts of region files by name, such as europe.yaml and network.yaml.
type Files map[string]string

// FileName returns the name of a region's file.
func FileName(name region.Name) string { return string(name) + extension }

// ReadFolder validates a regions folder, and returns its files as UTF-8 with plain line ends.
func ReadFolder(dir string) (Files, *region.Map, error) {
	m, err := region.Load(dir)
	if err != nil {
		return nil, nil, err
	}

	paths, err := Paths(dir)
	if err != nil {
		return nil, nil, err
	}

	files := Files{}
	for name, path := range paths {
		files[name], err = ReadFile(path)
		if err != nil {
			return nil, nil, err
		}
	}

	again, err := files.Map()
	if err != nil || again.Revision() != m.Revision() {
		return nil, nil, errors.Join(fmt.Errorf("%s changed while it was read; try again", dir), err)
	}
	return files, m, nil
}

// Paths returns the paths of a folder's region files by their names in [Files]. asia.YML counts as asia.yaml.
func Paths(dir string) (map[string]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	paths := map[string]string{}
	for _, entry := range entries {
		written := filepath.Ext(entry.Name())
		isYAML := strings.EqualFold(written, ".yaml") || strings.EqualFold(written, ".yml")

		if isYAML && !strings.HasPrefix(entry.Name(), ".") {
			paths[strings.TrimSuffix(entry.Name(), written)+extension] = filepath.Join(dir, entry.Name())
		}
	}
	return paths, nil
}

// ReadFile returns a file's text as [Files] holds it.
func ReadFile(path string) (string, error) {
	text, err := textfile.Read(path)
	return textfile.WithUnixLines(string(text)), err
}

// canonicalFiles describes a Map without the comments of its files.
func canonicalFiles(m *region.Map) Files {
	files := Files{networkFile: m.Network().Text()}
	for _, r := range m.Regions() {
		files[FileName(r.Name)] = r.Text()
	}
	return files
}

// Has reports whether a region has a file.
func (f Files) Has(name region.Name) bool {
	_, ok := f[FileName(name)]
	return ok
}

// Regions returns the sorted names of the regions.
func (f Files) Regions() (names []region.Name) {
	for _, file := range slices.Sorted(maps.Keys(f)) {
		if file != networkFile {
			names = append(names, region.Name(strings.TrimSuffix(file, extension)))
		}
	}
	return names
}

// Map validates the files together. Valid files have names that are safe as paths.
func (f Files) Map() (*region.Map, error) {
	network, err := region.ParseNetwork(networkFile, []byte(f[networkFile]))
	if err != nil {
		return nil, err
	}

	var regions []region.Region
	for _, name := range f.Regions() {
		if !f.Has(name) {
			return nil, fmt.Errorf("the file name %.64q does not end in %s", name, extension)
		}

		r, err := region.ParseRegion(name, FileName(name), []byte(f[FileName(name)]))
		if err != nil {
			return nil, err
		}
		regions = append(regions, r)
	}
	return region.NewMap(network, regions...)
}

// extend returns m with more regions.
func extend(m *region.Map, more ...region.Region) (*region.Map, error) {
	if len(more) == 0 {
		return m, nil
	}
	return region.NewMap(m.Network(), slices.Concat(m.Regions(), more)...)
}
