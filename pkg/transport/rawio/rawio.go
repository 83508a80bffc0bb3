// Package rawio reads and writes short messages on a TCP or Unix stream without notifying Go's scheduler.
//
// The first ordinary system call after an idle moment wakes the runtime's monitor thread. A proxy is idle twice per
// request, so these wake-ups are a large part of its CPU time. A non-blocking socket does not need the monitor.
//
// # Decisions
//
// Long buffers use ordinary system calls. A long body comes with long computations, and the monitor preempts those.
//
// Builds with the race detector use ordinary system calls, because the detector derives the order of events from them.
package rawio

import (
	"io"
	"math"
	"net"
)

// maxShort is New's longest buffer for a raw system call. It is the size of net/http's buffers.
const maxShort = 4 << 10

// New returns the Read and Write methods to use for c. Their results, errors and deadlines are those of c. If c is not
// a [*net.TCPConn] or [*net.UnixConn] on Linux, New returns c.
func New(c net.Conn) io.ReadWriter { return wrap(c, maxShort) }

// NewBelowTLS is like [New] but ignores the length of buffers. crypto/tls reads even a short record into a long buffer,
// and one record can hold many short responses.
func NewBelowTLS(c net.Conn) io.ReadWriter { return wrap(c, math.MaxInt) }
