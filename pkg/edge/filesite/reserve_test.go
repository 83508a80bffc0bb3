package filesite

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// One connection would take 64 s.
func TestReserveCostsNoTimeAndNoFurtherPlace(t *testing.T) {
	for _, places := range []int{1, 2, 3, 5, 9, 20} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			s := newPacedSite(n, 16<<20, places, 1)
			connections := max(1, min(8, places-1))

			began := time.Now()
			s.download(t, "split", 0)
			took := time.Since(began)

			limit := 64*time.Second/time.Duration(connections) + 3*time.Second
			if peak := s.mostAtOnce(); peak > places || took > limit {
				t.Errorf("%d places: the site had %d requests at once, and the file took %s; want %s", places, peak, took, limit)
			}
			s.wantAllFree(t)
		})
	}
}

func TestReserveYieldsItsPlaceAtOnce(t *testing.T) {
	for others, wantWhole := range []bool{true, false} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			s := newPacedSite(n, 8<<20, 3, 1)
			resp, err := s.open(t.Context(), "split")
			if err != nil {
				t.Fatal(err)
			}

			crowd, leave := context.WithCancel(t.Context())
			time.AfterFunc(5*time.Second, func() {
				began := time.Now()
				for i := range others {
					s.open(crowd, fmt.Sprint("other", i))
				}
				if waited := time.Since(began); waited > 500*time.Millisecond {
					t.Errorf("a new request has waited for %s", waited)
				}
				s.version.Add(1)
			})

			got, err := io.ReadAll(resp.Body)
			resp.Body.Close()
			leave()

			if (err == nil) != wantWhole || (len(got) == len(s.content)) != wantWhole || !bytes.HasPrefix(s.content, got) {
				t.Errorf("beside %d requests: got %d bytes and %v, want the whole file: %v", others, len(got), err, wantWhole)
			}
			if peak := s.mostAtOnce(); peak > 3 {
				t.Errorf("the site had %d requests at once", peak)
			}
			s.wantAllFree(t)
		})
	}
}
