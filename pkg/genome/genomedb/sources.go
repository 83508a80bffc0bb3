package genomedb

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// SourceKey is the meta key that lists the files of a database built from annotation files. Each value is a
// [SourceFile] in JSON.
const SourceKey = "mirrornet.source"

// SourceFile is a file from which a database was loaded.
type SourceFile struct {
	// Role is annotation, fasta, proteins, descriptions, xrefs, variants, chain, homologies, or table (of a dump).
	Role   string `json:"role"`
	Name   string `json:"name"`
	URL    string `json:"url,omitempty"`  // if the loader downloaded it
	Site   string `json:"site,omitempty"` // of a table, if its folders tell: main, or a division such as plants
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // of the bytes before decompression, in hexadecimal

	// CopySHA256 is that of the folder's copy of a VCF file, which lacks the header. It is empty for any other file.
	CopySHA256 string `json:"-"`
}

// storedSource is a value of [SourceKey]. Its field sha256 describes the file that is read, because every version of
// the loader takes the manifest's checksum from there, and deletes the copies that the manifest does not name.
type storedSource struct {
	SourceFile
	Original string `json:"original_sha256,omitempty"` // that of the user's file, if a copy is read
}

// MetaValue returns the file's value of [SourceKey].
func (f SourceFile) MetaValue() string {
	stored := storedSource{SourceFile: f}
	if f.CopySHA256 != "" {
		stored.SHA256, stored.Original = f.CopySHA256, f.SHA256
	}

	text, _ := json.Marshal(stored) // strings and numbers cannot fail
	return string(text)
}

// Sources returns the files from which the database was loaded. The list is empty if no loader recorded them.
func (d *Database) Sources() ([]SourceFile, error) {
	list, meta := d.dumpFiles, d.meta
	if d.inFolder != nil {
		stored, err := d.readDetails()
		if err != nil {
			return nil, fmt.Errorf("genomedb: %s: %w", d.Name, err)
		}
		list, meta = stored.dumpFiles, stored.meta
	}

	if list == "" || len(meta[SourceKey]) > 0 {
		list = "[" + strings.Join(meta[SourceKey], ",") + "]"
	}

	var stored []storedSource
	if err := json.Unmarshal([]byte(list), &stored); err != nil {
		return nil, fmt.Errorf("genomedb: %s: the list of source files is damaged, load it again: %w", d.Name, err)
	}

	files := make([]SourceFile, len(stored))
	for i, s := range stored {
		files[i] = s.SourceFile
		if s.Original != "" {
			files[i].SHA256, files[i].CopySHA256 = s.Original, s.SHA256
		}
	}
	return files, nil
}

// VariantSources describes the VCF files of a variation database, in their order. If it does not list them itself, they
// all came with the genes, and the core database does.
func VariantSources(core, variation *Database) ([]SourceFile, error) {
	sources, err := variation.Sources()
	if err == nil && len(sources) == 0 {
		sources, err = core.Sources()
	}
	return slices.DeleteFunc(sources, func(s SourceFile) bool { return s.Role != "variants" }), err
}

// siteKey is the key of a manifest's meta values that has the result of [Database.site]. So a partial replica knows it
// too. No meta table has the key.
const siteKey = "mirrornet.site"

// site returns the one of Ensembl's sites that a dump came from, as [loadlog.SiteOf] names it, or "".
func (d *Database) site() string {
	if d.inFolder != nil {
		stated := d.inFolder.summary.Meta[siteKey]
		if len(stated) > 0 {
			return stated[0]
		}

		// Opening the file is worth it only for a name that both kinds of site use.
		if !d.Held() || genomesRelease(d.Name) == 0 {
			return ""
		}
	}

	if site := d.recordedSite.Load(); site != nil {
		return *site
	}

	files, _ := d.Sources() // without them, the site is unknown
	if len(files) == 0 || files[0].Role != "table" {
		return ""
	}

	_, release, _ := ParseName(d.Name)
	site := cmp.Or(files[0].Site, loadlog.SiteOf(files[0].URL, release)) // not every version records Site
	d.recordedSite.Store(&site)
	return site
}

// loadRecord is what a file records about the load of one database.
type loadRecord struct {
	position int
	sources  string // a JSON list of SourceFile
}

// readLoads returns the records by database name. A file may have none.
func (f file) readLoads(ctx context.Context) (map[string]loadRecord, error) {
	recorded, err := f.hasColumn(ctx, loadlog.Prefix, loadlog.Table, "position")
	if err != nil || !recorded {
		return nil, err
	}

	rows, err := f.QueryContext(ctx, loadlog.SelectSQL)
	if err != nil {
		return nil, err
	}
	defer rows.Close()

	loads := map[string]loadRecord{}
	for rows.Next() {
		var name string
		var load loadRecord
		if err := rows.Scan(&load.position, &name, &load.sources); err != nil {
			return nil, err
		}
		loads[name] = load
	}
	return loads, rows.Err()
}
