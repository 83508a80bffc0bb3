package warm

import (
	"net/http/httptest"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/header"
)

func newDonor(bandwidth int64) *Server {
	return &Server{Usage: NewUsage(1 << 14), Token: "token", Bandwidth: bandwidth, Now: time.Now,
		Keys: func() [][]byte { return nil }, Export: func() Export { return fullCache{} }}
}

func TestWhichRequestsADonorAccepts(t *testing.T) {
	keys, _ := deriveKeys("token", nil)
	valid := Limits{time.Second, 1, 1}

	for _, c := range []struct {
		limits  Limits
		ahead   int64
		running int32
		want    int
	}{
		{valid, -61, 0, 403}, {valid, -60, 0, 200}, {valid, 60, 0, 200}, {valid, 61, 0, 403},
		{valid, 0, 3, 200}, {valid, 0, 4, 503},
		{Limits{0, 1, 1}, 0, 0, 403}, {Limits{1, 0, 1}, 0, 0, 403}, {Limits{1, 1, 0}, 0, 0, 403},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, w, r := newDonor(1<<20), httptest.NewRecorder(), httptest.NewRequest("GET", Path, nil)
			s.streams.Store(c.running)
			r.Header.Set(header.Warm, request{c.limits, time.Now().Unix() + c.ahead, "nonce"}.sign(keys))

			s.ServeHTTP(w, r)
			if w.Code != c.want || s.streams.Load() != c.running {
				t.Errorf("%+v: got %d, and %d streams are left", c, w.Code, s.streams.Load())
			}
		})
	}
}

// An entry is sent only if it can arrive within nine tenths of the time.
func TestDonorLimitsTimeAndBandwidth(t *testing.T) {
	for bandwidth, want := range map[int64]int{2: 0, 4: 1} {
		synctest.Test(t, func(t *testing.T) {
			s, got := newDonor(bandwidth), 0
			s.Usage.Add("key", 1)

			p := newPull(t, s.ServeHTTP, func(Entry) { got++ })
			if err := p.Run(t.Context()); err != nil || got != want {
				t.Errorf("%d bytes a second: %d entries, %v", bandwidth, got, err)
			}
		})
	}
}

func TestLongKeyDoesNotDisplaceUsedOnes(t *testing.T) {
	u := NewUsage(ways)
	for i := range ways - 1 {
		u.Add(strconv.Itoa(i), 5000)
	}

	for _, c := range []struct{ length, want int }{{bucketBytes - ways + 2, ways - 1}, {bucketBytes - ways + 1, ways}} {
		u.Add(string(make([]byte, c.length)), 1)
		if got := u.Ranking(); len(got) != c.want || got[0].Uses != maxUses {
			t.Errorf("a key of %d bytes: %d keys, the first with %d uses", c.length, len(got), got[0].Uses)
		}
	}
}
