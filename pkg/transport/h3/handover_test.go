package h3

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
	"golang.org/x/net/ipv4"

	"mirrornet/pkg/transport/sockets"
)

// A process is a server with its own descriptors of the socket and the pipes.
type process struct {
	*Server
	stop  func()
	ended chan error
}

// named returns a handler that sends its name and then echoes the request body.
func named(name string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, name)
		w.(http.Flusher).Flush()
		io.Copy(w, r.Body)
	})
}

// inherit returns a descriptor as a new process gets it. The File method would make the socket block for a moment, also
// for the server that reads it.
func inherit(socket syscall.Conn) (*os.File, error) {
	var descriptor int
	var failure error

	closed := must(socket.SyscallConn()).Control(func(fd uintptr) { descriptor, failure = syscall.Dup(int(fd)) })
	if closed != nil || failure != nil {
		return nil, errors.Join(closed, failure)
	}

	syscall.CloseOnExec(descriptor)
	return os.NewFile(uintptr(descriptor), "socket"), nil
}

func (f *fixture) duplicateSocket() net.PacketConn {
	file := must(inherit(f.socket.(*net.UDPConn)))
	defer file.Close()

	socket := must(net.FilePacketConn(file))
	f.Cleanup(func() { socket.Close() })
	return socket
}

// start runs a process that takes over from old, which may be nil.
func (f *fixture) start(name string, old *process) *process {
	var pipes []sockets.Pipe
	if old != nil {
		for _, pipe := range old.Pipes() {
			file, err := inherit(pipe.Conn)
			if err != nil {
				continue // its process has ended
			}
			pipes = append(pipes, sockets.Pipe{Name: pipe.Name, Conn: must(net.FileConn(file)).(*net.UnixConn)})
			file.Close()
		}
	}

	c := f.config
	c.Handler = named(name)
	ctx, stop := context.WithCancel(f.Context())
	p := &process{Server: NewServer(f.duplicateSocket(), c, pipes), stop: stop, ended: make(chan error, 1)}
	go func() { p.ended <- p.Run(ctx) }()
	f.Cleanup(p.Abort)

	if old != nil {
		old.HandOver(time.Minute)
		<-p.relay.predecessors[len(pipes)-1].released.Done()
	}
	return p
}

// begin starts a request on a new connection, and checks which process serves it.
func (f *fixture) begin(want string) (finish func() error) {
	f.Helper()
	c := f.dial()
	upload, download := post(c)

	name := make([]byte, len(want))
	if _, err := io.ReadFull(download, name); err != nil || string(name) != want {
		f.Fatalf("served by %q, want %s: %v", name, want, err)
	}

	return func() error {
		defer c.CloseWithError(quic.ApplicationErrorCode(http3.ErrCodeNoError), "")

		sent := bytes.Repeat([]byte("ACGT"), 1<<17)
		go func() {
			upload.Write(sent)
			if !f.mayMissEnd {
				upload.Close()
			}
		}()

		if f.mayMissEnd {
			defer io.Copy(io.Discard, download)
			defer upload.Close()
			download = io.LimitReader(download, int64(len(sent)))
		}

		received, err := io.ReadAll(download)
		if err == nil && !bytes.Equal(received, sent) {
			return errors.New("the echo differs")
		}
		return err
	}
}

func (f *fixture) check(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func skipWithoutPipes(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs the sockets of Linux")
	}
}

func TestRequestsOutliveHandovers(t *testing.T) {
	skipWithoutPipes(t)
	f := newFixture(t)
	f.config.ShutdownTimeout = time.Nanosecond // does not apply to a handover

	a := f.start("a", nil)
	finishA := f.begin("a")
	b := f.start("b", a)
	finishB := f.begin("b")
	c := f.start("c", b)
	f.check(f.begin("c")())

	f.check(finishB())
	f.check(<-b.ended)

	f.start("d", c)
	f.check(f.begin("d")())
	f.check(finishA())
	f.check(<-a.ended)
}

// lateSource is a socket whose read ends some time after the deadline, as on a busy machine.
type lateSource struct {
	begun       chan struct{}
	interrupted chan struct{}
	ended       atomic.Bool
}

