package filesite

import (
	"net/http"
	"net/netip"
	"net/url"
	"testing"
)

func TestPublicAddresses(t *testing.T) {
	for text, want := range map[string]bool{
		"192.0.2.1": true, "2001:db8::1": true, "100.128.0.1": true,
		"127.0.0.1": false, "::1": false, "10.0.0.1": false, "172.16.0.1": false, "192.168.0.1": false,
		"::ffff:10.0.0.1": false, "fd00::1": false, "fe80::1": false, "100.64.0.1": false, "0.0.0.0": false,
	} {
		var named peer
		named.address.Store(new(netip.MustParseAddr(text)))

		if got := named.isPublic(&url.URL{Host: "site.test"}, &http.Response{}); got != want {
			t.Errorf("a name that leads to %s is public: %t, want %t", text, got, want)
		}
	}
}
