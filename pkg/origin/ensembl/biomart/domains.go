package biomart

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
)

// analysis is a source of protein features.
type analysis struct {
	name   string // its logic name
	title  string
	hasIDs bool // its features name the entries of a database
}

// knownAnalyses are those that Ensembl runs. The loaded analyses that are not listed here are named alike.
var knownAnalyses = []analysis{
	{"cdd", "CDD", true},
	{"gene3d", "Gene3D", true},
	{"hamap", "HAMAP", true},
	{"ncbifam", "NCBIFAM", true},
	{"hmmpanther", "PANTHER", true},
	{"pfam", "Pfam", true},
	{"pirsf", "PIRSF", true},
	{"prints", "Prints", true},
	{"scanprosite", "PROSITE patterns", true},
	{"pfscan", "PROSITE profiles", true},
	{"sfld", "SFLD", true},
	{"smart", "SMART", true},
	{"superfamily", "Superfamily", true},
	{"tigrfam", "TIGRFAM", true},
	{"alphafold", "AFDB-ENSP mappings", false},
	{"mobidblite", "MobiDB lite", false},
	{"ncoils", "Coiled-coils (Ncoils)", false},
	{"seg", "Low complexity (Seg)", false},
	{"sifts_import", "PDB-ENSP mappings", false},
	{"signalp", "Cleavage site (Signalp)", false},
	{"tmhmm", "Transmembrane helices", false},
}

// analysesOf116 are those that Ensembl's mart has had since release 116.
var analysesOf116 = []analysis{
	{"phobius", "Phobius", false},
	{"signalp_gn", "SignalP_GRAM_NEGATIVE", false},
	{"signalp_gp", "SignalP_GRAM_POSITIVE", false},
}

// declareDomains declares the features of proteins.
func declareDomains(_ context.Context, s *schema) error {
	interPro := ofTranscript(genetable.ProteinInterPro, s.needs(datakind.InterPro))
	interPro.table = coreTable(nil, func(r *row) []genetable.Domain { return r.transcript.InterPro })

	s.declareFeatures(analysis{"interpro", "Interpro", true}, interPro, genetable.ByInterPro)
	s.add("interpro_short_description", "Interpro Short Description", "Short name of the InterPro entry", featurePage,
		interPro, textCell(func(r *row) string { return domainOf(r).Name }))
	s.add("interpro_description", "Interpro Description", "Full name of the InterPro entry", featurePage, interPro,
		textCell(func(r *row) string { return domainOf(r).Description }))

	for _, known := range knownAnalyses {
		s.declareAnalysis(known)
	}

	for _, added := range analysesOf116 {
		// Earlier data keeps the titles that it gets like any other loaded analysis, and all data keeps that filter.
		switch {
		case !s.hasAnalysis(added.name):
			s.declareAnalysis(added)
		case s.hasTitlesOf116():
			s.declareAnalysis(added)
			s.addIDFilter(s.attribute(added.name), added.title+" ID(s)", genetable.ByDomain, added.name)
		}
	}

	for _, loaded := range s.summary.Analyses {
		other := analysis{loaded.Name, loaded.DisplayName, true}
		if s.hasDisplayName(other.title+" ID") || s.hasDisplayName(other.title+" start") {
			other.title += " (" + loaded.Name + ")"
		}
		if s.attribute(identifier(loaded.Name)) == nil {
			s.declareAnalysis(other)
		}
	}
	return nil
}

func domainOf(r *row) *genetable.Domain { return r.record.(*genetable.Domain) }

func (s *schema) hasAnalysis(name string) bool {
	return slices.ContainsFunc(s.summary.Analyses, func(loaded genetable.Analysis) bool {
		return strings.EqualFold(loaded.Name, name)
	})
}

func (s *schema) declareAnalysis(a analysis) {
	what := "protein features from " + a.title + " for the genes"
	features := ofTranscript(0, s.needsPart(datakind.Domains, s.hasAnalysis(a.name), what, advice.Data.NoCoreTables))
	features.table = coreTable(func(r *genetable.Reader) { r.Analyses = append(r.Analyses, a.name) },
		func(r *row) []genetable.Domain { return r.transcript.DomainsOf(a.name) })

	s.declareFeatures(a, features, genetable.ByDomain)
}

func (s *schema) declareFeatures(a analysis, features provider, by genetable.By) {
	name := identifier(a.name)

	id := s.add(name, a.title, "Name or accession of a protein's feature from "+a.title, featurePage, features,
		textCell(func(r *row) string { return domainOf(r).ID }))
	s.add(name+"_start", a.title+" start", "Feature's first amino acid", featurePage, features,
		numberCell(func(r *row) int64 { return domainOf(r).Start }))
	s.add(name+"_end", a.title+" end", "Feature's last amino acid", featurePage, features,
		numberCell(func(r *row) int64 { return domainOf(r).End }))

	if !a.hasIDs {
		s.addPresenceFilter("with_"+name, "With "+a.title, features)
		return
	}

	id.display += " ID"
	s.addIDFilter(id, id.display+"(s)", by, a.name)
	s.addPresenceFilter("with_"+name, "With "+id.display+"(s)", features)
}
