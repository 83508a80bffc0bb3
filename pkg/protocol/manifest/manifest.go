// Package manifest defines the file that lists a data folder's content, and the paths that it names. Origins write and
// publish it, replicas pull by it, and an edge reads it to invite a replica.
package manifest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Name is the name of the manifest in a folder.
const Name = "manifest.json"

// Manifest lists the content of a folder.
type Manifest struct {
	Serial    int64      `json:"serial"` // grows with each change
	Index     *File      `json:"index"`  // of stable IDs; may be nil
	Databases []Database `json:"databases"`
}

// File is a file of a folder.
type File struct {
	Path   string `json:"path"` // relative to the folder, with slashes
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"` // in hexadecimal
}

// SizeOf returns the bytes of some files.
func SizeOf(files []File) (bytes int64) {
	for _, f := range files {
		bytes += f.Size
	}
	return bytes
}

// Database names a database's file, and holds what a reader needs before it opens that file.
type Database struct {
	Name          string `json:"name"`
	Owner         string `json:"owner"`
	Kind          string `json:"kind"`
	SchemaVersion int    `json:"schema_version"`
	Position      int    `json:"position"` // in the order of first loads
	File          File   `json:"file"`

	Fingerprint string              `json:"fingerprint"`        // of the rows
	Assembly    string              `json:"assembly,omitempty"` // version of the default coordinate system
	Meta        map[string][]string `json:"meta,omitempty"`     // the keys of the meta table that describe the species
	Totals      Totals              `json:"totals,omitzero"`
	// SequenceNames covers the names and synonyms of a core database's sequences. If it is nil, any name may occur.
	SequenceNames []NameRange `json:"sequence_names,omitempty"`
	// Genomes holds the assemblies of a compara database by genome name. If it is nil, only the file tells them.
	Genomes map[string][]string `json:"genomes,omitzero"`
	// Skipped lists the tables that the load left out, although some requests need them.
	Skipped []string `json:"skipped,omitempty"`
	// Deferred lists the tables that an incomplete core database lacks. A later load can add them.
	Deferred []string `json:"deferred,omitempty"`

	VCF    string  `json:"vcf,omitempty"`    // base name of the VCF file from which it was loaded
	Linked *Linked `json:"linked,omitempty"` // set if that file is read in place
	// VCFs lists all files of a database that was loaded from several. VCF then names the first, and Linked is nil.
	VCFs []VCF `json:"vcfs,omitempty"`
	// Segments are further files of the database, with the index of its large VCF files.
	Segments []File `json:"segments,omitempty"`
}

// Files returns the database's main file, and then its segments.
func (d *Database) Files() []File { return append([]File{d.File}, d.Segments...) }

// VCF is a file from which variants were loaded.
type VCF struct {
	Name   string  `json:"name"`             // without its folder
	Linked *Linked `json:"linked,omitempty"` // set if the file is read in place
}

// VariantFiles returns the VCF files of a database, whatever their number.
func (d *Database) VariantFiles() []VCF {
	if len(d.VCFs) > 0 || (d.VCF == "" && d.Linked == nil) {
		return d.VCFs
	}
	return []VCF{{d.VCF, d.Linked}}
}

// SetVariantFiles sets VCF, Linked and VCFs. One file gets the form that all versions read.
func (d *Database) SetVariantFiles(files []VCF) {
	d.VCF = ""
	d.Linked = nil
	d.VCFs = nil

	switch {
	case len(files) == 1:
		d.VCF, d.Linked = files[0].Name, files[0].Linked
	case len(files) > 1:
		d.VCF, d.VCFs = files[0].Name, files
	}
}

// Totals holds the facts that lists of genomes state about a database.
type Totals struct {
	AssemblyLevel string `json:"assembly_level,omitzero"` // name of the highest coordinate system
	Bases         int64  `json:"bases,omitzero"`          // of the top-level sequences
	HasAlignments bool   `json:"has_alignments,omitzero"` // of DNA or proteins
	HasArrays     bool   `json:"has_arrays,omitzero"`     // microarrays
}

// NameRange holds the first and the last of some names, in lower case.
type NameRange [2]string

// Linked is a VCF file that is read in place. Its paths tell where to look, and do not identify it.
type Linked struct {
	Relative string `json:"relative_path"` // to the folder
	Absolute string `json:"absolute_path"`
	Size     int64  `json:"size"`
	Digest   string `json:"digest"`           // of samples, which are quick to compare
	SHA256   string `json:"sha256,omitempty"` // of all bytes
}

