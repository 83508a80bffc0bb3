package tcptune

import (
	"bytes"
	"net"
	"syscall"
	"testing"
)

func TestACKIsSentOnlyBetweenTwoReads(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	// The steps are r for a read, w for a write, and b for net/http's read in the background.
	for steps, wantsACK := range map[string]bool{"r": false, "rwr": false, "rb": false, "rr": true, "rwrr": true} {
		socket, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()

		var c Conn
		c.Follow(socket.(*net.TCPConn), false)
		c.control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK, 0) })

		// No byte crosses the socket, so no timer of the kernel changes its option.
		stream := c.Stream(bytes.NewBuffer(make([]byte, 100)))
		for _, step := range steps {
			switch step {
			case 'r':
				stream.Read(make([]byte, 10))
			case 'b':
				stream.Read(make([]byte, 1))
			case 'w':
				stream.Write(make([]byte, 10))
			}
		}

		var quick int
		c.control(func(fd uintptr) {
			quick, err = syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_QUICKACK)
		})
		if err != nil || (quick == 1) != wantsACK {
			t.Errorf("%s: TCP_QUICKACK is %d, %v; want an ACK: %t", steps, quick, err, wantsACK)
		}
	}
}
