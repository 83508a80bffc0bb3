package manifest

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
)

// SignatureName is the name of the minisign signature of the published manifest. No other published file changes.
const SignatureName = Name + SignatureSuffix

const (
	SignatureSuffix = ".minisig"
	PublishedDir    = "published"
	LinkedDir       = "linked"
)

var publishedManifest = regexp.MustCompile(`^published/manifest\.[0-9a-f]{16}\.json$`)

// PublishedPath returns the path of the published copy of a manifest. Its signature lies beside it.
func PublishedPath(text []byte) string {
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%s/manifest.%x.json", PublishedDir, sum[:hashDigits/2])
}

// IsPublishedPath reports whether path has the form of a result of [PublishedPath].
func IsPublishedPath(path string) bool { return publishedManifest.MatchString(path) }

// CompressedPath returns the path of the file's compressed copy in a published folder.
func (f File) CompressedPath() string { return PublishedDir + "/" + f.SHA256[:hashDigits] + ".zst" }

// LinkedCopy returns a replica's copy of the file. It reports false unless the file is linked, and its hash is known.
func (v VCF) LinkedCopy() (File, bool) { return v.Linked.Copy() }

// Copy is like [VCF.LinkedCopy]. l may be nil.
func (l *Linked) Copy() (File, bool) {
	if l == nil || len(l.SHA256) < hashDigits {
		return File{}, false
	}
	return File{Path: linkedPath(l.SHA256), Size: l.Size, SHA256: l.SHA256}, true
}

// IsOwned reports whether the file is the folder's own, which lies where a replica has its copy. l may be nil.
func (l *Linked) IsOwned() bool {
	own, ok := l.Copy()
	return ok && l.Relative == own.Path
}

// OwnFiles returns all that the folder holds for the database: its files, and the VCF files that the folder owns.
func (d *Database) OwnFiles() []File {
	files := d.Files()
	for _, v := range d.VariantFiles() {
		if own, _ := v.LinkedCopy(); v.Linked.IsOwned() && !slices.Contains(files, own) {
			files = append(files, own)
		}
	}
	return files
}

// OwnFiles is like Files, with the VCF files that the folder owns.
func (m *Manifest) OwnFiles() (files []File) {
	for i := range m.Databases {
		files = append(files, m.Databases[i].OwnFiles()...)
	}

	if m.Index != nil {
		files = append(files, *m.Index)
	}
	return files
}

func linkedPath(sha256 string) string { return LinkedDir + "/" + sha256[:hashDigits] + ".vcf.gz" }

// FilesAndCopies is like Files, with a replica's copies of the linked files.
func (m *Manifest) FilesAndCopies() []File {
	files := m.Files()
	for i := range m.Databases {
		for _, v := range m.Databases[i].VariantFiles() {
			f, ok := v.LinkedCopy()
			if ok {
				files = append(files, f)
			}
		}
	}
	return files
}
