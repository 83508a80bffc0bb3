//go:build !linux

package fastpath

// platform is empty on systems that use blocking reads.
type platform struct{}

// receive reads and serves requests. It returns nil once c.received returns true.
func (c *conn) receive() error {
	for {
		n, err := c.read(c.p[c.n:])
		if n == 0 { // otherwise the next read repeats the error
			return err
		}
		if c.received(0, n) {
			return nil
		}
	}
}

// sendNow writes nothing and leaves the response to the blocking write.
func sendNow(uintptr, []byte, []byte) (int, error) { return 0, nil }

// socketIO is empty on systems that use blocking reads.
type socketIO struct{}
