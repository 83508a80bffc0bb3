package runcmd

import (
	"io"
	"os"
	"os/exec"
	"syscall"

	"mirrornet/pkg/util/cli"
)

// A witness tells whether a signal went to our whole process group, as Ctrl-C does. The command then has it already,
// and must not get it twice. Go does not reveal a signal's sender, so the witness is an idle cat in the group: such a
// signal ends it before it can repeat another byte.
//
// It is nil on a system without sh and cat.
type witness struct {
	process *exec.Cmd
	in      io.Writer
	out     io.Reader
}

func startWitness() *witness {
	process := exec.Command("/bin/sh", "-c", "ulimit -c 0; exec cat") // SIGQUIT must leave no core file
	in, err := process.StdinPipe()
	if err != nil {
		return nil
	}
	out, err := process.StdoutPipe()
	if err != nil || process.Start() != nil {
		return nil
	}

	w := &witness{process, in, out}
	if !w.answers() {
		w.stop()
		return nil
	}
	return w
}

func (w *witness) answers() bool {
	if w == nil {
		return false
	}
	_ = w.process.Process.Signal(syscall.SIGCONT) // it may have been stopped with the group

	line := []byte{'\n'}
	if _, err := w.in.Write(line); err != nil {
		return false
	}
	_, err := w.out.Read(line)
	return err == nil
}

// lastSignal returns the signal that has ended the witness, or nil. A nil witness guesses whether the terminal has sent
// the signal that we have received.
func (w *witness) lastSignal(received os.Signal) os.Signal {
	if w == nil {
		hasKey := received == syscall.SIGINT || received == syscall.SIGQUIT
		if hasKey && cli.IsTerminal(os.Stdin) {
			return received
		}
		return nil
	}

	_ = w.process.Wait()
	if code, _ := exitCode(w.process.ProcessState, nil); code > signalBase {
		return syscall.Signal(code - signalBase)
	}
	return nil
}

func (w *witness) stop() {
	if w != nil {
		_ = w.process.Process.Kill()
		_ = w.process.Wait()
	}
}
