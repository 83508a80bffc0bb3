package h2

import (
	"strings"

	"golang.org/x/net/http/httpguts"
	"golang.org/x/net/http2/hpack"
)

// keptFields is the largest list that a connection keeps for its next request.
const keptFields = 128

// fieldBlock decodes the client's field blocks, one frame at a time.
type fieldBlock struct {
	decoder   *hpack.Decoder
	list      []hpack.HeaderField // from the current frame
	size      int                 // of the block so far, as in SETTINGS_MAX_HEADER_LIST_SIZE
	encoded   int                 // bytes of the block so far
	limit     int
	regular   bool // the pseudo-headers have ended
	malformed bool // the server will reset the stream (RFC 9113 §8.2.1)
	broken    bool // decoding failed, which ends the connection
}

func (b *fieldBlock) init(tableSize uint32, limit int) {
	b.decoder, b.limit = hpack.NewDecoder(tableSize, b.add), limit
	b.decoder.SetMaxStringLength(limit)
}

func (b *fieldBlock) begin() {
	b.size = 0
	b.encoded = 0
	b.regular = false
	b.malformed = false

	b.decoder.SetEmitEnabled(true)
}

func (b *fieldBlock) decode(fragment []byte, last bool) {
	// A Huffman code has less than four bytes, so no acceptable block is this long.
	b.encoded += len(fragment)
	if b.broken || b.encoded > 4*b.limit {
		b.broken = true
		return
	}
	_, err := b.decoder.Write(fragment)
	b.broken = err != nil || (last && b.decoder.Close() != nil)
}

// add collects a field. One oversized field replaces all fields past the limit, so that the server responds with 431.
func (b *fieldBlock) add(f hpack.HeaderField) {
	b.regular = b.regular || !f.IsPseudo()
	if !httpguts.ValidHeaderFieldValue(f.Value) || (b.regular && !validName(f.Name)) {
		b.malformed = true
		b.decoder.SetEmitEnabled(false)
		b.list = append(b.list, f)
		return
	}

	b.size += int(f.Size())
	if b.exceeded() {
		b.decoder.SetEmitEnabled(false)
		f = hpack.HeaderField{Name: "x", Value: strings.Repeat("x", b.limit)}
	}
	b.list = append(b.list, f)
}

func validName(name string) bool {
	return httpguts.ValidHeaderFieldName(name) && name == strings.ToLower(name)
}

func (b *fieldBlock) valid() bool    { return !b.broken && !b.malformed && !b.exceeded() }
func (b *fieldBlock) exceeded() bool { return b.size > b.limit }

// appendLiterals encodes the list without a table (RFC 7541 §6.2.2).
func (b *fieldBlock) appendLiterals(out []byte) []byte {
	if b.broken {
		return append(out, 0x80) // index 0 is a decoding error for the server too
	}
	for _, f := range b.list {
		out = appendString(appendString(append(out, 0), f.Name), f.Value)
	}
	return out
}

// discard empties the list.
func (b *fieldBlock) discard() {
	clear(b.list)
	b.list = b.list[:0]
	if cap(b.list) > keptFields {
		b.list = nil
	}
}
