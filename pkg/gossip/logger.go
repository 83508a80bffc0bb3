package gossip

import (
	"context"
	"log"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// At most maxWarnings of memberlist's warnings are logged per warningsTime, so that stray traffic cannot fill the log.
const (
	maxWarnings  = 20
	warningsTime = 10 * time.Second
)

// lineLog converts memberlist's log lines to slog records. Errors and warnings become warnings, and other lines become
// debug records.
type lineLog struct {
	to      *slog.Logger
	suspect func(node string)
	refuted func() // optional; called when this node refutes a suspicion
	now     func() time.Time

	// stopping makes all lines debug records. A stopping node's probes fail although the other nodes are healthy.
	stopping atomic.Bool

	mu      sync.Mutex // guards the fields below
	began   time.Time  // start of the current warningsTime
	warned  int
	dropped int
	advised map[string]time.Time // when each line about failed UDP probes was logged
}

func (l *lineLog) logger() *log.Logger { return log.New(l, "", 0) }

// Write handles one line from log.Logger.
func (l *lineLog) Write(p []byte) (int, error) {
	line := strings.TrimRight(string(p), "\n")
	level := slog.LevelDebug
	if prefix, rest, ok := strings.Cut(line, "] "); ok && strings.HasPrefix(prefix, "[") {
		line = rest
		switch prefix {
		case "[ERR", "[ERROR", "[WARN":
			level = slog.LevelWarn
		}
	}
	line = strings.TrimPrefix(line, "memberlist: ")

	if l.stopping.Load() {
		l.to.Debug("gossip: " + line)
		return len(p), nil
	}

	if name, ok := strings.CutPrefix(line, "Suspect "); ok {
		name, ok = strings.CutSuffix(name, " has failed, no acks received")
		if ok {
			l.suspect(name)
		}
	}
	refutes := strings.HasPrefix(line, "Refuting a suspect message") || strings.HasPrefix(line, "Refuting a dead message")
	if refutes && l.refuted != nil {
		l.refuted()
	}

	if strings.HasPrefix(line, "Refuting an alive message") {
		level = slog.LevelDebug // normal after a restart; NotifyConflict reports a real rival
	}
	if strings.HasPrefix(line, `discarding stream with unacceptable label "":`) {
		level = slog.LevelDebug // a test of the port, as by edge join; an edge always sends a label
	}
	if strings.HasSuffix(line, " over TCP but UDP probes failed, network may be misconfigured") {
		if l.mayAdvise(line) {
			line += ": let firewalls pass UDP to the gossip ports, and set gossip.advertise to an address at which others " +
				"reach this node"
		} else {
			level = slog.LevelDebug // every probe repeats the line
		}
	}

	if level == slog.LevelWarn && !l.mayWarn() {
		return len(p), nil
	}
	l.to.Log(context.Background(), level, "gossip: "+line)
	return len(p), nil
}

// mayWarn counts a warning and reports whether it may be logged.
func (l *lineLog) mayWarn() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := l.now(); now.Sub(l.began) >= warningsTime {
		if l.dropped > 0 {
			l.to.Warn("gossip: warnings were suppressed", "dropped", l.dropped, "since", l.began)
		}
		l.began = now
		l.warned = 0
		l.dropped = 0
	}
	if l.warned >= maxWarnings {
		l.dropped++
		return false
	}
	l.warned++
	return true
}

// mayAdvise reports whether line may be logged with advice, which happens once per adviceTime.
func (l *lineLog) mayAdvise(line string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	maps.DeleteFunc(l.advised, func(_ string, at time.Time) bool { return now.Sub(at) >= adviceTime })
	if _, told := l.advised[line]; told {
		return false
	}
	if l.advised == nil {
		l.advised = map[string]time.Time{}
	}
	l.advised[line] = now
	return true
}
