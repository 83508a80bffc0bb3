package assembly

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// assemblyNames has a row of names for each popular assembly, in lower case.
var assemblyNames = [][]string{
	{"grch38", "hg38"},
	{"grch37", "hg19", "b37"},
	{"ncbi36", "hg18"},
	{"ncbi35", "hg17"},
	{"ncbi34", "hg16"},
	{"t2t-chm13v2.0", "t2t-chm13v2", "t2t-chm13", "t2t", "chm13v2.0", "chm13v2", "chm13", "hs1"},
	{"grcm39", "mm39"},
	{"grcm38", "mm10"},
	{"ncbim37", "mm9"},
	{"mratbn7.2", "rn7"},
	{"rnor_6.0", "rn6"},
	{"grcz11", "danrer11"},
	{"grcz10", "danrer10"},
	{"wbcel235", "ce11"},
	{"r64-1-1", "saccer3"},
}

// patchLevel is the end of a name such as GRCh38.p14. A patch changes no position.
var patchLevel = regexp.MustCompile(`\.p[0-9]+$`)

// Same reports whether two names mean the same assembly, such as hg38 and GRCh38.p14.
func Same(a, b string) bool { return usualName(a) == usualName(b) }

func usualName(name string) string {
	name = patchLevel.ReplaceAllString(sqltext.FoldASCII(name), "")
	for _, row := range assemblyNames {
		if slices.Contains(row, name) {
			return row[0]
		}
	}
	return name
}

// IsMitochondrion reports whether a sequence has a usual name of the mitochondrial genome.
func IsMitochondrion(name string) bool {
	return slices.ContainsFunc(mitochondria, func(m string) bool { return sameName(m, name) })
}

// IsMitochondrionOfHg19 reports whether the sequence is hg19's chrM, which is two bases longer than GRCh37's MT.
func (s *Sequence) IsMitochondrionOfHg19() bool { return s.Length == 16_571 && IsMitochondrion(s.Name) }

// checkMitochondrion refuses to take hg19's chrM for GRCh37's MT, or the reverse. The two assemblies differ only in
// this sequence. assembly and sequence are the request's names for s, and the latter may be empty.
func checkMitochondrion(s *Sequence, assembly, sequence string) error {
	asLoaded := sameName(assembly, s.System.Version) && (sequence == "" || sameName(sequence, s.Name))
	if asLoaded || !IsMitochondrion(s.Name) || !Same(assembly, "GRCh37") {
		return nil
	}

	// UCSC has added GRCh37's sequence to hg19 as chrMT.
	wantsHg19 := sameName(assembly, "hg19") && !strings.HasSuffix(sqltext.FoldASCII(sequence), "mt")
	if wantsHg19 == s.IsMitochondrionOfHg19() {
		return nil
	}
	return genomedb.Refuse("chrM of hg19 and MT of GRCh37 are different sequences. This server maps %s of %s, which "+
		"has %d bases", s.Name, s.System.Version, s.Length)
}
