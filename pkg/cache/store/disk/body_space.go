package disk

import (
	"cmp"
	"context"
	"os"
	"slices"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// The files of long bodies have names of the same form as records. So they are counted and evicted like records, also
// by versions that cannot read them. A prefix that a key's digest has once in 2^32 times puts them all into one shard.
const (
	bodyPrefix       = "\xb0\xd1\xe5\x01"
	unfinishedPrefix = "\xb0\xd1\xe5\x00"
	bodyShard        = 0xb0

	// A download's file grows by a quarter, within these limits. One that ends early has therefore evicted little.
	minGrowth = 1 << 20
	maxGrowth = 64 << 20
)

// body returns the name that the long body of a record has.
func (n fileName) body() fileName { return fileName(append([]byte(bodyPrefix), n[:len(bodyID{})]...)) }

// unfinished returns the name that a body has while it is being written.
func (id bodyID) unfinished() fileName { return fileName(append([]byte(unfinishedPrefix), id[:]...)) }

func (n fileName) isUnfinished() bool { return string(n[:len(unfinishedPrefix)]) == unfinishedPrefix }

func (n fileName) isBody() bool { return string(n[:len(bodyPrefix)]) == bodyPrefix || n.isUnfinished() }

// diskJob is a change of a long body's file or of a pack, for which its caller waits.
type diskJob struct {
	do        func(*diskWriter) error
	isRemoval bool // it needs no ledger
	err       error
	finished  atomic.Bool
}

// inWriter has the writer call do, with the ledger's lock. After a timeout, do may still be called.
func (d *Store) inWriter(do func(*diskWriter) error) error {
	return d.awaitJob(&diskJob{do: do})
}

func (d *Store) awaitJob(job *diskJob) error {
	if !d.queue.addJob(job) || !d.await(context.Background(), diskPatience, job.finished.Load) {
		return errDiskHangs
	}
	return job.err
}

// runJobs performs the jobs, unless their preparation has failed.
func (w *diskWriter) runJobs(jobs []*diskJob, prepareErr error) {
	for _, job := range jobs {
		job.err = prepareErr
		if prepareErr == nil || job.isRemoval {
			job.err = job.do(w)
		}
		job.finished.Store(true)
		w.queue.markWorking()
	}
}

// createBody gives b an empty file.
func (w *diskWriter) createBody(b *BodyWriter) error {
	w.hasTriedToStore = true

	var claim int64
	if b.expected >= 0 {
		claim = bodyFileBytes(b.expected)
	}

	if err := w.checkBodySize(claim); err != nil {
		return err
	}
	if claim > 0 && !w.mayClaim(b.client, claim, w.longBodies().unfinished) { // now, before it has evicted anything
		return errAtLimit
	}

	name := b.id.unfinished()
	file, err := w.folder.create(w.folder.recordPath(name), os.O_RDWR|os.O_EXCL)
	if err != nil {
		return err
	}
	_ = unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB) // without locks, no file counts as a leftover

	_, err = file.Write(b.id.header())
	w.account(bodyShard, fileUsage{}, usageAt(w.folder.recordPath(name)))
	if err != nil {
		file.Close()
		w.remove(name)
		return err
	}

	b.file, b.reserved = file, int64(bodyHeader)
	w.unfinished[name] = &unfinishedBody{client: b.client, claimed: claim}
	return nil
}

// longShare returns the space up to which long bodies may evict short records: half of the tier's size.
func (w *diskWriter) longShare() int64 { return w.limitOnDisk(w.ledger.limit) / 2 }

