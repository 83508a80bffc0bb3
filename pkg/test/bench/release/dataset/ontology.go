package dataset

import (
	"fmt"

	"mirrornet/pkg/test/bench/internal/dumps"
)

// branching is the number of children of a term or taxon. Both are numbered from the root 1, level by level.
const branching = 8

// parentOf returns 0 for the root.
func parentOf(n int) int { return (n + branching - 2) / branching }

func termAccession(n int) string { return fmt.Sprintf("EFO:%07d", n) }

func termName(n int) string { return fmt.Sprint("invented trait ", scatter(n, 1_000_003)) }

func writeOntology(db *dumps.Writer, terms int) error {
	addMeta(db, "ontology")
	ontology := db.Add("ontology", "name namespace", "EFO", "EFO")
	isA := db.Add("relation_type", "name", "is_a")

	for n := 1; n <= terms; n++ {
		isRoot := 1
		if n > 1 {
			isRoot = 0
			db.Add("relation", "child_term_id parent_term_id relation_type_id ontology_id", n, parentOf(n), isA, ontology)
		}

		db.Add("term", "ontology_id accession name definition is_root", ontology, termAccession(n), termName(n),
			`"An invented definition of the usual length for a term of an ontology." [EFO:curators]`, isRoot)
		db.Add("synonym", "term_id name type", n, fmt.Sprint("another name of trait ", n), "EXACT")

		below := 0
		for ancestor, distance := n, 0; ancestor > 0; ancestor, distance = parentOf(ancestor), distance+1 {
			db.Add("closure", "child_term_id parent_term_id subparent_term_id distance ontology_id confident_relationship",
				n, ancestor, dumps.Optional(below), distance, ontology, 1)
			below = ancestor
		}
	}
	return db.Close()
}

// addTaxa adds a taxon with its descendants up to the number last, as a nested set. It returns the right index.
func addTaxa(db *dumps.Writer, taxon, last, left int) (right int) {
	right, rank := left+1, "species"
	for child := (taxon-1)*branching + 2; child <= last && parentOf(child) == taxon; child++ {
		right, rank = addTaxa(db, child, last, right)+1, "clade"
	}

	db.Add("ncbi_taxa_node", "taxon_id parent_id rank left_index right_index", taxon, parentOf(taxon), rank, left, right)
	db.Add("ncbi_taxa_name", "taxon_id name name_class", taxon, taxonName(taxon), "scientific name")
	return right
}

// taxonName gives the two highest levels the names that end a classification.
func taxonName(taxon int) string {
	switch parentOf(taxon) {
	case 0:
		return "root"
	case 1:
		return "cellular organisms"
	}
	return fmt.Sprintf("Genus%d species%d", parentOf(taxon), taxon)
}
