package apispec

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Index finds a catalogue's endpoints by method and path. It is immutable and
// safe for concurrent use.
type Index struct {
	catalogue *Catalogue
	root      node
	hashes    map[*Endpoint]string
	literals  map[string]bool // the fixed segments of all paths
}

// node is one level of the path tree. Literal segments win over parameters.
type node struct {
	literal map[string]*node
	param   *node
	rest    *node           // for a final {name...}
	leaf    map[string]leaf // by method
}

type leaf struct {
	endpoint *Endpoint
	names    []string // parameter names, in path order
}

// NewIndex validates c and indexes it. c must not change afterwards.
func NewIndex(c *Catalogue) (*Index, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	ix := &Index{catalogue: c, hashes: map[*Endpoint]string{}, literals: map[string]bool{}}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		ix.hashes[e] = e.Hash()
		if c.Release != "" {
			ix.hashes[e] = hash([2]string{ix.hashes[e], c.Release})
		}
		if c.Data != "" {
			ix.hashes[e] = hash([2]string{ix.hashes[e], c.Data})
		}
		for _, p := range append([]string{e.Path}, e.Aliases...) {
			if err := ix.insert(e, p); err != nil {
				return nil, err
			}
		}
	}
	return ix, nil
}

func (ix *Index) insert(e *Endpoint, pattern string) error {
	n, names := &ix.root, []string(nil)
	for _, seg := range segments(pattern) {
		if name, ok := paramSegment(seg); ok {
			next := &n.param
			if isRest(seg) {
				next = &n.rest
			}
			if *next == nil {
				*next = &node{}
			}
			names, n = append(names, name), *next
			continue
		}

		ix.literals[seg] = true
		if n.literal == nil {
			n.literal = map[string]*node{}
		}
		if n.literal[seg] == nil {
			n.literal[seg] = &node{}
		}
		n = n.literal[seg]
	}

	if n.leaf == nil {
		n.leaf = map[string]leaf{}
	}
	if other, ok := n.leaf[e.Method]; ok && other.endpoint != e {
		return fmt.Errorf("catalogue: %s %s is declared by both %q and %q", e.Method, pattern, other.endpoint.ID, e.ID)
	}
	n.leaf[e.Method] = leaf{e, names}
	return nil
}

// Catalogue returns the indexed catalogue.
func (ix *Index) Catalogue() *Catalogue { return ix.catalogue }

// Hash combines the endpoint's hash with the catalogue's Release and Data. Cache keys include it, so responses from
// different releases or data never share a key.
func (ix *Index) Hash(e *Endpoint) string { return ix.hashes[e] }

// IsLiteral reports whether a decoded segment is a fixed part of any path. Match treats all other segments alike.
func (ix *Index) IsLiteral(segment string) bool { return ix.literals[segment] }

// Match returns the endpoint for a method and an escaped path, with the decoded path parameters. HEAD matches GET. If
// only the method is wrong, methods lists the allowed ones.
func (ix *Index) Match(method, escapedPath string) (e *Endpoint, params map[string]string, methods []string) {
	if method == "HEAD" {
		method = "GET"
	}

	var room [2][8]string // keeps the usual path off the heap
	segs, ok := appendDecoded(room[0][:0], escapedPath)
	if !ok {
		return nil, nil, nil
	}

	end, values := ix.root.find(method, segs, room[1][:0])
	if end == nil {
		return nil, nil, nil
	}

	l, ok := end.leaf[method]
	if !ok {
		return nil, nil, slices.Sorted(maps.Keys(end.leaf))
	}

	params = make(map[string]string, len(values))
	for i, name := range l.names {
		params[name] = values[i]
	}
	return l.endpoint, params, nil
}

// find returns the first node below n at which the segments end and which has the method, and appends the values of the
// parameters on its way. If there is none, it returns the first such node with other methods, or nil.
func (n *node) find(method string, segs, values []string) (end *node, _ []string) {
	if len(segs) == 0 {
		if n.leaf == nil {
			return nil, nil
		}
		return n, values
	}

	var withOtherMethods *node
	for _, next := range [...]*node{n.literal[segs[0]], n.param, n.rest} {
		var found []string
		switch next {
		case nil:
			continue
		case n.param:
			end, found = next.find(method, segs[1:], append(values, segs[0]))
		case n.rest:
			end, found = next.find(method, nil, append(values, strings.Join(segs, "/")))
		default:
			end, found = next.find(method, segs[1:], values)
		}

		if end != nil && end.leaf[method].endpoint != nil {
			return end, found
		}
		withOtherMethods = cmp.Or(withOtherMethods, end)
	}
	return withOtherMethods, nil
}

// DecodePath splits an escaped path into segments as the Perl server does. It decodes the path before splitting, so %2F
// is a separator, and then decodes each segment again. A zero byte ends the path. Leading and trailing slashes are
// ignored. ok is false for an invalid escape or invalid UTF-8.
func DecodePath(escapedPath string) (segs []string, ok bool) { return appendDecoded(nil, escapedPath) }

// appendDecoded is [DecodePath] with room for the result in the empty slice segs.
func appendDecoded(segs []string, escapedPath string) (_ []string, ok bool) {
	if strings.IndexByte(escapedPath, '%') < 0 {
		return appendSegments(segs, escapedPath), utf8.ValidString(escapedPath)
	}
	path, err := url.PathUnescape(escapedPath)
	if err != nil {
		return nil, false
	}
	path, _, _ = strings.Cut(path, "\x00")

	segs = appendSegments(segs, path)
	for i, s := range segs {
		segs[i] = unescapeAgain(s)
		if !utf8.ValidString(segs[i]) {
			return nil, false
		}
	}
	return segs, true
}

// unescapeAgain decodes valid escapes and keeps other percent signs.
func unescapeAgain(s string) string {
	if strings.IndexByte(s, '%') < 0 {
		return s
	}
	b := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		if s[i] == '%' && i+2 < len(s) {
			if c, err := strconv.ParseUint(s[i+1:i+3], 16, 8); err == nil {
				b = append(b, byte(c))
				i += 2
				continue
			}
		}
		b = append(b, s[i])
	}
	return string(b)
}

// segments splits a path, ignoring leading and trailing slashes.
func segments(path string) []string { return appendSegments(nil, path) }

func appendSegments(segs []string, path string) []string {
	path = strings.Trim(path, "/")
	for more := path != ""; more; {
		var seg string
		seg, path, more = strings.Cut(path, "/")
		segs = append(segs, seg)
	}
	return segs
}
