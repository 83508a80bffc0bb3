package warm

import (
	"bufio"
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/header"
)

const (
	maxStreams = 4
	maxTime    = time.Minute
	chunkBytes = 16 << 10
)

// Export reads a donor's cache for one stream.
type Export interface {
	// Get returns the entries that make up a key's response. It returns nil if there is no valid response.
	Get(ctx context.Context, key string) (entries []*store.Response, fresh bool)
	// Invalidated reports whether a key has been invalidated since the export began.
	Invalidated(key string) bool
}

// Server sends a node's entries. Set all exported fields before its first use.
type Server struct {
	Usage     *Usage
	Token     string
	Keys      func() [][]byte // the gossip keys
	Bandwidth int64           // bytes per second, for all streams together
	Export    func() Export
	Now       func() time.Time

	streams atomic.Int32
	start   sync.Once
	limiter *rate.Limiter
}

// ServeHTTP handles a request of [Pull].
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	keys, err := deriveKeys(s.Token, s.Keys())
	q, key, ok := parseRequest(r.Header.Get(header.Warm), keys)
	if err != nil || !ok {
		http.Error(w, "only nodes of this network may copy the cache", http.StatusForbidden)
		return
	}
	if now := s.Now().Unix(); q.at < now-replayWindow || q.at > now+replayWindow {
		w.Header().Set(header.WarmTime, strconv.FormatInt(now, 10))
		http.Error(w, "sign the request with the time in "+header.WarmTime, http.StatusForbidden)
		return
	}
	salt := rand.Text()
	frames, err := newFramer(key, q.nonce+salt)
	defer s.streams.Add(-1)
	if s.streams.Add(1) > maxStreams || err != nil {
		http.Error(w, "this node cannot send its cache now", http.StatusServiceUnavailable)
		return
	}
	s.start.Do(func() { s.limiter = rate.NewLimiter(rate.Limit(s.Bandwidth), burst(s.Bandwidth)) })
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set(header.WarmSalt, salt)
	q.Time, q.Bandwidth = min(q.Time, maxTime), min(q.Bandwidth, s.Bandwidth)
	ctx, cancel := context.WithTimeout(r.Context(), q.Time)
	defer cancel()
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Now().Add(q.Time)) // only a test's writer lacks deadlines
	defer control.SetWriteDeadline(time.Time{})
	paced := pacedWriter{ctx, w, []*rate.Limiter{s.limiter, rate.NewLimiter(rate.Limit(q.Bandwidth), burst(q.Bandwidth))}}
	out := sender{Limits: q.Limits, frames: frames, export: s.Export(), out: bufio.NewWriterSize(paced, chunkBytes),
		end: time.Now().Add(q.Time * 9 / 10)} // the last frames must arrive before the receiver's timeout

	_ = control.Flush()
	out.run(ctx, s.Usage.Ranking())
}

// burst allows for timers that fire 20 ms late.
func burst(bandwidth int64) int { return int(min(max(chunkBytes, bandwidth/50), 1<<30)) }

// sender writes one stream. After a failed write, out discards the rest and the request's context ends.
type sender struct {
	Limits // Bytes counts down
	frames *framer
	export Export
	out    *bufio.Writer
	end    time.Time
	sent   []string
}

// run sends the fresh entries, then the stale ones, then the withdrawals.
func (s *sender) run(ctx context.Context, queue []Use) {
	ranked := len(queue)
	for i := 0; i < len(queue) && s.Bytes > entryOverhead && ctx.Err() == nil && time.Now().Before(s.end); i++ {
		entries, fresh := s.export.Get(ctx, queue[i].Key)
		if len(entries) > 0 && !fresh && i < ranked {
			queue = append(queue, queue[i])
			continue
		}
		for _, r := range entries {
			s.send(Entry{Response: r, Uses: queue[i].Uses})
		}
	}
	s.out.Flush()
	for _, key := range s.sent {
		if s.export.Invalidated(key) {
			s.out.Write(s.frames.seal(Entry{Response: &store.Response{Key: key}, Withdrawn: true}.encode()))
		}
	}
	s.out.Write(s.frames.seal(nil))
	s.out.Flush()
}

// send skips an entry that is too large for the remaining time or memory.
func (s *sender) send(e Entry) {
	content := e.encode()
	size := int64(len(content) + entryOverhead)
	if size > min(s.Bytes, maxFrame) || float64(size) > time.Until(s.end).Seconds()*float64(s.Bandwidth) {
		s.Bytes -= entryOverhead // limits the search for an entry that fits
		return
	}
	s.Bytes -= size
	s.sent = append(s.sent, strings.Clone(e.Key))
	s.out.Write(s.frames.seal(content))
}

// pacedWriter writes no faster than any of its limiters allows.
type pacedWriter struct {
	ctx      context.Context
	w        http.ResponseWriter
	limiters []*rate.Limiter
}

func (p pacedWriter) Write(b []byte) (written int, err error) {
	for chunk := range slices.Chunk(b, chunkBytes) {
		for _, l := range p.limiters {
			if err := l.WaitN(p.ctx, len(chunk)); err != nil {
				return written, err
			}
		}
		n, err := p.w.Write(chunk)
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}
