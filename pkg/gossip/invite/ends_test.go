package invite

import (
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/gossip/statements"
)

const issuer = "europe-1"

// A board is the table of a network whose other nodes outlive the issuer.
type board struct {
	mu    sync.Mutex
	table *statements.Table
}

func (b *board) Share(topic, subject string, value []byte, ttl time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.table.Share(time.Now(), topic, subject, value, ttl)
}

func (b *board) Statements(topic string) []statements.Statement {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.table.List(time.Now(), topic)
}

// forget stands for a restart of all nodes.
func (b *board) forget() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.table = statements.NewTable(issuer)
}

func TestSnapshotRevivesNoInvitation(t *testing.T) {
	for _, allRestart := range []bool{false, true} {
		r, snapshot := newRig(t), t.TempDir()
		used, revoked, open := r.issue(), r.issue(), r.issue()
		if err := os.CopyFS(snapshot, os.DirFS(r.dir)); err != nil {
			t.Fatal(err)
		}

		if err := r.redeem(used); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Revoke(revoked.ID); err != nil {
			t.Fatal(err)
		}
		if allRestart {
			r.board.forget()
			r.pass(requestTime)
		}

		// The node starts from the snapshot, and rejoins only afterwards.
		r.stop()
		r.dir = snapshot
		others := r.board.Statements(endTopic)
		r.board.forget()
		r.start()

		for _, s := range others {
			if strings.Contains(string(s.Value), "claim") {
				t.Errorf("the other nodes get a claim: %s", s.Value)
			}
			r.board.Share(s.Topic, s.Subject, s.Value, s.Left)
		}

		wantError(t, r.redeem(used), "already used by node africa-1")
		wantError(t, r.redeem(revoked), "revoked")
		if _, err := NewClient(open).Redeem(t.Context(), Application{Node: "africa-2"}); err != nil {
			t.Errorf("the open invitation is refused: %v", err)
		}

		r.board.forget()
		wantError(t, r.redeem(revoked), "revoked")
		if strings.Contains(r.saved(), "the grant") {
			t.Error("an ended invitation has kept its grant")
		}
	}
}

func TestEndedInvitationsLeaveRoomForOtherStatements(t *testing.T) {
	r := newRig(t)
	for range maxSharedEnds + 1 {
		if _, err := r.Revoke(r.issue().ID); err != nil {
			t.Fatal(err)
		}
	}

	if got := len(r.board.Statements(endTopic)); got != maxSharedEnds {
		t.Errorf("the node has %d statements, want %d", got, maxSharedEnds)
	}
}
