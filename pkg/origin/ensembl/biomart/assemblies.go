package biomart

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/genome/reader/holdings"
)

// renamedSpecies has the species whose files often come from GENCODE, NCBI or UCSC, which name sequences otherwise than
// Ensembl. In other species, Ensembl itself may write chr1. The value is Ensembl's name of the mitochondrial genome.
var renamedSpecies = map[string]string{
	human:                      "MT",
	mouse:                      "MT",
	"rattus_norvegicus":        "MT",
	"danio_rerio":              "MT",
	"gallus_gallus":            "MT",
	"sus_scrofa":               "MT",
	"bos_taurus":               "MT",
	"ovis_aries":               "MT",
	"canis_lupus_familiaris":   "MT",
	"equus_caballus":           "MT",
	"macaca_mulatta":           "MT",
	"pan_troglodytes":          "MT",
	"xenopus_tropicalis":       "MT",
	"drosophila_melanogaster":  "mitochondrion_genome",
	"caenorhabditis_elegans":   "MtDNA",
	"saccharomyces_cerevisiae": "Mito",
	"arabidopsis_thaliana":     "Mt",
	"oryza_sativa":             "Mt",
	"zea_mays":                 "Mt",
}

// isRenamed reports whether a genome is of such a species, and in one of Ensembl's assemblies.
func isRenamed(s *genomedb.Species) bool {
	return renamedSpecies[s.Name] != "" && knownspecies.HasAssembly(s.Name, s.Assembly)
}

// sequenceNaming translates the names of the sequences that Ensembl calls otherwise. The zero value changes none.
type sequenceNaming struct {
	atEnsembl map[string]string // by the loaded name
	loaded    map[string]string // by Ensembl's name in lower case
}

func (n sequenceNaming) toEnsembl(name string) string { return cmp.Or(n.atEnsembl[name], name) }
func (n sequenceNaming) toLoaded(name string) string {
	return cmp.Or(n.loaded[strings.ToLower(name)], name)
}

// namingOf returns the cached naming of a genome's sequences.
func namingOf(ctx context.Context, s *genomedb.Species) (sequenceNaming, error) {
	if !s.Core().FromAnnotation() || !isRenamed(s) {
		return sequenceNaming{}, nil
	}

	return genomedb.Derived(ctx, s.Core(), func(ctx context.Context, core *genomedb.Database) (sequenceNaming, error) {
		n := sequenceNaming{atEnsembl: map[string]string{}, loaded: map[string]string{}}

		sequences, err := holdings.WithAttribute(ctx, core, "toplevel")
		if err != nil {
			return n, err
		}
		synonyms, err := holdings.Synonyms(ctx, core, 0)

		isTaken := map[string]bool{}
		for _, sequence := range sequences {
			isTaken[sequence.Name] = true
		}

		for _, sequence := range sequences {
			name := ensemblName(s.Name, sequence, synonyms[sequence.ID])
			if name == "" || isTaken[name] {
				continue
			}

			isTaken[name] = true
			n.atEnsembl[sequence.Name] = name
			n.loaded[strings.ToLower(name)] = sequence.Name
		}
		return n, err
	})
}

var (
	// ucscChromosome matches chr22, chr2L, Chr01 and chrXIV.
	ucscChromosome = regexp.MustCompile(`(?i)^chr0?(\d{1,2}[a-z]?|[ivx]{1,5}|[wyz])$`)
	// ucscScaffold matches chr1_KI270706v1_random, and hg19's chrUn_gl000220, whose version is 1.
	ucscScaffold = regexp.MustCompile(`(?i)^chr[0-9a-z]+_([a-z]{2,4}\d{6,})(?:v(\d+))?(?:_random|_alt|_fix)?$`)
)

// ensemblName returns what Ensembl calls a sequence, or "" if its names do not tell.
func ensemblName(species string, sequence holdings.Sequence, synonyms []holdings.Synonym) string {
	const hg19Mitochondrion = 16_571 // bases; Ensembl's GRCh37 has another sequence

	isRefSeq := strings.HasPrefix(sequence.Name, "NT_") || strings.HasPrefix(sequence.Name, "NW_")
	names := []string{sequence.Name}
	for _, synonym := range synonyms {
		names = append(names, synonym.Name)
	}

	for _, name := range names {
		chromosome := ucscChromosome.FindStringSubmatch(name)
		scaffold := ucscScaffold.FindStringSubmatch(name)

		// Ensembl's own files have UCSC's names as synonyms of their patches.
		mayRenameScaffold := name == sequence.Name || isRefSeq

		switch {
		case species == human && sequence.Length == hg19Mitochondrion:
			return ""
		case assembly.IsMitochondrion(name):
			return cmp.Or(renamedSpecies[species], "MT")
		case strings.EqualFold(name, "chrC"), strings.EqualFold(name, "chrPt"):
			return "Pt"
		case chromosome != nil:
			return strings.ToUpper(chromosome[1])
		case scaffold != nil && mayRenameScaffold:
			return strings.ToUpper(scaffold[1]) + "." + cmp.Or(scaffold[2], "1")
		}
	}
	return ""
}

// renameSequences makes the filters on places take and list Ensembl's names.
func (s *schema) renameSequences(naming sequenceNaming) {
	s.attribute("chromosome_name").cell = textCell(func(r *row) string { return naming.toEnsembl(r.gene.On.Name) })

	sequences := s.filter("chromosome_name")
	sequences.choose = withValues(sequences.choose, naming.toLoaded)

	loadedNames := sequences.options
	sequences.options = func(ctx context.Context, d *dataset) ([]string, error) {
		names, err := loadedNames(ctx, d)
		return slices.Sorted(slices.Values(mapped(names, naming.toEnsembl))), err
	}

	intervals := s.filter("chromosomal_region")
	intervals.choose = withValues(intervals.choose, func(text string) string {
		name, _, _ := strings.Cut(text, ":")
		return naming.toLoaded(name) + text[len(name):]
	})
}

// withValues returns a search that changes each value first.
func withValues(search indexSearch, change func(string) string) indexSearch {
	return func(ctx context.Context, d *dataset, values []string, all map[string][]string) (*genetable.Choice, error) {
		return search(ctx, d, mapped(values, change), all)
	}
}

func mapped(values []string, change func(string) string) []string {
	changed := make([]string, len(values))
	for i, value := range values {
		changed[i] = change(value)
	}
	return changed
}
