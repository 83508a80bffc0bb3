package genetree

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

func cafeView() view {
	return view{answer: cafeTree{}, needs: compara.CAFETrees, respond: respondWithFamily, spec: apispec.Endpoint{
		ID: "cafe_tree", Path: "/cafe/genetree", Summary: "Get a gene gain and loss tree",
		Description: "Returns the species tree with the size of a gene family at each node, as estimated by CAFE.",
		Params: []apispec.Param{
			spec.Query("nh_format", "Ignored. A Newick name always has the taxon, the number of genes and the p-value"),
		},
		Formats:  []string{apispec.JSON, apispec.Newick, apispec.XML, apispec.JSONP, apispec.HTML},
		Examples: []apispec.Example{{ContentType: apispec.JSON}, {ContentType: apispec.Newick}},
	}}
}

type cafeTree struct {
	Type   string   `json:"type"`
	Rooted int      `json:"rooted"`
	PValue float64  `json:"pvalue_avg"`
	Tree   cafeNode `json:"tree"`
}

type cafeNode struct {
	ID          int64          `json:"id"`
	Name        string         `json:"name,omitempty"`
	Taxon       *cafeTaxon     `json:"tax,omitempty"`
	Genes       int            `json:"n_members"`
	Lambda      ensembl.Number `json:"lambda,omitempty"`
	PValue      *float64       `json:"pvalue,omitempty"`
	Level       float64        `json:"p_value_lim"`
	Significant int            `json:"is_node_significant,omitempty"`
	Expansion   int            `json:"is_expansion,omitempty"`
	Contraction int            `json:"is_contraction,omitempty"`
	Children    []cafeNode     `json:"children,omitempty"`
}

type cafeTaxon struct {
	ID             int64  `json:"id"`
	ScientificName string `json:"scientific_name"`
	CommonName     string `json:"common_name,omitempty"`
	ProductionName string `json:"production_name,omitempty"`
	Age            any    `json:"timetree_mya"` // a string, or the number 0
}

func respondWithFamily(ctx context.Context, c ensembl.Call, db *compara.DB,
	entry *genetree.Entry) (ensembl.Answer, error) {
	f, err := entry.Family(ctx, db)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if c.Format == apispec.Newick {
		return ensembl.Answer{Text: phylo.AppendNewick(nil, f.Root, false, cafeLabel)}, nil
	}
	return ensembl.Answer{Value: cafeTree{"cafe tree", 1, f.PValue, cafeNodeOf(f.Root, f.Lambda)}}, nil
}

func cafeLabel(n *phylo.Node[*genetree.Size]) string {
	s := n.Data
	return phylo.JoinWords(s.Name, "_") + "_" + join("_", strconv.Itoa(s.Genes), member.Score(s.PValue))
}

func cafeNodeOf(n *phylo.Node[*genetree.Size], lambda float64) cafeNode {
	s := n.Data
	out := cafeNode{ID: s.ID, Name: s.Name, Genes: s.Genes, Lambda: ensembl.Number(lambda), PValue: s.PValue,
		Level: genetree.SignificanceLevel, Expansion: max(s.Change, 0), Contraction: max(-s.Change, 0)}
	if s.Significant() {
		out.Significant = 1
	}
	if s.TaxonID != 0 {
		out.Taxon = &cafeTaxon{ID: s.TaxonID, ScientificName: s.ScientificName, CommonName: s.CommonName, Age: 0}
		if s.Taxon.Age != "" {
			out.Taxon.Age = s.Taxon.Age
		}
		if s.Genome != nil {
			out.Taxon.ProductionName = s.Genome.Name
		}
	}
	for _, child := range n.Children {
		out.Children = append(out.Children, cafeNodeOf(child, lambda))
	}
	return out
}
