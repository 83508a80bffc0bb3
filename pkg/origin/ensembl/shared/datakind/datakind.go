// Package datakind tells whether a kind of data is loaded for a species, and words the refusal if it is not. REST, the
// tables and the mart all ask here.
//
// Data that is loaded and empty is not lacking. Nor is data that Ensembl is known not to have for the species.
package datakind

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
)

// Lack is a kind of data that is not loaded for a species.
type Lack struct {
	Data    ensembl.Data
	Species *genomedb.Species
}

// IsOwn reports whether a genome is a lab's own: Ensembl does not have its species and assembly.
func IsOwn(s *genomedb.Species) bool {
	return s.Core().FromAnnotation() && !knownspecies.HasAssembly(s.Name, s.Assembly)
}

// Lacks reports whether a kind of data is not loaded for a species.
func Lacks(ctx context.Context, genome *genomedb.Registry, s *genomedb.Species, data ensembl.Data) (bool, error) {
	switch {
	case strings.HasPrefix(string(data), optionPrefix):
		return true, nil

	case data == Compara, data == Ontology:
		_, loaded := genome.Database(string(data))
		return !loaded, nil

	case data == DNA: // a database server and an earlier load have no record of an empty table
		sequences, err := assembly.Of(ctx, s.Core())
		return err == nil && !sequences.HasDNA(), err

	case data == Frequencies:
		return lacksFrequencies(ctx, genome, s)
	}
	return lacksKind(ctx, s, data)
}

func lacksFrequencies(ctx context.Context, genome *genomedb.Registry, s *genomedb.Species) (bool, error) {
	db, loaded := s.Database(variation)
	if !loaded || len(db.VariantFiles()) == 0 {
		return false, nil
	}

	type lacking bool
	lacks, err := genomedb.Derived(ctx, db, func(ctx context.Context, _ *genomedb.Database) (lacking, error) {
		known, err := new(database.Cache).Source(ctx, genome, s, annotation.Ensembl)
		if err != nil {
			return false, err
		}

		has, _, err := known.HasEvidence(ctx)
		return lacking(!has), err
	})
	return bool(lacks), err
}

func lacksKind(ctx context.Context, s *genomedb.Species, data ensembl.Data) (bool, error) {
	k := kindOf(data)
	db, loaded := s.Database(DatabaseOf(data))

	var has bool
	switch {
	case !loaded:
	case len(db.VariantFiles()) > 0:
		has = IsInVCF(data)
	case !db.FromAnnotation():
		has = !slices.ContainsFunc(strings.Fields(k.tables), db.LacksTable)

	case k.isIn != nil:
		summary, err := genetable.SummaryOf(ctx, db)
		if err != nil {
			return false, err
		}
		has = k.isIn(summary)
	}
	return !has && (IsOwn(s) || EnsemblMayHave(s, data)), nil
}

// EnsemblMayHave reports false if Ensembl is known to have no such data for a species.
func EnsemblMayHave(s *genomedb.Species, data ensembl.Data) bool {
	if name, isExternal := strings.CutPrefix(string(data), externalPrefix); isExternal {
		return knownspecies.HasExternalDB(s.Name, strings.TrimSuffix(name, "%"))
	}
	if data == MANE || data == MANEMatches {
		return knownspecies.Has(s.Name, string(MANE)) && !assembly.Same(s.Assembly, "GRCh37")
	}
	if DatabaseOf(data) == core {
		return knownspecies.Has(s.Name, string(data))
	}

	// The load may have taken a partial copy of the download site for the whole.
	if DatabaseOf(data) == variation && knownspecies.HasVariants(s.Name) {
		return true
	}
	return !s.EnsemblLacks(DatabaseOf(data))
}

// EnsemblHasVariants reports whether Ensembl has known variants for a species, as far as anything tells.
func EnsemblHasVariants(s *genomedb.Species) bool {
	return knownspecies.SometimesHasVariants(s.Name) && EnsemblMayHave(s, Variation)
}

// likeAsGlob turns a pattern of LIKE into one of [path.Match], in which no wildcard matches a slash.
var likeAsGlob = strings.NewReplacer("%", "*", "_", "?", "/", " ", "*", `\*`, "?", `\?`, "[", `\[`)

