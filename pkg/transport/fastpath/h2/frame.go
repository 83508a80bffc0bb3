package h2

import (
	"encoding/binary"

	"golang.org/x/net/http2"
)

// Sizes from RFC 9113.
const (
	headerLen        = 9
	wordFrameLen     = headerLen + 4 // RST_STREAM, WINDOW_UPDATE, and GOAWAY up to its last stream ID
	priorityLen      = 5
	settingLen       = 6
	minFrameSize     = 16 << 10 // every client accepts this payload length
	initialWindow    = 65535
	maxWindow        = 1<<31 - 1
	initialTableSize = 4096
)

const (
	endStream  = http2.FlagHeadersEndStream
	endHeaders = http2.FlagHeadersEndHeaders
)

// frame is a frame header.
type frame struct {
	length int
	kind   http2.FrameType
	flags  http2.Flags
	stream uint32
}

func parseFrame(b []byte) frame {
	return frame{int(binary.BigEndian.Uint32(b) >> 8), http2.FrameType(b[3]), http2.Flags(b[4]), uint31(b[5:])}
}

func (f frame) appendTo(b []byte) []byte {
	b = append(b, byte(f.length>>16), byte(f.length>>8), byte(f.length), byte(f.kind), byte(f.flags))
	return binary.BigEndian.AppendUint32(b, f.stream)
}

// finish writes f over the start of b. The rest of b is the payload.
func (f frame) finish(b []byte) {
	f.length = len(b) - headerLen
	f.appendTo(b[:0])
}

// hasFields reports whether f carries a part of a field block.
func (f frame) hasFields() bool {
	return f.kind == http2.FrameHeaders || f.kind == http2.FrameContinuation || f.kind == http2.FramePushPromise
}

// continued reports whether the next frame must be a CONTINUATION.
func (f frame) continued() bool { return f.hasFields() && !f.flags.Has(endHeaders) }

// split returns the priority and the field block fragment of a HEADERS frame. ok is false if the payload is too short.
func (f frame) split(payload []byte) (priority, fragment []byte, ok bool) {
	if f.flags.Has(http2.FlagHeadersPadded) {
		if len(payload) == 0 || int(payload[0]) >= len(payload) {
			return nil, nil, false
		}
		payload = payload[1 : len(payload)-int(payload[0])]
	}
	if !f.flags.Has(http2.FlagHeadersPriority) {
		return nil, payload, true
	}
	if len(payload) < priorityLen {
		return nil, nil, false
	}
	return payload[:priorityLen], payload[priorityLen:], true
}

func uint31(b []byte) uint32 { return binary.BigEndian.Uint32(b) &^ (1 << 31) }

func appendReset(b []byte, stream uint32, code http2.ErrCode) []byte {
	return binary.BigEndian.AppendUint32(frame{4, http2.FrameRSTStream, 0, stream}.appendTo(b), uint32(code))
}

func appendWindowUpdate(b []byte, increment int64) []byte {
	return binary.BigEndian.AppendUint32(frame{4, http2.FrameWindowUpdate, 0, 0}.appendTo(b), uint32(increment))
}

// appendInteger appends an HPACK integer (RFC 7541 §5.1). The bits before its prefix are zero.
func appendInteger(b []byte, prefixBits, n int) []byte {
	limit := 1<<prefixBits - 1
	if n < limit {
		return append(b, byte(n))
	}
	return binary.AppendUvarint(append(b, byte(limit)), uint64(n-limit))
}

// appendString appends an HPACK string without Huffman coding (RFC 7541 §5.2).
func appendString[T string | []byte](b []byte, s T) []byte {
	return append(appendInteger(b, 7, len(s)), s...)
}
