package vep

import (
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/ensembl/vep/internal/plugin"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/internal/datakind"
)

// transcriptOptions lists the options that ask for more of a transcript than its model. A VEP cache has all of that.
var transcriptOptions = []struct {
	name string
	data ensembl.Data
}{
	{"gencode_basic", datakind.GencodeBasic}, {"gencode_primary", datakind.GencodePrimary},
	{"refseq", datakind.OtherFeatures}, {"merged", datakind.OtherFeatures},
	{"mane", datakind.MANE}, {"appris", datakind.APPRIS}, {"tsl", datakind.SupportLevels},
	{"ccds", datakind.CCDS}, {"uniprot", datakind.UniProt}, {"xref_refseq", datakind.RefSeq},
	{"domains", datakind.Domains}, {"mirna", datakind.RNAStructures},
}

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
	for _, option := range transcriptOptions {
		u.NameIf(batch.Flag(c, option.name), option.data)
	}
	return u
}

func isCached(c ensembl.Call, species *genomedb.Species, of annotation.Collection) bool {
	source, _, _ := c.VEPCache.Source(species.Name, species.Core().MetaFirst("assembly.default"), of, nil)
	return source != nil
}

// addScoreUses adds the scores that a request asks for. Ensembl has its plugins for human alone, with few exceptions.
func (m *module) addScoreUses(u *ensembl.Uses, c ensembl.Call, species *genomedb.Species) {
	assembly := species.Core().MetaFirst("assembly.default")

	u.OwnTable = slices.ContainsFunc(m.scores, func(s *scores.Source) bool {
		return batch.Flag(c, s.Name) && s.Fits(species.Name, assembly)
	})

	for _, name := range slices.Concat(unknownOptions(c), m.scoresForOthers(c, species.Name, assembly)) {
		isServed := slices.ContainsFunc(m.scores, func(s *scores.Source) bool {
			return s.Name == name && s.Fits(species.Name, assembly)
		})

		switch {
		case isServed:
		case slices.Contains(scores.Known(), name) && species.Name == "homo_sapiens":
			u.Named = append(u.Named, datakind.Option(name))
		case slices.Contains(plugin.Names, name): // no load would end a refusal, so the results have a warning
			u.Added = append(u.Added, datakind.Option(name))
		}
	}
}

// recoderUses returns the data of the recoder.
func recoderUses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Uses{Named: []ensembl.Data{datakind.DNA}}

	species, loaded := c.Genome.Resolve(c.Path["species"])
	if !loaded || isCached(c, species, annotation.Ensembl) {
		return u
	}

	fields := strings.Split(strings.ReplaceAll(batch.Option(c, "fields"), " ", ""), ",")
	u.NameIf(slices.Contains(fields, "id") || batch.Flag(c, "var_synonyms"), datakind.Variation)
	u.NameIf(batch.Flag(c, "gencode_basic"), datakind.GencodeBasic)
	u.NameIf(batch.Flag(c, "gencode_primary"), datakind.GencodePrimary)

	if !batch.Flag(c, "fields") {
		u.Added = append(u.Added, datakind.Variation)
	}
	return u
}
