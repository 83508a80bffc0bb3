package mirror

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/upstream"
)

// A folder names its releases in three places. Each is enough to find the responses:
//
//	mirror.json            the server and the latest release
//	release,115,,0         an empty file for each release, which a full disk still takes: name, data and generation
//	responses-v1/…         the key of each response, which is slow to read
const (
	mirrorFile = "mirror.json"
	markerWord = "release"
)

// The versions of mirrorFile. A folder keeps the first until it gets a pack. A program that cannot read packs then
// refuses it, and does not take its answers for missing.
const (
	firstVersion     = 1
	versionWithPacks = 2
)

// mirrorRecord is the content of mirrorFile.
type mirrorRecord struct {
	Version  int              `json:"version"`
	Upstream string           `json:"upstream"`
	Release  upstream.Release `json:"release"`
}

// releases lists the releases of a folder, in the order in which it got them.
type releases []upstream.Release

func compareReleases(a, b upstream.Release) int {
	return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(len(a.Name), len(b.Name)),
		cmp.Compare(a.Name, b.Name), cmp.Compare(a.Data, b.Data))
}

func (list releases) has(r upstream.Release) bool {
	_, found := slices.BinarySearchFunc(list, r, compareReleases)
	return found
}

// add inserts a release, unless it is listed.
func (list *releases) add(r upstream.Release) {
	i, found := slices.BinarySearchFunc(*list, r, compareReleases)
	if !found {
		*list = slices.Insert(*list, i, r)
	}
}

// latest returns the zero value for an empty list.
func (list releases) latest() upstream.Release {
	if len(list) == 0 {
		return upstream.Release{}
	}
	return list[len(list)-1]
}

// find returns the last generation of a release. The mirror has given up the earlier ones.
func (list releases) find(name string) (upstream.Release, bool) {
	for _, r := range slices.Backward(list) {
		if r.Name == name {
			return r, true
		}
	}
	return upstream.Release{}, false
}

// String lists the names.
func (list releases) String() string {
	var names []string
	for _, r := range list {
		if r.Name != "" && !slices.Contains(names, r.Name) {
			names = append(names, r.Name)
		}
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// An index is what the small files of a folder say.
type index struct {
	server  *url.URL         // nil if mirrorFile is missing or damaged
	release upstream.Release // of mirrorFile
	version int              // of mirrorFile
	markers releases
}

// readIndex takes a missing folder for an empty one. It refuses the folder of a newer program.
func readIndex(dir string) (index, error) {
	var found index

	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return found, err
	}
	for _, file := range files {
		r, ok := parseMarker(file.Name())
		if ok {
			found.markers.add(r)
		}
	}

	text, err := os.ReadFile(filepath.Join(dir, mirrorFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return found, err
	}

	var record mirrorRecord
	err = json.Unmarshal(text, &record)
	if record.Version > versionWithPacks {
		return found, fmt.Errorf("a newer program has written %s (version %d); upgrade, or give another folder",
			mirrorFile, record.Version)
	}

	server, invalid := ParseURL(record.Upstream)
	if err == nil && invalid == nil && record.Version >= firstVersion {
		found.server, found.release = server, record.Release
		found.version = record.Version
	}
	return found, nil
}

// all returns the releases of mirrorFile and of the markers.
func (idx index) all() releases {
	var all releases
	if idx.release.Name != "" {
		all.add(idx.release)
	}

	for _, r := range idx.markers {
		all.add(r)
	}
	return all
}

func markerName(r upstream.Release) string {
	return fmt.Sprintf("%s,%s,%s,%d", markerWord, url.QueryEscape(r.Name), url.QueryEscape(r.Data), r.Generation)
}

func parseMarker(file string) (r upstream.Release, ok bool) {
	parts := strings.Split(file, ",")
	if len(parts) != 4 {
		return r, false
	}

	// After an error, the name below differs.
	r.Name, _ = url.QueryUnescape(parts[1])
	r.Data, _ = url.QueryUnescape(parts[2])
	r.Generation, _ = strconv.Atoi(parts[3])
	return r, markerName(r) == file
}

// keyStart matches the start of the cache keys that package upstream makes for a mirror.
var keyStart = regexp.MustCompile(`^m1 (.+?) ("(?:[^"\\]|\\.)*") ("(?:[^"\\]|\\.)*") ([0-9]{1,9}) `)

// parseKey returns the server's identity and the release that a response belongs to.
func parseKey(key string) (server string, r upstream.Release, ok bool) {
	parts := keyStart.FindStringSubmatch(key)
	if parts == nil {
		return "", r, false
	}

	name, nameErr := strconv.Unquote(parts[2])
	data, dataErr := strconv.Unquote(parts[3])
	generation, _ := strconv.Atoi(parts[4]) // nine digits fit
	return parts[1], upstream.Release{Name: name, Data: data, Generation: generation}, nameErr == nil && dataErr == nil
}

// identity omits the scheme, which does not change the data.
func identity(server *url.URL) string { return server.Host + server.Path }
