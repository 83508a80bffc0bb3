package ip4in6

import (
	"fmt"
	"net/netip"
	"testing"
)

// The examples are those of RFC 6052, 3056 and 4380.
func TestEmbeddedAddresses(t *testing.T) {
	for text, want := range map[string]string{"64:ff9b::c000:221": "192.0.2.33 96", "2002:c001:203::1": "192.1.2.3 16",
		"2001:0:4136:e378:8000:63bf:3fff:fdd2": "192.0.2.45 96", "2001:1::1": "2001:1::1 0"} {
		if got := fmt.Sprint(Unwrap(netip.MustParseAddr(text))); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
