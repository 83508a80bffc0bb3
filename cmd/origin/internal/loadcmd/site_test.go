package loadcmd

import (
	"testing"

	"mirrornet/cmd/origin/internal/organisms"
	"mirrornet/pkg/genomedb/load"
)

func TestAssemblyNameFromIndex(t *testing.T) {
	for listed, want := range map[string]string{
		"GRCh38.p14": "GRCh38", "R64-1-1": "R64-1-1", "Release 6 (ISO1/MT)": "Release_6_ISO1_MT", "": "GCA_1.1",
	} {
		var config load.GenomeConfig
		nameGenome(&config, organisms.Genome{Accession: "GCA_1.1", Assembly: listed})
		if config.Assembly != want {
			t.Errorf("%q: got %q, want %q", listed, config.Assembly, want)
		}
	}
}
