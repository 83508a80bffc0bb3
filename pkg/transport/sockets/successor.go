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
)

// A Successor is the process that [Set.HandOver] started.
type Successor struct {
	pipeKinds []string
	ended     chan struct{}
	mustExit  bool  // set before ended closes
	failure   error // likewise
}

// Successor returns nil unless [Set.HandOver] has succeeded.
func (s *Set) Successor() *Successor { return s.successor }

// TookPipes reports whether the process has called [Set.TakePipes] for a kind.
func (s *Successor) TookPipes(kind string) bool { return slices.Contains(s.pipeKinds, kind) }

// Wait waits until the process ends or ctx is done. The error is nil unless the process ended unexpectedly. If mustExit
// is true, systemd learns of the end only when this process exits.
func (s *Successor) Wait(ctx context.Context) (mustExit bool, err error) {
	select {
	case <-s.ended:
		return s.mustExit, s.failure
	case <-ctx.Done():
		return false, nil
	}
}

func watchSuccessor(cmd *exec.Cmd, control net.Conn, reports *json.Decoder, r result) *Successor {
	s := &Successor{pipeKinds: r.Pipes, ended: make(chan struct{})}

	go func() {
		defer close(s.ended)

		last, exited := readReports(reports)
		control.Close()

		isMain := exited && !last.Replaced
		s.mustExit = isMain && os.Getenv("NOTIFY_SOCKET") != ""

		switch {
		case !s.mustExit:
			if err := cmd.Wait(); err != nil && !last.Replaced {
				s.failure = fmt.Errorf("the new process %d ended: %w", cmd.Process.Pid, err)
			}
		case !last.Stopping:
			s.failure = fmt.Errorf("the new process %d ended unexpectedly", cmd.Process.Pid)
		}
	}()
	return s
}

// readReports returns the sum of all reports, and whether the other side has closed the control socket.
func readReports(reports *json.Decoder) (sum report, closed bool) {
	for {
		if err := reports.Decode(&sum); err != nil {
			return sum, !errors.Is(err, os.ErrDeadlineExceeded)
		}
	}
}
