package filesite

import (
	"context"
	"errors"
	"io"
	"time"
)

// A site finishes a response for a file that it replaces, but gives later ranges of the new version. So a split
// download keeps its first response open and unread, as a reserve, and finishes from it if the ranges fail.
//
// The reserve must first pass over the bytes that the ranges have brought. That can take minutes, and other nodes,
// proxies and clients give up a silent response. So the download holds some bytes back, and sends one each second.
//
// The reserve is gone once the site has closed it, as nginx does after a minute, or a request has needed its place.

const (
	// heldBytes last for over an hour.
	heldBytes  = 4 << 10
	signOfLife = time.Second
)

// errCatchingUp ends a read that has passed over bytes for signOfLife. The next read goes on.
var errCatchingUp = errors.New("filesite: the reserve has yet to reach the reader's position")

// openEnded is a response that has all the rest of a download.
//
//	state     its place  comes about when
//	in use    is taken   it begins, or the download returns to it
//	reserve   is lent    the ranges take over
//	ended     is free    it fails, its place is needed, or the download ends
type openEnded struct {
	body  io.ReadCloser
	place *place
	ctx   context.Context // of the download

	position  int64  // in the file, of the body's next byte
	wanted    int64  // the bytes before this position are passed over
	release   func() // frees its share of the download's connections
	hasFailed bool
	isReserve bool
}

func (o *openEnded) Read(p []byte) (int, error) {
	for began := time.Now(); o.position < o.wanted; {
		if time.Since(began) >= signOfLife {
			return 0, errCatchingUp
		}

		_, err := o.read(p[:min(int64(len(p)), o.wanted-o.position)])
		if err != nil {
			return 0, err
		}
	}
	return o.read(p)
}

func (o *openEnded) read(p []byte) (int, error) {
	n, err := o.body.Read(p)
	o.position += int64(n)
	o.hasFailed = err != nil
	return n, err
}

// Close keeps the response as the reserve, if it can still be of use.
func (o *openEnded) Close() error {
	defer o.release()

	if o.hasFailed || o.ctx.Err() != nil {
		return o.body.Close()
	}

	o.isReserve = true
	o.place.lend()
	return nil
}

// returnAt puts the reserve in use again, from a position on. It reports false if there is none.
func (o *openEnded) returnAt(position int64) bool {
	if !o.isReserve {
		return false
	}

	o.isReserve = false
	o.wanted = position
	return o.place.reclaim()
}

// dropReserve ends the response if it is the reserve.
func (o *openEnded) dropReserve() {
	if o.isReserve {
		o.isReserve = false
		o.place.interrupt()
	}
}

// needsHeldBytes reports whether the response is the reserve, or is still catching up.
func (o *openEnded) needsHeldBytes() bool {
	return o.isReserve || (o.position < o.wanted && !o.hasFailed)
}
