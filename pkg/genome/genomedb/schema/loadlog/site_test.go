package loadlog

import (
	"slices"
	"testing"
)

var sitesOfRelease116 = map[string]string{
	"https://ftp.ensembl.org/pub/release-116/mysql/db/meta.txt.gz":        MainSite,
	"https://ftp.ensembl.org/pub/grch37/release-116/mysql/db/meta.txt.gz": MainSite,
	"https://ftp.ensembl.org/pub/current_mysql/db/meta.txt.gz":            MainSite,
	"http://mirror.lab:8080/ensembl/pub/current/mysql/db/meta.txt.gz":     MainSite,
	"/home/plants/release-116/tsv/ensembl-compara/homologies/a/b.tsv":     MainSite,

	"https://ftp.ebi.ac.uk/ensemblgenomes/pub/metazoa/release-63/mysql/db/meta.txt.gz": "metazoa",
	"https://ftp.ebi.ac.uk/ensemblgenomes/pub/release-63/fungi/mysql/db/meta.txt.gz":   "fungi",
	"http://mirror.lab/pub/plants/current/tsv/ensembl-compara/homologies/a/b.tsv":      "plants",
	"/copy/pub/current/protists/mysql/db/meta.txt":                                     "protists",

	"/copy/release-63/mysql/db/meta.txt":        "",
	"/copy/secret/release-63/mysql/db/meta.txt": "",
	"/plants/dumps/db/meta.txt":                 "",
	"":                                          "",
}

func TestSiteOf(t *testing.T) {
	for place, want := range sitesOfRelease116 {
		if got := SiteOf(place, 116); got != want {
			t.Errorf("SiteOf(%q, 116) = %q, want %q", place, got, want)
		}
	}
}

// The API publishes the result, so it must hold nothing of an operator's path.
func FuzzSiteOf(f *testing.F) {
	for place := range sitesOfRelease116 {
		f.Add(place, 116)
	}

	public := []string{"", MainSite, "bacteria", "fungi", "metazoa", "plants", "protists"}
	f.Fuzz(func(t *testing.T, place string, release int) {
		if got := SiteOf(place, release); !slices.Contains(public, got) {
			t.Errorf("SiteOf(%q, %d) = %q, want one of %q", place, release, got, public)
		}
	})
}
