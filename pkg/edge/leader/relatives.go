package leader

import (
	"context"
	"slices"

	"mirrornet/pkg/transport/fetch"
)

// relatives returns the name of this process, and the node's other processes. There are some only during a handover.
func (k *Keeper) relatives() (self string, others []fetch.Source) {
	if k.Relatives == nil {
		return "", nil
	}
	return k.Relatives()
}

func (k *Keeper) isRelative(node fetch.Source) bool {
	_, others := k.relatives()
	return slices.ContainsFunc(others, func(other fetch.Source) bool { return other.Name == node.Name })
}

// nameAt returns the name by which a sibling knows this process.
func (k *Keeper) nameAt(sibling fetch.Source) string {
	if !k.isRelative(sibling) {
		return k.Node
	}

	self, _ := k.relatives()
	return self
}

// AgreeWithRelatives returns once the node's other processes serve the same data as this one, have declined to, or are
// overdue. Call it before this process reports to another node, which assumes that the report holds for all processes.
//
// switched tells that the other node has announced a switch. A relative then has maxPause to respond. Without a switch
// it has only relativeWait, because the other node may still need the time to announce one.
func (k *Keeper) AgreeWithRelatives(ctx context.Context, switched bool) {
	p := k.poller.Load()
	_, others := k.relatives()
	if p == nil || len(others) == 0 {
		return
	}

	wait := relativeWait
	if switched {
		wait = maxPause
	}

	ctx, cancel := context.WithTimeout(ctx, maxPause)
	defer cancel()
	forEach(others, func(relative fetch.Source) { p.agreeWith(ctx, relative, wait) })
}
