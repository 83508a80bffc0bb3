package load

import (
	"path/filepath"
	"regexp"
	"strconv"
)

// releaseInFileName matches Homo_sapiens.GRCh38.115.gtf.gz, Salmo_salar.Ssal_v3.1.115.chr.gff3 and a browser's copy,
// Homo_sapiens.GRCh38.115 (1).gtf.
var releaseInFileName = regexp.MustCompile(`(?i)^[a-z]+(?:_[a-z0-9]+)+\..+?\.(\d{2,3})(?:[._][a-z]| )`)

const (
	lastNumberedRelease = 116
	// firstWithHeader is the first release whose annotation files name their assembly.
	firstWithHeader = 75
)

// takeReleaseFromNames gives a genome without a release the one that the names of all its annotation files have.
func (g *genomeLoader) takeReleaseFromNames() {
	if g.config.Release != 0 {
		return
	}

	hasHeader := g.annotation.Header.Assembly != ""
	release := releaseOfFile(g.config.Annotation, hasHeader)

	for _, path := range g.config.annotationFiles() {
		if release == 0 || releaseOfFile(path, hasHeader) != release {
			return
		}
	}

	g.config.Release = release
	g.note("took the release %d from the name %s; --release sets another", release, filepath.Base(g.config.Annotation))
}

// releaseOfFile returns the Ensembl release in the name of an annotation, or 0. hasHeader tells whether the file names
// its assembly.
func releaseOfFile(path string, hasHeader bool) int {
	match := releaseInFileName.FindStringSubmatch(filepath.Base(path))
	if match == nil {
		return 0
	}
	number, _ := strconv.Atoi(match[1]) // the pattern admits only digits

	// Plants, fungi and the other divisions have lower numbers of their own. Ensembl's files of those numbers have no
	// header, and a lab's file may have any number.
	switch {
	case number > lastNumberedRelease:
		return 0
	case number+genomesBehind > lastNumberedRelease:
		return number
	case hasHeader && number+genomesBehind >= firstWithHeader:
		return number + genomesBehind
	}
	return 0
}
