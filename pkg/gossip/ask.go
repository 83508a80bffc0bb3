package gossip

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"sync"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
)

const (
	maxAnswer   = 64 << 10
	maxExchange = 4 << 20 // in each direction
	askWorkers  = 8       // concurrent sends
	askQueue    = 64      // queued sends
)

// ErrNoAnswer is returned by Ask when the node has no data for the topic.
var ErrNoAnswer = errors.New("gossip: the node has no data for the topic")

// ErrNotMember is returned by Ask and Exchange for a node that is unknown, dead or has left.
var ErrNotMember = errors.New("the node is not a member")

var errEnded = errors.New("gossip: stopped")

// ask is a request to one node. Its encoding is an 8-byte ID, then the sender's name and the topic, each prefixed with
// its length. The body of an exchange follows in the same way.
type ask struct {
	id           uint64
	asker, topic string
	body         string // empty, except in an exchange
}

// askReply is the response to an ask. Its encoding is the ID, a status byte and the text.
type askReply struct {
	id     uint64
	status byte
	text   []byte
}

const (
	replyOK       = 0
	replyEmpty    = 1
	replyTooLarge = 2
)

func (a ask) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{msgAsk}, a.id)
	for _, s := range []string{a.asker, a.topic} {
		b = binary.AppendUvarint(b, uint64(len(s)))
		b = append(b, s...)
	}

	if a.body != "" {
		b = append(binary.AppendUvarint(b, uint64(len(a.body))), a.body...)
	}
	return b
}

func decodeAsk(b []byte) (a ask, ok bool) {
	if len(b) < 9 || b[0] != msgAsk {
		return a, false
	}
	a.id = binary.BigEndian.Uint64(b[1:])
	b = b[9:]
	for _, to := range []*string{&a.asker, &a.topic} {
		var s []byte
		s, b, ok = statements.CutBytes(b)
		if !ok {
			return ask{}, false
		}
		*to = string(s)
	}
	if !statements.ValidNode(a.asker) || !statements.ValidTopic(a.topic) {
		return ask{}, false
	}

	body, _, _ := statements.CutBytes(b) // empty if there is none
	a.body = string(body)
	return a, len(body) <= maxExchange // trailing bytes are reserved for later versions
}

func (a askReply) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{msgAnswer}, a.id)
	b = append(b, a.status)
	return append(b, a.text...)
}

func decodeReply(b []byte) (a askReply, ok bool) {
	if len(b) < 10 || b[0] != msgAnswer || len(b)-10 > maxExchange {
		return a, false
	}
	a = askReply{binary.BigEndian.Uint64(b[1:]), b[9], b[10:]}
	return a, a.status <= replyTooLarge && (a.status == replyOK || len(a.text) == 0)
}

// asks sends and serves the direct requests between nodes.
type asks struct {
	self    string
	handler func(topic string) []byte
	respond func(node, topic string, request []byte) []byte
	members *members
	swim    *memberlist.Memberlist
	log     *slog.Logger

	jobs chan func() // run by work
	end  chan struct{}

	mu      sync.Mutex // guards waiting
	waiting map[uint64]chan askReply
}

// Ask returns the result of Config.Answer(topic) on another member, at most 64 KiB. It connects to that node directly,
// and Run must be running on both. If Answer returns nil, the error is ErrNoAnswer.
func (g *Gossip) Ask(ctx context.Context, node, topic string) ([]byte, error) {
	text, err := g.asks.ask(ctx, node, ask{topic: topic})
	if err != nil {
		return nil, fmt.Errorf("gossip: ask %s for %s: %w", node, topic, err)
	}
	return text, nil
}

// Exchange is like [Gossip.Ask], but sends a request and returns the result of Config.Respond. Each has at most 4 MiB,
// and the request must not be empty. If Respond returns nil, the error is ErrNoAnswer.
func (g *Gossip) Exchange(ctx context.Context, node, topic string, request []byte) ([]byte, error) {
	if len(request) == 0 || len(request) > maxExchange {
		return nil, fmt.Errorf("gossip: a request of %d bytes: send 1 to %d", len(request), maxExchange)
	}
	return g.asks.ask(ctx, node, ask{topic: topic, body: string(request)})
}

