package vep

import (
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/plugin"
)

// uses returns the data of a prediction.
func (m *module) uses(c ensembl.Call) ensembl.Uses {
	species, loaded := c.Genome.Resolve(c.Path["species"])
	o, err := readOptions(c)
	u, isCached := besideCache(c, species, o.collection)
	if !loaded || err != nil { // the handler reports both
		return u
	}

	u.Named = []ensembl.Data{datakind.DNA}
	m.addScoreUses(&u, c, species)
	if isCached {
		return u
	}

	u.Consulted = append(u.Consulted, datakind.Exons, datakind.Xrefs)
	u.Added = append(u.Added, datakind.Regulation)
	if !o.omitsKnown { // the variation database is consulted all the same, for SIFT and PolyPhen
		u.Added = append(u.Added, datakind.Variation, datakind.Frequencies)
	}

	u.NameIf(o.filter.Basic, datakind.GencodeBasic)
	u.NameIf(o.filter.Primary, datakind.GencodePrimary)
	u.NameIf(o.collection != annotation.Ensembl, datakind.OtherFeatures)
	for _, option := range askedFields(c) {
		u.Optional = append(u.Optional, dataOfField[option])
	}
	return u
}

// idUses returns the data of a prediction for the IDs of variants.
func (m *module) idUses(c ensembl.Call) ensembl.Uses {
	u := m.uses(c)
	u.Essential = datakind.VariantIDs
	return u
}

// besideCache returns the data that a prediction reads from databases. A VEP cache of the species' release stands in
// for what it holds. isCached means that a cache of any release serves the request.
func besideCache(c ensembl.Call, species *genomedb.Species, of annotation.Collection) (u ensembl.Uses, isCached bool) {
	u = ensembl.Uses{From: ensembl.Dumps, Consulted: []ensembl.Data{datakind.Variation, datakind.Regulation}}
	if of != annotation.Ensembl {
		u.Consulted = append(u.Consulted, datakind.OtherFeatures)
	}
	if species == nil {
		return u, false
	}

	source, isCached, _ := c.VEPCache.Source(species.Name, species.Core().MetaFirst("assembly.default"), of, nil)
	if source == nil { // the handler refuses a request for transcripts that the species' caches lack
		return u, isCached
	}

	info := source.Info()
	isHeld := map[ensembl.Data]bool{
		datakind.Variation: info.Variants, datakind.Regulation: info.Regulation, datakind.OtherFeatures: true}

	u.OtherRelease = info.Release != species.Core().ReleaseName()
	u.Consulted = slices.DeleteFunc(u.Consulted, func(d ensembl.Data) bool { return isHeld[d] && !u.OtherRelease })
	return u, true
}

// addScoreUses adds the scores that a request asks for.
func (m *module) addScoreUses(u *ensembl.Uses, c ensembl.Call, species *genomedb.Species) {
	assembly := species.Core().MetaFirst("assembly.default")

	u.OwnTable = slices.ContainsFunc(m.scores, func(s *scores.Source) bool {
		return batch.Flag(c, s.Name) && s.Fits(species.Name, assembly)
	})

	for _, name := range m.scoresForOthers(c, species.Name, assembly) {
		u.Optional = append(u.Optional, datakind.Option(name))
	}

	for _, name := range unknownOptions(c) {
		isPlugin := slices.Contains(scores.Known(), name) || slices.Contains(plugin.Names, name)
		if isPlugin && !slices.Contains(m.scoreNames(), name) {
			u.Optional = append(u.Optional, datakind.Option(name))
		}
	}
}

// recoderUses returns the data of the recoder. No VEP cache stands in for it.
func recoderUses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Uses{Named: []ensembl.Data{datakind.DNA}, From: ensembl.Dumps}
	u.Consulted = []ensembl.Data{datakind.Variation, datakind.OtherFeatures} // it names RefSeq's transcripts too
	u.Consulted = append(u.Consulted, datakind.Exons, datakind.Xrefs)

	for _, option := range askedFields(c) {
		u.Optional = append(u.Optional, dataOfField[option])
	}

	onlyIDs := slices.Equal(notations(c), []string{"id"}) && !batch.Flag(c, "vcf_string") // no answer would be left
	u.NameIf(onlyIDs, datakind.Variation)
	u.NameIf(batch.Flag(c, "gencode_basic"), datakind.GencodeBasic)
	u.NameIf(batch.Flag(c, "gencode_primary"), datakind.GencodePrimary)

	// The handler finds out by itself that an rsID needs known variants, but it runs only after the DNA is downloaded.
	if species, isLoaded := c.Genome.Resolve(c.Path["species"]); !isLoaded || isIncomplete(c, species) {
		posted, _ := postedLines(c) // the handler reports a faulty list
		u.NameIf(slices.ContainsFunc(append(posted, c.Path["id"]), spelling.IsKnownID), datakind.VariantIDs)
	}

	if !batch.Flag(c, "fields") {
		u.Added = append(u.Added, datakind.Variation)
	}
	return u
}

func isIncomplete(c ensembl.Call, species *genomedb.Species) bool {
	return slices.Contains(c.Genome.Incomplete(), species.Core())
}
