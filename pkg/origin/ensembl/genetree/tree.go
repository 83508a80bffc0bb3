package genetree

import (
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

func treeView() view {
	sequence, aligned := member.Sequence, member.Flag("aligned", "0", "Include the alignment's gaps in the sequences")
	sequence.Aliases, aligned.Aliases = []string{"phyloxml_sequence"}, []string{"phyloxml_aligned"}
	subtree := spec.Query("subtree_node_id", "Return only the part below this node. nh_format=int_node_id shows the IDs")
	subtree.Type = apispec.Integer
	return view{answer: geneTree{}, needs: compara.GeneTrees, respond: respondWithTree, spec: apispec.Endpoint{
		ID: "genetree", Path: "/genetree", Summary: "Get a gene tree",
		Description: "Returns the history of a gene family. Leaves are genes, and internal nodes are speciations or " +
			"duplications.",
		Params: append(member.GenomeParams("prune"), subtree, sequence, aligned,
			member.Flag("cigar_line", "0", "Include the whole tree's alignment as CIGAR lines, in JSON"),
			member.Choice("nh_format", "Pattern of the node names in Newick", patternNames()...)),
		Formats: []string{apispec.JSON, apispec.Newick, apispec.PhyloXML, apispec.OrthoXML, apispec.JSONP, apispec.HTML},
		Examples: slices.Concat(ensembl.Examples(apispec.JSON, "?sequence=none"),
			ensembl.Examples(apispec.Newick, "?nh_format=display_label_composite"),
			ensembl.Examples(apispec.PhyloXML, "?prune_species=homo_sapiens;prune_taxon=10090;aligned=1")),
	}}
}

// content holds the sequences of a response.
type content struct {
	sequences map[*genetree.Gene]string // nil for sequence=none
	aligned   int                       // 0 or 1
	cigar     bool
}

func respondWithTree(ctx context.Context, c ensembl.Call, db *compara.DB,
	entry *genetree.Entry) (a ensembl.Answer, err error) {
	t, err := requestedPart(ctx, c, db, entry)
	switch {
	case err != nil:
		return a, err
	case c.Format == apispec.Newick:
		a.Text, err = newick(t.Root, member.Option(c, "nh_format"))
		return a, err
	case c.Format == apispec.OrthoXML:
		return ensembl.Answer{Text: orthoXML(t)}, nil
	}
	with := content{cigar: c.Query.Bool("cigar_line")}
	if c.Query.Bool("aligned") {
		with.aligned = 1
	}
	if kind := c.Value("sequence"); kind != "none" {
		if with.sequences, err = t.Sequences(ctx, db, kind == "cdna", with.aligned == 1); err != nil {
			return a, err
		}
	}
	if c.Format == apispec.PhyloXML {
		return ensembl.Answer{Text: with.phyloXML(t)}, nil
	}
	return ensembl.Answer{Value: geneTree{"gene tree", 1, optional.NonZero(t.StableID), with.node(t.Root)}}, nil
}

// requestedPart reads the tree and applies subtree_node_id, prune_species and prune_taxon.
func requestedPart(ctx context.Context, c ensembl.Call, db *compara.DB, entry *genetree.Entry) (genetree.Tree, error) {
	t, err := entry.Tree(ctx, db)
	if err != nil {
		return t, err
	}
	if text := member.Option(c, "subtree_node_id"); text != "" {
		node, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return t, ensembl.BadRequest("subtree_node_id '%s' is not a number. nh_format=int_node_id shows the IDs", text)
		}
		if t, err = t.Subtree(node); err != nil {
			return t, err
		}
	}
	genomes, err := member.Genomes(ctx, c, db, "prune")
	if genomes != nil {
		t, err = t.Prune(genomes)
	}
	if err != nil {
		return t, err
	}
	return t, t.Check()
}
