package h2

import (
	"encoding/binary"
	"slices"

	"golang.org/x/net/http2"
)

// maxSettings is the server's limit of settings in one frame.
const maxSettings = 100

// applySettings processes a SETTINGS frame. It returns false if the server must receive the frame unchanged.
func (c *conn) applySettings(f frame, payload []byte) bool {
	c.awaitAcknowledgement()
	c.started = true
	c.out.changeSettings(payload, c.layer.responseTable)

	merged, ok := mergeSettings(payload)
	if !ok {
		return false
	}
	f.length = len(merged)
	c.forward.Write(append(f.appendTo(nil), merged...))
	return true
}

// awaitAcknowledgement waits until the server has acknowledged the last SETTINGS frame or closed the connection. The
// server would otherwise send one acknowledgement for several frames, and each needs its own (RFC 9113 §6.5.3).
func (c *conn) awaitAcknowledgement() {
	c.out.mu.Lock()
	acknowledged := c.out.settings.acknowledged
	c.out.mu.Unlock()
	if acknowledged == nil {
		return
	}

	select {
	case <-acknowledged:
	case <-c.closed:
	}
}

// mergeSettings returns a payload that has each setting once, because the server rejects repetitions. It returns false
// if nothing is repeated or the payload is invalid.
//
// The last value applies (RFC 9113 §6.5.3). For the table size it is the lowest one: the client expects the table to
// shrink to that (RFC 7541 §4.2), and it need not grow again.
func mergeSettings(payload []byte) (merged []byte, ok bool) {
	if len(payload)%settingLen != 0 || len(payload) > maxSettings*settingLen {
		return nil, false
	}

	var list []http2.Setting
	for b := range slices.Chunk(payload, settingLen) {
		s := http2.Setting{ID: http2.SettingID(binary.BigEndian.Uint16(b)), Val: binary.BigEndian.Uint32(b[2:])}
		earlier := slices.IndexFunc(list, func(other http2.Setting) bool { return other.ID == s.ID })
		switch {
		case s.Valid() != nil:
			return nil, false
		case earlier < 0:
			list = append(list, s)
		case s.ID == http2.SettingHeaderTableSize:
			list[earlier].Val = min(list[earlier].Val, s.Val)
		default:
			list[earlier] = s
		}
	}

	for _, s := range list {
		merged = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(merged, uint16(s.ID)), s.Val)
	}
	return merged, len(merged) < len(payload)
}
