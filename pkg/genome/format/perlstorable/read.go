package perlstorable

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unsafe"
)

// The type codes of Storable.xs. Types that VEP caches never use (code, regular expressions, tied variables, hooks) are
// not supported.
const (
	codeObject      = 0 // back reference to an earlier value
	codeLongText    = 1 // length in 4 bytes
	codeArray       = 2
	codeHash        = 3
	codeReference   = 4
	codeUndef       = 5
	codeByte        = 8  // a small integer, plus 128
	codeInteger     = 9  // in 4 bytes
	codeText        = 10 // length in a byte
	codeUndefined   = 14 // Perl's shared undef value
	codeYes         = 15
	codeNo          = 16
	codeBless       = 17 // a class name, then the object
	codeBlessIndex  = 18 // index of an earlier class
	codeOverload    = 20 // a reference to an object with overloaded operators
	codeUTF8        = 23
	codeLongUTF8    = 24
	codeFlagHash    = 25 // a hash with a byte of flags, and one for each key
	codeWeak        = 27 // a weak reference
	codeWeakOver    = 28
	codeUndefinedEl = 31 // undef in an array
	codeTrue        = 34
	codeFalse       = 35
)

// keyIsValue flags a hash key that is stored as a separate value.
const keyIsValue = 2

// ErrTruncated is returned for incomplete data.
var ErrTruncated = errors.New("the data ends in the middle of a value")

type reader struct {
	doc     Document
	at      int
	claimed int // minimum size of all declared array and hash elements
}

// Read parses Storable data. The Document retains data, which must not be modified.
func Read(data []byte) (*Document, error) {
	if len(data) > math.MaxInt32 {
		return nil, fmt.Errorf("the data has %d bytes, more than 2 GB", len(data))
	}
	r := &reader{doc: Document{data: unsafe.String(unsafe.SliceData(data), len(data))}}
	if err := r.header(); err != nil {
		return nil, err
	}
	// VEP caches have one value per 12 to 50 bytes, and one key per 16 to 75.
	r.doc.nodes = make([]node, 0, len(data)/12)
	r.doc.entries = make([]entry, 0, len(data)/16)
	root, err := r.value(0, 0)
	if err != nil {
		return nil, fmt.Errorf("at byte %d: %w", r.at, err)
	}
	r.doc.root = root
	return &r.doc, nil
}

// header reads the magic word and the version.
func (r *reader) header() error {
	magic, err := r.take(6)
	if err != nil || magic[:4] != "pst0" {
		return errors.New("not a Perl Storable file: it does not begin with pst0")
	}
	switch major, network := magic[4]>>1, magic[4]&1 == 1; {
	case major != 2:
		return fmt.Errorf("version %d of Perl's Storable is not supported, only version 2", major)
	case !network:
		return errors.New("the data is in native byte order: write it with nstore, not with store")
	}
	return nil
}

func (r *reader) take(n int) (string, error) {
	if n > len(r.doc.data)-r.at {
		return "", ErrTruncated
	}
	r.at += n
	return r.doc.data[r.at-n : r.at], nil
}

func (r *reader) byte() (byte, error) {
	b, err := r.take(1)
	if err != nil {
		return 0, err
	}
	return b[0], nil
}

func (r *reader) uint32() (uint32, error) {
	b, err := r.take(4)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint32([]byte(b)), nil
}

// length reads a length or count, in one byte or in four.
func (r *reader) length(long bool) (int, error) {
	if !long {
		b, err := r.byte()
		return int(b), err
	}
	n, err := r.uint32()
	if err == nil && int64(n) > int64(len(r.doc.data)-r.at) {
		return 0, ErrTruncated
	}
	return int(n), err
}

// add appends a node and returns its index, which back references use.
func (r *reader) add(n node) uint32 {
	at := uint32(len(r.doc.nodes))
	r.doc.nodes = append(r.doc.nodes, n)
	return at
}

