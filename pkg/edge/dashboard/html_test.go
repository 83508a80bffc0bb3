package dashboard

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

func attr(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// every returns the named elements that have all attrs, given as pairs of name and value. "" matches any value.
func every(root *html.Node, name string, attrs ...string) (list []*html.Node) {
	for n := range root.Descendants() {
		ok := n.Type == html.ElementNode && n.Data == name
		for i := 0; ok && i < len(attrs); i += 2 {
			found := false
			for _, a := range n.Attr {
				found = found || a.Key == attrs[i] && (attrs[i+1] == "" || a.Val == attrs[i+1])
			}
			ok = found
		}
		if ok {
			list = append(list, n)
		}
	}
	return list
}

func only(t *testing.T, root *html.Node, name string, attrs ...string) *html.Node {
	t.Helper()
	list := every(root, name, attrs...)
	if len(list) != 1 {
		t.Fatalf("%d of <%s %q>, want 1", len(list), name, attrs)
	}
	return list[0]
}

func textOf(n *html.Node) string {
	var b strings.Builder
	for d := range n.Descendants() {
		if d.Type == html.TextNode {
			b.WriteString(d.Data + " ")
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func expect(t *testing.T, what, text string, want ...string) {
	t.Helper()
	for _, w := range want {
		if !strings.Contains(text, w) {
			t.Errorf("%s does not contain %q: %s", what, w, text)
		}
	}
}

// document is an HTML element with search helpers.
type document struct{ *html.Node }

func parsed(t testing.TB, body string) document {
	t.Helper()
	root, err := html.Parse(strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	return document{root}
}

// all returns the elements with the given name and attribute. An empty string matches any.
func (d document) all(name, attribute string) (list []document) {
	for n := range d.Descendants() {
		if n.Type == html.ElementNode && (name == "" || n.Data == name) {
			if _, ok := (document{n}).get(attribute); ok || attribute == "" {
				list = append(list, document{n})
			}
		}
	}
	return list
}

func (d document) get(attribute string) (string, bool) {
	for _, a := range d.Attr {
		if a.Key == attribute {
			return a.Val, true
		}
	}
	return "", false
}

func (d document) text() string {
	var b strings.Builder
	for n := range d.Descendants() {
		if n.Type == html.TextNode {
			b.WriteString(n.Data)
		}
	}
	return b.String()
}

func (d document) with(t testing.TB, attribute, value string) document {
	t.Helper()
	for _, e := range d.all("", attribute) {
		if v, _ := e.get(attribute); v == value {
			return e
		}
	}
	t.Fatalf("no element has %s=%q", attribute, value)
	return document{}
}

// checkValid checks IDs, references and labels, and that there is no inline script or style.
func (d document) checkValid(t testing.TB, what string) {
	t.Helper()
	ids := map[string]bool{}
	for _, e := range d.all("", "id") {
		id, _ := e.get("id")
		if ids[id] {
			t.Errorf("%s: duplicate ID %s", what, id)
		}
		ids[id] = true
	}
	for _, attribute := range []string{"for", "aria-describedby", "aria-labelledby", "list"} {
		for _, e := range d.all("", attribute) {
			refers, _ := e.get(attribute)
			for id := range strings.FieldsSeq(refers) {
				if !ids[id] {
					t.Errorf("%s: <%s> refers to %q, which is not there", what, e.Data, id)
				}
			}
		}
	}
	if n := len(d.all("style", "")) + len(d.all("", "style")); n > 0 {
		t.Errorf("%s: %d inline styles, which the policy forbids", what, n)
	}
	for _, s := range d.all("script", "") {
		kind, _ := s.get("type")
		if _, outside := s.get("src"); !outside && kind != "application/json" {
			t.Errorf("%s: an inline script, which the policy forbids", what)
		}
	}
	for _, name := range []string{"input", "select", "textarea"} {
		for _, e := range d.all(name, "") {
			id, _ := e.get("id")
			_, named := e.get("aria-label")
			if kind, _ := e.get("type"); kind != "hidden" && !named &&
				!slices.ContainsFunc(d.all("label", "for"), func(l document) bool { f, _ := l.get("for"); return f == id }) {
				t.Errorf("%s: <%s id=%q> has no label", what, name, id)
			}
		}
	}
}

// page is the content of a parsed page.
type page struct {
	text  string   // visible text with white space collapsed
	links []string // href of each link
	elems map[string]int
}

// inline lists the elements that do not break a line.
var inline = map[string]bool{"a": true, "strong": true, "em": true, "b": true, "i": true, "code": true, "kbd": true,
	"span": true, "small": true, "abbr": true, "time": true, "wbr": true}

func read(t *testing.T, body string) page {
	t.Helper()
	root, err := html.Parse(strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	p := page{elems: map[string]int{}}
	var words strings.Builder
	for n := range root.Descendants() {
		switch n.Type {
		case html.ElementNode:
			p.elems[n.Data]++
			if !inline[n.Data] {
				words.WriteByte(' ')
			}
			for _, a := range n.Attr {
				if n.Data == "a" && a.Key == "href" {
					p.links = append(p.links, a.Val)
				}
				if strings.HasPrefix(a.Key, "on") {
					t.Errorf("<%s %s=%q>: data became a script", n.Data, a.Key, a.Val)
				}
			}
		case html.TextNode:
			if n.Parent.Data != "style" && n.Parent.Data != "script" {
				words.WriteString(n.Data)
			}
		}
	}
	p.text = strings.Join(strings.Fields(words.String()), " ")
	return p
}

func (p page) contains(t *testing.T, want ...string) {
	t.Helper()
	for _, w := range want {
		if !strings.Contains(p.text, w) {
			t.Errorf("the page does not contain %q:\n%s", w, p.text)
		}
	}
}

func (p page) lacks(t *testing.T, not ...string) {
	t.Helper()
	for _, w := range not {
		if strings.Contains(p.text, w) {
			t.Errorf("the page contains %q:\n%s", w, p.text)
		}
	}
}
