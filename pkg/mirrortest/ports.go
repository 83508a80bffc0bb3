package mirrortest

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// networkPorts are the ports of make run.
var networkPorts = []int{8000, 8001, 8081, 8082, 8083, 8084, 9081, 9082, 9083, 9084, 7941, 7942, 7943, 7944,
	9481, 9482, 9483, 9484, 8091, 8092, 9092}

// freeOffset finds an offset at which all ports of the network are free, and reserves them until the test ends.
func freeOffset(t testing.TB) int {
	t.Helper()

	dir := filepath.Join(os.TempDir(), fmt.Sprint("mirrornet-ports-", os.Getuid()))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}

	for offset := 10000 + os.Getpid()%100*100; offset < 23000; offset += 100 { // below the ephemeral ports
		var locks []*os.File
		release := func() {
			for _, lock := range locks {
				lock.Close()
			}
		}

		for _, port := range networkPorts {
			lock, ok := reservePort(t, dir, port+offset)
			if !ok {
				break
			}
			locks = append(locks, lock)
		}

		if len(locks) == len(networkPorts) {
			t.Cleanup(release)
			return offset
		}
		release()
	}

	t.Fatal("no free ports on loopback")
	return 0
}

// reservePort locks a free port's file in dir. A test in another process may have chosen the port without listening on
// it yet.
func reservePort(t testing.TB, dir string, port int) (lock *os.File, ok bool) {
	t.Helper()

	lock, err := os.OpenFile(filepath.Join(dir, fmt.Sprint(port)), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		lock.Close()
		return nil, false
	}

	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		lock.Close()
		return nil, false
	}
	listener.Close()
	return lock, true
}
