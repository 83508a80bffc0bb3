package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/protocol/manifest"
)

// homologiesFolder has a folder for each species, below that of a release.
const homologiesFolder = "tsv/ensembl-compara/homologies"

// firstHomologies is the first release with files of homologies for each species.
const firstHomologies = 90

// homologyName matches the name of a file of homologies, with its release and its kind of gene trees. The release is
// Ensembl's also in Ensembl Genomes.
var homologyName = regexp.MustCompile(`^Compara\.(\d+)\.(protein|ncrna)_[\w-]+\.homologies\.tsv(\.gz)?$`)

// homologySource is a file of homologies on a site, or in a local copy of one.
type homologySource struct {
	species string
	file    file
	isWhole bool // the publisher has no further files of the species
}

// findHomologies returns the files of the selected species. dumps are the selected ones.
func (l *loader) findHomologies(ctx context.Context, from string, want selection, dumps []dumpFolder) ([]homologySource,
	error) {
	release, err := l.findRelease(ctx, from, want)
	if err != nil {
		return nil, err
	}
	all, err := l.list(ctx, release.child(homologiesFolder))
	if err != nil {
		return nil, fmt.Errorf("cannot list the homologies: %w", err)
	}

	var species []string
	for i, name := range want.species {
		// A selected name may be that of a database, or select only those of several species.
		named := slices.IndexFunc(dumps, func(d dumpFolder) bool { return isOf(d, name) })
		if named >= 0 {
			name = dumps[named].entry.Owner
		}
		isShared := name == "multi" || (named >= 0 && dumps[named].entry.Kind == "compara")
		if isShared {
			continue
		}

		switch {
		case slices.Contains(all.Folders, want.former[i]):
			species = append(species, want.former[i])
		case slices.Contains(all.Folders, name):
			species = append(species, name)
		default:
			return nil, fmt.Errorf("%s has no folder %s: use the species' production name, such as homo_sapiens; if "+
				"Ensembl has not compared it, load it without the kind homologies", all.at, name)
		}
	}
	if len(species) == 0 {
		return nil, errHomologiesOfWhom
	}
	slices.Sort(species)

	var found []homologySource
	for _, name := range slices.Compact(species) {
		files, err := l.homologiesOf(ctx, all.child(name), name, want.release)
		if err != nil {
			return nil, err
		}
		found = append(found, files...)
	}
	return found, nil
}

var errHomologiesOfWhom = errors.New("the kind homologies needs species, such as --species human,mouse")

// findRelease returns the folder of the selected release, which is from or one of its folders.
func (l *loader) findRelease(ctx context.Context, from string, want selection) (listedFolder, error) {
	top, err := l.list(ctx, from)
	if err != nil || slices.Contains(top.Folders, "tsv") {
		return top, err
	}

	releases, err := want.releaseFolders(top.at, top.Folders)
	if err != nil {
		return top, err
	}
	if len(releases) == 0 {
		if err := want.lacksRelease(top.at, top.Folders); err != nil {
			return top, err
		}
		return top, fmt.Errorf("%s has neither the folder %s nor that of %s: give --from a folder such as "+
			"https://ftp.ensembl.org/pub/, or give the files to --homologies", from, homologiesFolder,
			cmp.Or(selection{release: want.release}.String(), "a release"))
	}
	return listedFolder{at: top.child(releases[0])}, nil
}

// homologiesOf returns the files that a species' folder lists, with their sizes and checksums. Each collection of
// species that Ensembl compares has its own files, and many species are not in the collection "default".
func (l *loader) homologiesOf(ctx context.Context, at, species string, wantedRelease int) ([]homologySource, error) {
	dir, err := l.list(ctx, at)
	if err != nil {
		return nil, err
	}

	release, err := homologyRelease(dir, wantedRelease)
	if err != nil {
		return nil, err
	}
	sums, err := l.readSums(ctx, dir)
	if err != nil {
		return nil, err
	}

	names := homologyNames(dir.Files, release)
	absent := slices.DeleteFunc(homologyNames(slices.Collect(maps.Keys(sums)), release), func(name string) bool {
		plain := strings.TrimSuffix(name, ".gz")
		return slices.Contains(names, plain) || slices.Contains(names, plain+".gz")
	})
	if err := checkHomologyNames(dir, names, absent); err != nil {
		return nil, err
	}

	for _, name := range absent {
		l.note("%s lacks %s, which has a checksum there; that collection is not loaded", dir.at, name)
	}
	isWhole := len(absent) == 0 && (isSite(dir.at) || len(sums) > 0)

	var found []homologySource
	for _, name := range names {
		f, err := l.describeFile(ctx, dir.child(name), name)
		if err != nil {
			return nil, err
		}

		f.sum = sums[name]
		f.stamp = cmp.Or(f.sum.String(), f.stamp)
		if !f.hasSum() {
			l.note("%s: not verified, because its folder has no checksum of it", f.place())
		}
		found = append(found, homologySource{species, f, isWhole})
	}
	return found, nil
}

// releaseOfHomologies returns the release in the name of a file of homologies, and 0 for any other name.
func releaseOfHomologies(name string) (release int) {
	match := homologyName.FindStringSubmatch(name)
	if match != nil {
		release, _ = strconv.Atoi(match[1])
	}
	return release
}

// homologyRelease returns the release whose files to take from a folder: the wanted one, or else the latest.
func homologyRelease(dir listedFolder, wanted int) (latest int, err error) {
	for _, name := range dir.Files {
		release := releaseOfHomologies(name)
		isWanted := wanted != 0 && (wanted == release || wanted == release-genomesBehind)
		if isWanted {
			return release, nil
		}
		latest = max(latest, release)
	}

	if wanted != 0 && latest != 0 {
		return 0, fmt.Errorf("%s has the homologies of release %d, not %d", dir.at, latest, wanted)
	}
	return latest, nil
}

