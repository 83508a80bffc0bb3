package main

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// A request that arrives while no origin runs is served by the next process.
func TestSocketActivation(t *testing.T) {
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer socket.Close()
	file, err := socket.(*net.TCPListener).File()
	must(t, err)
	defer file.Close()
	systemd, err := net.ListenPacket("unixgram", filepath.Join(t.TempDir(), "n"))
	must(t, err)
	defer systemd.Close()
	expect := func(want string) {
		systemd.SetReadDeadline(time.Now().Add(time.Minute))
		message := make([]byte, 64)
		if n, _, err := systemd.ReadFrom(message); string(message[:n]) != want {
			t.Fatalf("%q, %v; want %s", message[:n], err, want)
		}
	}
	for range 2 {
		client, err := net.Dial("tcp", socket.Addr().String())
		must(t, err)
		io.WriteString(client, "GET /info/ping HTTP/1.1\r\nHost: localhost\r\n\r\n")
		c := exec.CommandContext(t.Context(), "sh", "-c", `LISTEN_PID=$$ exec origin serve --listen "$0" --db "$1"`,
			socket.Addr().String(), sampleFile(t))
		c.Env = append(os.Environ(), "LISTEN_FDS=1", "NOTIFY_SOCKET="+systemd.LocalAddr().String())
		c.ExtraFiles = []*os.File{file}
		must(t, c.Start())
		expect("READY=1")
		response, err := http.ReadResponse(bufio.NewReader(client), nil)
		must(t, err)
		client.Close()
		if response.StatusCode != http.StatusOK {
			t.Error(response.Status)
		}
		must(t, c.Process.Signal(syscall.SIGTERM))
		expect("STOPPING=1")
		must(t, c.Wait())
	}
}
