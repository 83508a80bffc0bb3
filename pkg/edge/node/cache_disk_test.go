package node

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/test/kit/storetest"
)

func TestDroppedWritesAreAProblem(t *testing.T) {
	resume, dir := make(chan struct{}), t.TempDir()
	slow := storetest.OpenDisk(t, disk.Config{Dir: dir, BeforeWrite: func([]string) error { <-resume; return nil }})
	cache := &tiers{disk: slow, files: newFileStore(settings.Config{Disk: dir}, nil)}

	isTold := func() bool {
		return slices.ContainsFunc(cache.problems(), func(p problem.Problem) bool { return p.Code == problem.DiskDropsWrites })
	}
	if isTold() {
		t.Error("a problem is told before any write")
	}

	body := store.NewBody(make([]byte, store.WriteBytes/2))
	for i := range 3 {
		slow.Put(t.Context(), &store.Response{Key: fmt.Sprint(i), Status: 200, Body: body}, time.Hour)
	}
	close(resume)

	if err := slow.Flush(t.Context()); err != nil || !isTold() {
		t.Errorf("the problems are %v; %v", cache.problems(), err)
	}
}
