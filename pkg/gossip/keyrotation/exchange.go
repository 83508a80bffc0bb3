package keyrotation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/wake"
)

// Topic is the gossip topic of the exchanges. Gossip encrypts them.
const Topic = "gossip-keys"

// Refused is the state of a node that responds, but cannot take a step.
const Refused rollout.State = "refused"

const (
	tryTimeout = 3 * time.Second // a node ignores a request until it knows the sender
	retryPause = 200 * time.Millisecond
)

// MemberTimeout limits the wait for one member. It outlasts a handover. Only tests change it.
var MemberTimeout = 6 * time.Second

// request asks a node to take a step. Without one, it asks only for the node's keys.
type request struct {
	Step Step `json:"step,omitempty"`
	Key  key  `json:"key,omitzero"`
}

type reply struct {
	Keys      ring           `json:"keys,omitempty"`
	Members   []rollout.Peer `json:"members,omitempty"` // the asking node may not know them all
	Joining   []string       `json:"joining,omitempty"`
	Refusal   string         `json:"refusal,omitempty"`
	Temporary bool           `json:"busy,omitempty"` // the refusal ends by itself
}

// Respond handles the request of another node.
func (n *Network) Respond(data []byte) []byte {
	out := reply{Refusal: "the node cannot read the request"}

	var in request
	if json.Unmarshal(data, &in) == nil {
		out = n.respond(in)
	}

	data, _ = json.Marshal(out) // these types cannot fail
	return data
}

func (n *Network) respond(in request) reply {
	if err := n.HandingOver(); err != nil {
		return reply{Refusal: err.Error(), Temporary: true}
	}

	keys, err := n.Store.take(in.Step, in.Key)
	if err != nil {
		return reply{Refusal: err.Error()}
	}

	if err := n.HandingOver(); err != nil { // a new process may have read the keys before they were saved
		return reply{Refusal: err.Error(), Temporary: true}
	}
	return reply{Keys: keys, Members: n.Peers(), Joining: n.Joining()}
}

// An outcome is a member's reply, with its line in the receipt.
type outcome struct {
	rollout.NodeResult
	reply
}

func (o outcome) confirmed() bool { return o.State == rollout.Confirmed }

func unconfirmed(p rollout.Peer, detail string) outcome {
	return outcome{Node: printable(p.Node), Region: printable(p.Region),
		State: rollout.Unconfirmed, Detail: detail}
}

// ask sends a request to a member, and repeats it while the member is handing over or silent.
func (n *Network) ask(ctx context.Context, p rollout.Peer, out request) outcome {
	o := unconfirmed(p, p.Absence)
	if p.Absence != "" {
		return o
	}

	ctx, cancel := context.WithTimeout(ctx, MemberTimeout)
	defer cancel()
	began := time.Now()

	var err error
	for {
		o.reply, err = n.exchange(ctx, p.Node, out)
		if (err == nil && !o.Temporary) || !wake.After(ctx, retryPause) {
			break
		}
	}
	o.Milliseconds = float64(time.Since(began).Microseconds()) / 1000

	absence := n.absenceOf(p.Node) // the member may have been declared dead meanwhile
	switch {
	case err != nil && absence != "":
		o.Detail = absence
	case errors.Is(err, context.DeadlineExceeded):
		o.Detail = "no response in time"
	case err != nil:
		o.Detail = printable(err.Error())
	case o.Refusal != "":
		o.State, o.Detail = Refused, printable(o.Refusal)
	default:
		o.State = rollout.Confirmed
	}
	return o
}

// absenceOf tells why a member is away, or returns "".
func (n *Network) absenceOf(node string) string {
	for _, p := range n.Peers() {
		if p.Node == node {
			return p.Absence
		}
	}
	return ""
}

func (n *Network) exchange(ctx context.Context, node string, out request) (reply, error) {
	if node == n.Self.Node {
		return n.respond(out), nil
	}

	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()

	data, _ := json.Marshal(out) // these types cannot fail
	data, err := n.Exchange(ctx, node, Topic, data)
	if err != nil {
		return reply{}, err
	}

	var in reply
	if json.Unmarshal(data, &in) != nil || (in.Refusal == "" && !in.Keys.valid()) { // the error could quote a key
		return reply{}, errors.New("the node's response is malformed")
	}
	return in, nil
}

// printable makes the text of another node safe for a terminal.
func printable(text string) string {
	return fmt.Sprintf("%.500s", strings.Join(strings.FieldsFunc(text, unicode.IsControl), " "))
}