func (a *asks) ask(ctx context.Context, node string, q ask) ([]byte, error) {
	q.asker = a.self
	if !statements.ValidTopic(q.topic) {
		return nil, errors.New("invalid topic")
	}
	if node == a.self {
		return a.reply(q).read()
	}
	if _, ok := a.members.address(node); !ok {
		return nil, ErrNotMember
	}

	var id [8]byte
	rand.Read(id[:])
	q.id = binary.BigEndian.Uint64(id[:])

	got := make(chan askReply, 1)
	a.mu.Lock()
	a.waiting[q.id] = got
	a.mu.Unlock()
	defer func() {
		a.mu.Lock()
		delete(a.waiting, q.id)
		a.mu.Unlock()
	}()
	failed := make(chan error, 1)
	send := func() {
		if err := a.send(node, q.encode()); err != nil {
			failed <- err
		}
	}
	if q.body != "" {
		go send() // exchanges go to all nodes at once, and unreachable ones would hold all workers
	} else if err := a.enqueue(ctx, send); err != nil {
		return nil, err
	}

	select {
	case reply := <-got:
		return reply.read()
	case err := <-failed:
		return nil, err
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-a.end:
		return nil, errEnded
	}
}

func (a *asks) enqueue(ctx context.Context, job func()) error {
	select {
	case a.jobs <- job:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-a.end:
		return errEnded
	}
}

func (a askReply) read() ([]byte, error) {
	switch a.status {
	case replyEmpty:
		return nil, ErrNoAnswer
	case replyTooLarge:
		return nil, fmt.Errorf("the response has more than %d bytes, or %d in an exchange", maxAnswer, maxExchange)
	}
	return a.text, nil
}

func (a *asks) reply(q ask) askReply {
	var text []byte
	limit := maxAnswer
	if q.body == "" {
		text = a.handler(q.topic)
	} else {
		text, limit = a.respond(q.asker, q.topic, []byte(q.body)), maxExchange
	}

	switch {
	case text == nil:
		return askReply{status: replyEmpty}
	case len(text) > limit:
		return askReply{status: replyTooLarge}
	}
	return askReply{text: text}
}

// send delivers a message to a member over a new connection.
func (a *asks) send(node string, msg []byte) error {
	addr, ok := a.members.address(node)
	if !ok {
		return ErrNotMember
	}
	return a.sendTo(node, addr, msg)
}

// sendReply also reaches a node that is listed as dead or left. One that has just returned asks before all know that.
func (a *asks) sendReply(node string, msg []byte) error {
	for _, n := range a.members.sorted() {
		if n.Name == node {
			return a.sendTo(node, n.Addr, msg)
		}
	}
	return ErrNotMember
}

func (a *asks) sendTo(node string, addr netip.AddrPort, msg []byte) error {
	return a.swim.SendReliable(&memberlist.Node{Name: node, Addr: addr.Addr().AsSlice(), Port: addr.Port()}, msg)
}

// receive handles a request or a response. If the queue is full, it drops the request.
func (a *asks) receive(msg []byte) {
	if reply, ok := decodeReply(msg); ok {
		a.mu.Lock()
		defer a.mu.Unlock()
		if c := a.waiting[reply.id]; c != nil {
			delete(a.waiting, reply.id)
			c <- reply
		}
		return
	}
	q, ok := decodeAsk(msg)
	if !ok {
		return
	}
	select {
	case a.jobs <- func() {
		reply := a.reply(q)
		reply.id = q.id
		if err := a.sendReply(q.asker, reply.encode()); err != nil {
			a.log.Debug("gossip: cannot send a response", "node", q.asker, "topic", q.topic, "err", err)
		}
	}:
	default:
	}
}

// work runs queued sends until ctx ends.
func (a *asks) work(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case job := <-a.jobs:
			job()
		}
	}
}
