package sample

import (
	"cmp"
	_ "embed"
	"fmt"
	"math"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/cigar"
	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/format/mysqldump"
)

//go:embed genetrees.sql
var geneTreeSchema string

// clade is a node of the species tree. Only leaves have a genome.
type clade struct {
	id, taxon, genome int
	children          []*clade
	prefix            string     // of the stable IDs of a species without a core database
	core              *annotator // of the species or its relative
}

// homologue is a node of a gene tree. Only leaves have a member.
type homologue struct {
	clade       *clade
	duplication bool
	member      int
	protein     string
}

type geneNode = phylo.Node[homologue]

// families writes gene trees and the data that derives from them.
type families struct {
	*rows
	random                  *random
	species                 *clade
	analysis                int            // of the trees
	orthologues, paralogues int            // methods
	pairs                   map[[2]int]int // analyses by genomes
}

// geneTrees adds two families: BRCA2, and the kinases BRAF and IRAK1. Human and mouse have the proteins of their core
// databases. Chimpanzee and rat have mutated copies of those, and no core database.
func geneTrees(r *rows, human, mouse *annotator) {
	f := &families{rows: r, random: newRandom(18), pairs: map[[2]int]int{}}
	f.orthologues = r.find("method_link", "type", "ENSEMBL_ORTHOLOGUES")
	f.paralogues = r.add("method_link", "type", "ENSEMBL_PARALOGUES", "class", "Homology.homology")
	order := func(taxon int, core *annotator, own, relative int, prefix, name, display string) *clade {
		return &clade{taxon: taxon, children: []*clade{
			{taxon: own, core: core, genome: r.find("genome_db", "name", core.name)},
			{taxon: relative, core: core, prefix: prefix, genome: r.add("genome_db", "name", name, "taxon_id", relative,
				"assembly", "sample", "display_name", display)}}}
	}
	primates := order(9443, human, 9606, 9598, "ENSPTR", "pan_troglodytes", "Chimpanzee")
	rodents := order(9989, mouse, 10090, 10116, "ENSRNO", "rattus_norvegicus", "Rat")
	f.species = &clade{taxon: 40674, children: []*clade{primates, rodents}}
	p, q := primates.children, rodents.children
	f.pairs[[2]int{p[0].genome, q[0].genome}] = r.find("method_link_species_set", "method_link_id", f.orthologues)
	method := r.add("method_link", "type", "PROTEIN_TREES", "class", "ProteinTree.protein_tree_node")
	f.analysis = f.addAnalysis(method, "protein trees", p[0].genome, p[1].genome, q[0].genome, q[1].genome)
	f.addClade(f.species, nil)
	r.add("species_tree_root", "root_id", f.species.id, "method_link_species_set_id", f.analysis, "label", "default")

	brca2 := f.treeOfCopies(f.species, "BRCA2")
	rat := &brca2.Children[1].Children[1]
	*rat = duplication(*rat, f.treeOfCopies(q[1], "BRCA2"))
	f.addTree("ENSGT00390000003602", brca2, 1)
	f.addTree("ENSGT00940000900001", duplication(f.treeOfCopies(f.species, "BRAF"), f.treeOfCopies(f.species, "IRAK1")), 2)
}

// find returns the number of the first row that has the values of some columns, or 0.
func (r *rows) find(table string, pairs ...any) int {
	t := r.tables[slices.IndexFunc(r.tables, func(t mysqldump.Table) bool { return t.Name == table })]
	return 1 + slices.IndexFunc(r.values[table], func(row []any) bool {
		for pair := range slices.Chunk(pairs, 2) {
			if fmt.Sprint(row[slices.IndexFunc(t.Columns, named(pair[0].(string)))]) != fmt.Sprint(pair[1]) {
				return false
			}
		}
		return true
	})
}

