package genomedb

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/chainschema"
)

// Species is a species with a core database. Fields missing from its meta table are empty. Callers must not modify the
// fields.
type Species struct {
	Name             string // production name: homo_sapiens
	DisplayName      string // Human
	CommonName       string // human
	ScientificName   string // Homo sapiens
	TaxonID          string // 9606
	Assembly         string // version of the default coordinate system: GRCh38
	AssemblyName     string // with its patch: GRCh38.p14
	Accession        string // GCA_000001405.29
	Strain           string
	StrainCollection string
	Division         string   // EnsemblVertebrates
	URL              string   // the species' name in URLs: Homo_sapiens
	Release          int      // release of the core database; 0 if it has no number
	Aliases          []string // lower case, sorted, without Name
	Groups           []string // kinds of database present, core first

	databases map[string]*Database
	chains    *Database
}

// Database returns the species' database of a kind such as core, otherfeatures, variation or funcgen, ignoring case.
func (s *Species) Database(kind string) (*Database, bool) {
	d, ok := s.databases[strings.ToLower(kind)]
	return d, ok
}

// Core returns the species' core database.
func (s *Species) Core() *Database { return s.databases["core"] }

// Chains returns the database of the species' chain files. It is not among the Groups, because no request may name it.
func (s *Species) Chains() (*Database, bool) { return s.chains, s.chains != nil }

// fold normalizes a name for comparison.
func fold(name string) string { return strings.ToLower(name) }

// groupOrder is the order in which Ensembl lists a species' databases.
var groupOrder = []string{"core", "cdna", "otherfeatures", "rnaseq", "variation", "funcgen"}

func groupRank(kind string) int {
	if i := slices.Index(groupOrder, kind); i >= 0 {
		return i
	}
	return len(groupOrder)
}

func (r *Registry) readSpecies(ctx context.Context, logger *slog.Logger) error {
	r.byName = map[string]*Species{}
	for _, core := range r.databases {
		if core.Kind != "core" || r.byName[core.Owner] != nil { // there may be several ancestral databases
			continue
		}
		s := newSpecies(core)
		r.byName[core.Owner] = s
		r.species = append(r.species, s)
	}

	for _, d := range r.databases {
		s, ok := r.byName[d.Owner]
		switch {
		case ok && d.Kind == chainschema.Kind:
			s.chains = d
		case ok && s.databases[strings.ToLower(d.Kind)] == nil:
			s.databases[strings.ToLower(d.Kind)] = d
		}
	}

	if err := r.comparaAliases(ctx); err != nil {
		return err
	}

	for _, s := range r.species {
		s.Groups = slices.AppendSeq(s.Groups, maps.Keys(s.databases))
		slices.SortFunc(s.Groups, func(a, b string) int {
			return cmp.Or(groupRank(a)-groupRank(b), strings.Compare(a, b))
		})
		slices.Sort(s.Aliases)
		s.Aliases = slices.Compact(s.Aliases)
	}

	r.rankSpecies()
	r.indexNames(logger)
	return nil
}

// newSpecies builds a Species from the meta table of its core database.
func newSpecies(core *Database) *Species {
	s := &Species{
		Name:             core.Owner,
		DisplayName:      core.MetaFirst("species.display_name"),
		CommonName:       core.MetaFirst("species.common_name"),
		ScientificName:   core.MetaFirst("species.scientific_name"),
		TaxonID:          core.MetaFirst("species.taxonomy_id"),
		Assembly:         cmp.Or(core.assembly, core.MetaFirst("assembly.default")),
		AssemblyName:     core.MetaFirst("assembly.name"),
		Accession:        core.MetaFirst("assembly.accession"),
		Strain:           core.MetaFirst("species.strain"),
		StrainCollection: core.MetaFirst("species.strain_collection"),
		Division:         cmp.Or(core.MetaFirst("species.division"), "EnsemblVertebrates"),
		URL:              core.MetaFirst("species.url"),
		Release:          core.Release(),
		databases:        map[string]*Database{},
	}
	for _, a := range core.Meta("species.alias") {
		a = strings.ToLower(a)
		if a != s.Name {
			s.Aliases = append(s.Aliases, a)
		}
	}
	return s
}

