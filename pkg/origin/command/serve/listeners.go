package serve

import (
	"fmt"
	"sync/atomic"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
)

// listeners opens the server's sockets when its data is open, or earlier if a replica must pull that first.
type listeners struct {
	config   origin.ServeConfig
	early    *origin.NoData
	progress atomic.Pointer[func() apispec.Pull] // several sources pull one after another
}

func (l *listeners) reportFirstPull(progress func() apispec.Pull) (err error) {
	l.progress.Store(&progress)
	if l.early != nil {
		return nil
	}

	l.early, err = origin.ListenDuringFirstPull(l.config, func() apispec.Pull { return (*l.progress.Load())() })
	if err != nil {
		return explainListen(err)
	}

	l.config.Logger.Info("answering 503 until the first pull has ended", "addr", l.early.Addr().String())
	return nil
}

// serverOf returns the server of a handler. That server then owns the sockets.
func (l *listeners) serverOf(h *origin.Handler) (*origin.Server, error) {
	if early := l.early; early != nil {
		l.early = nil
		return early.Finish(h)
	}

	l.config.Handler = h
	s, err := origin.Listen(l.config)
	if err != nil {
		return nil, explainListen(err)
	}
	return s, nil
}

func (l *listeners) close() {
	if l.early != nil {
		l.early.Close()
	}
}

func explainListen(err error) error {
	return fmt.Errorf("%w; choose another address or stop the process that uses it", err)
}