func (f *families) addAnalysis(method int, name string, genomes ...int) int {
	set := f.add("species_set_header")
	for _, g := range genomes {
		f.add("species_set", "species_set_id", set, "genome_db_id", g)
	}
	return f.add("method_link_species_set", "method_link_id", method, "species_set_id", set,
		"name", fmt.Sprintf("%d species %s", len(genomes), name))
}

func (f *families) addClade(c *clade, parent any) {
	c.id = len(f.values["species_tree_node"]) + 1
	f.add("species_tree_node", "node_id", c.id, "parent_id", parent, "root_id", f.species.id, "distance_to_parent", 0.1,
		"taxon_id", c.taxon, "node_name", taxa[f.find("ncbi_taxa_node", "taxon_id", c.taxon)-1].name)
	if c.genome != 0 {
		f.set("species_tree_node", "genome_db_id", int64(c.genome))
	}
	for _, child := range c.children {
		f.addClade(child, c.id)
	}
}

func duplication(a, b *geneNode) *geneNode {
	return &geneNode{Data: homologue{clade: a.Data.clade, duplication: true}, Length: 0.02, Children: []*geneNode{a, b}}
}

// treeOfCopies returns a tree with one copy of a gene in each species of c.
func (f *families) treeOfCopies(c *clade, symbol string) *geneNode {
	n := &geneNode{Data: homologue{clade: c}, Length: float64(f.random.between(20, 150)) / 1000}
	for _, child := range c.children {
		n.Children = append(n.Children, f.treeOfCopies(child, symbol))
	}
	if n.IsLeaf() {
		i := slices.IndexFunc(c.core.placed, func(p placed) bool { return strings.EqualFold(p.spec.symbol, symbol) })
		n.Data.member, n.Data.protein = f.addMember(c, c.core.placed[i])
	}
	return n
}

// addMember adds a gene, its protein and their sequence. All three get the same ID.
func (f *families) addMember(c *clade, p placed) (id int, protein string) {
	id = len(f.values["seq_member"]) + 1
	t := p.read(0)
	geneID := p.spec.id
	proteinID := p.spec.proteins[0]
	cds := []byte(t.Spliced[t.CodingStart-1 : t.CodingEnd-3])
	if c.prefix != "" {
		geneID, proteinID = fmt.Sprintf("%sG%011d", c.prefix, 900_000+id), fmt.Sprintf("%sP%011d", c.prefix, 900_000+id)
		cds = cds[:len(cds)-3*f.random.between(1, 9)]
		for range len(cds) / 50 {
			cds[f.random.between(3, len(cds)-1)] = 'C' // no stop codon contains a C
		}
	}
	code, _ := bio.Codons(1)
	protein = string(code.Translate(cds))
	fragment := []any{"genome_db_id", c.genome, "name", p.spec.chromosome}
	if f.find("dnafrag", fragment...) == 0 {
		i := slices.IndexFunc(c.core.chromosomes, func(c chromosome) bool { return c.name == p.spec.chromosome })
		f.add("dnafrag", append(fragment, "length", c.core.chromosomes[i].length)...)
	}
	start, end := p.at(span{0, len(p.seq)})
	f.add("gene_member", "stable_id", geneID, "version", p.spec.version, "genome_db_id", c.genome,
		"canonical_member_id", id, "dnafrag_id", f.find("dnafrag", fragment...), "dnafrag_start", start,
		"dnafrag_end", end, "display_label", p.spec.symbol)
	f.add("seq_member", "stable_id", proteinID, "version", 1, "source_name", "ENSEMBLPEP", "taxon_id", c.taxon,
		"genome_db_id", c.genome, "sequence_id", id, "gene_member_id", id, "display_label", p.spec.symbol+"-201")
	f.add("sequence", "sequence", protein)
	f.add("other_member_sequence", "seq_member_id", id, "seq_type", "cds", "sequence", string(cds))
	return id, protein
}

// row returns the protein's CIGAR line in an alignment whose gaps are all at the end.
func (h homologue) row(columns int) string {
	return cigar.FromAligned(h.protein + strings.Repeat("-", columns-len(h.protein))).String()
}

