package sqlitepool

import (
	"fmt"
	"runtime/debug"
)

// guard runs a call into SQLite. Reading a mapped page faults if the file was truncated or the disk fails, which would
// end the process. guard returns an error instead.
//
// SQLite's state is unknown after a fault, so the connection is abandoned: it is neither used nor closed again. The
// file's further connections map nothing, which limits such leaks.
func (c *conn) guard(call func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))

	defer func() {
		cause := recover()
		if cause == nil {
			return
		}

		_, isFault := cause.(interface{ Addr() uintptr })
		if !isFault {
			panic(cause)
		}

		c.abandoned = true
		c.file.faulted.Store(true)
		err = fmt.Errorf("%s cannot be read: it was truncated, or the disk fails", c.file.path)
	}()

	return call()
}
