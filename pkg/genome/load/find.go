package load

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
)

// dumpFolder is the local or remote folder of one database's dump.
type dumpFolder struct {
	entry   genomedb.Entry
	release int // the Ensembl release in its name, or 0
	// genomes is the Ensembl Genomes release in its name, or 0.
	genomes      int
	dir          string          // path or URL
	schemas      []file          // one, or one per table as mysqldump --tab writes them
	tables       map[string]file // by table name in lower case
	files        []string        // names of all files in dir
	complete     bool            // the publisher has no further files: dir is on a site, or has CHECKSUMS
	multiSpecies bool            // a collection database, which is not loaded
	oddSums      string          // a note on the skipped lines of CHECKSUMS, or ""
}

// file is one file of a dump.
type file struct {
	name  string
	path  string   // "" until a remote file is downloaded
	from  *url.URL // nil for a local file
	size  int64    // -1 if unknown
	stamp string   // differs between versions of the file

	isKept  bool // its download serves two groups of tables
	isEager bool // its download does not wait for the loader; see loadDNALast
	sum     sitefetch.Checksum

	isStale bool // the download was accepted although it differs from sum
}

func (f file) hasSum() bool { return f.sum.String() != "" }

// place returns the file's path or URL for messages.
func (f file) place() string {
	if f.from != nil {
		return redact.URL(f.from.String())
	}
	return f.path
}

func (d dumpFolder) bytes() (n int64) {
	for _, f := range d.tables {
		n += max(f.size, 0)
	}
	return n
}

// sources returns the dumps to load from a folder or site, and plans the selected homologies.
func (l *loader) sources(ctx context.Context, from string, want selection) (dumps []dumpFolder, err error) {
	wantsHomologies := slices.Contains(want.kinds, homologyschema.Kind)
	if wantsHomologies && len(want.species) == 0 {
		return nil, errHomologiesOfWhom
	}

	if isSite(from) {
		l.notify = l.downloads.addTo(l.notify)
	}

	if !want.hasOnly(homologyschema.Kind) {
		dumps, err = l.selectDumps(ctx, from, want)
	}
	for _, d := range dumps {
		if d.oddSums != "" {
			l.note("%s", d.oddSums)
		}
	}
	if err != nil || !wantsHomologies {
		return dumps, err
	}

	l.homologySources, err = l.findHomologies(ctx, from, want, dumps)
	isTooOld := want.release > lastRelease-genomesBehind && want.release < firstHomologies
	if err != nil && isTooOld {
		return nil, fmt.Errorf("the files of each species' homologies begin with release %d, so release %d has none: "+
			"leave out the kind homologies, or select a later release", firstHomologies, want.release)
	}

	for _, h := range l.homologySources {
		l.progress.BytesTotal += max(h.file.size, 0)
	}
	return dumps, err
}

func (l *loader) selectDumps(ctx context.Context, from string, want selection) ([]dumpFolder, error) {
	found, err := l.find(ctx, from, want.withFormerNames())
	if err != nil {
		return nil, err
	}

	want = want.among(found)
	found = slices.DeleteFunc(found, func(d dumpFolder) bool { return !want.matches(d) })

	if want.anyOntology && want.hasOnly("ontology", homologyschema.Kind) {
		want.species = nil // they need no dumps
	}

	settled, err := l.noteLacks(ctx, want)
	if err != nil {
		return nil, err
	}

	want.species = slices.DeleteFunc(want.species, func(name string) bool { return slices.Contains(settled, name) })
	if len(settled) > 0 && len(want.species) == 0 {
		return nil, nil
	}

	if err := l.refuseCollections(ctx, found, from, want); err != nil {
		return nil, err
	}
	if err := l.checkOntology(found, from, want); err != nil {
		return nil, err
	}
	return checkDumps(found, from, want)
}

// checkOntology reports a selected ontology database that is missing. That fails a load of BioMart's data.
func (l *loader) checkOntology(found []dumpFolder, from string, want selection) error {
	isFound := slices.ContainsFunc(found, func(d dumpFolder) bool { return d.entry.Kind == "ontology" })
	if isFound || !slices.Contains(want.kinds, "ontology") {
		return nil
	}

	const missing = "there is no dump of the kind ontology in or below %s: leave out that kind, and load it from " +
		"Ensembl's main site"
	if slices.Contains(want.kinds, homologyschema.Kind) {
		return fmt.Errorf(missing, from)
	}

	l.note(missing, from)
	return nil
}

func (l *loader) find(ctx context.Context, from string, want selection) ([]dumpFolder, error) {
	if isSite(from) {
		return findSite(ctx, from, l.site, want, l.lacks)
	}
	return findLocal(from, want, l.lacks)
}

