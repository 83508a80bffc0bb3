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
)

// A successor starts with handoverVariable set. Descriptor linkFD is a Unix socket to its predecessor, and the
// listening sockets follow. The predecessor writes an offer, and the successor writes a result. The two may be
// different versions, so fields can only be added.
const (
	handoverVariable = "MIRRORNET_HANDOVER"
	linkFD           = 3
)

type offer struct {
	Sockets []socket
	State   []byte
}

type result struct {
	Error string // empty if the successor serves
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
	cmd, link, passed, err := s.startSuccessor()
	if err != nil {
		return 0, fmt.Errorf("cannot start the new process: %w", err)
	}
	defer link.Close()
	ctx, cancel := context.WithTimeoutCause(ctx, StartTimeout, fmt.Errorf("it was not ready after %s", StartTimeout))
	defer cancel()
	defer context.AfterFunc(ctx, func() { link.SetDeadline(time.Now()) })()
	var r result
	_ = json.NewEncoder(link).Encode(offer{passed, state}) // if this fails, so does the read
	if json.NewDecoder(link).Decode(&r) == nil && r.Error == "" {
		if err = notify("MAINPID=" + strconv.Itoa(cmd.Process.Pid)); err == nil {
			go cmd.Wait() // the successor may exit first
			return cmd.Process.Pid, nil
		}
		r.Error = "systemd cannot be notified: " + err.Error()
	}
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
	if os.Getpid() == 1 || firstParent == 1 && s.predecessor == nil && underContainerInit() {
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

func (s *Set) startSuccessor() (cmd *exec.Cmd, link net.Conn, passed []socket, err error) {
	link, remote, err := socketPair()
	if err != nil {
		return nil, nil, nil, err
	}
	cmd = exec.Command(os.Args[0], os.Args[1:]...) // os.Executable would miss a changed symbolic link
	cmd.Env = append(os.Environ(), handoverVariable+"=1")
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = os.Stdout, os.Stderr, []*os.File{remote}
	defer remote.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range s.used {
		f, err := duplicate(k.conn)
		if errors.Is(err, net.ErrClosed) {
			continue
		} else if err != nil {
			link.Close()
			return nil, nil, nil, err
		}
		defer f.Close()
		cmd.ExtraFiles, passed = append(cmd.ExtraFiles, f), append(passed, k)
	}
	if err = cmd.Start(); err != nil {
		link.Close()
	}
	return cmd, link, passed, err
}

func socketPair() (local net.Conn, remote *os.File, err error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	syscall.CloseOnExec(fds[1])
	f, remote := os.NewFile(uintptr(fds[0]), "handover"), os.NewFile(uintptr(fds[1]), "handover")
	defer f.Close()
	if local, err = net.FileConn(f); err != nil {
		remote.Close()
	}
	return local, remote, err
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
