package genomes

import (
	"flag"
	"fmt"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/kit/vepfault"
)

var otherEdges = flag.String("edges", "", "a folder with other recordings for TestEdges, whose counts are not pinned")

// TestEdges compares made-up variants at starts, stops, splice sites and transcript ends with each release of VEP.
// With -v it prints the count of each verdict.
func TestEdges(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		release   int
		rules     effect.Rules
		recording string
		want      map[string]int
	}{
		{115, effect.Rules115, "edges.vep115.vcf.gz", map[string]int{
			equal: 15279, flagsOnly: 2936, ignoredTags: 1, ignoredSec: 6, mirrored: 318,
			hiddenShift: 16, untranslated: 1, deletedStop: 2, deletedStart: 4,
			otherSpelling: 39, otherPlace: 213, vepfault.StopShifted: 16,
			vepfault.AcrossBorder: 11, vepfault.StopStays: 5, vepfault.StartStays: 6, vepfault.NoStart: 1,
			vepfault.StartName: 103, vepfault.NonsenseName: 37, vepfault.ExtensionName: 74, vepfault.UnknownName: 2,
			vepfault.MissingName: 44, vepfault.UnshiftedName: 3, vepfault.UncountedName: 2,
		}},
		{116, effect.Rules116, "edges.vep116pre.vcf.gz", map[string]int{
			equal: 15273, unexplained: 3, flagsOnly: 2935, ignoredTags: 1, ignoredSec: 4, mirrored: 289,
			hiddenShift: 4, untranslated: 1, deletedStop: 1, deletedStart: 4,
			otherSpelling: 43, otherPlace: 213, vepfault.StopShifted: 23, unnamedExtension: 93,
			vepfault.AcrossBorder: 12, vepfault.StopStays: 3, vepfault.StartStays: 6, vepfault.NoStart: 1,
			vepfault.StartName: 103, vepfault.NonsenseName: 37, vepfault.ExtensionName: 19, vepfault.UnknownName: 2,
			vepfault.MissingName: 44, vepfault.UnshiftedName: 3, vepfault.UncountedName: 2,
		}},
	} {
		t.Run(fmt.Sprint(c.release), func(t *testing.T) {
			t.Parallel()

			folder := realFile(t, "human-chr22")
			s := serveLoaded(t, loadReal(t, "human-chr22/ensembl111.gtf.gz", c.release))
			if *otherEdges != "" {
				folder, c.want = *otherEdges, nil
			}

			all := compareWithVEP(t, s, readPacked(t, filepath.Join(folder, c.recording)), "numbers=1", allColumns...)
			checkAgreement(t, all, c.want, edgeCorrections(newEngine(t, s, c.rules))...)
		})
	}
}
