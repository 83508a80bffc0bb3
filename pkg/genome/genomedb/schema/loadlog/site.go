package loadlog

import (
	"cmp"
	"regexp"
	"strconv"
)

// MainSite is the value of [SiteOf] for ftp.ensembl.org.
const MainSite = "main"

const (
	division = `(bacteria|fungi|metazoa|plants|protists)`
	release  = `(?:release-\d+|current)`
	content  = `(?:mysql|tsv)/`
)

var (
	onMainSite = regexp.MustCompile(`/(?:release-(\d+)/|pub/current[/_])` + content)

	// Ensembl Genomes offers each file under both orders.
	onDivisionSite = regexp.MustCompile(
		`/(?:` + division + `/` + release + `|` + release + `/` + division + `)/` + content)
)

// SiteOf tells which of Ensembl's sites a file came from, given its URL or absolute path and its Ensembl release. The
// result is [MainSite], a division of Ensembl Genomes such as plants, or "" if the folders do not tell.
//
// Only the folders count, so a mirror or a local copy gives the same result as the site itself.
func SiteOf(place string, ensemblRelease int) string {
	main := onMainSite.FindStringSubmatch(place)
	inDivision := onDivisionSite.FindStringSubmatch(place)

	switch {
	case main != nil && main[1] == strconv.Itoa(ensemblRelease): // the divisions count their releases differently
		return MainSite
	case inDivision != nil:
		return cmp.Or(inDivision[1], inDivision[2])
	case main != nil && main[1] == "":
		return MainSite
	}
	return ""
}
