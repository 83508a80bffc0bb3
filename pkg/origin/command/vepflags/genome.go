package vepflags

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"mirrornet/pkg/util/cli"
)

var (
	// ucscAssemblies maps UCSC's names and some others to the Genome Reference Consortium's.
	ucscAssemblies = map[string]string{"hg18": "ncbi36", "hg19": "grch37", "b37": "grch37", "hs37d5": "grch37",
		"hg38": "grch38", "mm9": "ncbim37", "mm10": "grcm38", "mm39": "grcm39"}
	patch = regexp.MustCompile(`\.p\d+$`)
	// standardAssembly matches names of which each stands for another assembly.
	standardAssembly = regexp.MustCompile(`^((grc|ncbi)[a-z]*\d+[a-z]?|t2t-chm13.*)$`)
)

// plainAssembly returns the usual name of an assembly, in lower case and without a patch.
func plainAssembly(name string) string {
	name = patch.ReplaceAllString(strings.ToLower(name), "")
	return cmp.Or(ucscAssemblies[name], name)
}

// CheckAssembly returns an error if the command line asks for another assembly than the loaded one. If the names do not
// tell, it leaves a note.
func (l *Line) CheckAssembly(loaded string) error {
	name := l.value("assembly")
	if l.has("grch37") {
		name = cmp.Or(name, "GRCh37")
	}

	wanted, own := plainAssembly(name), plainAssembly(loaded)
	switch {
	case name == "" || wanted == own:
		return nil
	case standardAssembly.MatchString(wanted) && standardAssembly.MatchString(own):
		return cli.Usagef("the command asks for the assembly %[1]s, and the genome is %[2]s; to lift the variants, "+
			"write --input-assembly %[1]s instead. Or give a --db of %[1]s, or write --assembly %[2]s if the variants "+
			"are on it", name, loaded)
	default:
		l.note(differs, "--assembly %s: the genome's assembly is named %s. Check that they are the same", name, loaded)
	}
	return nil
}

// Cache returns the folder of the VEP cache to use, or "". own is the value of --vep-cache, which comes first.
// Otherwise it is the cache of the species and assembly that VEP would read.
func (l *Line) Cache(own, species, assembly string) string {
	if !l.Pasted() {
		return own
	}

	for _, collection := range []string{"refseq", "merged"} {
		if l.set.Lookup(collection).Value.String() == "true" {
			species += "_" + collection
		}
	}

	root, version := cmp.Or(l.value("dir_cache"), l.value("dir")), l.value("cache_version")
	whole := l.value("full_cache_dir")
	named := cmp.Or(whole, root)

	found := whole
	if whole == "" && root != "" {
		found = newestCache(filepath.Join(root, species), version, assembly)
	}
	_, err := os.Stat(filepath.Join(found, "info.txt"))
	exists := found != "" && err == nil

	folder := own
	switch {
	case own != "" && (named != "" || version != ""):
		l.note(idle, "--vep-cache chooses the cache, so %s has no effect", l.cacheFlags())
	case own != "":
	case exists:
		folder = found
		l.note(idle, "%s: the annotations come from the VEP cache %s", l.cacheFlags(), found)
	case named != "":
		l.note(unmet, "%s: %s has no cache %s/%s_%s, so the annotations come from --db", l.cacheFlags(), named, species,
			cmp.Or(version, "*"), assembly)
	case version != "":
		l.note(differs, "--cache_version: no --dir_cache names a cache, so the annotations come from --db")
	}

	l.usesCache = folder != ""
	if !l.usesCache && l.set.Changed("fasta") {
		l.note(idle, "--fasta: it is not read, because the bases come from --db")
	}
	return folder
}

// cacheFlags names the given flags that choose a cache.
func (l *Line) cacheFlags() string {
	var names []string
	for _, name := range []string{"full_cache_dir", "dir_cache", "dir", "cache_version"} {
		if l.has(name) {
			names = append(names, "--"+name)
		}
	}
	return strings.Join(names, ", ")
}

// newestCache returns the latest folder RELEASE_ASSEMBLY in a species' folder, or "". If version is set, it is the only
// release that counts.
func newestCache(folder, version, assembly string) (newest string) {
	entries, _ := os.ReadDir(folder) // the caller tells that there is no cache

	var latest string
	for _, e := range entries {
		release, name, _ := strings.Cut(e.Name(), "_")
		fits := plainAssembly(name) == plainAssembly(assembly) && (version == "" || release == version)
		isLater := cmp.Or(cmp.Compare(len(release), len(latest)), cmp.Compare(release, latest)) > 0

		if fits && isLater {
			latest, newest = release, filepath.Join(folder, e.Name())
		}
	}
	return newest
}
