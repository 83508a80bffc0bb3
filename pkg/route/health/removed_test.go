package health

import (
	"testing"
	"testing/synctest"
	"time"
)

// A target that was removed while unreachable is damped when it returns. A healthy one starts afresh.
func TestRemovedTargetKeepsDamping(t *testing.T) {
	run(t, Config{}, func(f *fixture) {
		f.until("a", Serving, time.Second)
		f.net.set("a", blackhole)
		f.until("a", Unreachable, 10*time.Second)
		f.setTargets()
		synctest.Sleep(20 * time.Second)
		f.net.set("a", respond(200, `{"state":"serving"}`))
		f.setTargets(edge("a"))
		synctest.Sleep(10 * time.Second)
		if s := f.View().Status["a"]; s.State != Unreachable || !s.Back {
			t.Errorf("10 s after it came back: %s, back %t", s.State, s.Back)
		}
		f.until("a", Serving, time.Minute)

		f.setTargets()
		synctest.Sleep(20 * time.Second)
		f.setTargets(edge("a"))
		f.until("a", Serving, time.Second) // it was healthy when removed

		f.net.set("a", blackhole)
		f.until("a", Unreachable, 10*time.Second)
		f.setTargets()
		synctest.Sleep(goneTime + time.Minute)
		f.net.set("a", respond(200, `{"state":"serving"}`))
		f.setTargets(edge("a"))
		f.until("a", Serving, time.Second) // its history has expired
	}, edge("a"))
}
