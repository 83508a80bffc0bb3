package goldentest

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
)

// hashOrder is a list that the Perl server reads from a hash, so its order is random. If a record with such a list is
// marked as ordered, two recordings agreed by chance.
type hashOrder struct {
	name string
	// request matches the target, a space and the body. If except matches them too, the rule does not apply.
	request, except string
	// normalize removes the randomness from the children of one node.
	normalize func(parent *node)
}

// hashOrders has one rule for each list. Each comment names the Perl code that iterates over the hash.
var hashOrders = []hashOrder{
	// LDFeatureContainer::get_all_ld_values
	{name: "LD pairs", request: `^/ld/`, normalize: sortList(`opt|`, "data")},
	// ga4gh::variants::sort_genotypes
	{name: "genotype calls", request: `^/ga4gh/variants/`, normalize: sortList(`variants|data`, "calls")},
	// BaseCache::cached_values, through MethodAdaptor::fetch_all
	{name: "compara methods", request: `^/info/compara/methods`, normalize: sortList("data", `\w+\.\w+`)},
	// OutputFactory::pick_VariationFeatureOverlapAllele_per_gene
	{name: "consequences picked per gene", request: `(?s)^/vep/.*\b(per_gene|pick_allele_gene)\b`,
		normalize: sortList("data", "transcript_consequences")},
	// Controller::Taxonomy::name
	{name: "taxa found by name", request: `^/taxonomy/name/`, normalize: normalizeTaxa},
	// Graph::Node::links, through NestedSet::sorted_children
	{name: "tied siblings", request: `^(/cafe)?/genetree/`, normalize: sortTiedSiblings},
	// PhyloXMLWriter and GeneTreeNodePhyloXMLWriter, which pass a hash to startTag
	{name: "phylogeny attributes", request: `^/(genetree|alignment)/`, normalize: sortList("phylogeny", `@.*`)},
	// GenomicAlignTreeAdaptor::fetch_all_by_MethodLinkSpeciesSet_DnaFrag. Only the EPO methods use that adaptor.
	{name: "EPO blocks", request: `^/alignment/`, except: `method=[^Ee]`,
		normalize: sortList(`phyloxml|`, `phylogeny|data`)},
	// OrthoXMLWriter::_write_AlignedMemberSets
	{name: "OrthoXML genes of a species", request: `^/(homology|genetree)/`, normalize: sortList("genes", "gene")},
}

func (o hashOrder) appliesTo(rec Record) bool {
	request := rec.Path + " "
	if rec.Body != nil {
		request += *rec.Body
	}
	return regexp.MustCompile(o.request).MatchString(request) &&
		(o.except == "" || !regexp.MustCompile(o.except).MatchString(request))
}

// hashOrdersNeeded returns the names of the rules that make have equal to the record's body. If the bodies differ in
// any other way, it returns nil.
func hashOrdersNeeded(rec Record, have []byte) (names []string) {
	want, asTree := rec.responseBody(), rec.Stability == "xml"
	if bytes.HasPrefix(want, []byte("<")) && !asTree && !bytes.Equal(sorted(want, ""), sorted(have, "")) {
		return nil // an outline omits white space and the XML declaration
	}
	equal := func(rules []hashOrder) bool {
		w, h := outline(want, asTree), outline(have, asTree)
		return w != nil && h != nil && w.normalize(rules).String() == h.normalize(rules).String()
	}
	rules := slices.DeleteFunc(slices.Clone(hashOrders), func(o hashOrder) bool { return !o.appliesTo(rec) })
	if len(rules) == 0 || !equal(rules) {
		return nil
	}
	for i, r := range rules {
		if !equal(slices.Concat(rules[:i], rules[i+1:])) {
			names = append(names, r.name)
		}
	}
	return names
}

func (n *node) normalize(rules []hashOrder) *node {
	for _, c := range n.children {
		c.normalize(rules)
	}
	for _, r := range rules {
		r.normalize(n)
	}
	return n
}

// sortRuns sorts each run of adjacent children that have the same non-empty key.
func (n *node) sortRuns(key func(*node) string) {
	for rest := n.children; len(rest) > 0; {
		first, size := key(rest[0]), 1
		for first != "" && size < len(rest) && key(rest[size]) == first {
			size++
		}
		sortNodes(rest[:size])
		rest = rest[size:]
	}
}

// sortList returns a function that sorts one list. Its arguments are regular expressions for whole node names. The root
// of a JSON body has the empty name.
func sortList(parent, element string) func(*node) {
	isParent, isElement := regexp.MustCompile("^(?:"+parent+")$"), regexp.MustCompile("^(?:"+element+")$")
	return func(n *node) {
		if !isParent.MatchString(n.name) {
			return
		}
		n.sortRuns(func(c *node) string {
			if isElement.MatchString(c.name) {
				return element
			}
			return ""
		})
	}
}

// sortTiedSiblings sorts siblings with equal child counts and branch lengths, which are the Perl server's sort keys. If
// a format omits branch lengths, only the child counts can be checked.
func sortTiedSiblings(n *node) {
	n.sortRuns(func(c *node) string {
		if c.name != "children" && c.name != "clade" {
			return ""
		}
		return fmt.Sprint(len(c.named(c.name)), c.named("branch_length", "@branch_length"))
	})
}

// normalizeTaxa sorts the taxa of a JSON body. If the Perl server writes a taxon before its parent, it never loads the
// parent's other children. So if a child is itself in the list, its unlisted siblings are ignored.
func normalizeTaxa(n *node) {
	if n.name != "" {
		return
	}
	listed := map[string]bool{}
	for _, taxon := range n.named("data") {
		listed[fmt.Sprint(taxon.named("id"))] = true
	}
	isListed := func(c *node) bool { return listed[fmt.Sprint(c.named("id"))] }
	for _, taxon := range n.named("data") {
		if slices.ContainsFunc(taxon.named("children"), isListed) {
			taxon.children = slices.DeleteFunc(taxon.children, func(c *node) bool {
				return c.name == "children" && !isListed(c)
			})
		}
	}
	sortList("", "data")(n)
}
