package autoload

import (
	"context"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// A SiteCopy is a copy of one of Ensembl's download sites. The zero value is none.
type SiteCopy struct {
	Root  string   // the value for --from of origin run
	parts []string // the folders that it is known to have, such as grch37/; "" for the main site
}

var (
	// dumpFile admits only a root that a shell reads as one plain word.
	dumpFile = regexp.MustCompile(`^(https?://[\w.:/%~+-]+?/)` +
		`((?:grch37|` + strings.Join(divisions, "|") + `)/)?release-\d+/mysql/`)
	publicSite = regexp.MustCompile(`^https?://[\w.]+\.(ensembl\.org|ensemblgenomes\.org|ebi\.ac\.uk)/`)
)

// RecordedCopy returns the copy from which all species of some data folders were loaded, if there is one.
func RecordedCopy(dirs ...string) SiteCopy {
	var urls []string
	for _, dir := range dirs {
		urls = append(urls, recordedURLs(dir)...)
	}
	return commonCopy(urls)
}

// recordedURLs returns the URL of one file of each species. It finds none in a folder that cannot be served.
func recordedURLs(dir string) (urls []string) {
	genome, err := genomedb.Open(context.Background(), genomedb.Config{SQLite: dir})
	if err != nil {
		return nil
	}
	defer genome.Close()

	for _, d := range genome.Databases() {
		if d.Kind != core {
			continue
		}
		if files, _ := d.Sources(); len(files) > 0 { // without them, the advice names Ensembl's site
			urls = append(urls, files[0].URL)
		}
	}
	return urls
}

func commonCopy(urls []string) (common SiteCopy) {
	for i, address := range urls {
		match := dumpFile.FindStringSubmatch(address)
		if match == nil || publicSite.MatchString(address) || (i > 0 && match[1] != common.Root) {
			return SiteCopy{}
		}
		common = SiteCopy{Root: match[1], parts: append(common.parts, match[2])}
	}
	return common
}

// Reword makes a server's advice name the copy. The server itself names only public sites, because anyone may ask it.
func (c SiteCopy) Reword(remedy string) string {
	for _, part := range c.parts {
		for _, public := range []string{DefaultSite, divisionsSite.String()} {
			remedy = strings.ReplaceAll(remedy, "--from "+public+part+" ", "--from "+c.Root+part+" ")
		}
	}
	return remedy
}
