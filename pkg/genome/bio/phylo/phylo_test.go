package phylo_test

import (
	"bytes"
	"encoding/xml"
	"io"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/phylo"
)

type node = phylo.Node[string]

func name(n *node) string { return n.Data }

func newick(n *node) string {
	if n == nil {
		return ""
	}
	return string(phylo.AppendNewick(nil, n, true, name))
}

func TestPrune(t *testing.T) {
	tree := phylo.Build([]phylo.Row[string]{
		{ID: 1, Parent: 4}, // a cycle through the root is ignored
		{ID: 2, Parent: 1, Length: 0.25, Data: "c"},
		{ID: 3, Parent: 1, Length: 0.2, Data: "x"},
		{ID: 4, Parent: 3, Length: 0.1, Data: "b"},
		{ID: 5, Parent: 3, Length: 1e-6, Data: "a"},
	}, 1)
	before := newick(tree)
	for keep, want := range map[string]string{
		"abc": "((a:1e-06,b:0.1)x:0.2,c:0.25);",
		"bc":  "(c:0.25,b:0.3);",
		"ab":  "(a:1e-06,b:0.1)x:0.2;",
		"c":   "c:0.25;",
		"":    "",
	} {
		part := tree.Prune(func(n *node) bool { return strings.Contains(keep, n.Data) })
		if part != nil {
			part.Sort()
		}
		if got := newick(part); got != want || newick(tree) != before {
			t.Errorf("keeping %q: %s, want %s; the original is now %s", keep, got, want, newick(tree))
		}
	}
}

func phyloXML(tree *node) []byte {
	x := phylo.NewPhyloXML()
	x.StartPhylogeny(tree.Data)
	phylo.Clades(x, tree, true, func(n *node) { x.Taxonomy(phylo.Taxonomy{ScientificName: n.Data}) })
	return x.Finish()
}

func TestDeepTreeHasLinearSize(t *testing.T) {
	const depth = 5000
	tree := new(node)
	for range depth {
		tree = &node{Children: []*node{tree}}
	}
	if size := len(phyloXML(tree)); size > 1500*depth {
		t.Errorf("%d bytes for %d nodes", size, depth)
	}
}

// count parses a document and counts the elements with a name.
func count(t *testing.T, document []byte, element string) (n int) {
	for d := xml.NewDecoder(bytes.NewReader(document)); ; {
		token, err := d.Token()
		if err == io.EOF {
			return n
		}
		if err != nil {
			t.Fatalf("%v in %s", err, document)
		}
		if start, ok := token.(xml.StartElement); ok && start.Name.Local == element {
			n++
		}
	}
}

// FuzzFormats checks that no name or table of parents can change the structure of the output.
func FuzzFormats(f *testing.F) {
	f.Add([]byte{0, 0, 0, 1, 1}, "Mus musculus (CL57BL6), a:b;")
	f.Add([]byte{2, 0, 1, 4, 3}, "\"><clade/><gene/>&\x00\xff]]>")
	f.Fuzz(func(t *testing.T, parents []byte, label string) {
		if len(parents) == 0 || len(parents) > 256 || len(label) > 256 {
			return
		}
		var rows []phylo.Row[string]
		for i, p := range parents {
			rows = append(rows, phylo.Row[string]{ID: int64(i), Parent: int64(p), Length: float64(i + 1), Data: label})
		}
		tree := phylo.Build(rows, 0)
		tree.Sort()
		nodes, leaves, text := len(slices.Collect(tree.All())), len(tree.Leaves()), newick(tree)
		for c, want := range map[string]int{"(": nodes - leaves, ")": nodes - leaves, ",": leaves - 1, ":": nodes, ";": 1} {
			if strings.Count(text, c) != want {
				t.Errorf("want %d of %q in %s", want, c, text)
			}
		}
		if got := len(tree.Prune(func(*node) bool { return true }).Leaves()); got != leaves {
			t.Errorf("pruning nothing leaves %d of %d leaves", got, leaves)
		}
		if got := count(t, phyloXML(tree), "clade"); got != nodes {
			t.Errorf("%d clades, want %d", got, nodes)
		}
		x, gene := phylo.NewOrthoXML(label), phylo.Gene{GeneID: label, Species: phylo.Species{Name: label}}
		x.Genes([]phylo.Gene{gene, gene})
		x.StartGroup(1, false)
		x.Property(label, label)
		if got := count(t, x.Finish(), "gene"); got != 1 {
			t.Errorf("%d genes, want 1", got)
		}
	})
}

func TestSortByChildrenBeforeLength(t *testing.T) {
	leaves := func(names ...string) (list []*node) {
		for _, name := range names {
			list = append(list, &node{Data: name})
		}
		return list
	}

	tree := &node{Children: []*node{{Length: 1, Children: leaves("a", "b", "c")},
		{Length: 2, Children: leaves("d", "e")}}}
	tree.Sort()

	if got, want := newick(tree), "((d:0,e:0):2,(a:0,b:0,c:0):1);"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReservedCharacters(t *testing.T) {
	if got := phylo.JoinWords("(a) b,c:d;", "_"); got != "a_b_c_d" {
		t.Errorf("the name in Newick is %s", got)
	}

	for text, want := range map[string]string{"<": "&lt;", ">": "&gt;", "&": "&amp;", `"`: "&#34;", "\t": "&#x9;",
		"\xff": "\ufffd", "~": "~"} {
		x := phylo.NewPhyloXML()
		x.Text("name", text)

		if got := string(x.Finish()); !strings.Contains(got, "<name>"+want+"</name>") {
			t.Errorf("%q: %s", text, got)
		}
	}
}

func TestNumbersKeepFifteenDigits(t *testing.T) {
	for v, want := range map[float64]string{0.1234567890123456: "0.123456789012346", 0.30000000000000004: "0.3"} {
		if got := phylo.FormatNumber(v); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
