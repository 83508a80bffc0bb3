package dataset

import (
	"crypto/md5"
	"fmt"
	"slices"
	"strconv"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// family is a human gene that has a gene tree.
type family struct {
	*genemodel.Gene
	chromosome int
	protein    string
}

// families returns up to n coding genes, spread over the chromosome.
func (c *chromosome) families(n int) (list []family) {
	isNonCoding := func(g *genemodel.Gene) bool { return g.Biotype != genemodel.Coding }
	coding := slices.DeleteFunc(slices.Clone(c.genes), isNonCoding)
	n = min(n, len(coding))

	for i := range n {
		g := coding[i*len(coding)/n]
		list = append(list, family{g, c.number, c.model(g, &g.Transcripts[0]).Protein})
	}
	return list
}

// clade is a node of the species tree. It holds the genomes from first up to, but not including, end.
type clade struct {
	id, first, end int
	children       []*clade
}

// compara writes a database of gene trees, homologies, an alignment and the taxonomy.
type compara struct {
	*dumps.Writer
	random genemodel.Random
	layout layout

	genomes     []species // human is the first; a genome's ID is its index plus 1
	speciesTree *clade
	trees       int   // the method_link_species_set of the gene trees
	orthologues []int // that of each genome's homologies with human
}

func writeCompara(w *dumps.Writer, l layout, families []family) error {
	db := &compara{Writer: w, random: human.random(0, comparaStream), layout: l, genomes: []species{human}}
	for number := 1; number <= l.Relatives; number++ {
		db.genomes = append(db.genomes, smallSpecies(number))
	}

	addMeta(w, "compara")
	addTaxa(w, 1, l.Taxa, 1)
	db.addGenomes()

	for _, f := range families {
		db.addGeneTree(f)
	}
	db.addAlignment()
	return db.Close()
}

func (db *compara) addGenomes() {
	const dnafragColumns = "genome_db_id name length coord_system_name"
	for number := 1; number <= db.layout.Chromosomes; number++ {
		db.Add("dnafrag", dnafragColumns, 1, chromosomeName(number), db.layout.length(number), "chromosome")
	}

	orthologues := db.addMethod("ENSEMBL_ORTHOLOGUES", "Homology.homology")
	db.orthologues = make([]int, len(db.genomes))
	var all []int
	for i, s := range db.genomes {
		id := db.Add("genome_db", "taxon_id name assembly display_name first_release",
			s.taxon, s.name, s.assembly, s.alias, release)
		all = append(all, id)

		if s != human {
			db.Add("dnafrag", dnafragColumns, id, 1, smallGenomeBases, "chromosome")
			db.orthologues[i] = db.addAnalysis(orthologues, "human-"+s.alias, []int{1, id})
		}
	}

	db.trees = db.addAnalysis(db.addMethod("PROTEIN_TREES", "ProteinTree.protein_tree_node"), "collection-default", all)
	db.speciesTree = db.addClade(0, 0, len(db.genomes))
	db.Add("species_tree_root", "root_id method_link_species_set_id label", db.speciesTree.id, db.trees, "default")
}

// dnafrag returns the ID of the only chromosome of a small genome.
func (db *compara) dnafrag(genome int) int { return db.layout.Chromosomes + genome }

func (db *compara) addMethod(name, class string) int {
	return db.Add("method_link", "type class", name, class)
}

// addAnalysis adds a row of method_link_species_set with its own species set.
func (db *compara) addAnalysis(method int, name string, genomeIDs []int) int {
	set := db.Add("species_set_header", "name size first_release", name, len(genomeIDs), release)
	for _, id := range genomeIDs {
		db.Add("species_set", "species_set_id genome_db_id", set, id)
	}
	return db.Add("method_link_species_set", "method_link_id species_set_id name first_release",
		method, set, name, release)
}

// addClade adds a balanced tree of some genomes.
func (db *compara) addClade(parent, first, end int) *clade {
	c := &clade{id: db.Rows("species_tree_node") + 1, first: first, end: end}
	isLeaf := end-first == 1

	taxon, genome := c.id, 0
	if isLeaf {
		taxon, genome = db.genomes[first].taxon, first+1
	}
	db.Add("species_tree_node", "parent_id root_id left_index distance_to_parent taxon_id genome_db_id node_name",
		dumps.Optional(parent), 1, c.id, 0.05, taxon, dumps.Optional(genome), fmt.Sprint("Clade", c.id))

	if !isLeaf {
		middle := (first + end) / 2
		c.children = []*clade{db.addClade(c.id, first, middle), db.addClade(c.id, middle, end)}
	}
	return c
}

// member is a protein in a gene tree. It has the same ID in gene_member, seq_member and sequence.
type member struct {
	id    int
	cigar string
}

// geneTree is a tree while its rows are written.
type geneTree struct {
	root, cafe int
	members    []member // by genome
}

// addGeneTree adds a tree with one gene of each genome, and the homologies of the human gene.
func (db *compara) addGeneTree(f family) {
	t := geneTree{root: db.Rows("gene_tree_node") + 1}
	db.Add("gene_tree_root", "root_id member_type tree_type method_link_species_set_id species_tree_root_id "+
		"gene_align_id stable_id version clusterset_id", t.root, "protein", "tree", db.trees, db.speciesTree.id,
		t.root, fmt.Sprintf("ENSGT%014d", scatter(t.root, 1<<30)), 1, "default")
	t.cafe = db.Add("CAFE_gene_family", "root_id lca_id gene_tree_root_id pvalue_avg lambdas",
		db.speciesTree.id, db.speciesTree.id, t.root, 0.5, "0.002")

	for genome := range db.genomes {
		m := db.addMember(f, genome)
		t.members = append(t.members, m)
		db.Add("gene_align_member", "gene_align_id seq_member_id cigar_line", t.root, m.id, m.cigar)
	}
	db.addGeneNode(t, db.speciesTree, 0)
}

// addMember adds the human protein, or a relative's copy with substitutions and one deletion.
func (db *compara) addMember(f family, genome int) member {
	s, m := db.genomes[genome], member{id: db.Rows("seq_member") + 1, cigar: strconv.Itoa(len(f.protein)) + "M"}
	geneID := f.ID
	proteinID := f.Transcripts[0].ProteinID
	protein := []byte(f.protein)
	dnafrag := f.chromosome

	if s != human {
		geneID = s.stableID('G', m.id)
		proteinID = s.stableID('P', m.id)
		dnafrag = db.dnafrag(genome)

		for range len(protein) / 6 {
			protein[db.random.IntN(len(protein))] = "ACDEFGHIKLMNPQRSTVWY"[db.random.IntN(20)]
		}

		const deleted = 2
		at := 1 + db.random.IntN(len(protein)-deleted-1)
		protein = slices.Delete(protein, at, at+deleted)
		m.cigar = fmt.Sprintf("%dM%dD%dM", at, deleted, len(protein)-at)
	}

	const shared = "stable_id source_name version taxon_id genome_db_id dnafrag_id dnafrag_start dnafrag_end " +
		"dnafrag_strand display_label "
	db.Add("gene_member", shared+"canonical_member_id",
		geneID, "ENSEMBLGENE", 1, s.taxon, genome+1, dnafrag, f.From+1, f.To, f.Strand, f.Symbol, m.id)
	db.Add("seq_member", shared+"sequence_id gene_member_id",
		proteinID, "ENSEMBLPEP", 1, s.taxon, genome+1, dnafrag, f.From+1, f.To, f.Strand, f.Symbol+"-201", m.id, m.id)
	db.Add("sequence", "length md5sum sequence", len(protein), fmt.Sprintf("%x", md5.Sum(protein)), protein)
	return m
}

func (db *compara) addGeneNode(t geneTree, c *clade, parent int) {
	leaf := 0
	if c.children == nil {
		leaf = t.members[c.first].id
	}

	id := db.Add("gene_tree_node", "parent_id root_id left_index distance_to_parent seq_member_id",
		dumps.Optional(parent), t.root, c.id, db.random.Float64()/5, dumps.Optional(leaf))
	db.Add("CAFE_species_gene", "cafe_gene_family_id node_id n_members pvalue", t.cafe, c.id, 1, 0.5)
	if leaf != 0 {
		return
	}

	db.Add("gene_tree_node_attr", "node_id node_type species_tree_node_id bootstrap", id, "speciation", c.id, 90)
	for _, child := range c.children {
		db.addGeneNode(t, child, id)
	}

	hasHuman := c.first == 0
	for genome := c.children[1].first; hasHuman && genome < c.end; genome++ {
		homology := db.Add("homology", "method_link_species_set_id description is_tree_compliant "+
			"species_tree_node_id gene_tree_node_id gene_tree_root_id",
			db.orthologues[genome], "ortholog_one2one", 1, c.id, id, t.root)

		for _, m := range []member{t.members[0], t.members[genome]} {
			db.Add("homology_member", "homology_id gene_member_id seq_member_id cigar_line perc_cov perc_id perc_pos",
				homology, m.id, m.id, m.cigar, 99, 85, 88)
		}
	}
}
