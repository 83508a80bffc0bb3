package metadata

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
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
		AssemblyName: cmp.Or(s.AssemblyName, s.Assembly), AssemblyDefault: s.Assembly, HasVariations: flag(variants),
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
			switch g := genomes[name]; {
			case g == nil:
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
	listed := *g
	measured, err := cached(ctx, c.Registry, "genome "+g.Name, func(ctx context.Context) (*Genome, int, error) {
		return &listed, genomeSize, c.measure(ctx, &listed)
	})
	if err != nil {
		return err
	}
	if *g = *measured; !expand {
		return nil
	}
	return g.expandSequences(ctx, core, `SELECT s.name, (SELECT MIN(y.synonym) FROM {seq_region_synonym} y
			JOIN {external_db} e ON e.external_db_id = y.external_db_id
			WHERE y.seq_region_id = s.seq_region_id AND e.db_name = 'INSDC')
		FROM {seq_region} s JOIN {coord_system} c ON c.coord_system_id = s.coord_system_id
		WHERE c.attrib LIKE '%default_version%' ORDER BY s.name, s.seq_region_id`)
}

// measure reads the facts that need queries. A missing database or table leaves its fact at zero.
func (c cores) measure(ctx context.Context, g *Genome) error {
	for _, fact := range []struct {
		field       any
		kind, query string
	}{
		{&g.AssemblyLevel, "core", `SELECT c.name FROM {coord_system} c ORDER BY c.rank LIMIT 1`},
		{&g.BaseCount, "core", `SELECT COALESCE(SUM(s.length), 0) FROM {attrib_type} t
			JOIN {seq_region_attrib} a ON a.attrib_type_id = t.attrib_type_id
			JOIN {seq_region} s ON s.seq_region_id = a.seq_region_id WHERE t.code = 'toplevel'`},
		{&g.HasOtherAlignments, "core", `SELECT 1 FROM {dna_align_feature} LIMIT 1`},
		{&g.HasOtherAlignments, "core", `SELECT 1 FROM {protein_align_feature} LIMIT 1`},
		{&g.HasMicroarray, "funcgen", `SELECT 1 FROM {array} LIMIT 1`},
	} {
		if db, ok := c.Owned(g.Name, fact.kind); ok {
			if err := scanOptional(ctx, db, fact.field, fact.query); err != nil {
				return err
			}
		}
	}
	return nil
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
	var found int
	err := scanOptional(ctx, core, &found, `SELECT 1 FROM {seq_region} WHERE name BETWEEN ? AND ?
		UNION SELECT 1 FROM {seq_region_synonym} WHERE synonym BETWEEN ? AND ?`, from, to, from, to)
	return found == 1, err
}

// scanOptional reads one value. If the row or a table is missing, it leaves field unchanged.
func scanOptional(ctx context.Context, db *genomedb.Database, field any, query string, args ...any) error {
	err := db.Each(ctx, query, args, func(scan func(...any) error) error { return scan(field) })
	if errors.Is(err, genomedb.ErrNoTable) {
		return nil
	}
	return err
}
