package sockets

import (
	"errors"
	"net"
	"testing"
	"time"
)

func TestPausedClientsWaitForResume(t *testing.T) {
	var cs Connections
	socket, err := new(Set).Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := cs.Pausable(socket)
	defer l.Close()

	results := make(chan error, 1)
	pauseAndAccept := func() {
		if err := cs.DrainPaused(t.Context(), time.Minute); err != nil {
			t.Fatal(err)
		}
		go func() {
			c, err := l.Accept()
			if err == nil {
				c.Close()
			}
			results <- err
		}()
	}

	pauseAndAccept()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	select {
	case err := <-results:
		t.Fatalf("Accept returned %v during the pause", err)
	case <-time.After(50 * time.Millisecond):
	}

	cs.Resume()
	if err := <-results; err != nil {
		t.Error(err)
	}

	pauseAndAccept()
	l.Close()
	if err := <-results; !errors.Is(err, net.ErrClosed) {
		t.Errorf("Accept returned %v after Close", err)
	}
}
