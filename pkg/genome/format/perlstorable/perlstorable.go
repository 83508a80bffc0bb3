// Package perlstorable parses the nstore format of Perl's Storable module, which Ensembl's VEP caches use.
//
// A [Document] holds the input and a flat table of nodes, so parsing does not allocate per value. Perl references are
// followed automatically. Memory use is proportional to the input size: Read rejects impossible element counts and
// nesting deeper than [MaxDepth].
package perlstorable

import "strconv"

// MaxDepth is the maximum nesting of arrays, hashes and references.
const MaxDepth = 1000

// A Document is a parsed Storable file. It is safe for concurrent use.
type Document struct {
	data    string
	nodes   []node
	items   []uint32 // node indexes of array elements
	entries []entry  // of hashes
	classes []string
	root    uint32
}

type node struct {
	kind  kind
	class uint32 // 1 + index in classes; 0 without a class
	at, n uint32 // text: offset and length; array, hash: first element and count; reference: target; integer: value
}

type entry struct {
	key, keyLen uint32 // offset and length in data
	value       uint32
}

type kind uint8

const (
	undefined kind = iota
	text
	integer
	array
	hash
	reference
)

// A Value is one value of a Document. The zero Value is undefined. Get and At return it for missing elements.
type Value struct {
	doc *Document
	at  uint32
}

// Root returns the stored value.
func (d *Document) Root() Value { return d.value(d.root) }

// value follows references. A reference cycle yields the undefined Value.
func (d *Document) value(at uint32) Value {
	for range MaxDepth {
		if d.nodes[at].kind != reference {
			return Value{d, at}
		}
		at = d.nodes[at].at
	}
	return Value{}
}

func (v Value) node() node {
	if v.doc == nil {
		return node{}
	}
	return v.doc.nodes[v.at]
}

// Defined reports whether v exists and is not undef.
func (v Value) Defined() bool { return v.node().kind != undefined }

// Text returns a string or number as a string, and "" for other types. The result shares the Document's memory; use
// strings.Clone to detach it.
func (v Value) Text() string {
	switch n := v.node(); n.kind {
	case text:
		return v.doc.data[n.at : n.at+n.n]
	case integer:
		return strconv.Itoa(int(int32(n.at)))
	}
	return ""
}

// Int returns an integer, which may be stored as a string. It returns 0 for other values.
func (v Value) Int() int {
	switch n := v.node(); n.kind {
	case integer:
		return int(int32(n.at))
	case text:
		i, _ := strconv.Atoi(v.Text())
		return i
	}
	return 0
}

// Float returns a number, or 0 if v is not numeric.
func (v Value) Float() float64 {
	f, _ := strconv.ParseFloat(v.Text(), 64)
	return f
}

// True reports whether v is true in Perl.
func (v Value) True() bool {
	switch n := v.node(); n.kind {
	case undefined:
		return false
	case text, integer:
		t := v.Text()
		return t != "" && t != "0"
	}
	return true
}

// Len returns the number of elements of an array or hash.
func (v Value) Len() int {
	if n := v.node(); n.kind == array || n.kind == hash {
		return int(n.n)
	}
	return 0
}

// IsHash reports whether v is a hash.
func (v Value) IsHash() bool { return v.node().kind == hash }

// Array iterates over an array.
func (v Value) Array(yield func(int, Value) bool) {
	n := v.node()
	if n.kind != array {
		return
	}
	for i, item := range v.doc.items[n.at : n.at+n.n] {
		if !yield(i, v.doc.value(item)) {
			return
		}
	}
}

// Get returns the hash element with the given key.
func (v Value) Get(key string) Value {
	n := v.node()
	if n.kind != hash {
		return Value{}
	}
	for _, e := range v.doc.entries[n.at : n.at+n.n] {
		if int(e.keyLen) == len(key) && v.doc.data[e.key:e.key+e.keyLen] == key {
			return v.doc.value(e.value)
		}
	}
	return Value{}
}

// Hash iterates over a hash in file order, which is arbitrary.
func (v Value) Hash(yield func(string, Value) bool) {
	n := v.node()
	if n.kind != hash {
		return
	}
	for _, e := range v.doc.entries[n.at : n.at+n.n] {
		if !yield(v.doc.data[e.key:e.key+e.keyLen], v.doc.value(e.value)) {
			return
		}
	}
}