// comparaAliases adds the alias "name assembly" for each compara genome whose assembly differs from the core
// database's, as the Perl registry does.
func (r *Registry) comparaAliases(ctx context.Context) error {
	for _, d := range r.databases {
		if d.Kind != "compara" {
			continue
		}

		genomes, err := d.comparedGenomes(ctx)
		if err != nil {
			return err
		}

		for name, assemblies := range genomes {
			s, loaded := r.byName[fold(name)]
			if !loaded || s.Name == ancestral {
				continue
			}

			for _, assembly := range assemblies {
				if !strings.EqualFold(s.Assembly, assembly) {
					s.Aliases = append(s.Aliases, strings.ToLower(name+" "+assembly))
				}
			}
		}
	}
	return nil
}

// ComparedSpecies returns the sorted names of a compara database's genomes. A replica need not hold the database.
// The caller must not modify the slice.
func (d *Database) ComparedSpecies(ctx context.Context) ([]string, error) {
	type names []string

	return Derived(ctx, d, func(ctx context.Context, d *Database) (names, error) {
		genomes, err := d.comparedGenomes(ctx)
		return slices.Sorted(maps.Keys(genomes)), err
	})
}

// comparedGenomes returns the assemblies of a compara database by genome name.
func (d *Database) comparedGenomes(ctx context.Context) (map[string][]string, error) {
	if d.inFolder != nil && d.inFolder.summary.Genomes != nil {
		return d.inFolder.summary.Genomes, nil
	}
	if !d.Held() {
		return nil, fmt.Errorf("the manifest does not list the genomes of %s: pull that database too, or load it "+
			"again in the source", d.Name)
	}

	genomes := map[string][]string{}
	if !d.HasColumn("genome_db", "assembly") {
		return genomes, nil
	}

	const query = `SELECT name, assembly FROM {genome_db} WHERE assembly <> ''`
	err := d.Each(ctx, query, nil, func(scan func(...any) error) error {
		var name, assembly string
		err := scan(&name, &assembly)
		genomes[name] = append(genomes[name], assembly)
		return err
	})
	return genomes, err
}

// indexNames builds byName. In a conflict, production names win over aliases, and aliases win over other names. Among
// equals, the first species by name wins. A genome from annotation files gets only the aliases that are left.
func (r *Registry) indexNames(logger *slog.Logger) {
	by := map[string]*Species{}
	for _, s := range r.species {
		by[fold(s.Name)] = s
	}
	add := func(s *Species, names ...string) {
		for _, n := range names {
			n = fold(n)
			if n == "" {
				continue
			}
			if other, ok := by[n]; !ok {
				by[n] = s
			} else if other != s {
				logger.Warn("two species share a name, using the first", "name", n, "used", other.Name, "unused", s.Name)
			}
		}
	}

	for _, s := range r.searchOrder {
		if !s.Core().FromAnnotation() {
			add(s, s.Aliases...)
		}
	}

	// A strain comes last if its species is loaded too.
	var species, strains []*Species
	for _, s := range r.searchOrder {
		isSpecies := func(alias string) bool { return by[alias] != nil && by[alias].Name == alias }
		if s.Core().FromAnnotation() && slices.ContainsFunc(s.Aliases, isSpecies) {
			strains = append(strains, s)
		} else {
			species = append(species, s)
		}
	}

	for _, s := range append(species, strains...) {
		if s.Core().FromAnnotation() {
			s.Aliases = slices.DeleteFunc(s.Aliases, func(alias string) bool { return by[alias] != nil })
			add(s, s.Aliases...)
		}
		add(s, s.ScientificName, s.TaxonID)
	}
	r.byName = by
}