func (s *lateSource) SetReadDeadline(t time.Time) error {
	if !t.IsZero() {
		close(s.interrupted)
	}
	return nil
}

func (s *lateSource) ReadBatch([]ipv4.Message, int) (int, error) {
	close(s.begun)
	<-s.interrupted

	for range 10_000 {
		runtime.Gosched()
	}
	s.ended.Store(true)
	return 0, nil
}

func TestSocketIsReleasedAfterTheLastRead(t *testing.T) {
	skipWithoutPipes(t)
	r := must(newRelay(newFixture(t).socket.(*net.UDPConn), nil))
	defer r.close()

	socket := &lateSource{begun: make(chan struct{}), interrupted: make(chan struct{})}
	r.readFrom(socket)
	go r.ReadBatch(nil, 0)
	<-socket.begun

	r.readFrom(r.inbox)
	if !socket.ended.Load() {
		t.Error("the relay has left the socket while it still reads it")
	}
}

func TestRequestsEndAfterHandover(t *testing.T) {
	skipWithoutPipes(t)
	for name, end := range map[string]func(old, next *process){
		"the time is up":      func(old, _ *process) { old.Abort() },
		"the successor stops": func(_, next *process) { next.stop() },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			old := f.start("old", nil)
			finish := f.begin("old")

			end(old, f.start("new", old))
			if err := <-old.ended; !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the server ended with %v", err)
			}
			if err := finish(); err == nil || errors.As(err, new(*quic.IdleTimeoutError)) {
				t.Errorf("the client was not told: %v", err)
			}
		})
	}
}

func TestStuckPredecessorDelaysNobody(t *testing.T) {
	skipWithoutPipes(t)
	own, pipe, err := sockets.NewPipe("01020304")
	if err != nil {
		t.Fatal(err)
	}

	p, message := watchPredecessor(pipe), make([]byte, initialPacketSize)
	for range 10_000 {
		if !p.send(message) {
			t.Fatal("a full pipe counts as ended")
		}
	}

	own.Close()
	if p.send(message) {
		t.Error("a closed pipe counts as open")
	}
}

// narrowPath drops the packets that do not fit into an IPv6 packet of 1280 bytes.
type narrowPath struct{ net.PacketConn }

func (p narrowPath) WriteTo(b []byte, to net.Addr) (int, error) {
	if len(b) > 1280-48 {
		return len(b), nil
	}
	return p.PacketConn.WriteTo(b, to)
}

func TestSmallestMTU(t *testing.T) {
	simulate(t, func(t *testing.T, f *fixture) {
		f.socket, f.config.Handler = narrowPath{f.socket}, named("narrow")
		f.serve()
		f.check(f.begin("narrow")())
	})
}

func FuzzForwardedPacket(f *testing.F) {
	own := tag{1, 2, 3, 4}
	id := string(must(own.GenerateConnectionID()).Bytes())
	for _, packet := range []string{"", "\x40" + id, "\xc0\x00\x00\x00\x01\x0c" + id, "\xc0\x00\x00\x00\x01\x0d" + id} {
		f.Add([]byte(packet), []byte("control"))
	}

	f.Fuzz(func(t *testing.T, packet, control []byte) {
		if own.owns(packet) && !strings.Contains(string(packet), string(own[:])) {
			t.Errorf("%x lacks the tag", packet)
		}

		got := ipv4.Message{Buffers: [][]byte{make([]byte, len(packet))}, OOB: make([]byte, 128)}
		parseMessage(packet, &got) // must not panic

		control = control[:min(len(control), 128)]
		client := net.UDPAddrFromAddrPort(netip.MustParseAddrPort("[fe80::1%eth0]:443"))
		sent := ipv4.Message{Buffers: [][]byte{packet}, N: len(packet), OOB: control, NN: len(control), Addr: client}
		if !parseMessage(appendMessage(nil, &sent), &got) {
			t.Fatal("the message is invalid")
		}

		same := bytes.Equal(got.Buffers[0][:got.N], packet) && bytes.Equal(got.OOB[:got.NN], control)
		if !same || got.Addr.String() != client.String() {
			t.Errorf("got %+v, want %+v", got, sent)
		}
	})
}
