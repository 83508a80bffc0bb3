package biomart

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/genome/reader/genetable"
)

// homologColumn is an attribute that each other species has. In the display names, "@" stands for that species.
type homologColumn struct {
	suffix                string
	orthologue, paralogue string // the display names; paralogues lack some columns
	description           string
	needs                 homology.Details
	value                 func(*homology.Homologue) string
}

var homologColumns = []homologColumn{
	{"ensembl_gene", "@ gene stable ID", "@ paralogue gene stable ID", "The homologue's stable ID", 0,
		func(h *homology.Homologue) string { return h.Gene }},
	{"associated_gene_name", "@ gene name", "@ paralogue associated gene name", "The homologue's name", homology.WithGene,
		func(h *homology.Homologue) string { return h.Name }},
	{"ensembl_peptide", "@ protein or transcript stable ID", "@ paralogue protein or transcript ID",
		"The homologue's protein or transcript that was compared", 0,
		func(h *homology.Homologue) string { return h.Protein }},
	{"chromosome", "@ chromosome/scaffold name", "@ paralogue chromosome/scaffold name",
		"The sequence that has the homologue", homology.WithGene,
		func(h *homology.Homologue) string { return h.Sequence }},
	{"chrom_start", "@ chromosome/scaffold start (bp)", "@ paralogue chromosome/scaffold start (bp)",
		"The homologue's lowest position", homology.WithGene,
		func(h *homology.Homologue) string { return h.Start }},
	{"chrom_end", "@ chromosome/scaffold end (bp)", "@ paralogue chromosome/scaffold end (bp)",
		"The homologue's highest position", homology.WithGene,
		func(h *homology.Homologue) string { return h.End }},
	{"canonical_transcript_protein", "Query protein or transcript ID", "Paralogue query protein or transcript ID",
		"This gene's protein or transcript that was compared", 0,
		func(h *homology.Homologue) string { return h.QueryProtein }},
	{"subtype", "Last common ancestor with @", "Paralogue last common ancestor with @",
		"The taxon in which the two genes diverged", homology.WithAncestor,
		func(h *homology.Homologue) string { return h.Ancestor }},
	{"orthology_type", "@ homology type", "@ paralogue homology type", "The relation, such as ortholog_one2one", 0,
		func(h *homology.Homologue) string { return h.Type }},
	{"perc_id", "%id. target @ gene identical to query gene", "Paralogue %id. target @ gene identical to query gene",
		"The identical residues, as a percentage of this gene's sequence", 0,
		func(h *homology.Homologue) string { return h.QueryIdentity }},
	{"perc_id_r1", "%id. query gene identical to target @ gene", "Paralogue %id. query gene identical to target @ gene",
		"The identical residues, as a percentage of the homologue's sequence", 0,
		func(h *homology.Homologue) string { return h.Identity }},
	{"goc_score", "@ Gene-order conservation score", "",
		"The percentage of the four nearest genes whose order is conserved", homology.WithGeneOrder,
		func(h *homology.Homologue) string { return h.GeneOrder }},
	{"wga_coverage", "@ Whole-genome alignment coverage", "",
		"How well the alignment of the genomes covers both genes, as a percentage", homology.WithGenomeCoverage,
		func(h *homology.Homologue) string { return h.GenomeCoverage }},
	{"orthology_confidence", "@ orthology confidence [0 low, 1 high]", "",
		"1 if identity, gene order and genome alignment support the pair", homology.WithConfidence,
		func(h *homology.Homologue) string { return h.HighConfidence }},
}

// usualPartners are the species that scripts ask about most. The metadata lists them even without their homologies, so
// that a query gets the error that says what to load.
var usualPartners = []string{
	"bos_taurus", "caenorhabditis_elegans", "canis_lupus_familiaris", "danio_rerio", "drosophila_melanogaster",
	"gallus_gallus", "homo_sapiens", "macaca_fascicularis", "macaca_mulatta", "mus_musculus", "pan_troglodytes",
	"rattus_norvegicus", "saccharomyces_cerevisiae", "sus_scrofa", "xenopus_tropicalis",
}

// divisionPartners adds those of the other marts.
var divisionPartners = map[string][]string{
	"EnsemblPlants":   {"arabidopsis_thaliana", "oryza_sativa", "triticum_aestivum", "zea_mays"},
	"EnsemblFungi":    {"aspergillus_nidulans", "neurospora_crassa", "schizosaccharomyces_pombe"},
	"EnsemblMetazoa":  {"anopheles_gambiae", "apis_mellifera"},
	"EnsemblProtists": {"dictyostelium_discoideum", "plasmodium_falciparum"},
}