// growBody makes room for the file of b, and extends it to at least the needed size.
func (w *diskWriter) growBody(b *BodyWriter, needed int64) error {
	if err := w.checkBodySize(needed); err != nil {
		return err
	}
	share := max(w.longShare(), needed) // the file system may have filled since the check

	body := w.unfinished[b.id.unfinished()]
	if body == nil { // it has been evicted
		return errAtLimit
	}

	size := min(needed+min(max(needed/4, minGrowth), maxGrowth), share)
	stated := b.expected >= 0 && needed <= bodyFileBytes(b.expected)
	if stated {
		size = min(size, bodyFileBytes(b.expected))
	}

	growth := wholeBlocks(size) - wholeBlocks(b.reserved)
	long := w.longBodies()
	if b.expected < 0 && !w.mayClaim(b.client, growth, long.unfinished) {
		return errAtLimit
	}

	if err := w.makeRoomForBody(body, bodyGrowth{bytes: growth, withinStated: stated}, long); err != nil {
		return err
	}
	if w.isCrowdedOut(growth) {
		return syscall.ENOSPC
	}
	if err := w.resizeBody(b, size); err != nil {
		return err
	}

	b.reserved = size
	body.fileSize = size
	body.claimed = max(body.claimed, size)
	return nil
}

// resizeBody sets the size of the file of b. It fails if the file has been evicted.
func (w *diskWriter) resizeBody(b *BodyWriter, size int64) error {
	path := w.folder.recordPath(b.id.unfinished())
	before := usageAt(path)
	if !before.regular {
		return errAtLimit
	}

	err := b.file.Truncate(size)
	w.account(bodyShard, before, usageAt(path))
	return err
}

// keepBody gives the complete file of b the name that belongs to a record.
func (w *diskWriter) keepBody(b *BodyWriter, record fileName) error {
	if err := w.resizeBody(b, bodyFileBytes(b.flushed)); err != nil {
		return err
	}

	name := b.id.unfinished()
	if body := w.unfinished[name]; body != nil {
		w.evictOverShare(body)
		delete(w.unfinished, name)
	}

	path := w.folder.recordPath(record.body())
	replaced := usageAt(path)
	if err := unix.Rename(w.folder.recordPath(name), path); err != nil {
		return err
	}

	w.account(bodyShard, replaced, fileUsage{})
	return nil
}

// removeBodyOf removes the long body of a record, if it has one.
func (w *diskWriter) removeBodyOf(record fileName) {
	if !record.isBody() && usageAt(w.folder.recordPath(record.body())).regular {
		w.inspect(bodyShard, shardEstimated)
		w.remove(record.body())
	}
}

// longFile is the file of a long body.
type longFile struct {
	name fileName
	fileUsage
}

// longFiles describes the long bodies of all processes.
type longFiles struct {
	finished   []longFile // least recently used first
	bytes      int64      // of all
	unfinished int64      // bytes of those that are being written
}

// longBodies lists the long bodies. It removes the unfinished ones that no process is writing.
func (w *diskWriter) longBodies() (long longFiles) {
	dir, err := os.Open(w.folder.shardPath(bodyShard))
	if err != nil {
		return long
	}
	defer dir.Close()

	files, _ := dir.Readdirnames(0) // the count of the shard reports a failure
	for _, file := range files {
		name, ok := parseFileName(file, bodyShard)
		if !ok || !name.isBody() {
			continue
		}
		w.queue.markWorking()

		path := w.folder.recordPath(name)
		if name.isUnfinished() && isUnlocked(path) {
			w.inspect(bodyShard, shardEstimated)
			w.remove(name)
		}

		usage := usageAt(path)
		long.bytes += usage.bytes

		switch {
		case name.isUnfinished():
			long.unfinished += usage.bytes
		case usage.regular:
			long.finished = append(long.finished, longFile{name, usage})
		}
	}

	slices.SortFunc(long.finished, func(a, b longFile) int { return cmp.Compare(a.used, b.used) })
	return long
}

func isUnlocked(path string) bool {
	file, err := openFile(path, os.O_RDONLY)
	if err != nil {
		return false
	}
	defer file.Close()

	return unix.Flock(int(file.Fd()), unix.LOCK_SH|unix.LOCK_NB) == nil
}
