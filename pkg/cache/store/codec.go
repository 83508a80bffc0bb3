package store

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/util/nocopy"
)

// All tiers encode a record's content as the fields below, in order. An integer is a varint. A string is a length
// followed by bytes. A time is Unix seconds followed by nanoseconds.
//
//	status, request time, response time,
//	number of field lines, of tags, of variant fields,
//	field lines (name, value) by name, tags, variant fields,
//	body coding (0 none, 1 zstd, 2 gzip), body length without coding, body to the end
//
// A header name is its 1-based index in fieldNames, or 0 followed by a string. A header value is either 2×length
// followed by bytes, or 2×i+1 for fieldValues[i].
//
// A record in memcached or on disk has magic, version, expiry time, key, content and a CRC-32C of all these. Any
// change to this format requires a new version. Records of other versions are misses. An offline mirror
// cannot fetch them again, so the disk tier must go on reading every released version.
//
// Version 3 adds gzip. A record without gzip has version 2.
const (
	recordMagic   = "MNR"
	recordVersion = 2
	gzipVersion   = 3
	recordSum     = crc32.Size
	bodyPlain     = 0
	bodyZstd      = 1
	bodyGzip      = 2

	spareBytes = 16 // after an encoded record, for its checksum or a cipher's tag
)

// A tier returns these errors for a record that it cannot use.
var (
	ErrForeign  = errors.New("store: not a record")
	ErrVersion  = errors.New("store: unsupported record version")
	ErrOtherKey = errors.New("store: record belongs to another key")
)

var (
	errChecksum = errors.New("store: record checksum mismatch")
	errLengths  = errors.New("store: invalid length in record")
)

