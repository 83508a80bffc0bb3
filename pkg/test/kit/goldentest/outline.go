package goldentest

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// node is a part of a JSON, XML or Newick body. One tree type lets a rule cover all formats of its endpoint.
type node struct {
	name, value string
	children    []*node
}

func (n *node) String() string { return fmt.Sprintf("%q%q%v", n.name, n.value, n.children) }

func (n *node) add(name, value string) *node {
	c := &node{name: name, value: value}
	n.children = append(n.children, c)
	return c
}

// named returns the children that have one of the names.
func (n *node) named(names ...string) []*node {
	return slices.DeleteFunc(slices.Clone(n.children), func(c *node) bool { return !slices.Contains(names, c.name) })
}

// outline parses a body. It returns nil if the body is malformed.
func outline(body []byte, sortAttributes bool) *node {
	switch {
	case bytes.HasPrefix(body, []byte("<")):
		return outlineXML(body, sortAttributes)
	case bytes.HasPrefix(body, []byte("(")):
		return outlineNewick(string(body))
	}
	callback, text := cutCall(body)
	v, err := decode(text)
	if err != nil {
		return nil
	}
	root := &node{value: callback}
	root.addJSON("data", v)
	return root
}

// addJSON adds a value in the shape of the API's XML: the elements of a list are siblings with the list's name.
func (n *node) addJSON(name string, v any) {
	switch v := v.(type) {
	case []any:
		n.add("[", name)
		for _, element := range v {
			n.addJSON(name, element)
		}
		n.add("]", name)
	case map[string]any:
		object := n.add(name, "{}")
		for _, key := range slices.Sorted(maps.Keys(v)) {
			object.addJSON(key, v[key])
		}
	default:
		n.add(name, canonical(v, true, false))
	}
}

// outlineXML makes each attribute a child whose name starts with @.
func outlineXML(body []byte, sortAttributes bool) *node {
	open, dec := []*node{{}}, xml.NewDecoder(bytes.NewReader(body))
	for {
		token, err := dec.Token()
		if errors.Is(err, io.EOF) {
			return open[0]
		}
		if err != nil {
			return nil
		}
		switch n := open[len(open)-1]; token := token.(type) {
		case xml.StartElement:
			n = n.add(token.Name.Local, "")
			for _, a := range token.Attr {
				n.add("@"+a.Name.Local, a.Value)
			}
			open = append(open, n)
			if sortAttributes {
				sortNodes(n.children)
			}
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			n.value += strings.TrimSpace(string(token))
		}
	}
}

// outlineNewick uses PhyloXML's names for clades and branch lengths.
func outlineNewick(text string) *node {
	open := []*node{{name: "clade"}}
	for {
		n, end := open[len(open)-1], strings.IndexAny(text, "(,)")
		if end < 0 {
			n.value += text
			return open[0]
		}
		label, length, ok := strings.Cut(text[:end], ":")
		n.value += label
		if ok {
			n.add("@branch_length", length)
		}
		if text[end] != '(' {
			open = open[:len(open)-1]
			if len(open) == 0 {
				return nil
			}
		}
		if text[end] != ')' {
			open = append(open, open[len(open)-1].add("clade", ""))
		}
		text = text[end+1:]
	}
}

func sortNodes(nodes []*node) {
	slices.SortFunc(nodes, func(a, b *node) int { return strings.Compare(a.String(), b.String()) })
}
