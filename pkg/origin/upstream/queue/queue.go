// Package queue lets clients take turns at a server with rate limits.
//
// Each client has a line. Networks are served in rotation, and so are the lines of each. A request whose turn has come
// takes the other waiting requests of its group with it, from all lines. No request ever waits for a group to fill.
//
// One client may hold all but an eighth of the places (places.go). A turn goes on if its clients leave, but such turns
// get only a quarter of the places (unattended.go).
package queue

import (
	"container/list"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/origin/upstream/pace"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/words"
)

// smallBatch is the size up to which a group goes out whole. A larger one goes in parts, which the server can work
// on in parallel.
const smallBatch = 50

// Full is the error for a request whose turn would come after its deadline.
type Full struct{ RetryAfter time.Duration }

func (f *Full) Error() string {
	return fmt.Sprintf("the queue is full for another %s", words.Duration(f.RetryAfter))
}

// Request describes one wait in the queue.
type Request[T any] struct {
	Value T
	// Client holds the place. The zero Client is the program itself, which may hold all places.
	Client fairqueue.Client
	// Urgent requests get every second turn.
	Urgent bool
	// Background requests share one line, whatever their clients. No client needs their responses.
	Background bool
	// Interest may be nil if the request is never abandoned.
	Interest *Interest
	// Group, if not empty, is equal for requests that may share a turn. At most GroupLimit do so.
	Group      string
	GroupLimit int
	// Arrival orders a client's line, so that a repeated request keeps its place.
	Arrival  time.Time
	Deadline time.Time
}

// Turn allows one request to the server. Its holder must finish the permit and then call [Queue.Leave].
type Turn[T any] struct {
	Permit *pace.Permit
	// Values are those of the requests that share the turn. The holder's is the first.
	Values []T
	// Revoked ends if the holder must give up its request, because no client waits for it.
	Revoked context.Context

	revoke     context.CancelCauseFunc
	began      time.Time
	holder     fairqueue.Client
	interests  []*Interest // of the requests that share the turn and are not Background
	background bool        // all of them are
}

// Queue is safe for concurrent use.
type Queue[T any] struct {
	pacer  *pace.Pacer
	places int

	mu         sync.Mutex // guards the fields below, and the waiters
	lines      map[owner]*line
	networks   map[networkKey]*network
	rotation   list.List // of *network
	company    company
	urgent     line
	urgentLast bool                  // the last turn went to an urgent request
	groups     map[string]*list.List // of *waiter
	waiting    int
	running    map[*Turn[T]]bool         // false if the turn is revoked
	held       map[fairqueue.Client]int  // the number of running turns, by holder
	heldIn     map[fairqueue.Network]int // likewise, by the holder's network
	heaviest   fairqueue.Client          // the last one that has held its whole share
	usual      time.Duration             // moving average of the length of a turn
	timer      *time.Timer
}

// owner names a line.
type owner struct {
	client     fairqueue.Client
	background bool
}

func (r Request[T]) owner() owner {
	if r.Background {
		return owner{background: true}
	}

	return owner{client: r.Client}
}

type networkKey struct {
	network    fairqueue.Network
	background bool
}

func (o owner) network() networkKey { return networkKey{o.client.Network(), o.background} }

// network exists while one of its clients has a line.
type network struct {
	rotation list.List     // of *line
	place    *list.Element // in Queue.rotation
}

// turnsUpTo returns the number of turns that the lines need, counting at most limit for each.
func (n *network) turnsUpTo(limit int) (sum int) {
	for e := n.rotation.Front(); e != nil; e = e.Next() {
		sum += min(e.Value.(*line).turns, limit)
	}
	return sum
}

type line struct {
	waiters list.List // of *waiter, by arrival
	turns   int       // that they need
	network *network
	place   *list.Element // in network.rotation
}

type waiter[T any] struct {
	Request[T]
	line            *line // nil once it has left the queue
	inLine, inGroup *list.Element
	rides           bool // it is expected to share an earlier request's turn

	done chan struct{}
	turn *Turn[T]
	err  error
}

