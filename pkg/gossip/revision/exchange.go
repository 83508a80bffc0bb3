package revision

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

const (
	// catchUpEvery is the interval for comparing digests and for saving again after a failure.
	catchUpEvery = time.Second
	// The timeout of a fetch doubles after each failure. It starts short, because a node that does not know this one yet
	// cannot reply.
	firstTimeout   = 1500 * time.Millisecond
	longestTimeout = 12 * time.Second
	// fruitlessFor is the pause after an exchange that brought nothing new, as with a node that is behind.
	fruitlessFor = time.Minute
	// replyBudget is the size above which a reply takes no further record.
	replyBudget = 1 << 20
)

// Network connects a Store to the other nodes.
type Network interface {
	// Peers lists all other nodes, including unreachable ones.
	Peers() []rollout.Peer
	// Digests returns the result of [Store.Digest] on the other reachable nodes, by name.
	Digests() map[string]string
	// Unlisted tells why Peers may lack nodes. It is usually empty. It may wait briefly to learn of them.
	Unlisted() string
	// Exchange returns the result of [Store.Respond] on another node.
	Exchange(ctx context.Context, node string, request []byte) ([]byte, error)
}

// A request either delivers Records and asks for the state of Confirm, or asks for the records that Have lacks.
// Deliveries and replies carry the sender's handover, which the records may need.
type request struct {
	Handover *Signed  `json:"handover,omitempty"`
	Records  []Signed `json:"records,omitempty"`
	Confirm  ID       `json:"confirm,omitempty"`
	Have     []ID     `json:"have,omitempty"`
}

type reply struct {
	Handover *Signed       `json:"handover,omitempty"`
	Records  []Signed      `json:"records,omitempty"`
	State    rollout.State `json:"state,omitempty"`
	Detail   string        `json:"detail,omitempty"`
}

// Digest summarizes the node's records. It is empty if the node has no key, and so takes no part.
func (st *Store) Digest() string {
	v := st.view.Load()
	if len(v.trust.Keys) == 0 {
		return ""
	}
	return v.digest
}

// Respond handles another node's request.
func (st *Store) Respond(node string, body []byte) []byte {
	var in request
	var out reply

	err := json.Unmarshal(body, &in)
	switch {
	case err != nil:
		out = reply{State: Refused, Detail: "the request is damaged"}
	case in.Confirm != "":
		out = st.receive(node, in)
	default:
		out.Handover, out.Records = st.view.Load().handover.signed, st.missingFrom(in.Have)
	}

	text, _ := json.Marshal(out) // has only strings and bytes
	return text
}

func (st *Store) receive(node string, in request) reply {
	st.mu.Lock()
	defer st.mu.Unlock()

	if err := st.config.Frozen(); err != nil {
		return reply{State: rollout.Unconfirmed, Detail: "the node is restarting, and catches up afterwards"}
	}

	keysErr := st.addHandover(in.Handover)
	err := st.add(in.Records)
	if in.Confirm.isHandover() {
		err = keysErr
	}

	if err != nil {
		st.config.Logger.Warn("refused a revision", "from", node, "error", err)
		return reply{State: Refused, Detail: oneLine(err)}
	}
	return st.confirm(in.Confirm)
}

func (st *Store) missingFrom(have []ID) (list []Signed) {
	size := 0
	for _, record := range st.view.Load().history.records() {
		if size < replyBudget && !slices.Contains(have, record.ID) {
			list = append(list, record.Signed)
			size += len(record.Signed.Content)
		}
	}
	return list
}

func (st *Store) exchange(ctx context.Context, node string, out request) (in reply, err error) {
	body, err := json.Marshal(out)
	if err != nil {
		return in, err
	}

	body, err = st.config.Network.Exchange(ctx, node, body)
	if err != nil {
		return in, err
	}

	if err := json.Unmarshal(body, &in); err != nil {
		return in, fmt.Errorf("the reply is damaged: %w", err)
	}
	return in, nil
}

// Notice makes Run compare the digests now. It does not block.
func (st *Store) Notice() {
	select {
	case st.notice <- struct{}{}:
	default:
	}
}

// Run fetches the records that this node has missed, until ctx ends. It returns nil.
func (st *Store) Run(ctx context.Context) error {
	tick := time.NewTicker(catchUpEvery)
	defer tick.Stop()

	c := catchUp{store: st, timeout: firstTimeout}
	for {
		if st.config.Network != nil {
			c.round(ctx)
		}

		select {
		case <-ctx.Done():
			return nil
		case <-st.notice:
		case <-tick.C:
			if st.unsaved.Load() != nil {
				st.saveCurrent()
			}
		}
	}
}

// catchUp remembers which digests are not worth an exchange.
type catchUp struct {
	store   *Store
	view    *view // a new view makes all digests worth trying
	timeout time.Duration

	mu        sync.Mutex // guards fruitless
	fruitless map[string]time.Time
}

// round asks one node for each digest that differs from this node's.
func (c *catchUp) round(ctx context.Context) {
	v := c.store.view.Load()
	if len(v.trust.Keys) == 0 {
		return
	}
	if v != c.view {
		c.view, c.fruitless = v, map[string]time.Time{}
	}

	holders := map[string][]string{}
	for node, digest := range c.store.config.Network.Digests() {
		if digest != "" && digest != v.digest && time.Since(c.fruitless[digest]) > fruitlessFor {
			holders[digest] = append(holders[digest], node)
		}
	}

	var exchanges sync.WaitGroup
	var timedOut atomic.Bool
	for digest, nodes := range holders {
		exchanges.Go(func() {
			err := c.fetch(ctx, nodes[rand.N(len(nodes))])
			if errors.Is(err, context.DeadlineExceeded) {
				timedOut.Store(true)
			}
			if err != nil {
				return // the next round may choose another node
			}

			c.mu.Lock()
			defer c.mu.Unlock()
			c.fruitless[digest] = time.Now()
		})
	}
	exchanges.Wait()

	if timedOut.Load() {
		c.timeout = min(2*c.timeout, longestTimeout)
	} else {
		c.timeout = firstTimeout
	}
}

func (c *catchUp) fetch(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()

	r := c.store
	in, err := r.exchange(ctx, node, request{Have: c.view.history.ids()})
	if err != nil {
		r.config.Logger.Debug("cannot fetch revisions", "from", node, "error", err)
		return err
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if err := r.addHandover(in.Handover); err != nil {
		r.config.Logger.Warn("refused a change of the operator's keys", "from", node, "error", err)
	}
	if err := r.add(in.Records); err != nil {
		r.config.Logger.Warn("refused a revision", "from", node, "error", err)
	}
	return nil
}
