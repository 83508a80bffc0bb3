package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/util/wake"
)

const (
	quietTime    = time.Second      // time without a new connection after which a listener is quiet
	maxQuietWait = 10 * time.Second // maximum wait, because a monitor may never stop connecting
)

// watchedListener records when the last client connected. It also logs when the process runs out of file descriptors.
type watchedListener struct {
	net.Listener
	logger *slog.Logger
	last   atomic.Pointer[time.Time] // last accepted connection, or nil
	full   atomic.Pointer[time.Time] // last shortage of file descriptors, or nil
}

// fullAgain is the time without a shortage of file descriptors after which the next shortage is logged.
const fullAgain = 10 * time.Minute

func (l *watchedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		now := time.Now()
		l.last.Store(&now)
	} else if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		l.reportFull(err)
	}
	return c, err
}

func (l *watchedListener) reportFull(err error) {
	now := time.Now()
	if before := l.full.Swap(&now); before != nil && now.Sub(*before) < fullAgain {
		return
	}
	var limit syscall.Rlimit
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit)
	l.logger.Error("no file descriptors are left, so new connections wait or fail; raise the limit (ulimit -n, "+
		"LimitNOFILE= of systemd, --ulimit nofile= of docker)",
		"limit", limit.Cur, "listener", l.Addr().String(), "error", err)
}

// waitForQuiet waits until no new clients connect, for at most maxQuietWait. Other nodes stop routing to a leaving node
// within half a second. But redirected clients are still on their way, and resolvers cache the address for its TTL.
// Closing the listener early would reset those connections.
func waitForQuiet(ctx context.Context, listeners ...*watchedListener) {
	begin := time.Now()
	ctx, cancel := context.WithTimeout(ctx, maxQuietWait)
	defer cancel()
	for {
		since := begin
		for _, a := range listeners {
			if last := a.last.Load(); last != nil && last.After(since) {
				since = *last
			}
		}
		wait := quietTime - time.Since(since)
		if wait <= 0 {
			return
		}
		if !wake.After(ctx, wait) {
			return
		}
	}
}
