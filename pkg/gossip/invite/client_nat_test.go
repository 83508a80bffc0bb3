package invite

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestUnreachablePrivateAddressIsBlamedOnNAT(t *testing.T) {
	for address, want := range map[string]bool{"10.0.0.5:7947": true, "100.64.0.5:7947": true, "[fd00::5]:7947": true,
		"192.0.2.10:7947": false, "127.0.0.1:7947": false, "europe.example.org:7947": false} {
		err := NewClient(Token{Address: address, Expires: time.Now().Add(time.Hour)}).explainConnect(os.ErrDeadlineExceeded)
		if strings.Contains(err.Error(), "--gossip-advertise") != want {
			t.Errorf("%s: got %q, want the flag: %t", address, err, want)
		}
	}
}