// IsUnusable reports whether err says that a record is damaged, foreign, or of another version or key.
func IsUnusable(err error) bool {
	kinds := [...]error{ErrForeign, ErrVersion, ErrOtherKey, errChecksum, errLengths, errBody}
	return slices.ContainsFunc(kinds[:], func(kind error) bool { return errors.Is(err, kind) })
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Encode returns the record for r.
func Encode(r *Response, until time.Time) []byte {
	b := EncodeUnchecked(0, r, until)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// EncodeUnchecked returns a record without its checksum, after some free bytes. It usually leaves room for a checksum
// or a tag.
func EncodeUnchecked(free int, r *Response, until time.Time) []byte {
	coding, body := r.Body.storedForm(r.Header)
	version := byte(recordVersion)
	if coding == bodyGzip {
		version = gzipVersion
	}

	b := make([]byte, free, free+512+len(r.Key)+len(body)+spareBytes)
	b = append(append(b, recordMagic...), version)
	b = appendString(appendTime(b, until), r.Key)
	return append(appendHead(b, r, coding), body...)
}

// Decode parses a record. The result shares memory with b.
func Decode(b []byte) (r *Response, until time.Time, err error) {
	if err := checkFormat(b); err != nil {
		return nil, until, err
	}
	sum := len(b) - recordSum
	if crc32.Checksum(b[:sum], castagnoli) != binary.BigEndian.Uint32(b[sum:]) {
		return nil, until, errChecksum
	}
	return decodeFields(b[:sum])
}

// DecodeUnchecked parses the result of [EncodeUnchecked], without its free bytes.
func DecodeUnchecked(b []byte) (r *Response, until time.Time, err error) {
	if err := checkFormat(b); err != nil {
		return nil, until, err
	}
	return decodeFields(b)
}

// decodeFields parses a record that has passed checkFormat, without its checksum.
func decodeFields(b []byte) (r *Response, until time.Time, err error) {
	in := reader{rest: b[len(recordMagic)+1:]}
	until = in.time()
	key := in.string()
	if r, err = in.response(); err == nil {
		r.Key = key
	}
	return r, until, err
}

// checkFormat returns an error unless b begins a record of a known version.
func checkFormat(b []byte) error {
	if len(b) < len(recordMagic)+1+recordSum || string(b[:len(recordMagic)]) != recordMagic {
		return ErrForeign
	}
	if version := b[len(recordMagic)]; version != recordVersion && version != gzipVersion {
		return ErrVersion
	}
	return nil
}

// appendHead appends a record's content, except for the body bytes.
func appendHead(b []byte, r *Response, coding byte) []byte {
	b = binary.AppendVarint(b, int64(r.Status))
	b = appendTime(b, r.RequestTime)
	b = appendTime(b, r.ResponseTime)

	lines, names := 0, make([]string, 0, 24)
	for name, values := range r.Header {
		lines, names = lines+len(values), append(names, name)
	}
	slices.Sort(names)
	for _, n := range [...]int{lines, len(r.Tags), len(r.Vary)} {
		b = binary.AppendUvarint(b, uint64(n))
	}

	for _, name := range names {
		index := fieldNameIndex[name]
		for _, value := range r.Header[name] {
			b = binary.AppendUvarint(b, index)
			if index == 0 {
				b = appendString(b, name)
			}
			if index, ok := fieldValueIndex[value]; ok {
				b = binary.AppendUvarint(b, index<<1|1)
			} else {
				b = append(binary.AppendUvarint(b, uint64(len(value))<<1), value...)
			}
		}
	}

	for _, list := range [...][]string{r.Tags, r.Vary} {
		for _, s := range list {
			b = appendString(b, s)
		}
	}

	return binary.AppendUvarint(append(b, coding), uint64(r.Body.Len()))
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendTime(b []byte, t time.Time) []byte {
	return binary.AppendUvarint(binary.AppendVarint(b, t.Unix()), uint64(t.Nanosecond()))
}

// reader parses the fields of a record. After the first error it sets bad and returns zero values. Returned strings
// share the record's memory.
type reader struct {
	rest []byte
	bad  bool
}

// response parses the rest of the record as a Response.
func (r *reader) response() (*Response, error) {
	out, err := r.head()
	if err != nil {
		return nil, err
	}

	coding, size := r.byte(), r.uvarint()
	body := r.rest
	switch {
	case r.bad || size > MaxBody:
		return nil, errLengths
	case coding == bodyPlain && uint64(len(body)) == size:
		out.Body = Body{plain: body, size: len(body)}
	case (coding == bodyGzip || coding == bodyZstd) && size > 0 && len(body) > 0:
		out.Body = Body{frame: body, size: int(size), coding: coding}
	default:
		return nil, errBody
	}
	return out, nil
}

// head parses the fields before the body's coding. The caller checks r.bad.
func (r *reader) head() (*Response, error) {
	out := &Response{Status: int(r.varint()), RequestTime: r.time(), ResponseTime: r.time()}

	lines := r.count()
	tags := r.count()
	vary := r.count()
	if lines+tags+vary > len(r.rest) { // each takes at least one byte
		return nil, errLengths
	}

	list := make([]string, lines+tags+vary)
	if lines > 0 {
		out.Header = make(http.Header, lines)
	}

	first, name := 0, ""
	for i := range lines {
		next := r.name()
		if i > 0 && next != name {
			out.Header[name] = list[first:i:i]
			first = i
		}
		name, list[i] = next, r.value()
	}
	if lines > 0 {
		out.Header[name] = list[first:lines:lines]
	}

	for i := lines; i < len(list); i++ {
		list[i] = r.string()
	}
	if tags > 0 {
		out.Tags = list[lines : lines+tags : lines+tags]
	}
	if vary > 0 {
		out.Vary = list[lines+tags:]
	}
	return out, nil
}

func (r *reader) fail() { r.bad, r.rest = true, nil }

func (r *reader) uvarint() uint64 {
	if len(r.rest) > 0 && r.rest[0] < 0x80 { // fast path for one-byte values
		v := r.rest[0]
		r.rest = r.rest[1:]
		return uint64(v)
	}
	v, n := binary.Uvarint(r.rest)
	if n <= 0 {
		r.fail()
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

func (r *reader) varint() int64 {
	v, n := binary.Varint(r.rest)
	if n <= 0 {
		r.fail()
		return 0
	}
	r.rest = r.rest[n:]
	return v
}

// count reads a length or a number of fields, which cannot exceed the remaining bytes.
func (r *reader) count() int {
	v := r.uvarint()
	if v > uint64(len(r.rest)) {
		r.fail()
		return 0
	}
	return int(v)
}

func (r *reader) byte() byte {
	if len(r.rest) == 0 {
		r.fail()
		return 0
	}
	b := r.rest[0]
	r.rest = r.rest[1:]
	return b
}

func (r *reader) string() string {
	n := r.count()
	s := nocopy.String(r.rest[:n])
	r.rest = r.rest[n:]
	return s
}

func (r *reader) name() string {
	index := r.uvarint()
	switch {
	case index == 0:
		return r.string()
	case index > uint64(len(fieldNames)):
		r.fail()
		return ""
	}
	return fieldNames[index-1]
}

func (r *reader) value() string {
	v := r.uvarint()
	switch n := v >> 1; {
	case v&1 == 1 && n < uint64(len(fieldValues)):
		return fieldValues[n]
	case v&1 == 0 && n <= uint64(len(r.rest)):
		s := nocopy.String(r.rest[:n])
		r.rest = r.rest[n:]
		return s
	}
	r.fail()
	return ""
}

func (r *reader) time() time.Time {
	sec, nsec := r.varint(), r.uvarint()
	if nsec >= 1e9 {
		r.fail()
		return time.Time{}
	}
	return time.Unix(sec, int64(nsec)).UTC()
}
