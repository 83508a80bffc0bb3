package runcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"syscall"
	"time"

	"mirrornet/pkg/util/cli"
)

// The exit codes of a shell.
const (
	exitCannotStart = 126
	exitNotFound    = 127
	signalBase      = 128
)

// passedOn lists the signals for the command. The signals of job control are not among them: the command shares our
// process group, so the terminal and the shell stop and continue both.
var passedOn = []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1,
	syscall.SIGUSR2, syscall.SIGALRM}

// ignoredAtStart lists the signals that the caller has turned off, as nohup does. It is read before any is caught.
var ignoredAtStart = slices.DeleteFunc(slices.Clone(passedOn), func(s os.Signal) bool { return !signal.Ignored(s) })

// findCommand looks for a program as a shell does.
func findCommand(args []string) (*exec.Cmd, error) {
	path, err := exec.LookPath(args[0])
	if err != nil && !errors.Is(err, exec.ErrDot) { // the user has put "." on the PATH
		return nil, cannotStart(args[0], err)
	}
	return &exec.Cmd{Path: path, Args: args}, nil
}

func cannotStart(name string, err error) error {
	code := exitCannotStart
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, fs.ErrNotExist) {
		code = exitNotFound
	}

	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return cli.WithExitCode(code, fmt.Errorf("cannot start %q: %w", name, err))
}

// A catcher receives the signals of a run. They end the start, and later go to the command.
type catcher struct {
	signals    chan os.Signal
	brokenPipe chan os.Signal
	started    chan struct{}
	early      chan syscall.Signal

	// late is a signal that the command has already, and that another has overtaken on its way to us.
	late os.Signal
	// interrupted is set if SIGINT has ended the start or the command.
	interrupted bool
	// toldToEnd is set if SIGTERM or SIGHUP has arrived while the command ran.
	toldToEnd bool
}

// catchSignals calls cancel if a signal arrives before endStart.
func catchSignals(cancel func()) *catcher {
	c := &catcher{
		signals:    make(chan os.Signal, len(passedOn)),
		brokenPipe: make(chan os.Signal, 1),
		started:    make(chan struct{}),
		early:      make(chan syscall.Signal, 1),
	}
	signal.Notify(c.signals, passedOn...)
	signal.Notify(c.brokenPipe, syscall.SIGPIPE) // a closed standard error must not keep the files from being removed

	go func() {
		defer close(c.early)

		for {
			select {
			case <-c.started:
				return
			case s := <-c.signals:
				if !slices.Contains(ignoredAtStart, s) {
					c.early <- s.(syscall.Signal)
					cancel()
					return
				}
			}
		}
	}()
	return c
}

// endStart returns the signal that has ended the start, or 0.
func (c *catcher) endStart() syscall.Signal {
	close(c.started)
	early := <-c.early

	c.interrupted = early == syscall.SIGINT
	return early
}

// stop is the last step of a run. It ends this process by SIGINT if that has ended the run, because a shell leaves a
// loop or script only then. The shell still shows the exit code 130.
func (c *catcher) stop() {
	signal.Stop(c.signals)
	signal.Stop(c.brokenPipe)

	canEnd := !slices.Contains(ignoredAtStart, os.Interrupt) && os.Getpid() != 1
	if c.interrupted && canEnd {
		signal.Reset(syscall.SIGINT)
		_ = syscall.Kill(os.Getpid(), syscall.SIGINT)
		time.Sleep(time.Second) // another thread may receive it
	}
}

// supervise runs the command, passes signals on, and returns the exit code.
func (c *catcher) supervise(command *exec.Cmd) (code int, err error) {
	runtime.LockOSThread() // Linux ties the command's life to the thread that starts it
	defer runtime.UnlockOSThread()

	w := startWitness()
	defer func() { w.stop() }()

	missed := c.waiting() // the command has not got these, whoever sent them
	if command, err = c.start(command); err != nil {
		return 0, err
	}
	send(command.Process, missed...)

	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()

	for {
		select {
		case s := <-c.signals:
			ends := (s == syscall.SIGTERM || s == syscall.SIGHUP) && !slices.Contains(ignoredAtStart, s)
			c.toldToEnd = c.toldToEnd || ends
			w = c.passOn(s, command.Process, w)
		case err := <-ended:
			c.interrupted = endedByInterrupt(command.ProcessState)
			return exitCode(command.ProcessState, err)
		}
	}
}

// passOn sends a signal unless the command has it already. It returns the witness for the next one.
func (c *catcher) passOn(s os.Signal, command *os.Process, w *witness) *witness {
	if s == c.late {
		c.late = nil
		return w
	}
	if w.answers() {
		send(command, s)
		return w
	}

	delivered := w.lastSignal(s)
	if !sharesGroup(command) {
		delivered = nil
	}
	next := startWitness()

	// No witness has seen the signals since. A repeated one has most likely come the same way.
	arrived := append([]os.Signal{s}, c.waiting()...)
	if !slices.Contains(arrived, delivered) {
		c.late = delivered
	}

	send(command, slices.DeleteFunc(arrived, func(each os.Signal) bool { return each == delivered })...)
	return next
}

// waiting takes the signals that have arrived.
func (c *catcher) waiting() (all []os.Signal) {
	for range len(c.signals) {
		all = append(all, <-c.signals)
	}
	return all
}

func send(p *os.Process, signals ...os.Signal) {
	for _, s := range signals {
		_ = p.Signal(s) // it may just have ended
	}
}

// start returns the command that it has started.
func (c *catcher) start(command *exec.Cmd) (*exec.Cmd, error) {
	for _, s := range ignoredAtStart {
		signal.Ignore(s) // the command inherits this
		defer signal.Notify(c.signals, s)
	}

	name := command.Args[0]
	command.SysProcAttr = endWithParent()
	err := command.Start()

	if errors.Is(err, syscall.ENOEXEC) { // a script without "#!"
		command = &exec.Cmd{Path: "/bin/sh", Args: append([]string{"sh", command.Path}, command.Args[1:]...),
			Env: command.Env, Stdin: command.Stdin, Stdout: command.Stdout, Stderr: command.Stderr,
			SysProcAttr: command.SysProcAttr}
		err = command.Start()
	}
	if err != nil {
		return nil, cannotStart(name, err)
	}
	return command, nil
}

func sharesGroup(p *os.Process) bool {
	group, err := syscall.Getpgid(p.Pid)
	return err == nil && group == syscall.Getpgrp()
}

func endedByInterrupt(state *os.ProcessState) bool {
	return state != nil && state.Sys().(syscall.WaitStatus).Signal() == syscall.SIGINT
}

func exitCode(state *os.ProcessState, waitErr error) (int, error) {
	if state == nil {
		return 0, waitErr
	}

	if status := state.Sys().(syscall.WaitStatus); status.Signaled() {
		return signalBase + int(status.Signal()), nil
	}
	return state.ExitCode(), nil
}
