package revision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"mirrornet/pkg/protocol/rollout"
)

// The states that a revision's receipt has besides those of a purge.
const (
	// Refused means that the node cannot verify or read the record, or could not start with it.
	Refused rollout.State = "refused"
	// Superseded means that the node has a revision that wins over it.
	Superseded rollout.State = "superseded"
)

// broadcast sends records to all nodes, and reports whether the one named id is in force there. They spread even if ctx
// ends. This node saves them meanwhile, so that its disk does not delay the other nodes' routing.
func (st *Store) broadcast(ctx context.Context, id ID, records []Signed) rollout.Receipt {
	var saving sync.WaitGroup
	saving.Go(st.saveCurrent)

	var peers []rollout.Peer
	var unlisted string
	if st.config.Network != nil {
		unlisted = st.config.Network.Unlisted()
		peers = st.config.Network.Peers()
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollout.ReceiptTimeout)
	defer cancel()

	out := request{Handover: st.view.Load().handover.signed, Records: records, Confirm: id}
	began := time.Now()
	results := make([]rollout.NodeResult, len(peers), len(peers)+1)

	var pushes sync.WaitGroup
	for i, peer := range peers {
		pushes.Go(func() {
			in := st.push(ctx, peer, out)
			results[i] = result(peer, in, time.Since(began))
		})
	}
	pushes.Wait()
	saving.Wait()

	results = append(results, result(st.config.Self, st.confirm(id), 0))
	slices.SortFunc(results, func(a, b rollout.NodeResult) int { return cmp.Compare(a.Node, b.Node) })

	receipt := rollout.Receipt{ID: string(id), Issuer: st.config.Self.Node, Nodes: results}
	receipt.NoteUnlisted(unlisted)
	return receipt
}

func (st *Store) push(ctx context.Context, peer rollout.Peer, out request) reply {
	if peer.Absence != "" {
		return reply{State: rollout.Unconfirmed, Detail: peer.Absence}
	}

	in, err := st.exchange(ctx, peer.Node, out)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return reply{State: rollout.Unconfirmed, Detail: "no response in time"}
	case err != nil:
		return reply{State: rollout.Unconfirmed, Detail: oneLine(err)}
	case !slices.Contains([]rollout.State{rollout.Confirmed, Refused, Superseded}, in.State):
		in.State = rollout.Unconfirmed
	}
	return in
}

func result(p rollout.Peer, in reply, took time.Duration) rollout.NodeResult {
	detail := strings.Map(func(c rune) rune { // another node wrote it, and a terminal shows it
		if unicode.IsControl(c) {
			return ' '
		}
		return c
	}, in.Detail)

	return rollout.NodeResult{Node: p.Node, Region: p.Region, State: in.State, Detail: fmt.Sprintf("%.500s", detail),
		Milliseconds: float64(took.Microseconds()) / 1000}
}

// confirm reports whether a record or a handover is in force on this node.
func (st *Store) confirm(id ID) reply {
	if id.isHandover() {
		return st.confirmHandover(id)
	}

	v := st.view.Load()
	record, known := v.history.find(id)

	switch {
	case known && record.join != nil:
		described, _ := v.m.Region(record.join.region.Name)
		if described.Digest() != record.join.region.Digest() {
			return reply{State: Refused, Detail: "the node's region files have another region with that name or hostname"}
		}
	case v.applied.ID == id:
	case known && record.Revision.Number == 0:
		return reply{State: Refused, Detail: "revision 0 only records earlier files; edge regions rollback returns to them"}
	case v.history.Current().ID == id:
		return reply{State: Refused, Detail: oneLine(v.unusable)}
	default:
		return reply{State: Superseded, Detail: fmt.Sprintf("the node has revision %s", v.history.Current().ID)}
	}

	var details []string
	if st.folder == "" {
		details = append(details, "applied, but the node has no state folder to keep it in")
	} else if err := st.unsaved.Load(); err != nil {
		details = append(details, "applied, but not yet saved for a restart: "+oneLine(*err))
	}

	// A join changes no setting.
	if remarks := st.config.Remarks(); remarks != "" && record.join == nil {
		details = append(details, remarks)
	}
	return reply{State: rollout.Confirmed, Detail: strings.Join(details, "; ")}
}
