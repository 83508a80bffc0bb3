package info

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/lists"
)

// features lists the tables that can refer to an external database.
var features = []string{"dna_align_feature", "protein_align_feature", "unmapped_object", "xref", "seq_region_synonym"}

// contentEndpoints returns the endpoints that list the databases' contents.
func contentEndpoints() []ensembl.Endpoint {
	return []ensembl.Endpoint{
		get("info_species", "/info/species", "List species with their aliases and database types", listSpecies,
			map[string][]held{}, func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{
					{Name: "division", In: apispec.InQuery, Type: apispec.String, Default: "EnsemblVertebrates", CaseBlind: true,
						Description: "Filter by Ensembl division", Examples: []string{"EnsemblVertebrates"}},
					spec.Flag("hide_strain_info", "Omit strain and strain_collection"),
					{Name: "strain_collection", In: apispec.InQuery, Type: apispec.String, CaseBlind: true,
						Description: "Filter by strain collection", Examples: []string{"mouse"}},
				}
				e.Canaries = []string{"/info/species?content-type=application/json"}
				e.Examples = append(example("/info/species"), apispec.Example{Target: "/info/species", ContentType: apispec.XML})
			}),
		get("info_analysis", "/info/analysis/{species}",
			"List a species' analyses and the databases that hold their results", analyses, map[string][]string{},
			func(e *apispec.Endpoint) { ofSpecies(e); e.Examples = example("/info/analysis/homo_sapiens") }),
		get("info_external_dbs", "/info/external_dbs/{species}", "List the external databases of a species", externalDBs,
			[]externalDB{}, func(e *apispec.Endpoint) {
				ofSpecies(e)
				e.Params = append(e.Params,
					apispec.Param{Name: "feature", In: apispec.InQuery, Type: apispec.String, Allowed: features,
						Description: "List only external databases that this feature type refers to"},
					spec.Query("filter", "Filter by database name; % matches any text", "HGNC", "GO%"))
				e.Examples = example("/info/external_dbs/homo_sapiens", "/info/external_dbs/homo_sapiens?filter=GO%25",
					"/info/external_dbs/homo_sapiens?feature=seq_region_synonym")
			}),
		get("info_comparas", "/info/comparas", "List comparative genomics databases and their releases", comparas,
			map[string][]compara{},
			func(e *apispec.Endpoint) { e.Examples = example("/info/comparas") }),
	}
}

// held is the response for one species.
type held struct {
	Name             string   `json:"name"`
	DisplayName      *string  `json:"display_name"`
	CommonName       *string  `json:"common_name"`
	TaxonID          *string  `json:"taxon_id"`
	Assembly         *string  `json:"assembly"`
	Accession        *string  `json:"accession"`
	Division         string   `json:"division"`
	Release          int      `json:"release"`
	Aliases          []string `json:"aliases"`
	Groups           []string `json:"groups"`
	Strain           **string `json:"strain,omitempty"` // may be absent or null
	StrainCollection **string `json:"strain_collection,omitempty"`
}

func listSpecies(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	division, collection := "EnsemblVertebrates", c.Query.Get("strain_collection")
	if c.Query.Has("division") {
		division = c.Query.Get("division")
	}
	n, _ := strconv.ParseFloat(c.Query.Get("hide_strain_info"), 64)
	hide := n > 0

	offered := offeredSpecies(ctx, c, division)
	species := c.Genome.Species()
	list := make([]held, 0, len(species))
	for _, s := range species {
		// Annotation files name no division, and their users expect them in the plain list.
		alwaysListed := s.Core().FromAnnotation() && !c.Query.Has("division")
		hasOldName := s.Division == "Ensembl" && strings.EqualFold(division, "EnsemblVertebrates") // before release 95
		isOffered := offered[s.Name] != ""

		switch {
		case division != "" && !alwaysListed && !isOffered && !hasOldName && !strings.EqualFold(division, s.Division):
			continue
		case collection != "" && (hide || !strings.EqualFold(collection, s.StrainCollection)):
			continue // as in the Perl server, hidden strain fields never match
		}
		one := held{Name: s.Name, DisplayName: optional.NonZero(s.DisplayName),
			CommonName: optional.NonZero(s.CommonName), TaxonID: optional.NonZero(s.TaxonID),
			Assembly: optional.NonZero(s.Assembly), Accession: optional.NonZero(s.Accession),
			Division: s.Division, Release: s.Release, Aliases: lists.OrEmpty(s.Aliases), Groups: lists.OrEmpty(s.Groups)}
		if isOffered && !s.Core().FromAnnotation() { // a script finds it by the same names as before its download
			one.Aliases = lists.OrEmpty(knownspecies.Aliases(s.Name, s.Aliases...))
		}
		if !hide {
			strain, collection := optional.NonZero(s.Strain), optional.NonZero(s.StrainCollection)
			one.Strain, one.StrainCollection = &strain, &collection
		}
		list = append(list, one)
	}

	datakind.WantAllSpecies(ctx, c)
	if collection == "" {
		list = append(list, unloadedSpecies(c.Genome, offered, hide)...)
		slices.SortStableFunc(list, func(a, b held) int { return cmp.Compare(a.Name, b.Name) })
	}
	return ensembl.Answer{Value: map[string][]held{"species": list}}, nil
}