func kindOf(data ensembl.Data) kind {
	pattern, isExternal := strings.CutPrefix(string(data), externalPrefix)
	if !isExternal {
		k := kinds[data]
		k.title = cmp.Or(k.title, string(data)+" database")
		return k
	}

	glob := likeAsGlob.Replace(strings.ToLower(pattern))
	matches := func(d genetable.ExternalDatabase) bool {
		matched, _ := path.Match(glob, strings.ReplaceAll(strings.ToLower(d.Name), "/", " ")) // a bad pattern matches nothing
		return matched
	}

	k := kinds[Xrefs]
	k.title = fmt.Sprintf("'%.60s' cross-references", strings.TrimSuffix(pattern, "%"))
	k.isIn = func(s *genetable.Summary) bool { return slices.ContainsFunc(s.Databases, matches) }
	return k
}

// Refused lists the kinds of data for which requests of a species are refused. It opens no dump.
func Refused(ctx context.Context, s *genomedb.Species) (list []string) {
	all := []ensembl.Data{CCDS, UniProt, RefSeq, HGNC, EntrezGene, RefSeqMRNA, SwissProt}
	for data := range kinds {
		all = append(all, data)
	}

	for _, data := range all {
		lack := Lack{Data: data, Species: s}
		if !lack.IsRefused() {
			continue
		}

		lacks, _ := lacksKind(ctx, s, data) // a request would report the error
		if lacks {
			list = append(list, lack.Label())
		}
	}
	slices.Sort(list)
	return list
}

// IsRefused reports whether a request that names the data is refused. Nobody else has more of a lab's own genome, so
// "none is known" is true there. But every genome has bases and repeats, and an unmasked sequence would deny the latter.
func (l Lack) IsRefused() bool { return l.Data == DNA || l.Data == Repeats || !IsOwn(l.Species) }

// Label returns the lack as a value of the header Ensembl-Missing.
func (l Lack) Label() string {
	const longest = 40

	prefix, name, hasName := strings.Cut(string(l.Data), ":")
	if !hasName {
		return prefix
	}

	name = strings.TrimSuffix(name, "%")
	return prefix + ":" + url.QueryEscape(name[:min(len(name), longest)])
}

// Refusal says what is not loaded, and how to load it.
func (l Lack) Refusal(genome *genomedb.Registry) *ensembl.Error {
	name, k := l.Species.Name, kindOf(l.Data)
	advise := genome.Advice(name)
	option, isOption := strings.CutPrefix(string(l.Data), optionPrefix)

	var lack advice.Lack
	switch {
	case l.Data == Compara, l.Data == Ontology:
		return genome.RefuseWithout(string(l.Data))
	case l.Data == VariantIDs: // the first words are those of the Perl server
		return genomedb.RefuseFor(advise.NoVariants(name).Of(l.Label()), "Species %s does not have a variation "+
			"database here, so no rsIDs are loaded; to annotate a variant, write its position and alleles, or its "+
			"HGVS name.", name)
	case l.Data == Repeats && l.Species.Core().CheckLoaded("repeat_feature") != nil:
		return genomedb.RefuseFor(advise.NoDumps(name, core).Of(l.Label()),
			"This server has no repeats of %s. They were left out with --skip-tracks.", name)
	case isOption:
		k.title, lack = option+" scores", advice.No(option, name, advise.AddScores())
	case l.Data == DNA:
		lack = advise.NoDNA()
	case l.Data == Genotypes:
		lack = advice.No(string(l.Data), name, advise.AddGenotypes())
	case IsInVCF(l.Data):
		lack = advise.NoVariants(name)
	case l.Data == OtherFeatures && advise.Annotated:
		lack = advice.No(string(l.Data), name, advise.AddRefSeq())
	case advise.Annotated && l.Data == Descriptions:
		lack = advise.NoDescriptions()
	case advise.Annotated && IsXrefs(l.Data):
		lack = advise.NoExternalIDs()
	case advise.Annotated && DatabaseOf(l.Data) == core:
		lack = advise.NoCoreTables()
	default:
		lack = advise.NoDumps(name, DatabaseOf(l.Data))
	}
	return genomedb.RefuseFor(lack.Of(l.Label()), "This server has no %s of %s.", k.title, name)
}