// homologyNames returns one file for each collection of a release, sorted. It prefers the compressed one.
func homologyNames(files []string, release int) []string {
	byCollection := map[string]string{}

	for _, name := range files {
		if release != 0 && releaseOfHomologies(name) == release {
			plain := strings.TrimSuffix(name, ".gz")
			byCollection[plain] = max(byCollection[plain], name)
		}
	}
	return slices.Sorted(maps.Values(byCollection))
}

// checkHomologyNames returns an error if a folder has no file of proteins, or if a file of the default collection is
// absent although it has a checksum.
func checkHomologyNames(dir listedFolder, present, absent []string) error {
	const lacks = "%s lacks %s: use a complete copy of the site, leave out the kind homologies, or download the " +
		"files that are there and give them to --homologies"

	for _, name := range absent {
		if strings.Contains(name, "_"+homologyschema.DefaultSet+".") {
			return fmt.Errorf(lacks, dir.at, name)
		}
	}

	isOfProteins := func(name string) bool { return homologyName.FindStringSubmatch(name)[2] == homologyschema.Coding }
	if !slices.ContainsFunc(present, isOfProteins) {
		return fmt.Errorf(lacks, dir.at, "a file like Compara.116.protein_default.homologies.tsv.gz")
	}
	return nil
}

// loadHomologies writes the planned files, and the earlier homologies that stay, for the commit of the dumps.
func (l *loader) loadHomologies(ctx context.Context) (_ []Loaded, err error) {
	if len(l.homologySources) == 0 {
		return nil, nil
	}

	g := &genomeLoader{loader: l}
	g.bytesRead.Store(l.done)

	for _, h := range l.homologySources {
		fetched, err := l.fetchHomologies(ctx, h)
		if err != nil {
			return nil, err
		}
		g.config.Homologies = append(g.config.Homologies, fetched)
	}

	var earlier *genomedb.Registry
	if l.mayHaveHomologies() {
		earlier, err = genomedb.Open(ctx, genomedb.Config{SQLite: l.target})
		if err != nil {
			return nil, fmt.Errorf("cannot keep the earlier homologies: %w", err)
		}
		defer earlier.Close()
	}

	loaded, err := g.writeHomologyTables(ctx, earlier)
	if err != nil {
		return nil, err
	}

	loaded[0].Tables = 1
	for _, report := range g.homologyReports {
		loaded[0].Rows += report.Rows
	}
	return loaded, nil
}

// hasWholeFolder reports whether the load takes all published files of a species' homologies.
func (l *loader) hasWholeFolder(species string) bool {
	return slices.ContainsFunc(l.homologySources, func(h homologySource) bool { return h.species == species && h.isWhole })
}

// mayHaveHomologies reports whether the load extends data that can have homologies.
func (l *loader) mayHaveHomologies() bool {
	if l.compact {
		return slices.ContainsFunc(l.change.next.Databases, isHomologies)
	}
	return l.partial.state.Base != ""
}

func isHomologies(d manifest.Database) bool { return d.Kind == homologyschema.Kind }

// fetchHomologies returns a verified local copy of a file. A download stays until the load is complete.
func (l *loader) fetchHomologies(ctx context.Context, h homologySource) (HomologyFile, error) {
	if h.file.from == nil {
		return HomologyFile{Path: h.file.path, Species: h.species}, h.file.verify()
	}

	dir, err := l.downloadDir(ctx, fetchDir, homologyschema.Name)
	if err != nil {
		return HomologyFile{}, err
	}

	// The file keeps its name, which tells its release and its collection.
	h.file.path = filepath.Join(dir, h.species+"."+versionName(h.file.stamp), h.file.name)

	count := l.downloads.track(h.file)
	fetched, err := l.fetch(ctx, h.file, func(doing string, onDisk int64) {
		count(onDisk)
		l.announce(homologyschema.Name, h.species+"  "+doing)
	})
	l.noteStale(fetched)

	return HomologyFile{Path: fetched.path, Species: h.species, URL: fetched.place()}, err
}

// Homologies are stored in compressed blocks. These are the stored bytes for each byte of a file.
const storedPerGzipByte, storedPerPlainByte = 0.85, 0.2

// estimateHomologies adds the planned files, which follow the dumps.
func (l *loader) estimateHomologies(disk *Disk, c Config) {
	var stored, temporary float64

	for _, h := range l.homologySources {
		size := float64(max(h.file.size, 0))
		if h.file.size < 0 {
			disk.UnknownFiles++
		}

		if isCompressedName(h.file.name) {
			stored += size * storedPerGzipByte
		} else {
			stored += size * storedPerPlainByte
		}

		if h.file.from != nil {
			disk.Download += wholeBytes(size)
			temporary += size
		}
	}

	if l.compact && !c.Replace {
		temporary += float64(storedHomologyBytes(c.DB)) // they are copied into the new database
	}
	disk.add(stored+databaseBytes, temporary)
}

// storedHomologyBytes returns the size of a folder's homologies. It reports no error, because the load will.
func storedHomologyBytes(dir string) int64 {
	text, _ := os.ReadFile(filepath.Join(dir, manifest.Name))
	listed, err := manifest.Decode(text)
	if err != nil {
		return 0
	}

	stored := slices.IndexFunc(listed.Databases, isHomologies)
	if stored < 0 {
		return 0
	}
	return listed.Databases[stored].File.Size
}
