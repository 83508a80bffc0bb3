package fanout

import (
	"testing"
	"testing/synctest"
	"time"
)

// begunBody returns a body with one byte, and the reader of its first client.
func begunBody() (*Body, *Reader) {
	b := New(-1, MaxBuffered)
	b.Admit(nil, false)
	addByte(b)

	first, _ := b.Open(true)
	return b, first
}

func addByte(b *Body) {
	b.Space()[0] = 'x'
	b.Grow(1)
}

func TestJoinDoubtsADesertedBody(t *testing.T) {
	const second, long = time.Second, 6 * time.Second

	for name, c := range map[string]struct {
		before  func(*Body, *Reader)
		silence time.Duration
		joins   bool
		waits   time.Duration
	}{
		"a client reads":           {func(*Body, *Reader) {}, second, true, 0},
		"a client reads, silently": {func(*Body, *Reader) {}, long, true, lingerTime},
		"it is about to leave": {func(_ *Body, r *Reader) { time.AfterFunc(long+time.Millisecond, r.Close) },
			long, false, time.Millisecond},
		"it has left, long ago": {func(_ *Body, r *Reader) { r.Close() }, long, false, 0},
		"it has left, lately":   {func(_ *Body, r *Reader) { r.Close() }, second, false, silenceLimit - second},
		"a byte comes": {func(b *Body, r *Reader) { r.Close(); time.AfterFunc(3*second, func() { addByte(b) }) },
			second, true, 2 * second},
		"the store wants it": {func(b *Body, r *Reader) { r.Close(); b.Keep() }, long, true, lingerTime},
	} {
		synctest.Test(t, func(t *testing.T) {
			b, first := begunBody()
			c.before(b, first)
			time.Sleep(c.silence)

			began := time.Now()
			r, stalled := b.Join(t.Context(), 0)
			if waited := time.Since(began); (r != nil) != c.joins || stalled == c.joins || waited != c.waits {
				t.Errorf("%s: joins: %t after %s, want %t after %s", name, r != nil, waited, c.joins, c.waits)
			}
		})
	}
}

func TestOnlyARelayedBodyIsCutWhenGivenUp(t *testing.T) {
	for _, relayed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			cut := make(chan struct{}, 1)
			b, first := begunBody()
			b.SetRelayed(relayed)
			b.SetTimeout(func(limit time.Duration) {
				if limit == 1 {
					cut <- struct{}{}
				}
			}, time.Minute)
			first.Close()

			time.Sleep(silenceLimit - time.Second)
			addByte(b)
			synctest.Sleep(silenceLimit - time.Second)
			if len(cut) > 0 {
				t.Errorf("relayed: %t; the body is cut although it gets bytes", relayed)
			}

			synctest.Sleep(time.Second)
			if isCut := len(cut) > 0; isCut != relayed {
				t.Errorf("relayed: %t; the silent body is cut: %t", relayed, isCut)
			}
		})
	}
}
