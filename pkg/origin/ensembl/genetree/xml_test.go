package genetree

import (
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/phylo"
	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
)

func TestTopGroupsAreOrthologues(t *testing.T) {
	node := func(id int64, event string, children ...*genetree.Node) *genetree.Node {
		return &genetree.Node{Data: &genetree.Gene{NodeID: id, Event: event}, Children: children}
	}
	gene := &genetree.Node{Data: &genetree.Gene{Member: &compara.Member{ID: 9}}}

	x := phylo.NewOrthoXML("115")
	writeTopGroups(x, node(1, "duplication",
		node(2, "dubious", gene, node(3, "speciation", gene, gene)),
		node(4, "speciation", gene, node(5, "duplication", gene, gene))))

	tags := regexp.MustCompile(`/?(\w+Group|geneRef)( id="\d")?`).FindAllString(string(x.Finish()), -1)
	const want = `orthologGroup id="3" geneRef id="9" geneRef id="9" /orthologGroup orthologGroup id="4" ` +
		`geneRef id="9" paralogGroup id="5" geneRef id="9" geneRef id="9" /paralogGroup /orthologGroup`
	if got := strings.Join(tags, " "); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}