// partner is a species in which a dataset's genes may have homologues. It need not be loaded.
type partner struct {
	name    string // production name
	display string
}

// partner gives a species its title. A download must not change it, because biomaRt finds a result's columns by the
// titles that it has listed before the query.
func (d *dataset) partner(name string) partner {
	isUsual := slices.Contains(usualPartners, name) // scripts have these titles as the names of columns
	if isUsual && d.hasTitlesOf116() {
		return partner{name, knownspecies.DisplayName(name, d.species.Release)}
	}
	if isUsual {
		return partner{name, knownspecies.DisplayName(name, knownspecies.MartRelease)}
	}

	s, isLoaded := d.genome.Resolve(name)
	if isLoaded && s.Name == name && (s.Core().FromAnnotation() || d.loadable == nil) {
		return partner{name, cmp.Or(s.DisplayName, s.ScientificName, name)}
	}
	return partner{name, knownspecies.DisplayName(name, d.species.Release)}
}

// partners returns the loaded species, the usual and the loadable ones, and those that the homologies name, by prefix.
func (d *dataset) partners(ctx context.Context) (map[string]partner, error) {
	compared, err := homology.Partners(ctx, d.genome)
	if err != nil {
		return nil, err
	}

	byPrefix, listed := map[string]partner{}, map[string]bool{}
	for prefix, s := range speciesByPrefix(d.genome) {
		byPrefix[prefix] = d.partner(s.Name)
		listed[s.Name] = true
	}

	for _, m := range marts {
		if !strings.HasSuffix(d.name, m.suffix) || !m.has(d.species) {
			continue
		}

		loadable, _ := m.loadable(ctx, d.genome, d.loadable) // a query for a partner that is not listed is refused
		for prefix, name := range loadable {
			if _, isTaken := byPrefix[prefix]; !isTaken {
				byPrefix[prefix] = d.partner(name)
				listed[name] = true
			}
		}
	}

	for _, name := range slices.Concat(usualPartners, compared, divisionPartners[d.species.Division]) {
		if listed[name] || name == "" {
			continue
		}
		listed[name] = true

		prefix := abbreviate(name)
		if _, isTaken := byPrefix[prefix]; isTaken {
			prefix = name
		}
		byPrefix[prefix] = d.partner(name)
	}
	return byPrefix, nil
}

// declareHomologues declares the paralogues, and the orthologues in each other species.
func declareHomologues(ctx context.Context, s *schema) error {
	partners, err := s.partners(ctx)
	if err != nil {
		return err
	}

	for _, prefix := range slices.Sorted(maps.Keys(partners)) {
		s.declarePartner(prefix, partners[prefix])
	}

	s.explainers = append(s.explainers, func(name string) error { return s.explainHomolog(ctx, name) })
	return nil
}

