package region

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// A file is an entry of the folder, with its content or its read error.
type file struct {
	path   string
	data   []byte
	err    error
	nested bool // it lies in a subfolder, and is not read
}

// name splits the file name into a region name and an extension.
func (f file) name() (Name, string) {
	name, extension, _ := strings.Cut(filepath.Base(f.path), ".")
	if isYAML(filepath.Ext(f.path)) { // "us.east.yaml" has an invalid name but a valid extension
		extension = filepath.Ext(f.path)
		name = strings.TrimSuffix(filepath.Base(f.path), extension)
	}
	return Name(name), extension
}

func isYAML(extension string) bool {
	extension = strings.ToLower(strings.TrimPrefix(extension, "."))
	return extension == "yaml" || extension == "yml"
}

// maxRereads limits the work on a folder that never stops changing.
const maxRereads = 5

// read repeats [readOnce] until two results in a row agree. If the folder changes during one pass, that pass can
// return files that never existed together, or an error for a file that was just removed.
func read(dir string) []file {
	files := readOnce(dir)

	for range maxRereads {
		again := readOnce(dir)
		if sum(again) == sum(files) {
			break
		}
		files = again
	}

	return files
}

// readOnce returns the YAML files and the misnamed or misplaced region files in dir. If dir cannot be read, it returns
// one entry with that error.
func readOnce(dir string) []file {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return []file{{path: dir, err: err}}
	}
	var files []file
	for _, e := range entries {
		f := file{path: filepath.Join(dir, e.Name())}
		switch {
		case strings.HasPrefix(e.Name(), "."):
			continue
		case isYAML(filepath.Ext(e.Name())):
			f.data, f.err = readFile(f.path)
		case !e.Type().IsRegular():
			files = append(files, nestedFiles(f.path)...)
			continue
		default:
			if !hasWrongExtension(f) {
				continue
			}
		}
		files = append(files, f)
	}
	return files
}

// maxNested limits the entries that are examined in one subfolder, which may hold anything.
const maxNested = 200

// nestedFiles returns the region files below a subfolder. It passes over folders with names like old or .git.
func nestedFiles(dir string) (files []file) {
	examined := 0

	_ = fs.WalkDir(os.DirFS(dir), ".", func(below string, e fs.DirEntry, err error) error { // returns no error
		examined++
		if examined > maxNested {
			return fs.SkipAll
		}
		if err != nil {
			return nil
		}

		f := file{path: filepath.Join(dir, below), nested: true}
		base := strings.ToLower(filepath.Base(f.path))
		setAside := strings.HasPrefix(base, ".") || slices.Contains(backupExtensions, "."+base)

		if setAside && e.IsDir() {
			return fs.SkipDir
		}
		if !setAside && isYAML(filepath.Ext(base)) && hasKeys(f.path, regionKeys) {
			files = append(files, f)
		}
		return nil
	})
	return files
}

// nestedNote tells where a file in a subfolder of dir belongs.
func (f file) nestedNote(dir string) Problem {
	name, _ := f.name()
	if slices.Contains([]Name{"region", "config", "index", "main"}, name) {
		name = Name(filepath.Base(filepath.Dir(f.path)))
	}

	return Problem{File: f.path, Line: 1, Col: 1,
		What:   "this looks like a region file, but is ignored because it lies in a subfolder",
		Advice: fmt.Sprintf("move it to %s.yaml, or out of the folder", filepath.Join(dir, string(name)))}
}

// sum hashes the input of parse.
func sum(files []file) (out [sha256.Size]byte) {
	h := sha256.New()
	for _, f := range files {
		fmt.Fprintf(h, "%q %d %q\n", f.path, len(f.data), fmt.Sprint(f.err))
		h.Write(f.data)
	}
	h.Sum(out[:0])
	return out
}

// backupExtensions mark copies left by editors, package managers and operators.
var backupExtensions = []string{".bak", ".backup", ".disabled", ".dist", ".dpkg-dist", ".dpkg-old", ".example", ".md",
	".new", ".off", ".old", ".orig", ".part",
	".rej", ".rpmnew", ".rpmsave", ".sample", ".save", ".swp", ".tmp"}

var (
	regionKeys  = regexp.MustCompile(`(?m)^(url|location)[ \t]*:`)
	networkKeys = regexp.MustCompile(`(?m)^(canonical|home)[ \t]*:`)
)

// hasWrongExtension reports whether f looks like a region file but has an ignored extension, as in asia.yaml.txt.
func hasWrongExtension(f file) bool {
	base := filepath.Base(f.path)
	if strings.HasSuffix(base, "~") || strings.HasPrefix(base, "#") ||
		slices.Contains(backupExtensions, strings.ToLower(filepath.Ext(base))) {
		return false
	}
	name, _ := f.name()
	keys := regionKeys
	if name == "network" {
		keys = networkKeys
	} else if !name.Valid() {
		return false
	}
	return hasKeys(f.path, keys)
}

// hasKeys reports whether a small file has two of the keys.
func hasKeys(path string, keys *regexp.Regexp) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > 64<<10 { // too large for a region file
		return false
	}
	data, err := readFile(path)
	if err != nil {
		return false
	}
	if text, err := textfile.Decode(data); err == nil {
		data = text
	}
	found := keys.FindAll(data, 2)
	return len(found) == 2 && !bytes.Equal(found[0], found[1])
}
