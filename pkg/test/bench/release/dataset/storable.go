package dataset

import "encoding/binary"

// perlValue is a value that can be written in the format of Perl's Storable.
type perlValue interface{ store(*storer) }

type (
	perlText   string
	perlNumber int
	perlArray  []perlValue

	// perlHash is an object if it has a class.
	perlHash struct {
		class  string
		fields []perlField
	}
	perlField struct {
		key   string
		value perlValue
	}
)

// The type codes of Storable.
const (
	storedText       = 1
	storedArray      = 2
	storedHash       = 3
	storedReference  = 4
	storedInteger    = 9
	storedNewClass   = 17
	storedKnownClass = 18
)

type storer struct {
	data    []byte
	classes map[string]byte
}

// nstore encodes a hash as Perl's function of that name does.
func nstore(root perlHash) []byte {
	s := &storer{data: []byte("pst0\x05\x0b"), classes: map[string]byte{}}
	root.storeFields(s)
	return s.data
}

func (s *storer) begin(code byte, n int) {
	s.data = binary.BigEndian.AppendUint32(append(s.data, code), uint32(n))
}

func (t perlText) store(s *storer) {
	s.begin(storedText, len(t))
	s.data = append(s.data, t...)
}

func (n perlNumber) store(s *storer) { s.begin(storedInteger, int(n)) }

func (a perlArray) store(s *storer) {
	s.data = append(s.data, storedReference)
	s.begin(storedArray, len(a))
	for _, item := range a {
		item.store(s)
	}
}

func (h perlHash) store(s *storer) {
	s.data = append(s.data, storedReference)

	index, isKnown := s.classes[h.class]
	switch {
	case isKnown:
		s.data = append(s.data, storedKnownClass, index)
	case h.class != "":
		s.classes[h.class] = byte(len(s.classes))
		s.data = append(append(s.data, storedNewClass, byte(len(h.class))), h.class...)
	}
	h.storeFields(s)
}

func (h perlHash) storeFields(s *storer) {
	s.begin(storedHash, len(h.fields))
	for _, f := range h.fields {
		f.value.store(s)
		s.data = append(binary.BigEndian.AppendUint32(s.data, uint32(len(f.key))), f.key...)
	}
}