// value parses the next value and returns its node. class is the value's Perl class, or 0.
func (r *reader) value(depth int, class uint32) (uint32, error) {
	if depth > MaxDepth {
		return 0, fmt.Errorf("values are nested more than %d deep", MaxDepth)
	}
	code, err := r.byte()
	if err != nil {
		return 0, err
	}

	switch code {
	case codeObject:
		n, err := r.uint32()
		if err != nil {
			return 0, err
		}
		if int64(n) >= int64(len(r.doc.nodes)) {
			return 0, fmt.Errorf("a value refers to value %d, and only %d came before", n, len(r.doc.nodes))
		}
		return n, nil
	case codeUndef, codeUndefined, codeUndefinedEl:
		return r.add(node{class: class}), nil
	case codeText, codeUTF8, codeLongText, codeLongUTF8:
		n, err := r.length(code == codeLongText || code == codeLongUTF8)
		if err != nil {
			return 0, err
		}
		if _, err := r.take(n); err != nil {
			return 0, err
		}
		return r.add(node{text, class, uint32(r.at - n), uint32(n)}), nil
	case codeByte:
		b, err := r.byte()
		return r.add(node{kind: integer, class: class, at: uint32(int32(b) - 128)}), err
	case codeInteger:
		n, err := r.uint32()
		return r.add(node{kind: integer, class: class, at: n}), err
	case codeYes, codeTrue:
		return r.add(node{kind: integer, class: class, at: 1}), nil
	case codeNo, codeFalse:
		return r.add(node{kind: text, class: class}), nil
	case codeReference, codeOverload, codeWeak, codeWeakOver:
		at := r.add(node{kind: reference, class: class})
		target, err := r.value(depth+1, 0)
		r.doc.nodes[at].at = target
		return at, err
	case codeArray:
		return r.array(depth, class)
	case codeHash, codeFlagHash:
		return r.hash(depth, class, code == codeFlagHash)
	case codeBless, codeBlessIndex:
		class, err := r.class(code == codeBless)
		if err != nil {
			return 0, err
		}
		return r.value(depth+1, class)
	}

	return 0, fmt.Errorf("object code %d does not occur in VEP caches", code)
}

// class parses a new class name or the index of an earlier one. If the first byte is 128 or more, a four-byte number
// follows.
func (r *reader) class(fresh bool) (uint32, error) {
	b, err := r.byte()
	if err != nil {
		return 0, err
	}
	n := int(b)
	if b >= 128 {
		if n, err = r.length(true); err != nil {
			return 0, err
		}
	}
	if !fresh {
		if n >= len(r.doc.classes) {
			return 0, fmt.Errorf("an object is of class %d, and only %d came before", n, len(r.doc.classes))
		}
		return uint32(n) + 1, nil
	}
	name, err := r.take(n)
	r.doc.classes = append(r.doc.classes, name)
	return uint32(len(r.doc.classes)), err
}

// reserve limits allocation. It fails if all arrays and hashes together declare more elements than the data can hold.
func (r *reader) reserve(n, size int) error {
	r.claimed += n * size
	if r.claimed > len(r.doc.data) {
		return ErrTruncated
	}
	return nil
}

func (r *reader) array(depth int, class uint32) (uint32, error) {
	n, err := r.length(true)
	if err != nil {
		return 0, err
	}
	if err := r.reserve(n, 1); err != nil {
		return 0, err
	}
	first := len(r.doc.items)
	r.doc.items = append(r.doc.items, make([]uint32, n)...)
	at := r.add(node{array, class, uint32(first), uint32(n)})
	for i := first; i < first+n; i++ {
		item, err := r.value(depth+1, 0)
		if err != nil {
			return 0, err
		}
		r.doc.items[i] = item
	}
	return at, nil
}

func (r *reader) hash(depth int, class uint32, flags bool) (uint32, error) {
	if flags {
		if _, err := r.byte(); err != nil {
			return 0, err
		}
	}

	n, err := r.length(true)
	if err != nil {
		return 0, err
	}
	if err := r.reserve(n, 5); err != nil { // a code and the length of the key
		return 0, err
	}

	first := len(r.doc.entries)
	r.doc.entries = append(r.doc.entries, make([]entry, n)...)
	at := r.add(node{hash, class, uint32(first), uint32(n)})

	for i := first; i < first+n; i++ {
		value, err := r.value(depth+1, 0)
		if err != nil {
			return 0, err
		}
		if flags {
			switch b, err := r.byte(); {
			case err != nil:
				return 0, err
			case b&keyIsValue != 0:
				return 0, errors.New("a hash has a key that is not a string")
			}
		}

		length, err := r.length(true)
		if err != nil {
			return 0, err
		}
		if _, err := r.take(length); err != nil {
			return 0, err
		}
		r.doc.entries[i] = entry{uint32(r.at - length), uint32(length), value}
	}

	return at, nil
}
