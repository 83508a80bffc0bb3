package sockets

import (
	"slices"

	"github.com/coreos/go-systemd/v22/activation"
	"github.com/coreos/go-systemd/v22/daemon"
)

func (s *Set) inheritFromSystemd() error {
	for _, f := range activation.Files(true) {
		if err := s.add(socket{Activated: true}, f); err != nil {
			return err
		}
	}
	return nil
}

// Activated reports whether systemd holds a socket that is in use. Its clients wait while no process accepts them.
func (s *Set) Activated() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.used, func(k socket) bool { return k.Activated })
}

// Ready tells the predecessor or systemd that this process serves.
func (s *Set) Ready() error {
	if s.predecessor != nil {
		return s.predecessor.ready()
	}
	return notify(daemon.SdNotifyReady)
}

// Stopping tells systemd that the service is shutting down.
func (s *Set) Stopping() {
	_ = notify(daemon.SdNotifyStopping) // systemd notices the exit anyway
}

// notify sends a state to systemd. Without NOTIFY_SOCKET it does nothing.
func notify(state string) error {
	_, err := daemon.SdNotify(false, state)
	return err
}