// Put adds a database. If one has the same name, Put replaces it and keeps its position.
func (m *Manifest) Put(d Database) {
	last := 0
	for i, other := range m.Databases {
		if other.Name == d.Name {
			d.Position = other.Position
			m.Databases[i] = d
			return
		}
		last = max(last, other.Position)
	}

	d.Position = last + 1
	m.Databases = append(m.Databases, d)
}

// Files returns the files of the databases, and then the index.
func (m *Manifest) Files() []File {
	files := make([]File, 0, len(m.Databases)+1)
	for i := range m.Databases {
		files = append(files, m.Databases[i].Files()...)
	}

	if m.Index != nil {
		files = append(files, *m.Index)
	}
	return files
}

const (
	DatabasesDir = "databases"
	hashDigits   = 16 // of the SHA-256 in a file's name
)

func DatabasePath(name, sha256 string) string {
	return DatabasesDir + "/" + name + "." + sha256[:hashDigits] + ".sqlite"
}

func IndexPath(sha256 string) string { return "ids." + sha256[:hashDigits] + ".index" }

// OwnPath matches the files that a Writer makes. It deletes no others.
var OwnPath = regexp.MustCompile(
	`^(databases/.+\.[0-9a-f]{16}\.sqlite|ids\.[0-9a-f]{16}\.index|linked/[0-9a-f]{16}\.vcf\.gz|\.new-\d+)$`)

// Check fails if a field is invalid. It keeps all paths inside the folder.
func (m *Manifest) Check() error {
	if m.Serial < 0 {
		return fmt.Errorf("serial %d is negative", m.Serial)
	}

	names := make(map[string]bool, len(m.Databases))
	for i := range m.Databases {
		d := &m.Databases[i]
		if names[d.Name] {
			return fmt.Errorf("database %q is listed twice", d.Name)
		}
		names[d.Name] = true

		if err := d.Check(); err != nil {
			return fmt.Errorf("database %q: %w", d.Name, err)
		}
	}

	if m.Index == nil {
		return nil
	}
	if err := m.Index.check(IndexPath); err != nil {
		return fmt.Errorf("index: %w", err)
	}
	return nil
}

func (d *Database) Check() error {
	if err := CheckName(d.Name); err != nil {
		return err
	}
	if slices.Contains([]string{d.Owner, d.Kind, d.Fingerprint}, "") {
		return errors.New("owner, kind and fingerprint are required")
	}

	if len(d.VCFs) > 0 && (d.VCF == "" || d.Linked != nil) {
		return errors.New("vcfs requires vcf, and excludes linked")
	}

	for _, v := range d.VariantFiles() {
		if v.Linked != nil && slices.Contains([]string{v.Name, v.Linked.Absolute, v.Linked.Digest}, "") {
			return errors.New("a linked file requires vcf, absolute_path and digest")
		}

		f, ok := v.LinkedCopy()
		if !ok {
			continue
		}
		if err := f.check(linkedPath); err != nil {
			return fmt.Errorf("linked: %w", err)
		}
	}

	for _, f := range d.Files() {
		if err := f.check(func(sha256 string) string { return DatabasePath(d.Name, sha256) }); err != nil {
			return err
		}
	}
	return nil
}

// CheckName fails if a database's name cannot be part of a file's name.
func CheckName(name string) error {
	if name == "" || name[0] == '.' || strings.ContainsAny(name, "/\\\x00\n") {
		return errors.New("the name must not be empty, start with a dot, or contain a slash or a line break")
	}
	return nil
}

func (f *File) check(pathOf func(sha256 string) string) error {
	if len(f.SHA256) != 64 || strings.Trim(f.SHA256, "0123456789abcdef") != "" {
		return fmt.Errorf("sha256 %q is not 64 hexadecimal digits", f.SHA256)
	}
	if f.Size < 0 {
		return fmt.Errorf("size %d is negative", f.Size)
	}

	want := pathOf(f.SHA256)
	if f.Path != want {
		return fmt.Errorf("path is %q, and must be %q", f.Path, want)
	}
	return nil
}

// Clone returns a copy whose databases and index can be replaced.
func (m *Manifest) Clone() *Manifest {
	c := &Manifest{Serial: m.Serial, Databases: slices.Clone(m.Databases)}
	if m.Index != nil {
		c.Index = new(*m.Index)
	}
	return c
}
