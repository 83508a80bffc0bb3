package source

import (
	"time"

	"github.com/spf13/pflag"

	"mirrornet/cmd/internal/duration"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/upstream"
	"mirrornet/pkg/words"
)

// longestUpstreamTime limits --upstream-timeout and --upstream-wait.
const longestUpstreamTime = 24 * time.Hour

// queueFlags control how requests go out to the upstream server.
type queueFlags struct {
	timeout     time.Duration
	wait        time.Duration
	perSecond   int
	concurrency int
	combine     bool
}

var defaultQueueFlags = queueFlags{timeout: upstream.DefaultTimeout, wait: upstream.DefaultMaxWait,
	concurrency: upstream.DefaultMaxConcurrent, combine: true}

func (q *queueFlags) add(f *pflag.FlagSet) {
	duration.Var(f, &q.timeout, "upstream-timeout", defaultQueueFlags.timeout,
		"how long a request may take the upstream server, with its wait in the queue and its retries")
	duration.Var(f, &q.wait, "upstream-wait", defaultQueueFlags.wait,
		"how long a request may wait in the queue for the upstream server; a longer queue answers 429")
	f.IntVar(&q.perSecond, "upstream-per-second", defaultQueueFlags.perSecond,
		"most requests to the upstream server in a second (default: 15, unless the server allows more)")
	f.IntVar(&q.concurrency, "upstream-concurrent", defaultQueueFlags.concurrency,
		"most requests that the upstream server works on at a time")
	f.BoolVar(&q.combine, "upstream-combine", defaultQueueFlags.combine,
		"send GETs that wait in the queue as one POST, where the answers are the same")
}

// check validates the flags. address is the value of --upstream.
func (q queueFlags) check(address string) error {
	switch {
	case q == queueFlags{}, q == defaultQueueFlags:
		return nil
	case address == "":
		return cli.Usagef("--upstream-timeout, --upstream-wait, --upstream-per-second, --upstream-concurrent and " +
			"--upstream-combine need --upstream")
	case q.timeout < time.Second || q.timeout > longestUpstreamTime:
		return cli.Usagef("--upstream-timeout is %s; write a time from 1s to 24h, such as 10m",
			words.Setting(q.timeout))
	case q.wait <= 0 || q.wait > longestUpstreamTime:
		return cli.Usagef("--upstream-wait is %s; write a time above 0 and up to 24h, such as 20s",
			words.Setting(q.wait))
	case q.perSecond < 0:
		return cli.Usagef("--upstream-per-second is %d; write 1 or more", q.perSecond)
	case q.concurrency < 1:
		return cli.Usagef("--upstream-concurrent is %d; write 1 or more", q.concurrency)
	}

	return nil
}

// open returns a Transport with the flags' queue, and registers the queue's metrics.
func (q queueFlags) open(c upstream.Config, metrics *observe.Metrics, labels map[string]string) *upstream.Transport {
	c.Timeout, c.MaxWait = q.timeout, q.wait
	c.PerSecond, c.MaxConcurrent, c.NoCombine = q.perSecond, q.concurrency, !q.combine
	transport := upstream.New(c)
	observeQueue(transport, metrics, labels)

	return transport
}
