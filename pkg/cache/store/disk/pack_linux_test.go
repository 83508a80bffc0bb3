package disk_test

import (
	"syscall"
	"testing"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
)

// A full disk of Btrfs or ZFS refuses even to overwrite. The limit on the size of files plays that, in another process.
func TestRemovalWhenNothingCanBeWritten(t *testing.T) {
	dir := smallFileSystem(t, "4m")
	if dir == "" {
		return
	}

	mirror := storetest.OpenDisk(t, disk.Config{Dir: dir + "/mirror", Synchronous: true, KeepWhenFull: true})
	edge := openSynchronous(t, dir+"/edge")
	records := putBatch(t, mirror, "id", 10, 100)
	putBatch(t, edge, "id", 10, 100)

	var room syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &room))
	must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Max: room.Max}))

	_, err := edge.Erase(t.Context(), func(head disk.RecordHead) bool { return head.Key == "<id0>" })
	must(t, err)
	wantNoTrace(t, dir+"/edge", "<id0>")

	mirror.Delete(t.Context(), "<id0>")
	storetest.Absent(t, mirror, "<id0>")
	allPresent(t, mirror, records[1:]...)

	must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &room))
	must(t, mirror.Flush(t.Context()))
	wantNoTrace(t, dir+"/mirror", "<id0>")
	allPresent(t, mirror, records[1:]...)
}
