package apispec

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/header"
)

// A Pin is the data that a hostname names. A server refuses the hostname if its data is known to be other data.
type Pin struct {
	host     string
	release  int    // 0 for any
	division bool   // the release may also be counted as Ensembl Genomes does
	human    string // the assembly; empty for any
}

// EnsemblPin returns what one of Ensembl's hostnames for GRCh37 or an archive names. It returns false for any other
// hostname. host is in lower case, without a port and a final dot.
func EnsemblPin(host string) (Pin, bool) {
	// Each request passes here, and nearly none has such a name.
	if !strings.HasSuffix(host, ".ensembl.org") {
		return Pin{}, false
	}

	promise, _ := PromiseOf(host)
	switch {
	case !promise.GRCh37 && promise.Release == 0:
		return Pin{}, false
	case promise.Division != "":
		return Pin{host: host, release: promise.Release, division: true}, true
	}
	return Pin{host: host, release: promise.Release, human: promise.HumanAssembly()}, true
}

// LabelPin returns what a hostname names whose first label is grch37, or a release such as e99. It returns false for
// any other hostname. host is as in [EnsemblPin].
func LabelPin(host string) (Pin, bool) {
	label, _, _ := strings.Cut(host, ".")
	if label == "grch37" {
		return Pin{host: host, human: "GRCh37"}, true
	}

	promise, isArchive := promiseOfArchive(label)
	if !isArchive || promise.Division != "" {
		return Pin{}, false
	}
	return Pin{host: host, release: promise.Release}, true
}

// Refusal returns the message with which a server refuses a request, or "" unless its catalogue contradicts the pin.
// If only some of the data does, [Pin.AnswerCheck] decides.
func (p Pin) Refusal(ix *Index, method, target string) string {
	c := ix.Catalogue()
	if c.Data == SampleData {
		return p.refusal("Ensembl's data", "the sample genome")
	}

	human, _ := FindSpecies(c.KnownSpecies(), Human)
	if build := humanBuild(human.Assembly); p.human != "" && build != "" && build != p.human {
		return p.refusal(p.human, human.Assembly)
	}

	releases := c.releasesFor(ix.SpeciesIn(method, target))
	if slices.ContainsFunc(releases, func(release string) bool { return !p.excludes(release) }) {
		return ""
	}
	return p.refusalOfAny(releases)
}

// AnswerCheck returns nil unless a request may read both the named release and another. The check takes the header of a
// successful response, and returns the message with which the server withholds it, or "".
func (p Pin) AnswerCheck(ix *Index, method, target string) func(http.Header) string {
	c := ix.Catalogue()
	if p.refusalOfAny(c.releasesFor(ix.SpeciesIn(method, target))) == "" {
		return nil
	}

	endpoint, _, _ := ix.Match(method, target)
	return func(h http.Header) string {
		// A page comes from no data.
		if endpoint == nil && h.Get(header.Release) == "" {
			return ""
		}
		return p.refusalOfAny(c.releasesBehind(target, h))
	}
}

// releasesFor returns the releases that a request may read. Without a known species, that is any.
func (c *Catalogue) releasesFor(name string) []string {
	if species, isKnown := FindSpecies(c.KnownSpecies(), name); isKnown {
		return []string{cmp.Or(c.SpeciesReleases[species.Name], c.Release)}
	}
	return append([]string{c.Release}, c.OtherReleases...)
}

// releasesBehind returns the releases from which a response with the header h may come.
func (c *Catalogue) releasesBehind(target string, h http.Header) []string {
	releases, namesSpecies := []string{cmp.Or(h.Get(header.Release), c.Release)}, false

	// A response of several releases names the main one in its header, but each in its tags.
	for tag := range strings.SplitSeq(h.Get("Cache-Tag"), ", ") {
		if release, isRelease := strings.CutPrefix(tag, "release:"); isRelease {
			releases = append(releases, release)
		}
		namesSpecies = namesSpecies || strings.HasPrefix(tag, "species:")
	}
	if namesSpecies || !HasPositions(target) {
		return releases
	}

	// Without a species, the main release is only a default. A forwarded response has none of the local species.
	others := slices.Clone(c.OtherReleases)
	if h.Get(header.Source) == "upstream" {
		for _, local := range c.SpeciesReleases {
			others = slices.DeleteFunc(others, func(release string) bool { return release == local })
		}
	}
	return append(releases, others...)
}

// refusalOfAny returns "" unless the pin excludes one of the releases.
func (p Pin) refusalOfAny(releases []string) string {
	i := slices.IndexFunc(releases, p.excludes)
	if i < 0 {
		return ""
	}
	return p.refusal("release "+strconv.Itoa(p.release), "data of release "+releases[i])
}

func (p Pin) refusal(named, held string) string {
	return fmt.Sprintf("%.100s stands for %s, but this server has %s. Send the request to a server with that data, "+
		"or use this server's own hostname.", p.host, named, held)
}

// excludes reports whether a release is another one than the pin's. A release without a number may be any.
func (p Pin) excludes(release string) bool {
	number, err := strconv.Atoi(release)
	if err != nil || p.release == 0 {
		return false
	}

	if p.division && number == p.release-genomesLag {
		return false
	}
	return number != p.release
}

// humanBuilds has the usual names of the human assemblies, in lower case.
var humanBuilds = map[string]string{
	"ncbi36": "NCBI36", "hg18": "NCBI36", "b36": "NCBI36",
	"grch37": "GRCh37", "hg19": "GRCh37", "b37": "GRCh37", "hs37d5": "GRCh37",
	"grch38": "GRCh38", "hg38": "GRCh38", "b38": "GRCh38", "hs38dh": "GRCh38",
	"t2t": "CHM13", "chm13": "CHM13", "chm13v2": "CHM13", "hs1": "CHM13",
}

// humanBuild returns the assembly that a name such as GRCh38.p14 or hg19 stands for. It returns "" for a lab's own
// name, which may stand for any.
func humanBuild(name string) string {
	if end := strings.IndexAny(name, "._- "); end >= 0 {
		name = name[:end]
	}
	return humanBuilds[strings.ToLower(name)]
}
