package upstream

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/pace"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/wake"
)

const (
	// DefaultTimeout is the default of [Config.Timeout]. A batch of variants can take the server minutes.
	DefaultTimeout = 10 * time.Minute
	// DefaultMaxWait is the default of [Config.MaxWait].
	DefaultMaxWait = 20 * time.Second
	// DefaultMaxConcurrent is the default of [Config.MaxConcurrent].
	DefaultMaxConcurrent = 64

	// maxAttempts limits the tries of one request. A temporary error is never stored.
	maxAttempts = 5
	// firstBackOff is the longest wait before the first retry. It doubles for each further one.
	firstBackOff = 200 * time.Millisecond
)

// sender is everything between the cache and the API: the queue, retries, redirects and combined requests.
type sender struct {
	base   http.RoundTripper
	index  *apispec.Index
	logger *slog.Logger

	maxWait, timeout time.Duration // see [Config]

	lifetime context.Context // ends with [Transport.Close]
	stop     context.CancelFunc

	pacer    *pace.Pacer
	queue    *queue.Queue[*job]
	location location
	authors  provenance.Checker
	monitor  *monitor.Monitor
	pings    checker
	down     atomic.Pointer[failure] // what misses get while the API is unreachable
	posts    postRecords

	sent, combined, retried, turnedAway atomic.Uint64
}

func newSender(c Config) *sender {
	s := &sender{base: c.Base, index: c.Catalogue, logger: c.Logger}

	s.lifetime, s.stop = context.WithCancel(context.Background())
	s.monitor = monitor.New(s.logger)

	places := cmp.Or(c.MaxConcurrent, DefaultMaxConcurrent)
	s.maxWait = cmp.Or(c.MaxWait, DefaultMaxWait)
	s.timeout = cmp.Or(c.Timeout, DefaultTimeout)
	s.pacer = pace.New(c.PerSecond)
	s.queue = queue.New[*job](s.pacer, places)
	s.location.prefix = strings.TrimSuffix(c.Prefix, "/")
	s.posts.off = c.NoCombine

	if s.base == nil {
		s.base = defaultBase(places)
	}

	return s
}

// job is a request on its way to the API, through all its attempts.
type job struct {
	request   *http.Request // its path lacks the prefix
	body      []byte
	oneShot   bool   // the body is too long to keep
	endpoint  string // its ID in the catalogue, or ""
	format    string // that the response must have, or "" if unknown
	buffered  bool   // the response's body is read as part of the attempt
	stores    bool   // the response goes to the cache
	asksPlain bool   // the server's gzip may be the file's own compression
	attempts  int    // at most
	kind      monitor.Kind
	urgent    bool
	witness   bool            // it tests the database, so a failure of that is its result
	renewal   bool            // the client can get a stored response
	interest  *queue.Interest // nil if the job ends with its context
	sent      func()          // is called for each turn; may be nil
	arrival   time.Time
	queued    time.Duration // the time that it has spent in the queue

	site *site // where a redirect has sent this job alone
	hops int

	combined    bool             // it is the POST for other jobs
	element     *batches.Element // nil if it goes alone
	group       string
	failedPosts int
	share       chan share // receives its part of a combined request
}

// send sends r, the request of a call, when its turn comes, and repeats it after a passing error. The outcome has a
// response, which may be the API's own 5xx. Other failures are errors.
func (s *sender) send(ctx context.Context, c *call, r *http.Request, f *fetching) (outcome, error) {
	o, err := s.run(ctx, s.newJob(c, r, f))
	if err != nil {
		return outcome{}, err
	}
	if o.verdict.Failed() {
		o.resp.Header.Set("Cache-Control", "no-store")
	}

	return o, o.error()
}

// limit returns a context that ends after a timeout, or with the sender. Calling arrived lifts the timeout, so that a
// long body can stream at the client's pace.
func (s *sender) limit(ctx context.Context, timeout time.Duration) (_ context.Context, arrived, cancel func()) {
	ctx, end := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeout, func() { end(context.DeadlineExceeded) })
	release := context.AfterFunc(s.lifetime, func() { end(nil) })

	cancel = func() {
		timer.Stop()
		release()
		end(nil)
	}
	return ctx, func() { timer.Stop() }, cancel
}

func (s *sender) newJob(c *call, r *http.Request, f *fetching) *job {
	revalidates := c.endpoint != nil && !c.NoFallback && r.Header.Get("If-None-Match") != ""
	j := &job{request: r, body: c.Body, oneShot: c.oneShot, attempts: 1, arrival: time.Now(), stores: c.Key != "",
		buffered: c.Key != "" || c.endpoint != nil, interest: &f.interest, sent: f.sent,
		renewal: revalidates || f.background}

	switch {
	case r.Method != http.MethodGet:
		j.kind = monitor.Batch
	case c.endpoint == nil || strings.HasPrefix(c.endpoint.Path, "/info/"):
		j.kind = monitor.Info
	}

	repeatable := r.Method == http.MethodGet || r.Method == http.MethodHead || c.endpoint != nil
	if repeatable && !j.renewal {
		j.attempts = maxAttempts
	}

	if c.endpoint != nil {
		s.describe(j)
	}

	return j
}

