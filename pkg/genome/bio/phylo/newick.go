package phylo

import (
	"bytes"
	"strconv"
	"strings"
)

// AppendNewick appends the tree in Newick format. label returns a node's name, which may be empty. The characters
// "(),:;" are dropped from names. If lengths is set, each node has its branch length, except a root of length 0.
func AppendNewick[T any](b []byte, root *Node[T], lengths bool, label func(*Node[T]) string) []byte {
	b = appendSubtree(b, root, lengths, label)
	if lengths {
		b = bytes.TrimSuffix(b, []byte(":0"))
	}
	return append(b, ';')
}

func appendSubtree[T any](b []byte, n *Node[T], lengths bool, label func(*Node[T]) string) []byte {
	separator := byte('(')
	for _, c := range n.Children {
		b = appendSubtree(append(b, separator), c, lengths, label)
		separator = ','
	}
	if !n.IsLeaf() {
		b = append(b, ')')
	}
	for _, c := range []byte(label(n)) {
		if !reserved(rune(c)) {
			b = append(b, c)
		}
	}
	if lengths {
		b = appendNumber(append(b, ':'), n.Length)
	}
	return b
}

func reserved(r rune) bool { return r == '(' || r == ')' || r == ',' || r == ':' || r == ';' }

// JoinWords replaces each run of spaces and Newick punctuation inside name with separator, and drops runs at its ends.
func JoinWords(name, separator string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || reserved(r) }), separator)
}

// FormatNumber formats a branch length or score with at most 15 significant digits, which hides the rounding errors of
// added lengths.
func FormatNumber(v float64) string { return string(appendNumber(make([]byte, 0, 24), v)) }

func appendNumber(b []byte, v float64) []byte { return strconv.AppendFloat(b, v, 'g', 15, 64) }
