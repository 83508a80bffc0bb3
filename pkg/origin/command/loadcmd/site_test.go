package loadcmd

import (
	"io"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/organismsite"
)

func TestAssemblyNameFromIndex(t *testing.T) {
	for listed, want := range map[string]string{
		"GRCh38.p14": "GRCh38", "R64-1-1": "R64-1-1", "Release 6 (ISO1/MT)": "Release_6_ISO1_MT", "": "GCA_1.1",
	} {
		var config load.GenomeConfig
		nameGenome(&config, organismsite.Genome{Accession: "GCA_1.1", Assembly: listed})
		if config.Assembly != want {
			t.Errorf("%q: got %q, want %q", listed, config.Assembly, want)
		}
	}
}

func TestOwnSpeciesNameTakesNoNamesFromTheIndex(t *testing.T) {
	config := load.GenomeConfig{Species: "mine", Assembly: "v1"}
	nameGenome(&config, organismsite.Genome{Species: "ape_b", StrainOf: "ape", CommonName: "pet", Assembly: "v2"})

	if config.Species != "mine" || config.Assembly != "v1" || config.StrainOf+config.CommonName != "" {
		t.Errorf("got %+v", config)
	}
}

func TestDumpsComeFromHTTPOrHTTPS(t *testing.T) {
	for scheme, valid := range map[string]bool{"http": true, "https": true, "ftp": false} {
		err := checkLoad(load.Config{From: scheme + "://site.invalid/", DB: t.TempDir()}, "table")
		_, _, siteErr := openSite(scheme+"://site.invalid/", io.Discard)

		if (err == nil) != valid || (siteErr == nil) != valid {
			t.Errorf("%s: got %v and %v", scheme, err, siteErr)
		}
	}
}
