package purge

import (
	"bytes"
	"compress/gzip"
	"errors"
	"slices"
)

// The packed form is JSON with front coding. Neighbours in a sorted list of IDs share most of their text, so the
// message is half as long as with gzip alone. On a quiet connection, that saves a round trip.
//
// A byte n below 32 stands for listSeparator and the first n bytes of the previous item. JSON has no such bytes.
const (
	packedMagic   = "P1" // with the form's version
	listSeparator = `","`
	maxShared     = 31
)

var errPacked = errors.New("the packed purge message is damaged")

// appendPacked appends the packed and compressed form of a piece of JSON. Pieces can be concatenated.
func appendPacked(data, text []byte) []byte {
	items := bytes.Split(text, []byte(listSeparator))
	coded := slices.Clone(items[0])

	var previous []byte // the first item may continue an earlier piece, so the second shares nothing with it
	for _, item := range items[1:] {
		shared := 0
		for shared < min(len(previous), len(item), maxShared) && previous[shared] == item[shared] {
			shared++
		}

		coded = append(append(coded, byte(shared)), item[shared:]...)
		previous = item
	}

	// Huffman coding alone suits the short remainders of IDs. Those of URLs gain from gzip's matches.
	withMatches := appendCompressed(nil, coded)

	var withoutMatches bytes.Buffer
	w, _ := gzip.NewWriterLevel(&withoutMatches, gzip.HuffmanOnly) // the level is valid
	w.Write(coded)
	w.Close()

	if withoutMatches.Len() < len(withMatches) {
		return append(data, withoutMatches.Bytes()...)
	}
	return append(data, withMatches...)
}

// unpack reverses the front coding.
func unpack(coded []byte) ([]byte, error) {
	var text []byte
	start := 0 // of the current item

	for _, c := range coded {
		if c > maxShared {
			text = append(text, c)
			continue
		}

		previous := text[start:]
		if int(c) > len(previous) || len(text) > maxEncoded {
			return nil, errPacked
		}

		text = append(text, listSeparator...)
		start = len(text)
		text = append(text, previous[:c]...)
	}
	return text, nil
}
