package biomart

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/genetable"
	"mirrornet/pkg/genomedb/holdings"
)

// ensemblSpecies is a species of which Ensembl's mart has or had some assemblies.
type ensemblSpecies struct {
	assemblies    string
	mitochondrion string // Ensembl's name of that sequence, unless it is MT
}

// ensemblAssemblies has the species whose files often come from GENCODE, NCBI or UCSC, which name sequences otherwise.
var ensemblAssemblies = map[string]ensemblSpecies{
	human:                      {"GRCh38 GRCh37 NCBI36", ""},
	mouse:                      {"GRCm39 GRCm38 NCBIM37", ""},
	"rattus_norvegicus":        {"GRCr8 mRatBN7.2 Rnor_6.0 Rnor_5.0", ""},
	"danio_rerio":              {"GRCz11 GRCz10 Zv9", ""},
	"gallus_gallus":            {"bGalGal1.mat.broiler.GRCg7b GRCg7b GRCg6a galGal6 Gallus_gallus-5.0", ""},
	"sus_scrofa":               {"Sscrofa11.1 susScr11 Sscrofa10.2", ""},
	"bos_taurus":               {"ARS-UCD2.0 ARS-UCD1.3 ARS-UCD1.2 bosTau9 UMD3.1", ""},
	"ovis_aries":               {"ARS-UI_Ramb_v3.0 ARS-UI_Ramb_v2.0 Oar_v3.1", ""},
	"canis_lupus_familiaris":   {"ROS_Cfam_1.0 CanFam3.1 canFam3", ""},
	"equus_caballus":           {"EquCab3.0 equCab3", ""},
	"macaca_mulatta":           {"Mmul_10 rheMac10", ""},
	"pan_troglodytes":          {"Pan_tro_3.0 panTro5", ""},
	"xenopus_tropicalis":       {"UCB_Xtro_10.0 xenTro10", ""},
	"drosophila_melanogaster":  {"BDGP6 BDGP6.22 BDGP6.28 BDGP6.32 BDGP6.46 BDGP6.54 dm6", "mitochondrion_genome"},
	"caenorhabditis_elegans":   {"WBcel235", "MtDNA"},
	"saccharomyces_cerevisiae": {"R64-1-1 R64", "Mito"},
	"arabidopsis_thaliana":     {"TAIR10 TAIR10.1", "Mt"},
	"oryza_sativa":             {"IRGSP-1.0", "Mt"},
	"zea_mays":                 {"Zm-B73-REFERENCE-NAM-5.0", "Mt"},
}

// hasListedAssembly reports whether [ensemblAssemblies] has a genome.
func hasListedAssembly(s *genomedb.Species) bool {
	isIt := func(name string) bool { return assembly.Same(name, s.Assembly) }
	return slices.ContainsFunc(strings.Fields(ensemblAssemblies[s.Name].assemblies), isIt)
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
	if !s.Core().FromAnnotation() || !hasListedAssembly(s) {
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
			return cmp.Or(ensemblAssemblies[species].mitochondrion, "MT")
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
