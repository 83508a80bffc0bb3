package dns

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"
)

const strandedWorld = "up asia\naddr asia 203.0.113.1\n"

func TestLateQueueSendsEachDatagramOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		delays, began := map[time.Duration]int{}, time.Now()

		q := startLateQueue(func(d datagram) {
			mu.Lock()
			defer mu.Unlock()

			delays[time.Since(began)]++
			if !slices.Equal(d.payload, []byte{1}) {
				t.Errorf("the payload is %v", d.payload)
			}
		})

		const flood = maxLate + 100
		for range flood {
			buffer := []byte{1}
			q.add(datagram{payload: buffer})
			buffer[0] = 2
		}
		q.finish()

		late, early := delays[strandedDelay], delays[0]
		if late < maxLate || early < 99 || late+early != flood {
			t.Errorf("the datagrams by their delay: %v", delays)
		}
	})
}

func TestStrandedServerRespondsLateOverUDP(t *testing.T) {
	w, _, _ := readWorld(t, strandedWorld)
	w.world.Stranded = true
	address := start(t, w, nil).String()

	for network, least := range map[string]time.Duration{"udp": strandedDelay, "tcp": 0} {
		client := &dns.Client{Net: network, Timeout: time.Minute}
		began := time.Now()

		response, _, err := client.Exchange(new(dns.Msg).SetQuestion("rest.example.org.", dns.TypeA), address)
		if err != nil || len(response.Answer) != 1 || response.Answer[0].Header().Ttl != 2 || time.Since(began) < least {
			t.Errorf("over %s, after %v: %v, %v", network, time.Since(began), response, err)
		}
	}
}

// Another region may have an IPv6 address.
func TestStrandedServerDeniesAnAddressBriefly(t *testing.T) {
	w, _, _ := readWorld(t, strandedWorld)
	w.world.Stranded = true

	response := exchange(t, newTestServer(w), new(dns.Msg).SetQuestion("rest.example.org.", dns.TypeAAAA))
	if soa := response.Ns[0].(*dns.SOA); soa.Hdr.Ttl != 2 || soa.Minttl != 2 {
		t.Errorf("got %v", soa)
	}
}
