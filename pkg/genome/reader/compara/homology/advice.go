package homology

import (
	"context"
	"encoding/json"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/protocol/advice"
)

// Each of Ensembl's sites compares its own species, and gives its files the same names as the others do. So a species'
// files from one site replace those from another. In this file, a site is a division, or mainSite.
const mainSite = ""

// onTwoSites lists the species of the divisions that the main site has too.
var onTwoSites = []string{"caenorhabditis_elegans", "drosophila_melanogaster", "saccharomyces_cerevisiae"}

// LackOfFiles tells how to load the homology files of a species, from the site of those that it has.
func LackOfFiles(ctx context.Context, r *genomedb.Registry, s *genomedb.Species) (advice.Lack, error) {
	f, err := loadedFiles(ctx, r)
	if err != nil {
		return advice.Lack{}, err
	}

	own := f.nameOf(r, s.Name)
	return f.adviseFiles(r, s, own, own), nil
}

// adviseFiles tells how to load the pairs of two species without losing any that are loaded. The files know s as own.
func (f *files) adviseFiles(r *genomedb.Registry, s *genomedb.Species, own, other string) advice.Lack {
	data := r.Advice(s.Name)
	site := f.siteOfPairs(r, own, other)

	for _, part := range slices.Concat(f.parts[own], f.parts[other]) {
		from, isKnown := siteOfPart(r, part)
		if isKnown && from != site {
			return data.NoHomologiesApart(other, site)
		}
	}

	data.Division = site
	return data.NoHomologies(other)
}

// adviseGenes tells how to load a species in which own has orthologues.
func (f *files) adviseGenes(r *genomedb.Registry, own, other string) advice.Lack {
	data := r.Advice(other)
	data.Division = f.siteOfPairs(r, own, other)

	// The divisions compare their species with these too, but need not have their dumps.
	if other == "homo_sapiens" || slices.Contains(onTwoSites, other) {
		data.Division = mainSite
	}
	return data.NoDumps(other, "core")
}

// siteOfPairs returns the site that compares two species.
func (f *files) siteOfPairs(r *genomedb.Registry, own, other string) string {
	for _, part := range slices.Concat(f.parts[own], f.parts[other]) {
		site, isKnown := siteOfPart(r, part)
		compares := own == other || part.Rows[partnerOf(part, own, other)] > 0
		if isKnown && compares {
			return site
		}
	}

	ownSite, _ := siteOfDump(r, own)
	otherSite, _ := siteOfDump(r, other)

	switch {
	case ownSite == otherSite:
		return ownSite
	case ownSite != mainSite && !slices.Contains(onTwoSites, own):
		return ownSite
	case !slices.Contains(onTwoSites, other):
		return otherSite
	}
	return mainSite
}

// siteOfPart returns the site of a loaded file. One that was not downloaded is taken to go with its species' dump.
func siteOfPart(r *genomedb.Registry, part homologyschema.Part) (site string, isKnown bool) {
	var source genomedb.SourceFile
	_ = json.Unmarshal(part.Source, &source) // a damaged record has no URL

	recorded := loadlog.SiteOf(source.URL, part.Release)
	comparesHuman := slices.Contains(onTwoSites, part.Species) && part.Rows["homo_sapiens"] > 0

	switch {
	case recorded != "" && recorded != loadlog.MainSite:
		return recorded, true
	case recorded == loadlog.MainSite || comparesHuman:
		return mainSite, true
	}
	return siteOfDump(r, part.Species)
}

// siteOfDump returns the site of a species' core database. Without such a dump, it guesses the main site.
func siteOfDump(r *genomedb.Registry, species string) (site string, isKnown bool) {
	s, isLoaded := r.Resolve(species)
	if !isLoaded || s.Core().FromAnnotation() {
		return mainSite, false
	}
	return s.Core().Advice().Division, true
}
