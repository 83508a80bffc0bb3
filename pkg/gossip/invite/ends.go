package invite

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/gossip/statements"
)

// This file lets the other nodes remember which invitations were used or revoked. The issuer's folder alone would open
// them again when it is restored from a snapshot.

const (
	// endTopic has a statement for each such invitation, until that would have expired. The subject is its ID, and the
	// value is an ending without a claim.
	endTopic = "invitation"
	// maxSharedEnds leaves room for drains and blocks among the 256 statements of a node.
	maxSharedEnds = 64
)

// A Board replicates statements between nodes. A *gossip.Gossip is one.
type Board interface {
	Share(topic, subject string, value []byte, ttl time.Duration) error
	Statements(topic string) []statements.Statement
}

// sharedEnds returns the statements of all nodes.
func (s *Service) sharedEnds() []statements.Statement {
	if s.config.Board == nil {
		return nil
	}
	return s.config.Board.Statements(endTopic)
}

// adoptEnd ends an invitation that is open here, if the other nodes have seen it end. Any other ID is ignored.
func (s *Service) adoptEnd(id string) error {
	shared := s.sharedEnds()
	at := slices.IndexFunc(shared, func(st statements.Statement) bool { return st.Subject == id })
	if at < 0 {
		return nil
	}

	// The caller reports an unreadable invitation, which cannot be redeemed.
	r, err := s.store.read(id, s.config.now())
	if err != nil || r.State != Open {
		return nil
	}

	e := parseEnding(shared[at].Value)
	e.ClaimHash = nil
	if err := s.store.end(id, e); err != nil {
		return err
	}

	s.store.dropGrant(id)
	s.config.Logger.Info("ended an invitation that other nodes have seen end", "id", id, "state", string(e.State))
	return nil
}

// shareEnd tells the other nodes that an invitation was used or revoked, unless they know that.
func (s *Service) shareEnd(i Invitation) error {
	// The token has expired, so a snapshot cannot revive it.
	left := min(i.Expires.Sub(s.config.now()), MaxLifetime)
	if s.config.Board == nil || left <= 0 {
		return nil
	}

	own := 0
	for _, st := range s.sharedEnds() {
		if st.Subject == i.ID {
			return nil
		}
		if st.Writer == s.config.Node {
			own++
		}
	}
	if own >= maxSharedEnds {
		return fmt.Errorf("they remember %d ended invitations of this node, which is the limit", own)
	}

	value, err := json.Marshal(ending{Version: storeVersion, State: i.State, Time: i.Ended, Node: i.Node,
		Gossip: i.Gossip, RegionRemoved: i.RegionRemoved})
	if err != nil {
		return err
	}
	return s.config.Board.Share(endTopic, i.ID, value, left)
}

// announceEnd is shareEnd for an invitation that has just ended.
func (s *Service) announceEnd(id string) {
	r, err := s.store.read(id, s.config.now())
	if err == nil {
		err = s.shareEnd(r.Invitation)
	}
	if err != nil {
		s.config.Logger.Warn("cannot tell the other nodes that an invitation has ended, "+
			"so a snapshot of this node may revive it", "id", id, "error", err)
	}
}

// compareEnds makes the folder and the other nodes agree on which invitations have ended.
func (s *Service) compareEnds() (err error) {
	for _, i := range s.List() {
		switch {
		case i.State == Open:
			err = errors.Join(err, s.adoptEnd(i.ID))

		// A failed admission would open the invitation again, but could not take the statement back.
		case i.mayReopen(s.config.now()):

		// All nodes may have restarted, or there may be room by now. announceEnd has warned of a failure.
		default:
			_ = s.shareEnd(i)
		}
	}
	return err
}
