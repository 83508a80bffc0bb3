package acme

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestManyNodesOrderOnce(t *testing.T) {
	simulate(t, func(s *simulation) {
		for i := range 12 {
			s.start(fmt.Sprint(i), nil)
		}
		s.after(30*time.Second, 2)
		s.after(2*lifetime/3, 4)
	})
}

func TestTakeover(t *testing.T) {
	simulate(t, func(s *simulation) {
		first := s.start("first", func(n *testNode) { n.delay = time.Hour })
		time.Sleep(time.Second)
		s.start("second", nil)
		time.Sleep(time.Minute)
		s.wantOrders(1)
		first.stop()
		s.after(10*time.Second, 3)
	})
}

// Both nodes find the second hostname due at once, so the case is repeated until luck cannot explain the result.
func TestOtherNodeFollowsAHungOrder(t *testing.T) {
	for range 20 {
		simulate(t, func(s *simulation) {
			s.start("hung", func(n *testNode) { n.delay = time.Hour })
			time.Sleep(time.Second)
			s.start("sound", nil)
			s.after(orderTimeout+peerTimeout, 3)
		})
	}
}

func TestOnlyNodeWithACMEOrdersAtOnceAfterAHungOrder(t *testing.T) {
	simulate(t, func(s *simulation) {
		s.start("without ACME", func(n *testNode) { n.withoutACME = true })
		s.start("hung", func(n *testNode) { n.delay = time.Hour })
		time.Sleep(orderTimeout + time.Second)
		s.wantOrders(2)
	})
}

func TestUnreadablePeerOnlyDelaysOrders(t *testing.T) {
	simulate(t, func(s *simulation) {
		s.start("first", nil)
		s.after(10*time.Second, 2)
		s.start("rotating", func(n *testNode) { n.keys = append(n.keys, []byte("next")) })
		s.after(time.Second, 2)
		s.start("stranger", func(n *testNode) { n.keys = [][]byte{[]byte("other")} })
		time.Sleep(peerTimeout)
		s.wantOrders(2)
		s.after(time.Minute, 4)
	})
}

func TestNodesShareRetryTimes(t *testing.T) {
	simulate(t, func(s *simulation) {
		for i := range 3 {
			s.start(fmt.Sprint(i), func(n *testNode) { n.err = refusal{errors.New("NXDOMAIN")} })
		}
		time.Sleep(3 * time.Minute)
		s.wantOrders(4) // each name at once and after a minute
	})
}

func TestRetryDelays(t *testing.T) {
	for err, want := range map[error]string{
		refusal{errOtherOrders}: "[1m0s 4m0s 16m0s 1h0m0s 1h0m0s 1h0m0s 1h0m0s 1h0m0s 1h0m0s]",
		errOtherOrders:          "[5s 10s 20s 40s 1m20s 2m40s 5m20s 10m0s 10m0s]",
	} {
		var r record
		var delays []time.Duration
		for now := time.Now(); len(delays) < 9; {
			r = r.failedAgain(err, now)
			delays = append(delays, r.Due.Sub(now))
		}
		if got := fmt.Sprint(delays); got != want {
			t.Errorf("%T: got %s, want %s", err, got, want)
		}
	}
}

func TestSuggestedRenewal(t *testing.T) {
	simulate(t, func(s *simulation) {
		s.start("a", func(n *testNode) { n.advice = time.Now().Add(20 * time.Second) })
		s.after(10*time.Second, 2)
		s.after(time.Minute, 4)
	})
}

