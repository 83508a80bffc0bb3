package dashboard

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/protocol/columntitles"
	"mirrornet/pkg/util/textfile/idtitles"
)

// AssetPath is the URL prefix of the pages' style sheets, scripts and images.
const AssetPath = "/-/assets/"

//go:embed assets
var assetFiles embed.FS

// assets serves the embedded files. All URLs contain one hash of all files, so modules can import each other by
// relative name and a browser never uses cached files of another version.
type assets struct {
	base  string           // AssetPath + hash + "/"
	files map[string]asset // by their path below assets/
}

type asset struct {
	mediaType string

	// These do their work at the first call, so that a node starts sooner.
	plain   func() []byte
	zipped  func() []byte
	imports func() []string // modules that a script imports statically
}

var mediaTypes = map[string]string{".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".svg": "image/svg+xml"}

// forReaders matches what only readers of a script need: a line that has only a comment or a part of one, a comment
// after a statement, and the indentation. Browsers get the same number of lines, so that errors keep their line numbers.
var forReaders = regexp.MustCompile(`(?m)^ *(?://|/\*\*| \*/?)(?: .*)?$|^ +|([;,{]) // .*$`)

var styleComment = regexp.MustCompile(`(?s)/\*.*?\*/`)

// sharedLists holds the JSON of the modules whose lists Go reads too. Not every browser imports JSON, so it is served
// as a script, in place of the file of that name.
var sharedLists = map[string]string{
	"shared/id-titles.js":       idtitles.JSON,
	"annotate/column-titles.js": columntitles.JSON,
}

func newAssets() (*assets, error) {
	a := &assets{files: map[string]asset{}}
	sum := sha256.New()
	err := fs.WalkDir(assetFiles, "assets", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := assetFiles.ReadFile(name)
		if err != nil {
			return err
		}
		mediaType := mediaTypes[path.Ext(name)]
		if mediaType == "" {
			return fmt.Errorf("%s: unknown media type", name)
		}
		name = strings.TrimPrefix(name, "assets/")
		if lists, isShared := sharedLists[name]; isShared {
			text = []byte("export default " + lists)
		}

		fmt.Fprintf(sum, "%s %d\n%s", name, len(text), text)

		plain := sync.OnceValue(func() []byte { return withoutComments(name, text) })
		zipped := sync.OnceValue(func() []byte { return zipAsset(plain()) })
		imports := sync.OnceValue(func() []string { return importsOf(name, plain()) })
		a.files[name] = asset{mediaType, plain, zipped, imports}
		return nil
	})
	a.base = AssetPath + hex.EncodeToString(sum.Sum(nil)[:8]) + "/"
	return a, err
}

func withoutComments(name string, text []byte) []byte {
	switch path.Ext(name) {
	case ".js":
		return forReaders.ReplaceAll(text, []byte("$1"))
	case ".css":
		return styleComment.ReplaceAll(text, nil)
	}
	return text
}

func zipAsset(text []byte) []byte {
	var zipped bytes.Buffer
	z := newZipper(gzip.BestCompression)
	z.Reset(&zipped)
	writeAndClose(z, text)
	return zipped.Bytes()
}

var importStatement = regexp.MustCompile(`(?m)^(?:import|import [^;']*from|export [^;'=]*from) '(\.[^']+)';`)

// importsOf returns the assets that the script of that name imports statically.
func importsOf(name string, script []byte) (names []string) {
	for _, match := range importStatement.FindAllSubmatch(script, -1) {
		names = append(names, path.Join(path.Dir(name), string(match[1])))
	}
	return names
}

// imports returns all modules that the scripts import, directly or not, and those that they run later. A page preloads
// them, so that the browser needs no round trip for each level of imports.
func (a *assets) imports(scripts, later []string) []string {
	all := slices.Concat(scripts, later)

	for i := 0; i < len(all); i++ {
		script, found := a.files[all[i]]
		if !found {
			continue // url reports it
		}

		for _, name := range script.imports() {
			if !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	return all[len(scripts):]
}

// url returns the URL of an asset. An error means that a template names a missing file.
func (a *assets) url(name string) (string, error) {
	if _, ok := a.files[name]; !ok {
		return "", fmt.Errorf("no asset %s", name)
	}
	return a.base + name, nil
}

// ServeHTTP serves an asset. During an upgrade, a page from another node may request a different hash. That request
// gets this version's file with Cache-Control: no-store.
func (a *assets) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	hash, name, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, AssetPath), "/")
	f, found := a.files[name]

	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	if AssetPath+hash+"/" != a.base {
		h.Set("Cache-Control", "no-store")
	}
	if !found || !strings.HasPrefix(r.URL.Path, AssetPath) {
		h.Set("Cache-Control", "no-store")
		http.Error(w, "asset not found; reload the page", http.StatusNotFound)
		return
	}
	h.Set("Content-Type", f.mediaType)
	h.Set("Vary", "Accept-Encoding")
	body, tag := f.plain(), strings.Trim(strings.TrimPrefix(a.base, AssetPath), "/")
	if respond.AcceptsGzip(r.Header) {
		h.Set("Content-Encoding", "gzip")
		body, tag = f.zipped(), tag+"-gzip"
	}
	h.Set("ETag", `"`+tag+`"`)
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
}
