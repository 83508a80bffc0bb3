package sockets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/util/words"
)

// A successor starts with handoverVariable set. Descriptor controlFD is the control socket, a Unix socket to its
// predecessor. The listening sockets and the pipes follow. The predecessor writes an offer. The successor writes a
// result, and later a report. The two may be different versions, so fields can only be added.
const (
	handoverVariable = "MIRRORNET_HANDOVER"
	controlFD        = 3
)

type offer struct {
	Sockets []socket
	State   []byte
	Pipes   []offeredPipe `json:"Links"`
}

type result struct {
	Error string   // empty if the successor serves
	Pipes []string `json:"Links"` // the kinds of pipes that it has taken
}

// A report tells the predecessor why its successor will exit.
type report struct {
	Replaced bool `json:",omitempty"` // by a further handover
	Stopping bool `json:",omitempty"`
}

// StartTimeout limits the time from the start of a successor to its call of [Set.Ready].
const StartTimeout = time.Minute

// firstParent is the process that started this one. Init adopts an orphan later.
var firstParent = os.Getppid()

// HandOver runs this process's command line again, passes it the sockets and state, and waits until it is ready. Both
// processes then accept clients. After an error, the new process is gone and the sockets work as before.
func (s *Set) HandOver(ctx context.Context, state []byte) (pid int, err error) {
	if err := s.checkSupervisor(); err != nil {
		return 0, err
	}

	passed := offer{State: state}
	cmd, control, err := s.startSuccessor(&passed)
	if err != nil {
		return 0, fmt.Errorf("cannot start the new process: %w", err)
	}

	ctx, cancel := context.WithTimeoutCause(ctx, StartTimeout,
		fmt.Errorf("it was not ready after %s", words.Duration(StartTimeout)))
	defer cancel()
	defer context.AfterFunc(ctx, func() { control.SetDeadline(time.Now()) })()

	var r result
	messages := json.NewDecoder(control)
	_ = json.NewEncoder(control).Encode(passed) // if this fails, so does the read
	if messages.Decode(&r) == nil && r.Error == "" {
		err := notify("MAINPID=" + strconv.Itoa(cmd.Process.Pid))
		if err == nil {
			s.successor = watchSuccessor(cmd, control, messages, r)
			s.predecessor.tell(report{Replaced: true})
			return cmd.Process.Pid, nil
		}
		r.Error = "systemd cannot be notified: " + err.Error()
	}

	control.Close()
	cmd.Process.Kill()
	cmd.Wait()
	switch {
	case r.Error != "":
		return 0, fmt.Errorf("the new process failed: %s", r.Error)
	case ctx.Err() != nil:
		return 0, fmt.Errorf("the new process was killed: %w", context.Cause(ctx))
	}
	return 0, fmt.Errorf("the new process of %s ended with %s; see the log", cmd.Path, cmd.ProcessState)
}

// checkSupervisor returns an error if the exit of this process would end its successor too.
func (s *Set) checkSupervisor() error {
	childOfInit := firstParent == 1 && s.predecessor == nil
	if os.Getpid() == 1 || (childOfInit && underContainerInit()) {
		return errors.New("this is a container's main process, so its exit would end the new process too; " +
			"restart the container instead")
	}
	if os.Getenv("SYSTEMD_EXEC_PID") == strconv.Itoa(os.Getpid()) && os.Getenv("NOTIFY_SOCKET") == "" {
		return errors.New("systemd would end the new process when this one exits; write Type=notify in the unit")
	}
	return nil
}

// underContainerInit reports whether process 1 is an init that exits with its first child.
func underContainerInit() bool {
	name, _ := os.ReadFile("/proc/1/comm")
	return slices.Contains([]string{"docker-init", "podman-init", "tini", "dumb-init", "catatonit"},
		strings.TrimSpace(string(name)))
}

// startSuccessor starts the new process, and lists its descriptors in passed.
func (s *Set) startSuccessor(passed *offer) (*exec.Cmd, net.Conn, error) {
	control, remote, err := socketPair(syscall.SOCK_STREAM)
	if err != nil {
		return nil, nil, err
	}

	cmd := exec.Command(os.Args[0], os.Args[1:]...) // os.Executable would miss a changed symbolic link
	cmd.Env = append(os.Environ(), handoverVariable+"=1")
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.ExtraFiles = []*os.File{remote}
	defer func() {
		for _, f := range cmd.ExtraFiles {
			f.Close()
		}
	}()

	err = s.addFiles(cmd, passed)
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		control.Close()
		return nil, nil, err
	}
	return cmd, control, nil
}

// addFiles adds the open sockets and pipes to cmd and to passed.
func (s *Set) addFiles(cmd *exec.Cmd, passed *offer) (failure error) {
	add := func(c syscall.Conn) bool {
		f, err := duplicate(c)
		if err == nil {
			cmd.ExtraFiles = append(cmd.ExtraFiles, f)
		} else if !errors.Is(err, net.ErrClosed) {
			failure = err
		}
		return err == nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	for _, sock := range s.used {
		if add(sock.conn) {
			passed.Sockets = append(passed.Sockets, sock)
		}
	}
	for _, l := range s.pipes.offered {
		if add(l.conn) {
			passed.Pipes = append(passed.Pipes, l)
		}
	}
	return failure
}

func socketPair(socketType int) (local *net.UnixConn, remote *os.File, err error) {
	syscall.ForkLock.RLock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, socketType, 0)
	if err == nil {
		syscall.CloseOnExec(fds[0])
		syscall.CloseOnExec(fds[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}

	remote = os.NewFile(uintptr(fds[1]), "handover")
	local, err = unixConn(os.NewFile(uintptr(fds[0]), "handover"))
	if err != nil {
		remote.Close()
	}
	return local, remote, err
}

// unixConn takes over a Unix socket and closes f.
func unixConn(f *os.File) (*net.UnixConn, error) {
	defer f.Close()

	c, err := net.FileConn(f)
	if err != nil {
		return nil, err
	}

	unix, ok := c.(*net.UnixConn)
	if !ok {
		c.Close()
		return nil, fmt.Errorf("%s is not a Unix socket", f.Name())
	}
	return unix, nil
}

// duplicate returns a second descriptor of a socket. With the socket's File method, os/exec would switch both
// descriptors to blocking mode, in which Close cannot interrupt Accept.
func duplicate(c syscall.Conn) (f *os.File, err error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return nil, err
	}
	closed := raw.Control(func(fd uintptr) {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
		var second int
		if second, err = syscall.Dup(int(fd)); err == nil {
			syscall.CloseOnExec(second)
			f = os.NewFile(uintptr(second), "socket")
		}
	})
	return f, errors.Join(closed, err)
}