func TestRestart(t *testing.T) {
	simulate(t, func(s *simulation) {
		first := s.start("a", nil)
		s.after(10*time.Second, 2)
		sealed := first.manager.Respond(topicRecord + recordID(kindCertificate, "a.test"))
		if sealed == nil || bytes.Contains(sealed, []byte("PRIVATE")) {
			s.t.Errorf("the record is not sealed: %q", sealed)
		}
		first.stop()
		file := filepath.Join(first.manager.disk.dir, "certificate-a.test.json")
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
			s.t.Fatal(info, err)
		}
		os.Truncate(file, 100)
		second := s.start("a", func(n *testNode) { n.config.Dir = first.config.Dir })
		s.after(10*time.Second, 3) // only the damaged file is replaced
		second.stop()
		s.start("a", func(n *testNode) { n.config.Dir, n.config.Directory = first.config.Dir, "https://127.0.0.1/other" })
		s.after(time.Millisecond, 4) // the previous CA's certificates are in use
		s.after(10*time.Second, 5)
	})
}

func TestCertificateIsSavedBeforeItIsServed(t *testing.T) {
	simulate(t, func(s *simulation) {
		offBeat := func(n *testNode) { n.delay += pollEvery / 2 }
		nodes := []*testNode{s.start("a", offBeat), s.start("b", offBeat)} // one orders, and the other copies

		for range 1000 {
			synctest.Sleep(pollEvery / 10)

			for _, n := range nodes {
				_, err := os.Stat(filepath.Join(n.manager.disk.dir, "certificate-a.test.json"))
				if n.manager.Certificate("a.test") != nil && err != nil {
					s.t.Fatal("a restart would lose the certificate in use:", err)
				}
			}
		}
		s.after(0, 2)
	})
}

func TestSuccessorUsesLastCertificatesOfPredecessor(t *testing.T) {
	simulate(t, func(s *simulation) {
		old, handover := s.start("old", func(n *testNode) { n.config.Network = nil }), time.Now().Add(5*time.Second)
		s.start("new", func(n *testNode) {
			n.config.Dir, n.config.Network = old.config.Dir, nil
			n.config.Settled = func() bool { return time.Now().After(handover) }
		})
		s.after(10*time.Second, 2)
	})
}

func TestChallengeWaitsForNameServers(t *testing.T) {
	for _, test := range []struct {
		name string
		lags []time.Duration
		took time.Duration
		want error
	}{
		{"no server", nil, 0, errNoNameServer},
		{"slow server", []time.Duration{0, 9 * time.Second}, 9 * time.Second, nil},
		{"server without the name", []time.Duration{0, time.Hour}, peerTimeout, errNotServed},
	} {
		simulate(t, func(s *simulation) {
			begin := time.Now()
			for _, lag := range test.lags {
				s.start(lag.String(), func(n *testNode) {
					n.config.Challenges = NewChallenges(n, func() map[string][]string {
						if time.Since(begin) < lag {
							return nil
						}
						return n.config.Challenges.Pending()
					})
				})
			}
			c := s.start("ordering", nil).config.Challenges
			c.publish("a.test", "value")
			err := c.wait(context.Background(), "a.test", "value")
			if took := time.Since(begin); !errors.Is(err, test.want) || took < test.took || took > test.took+3*time.Second {
				s.t.Errorf("%s: %v after %s", test.name, err, took)
			}
		})
	}
}

func FuzzRecord(f *testing.F) {
	f.Add([]byte(`{"kind":"failure","name":"a.test","errors":-1}`))
	f.Add([]byte(`{"kind":"account","name":"shared","files":{"a.json":"e30=","a.key":"LS0tLS1CRUdJTg=="}}`))
	f.Add([]byte(`{"kind":"../account","name":"shared"}`))
	f.Add([]byte(`{"kind":"certificate","name":"a.test","text":""}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := decodeRecord(data)
		if err != nil {
			return
		}
		if path := (&disk{dir: "state"}).path(r); filepath.Dir(path) != "state" {
			t.Errorf("the record would be saved as %s", path)
		}
		if now := time.Now(); !r.failedAgain(errOtherOrders, now).Due.After(now) {
			t.Error("the retry has no delay")
		}

		holder := registrar{records: &records{byID: map[string]record{recordID(r.Kind, r.Name): r}}}
		account, found := holder.load()
		if found && account.PrivateKey == nil {
			t.Error("the account has no key")
		}
	})
}
