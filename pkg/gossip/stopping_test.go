package gossip

import (
	"strings"
	"testing"
)

// In a handover, the new process may read the response to the old one's last probe.
func TestStoppedNodeSuspectsNobody(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		b.untilState("a", Alive)

		b.KeepMembership()
		b.stop()
		before := b.log.String()

		library := b.lines.logger()
		library.Print("[ERR] memberlist: Failed fallback TCP ping: operation was canceled")
		library.Print("[INFO] memberlist: Suspect a has failed, no acks received")
		if added := strings.TrimPrefix(b.log.String(), before); added != "" {
			t.Errorf("logged %s", added)
		}
	})
}
