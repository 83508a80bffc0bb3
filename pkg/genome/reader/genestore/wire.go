package genestore

import (
	"encoding/binary"
	"errors"
	"hash/crc32"

	"mirrornet/pkg/genome/bio/effect"
)

var (
	errChecksum  = errors.New("its checksum is wrong")
	errMalformed = errors.New("its fields are malformed")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum includes the ID, so that a record in the wrong row is detected.
func checksum(id int64, body []byte) uint32 { return crc32.Update(uint32(id), castagnoli, body) }

// seal appends the checksum to a record.
func seal(id int64, body []byte) []byte {
	return binary.LittleEndian.AppendUint32(body, checksum(id, body))
}

// unseal checks a record and returns it without its checksum.
func unseal(id int64, record []byte) ([]byte, error) {
	end := len(record) - crc32.Size
	if end < 0 || binary.LittleEndian.Uint32(record[end:]) != checksum(id, record[:end]) {
		return nil, errChecksum
	}
	return record[:end], nil
}

// encoder writes numbers as varints, and texts as their positions in a table of distinct texts.
type encoder struct {
	data      []byte
	texts     []string
	positions map[string]int
	head      []byte // a buffer of appendSection
}

// reset empties the encoder, and returns it.
func (e *encoder) reset() *encoder {
	e.data, e.texts = e.data[:0], e.texts[:0]
	clear(e.positions)
	return e
}

func (e *encoder) signed(n int64) { e.data = binary.AppendVarint(e.data, n) }
func (e *encoder) number(n int)   { e.signed(int64(n)) }
func (e *encoder) count(n int)    { e.data = binary.AppendUvarint(e.data, uint64(n)) }

func (e *encoder) flag(set bool) {
	if set {
		e.count(1)
	} else {
		e.count(0)
	}
}

func (e *encoder) text(text string) {
	position, listed := e.positions[text]
	if !listed {
		if e.positions == nil {
			e.positions = map[string]int{}
		}
		position = len(e.texts)
		e.positions[text] = position
		e.texts = append(e.texts, text)
	}
	e.count(position)
}

func (e *encoder) interval(r effect.Range) {
	e.number(r.Start)
	e.number(r.End - r.Start)
}

// encodeList writes the length of a list and its elements.
func encodeList[T any](e *encoder, list []T, element func(T)) {
	e.count(len(list))
	for _, x := range list {
		element(x)
	}
}

// appendSection appends what e holds, after its length: all letters of the texts, the lengths of the texts, the data.
func (e *encoder) appendSection(record []byte) []byte {
	letters := 0
	for _, text := range e.texts {
		letters += len(text)
	}

	head := encoder{data: e.head[:0]}
	head.count(letters)
	for _, text := range e.texts {
		head.data = append(head.data, text...)
	}
	encodeList(&head, e.texts, func(text string) { head.count(len(text)) })
	e.head = head.data

	record = binary.AppendUvarint(record, uint64(len(head.data)+len(e.data)))
	return append(append(record, head.data...), e.data...)
}

// decoder reads what an encoder wrote. After an error, it returns zero values until finish reports the error.
type decoder struct {
	data   []byte
	texts  []string
	failed bool
}

func (d *decoder) fail() { d.data, d.failed = nil, true }

// finish returns an error if the data was malformed, or if some is left.
func (d *decoder) finish() error {
	if d.failed || len(d.data) > 0 {
		return errMalformed
	}
	return nil
}

func (d *decoder) unsigned() uint64 {
	n, size := binary.Uvarint(d.data)
	if size <= 0 {
		d.fail()
		return 0
	}
	d.data = d.data[size:]
	return n
}

func (d *decoder) signed() int64 {
	n := d.unsigned()
	return int64(n>>1) ^ -int64(n&1)
}

func (d *decoder) number() int { return int(d.signed()) }
func (d *decoder) flag() bool  { return d.unsigned() != 0 }

// below reads a count that must be less than limit.
func (d *decoder) below(limit int) int {
	n := d.unsigned()
	if n >= uint64(limit) {
		d.fail()
		return 0
	}
	return int(n)
}

// count reads the length of a list whose elements have at least the given size. The data must be long enough for them.
func (d *decoder) count(size int) int { return d.below(len(d.data)/size + 1) }

func (d *decoder) bytes(n int) []byte {
	if n > len(d.data) {
		d.fail()
		return nil
	}
	taken := d.data[:n]
	d.data = d.data[n:]
	return taken
}

func (d *decoder) text() string {
	position := d.below(len(d.texts))
	if d.failed {
		return ""
	}
	return d.texts[position]
}

func (d *decoder) interval() effect.Range {
	start := d.number()
	return effect.Range{Start: start, End: start + d.number()}
}

// decodeList reads a list. An empty list is nil.
func decodeList[T any](d *decoder, element func() T) []T {
	n := d.count(1)
	if n == 0 {
		return nil
	}

	list := make([]T, n)
	for i := range list {
		list[i] = element()
	}
	return list
}

// section returns the next section, for open.
func (d *decoder) section() []byte { return d.bytes(d.count(1)) }

// open starts to read a section. All its texts share one allocation.
func (d *decoder) open(section []byte) {
	d.data = section
	d.texts = d.texts[:0]
	d.failed = false

	letters := string(d.bytes(d.count(1)))
	for range d.count(1) {
		length := d.below(len(letters) + 1)
		d.texts = append(d.texts, letters[:length])
		letters = letters[length:]
	}
}
