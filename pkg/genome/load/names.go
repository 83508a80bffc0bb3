package load

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// copySuffix matches the suffix that browsers and file managers add to a copy: " (1)", " - Copy".
var copySuffix = regexp.MustCompile(`(?i) *(\(\d+\)|- copy|copy)$`)

// databaseName normalizes the name of a copied or renamed folder: "Homo sapiens core 115 38 (1)" becomes
// homo_sapiens_core_115_38.
func databaseName(folder string) string {
	return strings.NewReplacer(" ", "_", "-",
		"_").Replace(strings.ToLower(copySuffix.ReplaceAllString(strings.TrimSpace(folder), "")))
}

// threeNumbers matches the end of a name with an Ensembl Genomes release, an Ensembl release and an assembly version.
var threeNumbers = regexp.MustCompile(`_\d+(_\d+_[0-9a-z]+)$`)

// listedName returns a database's name as Ensembl's species list may give it: …_core_116_4 for …_core_63_116_4.
func listedName(database string) string { return threeNumbers.ReplaceAllString(database, "$1") }

// renamed finds files that may hold a table although their names are not TABLE.txt or TABLE.txt.gz, such as
// gene.txt(1).gz, gene (1).txt.gz, gene.txt.gz.txt and gene.txt.bz2.
func renamed(files []string, table string) (found []string) {
	for _, name := range files {
		rest, ok := strings.CutPrefix(strings.ToLower(name), strings.ToLower(table))
		if ok && rest != "" && strings.ContainsRune(" .(-", rune(rest[0])) && !strings.HasPrefix(rest, ".sql") {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return found
}

// adviceOn suggests how to fix a missing table file, given the folder's other files.
func adviceOn(files []string, table string) string {
	if others := renamed(files, table); len(others) > 0 {
		return fmt.Sprintf("if %s is that file, name it %s.txt, or %s.txt.gz if it is gzipped; otherwise "+
			"look for it on the site",
			others[0], table, table)
	}
	return fmt.Sprintf("if the site has %s.txt.gz, fetch it again", table)
}

// isArchive reports whether name has an archive's file extension.
func isArchive(name string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc([]string{".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".7z"},
		func(end string) bool {
			return strings.HasSuffix(name, end)
		})
}