// findLocal returns the selected dumps in and below root, sorted by path. It adds to lacks.
func findLocal(root string, want selection, lacks ensemblLacks) ([]dumpFolder, error) {
	if st, err := os.Stat(root); err != nil {
		return nil, err
	} else if !st.IsDir() {
		return nil, fmt.Errorf("%s is a file: give the folder of a dump, or a folder of such folders", root)
	}
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	if _, _, _, err := identify(root, filepath.Base(root), filepath.Base(filepath.Dir(root))); err != nil {
		if root, err = filepath.EvalSymlinks(root); err != nil { // a link may have any name
			return nil, err
		}
	}
	w := walker{want: want, lacks: lacks, seen: map[string]bool{}}
	if err := w.folder(root); err != nil {
		return nil, err
	}
	if len(w.found) == 0 && w.archive != "" {
		return nil, fmt.Errorf("no dump in or below %s, only the archive %s: unpack it first", root, w.archive)
	}
	slices.SortFunc(w.found, func(a, b dumpFolder) int { return strings.Compare(a.dir, b.dir) })
	return w.found, nil
}

// walker finds dumps in local folders. It follows symbolic links.
type walker struct {
	want    selection
	lacks   ensemblLacks
	seen    map[string]bool // visited folders, by resolved path
	found   []dumpFolder
	archive string // an archive that may hold a dump
}

func (w *walker) folder(dir string) error {
	real, err := filepath.EvalSymlinks(dir)
	if err != nil || w.seen[real] {
		return err
	}
	w.seen[real] = true

	s, ok, err := inspect(dir, w.want)
	if err != nil {
		return err
	}
	if ok {
		w.found = append(w.found, s)
	}

	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	var names, links []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		switch {
		case w.want.passesOver(e.Name(), names):
		case e.IsDir():
			if err := w.folder(path); err != nil {
				return err
			}
		case e.Type()&fs.ModeSymlink != 0:
			if st, err := os.Stat(path); err == nil && st.IsDir() {
				links = append(links, path)
			}
		case isArchive(e.Name()):
			w.archive = path
		}
	}

	w.lacks.addListing(dir, names, w.want)

	for _, path := range links { // links come last, so a folder's real name wins
		if err := w.folder(path); err != nil {
			return err
		}
	}
	return nil
}

// checkDumps verifies that there is a dump to load, that no database occurs twice and that no selected species is
// missing.
func checkDumps(found []dumpFolder, root string, want selection) ([]dumpFolder, error) {
	if len(found) == 0 {
		if want.any() {
			return nil, fmt.Errorf("no dump in or below %s matches %s%s", root, want, want.afterLastRelease())
		}
		return nil, fmt.Errorf("no dump in or below %s: a dump is a folder with table.sql and a TABLE.txt per table", root)
	}
	byOwner := map[string][]dumpFolder{}
	for _, s := range found {
		for _, other := range byOwner[s.entry.Owner] {
			if other.entry.Conflicts(s.entry) && !s.multiSpecies {
				return nil, fmt.Errorf("%s and %s are both the %s database of %s: load one of them", other.dir, s.dir,
					s.entry.Kind, s.entry.Owner)
			}
		}
		byOwner[s.entry.Owner] = append(byOwner[s.entry.Owner], s)
	}
	if missing := want.missing(found); missing != "" {
		return nil, fmt.Errorf("no dump in or below %s matches the species %s: use its production name, such as "+
			"homo_sapiens", root, missing)
	}
	return found, nil
}

// inspect returns the source for a local folder and reports whether it is a selected dump.
func inspect(dir string, want selection) (dumpFolder, bool, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return dumpFolder{}, false, err
	}
	var files []file
	for _, e := range entries {
		if e.IsDir() {
			continue
		}
		f := file{name: e.Name(), path: filepath.Join(dir, e.Name())}
		if st, err := os.Stat(f.path); err == nil {
			f.size, f.stamp = st.Size(), st.ModTime().UTC().Format(time.RFC3339Nano)
		}
		files = append(files, f)
	}
	return assemble(dir, filepath.Base(dir), filepath.Base(filepath.Dir(dir)), files, want,
		func(f file) ([]byte, error) { return os.ReadFile(f.path) })
}

