package revision

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// failingNetwork fails every exchange.
type failingNetwork struct {
	Network
	err error
}

func (n failingNetwork) Exchange(context.Context, string, []byte) ([]byte, error) { return nil, n.err }

func TestReceiptOfANodeThatIsNotReached(t *testing.T) {
	for _, test := range []struct {
		absence string
		err     error
		want    string
	}{
		{"stopped\x1bsince noon", nil, "unconfirmed: stopped since noon"},
		{"", errors.New("no\nroute"), "unconfirmed: no; route"},
	} {
		inNetwork(t, 1, func(t *testing.T, w *network) {
			config := w.nodes[0].config
			config.Network, config.State = failingNetwork{config.Network, test.err}, ""

			peer := rollout.Peer{Absence: test.absence}
			r := result(peer, Open(config).push(t.Context(), peer, request{Confirm: "1-a"}), 0)
			want(t, "result", fmt.Sprintf("%s: %s", r.State, r.Detail), test.want)
		})
	}
}

func TestNodeOfARemovedRegionWarns(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		files := firstFiles()
		delete(files, "asia.yaml")
		w.nodes[0].apply(files)

		want(t, "warnings in europe", len(w.nodes[0].Problems()), 0)
		if got := fmt.Sprint(w.nodes[1].Problems()); !strings.Contains(got, "region asia was removed") {
			t.Errorf("warnings in asia: %s", got)
		}
	})
}

func TestReturnKeepsARegionThatHasJoined(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n := w.nodes[0]
		n.apply(firstFiles())
		earlier := n.base().Current

		must(n.admit("africa"))
		n.apply(n.Files()) // the same files, but the join is now settled
		want(t, "number", n.base().Current.Revision.Number, 2)
		want(t, "regions", fmt.Sprint(must(n.base().Return(earlier)).Files.Regions()), "[africa asia europe]")
	})
}

func TestNodeKeepsTheLastRevisionThatItCanRead(t *testing.T) {
	revision := func(number int, title string) Record {
		return must(Revision{Number: number, Time: time.Now(), Files: titled(firstFiles(), title)}.Sign(newKey(), label))
	}
	first, second := revision(1, "One"), revision(2, "Two\nkey_of_a_later_version: 1")

	v := newView(authority{}, History{}.With(first, second), must(firstFiles().Map()), Node{"asia", acceptAll})
	want(t, "applied", v.applied.ID, first.ID)
	wantError(t, "unusable", v.unusable, "cannot read revision "+string(second.ID))
}
