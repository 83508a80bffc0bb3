package phylo

import "strconv"

// OrthoXML writes an OrthoXML 0.3 document. Call Genes, write the groups, and call Finish.
type OrthoXML struct {
	*XML
	release string
}

// NewOrthoXML starts a document with data from an Ensembl release.
func NewOrthoXML(release string) OrthoXML {
	const site = "http://orthoXML.org"
	return OrthoXML{newXML("orthoXML", "xsi:schemaLocation", site+" "+site+"/0.3/orthoxml.xsd", "version", "0.3",
		"origin", "Ensembl", "originVersion", release, "xmlns:xsi", schemaInstance, "xmlns", site+"/2011/"), release}
}

// Species is an annotated genome.
type Species struct {
	TaxonID       int64
	Name, Version string
}

// Gene is a gene that groups refer to by ID.
type Gene struct {
	ID                int64
	Species           Species
	GeneID, ProductID string // stable IDs
	Coding            bool   // the product is a protein, not a transcript
}

// scores are the score definitions of Ensembl's documents.
var scores = [][2]string{
	{"bootstrap", "Reliability of the branch"},
	{"duplication_confidence_score", "Reliability of the duplication"},
	{"n", "Number of non-synonymous mutations"},
	{"s", "Number of synonymous mutations"},
	{"dn", "Rate of non-synonymous mutations"},
	{"ds", "Rate of synonymous mutations"},
	{"lnl", "Likelihood of the n/s scores"},
	{"dnds_ratio", "dN/dS ratio"},
	{"goc_score", "Gene order conservation score"},
	{"wga_coverage", "Whole genome alignment coverage"},
	{"perc_identity", "Percentage of identity of this protein to the alignment"},
}

// Genes declares the genes, each once and by species. It then defines the scores and opens the list of groups.
func (x OrthoXML) Genes(genes []Gene) {
	var order []Species
	bySpecies, seen := map[Species][]Gene{}, map[int64]bool{}
	for _, g := range genes {
		if seen[g.ID] {
			continue
		}
		if bySpecies[g.Species] == nil {
			order = append(order, g.Species)
		}
		bySpecies[g.Species], seen[g.ID] = append(bySpecies[g.Species], g), true
	}
	for _, s := range order {
		x.species(s, bySpecies[s])
	}
	x.Start("scores")
	for _, s := range scores {
		x.Empty("scoreDef", "id", s[0], "desc", s[1])
	}
	x.End()
	x.Start("groups")
}

func (x OrthoXML) species(s Species, genes []Gene) {
	x.Start("species", "NCBITaxId", strconv.FormatInt(s.TaxonID, 10), "name", s.Name)
	x.Start("database", "name", x.release, "version", s.Version)
	x.Start("genes")
	for _, g := range genes {
		product := "transcriptId"
		if g.Coding {
			product = "protId"
		}
		x.Empty("gene", "id", strconv.FormatInt(g.ID, 10), "geneId", g.GeneID, product, g.ProductID)
	}
	x.End()
	x.End()
	x.End()
}

// StartGroup opens a group of orthologues or paralogues.
func (x OrthoXML) StartGroup(id int64, paralogues bool) {
	name := "orthologGroup"
	if paralogues {
		name = "paralogGroup"
	}
	x.Start(name, "id", strconv.FormatInt(id, 10))
}

// Score writes a score, unless value is empty.
func (x OrthoXML) Score(id, value string) {
	if value != "" {
		x.Empty("score", "id", id, "value", value)
	}
}

// Property writes a property, unless value is empty.
func (x OrthoXML) Property(name, value string) {
	if value != "" {
		x.Empty("property", "name", name, "value", value)
	}
}