// New returns a Queue that lets at most places turns run at a time.
func New[T any](pacer *pace.Pacer, places int) *Queue[T] {
	return &Queue[T]{pacer: pacer, places: places, lines: map[owner]*line{}, groups: map[string]*list.List{},
		running: map[*Turn[T]]bool{}, held: map[fairqueue.Client]int{}, heldIn: map[fairqueue.Network]int{},
		networks: map[networkKey]*network{}}
}

// Wait waits for the request's turn. It returns nil, nil if the request shares another's turn. It returns a [*Full]
// error as soon as it is clear that the deadline cannot be met, and [ErrAbandoned] if the client has left.
func (q *Queue[T]) Wait(ctx context.Context, r Request[T]) (*Turn[T], error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}

	w := &waiter[T]{Request: r, done: make(chan struct{})}
	q.enter(w)

	timer := time.NewTimer(time.Until(r.Deadline))
	defer timer.Stop()

	select {
	case <-w.done:
	case <-timer.C:
		q.cancel(w, &Full{time.Second})
	case <-ctx.Done():
		q.cancel(w, context.Cause(ctx))
	}

	return w.turn, w.err
}

// Leave ends a turn.
func (q *Queue[T]) Leave(turn *Turn[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	now := time.Now()
	q.vacate(turn)
	turn.revoke(nil)
	q.usual += (now.Sub(turn.began) - q.usual) / 16

	hold, _ := q.pacer.Outlook(now)
	if hold > 0 {
		q.reject(&Full{hold}, func(w *waiter[T]) bool { return now.Add(hold).After(w.Deadline) })
	}
	q.dispatch()
}

// Reject fails all waiting requests that are not urgent.
func (q *Queue[T]) Reject(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.reject(err, func(w *waiter[T]) bool { return !w.Urgent })
}

// Waiting returns the number of requests in the queue.
func (q *Queue[T]) Waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()

	return q.waiting
}

// Running returns the number of turns that have not ended.
func (q *Queue[T]) Running() int {
	q.mu.Lock()
	defer q.mu.Unlock()

	return len(q.running)
}

func (q *Queue[T]) enter(w *waiter[T]) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.company.note(w.holder().Network())
	q.add(w)
	if w.Interest.isAbandoned() && !w.Background {
		q.finish(w, ErrAbandoned)
		return
	}

	q.dispatch()
	if w.line == nil {
		return
	}

	now := time.Now()
	hold, interval := q.pacer.Outlook(now)
	switch {
	case q.holdsShare(w.holder()):
		interval = max(interval, q.usual/time.Duration(q.share()))
	case len(q.running) >= q.places:
		interval = max(interval, q.usual/time.Duration(q.places))
	}

	wait := hold + time.Duration(q.turnsBefore(w))*interval
	excess := now.Add(wait).Sub(w.Deadline)
	if excess > 0 {
		q.finish(w, &Full{max(hold, excess, (wait-hold)/4)})
	}
}

// turnsBefore estimates how many turns go to others before a new waiter's.
func (q *Queue[T]) turnsBefore(w *waiter[T]) (n int) {
	last := w.inLine.Next() == nil
	if w.rides || w.Urgent || !last {
		return 0
	}

	rounds := w.line.network.turnsUpTo(w.line.turns)
	for _, other := range q.networks {
		n += min(other.turnsUpTo(rounds), rounds)
	}
	return n
}

func (q *Queue[T]) cancel(w *waiter[T], err error) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if w.line != nil {
		q.finish(w, err)
	}
}

func (q *Queue[T]) reject(err error, selects func(*waiter[T]) bool) {
	lines := slices.AppendSeq([]*line{&q.urgent}, maps.Values(q.lines))

	for _, l := range lines {
		for e := l.waiters.Front(); e != nil; {
			w := e.Value.(*waiter[T])
			e = e.Next()
			if selects(w) {
				q.finish(w, err)
			}
		}
	}
}

