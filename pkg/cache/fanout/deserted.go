package fanout

import (
	"context"
	"io"
	"slices"
	"time"
)

// This file deals with a download whose clients have all left. They may have left because it hangs, and then a retry
// must not end up in it again.
//
//	the body is  if                                                      a new client
//	deserted     its clients have left, and no background refresh waits  joins it once the next byte has come
//	given up     it is deserted, and has got no byte for silenceLimit    needs another fetch

// silenceLimit is the pause after which a deserted body is given up.
const silenceLimit = 5 * time.Second

// GivenUp reports whether a deserted body has been silent for too long.
func (b *Body) GivenUp() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.isGivenUp()
}

// The caller holds b.mu for these three.

func (b *Body) isDeserted() bool {
	hasClient := slices.ContainsFunc(b.readers, func(r *Reader) bool { return !r.hesitates })
	return b.hadClient && !hasClient && !b.kept
}

func (b *Body) isGivenUp() bool { return b.state != io.EOF && b.isDeserted() && b.silenceLeft() <= 0 }

func (b *Body) silenceLeft() time.Duration { return silenceLimit - time.Since(b.grewAt) }

// Join is Open for a client that has not started the download, and can still turn to another. It waits until the
// download proves to be of use to a client that needs the content from offset on. If there is no reader, stalled says
// whether the source has failed to give that proof.
func (b *Body) Join(ctx context.Context, offset int64) (_ *Reader, stalled bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if b.stalled || b.isGivenUp() {
		return nil, true
	}

	const asLeader = false
	r := b.open(asLeader)
	if r == nil {
		return nil, false
	}

	// The download may be far from offset. Its very next byte then shows that it is alive.
	awaited := min(offset, b.progress())

	isAlive := r.hesitate(ctx) && r.awaitLife(ctx, awaited)
	if !isAlive {
		r.detach()
		return nil, true
	}
	return r, false
}

// hesitate makes a new reader a client, unless the body is given up meanwhile. Old bytes prove nothing about a deserted
// body. Nor does a reader that hesitates too, or two retries would vouch for each other. The caller holds body.mu.
func (r *Reader) hesitate(ctx context.Context) (isClient bool) {
	b, began := r.body, time.Now()
	r.hesitates = true

	// New bytes end the hesitation. A window may get none before this reader has moved on.
	for r.hesitates && b.state != io.EOF && b.currentPlace() != inWindow {
		if b.state != nil || b.stalled || b.isGivenUp() || ctx.Err() != nil {
			return false
		}

		wait := b.silenceLeft()
		if !b.isDeserted() {
			// A retry may arrive just before this node notices that its first try has left.
			isSilent := wait <= 0
			wait = lingerTime - time.Since(began)
			if !isSilent || wait <= 0 {
				break
			}
		}
		b.awaitChange(ctx, time.After(wait))
	}

	r.hesitates, b.hadClient = false, true
	return true
}

// SetRelayed says whether the source is another cache, which goes on with the download by itself. That cache takes this
// one for a client, and would let a retry through any other node join the hung download. So a relayed body is cut as
// soon as it is given up.
func (b *Body) SetRelayed(relayed bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.relayed = relayed
	b.watchSilence()
}

// watchSilence cuts a relayed body that is given up, or looks again when it may be. The caller holds b.mu.
func (b *Body) watchSilence() {
	if !b.relayed || b.state != nil || !b.isDeserted() {
		return
	}

	left := b.silenceLeft()
	switch {
	case left <= 0:
		b.cut = true
		b.updateTimeout()
	case b.silence != nil:
		b.silence.Reset(left)
	default:
		b.silence = time.AfterFunc(left, func() {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.watchSilence()
		})
	}
}
