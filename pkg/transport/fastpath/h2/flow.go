package h2

import (
	"encoding/binary"
	"time"

	"golang.org/x/net/http2"
)

// The server's share of the send window is half of it, within these bounds.
const (
	minShare = 32 << 10
	maxShare = 8 << 20
)

// window is the connection's send window, divided between the server and the layer.
type window struct{ granted, kept int64 }

// due returns the portion that the server should get now. If the server has nothing and the layer has something, the
// portion is positive.
func (w window) due() int64 {
	total := w.granted + w.kept
	share := min(total, max(minShare, total/2), maxShare)
	if w.granted > share/2 {
		return 0
	}
	return share - w.granted
}

// widen applies a WINDOW_UPDATE. It returns false if the window overflows.
func (o *output) widen(increment int64) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.window.granted+o.window.kept+increment > maxWindow {
		return false
	}
	o.window.kept += increment
	return true
}

// grant moves the portion that is due to the server's share and returns it.
func (o *output) grant() int64 {
	o.mu.Lock()
	defer o.mu.Unlock()
	n := o.window.due()
	o.window.granted += n
	o.window.kept -= n
	return n
}

// spend counts a DATA frame of the server. If a portion becomes due, it interrupts Read, because the client has no
// reason to send anything. The caller must hold o.mu.
func (o *output) spend(length int) {
	o.window.granted -= int64(length)
	if o.window.due() > 0 {
		o.interrupted = true
		o.conn.SetReadDeadline(time.Unix(1, 0))
	}
}

// endInterrupt reports whether spend caused a read timeout. If so, it removes the deadline.
func (o *output) endInterrupt() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.interrupted {
		return false
	}
	o.interrupted = false
	return o.conn.SetReadDeadline(time.Time{}) == nil
}

// settings holds the client's settings that restrict hits.
type settings struct {
	// acknowledged is closed when the server acknowledges the last SETTINGS frame. It is nil if none is pending.
	acknowledged chan struct{}

	window     uint32 // for a new stream; the lowest value that the client may be applying
	nextWindow uint32 // the latest value
	// tableShrunk means that the next field block must begin with a table size update (RFC 7541 §4.2). The server owns
	// the table, so it must send that block.
	tableShrunk bool
}

// changeSettings applies the payload of a SETTINGS frame. tableSize is the limit of the server's encoder.
func (o *output) changeSettings(payload []byte, tableSize uint32) {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := &o.settings
	s.acknowledged = make(chan struct{})
	for ; len(payload) >= settingLen; payload = payload[settingLen:] {
		switch value := binary.BigEndian.Uint32(payload[2:]); http2.SettingID(binary.BigEndian.Uint16(payload)) {
		case http2.SettingInitialWindowSize:
			s.window, s.nextWindow = min(s.window, value), value
		case http2.SettingHeaderTableSize:
			s.tableShrunk = s.tableShrunk || value < tableSize
		}
	}
}

// observe follows a frame of the server.
func (s *settings) observe(f frame) {
	switch {
	case f.kind == http2.FrameSettings && f.flags.Has(http2.FlagSettingsAck):
		if s.acknowledged != nil {
			close(s.acknowledged)
		}
		s.acknowledged, s.window = nil, s.nextWindow
	case f.kind == http2.FrameHeaders && s.acknowledged == nil:
		s.tableShrunk = false
	}
}
