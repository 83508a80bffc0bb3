package metadata

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/boolean"
)

// database reads ensembl_metadata_*, which may describe several releases.
type database struct {
	*genomedb.Database
	served int // release number
}

func (db database) list(ctx context.Context) (*release, error) {
	r := new(release)
	var id int64
	err := db.Each(ctx, `SELECT data_release_id, ensembl_genomes_version FROM {data_release}
		ORDER BY ensembl_version = ? DESC, is_current DESC, data_release_id DESC LIMIT 1`, []any{db.served},
		func(scan func(...any) error) error { return scan(&id, &r.genomesVersion) })
	if err != nil {
		return nil, err
	}

	aliases := map[int64][]string{}
	err = db.Each(ctx, `SELECT organism_id, alias FROM {organism_alias} WHERE alias IS NOT NULL`, nil,
		func(scan func(...any) error) error {
			organism, alias := int64(0), ""
			err := scan(&organism, &alias)
			aliases[organism] = append(aliases[organism], alias)
			return err
		})
	if err != nil {
		return nil, err
	}

	optional := func(table, column, zero string) string { // older releases lack these columns
		if db.HasColumn(table, column) {
			return ", " + table[:1] + "." + column
		}
		return ", " + zero
	}

	return r, db.Each(ctx, `SELECT g.genome_id, g.organism_id, g.assembly_id, g.genebuild, d.name, d.short_name,
		o.name, o.display_name, o.scientific_name, o.url_name, o.taxonomy_id, o.species_taxonomy_id, o.strain, o.serotype,
		a.assembly_accession, a.assembly_name, a.assembly_default, a.assembly_ucsc, a.assembly_level, a.base_count,
		g.has_pan_compara, g.has_variations, g.has_peptide_compara, g.has_genome_alignments, g.has_synteny,
		g.has_other_alignments`+optional("genome", "has_microarray", "0")+optional("genome", "website_packed", "0")+
		optional("organism", "reference", "NULL")+`
		FROM {genome} g JOIN {division} d ON d.division_id = g.division_id
		JOIN {organism} o ON o.organism_id = g.organism_id JOIN {assembly} a ON a.assembly_id = g.assembly_id
		WHERE g.data_release_id = ? ORDER BY g.genome_id`, []any{id}, func(scan func(...any) error) error {
		g := &Genome{DataReleaseID: &id, OrganismID: new(int64)}
		err := scan(&g.id, g.OrganismID, &g.AssemblyID, &g.Genebuild, &g.Division, &g.shortDivision,
			&g.Name, &g.DisplayName, &g.ScientificName, &g.URLName, &g.TaxonomyID, &g.SpeciesTaxonomyID, &g.Strain,
			&g.Serotype, &g.AssemblyAccession, &g.AssemblyName, &g.AssemblyDefault, &g.AssemblyUCSC, &g.AssemblyLevel,
			&g.BaseCount, &g.HasPanCompara, &g.HasVariations, &g.HasPeptideCompara, &g.HasGenomeAlignments,
			&g.HasSynteny, &g.HasOtherAlignments, &g.HasMicroarray, &g.WebsitePacked, &g.Reference)
		g.aliases, r.genomes = aliases[*g.OrganismID], append(r.genomes, g)
		return err
	})
}

func (db database) withSequence(ctx context.Context, from, to string) (func(*Genome) bool, error) {
	assemblies := map[int64]bool{}
	err := db.Each(ctx, `SELECT assembly_id FROM {assembly_sequence} WHERE acc BETWEEN ? AND ?
		UNION SELECT assembly_id FROM {assembly_sequence} WHERE name BETWEEN ? AND ?`, []any{from, to, from, to},
		func(scan func(...any) error) error {
			var id int64
			err := scan(&id)
			assemblies[id] = true
			return err
		})
	return func(g *Genome) bool { return assemblies[*g.AssemblyID] }, err
}

func (db database) complete(ctx context.Context, g *Genome, expand bool) error {
	if !expand {
		return nil
	}
	err := g.expandSequences(ctx, db.Database,
		`SELECT name, acc FROM {assembly_sequence} WHERE assembly_id = ? ORDER BY name, acc`, *g.AssemblyID)
	if err != nil {
		return err
	}
	if err := db.readStatistics(ctx, g); err != nil {
		return err
	}
	return db.readAnalyses(ctx, g)
}

func (db database) readStatistics(ctx context.Context, g *Genome) error {
	counts := []map[string]map[string]int64{g.Features, g.OtherAlignments, g.Variations}
	return db.Each(ctx, `SELECT 0, x.type, x.analysis, x.count FROM {genome_feature} x WHERE genome_id = ?
		UNION ALL SELECT 1, x.type, x.name, x.count FROM {genome_alignment} x WHERE genome_id = ?
		UNION ALL SELECT 2, x.type, x.name, x.count FROM {genome_variation} x WHERE genome_id = ?
		UNION ALL SELECT 3, x.type, x.value, 0 FROM {genome_annotation} x WHERE genome_id = ?`,
		[]any{g.id, g.id, g.id, g.id}, func(scan func(...any) error) error {
			var table int
			var kind, text string
			var count int64
			err := scan(&table, &kind, &text, &count)
			switch {
			case table == len(counts):
				g.Annotations[kind] = text
			case counts[table][kind] == nil:
				counts[table][kind] = map[string]int64{text: count}
			default:
				counts[table][kind][text] = count
			}
			return err
		})
}

func (db database) readAnalyses(ctx context.Context, g *Genome) error {
	last := int64(-1)
	return db.Each(ctx, `SELECT c.compara_analysis_id, c.method, d.name, c.dbname, c.set_name, o.name
		FROM {genome_compara_analysis} own
		JOIN {compara_analysis} c ON c.compara_analysis_id = own.compara_analysis_id
		JOIN {division} d ON d.division_id = c.division_id
		JOIN {genome_compara_analysis} m ON m.compara_analysis_id = c.compara_analysis_id
		JOIN {genome} g ON g.genome_id = m.genome_id JOIN {organism} o ON o.organism_id = g.organism_id
		WHERE own.genome_id = ? AND c.method IN ('PROTEIN_TREES', 'ATAC', 'BLASTZ_NET', 'LASTZ_NET', 'TRANSLATED_BLAT_NET')
		ORDER BY c.compara_analysis_id, g.genome_id`, []any{g.id}, func(scan func(...any) error) error {
		var id int64
		var member string
		a := new(ComparaAnalysis)
		err := scan(&id, &a.Method, &a.Division, &a.DBName, &a.SetName, &member)
		if id != last {
			pan, trees := a.Division == "EnsemblPan", a.Method == "PROTEIN_TREES"
			a.IsPan = boolean.Int(pan)
			a.IsPeptide = boolean.Int(trees && !pan)
			a.IsDNA = boolean.Int(!trees)
			last, g.Compara = id, append(g.Compara, *a)
		}
		a = &g.Compara[len(g.Compara)-1]
		a.Genomes = append(a.Genomes, member)
		return err
	})
}
