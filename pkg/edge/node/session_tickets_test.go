package node

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A key is replaced after a day and dropped after a week, however often the node restarts.
func TestTicketKeysRotate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys := new(sessionTickets).list()
		first := keys[0]

		for hours := 12; hours <= 8*24; hours += 12 {
			time.Sleep(12 * time.Hour)
			keys = (&sessionTickets{keys: keys}).list()

			encrypts, decrypts := keys[0] == first, slices.Contains(keys, first)
			if encrypts != (hours < 24) || decrypts != (hours < 7*24) {
				t.Errorf("after %d hours, the first key encrypts: %t, decrypts: %t", hours, encrypts, decrypts)
			}
		}
	})
}
