package load

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// isSite reports whether from is an http or https URL.
func isSite(from string) bool {
	scheme, _, ok := strings.Cut(from, "://")
	return ok && (strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https"))
}

const (
	maxFolders   = 400     // folders listed per search
	maxSums      = 4 << 20 // bytes of a CHECKSUMS file
	maxSiteDepth = 4
)

// releaseFolder matches a release's folder on Ensembl's FTP site.
var releaseFolder = regexp.MustCompile(`^release-(\d+)$`)

// crawler finds dumps on a site.
type crawler struct {
	ctx     context.Context
	client  *sitefetch.Client
	want    selection
	lacks   ensemblLacks
	found   []dumpFolder
	visited int
}

// findSite returns the selected dumps at and below a URL. It follows folders named release-N, mysql or like a database.
// It adds to lacks.
func findSite(ctx context.Context, from string, client *sitefetch.Client, want selection,
	lacks ensemblLacks) ([]dumpFolder, error) {
	base, err := folderURL(from)
	if err != nil {
		return nil, err
	}
	c := &crawler{ctx: ctx, client: client, want: want, lacks: lacks}
	if err := c.folder(base, 0); err != nil {
		return nil, err
	}
	slices.SortFunc(c.found, func(a, b dumpFolder) int { return strings.Compare(a.dir, b.dir) })
	return c.found, nil
}

// folderURL parses the URL of a folder, and ends it with a slash.
func folderURL(from string) (*url.URL, error) {
	base, err := url.Parse(from)
	if err != nil || base.Host == "" {
		return nil, fmt.Errorf("%s is not a URL such as https://ftp.ensembl.org/pub/", redact.URL(from))
	}
	if base.RawQuery != "" || base.Fragment != "" {
		return nil, fmt.Errorf("%s: a folder URL must not have a query or fragment", redact.URL(from))
	}
	if !strings.HasSuffix(base.Path, "/") {
		base = base.JoinPath("/")
	}
	return base, nil
}

func lastPart(at *url.URL) (base, parent string) {
	parts := strings.Split(strings.Trim(at.Path, "/"), "/")
	base = parts[len(parts)-1]
	if len(parts) > 1 {
		parent = parts[len(parts)-2]
	}
	return base, parent
}

func (c *crawler) folder(at *url.URL, depth int) error {
	c.visited++
	if c.visited > maxFolders {
		return fmt.Errorf("more than %d folders to search: select a species or a kind, or give the URL of one folder",
			maxFolders)
	}

	l, final, err := c.client.List(c.ctx, at)
	if err != nil {
		return err
	}

	if slices.ContainsFunc(l.Files, func(n string) bool { return strings.HasSuffix(unpackedName(n), ".sql") }) {
		return c.dump(final, l)
	}

	c.lacks.addListing(at.String(), l.Folders, c.want)

	if depth == maxSiteDepth {
		return nil
	}
	next, err := c.follow(at, l.Folders)
	if err != nil {
		return err
	}

	// Further down, one division may lack a release that another has.
	if depth == 0 && len(next) == 0 {
		return c.want.lacksRelease(at.String(), l.Folders)
	}

	for _, name := range next {
		if err := c.folder(final.JoinPath(name, "/"), depth+1); err != nil {
			return err
		}
	}
	return nil
}

// maxUnknown is the largest number of unrecognized subfolders that the crawler visits.
const maxUnknown = 50

// follow returns the subfolders to visit: one release, mysql and the selected databases. If it recognizes no name, it
// returns all.
func (c *crawler) follow(at *url.URL, folders []string) (next []string, err error) {
	releases, err := c.want.releaseFolders(at.String(), folders)
	if err != nil {
		return nil, err
	}

	known := false
	base, _ := lastPart(at)
	for _, name := range folders {
		if releaseFolder.MatchString(name) {
			known = true
			continue
		}
		entry, release, genomes, err := identify(name, name, base)
		known = known || err == nil || name == "mysql"
		wanted := err == nil && c.want.matches(dumpFolder{entry: entry, release: release, genomes: genomes})
		if (wanted && !c.want.passesOver(name, folders)) || name == "mysql" {
			next = append(next, name)
		}
	}
	if !known && len(folders) <= maxUnknown {
		next = folders
	}
	return append(next, releases...), nil
}

// lastRelease is the last one that Ensembl published in numbered folders.
const lastRelease = 116

// releasesAmong returns the folders of releases, the oldest first.
func releasesAmong(folders []string) []string {
	all := slices.DeleteFunc(slices.Clone(folders), func(name string) bool { return !releaseFolder.MatchString(name) })
	slices.SortFunc(all, func(a, b string) int { return cmp.Compare(releaseOfFolder(a), releaseOfFolder(b)) })
	return all
}

func releaseOfFolder(name string) int {
	number, _ := strconv.Atoi(strings.TrimPrefix(name, "release-"))
	return number
}

// describeReleases counts some folders of releases, and names the first and the last.
func describeReleases(all []string) string {
	span := slices.Compact([]string{all[0], all[len(all)-1]})
	return fmt.Sprintf("%s (%s)", words.Count(len(all), "release"), strings.Join(span, " … "))
}

// releaseFolders returns the selected release's folder among those of at, if there is one. The Ensembl Genomes site
// uses its own release numbers, so there a missing number is converted to that numbering.
func (s selection) releaseFolders(at string, folders []string) ([]string, error) {
	all := releasesAmong(folders)
	if s.release == 0 && len(all) > 1 {
		return nil, fmt.Errorf("%s has %s: select one with --release", at, describeReleases(all))
	}
	if s.release == 0 || len(all) == 0 {
		return all, nil
	}

	numbers := []int{s.release}
	isGenomesSite := releaseOfFolder(all[len(all)-1]) <= lastRelease-genomesBehind
	if isGenomesSite {
		numbers = append(numbers, s.release-genomesBehind)
	}

	for _, number := range numbers {
		name := fmt.Sprintf("release-%d", number)
		if slices.Contains(all, name) {
			return []string{name}, nil
		}
	}
	return nil, nil
}

// lacksRelease returns the error for a folder that has releases, but not the selected one. It is nil for a folder
// without releases.
func (s selection) lacksRelease(at string, folders []string) error {
	all := releasesAmong(folders)
	if len(all) == 0 {
		return nil
	}
	return fmt.Errorf("no folder in %s matches release %d: it has %s%s", at, s.release, describeReleases(all),
		s.afterLastRelease())
}

// afterLastRelease returns the end of a message if the selected release is later than the last one, and otherwise "".
func (s selection) afterLastRelease() string {
	if s.release <= lastRelease {
		return ""
	}
	return fmt.Sprintf("; %d is the last release that Ensembl published as dumps, and --genome loads later gene sets",
		lastRelease)
}

func (c *crawler) dump(at *url.URL, l sitefetch.Listing) error {
	var files []file
	for _, name := range l.Files {
		files = append(files, file{name: name, from: at.JoinPath(name), size: -1})
	}
	base, parent := lastPart(at)
	s, ok, err := assemble(at.String(), base, parent, files, c.want, func(f file) ([]byte, error) {
		text, _, err := c.client.Get(c.ctx, f.from, maxSums)
		return text, err
	})
	if err != nil || !ok {
		return err
	}
	if s.multiSpecies { // it is not loaded, so its files need no requests
		c.found = append(c.found, s)
		return nil
	}

	for i := range s.schemas {
		if err := s.schemas[i].setVersion(c.ctx, c.client); err != nil {
			return err
		}
	}
	for table, f := range s.tables {
		if err := f.setVersion(c.ctx, c.client); err != nil {
			return err
		}
		s.tables[table] = f
	}
	c.found = append(c.found, s)
	return nil
}

// setVersion sets a file's size and stamp from its checksum, or else from a HEAD request.
func (f *file) setVersion(ctx context.Context, client *sitefetch.Client) error {
	if f.sum.BSD != nil {
		f.size, f.stamp = f.sum.BSD.Blocks*1024, f.sum.String()
		return nil
	}
	v, err := client.Head(ctx, f.from)
	if err != nil {
		return err
	}
	f.size, f.stamp = v.Size, cmp.Or(f.sum.MD5, fmt.Sprintf("%s %s %d", v.ETag, v.LastModified, v.Size))
	return nil
}
