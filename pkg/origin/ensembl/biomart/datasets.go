package biomart

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
)

// mart is a list of datasets.
type mart struct {
	name     string
	title    string // without the release
	database string // likewise
	division string // of its species
	suffix   string // of its datasets' names
}

const (
	vertebrates = "EnsemblVertebrates"
	unassigned  = "Unassigned" // the division of a genome from annotation files

	mainSuffix    = "_gene_ensembl"
	genomesMark   = "_eg"
	genomesSuffix = genomesMark + "_gene"
)

// marts has the main one twice, because biomaRt translates the name "ensembl" only for Ensembl's own hosts.
var marts = []mart{
	{"ENSEMBL_MART_ENSEMBL", "Ensembl Genes", "ensembl_mart", vertebrates, mainSuffix},
	{"ensembl", "Ensembl Genes", "ensembl_mart", vertebrates, mainSuffix},
	{"plants_mart", "Ensembl Plants Genes", "plants_mart", "EnsemblPlants", genomesSuffix},
	{"fungi_mart", "Ensembl Fungi Genes", "fungi_mart", "EnsemblFungi", genomesSuffix},
	{"metazoa_mart", "Ensembl Metazoa Genes", "metazoa_mart", "EnsemblMetazoa", genomesSuffix},
	{"protists_mart", "Ensembl Protists Genes", "protists_mart", "EnsemblProtists", genomesSuffix},
}

// knownDivisions has the divisions of model organisms. Ensembl has some of them in two marts.
var knownDivisions = map[string][]string{
	"homo_sapiens":             {vertebrates},
	"mus_musculus":             {vertebrates},
	"rattus_norvegicus":        {vertebrates},
	"danio_rerio":              {vertebrates},
	"saccharomyces_cerevisiae": {vertebrates, "EnsemblFungi"},
	"drosophila_melanogaster":  {vertebrates, "EnsemblMetazoa"},
	"caenorhabditis_elegans":   {vertebrates, "EnsemblMetazoa"},
}

// has reports whether a mart lists a species. Annotation files do not tell the division, so their genome is in the main
// mart and in each that Ensembl may have it in. The main mart takes the divisions that have no mart, such as bacteria.
func (m *mart) has(s *genomedb.Species) bool {
	known, isKnown := knownDivisions[s.Name]
	hasOwnMart := slices.ContainsFunc(marts, func(other mart) bool { return other.division == s.Division })

	switch {
	case isKnown:
		return slices.Contains(known, m.division)
	case s.Division == unassigned:
		name := knownspecies.Named(s.Name)
		return m.division == vertebrates || name == "" || knownspecies.Division(name) == m.site()
	case hasOwnMart:
		return s.Division == m.division
	}
	return m.division == vertebrates
}

// datasets returns the mart's datasets, sorted by name. It opens no database.
func (m *mart) datasets(c ensembl.Call) (list []*dataset) {
	for prefix, s := range speciesByPrefix(c.Genome) {
		if m.has(s) {
			d := &dataset{name: prefix + m.suffix, prefix: prefix, species: s, genome: c.Genome, loadable: c.Loadable}
			list = append(list, d)
		}
	}

	slices.SortFunc(list, func(a, b *dataset) int { return cmp.Compare(a.name, b.name) })
	return list
}

// abbreviate returns the initials of all words of a production name but the last, and the last word.
func abbreviate(species string) string {
	words := strings.FieldsFunc(species, func(r rune) bool { return r == '_' })
	if len(words) == 0 {
		return species
	}

	var initials []rune
	for _, word := range words[:len(words)-1] {
		initials = append(initials, []rune(word)[0])
	}
	return string(initials) + words[len(words)-1]
}

// speciesByPrefix gives each species the start of its dataset's name. If several have the same abbreviation, a model
// organism gets it, or else the first in the search order. The others keep their production names.
func speciesByPrefix(genome *genomedb.Registry) map[string]*genomedb.Species {
	rank := func(s *genomedb.Species) int {
		switch {
		case abbreviate(s.Name) == s.Name: // it has no other name to turn to
			return 0
		case knownDivisions[s.Name] != nil:
			return 1
		}
		return 2
	}

	all := genome.SearchOrder()
	slices.SortStableFunc(all, func(a, b *genomedb.Species) int { return cmp.Compare(rank(a), rank(b)) })
	ancestors, _ := genome.Database("ancestral")

	named := make(map[string]*genomedb.Species, len(all))
	for _, s := range all {
		if ancestors != nil && s.Name == ancestors.Owner {
			continue
		}

		prefix := abbreviate(s.Name)
		if named[prefix] != nil {
			prefix = s.Name
		}
		named[prefix] = s
	}
	return named
}

// findDataset returns the dataset with a name, or nil. Each species answers to both suffixes, and also to its
// production name in place of the abbreviation.
func findDataset(c ensembl.Call, name string) *dataset {
	start, hasSuffix := strings.CutSuffix(name, mainSuffix)
	if !hasSuffix {
		start, hasSuffix = strings.CutSuffix(name, genomesSuffix)
	}
	if !hasSuffix {
		return nil
	}

	for prefix, s := range speciesByPrefix(c.Genome) {
		if prefix == start || s.Name == start {
			return &dataset{name: name, prefix: prefix, species: s, genome: c.Genome, loadable: c.Loadable}
		}
	}
	return nil
}

// stem returns how the dataset's names of homologues call the species with a prefix. Outside the main mart, it ends in
// _eg, as the datasets do.
func (d *dataset) stem(prefix string) string {
	if strings.HasSuffix(d.name, genomesSuffix) {
		return prefix + genomesMark
	}
	return prefix
}

// title is like "Human genes (GRCh38.p14)".
func (d *dataset) title() string {
	s := d.species
	return cmp.Or(s.DisplayName, s.ScientificName, s.Name) + " genes (" + d.assembly() + ")"
}

func (d *dataset) assembly() string {
	return cmp.Or(d.species.AssemblyName, d.species.Assembly, "unnamed assembly")
}