// describe adds what the catalogue knows about a job.
func (s *sender) describe(j *job) {
	r := j.request
	resolved, _, ok := s.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	if !ok {
		return
	}

	j.endpoint, j.format = resolved.Endpoint.ID, resolved.Format
	if r.Method != http.MethodGet {
		return
	}

	j.element = batches.ElementOf(resolved)
	if j.element != nil {
		j.group, j.share = j.element.Group, make(chan share, 1)
	}
}

// run makes a job's attempts, and returns the outcome of the last one. An error means that the job got no turn.
func (s *sender) run(ctx context.Context, j *job) (outcome, error) {
	allowance := s.maxWait
	lastRetry := j.arrival.Add(s.maxWait + s.maxWait/4)
	lasts := j.attempts > 1 // with a single attempt, a stored response or the caller deals with a failure

	for failures := 0; ; {
		o, err := s.attempt(ctx, j, allowance-j.queued)
		if err != nil {
			return outcome{}, err
		}
		allowance = s.maxWait + s.maxWait/4 // a job that has had a turn should not lose its work

		switch {
		case o.again && j.oneShot:
			return outcome{}, s.queueFullError(time.Second)
		case o.again:
			continue
		case !o.failed():
			return o, nil
		}

		// A slow server may use up the time for retries with the first attempt.
		failures++
		lasts = lasts && o.mayLast()
		wait := o.backOff(failures)
		inTime := time.Now().Add(wait).Before(lastRetry) || (failures == 1 && wait <= firstBackOff)
		final := o.final() || (j.witness && o.verdict == verdict.DatabaseError)
		maySucceed := ctx.Err() == nil && !final && s.monitor.WorthRetrying(j.endpoint)
		if failures >= j.attempts || !inTime || !maySucceed {
			if lasts && s.answersPing(ctx, j) {
				o.verdict = verdict.Doubtful
			}
			return o, nil
		}

		o.discard()
		s.retried.Add(1)
		if err := s.waitBeforeRetry(ctx, wait); err != nil {
			return outcome{}, err
		}
	}
}

// answersPing reports whether a check of the API, which has just ended or is started for j, succeeds.
func (s *sender) answersPing(ctx context.Context, j *job) bool {
	check := s.startCheck(j.request.URL, pingEvery)
	if await(ctx, check, s.maxWait) != nil {
		return false
	}

	isPending := check != nil && s.pings.last().running == check
	return !isPending && s.monitor.State() != apispec.UpstreamDown
}

// attempt waits at most patience for a turn. It then sends the job, alone or with others.
func (s *sender) attempt(ctx context.Context, j *job, patience time.Duration) (outcome, error) {
	if !j.urgent {
		if err := s.admit(ctx, j); err != nil {
			return outcome{}, err
		}
	}

	began := time.Now()
	place := queue.Request[*job]{Value: j, Client: fairqueue.ClientFrom(ctx), Urgent: j.urgent, Background: j.renewal,
		Interest: j.interest, Arrival: j.arrival, Deadline: began.Add(patience), GroupLimit: s.posts.limit(j)}
	if place.GroupLimit > 1 {
		place.Group = j.group
	}

	turn, err := s.queue.Wait(ctx, place)
	j.queued += time.Since(began)
	if err == nil && j.sent != nil {
		j.sent()
	}

	if full, ok := errors.AsType[*queue.Full](err); ok {
		return outcome{}, s.queueFullError(full.RetryAfter)
	}

	switch {
	case err != nil:
		return outcome{}, err
	case turn == nil:
	case len(turn.Values) == 1:
		return s.exchange(ctx, turn, j), nil
	default:
		go s.sendTogether(context.WithoutCancel(ctx), turn)
	}

	return s.awaitShare(ctx, j)
}

// queueFullError returns the error for a request whose turn would come too late.
func (s *sender) queueFullError(retryAfter time.Duration) *failure {
	retryAfter = max(retryAfter, time.Second)

	_, refusal := s.pacer.Paused()
	if refusal != 0 && refusal != http.StatusTooManyRequests {
		return &failure{http.StatusServiceUnavailable, "the upstream API is not accepting requests", retryAfter}
	}

	// Scripts for Ensembl wait and retry only after a 429.
	s.turnedAway.Add(1)
	return &failure{http.StatusTooManyRequests, "the queue for the upstream API is full", retryAfter}
}

// backOff returns the wait after a job's nth failure.
func (o outcome) backOff(n int) time.Duration {
	wait := firstBackOff << (n - 1)
	wait -= rand.N(wait / 2)
	if o.resp == nil {
		return wait
	}

	asked, _ := rfc9111.RetryAfter(o.resp.Header, time.Now())
	return max(wait, min(asked, time.Hour))
}

// waitBeforeRetry waits before a retry, and then for the result of any check of the API.
func (s *sender) waitBeforeRetry(ctx context.Context, wait time.Duration) error {
	if !wake.After(ctx, wait) {
		return context.Cause(ctx)
	}

	return await(ctx, s.pings.last().running, checkPings*pingEvery)
}

type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelFunc
}

func (c *cancelOnClose) Close() error {
	defer c.cancel()
	return c.ReadCloser.Close()
}
