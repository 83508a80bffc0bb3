package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/internal/homologystore"
	"mirrornet/pkg/genomedb/load/site"
)

// homologiesFolder has a folder for each species, below that of a release.
const homologiesFolder = "tsv/ensembl-compara/homologies"

// homologyRelease matches the release in the name of a file of homologies. It is Ensembl's also in Ensembl Genomes.
var homologyRelease = regexp.MustCompile(`^Compara\.(\d+)\.`)

// homologySource is a file of homologies on a site, or in a local copy of one.
type homologySource struct {
	species string
	file    file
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

		switch {
		case isShared:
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
		return top, fmt.Errorf("%s has neither the folder %s nor that of %s: give --from a folder such as "+
			"https://ftp.ensembl.org/pub/, or give the files to --homologies", from, homologiesFolder,
			cmp.Or(selection{release: want.release}.String(), "a release"))
	}
	return listedFolder{at: top.child(releases[0])}, nil
}

// homologiesOf returns the files in a species' folder, with their sizes and checksums.
func (l *loader) homologiesOf(ctx context.Context, at, species string, wantedRelease int) ([]homologySource, error) {
	dir, err := l.list(ctx, at)
	if err != nil {
		return nil, err
	}

	release := wantedRelease
	for _, name := range dir.Files {
		m := homologyRelease.FindStringSubmatch(name)
		if m != nil {
			release, _ = strconv.Atoi(m[1])
		}
	}
	if wantedRelease != 0 && wantedRelease != release && wantedRelease != release-genomesBehind {
		return nil, fmt.Errorf("%s has the homologies of release %d, not %d", dir.at, release, wantedRelease)
	}

	sums, err := readSums(ctx, l, dir, "CHECKSUMS", site.ParseChecksums)
	if err != nil {
		return nil, err
	}
	md5s, err := readSums(ctx, l, dir, "MD5SUM", site.ParseMD5Sums)
	if err != nil {
		return nil, err
	}

	var found []homologySource
	for i, usual := range HomologyPaths(species, release) {
		compressed := path.Base(usual)
		name := compressed
		if !slices.Contains(dir.Files, name) {
			name = strings.TrimSuffix(compressed, ".gz")
		}

		// Only the main site has the second file, of non-coding genes.
		if !slices.Contains(dir.Files, name) {
			_, hasSum := sums[compressed]
			if i == 0 || hasSum || md5s[compressed] != "" {
				return nil, fmt.Errorf("%s lacks %s: use a complete copy of the site, or leave out the kind homologies",
					dir.at, compressed)
			}
			continue
		}

		f, err := l.describeFile(ctx, dir.child(name), name)
		if err != nil {
			return nil, err
		}

		sum, hasSum := sums[name]
		switch {
		case md5s[name] != "":
			f.md5, f.stamp = md5s[name], md5s[name]
		case hasSum:
			f.sum, f.stamp = &sum, sum.String()
		default:
			l.note("%s: not verified, because its folder has no checksum of it", f.place())
		}
		found = append(found, homologySource{species, f})
	}
	return found, nil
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

// mayHaveHomologies reports whether the load extends data that can have homologies.
func (l *loader) mayHaveHomologies() bool {
	if l.compact {
		return slices.ContainsFunc(l.change.next.Databases, isHomologies)
	}
	return l.partial.state.Base != ""
}

func isHomologies(d folder.Database) bool { return d.Kind == homologystore.Kind }

// fetchHomologies returns a verified local copy of a file. A download stays until the load is complete.
func (l *loader) fetchHomologies(ctx context.Context, h homologySource) (HomologyFile, error) {
	if h.file.from == nil {
		return HomologyFile{Path: h.file.path, Species: h.species}, h.file.verify(h.file.path)
	}
	l.announce(homologystore.Name, "fetching the file of "+h.species)

	// The file keeps its name, which tells its release and its collection.
	dir := filepath.Join(l.work, fetchDir, homologystore.Name, h.species+"."+versionName(h.file.stamp))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return HomologyFile{}, err
	}

	fetched := HomologyFile{Path: filepath.Join(dir, h.file.name), Species: h.species, URL: h.file.place()}
	return fetched, l.downloadTo(ctx, fetched.Path, h.file)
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
	text, _ := os.ReadFile(filepath.Join(dir, folder.ManifestName))
	manifest, err := folder.Decode(text)
	if err != nil {
		return 0
	}

	stored := slices.IndexFunc(manifest.Databases, isHomologies)
	if stored < 0 {
		return 0
	}
	return manifest.Databases[stored].File.Size
}
