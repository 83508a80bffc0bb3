package apispec_test

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestSameAssembly(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"GRCh38.p14", "grch38.P13"}: true, {"GRCh38.p14", "GRCh38"}: true, {"GRCh38", "GRCh37"}: false,
		{"Sscrofa11.1", "Sscrofa11.2"}: false, {"v1.pilon", "v1"}: false,
		{"hg38", "GRCh38.p14"}: true, {"hg19", "GRCh38"}: false, {"T2T-CHM13v1.1", "T2T-CHM13v2.0"}: false,
	} {
		if got := apispec.SameAssembly(pair[0], pair[1]); got != want {
			t.Errorf("SameAssembly(%q) = %t, want %t", pair, got, want)
		}
	}
}

func TestPinRefusesOnlyAKnownContradiction(t *testing.T) {
	const grch37, e105, byID = "grch37.rest.ensembl.org", "e105.rest.ensembl.org", "/id"

	human := func(release, assembly string) apispec.Catalogue {
		return apispec.Catalogue{Release: release, Species: []apispec.Species{{Name: apispec.Human, Assembly: assembly}}}
	}
	mirror := func(host string) apispec.Catalogue {
		return apispec.Catalogue{Release: "105", Upstream: &apispec.Upstream{Host: host}}
	}
	withMouse := func(release string) apispec.Catalogue {
		c := human("105", "GRCh38")
		c.Species = append(c.Species, apispec.Species{Name: "mus_musculus", Aliases: []string{"mouse"}})
		c.OtherReleases, c.SpeciesReleases = []string{release}, map[string]string{"mus_musculus": release}
		return c
	}

	for name, c := range map[string]struct {
		host, target string
		data         apispec.Catalogue
		refused      bool
	}{
		"GRCh38":                     {grch37, byID, human("105", "GRCh38.p14"), true},
		"GRCh38 by UCSC's name":      {grch37, byID, human("105", "hg38"), true},
		"GRCh37 by another name":     {grch37, byID, human("87", "b37"), false},
		"a lab's own name":           {grch37, byID, human("105", "ours"), false},
		"no human data":              {grch37, byID, apispec.Catalogue{Release: "105"}, false},
		"the sample":                 {e105, byID, apispec.Catalogue{Release: "105", Data: apispec.SampleData}, true},
		"a mirror of GRCh38":         {grch37, byID, mirror("rest.ensembl.org"), true},
		"a mirror of GRCh37":         {grch37, byID, mirror(grch37), false},
		"a mirror of another server": {grch37, byID, mirror("rest.example.org"), false},

		"the archive":                  {e105, byID, human("105", "GRCh38"), false},
		"its release of GRCh37":        {e105, byID, human("105", "GRCh37"), true},
		"another release":              {"dec2021.archive.ensembl.org", byID, human("115", "GRCh38"), true},
		"no release number":            {e105, byID, human(apispec.NoRelease, "GRCh38"), false},
		"beside a lab's genome":        {e105, byID, withMouse(apispec.NoRelease), false},
		"beside another release":       {e105, "/of/homo_sapiens", withMouse("99"), false},
		"a species of another release": {e105, "/of/Mouse", withMouse("99"), true},
		"an ID of either release":      {e105, byID, withMouse("99"), false},
		"an ID of neither release":     {"e98.rest.ensembl.org", byID, withMouse("99"), true},
		"a division's own number":      {"eg52-plants.ensembl.org", byID, apispec.Catalogue{Release: "52"}, false},
		"the main site":                {"rest.ensembl.org", byID, human("87", "GRCh37"), false},

		"a network's grch37":     {"grch37.rest.test", byID, human("105", "GRCh38"), true},
		"a network's e99":        {"e99.rest.test", byID, human("105", "GRCh38"), true},
		"a network's own e105":   {"e105.rest.test", byID, human("105", "GRCh37"), false},
		"a network's other name": {"dec2020.rest.test", byID, human("105", "GRCh38"), false},
	} {
		c.data.Endpoints = []apispec.Endpoint{{ID: "of", Method: "GET", Path: "/of/{species}",
			Formats: []string{apispec.JSON}, Params: []apispec.Param{{Name: "species", In: apispec.InPath}}}}
		index, err := apispec.NewIndex(&c.data)
		if err != nil {
			t.Fatal(err)
		}

		pin, isPinned := apispec.EnsemblPin(c.host)
		if !isPinned {
			pin, isPinned = apispec.LabelPin(c.host)
		}

		if got := isPinned && pin.Refusal(index, "GET", c.target) != ""; got != c.refused {
			t.Errorf("%s: %s%s is refused: %t, want %t", name, c.host, c.target, got, c.refused)
		}
	}
}
