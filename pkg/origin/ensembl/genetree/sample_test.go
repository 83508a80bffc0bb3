package genetree_test

import (
	"testing"

	"mirrornet/pkg/origin/ensembl/genetree"
	"mirrornet/pkg/test/kit/goldentest"
)

const brca2 = "/genetree/id/ENSGT00390000003602"

func TestExamples(t *testing.T) { goldentest.CheckExamples(t, genetree.Module(), "Mus.musculus|Mmus") }

func TestNewickNames(t *testing.T) {
	const gene, protein = "ENSG00000139618", "ENSP00000369497"
	cases := map[string]string{}
	for format, name := range map[string]string{
		"simple": protein + ":", "full": protein + ":", "phylip": protein + ":", "gene_stable_id": gene + ":",
		"species": "homo_sapiens[,)]", "species_short_name": "Hsap[,)]",
		"ncbi_taxon": "9606[,)].*40674;", "ncbi_name": "Homo_sapiens[,)].*Mammalia;",
		"member_id": "1:", "member_id_taxon_id": "1_9606:", "int_node_id": protein + `:.*\)1;`,
		"full_common": protein + `\.1:`, "full_web": protein + "_Hsap:", "otu_id": `Hsap\|BRCA2\|` + protein + ":",
		"display_label_composite":  "BRCA2_" + protein + "_Hsap:",
		"gene_stable_id_composite": gene + "_" + protein + "_Hsap:",
		"genome_gene_stable_id":    `homo_sapiens\|` + gene + ":",
		"genome_product_stable_id": `homo_sapiens\|` + protein + ":",
	} {
		cases[brca2+".nh?nh_format="+format] = "200 .*[(,]" + name
	}
	goldentest.CheckResponses(t, goldentest.Sample(t, genetree.Module()), cases)
}

func TestRequests(t *testing.T) {
	const member, kinases = "/genetree/member/", "200 .*ENSGT00940000900001"
	const short = brca2 + ".nh?nh_format=species_short_name;"
	goldentest.CheckResponses(t, goldentest.Sample(t, genetree.Module()), map[string]string{
		member + "id/human/ENSG00000157764.14":                  kinases,
		member + "id/human/ENST00000288602":                     kinases,
		member + "id/human/ENSP00000493543":                     kinases,
		member + "id/human/ENSE00001154485":                     kinases,
		member + "symbol/mouse/irak1?clusterset_id=default":     kinases,
		member + "symbol/human/BRAF-201?object_type=transcript": kinases,
		member + "symbol/human/BRAF?object_type=exon":           "400 .*Write gene",
		member + "symbol/human/BRAF?clusterset_id=murinae":      "400 .*No GeneTree",
		member + "symbol/human/SMPL1":                           "400 .*Could not fetch a Gene",

		member + "id/human/ENSG00000157764?db_type=core;object_type=gene": kinases,

		short + "prune_taxon=9989":                      `200 \(\(Rnor,Rnor\),Mmus\);$`,
		short + "subtree_node_id=5":                     `200 \(\(Rnor,Rnor\),Mmus\);$`,
		short + "prune_species=human":                   `200 \(ENSP00000369497\);$`,
		short + "subtree_node_id=5;prune_species=human": "400 .*leaves are lost",
		short + "subtree_node_id=999":                   "400 .*not a node of this tree",
		short + "subtree_node_id=x":                     "400 .*not a number",

		brca2 + ".nh?nh_format=njtree":               "400 .*Write one of simple, full",
		brca2 + "?aligned=1":                         `200 .*-"`,
		brca2 + "?aligned=1;prune_taxon=9598":        `200 .*"seq":"M[A-Z]+"`,
		brca2 + "?compara=vertebrates;sequence=cdna": `200 .*"seq":"ATG`,
		brca2 + "?compara=VERTEBRATES;sequence=cdna": `200 .*"seq":"ATG`,
		brca2 + ".xml":                               "200 .*<duplications>1<",
		brca2 + "?content-type=text/x-phyloxml":      "200 .*<phyloxml",
		brca2 + "?content-type=text/x-orthoxml+xml":  "200 .*<orthologGroup.*<paralogGroup",
		"/cafe" + brca2 + ".nh":                      "200 .*Rattus_norvegicus_2_0.004",
		"/cafe" + brca2:                              `200 .*"n_members":2[^}]*"is_node_significant":1,"is_expansion":1`,
	})
}
