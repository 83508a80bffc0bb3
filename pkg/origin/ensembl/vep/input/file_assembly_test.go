package input

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
)

// The totals are those of the primary chromosomes of each assembly.
func TestLengthsOfHumanChromosomes(t *testing.T) {
	for name, want := range map[string]int64{"GRCh37": 3_095_677_412, "GRCh38": 3_088_269_832} {
		var total int64
		for _, length := range chromosomeLengths[name] {
			total += length
			if got := assemblyWithLength(length); got != name {
				t.Errorf("a chromosome of %d bases is of %q, want %s", length, got, name)
			}
		}
		if total != want {
			t.Errorf("%s has %d bases, want %d", name, total, want)
		}
	}
}

func TestAssemblyInAFileName(t *testing.T) {
	for want, names := range map[string]string{
		"NCBI36":    "NCBI36 hg18 human_b36_both Homo_sapiens_assembly18",
		"GRCh37":    "GRCh37 ucsc.hg19 b37 hs37 hs37d5 human_g1k_v37 Homo_sapiens_assembly19",
		"GRCh38":    "grch38 hg38 b38 hs38 hs38DH hs38d1 Homo_sapiens_assembly38",
		"T2T-CHM13": "CHM13 chm13v2.0 hs1",
		"NCBIM37":   "NCBIM37 mm9",
		"GRCm38":    "GRCm38 mm10",
		"GRCm39":    "GRCm39 mm39",
		"GRCz10":    "GRCz10 danRer10",
		"GRCz11":    "GRCz11 danRer11",
		"":          "genome hg190 lab37",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := commonAssemblies("/data/" + name + ".fa"); !slices.Equal(got, strings.Fields(want)) {
				t.Errorf("%s.fa is of %q, want %q", name, got, want)
			}
		}
	}
}

func TestAssemblyAsALabel(t *testing.T) {
	for label := range strings.FieldsSeq("GRCh38 GRCm39 NCBI36 NCBIM37 hg19 mm9 mm10 b36 b37 b38 hs37d5 T2T-CHM13v2.0") {
		if !assemblyName.MatchString(label) {
			t.Errorf("%s is no assembly", label)
		}
	}
}

func TestLengthsThatProveAnotherAssembly(t *testing.T) {
	const in37, in38 = 249250621, 248956422
	for _, c := range []struct {
		assembly string
		lengths  [][2]int64 // in the header and in the genome
		equal    int
		want     bool
	}{
		{"mine", [][2]int64{{in37, in38}}, 5, true},
		{"mine", [][2]int64{{in37, 900}}, 0, false},
		{"GRCh38", [][2]int64{{in37, 900}}, 5, true},
		{"GRCh38", [][2]int64{{in38, 900}}, 0, false},
		{"mine", [][2]int64{{902, 900}, {799, 800}}, 0, true},
		{"mine", [][2]int64{{799, 800}, {902, 900}}, 0, true},
		{"mine", [][2]int64{{902, 900}, {799, 800}}, 1, false},
		{"mine", [][2]int64{{901, 900}, {799, 800}}, 0, false},
		{"mine", [][2]int64{{902, 900}, {805, 800}}, 0, false},
	} {
		var differing []statedLength
		for _, pair := range c.lengths {
			differing = append(differing, statedLength{varfile.Contig{Length: pair[0]}, &assembly.Sequence{Length: pair[1]}})
		}

		if got := lengthsProveOther(c.assembly, differing, c.equal); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
