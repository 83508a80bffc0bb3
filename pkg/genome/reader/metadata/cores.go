package metadata

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/boolean"
)

// cores derives metadata from the loaded databases.
type cores struct{ *genomedb.Registry }

// genomesOffset is the difference between the numbers of simultaneous Ensembl and Ensembl Genomes releases.
const genomesOffset = 53

var shortDivisions = map[string]string{"EnsemblVertebrates": "EV", "EnsemblBacteria": "EB", "EnsemblFungi": "EF",
	"EnsemblMetazoa": "EM", "EnsemblPlants": "EPl", "EnsemblProtists": "EPr"}

func (c cores) list(ctx context.Context) (*release, error) {
	r, byName := new(release), map[string]*Genome{}
	if version := c.Release() - genomesOffset; version > 0 {
		r.genomesVersion = &version
	}
	ancestors, _ := c.Database("ancestral")
	for _, s := range c.SearchOrder() {
		if core, _ := s.Database("core"); core != ancestors {
			byName[s.Name] = fromMeta(s, core)
			r.genomes = append(r.genomes, byName[s.Name])
		}
	}
	for _, db := range c.Databases() {
		if db.Kind == "compara" && db.HasTable("method_link_species_set") {
			if err := readComparaFlags(ctx, db, byName); err != nil {
				return nil, err
			}
		}
	}
	return r, nil
}

// fromMeta returns the facts in a core database's meta table.
func fromMeta(s *genomedb.Species, core *genomedb.Database) *Genome {
	optional := func(key string) *string {
		if value := core.MetaFirst(key); value != "" {
			return &value
		}
		return nil
	}
	_, variants := s.Database("variation")
	dates := strings.Trim(core.MetaFirst("genebuild.start_date")+"/"+core.MetaFirst("genebuild.last_geneset_update"), "/")
	g := &Genome{
		Name: s.Name, DisplayName: s.DisplayName, ScientificName: s.ScientificName, URLName: s.URL,
		Strain: optional("species.strain"), Serotype: optional("species.serotype"),
		Reference: optional("species.strain_group"), Division: s.Division,
		Genebuild:         cmp.Or(core.MetaFirst("genebuild.version"), dates),
		AssemblyAccession: optional("assembly.accession"), AssemblyUCSC: optional("assembly.ucsc_alias"),
		AssemblyName: cmp.Or(s.AssemblyName, s.Assembly), AssemblyDefault: s.Assembly,
		HasVariations: boolean.Int(variants),
	}
	if g.Division == "" || g.Division == "Ensembl" { // older databases
		g.Division = "EnsemblVertebrates"
	}
	g.shortDivision = shortDivisions[g.Division]
	g.TaxonomyID, _ = strconv.ParseInt(s.TaxonID, 10, 64)
	g.SpeciesTaxonomyID, _ = strconv.ParseInt(cmp.Or(core.MetaFirst("species.species_taxonomy_id"), s.TaxonID), 10, 64)
	return g
}

func readComparaFlags(ctx context.Context, db *genomedb.Database, genomes map[string]*Genome) error {
	return db.Each(ctx, `SELECT DISTINCT g.name, l.type FROM {method_link} l
		JOIN {method_link_species_set} m ON m.method_link_id = l.method_link_id
		JOIN {species_set} s ON s.species_set_id = m.species_set_id JOIN {genome_db} g ON g.genome_db_id = s.genome_db_id
		WHERE l.type IN ('PROTEIN_TREES', 'SYNTENY') OR l.class LIKE 'GenomicAlign%'`, nil,
		func(scan func(...any) error) error {
			var name, method string
			err := scan(&name, &method)

			g := genomes[name]
			if g == nil {
				return err
			}

			switch {
			case db.Owner == "pan_homology":
				g.HasPanCompara = 1
			case method == "PROTEIN_TREES":
				g.HasPeptideCompara = 1
			case method == "SYNTENY":
				g.HasSynteny = 1
			default:
				g.HasGenomeAlignments = 1
			}
			return err
		})
}

func (c cores) complete(ctx context.Context, g *Genome, expand bool) error {
	core, _ := c.Owned(g.Name, "core")
	if err := c.measure(ctx, g); err != nil || !expand {
		return err
	}

	return g.expandSequences(ctx, core, `SELECT s.name, (SELECT MIN(y.synonym) FROM {seq_region_synonym} y
			JOIN {external_db} e ON e.external_db_id = y.external_db_id
			WHERE y.seq_region_id = s.seq_region_id AND e.db_name = 'INSDC')
		FROM {seq_region} s JOIN {coord_system} c ON c.coord_system_id = s.coord_system_id
		WHERE c.attrib LIKE '%default_version%' ORDER BY s.name, s.seq_region_id`)
}

// measure reads the totals of a genome's databases. A missing database leaves its facts at zero.
func (c cores) measure(ctx context.Context, g *Genome) error {
	core, _ := c.Owned(g.Name, "core")
	totals, err := core.Totals(ctx)
	if err != nil {
		return err
	}
	g.AssemblyLevel, g.BaseCount = totals.AssemblyLevel, totals.Bases
	g.HasOtherAlignments = boolean.Int(totals.HasAlignments)

	funcgen, ok := c.Owned(g.Name, "funcgen")
	if !ok {
		return nil
	}

	totals, err = funcgen.Totals(ctx)
	g.HasMicroarray = boolean.Int(totals.HasArrays)
	return err
}

func (c cores) withSequence(ctx context.Context, from, to string) (func(*Genome) bool, error) {
	has := map[string]bool{}
	for _, s := range c.Species() {
		found, err := hasSequence(ctx, s.Core(), from, to)
		if err != nil {
			return nil, err
		}
		has[s.Name] = found
	}
	return func(g *Genome) bool { return has[g.Name] }, nil
}

// hasSequence reports whether a sequence has a name or synonym between from and to.
func hasSequence(ctx context.Context, core *genomedb.Database, from, to string) (bool, error) {
	if !core.MayHaveSequence(from, to) {
		return false, nil
	}

	found := false
	err := core.Each(ctx, `SELECT 1 FROM {seq_region} WHERE name BETWEEN ? AND ?
		UNION SELECT 1 FROM {seq_region_synonym} WHERE synonym BETWEEN ? AND ?`, []any{from, to, from, to},
		func(func(...any) error) error {
			found = true
			return nil
		})
	if errors.Is(err, genomedb.ErrNoTable) {
		return false, nil
	}
	return found, err
}