// offeredSpecies returns the division of each species that is loaded on demand. The division "" selects all.
func offeredSpecies(ctx context.Context, c ensembl.Call, division string) map[string]string {
	if !c.OnDemand() {
		return nil
	}
	hasDivisions := !apispec.Promise{GRCh37: true}.FitsHuman(c.Genome.Advice("homo_sapiens").Assembly)

	offered := map[string]string{}
	for _, site := range datakind.Divisions {
		title := datakind.DivisionTitle(site)
		if division != "" && !strings.EqualFold(division, title) {
			continue
		}

		names, _ := c.Loadable(ctx, site) // the response is marked as incomplete either way
		if len(names) == 0 && site != "" && hasDivisions && canGrow(ctx, c.Loadable) {
			names = knownspecies.InDivision(site) // a request can load these too
		}
		for _, name := range names {
			offered[name] = cmp.Or(offered[name], title)
		}
	}
	return offered
}

// canGrow reports whether species can be added to the origin's data. A database server or a single file lists none.
func canGrow(ctx context.Context, loadable ensembl.Loadable) bool {
	return slices.ContainsFunc(datakind.Divisions, func(site string) bool {
		names, err := loadable(ctx, site)
		return len(names) > 0 || err != nil
	})
}

// unloadedSpecies describes the offered species that are not loaded, as far as their names tell.
func unloadedSpecies(genome *genomedb.Registry, offered map[string]string, hideStrain bool) (list []held) {
	release := genome.Release()
	for name, division := range offered {
		if _, isLoaded := genome.Resolve(name); isLoaded {
			continue
		}

		display := knownspecies.DisplayName(name, release)
		common := strings.ReplaceAll(cmp.Or(knownspecies.CommonNames(name)...), "_", " ")
		one := held{Name: name, DisplayName: &display, CommonName: optional.NonZero(common),
			TaxonID: optional.NonZero(knownspecies.Taxon(name)), Division: division, Release: release,
			Aliases: lists.OrEmpty(knownspecies.Aliases(name)), Groups: []string{"core"}}
		if !hideStrain {
			one.Strain, one.StrainCollection = new(*string), new(*string)
		}
		list = append(list, one)
	}
	return list
}

// analysisKinds are the kinds of database whose analyses are listed.
var analysisKinds = []string{"core", "cdna", "otherfeatures", "rnaseq", "funcgen"}

func analyses(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	names := map[string][]string{}
	s, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		for _, db := range c.Genome.Databases() {
			if strings.EqualFold(db.Owner, c.Path["species"]) {
				return ensembl.Answer{}, ensembl.BadRequest("'%s' is not a species; it names the database %s. "+
					"See /info/species", c.Path["species"], db.Name)
			}
		}

		if datakind.FindSpecies(ctx, c.Loadable, c.Path["species"]).Name != "" {
			_, _, err := resolve(c)
			return ensembl.Answer{}, err
		}

		// The Perl server returns an empty object for an unknown species.
		return ensembl.Answer{Value: names}, nil
	}

	datakind.ConsultRefSeq(ctx, c.OnDemand())
	for _, kind := range analysisKinds {
		db, ok := s.Database(kind)
		if !ok {
			continue
		}
		made, err := holdings.Analyses(ctx, db)
		if err != nil {
			return ensembl.Answer{}, err
		}
		for _, name := range made {
			names[name] = append(names[name], kind)
		}
	}
	return tagged(s, names), nil
}

type externalDB struct {
	Name        string  `json:"name"`
	Release     *string `json:"release"`
	DisplayName string  `json:"display_name"`
	Description *string `json:"description"`
}

func externalDBs(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, core, err := resolveAdaptor(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	filter := cmp.Or(c.Query.Get("filter"), "%")

	feature := ""
	if c.Query.Has("feature") {
		feature = c.Query.Get("feature")
		if !slices.Contains(features, feature) {
			return ensembl.Answer{}, ensembl.BadRequest("No external db entries for feature '%s'", feature)
		}
		refers, err := holdings.Refers(ctx, core, feature)
		if err != nil {
			return ensembl.Answer{}, err
		}
		if !refers { // the Perl server crashes here
			return ensembl.Answer{}, ensembl.BadRequest("The database of %s has no entries of the kind '%s'",
				c.Path["species"], feature)
		}
	}

	found, err := holdings.ExternalDBs(ctx, core, filter, feature)
	list := []externalDB{}
	for _, x := range found {
		list = append(list, externalDB{x.Name, x.Release, x.DisplayName, x.Description})
	}
	return tagged(s, list), err
}

type compara struct {
	Name    string `json:"name"`
	Release int    `json:"release"`
}

func comparas(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	list := []compara{}
	for _, db := range c.Genome.Databases() {
		if db.Kind != "compara" {
			continue
		}
		if db.Owner == "multi" { // the Perl server lists it first, as "vertebrates"
			list = slices.Insert(list, 0, compara{"vertebrates", db.SchemaVersion})
			continue
		}
		list = append(list, compara{db.Owner, db.SchemaVersion})
	}

	if len(list) == 0 && datakind.AwaitsSpecies(c) {
		return ensembl.Answer{}, c.Genome.RefuseWithout("compara")
	}
	return ensembl.Answer{Value: map[string][]compara{"comparas": list}}, nil
}
