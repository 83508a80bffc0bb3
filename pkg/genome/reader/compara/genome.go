package compara

import (
	"cmp"
	"context"
	"strings"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/genomedb"
)

// Genome is one assembly of a species: a row of genome_db.
type Genome struct {
	ID        int64
	Name      string // production name: homo_sapiens
	ShortName string // Hsap
	Assembly  string
	Genebuild string
	Component string // subgenome of a polyploid, or ""
	// Taxonomy has the display name as its common name. If genomes share a taxon, the scientific name includes the
	// strain, component or assembly.
	phylo.Taxonomy
	Taxon Taxon

	strain                    string
	firstRelease, lastRelease int
}

// Current reports whether the genome is released and not retired.
func (g *Genome) Current() bool { return g.firstRelease != 0 && g.lastRelease == 0 }

func (g *Genome) newerThan(other *Genome) bool {
	if g.Current() != other.Current() {
		return g.Current()
	}
	return cmp.Or(g.firstRelease-other.firstRelease, g.lastRelease-other.lastRelease) > 0
}

type genomes struct {
	all    []*Genome
	byID   map[int64]*Genome
	byName map[string]*Genome
}

// Genomes returns all genomes, sorted by ID.
func (known *genomes) Genomes() []*Genome { return known.all }

// Genome returns the genome with a genome_db_id, or nil.
func (known *genomes) Genome(id int64) *Genome { return known.byID[id] }

// GenomeNamed returns the newest genome with a production name, ignoring case, or nil.
func (known *genomes) GenomeNamed(name string) *Genome { return known.byName[strings.ToLower(name)] }

// GenomeOf returns the genome with the name and assembly of a core database, or nil.
func (known *genomes) GenomeOf(species *genomedb.Species) *Genome {
	if species.Assembly == "" {
		return known.GenomeNamed(species.Name)
	}
	for _, g := range known.all {
		if g.Component == "" && strings.EqualFold(g.Name, species.Name) &&
			strings.EqualFold(g.Assembly, species.Assembly) {
			return g
		}
	}
	return nil
}

func (db *DB) readGenomes(ctx context.Context) (*genomes, error) {
	if err := db.Require("genome_db"); err != nil {
		return nil, err
	}

	optional := func(column, zero string) string { // older schemas lack these columns
		return ", COALESCE(" + db.ColumnOrNull("genome_db", column) + ", " + zero + ")"
	}
	query := "SELECT genome_db_id, COALESCE(taxon_id, 0), name, assembly" + optional("genebuild", "''") +
		optional("genome_component", "''") + optional("strain_name", "''") + optional("display_name", "''") +
		optional("first_release", "0") + optional("last_release", "0") + " FROM {genome_db} ORDER BY genome_db_id"

	s := &genomes{byID: map[int64]*Genome{}, byName: map[string]*Genome{}}
	perTaxon := map[int64]int{}
	err := db.Each(ctx, query, nil, func(scan func(...any) error) error {
		g := new(Genome)
		err := scan(&g.ID, &g.TaxonID, &g.Name, &g.Assembly, &g.Genebuild, &g.Component, &g.strain, &g.CommonName,
			&g.firstRelease, &g.lastRelease)
		s.all, s.byID[g.ID] = append(s.all, g), g
		perTaxon[g.TaxonID]++
		return err
	})
	if err != nil {
		return nil, err
	}

	taxa, err := db.readTaxa(ctx, perTaxon)
	for _, g := range s.all {
		g.Taxon = taxa[g.TaxonID]
		g.ShortName, g.ScientificName = g.shortName(), g.uniqueName(perTaxon[g.TaxonID] > 1)
		other := s.GenomeNamed(g.Name)
		if g.Component == "" && (other == nil || g.newerThan(other)) {
			s.byName[strings.ToLower(g.Name)] = g
		}
	}
	return s, err
}

// shortName abbreviates the name to four letters: the initials, then more letters of the last word.
func (g *Genome) shortName() string {
	words := strings.Fields(strings.ReplaceAll(g.Name, "_", " "))
	if len(words) == 0 {
		return ""
	}
	short := strings.Join(words, " ")
	for last := min(len(words), 4) - 1; last > 0; last-- {
		if last+len(words[last]) >= 4 {
			short = ""
			for _, w := range words[:last] {
				short += w[:1]
			}
			short += words[last]
			break
		}
	}
	short = strings.ToUpper(short[:1]) + short[1:min(4, len(short))]
	if g.Component != "" {
		short += "." + strings.ToUpper(g.Component)
	}
	return short
}

func (g *Genome) uniqueName(sharesTaxon bool) string {
	name := cmp.Or(g.Taxon.Name, g.Name)
	// A strain's name starts with a qualifier, as in "breed Duroc". The taxon's name may already end with the rest.
	if _, strain, ok := strings.Cut(g.strain, " "); ok && !strings.HasSuffix(name, " "+strain) {
		name += " " + g.strain
	}
	switch {
	case g.Component != "":
		name += " (component " + g.Component + ")"
	case g.strain == "" && sharesTaxon:
		name += " " + g.Assembly
	}
	return name
}
