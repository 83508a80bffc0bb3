package memory

import (
	"encoding/binary"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/nocopy"
)

// maxDecoded limits the key, record and uncompressed body of one decodedRecord together. All slots hold about 4 MiB at
// most.
const maxDecoded = 16 << 10

// decodedRecords holds popular records in decoded form, so that they are parsed and decompressed once. A slot is
// valid only for the record that it was decoded from. Writes and deletions therefore need not update it.
type decodedRecords [256]decodedSlot

type decodedSlot struct {
	last atomic.Uint64 // part of the key of the last read
	held atomic.Pointer[decodedRecord]
}

type decodedRecord struct {
	content  string
	response *store.Response
}

// response decodes a record's content. It keeps the result if the slot's previous read had the same key. A scan of
// many keys therefore displaces nothing.
func (d *decodedRecords) response(
	digest store.Key, key string, content []byte, clockSet time.Duration,
) (*store.Response, error) {
	slot, mark := &d[digest[0]], binary.LittleEndian.Uint64(digest[1:])
	repeated := slot.last.Load() == mark
	if !repeated {
		slot.last.Store(mark)
	}
	if h := slot.held.Load(); h != nil && h.response.Key == key && h.response.ClockSet == clockSet &&
		h.content == nocopy.String(content) {
		return h.response, nil
	}
	r, err := store.DecodeContent(content)
	if err != nil {
		return nil, err
	}
	r.Key, r.ClockSet = key, clockSet
	if repeated && len(key)+len(content)+r.Body.Len() <= maxDecoded {
		r.Body = r.Body.KeepingContent()
		slot.held.Store(&decodedRecord{nocopy.String(content), r})
	}
	return r, nil
}
