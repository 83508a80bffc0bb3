package topology

import (
	"testing"
)

func FuzzReadAddresses(f *testing.F) {
	f.Add([]byte(`{"addresses":["193.62.2.1","::ffff:193.62.2.1","ff02::1"]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		list := readAddresses(text)
		if len(list) > MaxAddresses {
			t.Fatalf("%d addresses", len(list))
		}
		for _, a := range list {
			if !a.IsValid() || a.Zone() != "" || a.IsMulticast() || a.IsUnspecified() || a.Is4In6() {
				t.Fatalf("%s", a)
			}
		}
	})
}

func readAddresses(statement []byte) addressList {
	if facts := parseNodeFacts(statement); facts != nil {
		return facts.Addresses
	}
	return nil
}
