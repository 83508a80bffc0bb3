package apispec

import (
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Promise is the data that a hostname of Ensembl stands for. The zero value is that of the main website.
type Promise struct {
	REST     bool   // the REST API; otherwise the website, with the mart
	Release  int    // 0 for any
	GRCh37   bool   // the human assembly; the release cannot tell it, because both assemblies have each release
	Division string // plants, fungi, metazoa or protists; empty for the main site
}

// HumanAssembly returns the assembly that human data must have, without its patch.
func (p Promise) HumanAssembly() string {
	const firstGRCh37, firstGRCh38 = 55, 76 // releases of the main site

	switch {
	case p.GRCh37:
		return "GRCh37"
	case p.Release == 0 || p.Release >= firstGRCh38:
		return "GRCh38"
	case p.Release >= firstGRCh37:
		return "GRCh37"
	}
	return "NCBI36"
}

// FitsHuman reports whether a human assembly, such as GRCh38.p14, is the promised one.
func (p Promise) FitsHuman(assembly string) bool {
	withoutPatch, _, _ := strings.Cut(assembly, ".")
	return strings.EqualFold(withoutPatch, p.HumanAssembly())
}

// Archive is a release that Ensembl has served under the name of its month.
type Archive struct {
	Release int
	Name    string // such as dec2021
}

var archives = []Archive{
	{116, "jun2026"}, {115, "sep2025"}, {114, "may2025"}, {113, "oct2024"}, {112, "may2024"}, {111, "jan2024"},
	{110, "jul2023"}, {109, "feb2023"}, {108, "oct2022"}, {107, "jul2022"}, {106, "apr2022"}, {105, "dec2021"},
	{104, "may2021"}, {103, "feb2021"}, {102, "nov2020"}, {101, "aug2020"}, {100, "apr2020"}, {99, "jan2020"},
	{98, "sep2019"}, {97, "jul2019"}, {96, "apr2019"}, {95, "jan2019"}, {94, "oct2018"}, {93, "jul2018"},
	{92, "apr2018"}, {91, "dec2017"}, {90, "aug2017"}, {89, "may2017"}, {88, "mar2017"}, {87, "dec2016"},
	{86, "oct2016"}, {85, "jul2016"}, {84, "mar2016"}, {83, "dec2015"}, {82, "sep2015"}, {81, "jul2015"},
	{80, "may2015"}, {79, "mar2015"}, {78, "dec2014"}, {77, "oct2014"}, {76, "aug2014"}, {75, "feb2014"},
	{74, "dec2013"}, {73, "sep2013"}, {72, "jun2013"}, {71, "apr2013"}, {70, "jan2013"}, {69, "oct2012"},
	{68, "jul2012"}, {67, "may2012"}, {66, "feb2012"}, {65, "dec2011"}, {64, "sep2011"}, {63, "jun2011"},
	{62, "apr2011"}, {61, "feb2011"}, {60, "nov2010"}, {59, "aug2010"}, {58, "may2010"}, {57, "mar2010"},
	{56, "sep2009"}, {55, "jul2009"}, {54, "may2009"},
}

// Archives returns the archives, newest first.
func Archives() []Archive { return slices.Clone(archives) }

// genomesLag is how far the release numbers of Ensembl Genomes are behind Ensembl's.
const genomesLag = 53

var (
	numberedArchive = regexp.MustCompile(`^e([1-9][0-9]{1,2})(\.rest)?$`)
	divisionArchive = regexp.MustCompile(`^(?:eg([1-9][0-9]?)|(\w+))-(plants|fungi|metazoa|protists)(\.archive)?$`)
)

// PromiseOf returns what a hostname promises. It ignores case, a final dot, and the ports 80 and 443. It returns false
// for a name that mirrornet never answers, such as ftp.ensembl.org.
func PromiseOf(host string) (Promise, bool) {
	if name, port, err := net.SplitHostPort(host); err == nil && (port == "80" || port == "443") {
		host = name
	}

	host = strings.TrimSuffix(strings.ToLower(host), ".")
	if host == "ensembl.org" {
		return Promise{}, true
	}

	name, isEnsembl := strings.CutSuffix(host, ".ensembl.org")
	if !isEnsembl {
		return Promise{}, false
	}

	switch name {
	case "www", "useast", "uswest", "asia":
		return Promise{}, true
	case "rest":
		return Promise{REST: true}, true
	case "grch37", "grch37.archive":
		return Promise{GRCh37: true}, true
	case "grch37.rest":
		return Promise{REST: true, GRCh37: true}, true
	case "plants", "fungi", "metazoa", "protists":
		return Promise{Division: name}, true
	}
	return promiseOfArchive(name)
}

// promiseOfArchive takes a name without the domain.
func promiseOfArchive(name string) (Promise, bool) {
	if parts := numberedArchive.FindStringSubmatch(name); parts != nil {
		release, _ := strconv.Atoi(parts[1]) // the pattern admits only digits
		return Promise{REST: parts[2] != "", Release: release}, true
	}

	if parts := divisionArchive.FindStringSubmatch(name); parts != nil {
		if release, err := strconv.Atoi(parts[1]); err == nil {
			return Promise{Release: release + genomesLag, Division: parts[3]}, true
		}
		if dated, isKnown := promiseOfArchive(parts[2] + ".archive"); isKnown {
			return Promise{Release: dated.Release, Division: parts[3]}, true
		}
	}

	month, service, _ := strings.Cut(name, ".")
	i := slices.IndexFunc(archives, func(a Archive) bool { return a.Name == month })
	if i < 0 || (service != "archive" && service != "rest") {
		return Promise{}, false
	}
	return Promise{REST: service == "rest", Release: archives[i].Release}, true
}
