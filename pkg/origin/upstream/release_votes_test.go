package upstream

import (
	"testing"
	"time"
)

// An earlier release may be the answer of a machine that lags, so it needs more votes than a later one.
func TestVotesForAnotherRelease(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		want     int
	}{
		{"115", "116", quickVotes},
		{"99", "100", quickVotes},
		{"116", "115", slowVotes},
		{"100", "99", slowVotes},
	} {
		state := knownRelease{Name: tt.from, known: true}
		now, votes := time.Unix(0, 0), 0

		for state.Name != tt.to && votes <= slowVotes {
			now = now.Add(settleTime)
			state = state.after(Release{Name: tt.to}, now)
			votes++
		}

		if votes != tt.want {
			t.Errorf("from %s to %s: %d votes, want %d", tt.from, tt.to, votes, tt.want)
		}
	}
}
