package queue

import (
	"errors"
	"slices"
)

// ErrAbandoned ends a request for which no client waits.
var ErrAbandoned = errors.New("no client waits for the response")

// Interest tells whether a client waits for a request. It lasts through all turns of that request. The zero value means
// that one does. The Queue's lock guards it.
type Interest struct {
	abandoned  bool
	leaveQueue func() // nil unless the request waits for a turn
}

func (i *Interest) isAbandoned() bool { return i != nil && i.abandoned }

// Abandon records that a request has lost its last client. It gets no further turn. A turn that it holds goes on,
// unless too many others do.
func (q *Queue[T]) Abandon(i *Interest) {
	q.mu.Lock()
	defer q.mu.Unlock()

	i.abandoned = true
	if i.leaveQueue != nil {
		i.leaveQueue()
		return
	}

	unattended := q.unattended()
	if len(unattended) <= q.unattendedPlaces() {
		return
	}

	cheapest := slices.MaxFunc(unattended, func(a, b *Turn[T]) int {
		switch {
		case a.background == b.background:
			return a.began.Compare(b.began) // the newest loses the least work
		case a.background:
			return 1
		}
		return -1
	})
	q.running[cheapest] = false
	cheapest.revoke(ErrAbandoned)
}

// Resume records that a client waits for an abandoned request again.
func (q *Queue[T]) Resume(i *Interest) {
	q.mu.Lock()
	defer q.mu.Unlock()

	i.abandoned = false
	q.dispatch()
}

// unattendedPlaces returns how many turns may go on without a client.
func (q *Queue[T]) unattendedPlaces() int { return max(1, q.places/4) }

// unattended returns the turns for which no client waits, and that are not revoked.
func (q *Queue[T]) unattended() (turns []*Turn[T]) {
	for turn, valid := range q.running {
		attended := slices.ContainsFunc(turn.interests, func(i *Interest) bool { return !i.isAbandoned() })
		if valid && !attended {
			turns = append(turns, turn)
		}
	}

	return turns
}