// assemble builds a source from a folder's files and reports whether it is a selected dump. read reads the CHECKSUMS
// file.
func assemble(dir, base, parent string, files []file, want selection,
	read func(file) ([]byte, error)) (dumpFolder, bool, error) {
	base = databaseName(base)
	d := dumpFolder{dir: dir, tables: map[string]file{}}
	byName := map[string]file{}
	var schemas []string
	for _, f := range files {
		byName[f.name] = f
		d.files = append(d.files, f.name)
		d.complete = d.complete || f.from != nil || strings.EqualFold(f.name, "CHECKSUMS")
		plain := unpackedName(f.name)
		isTwin := func(other file) bool { return unpackedName(other.name) == plain && filepath.Ext(other.name) != ".bz2" }
		if filepath.Ext(f.name) == ".bz2" && slices.ContainsFunc(files, isTwin) {
			continue
		}

		switch filepath.Ext(plain) {
		case ".sql":
			schemas = append(schemas, f.name)
		case ".txt":
			table := strings.TrimSuffix(plain, ".txt")
			if other, ok := d.tables[table]; ok {
				return d, false, fmt.Errorf("%s and %s hold the same table: remove one of them",
					other.place(), f.place())
			}
			d.tables[table] = f
		}
	}
	if len(schemas) == 0 {
		if published.MatchString(base) && len(d.tables) > 0 {
			return d, false, fmt.Errorf("%s has tables but no schema: %s.sql.gz or table.sql is missing, "+
				"fetch it again", dir, base)
		}
		return d, false, nil
	}
	var err error
	d.entry, d.release, d.genomes, err = identify(dir, base, parent)
	if err != nil && (parent == "mysql" || want.any()) {
		return d, false, nil // a mart or an internal Ensembl database
	}
	if err != nil || !want.matches(d) {
		return d, false, err
	}
	if isCollection(d.entry.Owner) {
		d.multiSpecies = true
		return d, true, nil
	}

	omitted := func(table string) bool { return want.omitted.has(d.entry.Kind, table) }
	maps.DeleteFunc(d.tables, func(table string, _ file) bool { return omitted(table) })

	schema := choose(schemas, base)
	if schema == "" {
		if err := d.perTable(schemas); err != nil {
			return d, false, err
		}
		for _, name := range schemas {
			d.schemas = append(d.schemas, byName[name])
		}
	} else {
		d.schemas = []file{byName[schema]}
	}

	// A schema may bear another name of the species. The meta table tells the species and the release.
	named := published.FindStringSubmatch(strings.TrimSuffix(unpackedName(schema), ".sql"))
	folder := published.FindStringSubmatch(base)
	if named != nil && folder != nil && named[2] != folder[2] {
		return d, false, fmt.Errorf("%s is named as a %s database, but holds the schema of %s: load a folder whose "+
			"name and schema agree", dir, folder[2], named[0])
	}

	for name, sums := range byName {
		if strings.EqualFold(name, "CHECKSUMS") {
			err = errors.Join(err, d.check(sums, byName, omitted, read))
		}
	}
	return d, err == nil, err
}

// perTable checks that each TABLE.txt has a TABLE.sql, as mysqldump --tab writes them.
func (d *dumpFolder) perTable(schemas []string) error {
	defined := map[string]bool{}
	for _, name := range schemas {
		defined[strings.TrimSuffix(unpackedName(name), ".sql")] = true
	}
	var without []string
	for table := range d.tables {
		if !defined[table] {
			without = append(without, table)
		}
	}
	if len(without) == len(d.tables) {
		return fmt.Errorf("%s has several schemas (%s): rename the right one to table.sql", d.dir, shortList(schemas))
	}
	if len(without) > 0 {
		slices.Sort(without)
		return fmt.Errorf("%s has a .sql file per table, but none for %s: dump it again", d.dir, shortList(without))
	}
	return nil
}

// check assigns each file its checksum from CHECKSUMS. A listed dump file that a local folder lacks is an error,
// unless its table is omitted. What a site lacks cannot be fetched, and is left to [loader.missing].
func (d *dumpFolder) check(sums file, byName map[string]file, omitted func(table string) bool,
	read func(file) ([]byte, error)) error {
	text, err := read(sums)
	if err != nil {
		return err
	}

	var known map[string]sitefetch.Checksum
	known, d.oddSums, err = parseSums(sums, text)
	if err != nil {
		return err
	}

	there := map[string]bool{}
	for name := range byName {
		there[strings.ToLower(name)] = true
	}

	for name, sum := range known {
		table, _, _ := strings.Cut(name, ".")
		needed := (strings.Contains(name, ".txt") && !omitted(table)) || strings.Contains(name, ".sql")
		if needed && sums.from == nil && !there[strings.ToLower(name)] && !there[strings.ToLower(name)+".bz2"] {
			return fmt.Errorf("%s names %s, which is missing from %s: %s", sums.place(), name, d.dir,
				adviceOn(d.files, table))
		}

		for i := range d.schemas {
			if strings.EqualFold(name, d.schemas[i].name) {
				d.schemas[i].sum = sum
			}
		}
		for table, f := range d.tables {
			if strings.EqualFold(f.name, name) {
				f.sum = sum
				d.tables[table] = f
			}
		}
	}

	return nil
}

func choose(schemas []string, base string) string {
	for _, want := range []string{"table.sql", "table.sql.gz", base + ".sql", base + ".sql.gz", base + ".sql.gz.bz2"} {
		if i := slices.IndexFunc(schemas, func(s string) bool { return strings.EqualFold(s, want) }); i >= 0 {
			return schemas[i]
		}
	}
	if len(schemas) == 1 {
		return schemas[0]
	}
	return ""
}