// addTree adds a tree. ancestral is the size of the family in every ancestor.
func (f *families) addTree(stableID string, tree *geneNode, ancestral int) {
	root, columns := len(f.values["gene_tree_node"])+1, 0
	f.add("gene_tree_root", "root_id", root, "stable_id", stableID, "method_link_species_set_id", f.analysis,
		"species_tree_root_id", f.species.id, "gene_align_id", root)
	tree.Length = 0
	f.addNode(tree, root, nil)
	for _, leaf := range tree.Leaves() {
		columns = max(columns, len(leaf.Data.protein))
	}
	for _, leaf := range tree.Leaves() {
		f.add("gene_align_member", "gene_align_id", root, "seq_member_id", leaf.Data.member,
			"cigar_line", leaf.Data.row(columns))
	}
	family := f.add("CAFE_gene_family", "gene_tree_root_id", root, "pvalue_avg", 0.5, "lambdas", "0.002")
	for queue := []*clade{f.species}; len(queue) > 0; queue = append(queue[1:], queue[0].children...) {
		size, pValue := cmp.Or(copies(tree, queue[0]), ancestral), 0.5
		if size != ancestral {
			pValue = 0.004
		}
		f.add("CAFE_species_gene", "cafe_gene_family_id", family, "node_id", queue[0].id, "n_members", size,
			"pvalue", pValue)
	}
}

// copies counts the leaves of a species.
func copies(tree *geneNode, c *clade) int {
	return len(slices.DeleteFunc(tree.Leaves(), func(n *geneNode) bool { return n.Data.clade != c }))
}

func (f *families) addNode(n *geneNode, root int, parent any) {
	id := f.add("gene_tree_node", "parent_id", parent, "root_id", root, "distance_to_parent", n.Length)
	if n.IsLeaf() {
		f.set("gene_tree_node", "seq_member_id", int64(n.Data.member))
		return
	}
	f.add("gene_tree_node_attr", "node_id", id, "node_type", "speciation", "species_tree_node_id", n.Data.clade.id,
		"bootstrap", f.random.between(70, 100))
	if n.Data.duplication {
		f.set("gene_tree_node_attr", "node_type", "duplication")
		f.set("gene_tree_node_attr", "duplication_confidence_score", 1.0)
	}
	for _, child := range n.Children {
		f.addNode(child, root, id)
	}
	for _, a := range n.Children[0].Leaves() {
		for _, b := range n.Children[1].Leaves() {
			f.addHomology(n, a.Data, b.Data)
		}
	}
}

// addHomology relates two genes that diverged at a node. Like Ensembl, it omits paralogues between species.
func (f *families) addHomology(at *geneNode, a, b homologue) {
	method, kind := f.orthologues, "ortholog_one2one"
	switch {
	case a.clade == b.clade:
		method, kind = f.paralogues, "within_species_paralog"
	case at.Data.duplication:
		return
	case copies(at, a.clade)+copies(at, b.clade) > 2:
		kind = "ortholog_one2many"
	}
	pair := [2]int{a.clade.genome, b.clade.genome}
	if f.pairs[pair] == 0 {
		f.pairs[pair] = f.addAnalysis(method, "homologies", slices.Compact([]int{pair[0], pair[1]})...)
	}
	id := f.add("homology", "method_link_species_set_id", f.pairs[pair], "description", kind, "is_tree_compliant", 1,
		"species_tree_node_id", at.Data.clade.id)
	same := 0
	for i := range min(len(a.protein), len(b.protein)) {
		if a.protein[i] == b.protein[i] {
			same++
		}
	}
	for _, h := range []homologue{a, b} {
		percent := math.Round(1e4*float64(same)/float64(len(h.protein))) / 100
		f.add("homology_member", "homology_id", id, "gene_member_id", h.member, "seq_member_id", h.member,
			"cigar_line", h.row(max(len(a.protein), len(b.protein))), "perc_id", percent, "perc_pos", percent)
	}
}