// dispatch hands out the turns that are due, and sets the timer for the next one.
func (q *Queue[T]) dispatch() {
	for next := q.next(); next != nil; next = q.next() {
		now := time.Now()
		permit, wait := q.pacer.Take(now)
		if permit == nil {
			q.dispatchAfter(wait)
			return
		}

		q.urgentLast = next.Urgent
		if !next.Urgent {
			q.rotation.MoveToBack(next.line.network.place)
			next.line.network.rotation.MoveToBack(next.line.place)
		}
		q.grant(next, &Turn[T]{Permit: permit, began: now})
	}
}

func (q *Queue[T]) dispatchAfter(wait time.Duration) {
	if q.timer != nil {
		q.timer.Reset(wait)
		return
	}

	q.timer = time.AfterFunc(wait, func() {
		q.mu.Lock()
		defer q.mu.Unlock()

		q.dispatch()
	})
}

// grant gives a turn to w, and lets the oldest requests of its group share it.
func (q *Queue[T]) grant(w *waiter[T], turn *Turn[T]) {
	group := q.groups[w.Group]
	turn.Revoked, turn.revoke = context.WithCancelCause(context.Background())
	turn.background = true
	turn.add(w)
	q.occupy(turn, w.holder())
	q.remove(w)

	if group != nil {
		size := min(w.GroupLimit, max(smallBatch, group.Len()/2))
		for group.Len() > 0 && len(turn.Values) < size {
			other := group.Front().Value.(*waiter[T])
			turn.add(other)
			q.finish(other, nil)
		}
	}

	w.turn = turn
	close(w.done)
}

func (t *Turn[T]) add(w *waiter[T]) {
	t.Values = append(t.Values, w.Value)
	if !w.Background {
		t.interests, t.background = append(t.interests, w.Interest), false
	}
}

func (q *Queue[T]) finish(w *waiter[T], err error) {
	q.remove(w)
	w.err = err
	close(w.done)
}

func (q *Queue[T]) add(w *waiter[T]) {
	q.waiting++
	w.line = q.lineOf(w)
	if w.Interest != nil && !w.Background {
		w.Interest.leaveQueue = func() { q.finish(w, ErrAbandoned) }
	}

	before := w.line.waiters.Back()
	for before != nil && before.Value.(*waiter[T]).Arrival.After(w.Arrival) {
		before = before.Prev()
	}
	if before == nil {
		w.inLine = w.line.waiters.PushFront(w)
	} else {
		w.inLine = w.line.waiters.InsertAfter(w, before)
	}

	if w.Group != "" {
		if q.groups[w.Group] == nil {
			q.groups[w.Group] = list.New()
		}
		group := q.groups[w.Group]
		w.rides = group.Len()%w.GroupLimit != 0
		w.inGroup = group.PushBack(w)
	}

	if !w.rides {
		w.line.turns++
	}
}

func (q *Queue[T]) lineOf(w *waiter[T]) *line {
	if w.Urgent {
		return &q.urgent
	}

	n := q.networks[w.owner().network()]
	if n == nil {
		n = &network{}
		n.place = q.rotation.PushBack(n)
		q.networks[w.owner().network()] = n
	}

	l := q.lines[w.owner()]
	if l == nil {
		l = &line{network: n}
		l.place = n.rotation.PushBack(l)
		q.lines[w.owner()] = l
	}

	return l
}

func (q *Queue[T]) remove(w *waiter[T]) {
	l := w.line
	w.line = nil
	q.waiting--
	if w.Interest != nil {
		w.Interest.leaveQueue = nil
	}

	l.waiters.Remove(w.inLine)
	if !w.rides {
		l.turns--
	}
	if l.waiters.Len() == 0 && !w.Urgent {
		l.network.rotation.Remove(l.place)
		delete(q.lines, w.owner())

		if l.network.rotation.Len() == 0 {
			q.rotation.Remove(l.network.place)
			delete(q.networks, w.owner().network())
		}
	}

	if w.Group != "" {
		group := q.groups[w.Group]
		group.Remove(w.inGroup)
		if group.Len() == 0 {
			delete(q.groups, w.Group)
		}
	}
}
