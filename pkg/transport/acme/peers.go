package acme

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"mirrornet/pkg/util/wake"
)

// An index lists a node's records.
type index struct {
	Directory string           `json:"directory"`
	Ordering  bool             `json:"ordering"`
	Versions  map[string]int64 `json:"versions"`       // by record ID
	Clock     time.Time        `json:"clock,omitzero"` // the node's time
}

func (m *Manager) index() index {
	// The mark is read first. An index without it then includes the result of the last order.
	x := index{Directory: m.config.Directory, Ordering: m.ordering.Load(), Versions: map[string]int64{},
		Clock: time.Now()}
	for id, r := range m.records.all() {
		x.Versions[id] = r.Version
	}
	return x
}

// acmePeers counts the other nodes that order certificates. A peer without ACME publishes no index.
func (m *Manager) acmePeers() int {
	return len(m.config.Network.Statements(topicIndex))
}

// Respond returns the sealed response to a peer's query, or nil for an unknown topic.
func (m *Manager) Respond(topic string) []byte {
	var response any
	if topic == topicIndex {
		response = m.index()
	} else if r := m.records.find(strings.TrimPrefix(topic, topicRecord)); r.Kind != "" {
		response = r
	} else {
		return nil
	}
	data, err := json.Marshal(response)
	if err != nil {
		return nil
	}
	return seal(m.config.Keys(), topic, data)
}

// fetch returns a peer's decrypted response, or nil if the peer has no data.
func (m *Manager) fetch(ctx context.Context, peer, topic string) ([]byte, error) {
	sealed, err := query(ctx, m.config.Network, peer, topic)
	if err != nil || sealed == nil {
		return nil, err
	}
	return unseal(m.config.Keys(), topic, sealed)
}

// pull copies a peer's newer records and reports whether the peer is ordering. It ignores a peer that uses another CA.
func (m *Manager) pull(ctx context.Context, peer string) (ordering bool, err error) {
	data, err := m.fetch(ctx, peer, topicIndex)
	if data == nil {
		return false, err
	}
	var x index
	if err := json.Unmarshal(data, &x); err != nil || x.Directory != m.config.Directory {
		return false, err
	}

	lag := time.Since(x.Clock) // of the peer's clock

	var invalid error
	for id, version := range x.Versions {
		if version <= m.records.find(id).Version {
			continue
		}
		if data, err = m.fetch(ctx, peer, topicRecord+id); err != nil {
			return x.Ordering, err
		}

		r, err := decodeRecord(data)
		if err != nil {
			invalid = errors.Join(invalid, err)
			continue
		}

		// By its own times, a peer with a fast clock would make the others wait too long, and always retry before them.
		if r.Kind == kindFailure {
			r = r.delayed(lag)
		}
		m.disk.saveAndMerge(m.records, r)
	}
	return x.Ordering, invalid
}

// A replicator publishes the digest of this node's index, and pulls from peers whose digest differs.
type replicator struct {
	*Manager
	published string
	pulled    map[string]string // each peer's digest at the last successful pull
}

// step pulls from one random peer. That usually brings the records of all other peers too.
func (r *replicator) step(ctx context.Context) {
	network := r.config.Network
	own := digest(fmt.Sprint(r.index().Versions)) // fmt sorts the keys
	if own != r.published && network.Publish(topicIndex, own) == nil {
		r.published = own
	}

	digests := network.Statements(topicIndex)
	pulled := map[string]string{}
	var next string
	for peer, d := range digests {
		if d == own || d == r.pulled[peer] {
			pulled[peer] = d
		} else {
			next = peer
		}
	}
	r.pulled = pulled
	if next == "" {
		return
	}
	if _, err := r.pull(ctx, next); err != nil {
		r.config.Logger.Debug("acme: cannot copy a peer's certificates", "node", next, "error", err)
		wake.After(ctx, time.Second)
		return
	}
	pulled[next] = digests[next]
}