func (s *schema) declarePartner(prefix string, other partner) {
	isOwn := other.name == s.species.Name

	kind, relation := "_homolog", "Orthologous "
	if isOwn {
		kind, relation = "_paralog", "Paralogous "
	}

	// The names of the main mart work in all. They are listed, because biomaRt refuses any other.
	stem, plainStem := s.stem(prefix)+kind, prefix+kind

	// A schema serves one request. The checks of its query collect the details, before the table is opened.
	var wanted homology.Details

	table := &sideTable{species: other.name, open: func(ctx context.Context, d *dataset) (sideReader, error) {
		reader, err := homology.Open(ctx, d.genome, d.species, other.name, wanted)
		h := &homologReader{reader: reader}

		loaded, isLoaded := d.genome.Resolve(other.name)
		if err == nil && isLoaded && wanted&homology.WithGene != 0 {
			h.naming, err = namingOf(ctx, loaded)
			h.isRenamed = isRenamed(loaded)
		}
		return h, err
	}}

	// More details cannot undo a refusal. So a list of attributes asks only once about most of its hundreds of partners.
	var failure error

	sourceOf := func(needs homology.Details) provider {
		return provider{level: geneLevel, table: table, check: func(ctx context.Context, d *dataset) error {
			if needs == homology.WithAncestor && d.cannotGetAncestors() {
				refusal := d.genome.RefuseWithout("compara").After("Homology files do not name the ancestor.")
				if !knownspecies.Compares(d.species.Name, other.name) {
					return unlisted{refusal}
				}
				return refusal
			}
			if failure != nil {
				return failure
			}

			wanted |= needs
			_, failure = table.open(ctx, d)
			if isUsageError(failure) && !knownspecies.Compares(d.species.Name, other.name) {
				failure = unlisted{failure}
			}
			return failure
		}}
	}

	for _, column := range homologColumns {
		display := column.orthologue
		if isOwn {
			display = column.paralogue
		}
		if display == "" {
			continue
		}

		a := attribute{
			name:        stem + "_" + column.suffix,
			display:     strings.Replace(display, "@", other.display, 1),
			description: column.description,
			pages:       homologPage,
			provider:    sourceOf(column.needs),
			cell: func(b []byte, r *row) []byte {
				return append(b, column.value(r.record.(*homology.Homologue))...)
			},
		}
		s.attributes = append(s.attributes, &a)

		if stem != plainStem {
			alias := a
			alias.name = plainStem + "_" + column.suffix
			alias.description = "Another name of " + a.name
			s.attributes = append(s.attributes, &alias)
		}
	}

	s.addPresenceFilter("with_"+stem, relation+other.display+" Genes", sourceOf(0))
	if stem != plainStem {
		s.addPresenceFilter("with_"+plainStem, relation+other.display+" Genes (other name)", sourceOf(0))
	}

	// Earlier releases wrote with_homolog_mmus. Four letters tell only the usual partners apart.
	if slices.Contains(usualPartners, other.name) {
		lastWord := other.name[strings.LastIndexByte(other.name, '_')+1:]
		old := "with" + kind + "_" + other.name[:1] + lastWord[:3]
		s.addPresenceFilter(old, relation+other.display+" Genes (old name)", sourceOf(0))
	}
}

// cannotGetAncestors reports whether the dataset depends on downloads for its homologies. These are files without the
// last common ancestors, because a compara database is too large.
func (d *dataset) cannotGetAncestors() bool {
	isCompara := func(db *genomedb.Database) bool { return db.Kind == "compara" }
	return d.loadsOnDemand() && !slices.ContainsFunc(d.genome.Databases(), isCompara)
}

// explainHomolog explains a name that asks for the orthologues in a species that is no listed partner.
func (s *schema) explainHomolog(ctx context.Context, name string) error {
	prefix, _, isHomolog := strings.Cut(strings.TrimPrefix(name, "with_"), "_homolog")
	prefix = strings.TrimSuffix(prefix, genomesMark)
	isListed := slices.ContainsFunc(s.filters, func(f *filter) bool { return f.name == "with_"+prefix+"_homolog" })

	if !isHomolog || isListed || prefix == s.prefix {
		return nil
	}

	suffix := mainSuffix
	if strings.HasSuffix(s.name, genomesSuffix) {
		suffix = genomesSuffix
	}
	if other, isKnown := speciesOfDataset(ctx, s.genome, s.loadable, prefix+suffix); isKnown {
		_, err := homology.Open(ctx, s.genome, s.species, other.Name, 0)
		return err
	}

	lack, err := homology.LackOfFiles(ctx, s.genome, s.species)
	if err != nil {
		return err
	}
	return genomedb.RefuseFor(lack, "This server knows no species %.40s, and has no orthologues in it. They need the "+
		"homology files of that species too.", prefix)
}

// homologReader holds the homologues of a page of genes.
type homologReader struct {
	reader homology.Reader
	page   map[string][]homology.Homologue

	// These describe the other species, whose genes get the names that its own dataset shows.
	naming    sequenceNaming
	isRenamed bool
}

func (h *homologReader) load(ctx context.Context, genes []*genetable.Gene) (err error) {
	h.page, err = h.reader.Of(ctx, geneIDs(genes))
	if !h.isRenamed {
		return err
	}

	for _, list := range h.page {
		for i := range list {
			list[i].Name = realName(list[i].Name)
			list[i].Sequence = h.naming.toEnsembl(list[i].Sequence)
		}
	}
	return err
}

func geneIDs(genes []*genetable.Gene) []string {
	ids := make([]string, len(genes))
	for i, g := range genes {
		ids[i] = g.ID
	}
	return ids
}

func (h *homologReader) appendRecords(records []any, r *row) []any {
	list := h.page[r.gene.ID]
	for i := range list {
		records = append(records, &list[i])
	}
	return records
}
