package statements

import (
	"encoding/binary"
	"errors"
	"time"
)

// MessageType is the first byte of a broadcast. Records follow it.
const MessageType = 1

// stateVersion is the first byte of a push/pull state. Records follow it.
const stateVersion = 1

// Record flags. A record with an unknown flag is skipped.
const (
	recordGone  = 1 << 0
	recordTimed = 1 << 1 // the record has a remaining lifetime, in milliseconds
)

// minRecord is the minimum size of an encoded record.
const minRecord = 8

var (
	errTruncated = errors.New("statements: truncated message")
	errVersion   = errors.New("statements: unknown state version")
)

// A record is encoded as its length, a flags byte, the version, the remaining lifetime if recordTimed is set, topic,
// subject, writer and value. Topic, subject and writer are prefixed with their lengths. All numbers are uvarints.

// size returns an upper bound on the encoded size of rec.
func (rec *record) size() int {
	return len(rec.topic) + len(rec.subject) + len(rec.writer) + len(rec.value) + 24
}

func appendRecord(b []byte, rec *record) []byte {
	r := make([]byte, 1, rec.size())
	if rec.isTombstone {
		r[0] |= recordGone
	}
	if rec.left > 0 {
		r[0] |= recordTimed
	}
	r = binary.AppendUvarint(r, rec.version)
	if rec.left > 0 {
		r = binary.AppendUvarint(r, uint64(rec.left.Milliseconds()))
	}
	for _, text := range []string{rec.topic, rec.subject, rec.writer} {
		r = binary.AppendUvarint(r, uint64(len(text)))
		r = append(r, text...)
	}
	r = append(r, rec.value...)
	b = binary.AppendUvarint(b, uint64(len(r)))
	return append(b, r...)
}

// decodeRecords calls yield for each well-formed record in b. It returns an error if b ends inside a record.
func decodeRecords(b []byte, yield func(record)) error {
	for len(b) > 0 {
		var encoded []byte
		var ok bool
		encoded, b, ok = CutBytes(b)
		if !ok {
			return errTruncated
		}
		if rec, ok := decodeRecord(encoded); ok {
			yield(rec)
		}
	}
	return nil
}

func decodeRecord(b []byte) (s record, ok bool) {
	if len(b) == 0 || b[0]&^(recordGone|recordTimed) != 0 {
		return s, false
	}

	flags := b[0]
	s.isTombstone = flags&recordGone != 0
	s.version, b, ok = cutUvarint(b[1:])
	if !ok {
		return s, false
	}

	if flags&recordTimed != 0 {
		var ms uint64
		ms, b, ok = cutUvarint(b)
		if !ok || ms == 0 || ms > uint64(MaxTTL.Milliseconds()) {
			return s, false
		}
		s.left = time.Duration(ms) * time.Millisecond
	}

	for _, to := range []*string{&s.topic, &s.subject, &s.writer} {
		var text []byte
		text, b, ok = CutBytes(b)
		if !ok {
			return s, false
		}
		*to = string(text)
	}

	if len(b) > 0 {
		s.value = append([]byte(nil), b...) // the caller may reuse its buffer
	}
	return s, true
}

func cutUvarint(b []byte) (v uint64, rest []byte, ok bool) {
	v, n := binary.Uvarint(b)
	if n <= 0 {
		return 0, nil, false
	}
	return v, b[n:], true
}

// CutBytes splits b after its first field, which is prefixed with a uvarint length.
func CutBytes(b []byte) (part, rest []byte, ok bool) {
	n, b, ok := cutUvarint(b)
	if !ok || n > uint64(len(b)) {
		return nil, nil, false
	}
	return b[:n], b[n:], true
}
