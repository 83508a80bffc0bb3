package fastpath

import "sync/atomic"

// phase is the state of a connection as seen by Close and drain, which run concurrently with Read.
//
//	inHTTP → waiting ⇄ responding → inHTTP
//	                   ↓ Close
//	                   lastResponse → inHTTP, where Read returns EOF
//
// From inHTTP and waiting, Close moves directly to closed.
type phase struct{ v atomic.Uint32 }

const (
	inHTTP uint32 = iota
	waiting
	responding
	lastResponse
	closed
	handedOver // final; the server uses the *tls.Conn directly
)

func (p *phase) is(v uint32) bool          { return p.v.Load() == v }
func (p *phase) move(from, to uint32) bool { return p.v.CompareAndSwap(from, to) }

// inFastPath reports whether the fast path controls the connection.
func (p *phase) inFastPath() bool {
	v := p.v.Load()
	return v != inHTTP && v != closed && v != handedOver
}

// close records a call of Close and reports whether the socket can be closed immediately.
func (p *phase) close() bool {
	for {
		switch v := p.v.Load(); v {
		case responding:
			if p.move(responding, lastResponse) {
				return false
			}
		case lastResponse, handedOver:
			return false
		default:
			if p.move(v, closed) {
				return true
			}
		}
	}
}

// leave returns the connection to net/http and reports whether it is still usable.
func (p *phase) leave() bool {
	for {
		v := p.v.Load()
		if v == closed {
			return false
		}
		if p.move(v, inHTTP) {
			return v != lastResponse
		}
	}
}
