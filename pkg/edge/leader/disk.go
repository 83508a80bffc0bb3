package leader

import (
	"slices"
	"sync"
	"time"
)

// saveWithin limits how long a step waits for the state folder. A disk that hangs would otherwise keep the node on
// its old data. If the node restarts before the disk is back, it has that data until its first poll.
const saveWithin = time.Second

// savedFile is a text for the state folder.
type savedFile struct {
	name string
	text []byte
}

// diskWriter writes files beside Run, one at a time.
type diskWriter struct {
	write func(savedFile)

	mu      sync.Mutex
	waiting []savedFile // the latest text of each file, in the order of the calls
	writing bool
}

// save writes the files in their order. It returns when they are written, or after saveWithin.
func (d *diskWriter) save(files []savedFile) {
	d.mu.Lock()
	for _, f := range files {
		isOutdated := func(old savedFile) bool { return old.name == f.name }
		d.waiting = append(slices.DeleteFunc(d.waiting, isOutdated), f)
	}
	hangs := d.writing
	d.writing = true
	d.mu.Unlock()

	// An earlier call has waited in vain. Its goroutine writes these files too, when the disk is back.
	if hangs {
		return
	}

	written := make(chan struct{})
	go func() {
		defer close(written)
		for f, ok := d.next(); ok; f, ok = d.next() {
			d.write(f)
		}
	}()

	select {
	case <-written:
	case <-time.After(saveWithin):
	}
}

// next takes the first waiting file. Without one, it ends the writing.
func (d *diskWriter) next() (f savedFile, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if len(d.waiting) == 0 {
		d.writing = false
		return savedFile{}, false
	}

	f, d.waiting = d.waiting[0], d.waiting[1:]
	return f, true
}
