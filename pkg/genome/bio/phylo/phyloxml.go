package phylo

import "strconv"

// PhyloXML writes a PhyloXML 1.10 document. For each tree, call StartPhylogeny, [Clades] and End. Then call Finish.
type PhyloXML struct{ *XML }

// NewPhyloXML starts a document.
func NewPhyloXML() PhyloXML {
	const namespace = "http://www.phyloxml.org"
	return PhyloXML{newXML("phyloxml", "xsi:schemaLocation", namespace+" "+namespace+"/1.10/phyloxml.xsd",
		"xmlns:xsi", schemaInstance, "xmlns", namespace)}
}

// StartPhylogeny opens a rooted phylogeny of a kind such as "gene tree".
func (x PhyloXML) StartPhylogeny(kind string) { x.Start("phylogeny", "rooted", "true", "type", kind) }

// Clades writes the tree as nested clade elements, with branch lengths if lengths is set. body writes the elements of
// one node.
func Clades[T any](x PhyloXML, n *Node[T], lengths bool, body func(*Node[T])) {
	if lengths {
		x.Start("clade", "branch_length", FormatNumber(n.Length))
	} else {
		x.Start("clade")
	}
	body(n)
	for _, c := range n.Children {
		Clades(x, c, lengths, body)
	}
	x.End()
}

// Taxonomy names a species or a higher taxon.
type Taxonomy struct {
	TaxonID        int64 // NCBI taxonomy ID, or 0
	ScientificName string
	CommonName     string // may be empty
}

// Taxonomy writes the taxon of a clade.
func (x PhyloXML) Taxonomy(t Taxonomy) {
	x.Start("taxonomy")
	if t.TaxonID != 0 {
		x.Text("id", strconv.FormatInt(t.TaxonID, 10))
	}
	x.Text("scientific_name", t.ScientificName)
	if t.CommonName != "" {
		x.Text("common_name", t.CommonName)
	}
	x.End()
}

// Duplication marks a clade as a duplication.
func (x PhyloXML) Duplication() {
	x.Start("events")
	x.Text("type", "speciation_or_duplication")
	x.Text("duplications", "1")
	x.End()
}

// Property writes a property of the open clade or phylogeny. datatype is a type such as "xsd:string".
func (x PhyloXML) Property(ref, datatype, value string) {
	x.Text("property", value, "datatype", datatype, "ref", ref, "applies_to", x.open[len(x.open)-1])
}
