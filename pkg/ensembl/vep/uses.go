package vep

import (
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/vep/internal/plugin"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/internal/datakind"
)

// uses returns the data of a prediction.
func (m *module) uses(c ensembl.Call) (u ensembl.Uses) {
	species, loaded := c.Genome.Resolve(c.Path["species"])
	o, err := readOptions(c)
	if !loaded || err != nil { // the handler reports both
		return u
	}

	u.Named = []ensembl.Data{datakind.DNA}
	m.addScoreUses(&u, c, species)
	if isCached(c, species, o.collection) {
		return u
	}

	u.Added = append(u.Added, datakind.Variation, datakind.Regulation)
	u.NameIf(o.filter.Basic, datakind.GencodeBasic)
	u.NameIf(o.filter.Primary, datakind.GencodePrimary)
	u.NameIf(o.collection != annotation.Ensembl, datakind.OtherFeatures)
	for _, option := range askedFields(c) {
		u.Optional = append(u.Optional, option.data)
	}
	return u
}

func isCached(c ensembl.Call, species *genomedb.Species, of annotation.Collection) bool {
	source, _, _ := c.VEPCache.Source(species.Name, species.Core().MetaFirst("assembly.default"), of, nil)
	return source != nil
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
	u := ensembl.Uses{Named: []ensembl.Data{datakind.DNA}}

	for _, option := range askedNotations(c) {
		u.Optional = append(u.Optional, option.data)
	}

	onlyIDs := slices.Equal(notations(c), []string{"id"}) && !batch.Flag(c, "vcf_string") // no answer would be left
	u.NameIf(onlyIDs, datakind.Variation)
	u.NameIf(batch.Flag(c, "gencode_basic"), datakind.GencodeBasic)
	u.NameIf(batch.Flag(c, "gencode_primary"), datakind.GencodePrimary)

	if !batch.Flag(c, "fields") {
		u.Added = append(u.Added, datakind.Variation)
	}
	return u
}
