package replica

import "sync"

// Progress tells how far a pull or a publication is. Its bytes are those of the uncompressed files.
type Progress struct {
	Serial      int64
	File        string // the name of the file that advanced last
	Done, Total int64
	Resumed     int64 // the part of Done that an earlier run did
}

// tracker adds up the progress of concurrent transfers.
type tracker struct {
	mu     sync.Mutex
	now    Progress
	report func(Progress) // may be nil
}

// add counts bytes of a file. They are negative if work was discarded.
func (t *tracker) add(name string, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.now.File = name
	t.now.Done += bytes
	t.now.Resumed = min(t.now.Resumed, t.now.Done)

	if t.report != nil {
		t.report(t.now)
	}
}
