package loopback

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"
)

// endTime is how long a process may take to exit before it is killed.
const endTime = 10 * time.Second

// process is one program that the demo started.
type process struct {
	name    string
	log     string   // file that receives its output
	earlier int64    // bytes of log that earlier runs wrote
	pidFile string   // holds its process ID while it runs
	restart string   // command that restarts it
	env     []string // nil inherits the environment
	cmd     *exec.Cmd
	done    chan struct{} // closed on exit
	err     error         // exit status; valid after done is closed
}

func (p *process) pid() int { return p.cmd.Process.Pid }

// signal sends s to the process and its successors, unless all have exited.
func (p *process) signal(s syscall.Signal) {
	select {
	case <-p.done:
	default:
		syscall.Kill(-p.pid(), s)
	}
}

// processes holds the started processes in start order.
type processes struct {
	mu   sync.Mutex // guards all
	all  []*process
	dead chan *process
}

func (ps *processes) start(p *process, program string, args ...string) error {
	if err := os.MkdirAll(filepath.Dir(p.log), 0o755); err != nil {
		return err
	}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	p.earlier, _ = log.Seek(0, io.SeekEnd) // 0 after an error

	p.cmd = exec.Command(program, args...)
	// Stderr is a pipe, so that Wait also waits for the process that "edge restart" starts.
	p.cmd.Stdout, p.cmd.Stderr = log, io.MultiWriter(log)
	p.cmd.Env = p.env
	p.cmd.SysProcAttr = attributes() // the demo handles Ctrl-C, and stops its children in order
	if err := p.cmd.Start(); err != nil {
		log.Close()
		return err
	}

	err = os.WriteFile(p.pidFile, fmt.Appendln(nil, p.pid()), 0o644)

	p.done = make(chan struct{})
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.dead == nil {
		ps.dead = make(chan *process, 64)
	}
	ps.all = append(ps.all, p)

	go func() {
		p.err = p.cmd.Wait()
		if p.err == nil {
			p.err = errEnded
		}
		log.Close()
		os.Remove(p.pidFile)
		close(p.done)
		ps.dead <- p
	}()
	return err
}

func (ps *processes) list() []*process {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	return slices.Clone(ps.all)
}

// ended returns a process that has exited, or nil.
func (ps *processes) ended() *process {
	for _, p := range ps.list() {
		select {
		case <-p.done:
			return p
		default:
		}
	}
	return nil
}

// wait calls onExit for each process that exits, until ctx is done.
func (ps *processes) wait(ctx context.Context, onExit func(*process)) error {
	for {
		select {
		case p := <-ps.dead:
			onExit(p)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// end stops the edges first, then memcached and the origin.
func (ps *processes) end() {
	all := ps.list()
	slices.Reverse(all)
	var wg sync.WaitGroup
	stop := func(p *process) {
		p.signal(syscall.SIGTERM)
		p.signal(syscall.SIGCONT) // a stopped process cannot handle SIGTERM
		select {
		case <-p.done:
		case <-time.After(endTime):
			p.signal(syscall.SIGKILL)
			<-p.done
		}
	}
	for _, edges := range []bool{true, false} {
		for _, p := range all {
			if (len(p.name) > 4 && p.name[:4] == "edge") == edges {
				wg.Go(func() { stop(p) })
			}
		}
		wg.Wait()
	}
}
